// A caller can ask for the proof of an event without knowing its leaf, so the node searches the final log.

package core

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/node/internal/leaves"
	"github.com/deliberd/deliberd/store"
)

// eventFinder searches the log and its archived segments.
type eventFinder struct {
	store    *store.Store
	fsm      *fsm.FSM
	archives *archives
	settle   func(context.Context) error
}

// maxEventScan is how many leaves after the given time are searched for an event.
const maxEventScan = 20_000

// find returns the leaf of the first final event that matches, or of the last match in
// that entry unless the caller chooses among them. An event that the reader may not read is not found.
func (f *eventFinder) find(
	ctx context.Context, principal string, reader finality.MayRead, want api.Wanted,
) (leaf *uint64, err error) {
	if !f.isFinal(want.Seq) {
		if err := f.settle(ctx); err != nil {
			return nil, err
		}
	}
	err = f.archives.read(f.store.ViewFinal, func(tx machine.Tx) error {
		if leaf = nil; want.Seq != 0 {
			leaf, err = f.scanEntry(tx, reader, want)
			return err
		}
		starts, err := leaves.Since(f.fsm, tx, want.SinceMS)
		for i := 0; i < len(starts) && err == nil && leaf == nil; i++ {
			leaf, err = f.scanFor(tx, reader, want, starts[i])
		}
		return err
	})
	if err == nil && leaf == nil {
		err = f.archives.read(f.store.ViewFinal, func(tx machine.Tx) error {
			return f.explainRestricted(tx, principal, want)
		})
	}
	if err == nil && leaf == nil && want.Seq != 0 {
		err = machine.Refuse(machine.CodeNotFound, "check seq, type and subject",
			"entry %d has no such event that you may read", want.Seq)
	} else if err == nil && leaf == nil {
		err = machine.Refuse(machine.CodeNotFound, "give the event's time as since_ms, or its leaf",
			"there is no such event that you may read in the %d leaves from that time", maxEventScan)
	}
	return leaf, err
}

// isFinal reports whether the final state has an entry. A search in it need not wait for later ones, which a leader can hold up.
func (f *eventFinder) isFinal(seq uint64) bool {
	if seq == 0 {
		return false
	}
	var last machine.Checkpoint
	err := f.store.ViewFinal(func(tx machine.Tx) (err error) {
		last, err = lastEntry(tx)
		return err
	})
	return err == nil && seq <= last.Seq
}

// explainRestricted refuses if the wanted event would belong to a decision that the reader may not read.
// It asks the decision's own query, so it says nothing new, and nothing about whether the event exists.
func (f *eventFinder) explainRestricted(tx machine.Tx, reader string, want api.Wanted) error {
	protocol, round := archive.Protocol(want.Type), strings.Contains(want.Subject, "/")
	ask := func(query, field string) (json.RawMessage, error) {
		return f.fsm.Query(tx, query, reader, canon.MustMarshal(map[string]string{field: want.Subject}))
	}
	switch {
	case protocol == "agora", protocol == "gate" && round:
		_, err := ask("agora.get", "roundId")
		if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeNotAuthorized {
			return machine.Refuse(machine.CodeNotFound, r.Fix, "%s", r.Message)
		}
	case protocol == "acp", protocol == "gate":
		var view struct{ Withheld bool }
		if text, err := ask("acp.get", "proposal_id"); err == nil && json.Unmarshal(text, &view) == nil && view.Withheld {
			return machine.Refuse(machine.CodeNotFound, "get the proof as its requester or as one of its approvers",
				"the proposal %s is classified or restricted, and %s may not read its events", want.Subject, reader)
		}
	}
	return nil
}

// scanEntry is find for one entry. An event that stays in the state is found without the
// archive files of the leaves around it.
func (f *eventFinder) scanEntry(tx machine.Tx, mayRead finality.MayRead, want api.Wanted) (leaf *uint64, err error) {
	from, err := leaves.OfEntry(tx, want.Seq)
	if err != nil {
		return nil, err
	}
	var archived error
	err = fsm.Records(tx, from, func(r fsm.Record) (bool, error) {
		archived = cmp.Or(archived, r.Archived())
		if r.Seq != want.Seq || r.Type != want.Type || r.Subject != want.Subject {
			return r.Seq == want.Seq, nil
		}
		readable, err := mayRead(tx, r)
		if readable {
			leaf = &r.Index
		}
		return true, err
	})
	if leaf == nil {
		err = cmp.Or(err, archived)
	}
	return leaf, err
}

// scanFor is find from one leaf on; leaf is nil if nothing matches.
func (f *eventFinder) scanFor(
	tx machine.Tx, mayRead finality.MayRead, want api.Wanted, from uint64,
) (leaf *uint64, err error) {
	var seq, skip uint64
	if want.Skip != nil {
		skip = *want.Skip
	}
	exact := want.Skip != nil || want.CallSHA256 != ""
	err = fsm.Records(tx, from, func(r fsm.Record) (bool, error) {
		if leaf != nil && (exact || r.Seq != seq) || r.Index >= from+maxEventScan {
			return false, nil
		}
		if err := r.Archived(); err != nil {
			return false, err
		}
		if r.Type != want.Type || r.Subject != want.Subject || !namesCall(r, want.CallSHA256) {
			return true, nil
		}
		readable, err := mayRead(tx, r)
		if readable && skip > 0 {
			skip--
		} else if readable {
			leaf, seq = &r.Index, r.Seq
		}
		return true, err
	})
	return leaf, err
}

// namesCall reports whether an event is about the call with this hash. Every event matches an empty hash.
func namesCall(r fsm.Record, sha256 string) bool {
	if sha256 == "" {
		return true
	}
	var data struct {
		CallSHA256 string `json:"call_sha256"`
		Approval   struct {
			CallSHA256 string `json:"call_sha256"`
		} `json:"approval"`
	}
	return json.Unmarshal(r.Data, &data) == nil && (data.CallSHA256 == sha256 || data.Approval.CallSHA256 == sha256)
}
