// Package voiding ends the tool calls that were open when a cluster may have lost its latest entries.
// In the lost entries such a call may have been approved and run, so its approvals must not count again.
// It also ends those whose requester is revoked.
//
// One entry cannot end them all. [Begin] starts a sweep in a protocol's own keys, and [Continue] does each
// later entry's share. Until then the protocol asks [Why] before anything else can decide a call.
package voiding

import (
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Reason is recorded with the end of a voided decision.
const Reason = "voided by a restore or recovery of the cluster; whether the call ran is unknown"

const (
	keySweep  = "!voiding" // in the keys of each protocol, while its sweep is unfinished
	visitWork = 50         // µs to read one decision
	pageSize  = 64
)

// sweep is the progress of one protocol.
type sweep struct {
	Seq   uint64 `json:"seq"`             // the entry that began it
	After string `json:"after,omitempty"` // the last key that it has visited
	Again bool   `json:"again,omitempty"` // it starts over at its end
}

// Triggers reports whether an event voids the tool calls before it. Every recovery does, because the log
// cannot show whether a survivor has dropped or hidden entries, or the other voters have recovered too.
func Triggers(ctx machine.Ctx, e machine.Event) bool {
	return ctx.Version >= feature.Voiding && (e.Type == machine.RestoredEvent || e.Type == "membership.recovered")
}

// Begin starts a sweep, in place of an unfinished one.
func Begin(tx machine.Tx, ctx machine.Ctx) error {
	return machine.Save(tx, keySweep, sweep{Seq: ctx.Seq})
}

// Covers reports whether an unfinished sweep applies to a decision from the entry opened. That is 0 for
// a decision from before [feature.Voiding].
func Covers(tx machine.Tx, opened uint64) (bool, error) {
	s, err := machine.Load[sweep](tx, keySweep)
	return s != nil && opened <= s.Seq, err
}

// Next is a protocol's [machine.Machine.Next], given its own: an unfinished sweep is due at once.
func Next(tx machine.Tx, own func(machine.Tx) (machine.Stamp, bool, error)) (machine.Stamp, bool, error) {
	for _, key := range []string{keySweep, keyRevoked} {
		if sweeping, err := machine.Has(tx, key); err != nil || sweeping {
			return 1, sweeping, err
		}
	}
	return own(tx)
}

// Continue visits the ids under the prefixes of an index, which ascend. It leaves the sweep unfinished only
// if it has used up the work, so that no timeout can decide a call that it has yet to visit.
func Continue(tx machine.Tx, work *machine.Work, visit func(id string) error, prefixes ...string) error {
	return advance(tx, keySweep, work, visit, prefixes)
}

func advance(tx machine.Tx, key string, work *machine.Work, visit func(id string) error, prefixes []string) error {
	s, err := machine.Load[sweep](tx, key)
	if s == nil {
		return err
	}
	for _, prefix := range prefixes {
		if err := s.walk(tx, work, visit, prefix); err != nil {
			return err
		}
	}
	switch {
	case work.Over():
		return machine.Save(tx, key, s)
	case s.Again:
		return machine.Save(tx, key, sweep{})
	}
	return tx.Delete([]byte(key))
}

func (s *sweep) walk(tx machine.Tx, work *machine.Work, visit func(id string) error, prefix string) error {
	for !work.Over() {
		s.After = max(s.After, prefix)
		after, within := strings.CutPrefix(s.After, prefix)
		if !within { // an earlier entry has finished this prefix
			return nil
		}
		ids, _, err := machine.Page(tx, prefix, after, pageSize)
		if err != nil || len(ids) == 0 {
			return err
		}
		for _, id := range ids {
			if work.Over() {
				return nil
			}
			work.Spend(visitWork)
			if err := visit(id); err != nil {
				return err
			}
			s.After = prefix + id
		}
	}
	return nil
}
