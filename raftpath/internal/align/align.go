package align

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/peerset"
	"github.com/deliberd/deliberd/raftpath/internal/raftlog"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Holders are asked in turn, each with limited time and bytes, because any one of them may be Byzantine.

// Aligner brings the state to the base of a group. Set the exported fields before use.
type Aligner struct {
	ID        string
	Host      *p2p.Host
	State     *apply.State
	Homes     *raftlog.Homes
	Tasks     *tasks.Runner
	Log       *slog.Logger
	Heartbeat time.Duration // a holder first gets half of it

	Missing missingBase
}

// Target is the base of a group, and who may have the entries up to it.
type Target struct {
	Base    wire.LogHead
	Voters  []string
	Holders []string // they have signed the base
}

// Align brings the state to the base of g, and returns the base's entry number. Final
// entries beyond the base stay: they were attested in g or later. The caller holds life,
// and raft is stopped.
func (a *Aligner) Align(ctx context.Context, g Target) (base uint64, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(a.Tasks.Ctx, cancel)()
	a.State.Applying.Lock()
	if err = a.State.Contradicts(g.Base); err != nil {
		err = a.Tasks.Fail(err)
	} else {
		err = a.State.KeepTail()
	}
	a.State.Applying.Unlock()
	if err != nil {
		return 0, err
	}
	holders := a.holdersOf(g)
	f := (len(g.Voters) - 1) / 3
	wait, size := peerset.Allowance{F: f}, peerset.Allowance{F: f}
	tails := &OfferedTails{f: f}
	var failed peerset.Accusers // whose entries could not be applied
	for attempt := 0; ; attempt++ {
		holder, limit, began := holders[attempt%len(holders)], a.Heartbeat/2<<wait.Doublings, time.Now()
		if err := a.Homes.Recall(); err != nil { // the base may be a head that only Raft's log has
			return 0, err
		}
		base, err = a.AlignWith(ctx, tails, holder, g.Base, limit,
			min(apply.FirstTailBytes<<size.Doublings, apply.MaxTailBytes))
		switch {
		case err == nil:
			a.Missing.Clear()
			return base, a.Homes.RecallAbove(base)
		case a.Tasks.Fatal() != nil:
			a.Missing.Clear()
			return 0, err
		case ctx.Err() != nil:
			return 0, ctx.Err()
		case errors.As(err, new(apply.Unappliable)):
			a.Log.Warn("a peer's entries up to the base cannot be applied", "from", holder, "err", err)
			if failed.Add(holder, g.Voters) {
				return 0, a.Tasks.Fail(err)
			}
		case errors.Is(err, apply.ErrLongTail):
			size.ReachedBy(holder)
		case time.Since(began) >= limit:
			wait.ReachedBy(holder)
		}
		if (attempt+1)%len(holders) == 0 { // meanwhile the sync stream brings what is attested
			if a.Missing.Note(g.Base) {
				a.Log.Warn("no node has sent the entries from which the log must continue, and all are asked again",
					"log_size", g.Base.Size)
			}
			select {
			case <-time.After(tasks.AgainMost / 4):
			case <-ctx.Done():
				return 0, ctx.Err()
			}
		}
	}
}

// holdersOf lists whom to ask for the entries up to a base: this node, those that have signed
// the base, and then the other voters, which may have applied the entries too.
func (a *Aligner) holdersOf(g Target) []string {
	others := slices.DeleteFunc(slices.Clone(g.Voters), func(id string) bool { return slices.Contains(g.Holders, id) })
	return slices.Concat([]string{a.ID}, peerset.ReachableFirst(a.Host, g.Holders), peerset.ReachableFirst(a.Host, others))
}

// AlignWith makes one attempt with one holder, within a time and a number of bytes.
func (a *Aligner) AlignWith(
	ctx context.Context, tails *OfferedTails, holder string, base wire.LogHead, limit time.Duration, bytes int,
) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if holder == a.ID {
		bytes = apply.MaxTailBytes
	}
	entries, fork, err := a.FetchTail(ctx, holder, base, bytes)
	if err != nil {
		return 0, err
	}
	a.State.Applying.Lock()
	defer a.State.Applying.Unlock()
	// The sync stream may have brought what another start or a later view attested. That is
	// no fault of this node, and the caller ends the attempt when it hears of the checkpoint.
	if err = a.State.Contradicts(base); err != nil {
		return 0, err
	}
	seq, ok, err := a.State.Find(base) // the sync stream may have brought it
	if err == nil && !ok {
		seq, ok, err = a.State.Find(fork)
	} else {
		entries = nil
	}
	if err != nil || !ok || len(entries) > 0 && seq < a.State.Final() {
		return 0, errors.Join(err, apply.ErrNoTail)
	}
	if err := a.State.Revoke(seq); err != nil {
		return 0, a.Tasks.Fail(err)
	}
	rules := apply.Rules{Check: apply.EndsAt(base)}
	if holder != a.ID {
		rules.GiveUpAt = tails.until(holder, entries, limit)
	}
	if _, err := a.State.Apply(entries, rules); err != nil {
		return 0, err
	}
	a.State.Order(seq) // a quorum has signed the base
	return seq + uint64(len(entries)), a.State.KeepTail()
}

// FetchTail gets the entries up to a base from one node, which may be this one.
func (a *Aligner) FetchTail(
	ctx context.Context, from string, base wire.LogHead, limit int,
) ([][]byte, wire.LogHead, error) {
	return a.State.WalkTail(base, limit, func(head wire.LogHead) ([]byte, error) { return a.AskTail(ctx, from, head) })
}

// AskTail sends one request for the entries that lead to a head.
func (a *Aligner) AskTail(ctx context.Context, from string, head wire.LogHead) ([]byte, error) {
	if from == a.ID {
		return a.State.OwnTail(head)
	}
	return a.Host.Call(ctx, from, p2p.Forward, a.State.TailRequest(head))
}
