// The core takes only the settings of consensus and storage, and knows what is mounted on it only as functions.

package core

import (
	"cmp"
	"context"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
)

// Config has the fields of node.Config with the same names, after their defaults have been applied.
type Config struct {
	Dir        string
	Listen     []string
	Announce   []string
	Peers      []string
	Dialer     p2p.Dialer
	Unsigned   bool
	Machines   []machine.Machine
	Speaks     uint64
	Timing     raftpath.Timing
	Patience   time.Duration
	BFTTick    time.Duration
	Clock      func() time.Time
	OnProgress func(raftpath.Progress)
	Logger     *slog.Logger
}

func (c Config) now() machine.Stamp { return machine.Stamp(c.Clock().UnixMilli()) }

func (c Config) path(name string) string { return filepath.Join(c.Dir, name) }

// election is Raft's election timeout.
func (c Config) election() time.Duration {
	return cmp.Or(c.Timing.Election, raftpath.DefaultTiming.Election)
}

// patience is T, the voters' shortest deadline.
func (c Config) patience() time.Duration {
	if c.Patience > 0 {
		return c.Patience
	}
	return views.PatienceFor(c.election())
}

// Hooks are the core's calls to what is mounted on it. All are required. The log waits for those that hear of
// entries, so they must not block.
type Hooks struct {
	// Ordered hears of each record that is ordered, and may yet be revoked.
	Ordered func(fsm.Record)
	// Applied follows the calls of Ordered for a batch of entries, and has the number of the last one.
	Applied func(seq uint64)
	// Attested hears of each record that is attested.
	Attested func(fsm.Record)
	// Decided is called when entries have been attested or revoked.
	Decided func()
	// Urgent reports whether somebody waits for a record, so that the voters should attest it without delay.
	Urgent func(fsm.Record) bool

	// MayRead decides which events a request may have proven.
	MayRead func(ctx context.Context, principal string) finality.MayRead
	// Failed hears why the node must stop.
	Failed func(error)

	// Committed hears how long it took to order an action.
	Committed func(time.Duration)
	// Stored hears how long a transaction of the store took.
	Stored func(time.Duration)
}
