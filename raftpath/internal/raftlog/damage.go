package raftlog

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
func (s *Homes) openLogs(dir string) (*walLogs, error) {
	l, err := openCheckedLogs(filepath.Join(dir, RaftFile), func(err error) { s.LoseVotes(dir, err) })
	if errors.Is(err, store.ErrDamaged) {
		s.LoseVotes(dir, err)
	}
	if err != nil {
		return nil, err
	}
	return openWAL(l)
}

// LoseVotes marks a group's directory as damaged, and stops Raft if it runs there. The
// node no longer knows what it has promised, so it follows until the next group begins.
func (s *Homes) LoseVotes(dir string, why error) {
	s.losing.Lock()
	defer s.losing.Unlock()
	marker := filepath.Join(dir, damagedFile)
	if _, err := os.Stat(marker); err == nil {
		return
	}
	s.Log.Error("the Raft log is damaged: this node follows the attested log until the next Raft group begins", "err", why)
	if err := files.Replace(marker, []byte(why.Error())); err != nil {
		s.Tasks.Halt(errors.Join(why, err))
	}
	s.Tasks.Spawn(func() { s.OnLost(dir) })
}

// UnlessLost drops the error of opening the present directory if that has been marked as
// damaged meanwhile. The caller holds life.
func (s *Homes) UnlessLost(err error) error {
	if errors.Is(err, store.ErrDamaged) && !s.home.Usable() {
		return nil
	}
	return err
}

// LogDamage is why the directory of that name is marked as damaged, or "" if it is not.
func (s *Homes) LogDamage(name string) string {
	why, err := os.ReadFile(filepath.Join(s.Store.Dir(), name, damagedFile))
	if err != nil {
		return ""
	} else if len(why) == 0 {
		return "the Raft log is unusable"
	}
	return string(why)
}
