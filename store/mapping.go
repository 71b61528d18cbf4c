package store

import (
	"errors"
	"runtime"
	"syscall"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/sys/packed"
	"github.com/deliberd/deliberd/machine"
)

const codeAddressSpace = "address_space"

// openMapped opens a state file with the address space that it should have at first. Under a
// limit (ulimit -v) it takes a small share: the heap and a second state file need the rest.
func openMapped(path string, options bbolt.Options, spaces ...string) (*packed.File, error) {
	if runtime.GOOS != "windows" {
		options.InitialMmapSize = int(min(uint64(mapped), addressLimit()/32))
	}
	file, err := packed.Open(path, options, spaces...)
	if errors.Is(err, syscall.ENOMEM) && options.InitialMmapSize > 0 {
		options.InitialMmapSize = 0
		file, err = packed.Open(path, options, spaces...)
	}
	if errors.Is(err, syscall.ENOMEM) {
		return nil, machine.Refuse(codeAddressSpace, "raise the limit on virtual memory (ulimit -v, or LimitAS in systemd) by twice the file's size", "%s does not fit into the process's address space", path)
	}
	return file, err
}
