package tasks

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

// notifier keeps push configurations. An active one has a file and a goroutine. The
// last maxOpen that have finished stay readable in memory.
//
// They are not replicated: they hold credentials that other operators must not read.
type notifier struct {
	*Server
	client  *http.Client
	places  *api.Gate
	running sync.WaitGroup

	mu       sync.Mutex
	all      map[pushKey]*subscription
	finished []*subscription // oldest first
}

type pushKey struct{ Owner, Task, ID string }

// subscription is a push configuration with its owner, as its file holds it.
type subscription struct {
	Owner  Caller     `json:"owner"`
	Config pushConfig `json:"config"`
	Legacy bool       `json:"legacy,omitempty"`

	ctx     context.Context
	release func() // ends ctx and frees the place; may be called again
}

func (s *subscription) key() pushKey { return pushKey{s.Owner.ID, s.Config.TaskID, s.Config.ID} }

func newNotifier(s *Server) *notifier {
	return &notifier{Server: s, client: outbound.Client(s.cfg.PushPolicy), all: map[pushKey]*subscription{},
		places: api.NewGate("push configurations", maxOpen, maxOpen/2, s.cfg.MaxEach)}
}

// reserve checks a configuration and takes a place for it: add or release it.
func (n *notifier) reserve(who Caller, config pushConfig, legacy bool) (*subscription, error) {
	if err := config.check(n.cfg.PushPolicy); err != nil {
		return nil, err
	}
	leave, err := n.places.Enter(who.ID, who.Operator)
	if err != nil {
		return nil, err
	}
	who.Key = nil // a hosted key is in memory only while its token is
	ctx, cancel := context.WithCancel(n.ctx)
	return &subscription{who, config, legacy, ctx, sync.OnceFunc(func() { cancel(); leave() })}, nil
}

// add keeps a reserved subscription in place of one with the same id, and if it is
// active begins to notify. A configuration without an id gets one that follows from
// its URL, so that sending it with every message makes no copies.
func (n *notifier) add(sub *subscription, task string, active bool) error {
	id := task // as in A2A 0.3
	if !sub.Legacy {
		id = digest(sub.Config.URL)
	}
	sub.Config.TaskID, sub.Config.ID = task, cmp.Or(sub.Config.ID, id)
	n.mu.Lock()
	defer n.mu.Unlock()
	if active {
		if err := n.save(sub); err != nil {
			sub.release()
			return err
		}
	}
	n.start(sub, active)
	return nil
}

// start needs the lock.
func (n *notifier) start(sub *subscription, active bool) {
	if old := n.all[sub.key()]; old != nil {
		active = active || old.ctx.Err() == nil // the end has not been delivered yet
		old.release()
	}
	n.all[sub.key()] = sub
	switch {
	case n.ctx.Err() != nil:
		sub.release()
	case !active:
		n.finish(sub)
	default:
		n.running.Go(func() {
			n.deliver(sub)
			n.mu.Lock()
			defer n.mu.Unlock()
			if sub.ctx.Err() == nil { // not replaced, deleted or interrupted by a stop
				n.finish(sub)
			}
		})
	}
}

// finish needs the lock.
func (n *notifier) finish(sub *subscription) {
	sub.release()
	if err := n.unlink(sub.key()); err != nil {
		n.cfg.Log.Warn("a finished push configuration stays on disk", "err", err)
	}
	if n.finished = append(n.finished, sub); len(n.finished) > maxOpen {
		if oldest := n.finished[0]; n.all[oldest.key()] == oldest {
			delete(n.all, oldest.key())
		}
		n.finished = slices.Delete(n.finished, 0, 1)
	}
}

func (n *notifier) remove(key pushKey) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if sub := n.all[key]; sub != nil {
		sub.release()
		delete(n.all, key)
	}
	return n.unlink(key)
}

func (n *notifier) list(owner, task string) []pushConfig {
	n.mu.Lock()
	defer n.mu.Unlock()
	out := []pushConfig{}
	for key, sub := range n.all {
		if key.Owner == owner && key.Task == task {
			out = append(out, sub.Config)
		}
	}
	slices.SortFunc(out, func(a, b pushConfig) int { return cmp.Compare(a.ID, b.ID) })
	return out
}

// wait is called after the server's context has ended.
func (n *notifier) wait() {
	n.mu.Lock() // whoever has the lock after this starts nothing
	clear(n.all)
	n.mu.Unlock()
	n.running.Wait()
	n.client.CloseIdleConnections()
}

func digest(v any) string { return fmt.Sprintf("%.16x", sha256.Sum256(marshal(v))) }

func (n *notifier) file(key pushKey) string { return filepath.Join(n.cfg.PushDir, digest(key)+".json") }

func (n *notifier) save(sub *subscription) error {
	if n.cfg.PushDir == "" {
		return nil
	}
	if err := disk.MkdirAll(n.cfg.PushDir); err != nil {
		return err
	}
	return disk.Replace(n.file(sub.key()), checked.SealJSON(marshal(sub)))
}

func (n *notifier) unlink(key pushKey) error {
	if n.cfg.PushDir == "" {
		return nil
	}
	return disk.Remove(n.file(key))
}

// resume starts the subscriptions on disk. One that cannot be used does not keep
// the server from starting.
func (n *notifier) resume() error {
	if n.cfg.PushDir == "" {
		return nil
	}
	files, err := os.ReadDir(n.cfg.PushDir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, file := range files {
		path := filepath.Join(n.cfg.PushDir, file.Name())
		if sub, err := n.load(path); err != nil {
			n.cfg.Log.Warn("a push configuration is skipped; delete its file", "file", path, "err", err)
		} else {
			n.start(sub, true)
		}
	}
	return nil
}

func (n *notifier) load(path string) (*subscription, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var kept subscription
	if checked.VerifyJSON(path, text) != nil || json.Unmarshal(text, &kept) != nil || n.file(kept.key()) != path {
		return nil, errors.New("it is damaged or was not completely written")
	}
	return n.reserve(kept.Owner, kept.Config, kept.Legacy)
}
