package bench

import (
	"io/fs"
	"time"

	"golang.org/x/sys/windows"
)

// cpuTime is what this process has used so far, user and system.
func cpuTime() time.Duration {
	var created, exited, kernel, user windows.Filetime
	if err := windows.GetProcessTimes(windows.CurrentProcess(), &created, &exited, &kernel, &user); err != nil {
		return 0
	}
	ticks := func(t windows.Filetime) int64 { return int64(t.HighDateTime)<<32 | int64(t.LowDateTime) }
	return time.Duration(ticks(kernel)+ticks(user)) * 100 * time.Nanosecond
}

// diskSpace includes the space that bbolt has reserved for growth.
func diskSpace(file fs.FileInfo) int64 { return file.Size() }
