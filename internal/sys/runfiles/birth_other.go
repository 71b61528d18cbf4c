//go:build !linux && !darwin

package runfiles

import (
	"io/fs"
	"time"
)

func birth(string, fs.FileInfo) time.Time { return time.Time{} }
