//go:build !linux

package limits

func mapped() int64 { return 0 }

// Release does nothing on this system.
func Release(address, length uintptr) {}

// Prefetch does nothing on this system.
func Prefetch(address, length uintptr) {}

// Evict does nothing on this system.
func Evict(path string) {}
