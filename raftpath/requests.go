package raftpath

import (
	"context"

	"github.com/deliberd/deliberd/raftpath/internal/submit"
)

// These are the requests of clients. Package submit does the work.

// Submit has an action ordered, from any node, and returns its answer and its
// entry's number once this node has applied it: what this node answers
// afterwards includes it. Until ctx ends the action is offered to whoever
// leads, again after each change of leader; actions carry ids, so that being
// ordered twice changes nothing. A ctx without a deadline waits for a leader
// for ever.
//
// Errors: [CodeNoLeader] when no honest leader has ordered the action,
// [CodeUnavailable] when that is not known, [CodeTooLarge], [CodeBusy],
// [CodeHalted], [CodeDiskFull], and busy while too much waits to be attested.
func (p *Path) Submit(ctx context.Context, action []byte) (answer []byte, seq uint64, err error) {
	return p.SubmitFrom(ctx, Sender{}, action)
}

// SubmitFrom is [Path.Submit] for an action whose sender is known. While a leader holds actions
// back, senders take turns in having the voters time theirs.
func (p *Path) SubmitFrom(ctx context.Context, sender Sender, action []byte) (answer []byte, seq uint64, err error) {
	return p.submitter.SubmitFrom(ctx, submit.Sender(sender), action)
}

// ReadIndex returns when this node has applied everything that was decided,
// anywhere, before ReadIndex was called: what it reads from the state then is
// linearizable. Until ctx ends it is tried again after changes of leader.
// Errors: [CodeNoLeader], [CodeHalted].
//
// Followers of a fixed leader can attest an entry before that leader has committed it, so a
// caller that finalizes entries must also ask the voters what is attested. Waiting for the
// leader's last entry instead would stop reads while no majority has room for it.
func (p *Path) ReadIndex(ctx context.Context) error {
	return p.reads.ReadIndex(ctx)
}

// distrusts reports whether this node can answer actions from its own state.
func (p *Path) distrusts() bool { return p.inspector != nil && p.cfg.Check != nil }
