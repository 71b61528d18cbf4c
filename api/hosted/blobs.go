package hosted

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

// Bounds of one participant's blobs.
const (
	MaxBlobs     = 256
	MaxBlobBytes = 8 << 20 // of all together
	MaxBlobName  = 100     // bytes
)

const blobSuffix = ".blob"

// Get reads a blob; ok is false when there is none. Like the other methods on blobs
// it refuses with unauthenticated once the token is revoked or expired, and with
// malformed for a name that is empty or too long.
func (p *Participant) Get(name string) (data []byte, ok bool, err error) {
	err = p.withBlob(name, func(path string) error {
		sealed, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		if data, err = p.sealer.open("blob/"+name, sealed); err != nil {
			return fmt.Errorf("%s is damaged: %w", path, err)
		}
		ok = true
		return nil
	})
	return data, ok, err
}

// Put seals a blob and stores it durably, in place of one of that name; a crash
// leaves the old or the new one. The name is not secret. It refuses with over_quota.
func (p *Participant) Put(name string, data []byte) error {
	return p.withBlob(name, func(path string) error {
		sizes, err := p.entry.blobSizes()
		if err != nil {
			return err
		}
		sizes[name] = int64(len(data))
		var total int64
		for _, size := range sizes {
			total += size
		}
		if len(sizes) > MaxBlobs || total > MaxBlobBytes {
			return machine.Refuse(machine.CodeOverQuota, "leave Coalitions that are over, or ask for another token", "a token keeps at most %d items of %d bytes together", MaxBlobs, MaxBlobBytes)
		}
		return disk.Replace(path, p.sealer.seal("blob/"+name, data))
	})
}

// Delete removes a blob, if it is there.
func (p *Participant) Delete(name string) error {
	return p.withBlob(name, func(path string) error { return errors.Join(disk.Remove(path), disk.SyncDir(p.entry.dir)) })
}

// Names lists the blobs in ascending order.
func (p *Participant) Names() (names []string, err error) {
	err = p.withFiles(func() error {
		sizes, err := p.entry.blobSizes()
		names = slices.Sorted(maps.Keys(sizes))
		return err
	})
	return names, err
}

func (p *Participant) withBlob(name string, f func(path string) error) error {
	if name == "" || len(name) > MaxBlobName {
		return machine.Refuse(machine.CodeMalformed, "use a shorter name", "a stored item's name has 1 to %d bytes, not %d", MaxBlobName, len(name))
	}
	return p.withFiles(func() error { return f(filepath.Join(p.entry.dir, hex.EncodeToString([]byte(name))+blobSuffix)) })
}

func (p *Participant) withFiles(f func() error) error {
	if p.viewer != nil {
		return errors.New("a viewer token keeps no files at a node")
	}
	p.entry.files.Lock()
	defer p.entry.files.Unlock()
	if err := p.checkToken(); err != nil {
		return err
	}
	return f()
}

// blobSizes is each blob's size before sealing, by name.
func (e *entry) blobSizes() (map[string]int64, error) {
	files, err := os.ReadDir(e.dir)
	if err != nil {
		return nil, err
	}
	sizes := map[string]int64{}
	for _, f := range files {
		digits, isBlob := strings.CutSuffix(f.Name(), blobSuffix)
		name, err := hex.DecodeString(digits)
		if !isBlob || err != nil {
			continue
		}
		info, err := f.Info()
		if err != nil {
			return nil, err
		}
		sizes[string(name)] = info.Size() - sealOverhead
	}
	return sizes, nil
}
