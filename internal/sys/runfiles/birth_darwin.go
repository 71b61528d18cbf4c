package runfiles

import (
	"io/fs"
	"syscall"
	"time"
)

func birth(_ string, info fs.FileInfo) time.Time {
	return time.Unix(info.Sys().(*syscall.Stat_t).Birthtimespec.Unix())
}
