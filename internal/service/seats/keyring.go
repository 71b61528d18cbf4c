package seats

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

const keySize = 32

// keyring holds this node's seat keys, each in a file named COALITION.HASH.
type keyring struct {
	dir, cluster string

	writing sync.Mutex // one change of the directory at a time; readers never wait for the disk
	mu      sync.RWMutex
	keys    map[host.SeatKey][]byte
}

// openKeyring shreds files that are damaged or half written: other voters have those keys.
func openKeyring(dir, cluster string, log *slog.Logger) (*keyring, error) {
	r := &keyring{dir: dir, cluster: cluster, keys: map[host.SeatKey][]byte{}}
	files, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, f := range files {
		if !f.Type().IsRegular() {
			continue
		}
		path := filepath.Join(dir, f.Name())
		key, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		id, _, _ := strings.Cut(f.Name(), ".")
		if name := r.name(id, key); path == r.path(name) {
			r.keys[name] = key
			continue
		}
		log.Warn("a seat key is damaged; this node deletes it and asks the other voters", "file", path)
		if err := shred(path); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// name is how the state refers to a key.
func (r *keyring) name(coalition string, key []byte) host.SeatKey {
	sum := sha256.Sum256(slices.Concat([]byte("deliberd seat key\x00"+r.cluster+"\x00"+coalition+"\x00"), key))
	return host.SeatKey{Coalition: coalition, Hash: hex.EncodeToString(sum[:])}
}

func (r *keyring) path(name host.SeatKey) string {
	return filepath.Join(r.dir, name.Coalition+"."+name.Hash)
}

// get is nil for a key that this node lacks.
func (r *keyring) get(name host.SeatKey) []byte {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.keys[name]
}

func (r *keyring) names() []host.SeatKey {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return slices.Collect(maps.Keys(r.keys))
}

var errWrongKey = errors.New("the seat key does not have the hash that the state names")

// put returns once a key is on disk.
func (r *keyring) put(name host.SeatKey, key []byte) error {
	if len(key) != keySize || r.name(name.Coalition, key) != name {
		return errWrongKey
	}
	r.writing.Lock()
	defer r.writing.Unlock()
	if r.get(name) != nil {
		return nil
	}
	if err := disk.MkdirAll(r.dir); err != nil {
		return err
	}
	if err := errors.Join(disk.Replace(r.path(name), key), disk.SyncDir(filepath.Dir(r.dir))); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.keys[name] = key
	return nil
}

func (r *keyring) remove(name host.SeatKey) error {
	r.writing.Lock()
	defer r.writing.Unlock()
	if err := shred(r.path(name)); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.keys, name)
	return nil
}

// shred overwrites a key before it deletes the file. Copy-on-write file systems and flash
// memory may keep the old block, so the overwriting is best effort.
func shred(path string) error {
	if f, err := os.OpenFile(path, os.O_WRONLY, 0); err == nil {
		_ = errors.Join(disk.WriteAt(f, make([]byte, keySize), 0), disk.Sync(f), f.Close())
	}
	return errors.Join(disk.Remove(path), disk.SyncDir(filepath.Dir(path)))
}
