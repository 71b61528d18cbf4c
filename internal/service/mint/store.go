package mint

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/gofrs/flock"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

// State is everything about a thing that changes.
type State struct {
	Approval   string             `json:"approval,omitempty"`
	Holds      []Hold             `json:"holds,omitempty"`
	Challenges []Challenge        `json:"challenges,omitempty"`
	Readings   map[string]Reading `json:"readings,omitempty"` // the latest, by field
}

// store changes a state in one step. A change must return its error before it writes.
type store interface {
	update(change func(*State) error) error
}

type memory struct {
	mu    sync.Mutex
	state State
}

func (m *memory) update(change func(*State) error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return change(&m.state)
}

// The files of a thing's directory. None holds a secret.
const (
	thingFile = "mint.json"
	stateFile = "state.json"
	lockFile  = "lock"
)

// directory is a store that several processes can share.
type directory string

func (d directory) locked(f func() error) error {
	lock := flock.New(filepath.Join(string(d), lockFile))
	if err := lock.Lock(); err != nil {
		return err
	}
	defer lock.Close()
	return f()
}

func (d directory) update(change func(*State) error) error {
	return d.locked(func() error {
		var s State
		if err := d.read(stateFile, &s); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		before := canon.MustMarshal(s)
		if err := change(&s); err != nil || bytes.Equal(before, canon.MustMarshal(s)) {
			return err
		}
		return d.write(stateFile, s)
	})
}

func (d directory) read(name string, v any) error {
	path := filepath.Join(string(d), name)
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := canon.Decode(text, v); err != nil {
		return machine.Refuse(machine.CodeMalformed, "restore the file, or mint the thing again in a new directory", "%s is damaged: %s", path, canon.Detail(err))
	}
	return nil
}

func (d directory) write(name string, v any) error {
	text, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	return disk.Replace(filepath.Join(string(d), name), append(text, '\n'))
}

// Save moves a new thing into a directory that holds none.
func (t *Thing) Save(dir string) error {
	state, err := t.State()
	if err == nil {
		err = disk.MkdirAll(dir)
	}
	if err != nil {
		return err
	}
	d := directory(dir)
	return d.locked(func() error {
		if _, err := os.Lstat(filepath.Join(dir, thingFile)); err == nil {
			return machine.Refuse(machine.CodeAlreadyExists, "choose another directory", "%s holds a minted thing already", dir)
		}
		if _, err := os.Lstat(filepath.Join(dir, stateFile)); err == nil {
			return machine.Refuse(machine.CodeAlreadyExists, "choose another directory", "%s has a file %s already", dir, stateFile)
		}
		if err := d.write(thingFile, t); err != nil {
			return err
		}
		t.store = d
		return d.write(stateFile, state)
	})
}

// Open reads a thing from its directory. It refuses a configuration that is not the manifest's.
func Open(dir string) (*Thing, error) {
	t := &Thing{store: directory(dir), now: time.Now}
	if err := directory(dir).read(thingFile, t); errors.Is(err, fs.ErrNotExist) {
		return nil, machine.Refuse(machine.CodeNotFound, "create one with: deliberd mint new DIRECTORY", "%s holds no minted thing", dir)
	} else if err != nil {
		return nil, err
	}
	if hash, err := canon.HexHash(t.Config); err != nil || hash != t.Manifest.ConfigHash {
		return nil, machine.Refuse(CodeNotApproved, "mint the changed configuration in a new directory, and approve it", "the configuration in %s has changed since it was minted", dir)
	}
	var err error
	if t.zone, err = Zone(t.Config); err != nil {
		return nil, err
	}
	return t, invalid(t.Config.Check())
}
