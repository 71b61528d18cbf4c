package policycache

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

const lockPoll = 10 * time.Millisecond

var errUnsaved = errors.New("the policy cannot be cached")

// Base is the path of the policy's files, without their endings.
func (cfg Config) Base() string {
	return filepath.Join(cfg.Dir, fmt.Sprintf("%.16s", cfg.Cluster), strings.ReplaceAll(cfg.Name.Domain, "*", "+"))
}

// The time at which the cache file was last modified is when the nodes were last asked.
func (cfg Config) path() string { return cfg.Base() + ".json" }

// read returns nil if there is no file. One that proves nothing is not taken for an empty cache,
// which would accept any earlier version.
func (cfg Config) read() (v *version, err error) {
	text, err := os.ReadFile(cfg.path())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		v, err = cfg.decode(text)
	}
	if refusal, ok := machine.IsRefusal(err); ok && refusal.Code == proof.CodeRecovered {
		return nil, err // another process has accepted it, and deleting the file would not help
	}
	if err != nil {
		return nil, machine.Refuse(CodeNoPolicy,
			"have the user delete that file, and name the version that `deliberd domain show` prints as domain:NAME@VERSION",
			"%s cannot be used: %v", cfg.path(), err)
	}
	return v, nil
}

func (cfg Config) decode(text []byte) (*version, error) {
	var e evidence
	if err := json.Unmarshal(text, &e); err != nil {
		return nil, err
	}
	return cfg.verify(e)
}

// load takes up what other processes have fetched. It errs if only the file could tell the last version, and does not.
func (s *Source) load() error {
	info, missing := os.Stat(s.cfg.path()) // first, so that the content is at least as new as the time
	v, err := s.cfg.read()
	if v == nil && s.known == nil {
		return err
	}
	if v != nil {
		if s.adopt(v); missing == nil && v.same(s.known) && s.asked.Before(info.ModTime()) {
			s.asked = info.ModTime()
		}
	}
	return nil
}

// inherit returns the version that was cached before the cluster was restored, or nil.
func (s *Source) inherit(genesis membership.Genesis) *version {
	for _, r := range slices.Backward(genesis.Restores) {
		before := s.cfg
		before.Cluster = r.Cluster
		if v, _ := before.read(); v != nil { // that cluster's recoveries may be accepted no more
			if v.Earlier == nil {
				v.Earlier = new(v.Genesis)
			}
			v.Genesis, v.lineage = genesis, nil
			return v
		}
	}
	return nil
}

func (s *Source) lock(ctx context.Context) (unlock func(), err error) {
	lock := flock.New(s.cfg.Base() + ".lock")
	if err = os.MkdirAll(filepath.Dir(lock.Path()), 0o700); err == nil {
		_, err = lock.TryLockContext(ctx, lockPoll)
	}
	if err != nil {
		return nil, fmt.Errorf("lock %s: %w", lock.Path(), err)
	}
	return func() { _ = lock.Close() }, nil // exiting releases it too
}

// save writes the known version, unless the file has it.
func (s *Source) save() error {
	text, err := canon.Marshal(s.known.evidence)
	if old, _ := os.ReadFile(s.cfg.path()); err == nil && !bytes.Equal(old, text) {
		err = disk.Replace(s.cfg.path(), text)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errUnsaved, err)
	}
	return nil
}

// stamp spares other processes the wait for the nodes, also for nodes that have not answered.
func (s *Source) stamp() {
	_ = os.Chtimes(s.cfg.path(), time.Time{}, time.Now()) // otherwise they ask again
}
