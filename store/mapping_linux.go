package store

import (
	"math"
	"syscall"
)

// addressLimit is the most bytes of address space that the process may have.
func addressLimit() uint64 {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_AS, &limit) != nil {
		return math.MaxUint64
	}
	return limit.Cur
}
