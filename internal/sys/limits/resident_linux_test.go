package limits

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

func TestAMappingAboveTheBudgetIsReleasedAndKeepsItsContent(t *testing.T) {
	const size = budget + 32<<20
	f, err := os.Create(filepath.Join(t.TempDir(), "sparse"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteAt([]byte{1}, size-1); err != nil {
		t.Fatal(err)
	}
	data, err := unix.Mmap(int(f.Fd()), 0, size, unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Munmap(data)
	if bytes.IndexByte(data, 1) != size-1 || !new(Gauge).Exceeded() {
		t.Fatalf("%d bytes are resident after reading %d", mapped(), size)
	}
	var resting Gauge
	if resting.next.Store(1 << 62); resting.Exceeded() {
		t.Error("a gauge looks again before its time")
	}
	Release(uintptr(unsafe.Pointer(&data[0])), size)
	if new(Gauge).Exceeded() {
		t.Errorf("%d bytes are still resident", mapped())
	}
	if Evict(f.Name()); data[size-1] != 1 {
		t.Error("the content has changed")
	}
}
