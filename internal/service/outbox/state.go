package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

// state is how far a queue has been sent. Each call that has been read is in Open, in Pending, or in
// the cluster, and one save moves it.
type state struct {
	Saves  uint64 `json:"saves"` // the file with more is the current one
	Source string `json:"source"`

	Cursor  cursor           `json:"cursor"`
	Seen    uint64           `json:"seen"` // calls of the tally that have been read, or are lost
	Lost    uint64           `json:"lost,omitempty"`
	Open    map[string]*call `json:"open,omitempty"`    // by id: those without a result
	Backlog bool             `json:"backlog,omitempty"` // the last batch has left calls unread

	Next     uint64          `json:"next"` // First and Previous of the batch that follows those in the cluster
	Previous string          `json:"previous,omitempty"`
	Pending  *activity.Batch `json:"pending,omitempty"` // saved before it is sent, and repeated until it is confirmed
	// Doubt says that the cluster has batches which this state does not know, so it may have the next rows too.
	Doubt bool `json:"doubt,omitempty"`

	NotBefore time.Time     `json:"not_before,omitzero"` // of the next attempt in the background
	Trouble   *client.Error `json:"trouble,omitempty"`   // of the last attempt

	counted uint64 // the tally when the state was loaded
}

// load needs no lock, since a save leaves the previous file whole.
func (q Queue) load() (*state, error) {
	t, err := q.tally()
	if err != nil {
		return nil, err
	}
	latest := &state{Source: t.Source, Next: 1}
	for _, ending := range stateFiles {
		text, err := os.ReadFile(q.file(ending))
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, err
		}
		var s state
		if json.Unmarshal(text, &s) == nil && s.Source == t.Source && s.Saves > latest.Saves {
			latest = &s
		}
	}
	if latest.counted = t.calls; latest.Open == nil {
		latest.Open = map[string]*call{}
	}
	return latest, nil
}

// save overwrites the older of the two files. A rename would create a file, and so could make the
// deletion of a directory fail.
func (q Queue) save(s *state) error {
	s.Saves++
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(q.file(stateFiles[s.Saves%2]), os.O_WRONLY|os.O_TRUNC, 0)
	if err == nil {
		err = errors.Join(disk.WriteAt(f, text, 0), disk.Sync(f), f.Close())
	}
	if err != nil {
		s.Saves-- // or the next save would overwrite the only whole file
		return fmt.Errorf("save the queue of calls: %w", err)
	}
	return nil
}

// savedAt changes with each save.
func (q Queue) savedAt() (times [2]int64) {
	for i, ending := range stateFiles {
		if info, err := os.Stat(q.file(ending)); err == nil {
			times[i] = info.ModTime().UnixNano()
		}
	}
	return times
}

// lockState waits for the sender that is at work, if there is one.
func (q Queue) lockState(ctx context.Context) (unlock func(), err error) {
	lock := lockOf(q.file(stateLock))
	if _, err := lock.TryLockContext(ctx, 20*time.Millisecond); err != nil {
		return nil, fmt.Errorf("lock %s: %w", lock.Path(), err)
	}
	return func() { _ = lock.Close() }, nil // exiting releases it too
}

func (s *state) hasWork() bool {
	return s.Pending != nil || s.Backlog || len(s.Open) > 0 || s.counted != s.Seen
}

// wait is the time until the next attempt. A time too far off is from before the clock was set back.
func (s *state) wait() time.Duration {
	if left := time.Until(s.NotBefore); left <= Interval {
		return max(left, 0)
	}
	return 0
}

// Status is what a queue has not sent.
type Status struct {
	Queue
	Unsent  uint64        `json:"unsent"`
	Waiting int           `json:"waiting,omitempty"` // for their decisions
	Lost    uint64        `json:"lost,omitempty"`    // they vanished from the audit file before they were sent
	Trouble *client.Error `json:"trouble,omitempty"` // why the last attempt failed
}

// Status reads the queue's files. A queue that does not exist is empty.
func (q Queue) Status() (Status, error) {
	if !q.Exists() {
		return Status{Queue: q}, nil
	}
	s, err := q.load()
	if err != nil {
		return Status{Queue: q}, err
	}
	status := Status{Queue: q, Unsent: max(s.counted, s.Seen) - s.Seen, Waiting: len(s.Open), Lost: s.Lost}
	if s.Pending != nil {
		status.Unsent += uint64(len(s.Pending.Rows))
	}
	if status.Unsent > 0 {
		status.Trouble = s.Trouble
	}
	return status, nil
}
