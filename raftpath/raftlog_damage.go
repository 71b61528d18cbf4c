package raftpath

import (
	"errors"
	"os"
	"path/filepath"

	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/store"
)

// A node with a damaged log may have lost a vote, so a marker keeps it out of that group, also after a restart.

// openLogs opens the log of a group's directory. Damage, found now or later, takes the
// node out of that group.
func (s *homes) openLogs(dir string) (*walLogs, error) {
	l, err := openCheckedLogs(filepath.Join(dir, raftFile), func(err error) { s.loseVotes(dir, err) })
	if errors.Is(err, store.ErrDamaged) {
		s.loseVotes(dir, err)
	}
	if err != nil {
		return nil, err
	}
	return openWAL(l)
}

// loseVotes marks a group's directory as damaged, and stops Raft if it runs there. The
// node no longer knows what it has promised, so it follows until the next group begins.
func (s *homes) loseVotes(dir string, why error) {
	s.losing.Lock()
	defer s.losing.Unlock()
	marker := filepath.Join(dir, damagedFile)
	if _, err := os.Stat(marker); err == nil {
		return
	}
	s.log.Error("the Raft log is damaged: this node follows the attested log until the next Raft group begins", "err", why)
	if err := files.Replace(marker, []byte(why.Error())); err != nil {
		s.tasks.Halt(errors.Join(why, err))
	}
	s.tasks.Spawn(func() { s.onLost(dir) })
}

// unlessLost drops the error of opening the present directory if that has been marked as
// damaged meanwhile. The caller holds life.
func (s *homes) unlessLost(err error) error {
	if errors.Is(err, store.ErrDamaged) && !s.home.usable() {
		return nil
	}
	return err
}

// LogDamage is why the directory of that name is marked as damaged, or "" if it is not.
func (s *homes) LogDamage(name string) string {
	why, err := os.ReadFile(filepath.Join(s.Store.Dir(), name, damagedFile))
	if err != nil {
		return ""
	} else if len(why) == 0 {
		return "the Raft log is unusable"
	}
	return string(why)
}
