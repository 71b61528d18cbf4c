//go:build byzantine

package store

import (
	"sync"
)

// pretended holds the free bytes that [PretendFree] has given to data directories.
var pretended sync.Map

func init() {
	measureFree = func(dir string) (uint64, error) {
		if free, ok := pretended.Load(dir); ok {
			return free.(uint64), nil
		}
		return freeBytes(dir)
	}
}

// PretendFree has a data directory's disk report so many free bytes, until end is called. Writes still succeed.
func PretendFree(dir string, free uint64) (end func()) {
	pretended.Store(dir, free)
	return func() { pretended.Delete(dir) }
}
