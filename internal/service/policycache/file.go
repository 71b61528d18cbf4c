package policycache

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/membership"
)

const lockPoll = 10 * time.Millisecond

var errUnsaved = errors.New("the policy cannot be cached")

// Base is the path of the policy's files, without their endings.
func (cfg Config) Base() string {
	return filepath.Join(cfg.Dir, fmt.Sprintf("%.16s", cfg.Cluster), strings.ReplaceAll(cfg.Name.Domain, "*", "+"))
}

// The time at which the cache file was last modified is when the nodes were last asked.
func (cfg Config) path() string { return cfg.Base() + ".json" }

// read returns nil for a file that is missing or proves nothing. The next fetch replaces it.
func (cfg Config) read() *version {
	text, err := os.ReadFile(cfg.path())
	if err != nil {
		return nil
	}
	return cfg.decode(text)
}

func (cfg Config) decode(text []byte) *version {
	var e evidence
	if json.Unmarshal(text, &e) != nil {
		return nil
	}
	v, _ := cfg.verify(e)
	return v
}

// load takes up what other processes have fetched.
func (s *Source) load() {
	info, err := os.Stat(s.cfg.path()) // first, so that the content is at least as new as the time
	if v := s.cfg.read(); err == nil && v != nil && (s.known == nil || !s.known.after(v)) {
		if v.after(s.known) {
			s.known = v
		}
		s.known.Gone = v.Gone
		if s.asked.Before(info.ModTime()) {
			s.asked = info.ModTime()
		}
	}
}

// inherit returns the version that was cached before the cluster was restored, or nil.
func (s *Source) inherit(genesis membership.Genesis) *version {
	for _, r := range slices.Backward(genesis.Restores) {
		before := s.cfg
		before.Cluster = r.Cluster
		if v := before.read(); v != nil {
			if v.Earlier == nil {
				v.Earlier = new(v.Genesis)
			}
			v.Genesis = genesis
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
