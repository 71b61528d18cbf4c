//go:build unix

package limits

import (
	"math"
	"syscall"
)

// Current is this process's soft limit, which the Go runtime raises to the hard limit at the start.
func Current() int {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return math.MaxInt32
	}
	return int(min(limit.Cur, math.MaxInt32))
}
