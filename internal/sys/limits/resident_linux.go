package limits

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

// statm stays open: gauges read it many times a second, and opening it costs more than reading it.
var statm atomic.Pointer[os.File]

// mapped is how many bytes of files are resident; 0 if that cannot be told.
func mapped() int64 {
	if statm.Load() == nil {
		f, err := os.Open("/proc/self/statm")
		if err != nil {
			return 0
		}
		if !statm.CompareAndSwap(nil, f) {
			_ = f.Close() // another gauge was first
		}
	}
	var text [160]byte
	n, _ := statm.Load().ReadAt(text[:], 0) // the file is shorter, so this ends with io.EOF
	var size, resident, shared int64
	_, _ = fmt.Sscan(string(text[:n]), &size, &resident, &shared)
	return shared * int64(os.Getpagesize())
}

// Release takes pages out of the process and leaves them in the kernel's cache. The
// range must be a shared mapping of a file until Release returns: other memory would be zeroed.
func Release(address, length uintptr) { advise(address, length, unix.MADV_DONTNEED) }

// Prefetch starts to read those pages of a mapped range that are not in the kernel's cache.
func Prefetch(address, length uintptr) { advise(address, length, unix.MADV_WILLNEED) }

// Evict takes a file's pages out of the process and of the kernel's cache. It changes
// no content, so it is safe for a mapping that somebody else may move meanwhile.
func Evict(path string) {
	path, _ = filepath.Abs(path)
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return
	}
	maps, _ := os.ReadFile("/proc/self/maps")
	for line := range strings.Lines(string(maps)) {
		if !strings.HasSuffix(line, " "+path+"\n") {
			continue
		}
		var from, to uintptr
		if _, err := fmt.Sscanf(line, "%x-%x", &from, &to); err == nil {
			advise(from, to-from, unix.MADV_PAGEOUT)
		}
	}
}

// advise ignores failure: the pages stay then, which does no harm.
func advise(address, length, advice uintptr) {
	_, _, _ = unix.Syscall(unix.SYS_MADVISE, address, length, advice)
}
