// The timeline indexes the log outside the state machine, so the node answers its queries itself.

package node

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/node/internal/timeline"
	"github.com/deliberd/deliberd/proof"
)

// activityCore is what the timeline needs of the core.
type activityCore interface {
	Read(ctx context.Context, principal string, stale bool, f func(machine.Tx) error) error
	Prove(ctx context.Context, principal string, want api.Wanted) (*proof.Proof, error)
}

// activityLog serves the timeline. It has no background work, because its index grows when it is read.
type activityLog struct {
	core     activityCore
	fsm      *fsm.FSM
	timeline *timeline.Index
}

// readerIn is a request's principal with its key, which may be a lead's device.
func (a *activityLog) readerIn(ctx context.Context, tx machine.Tx, principal string) (*timeline.Reader, error) {
	return timeline.NewReader(a.fsm, tx, principal, token.KeyOf(ctx, principal))
}

// mayRead gives a request the proofs of exactly the events that its timeline could show.
func (a *activityLog) mayRead(ctx context.Context, principal string) finality.MayRead {
	return func(tx machine.Tx, rec fsm.Record) (bool, error) {
		if !rec.Restricted {
			return true, nil
		}
		reader, err := a.readerIn(ctx, tx, principal)
		if err != nil {
			return false, err
		}
		return reader.MayRead(rec)
	}
}

// reportingAgents answers gate.agents. A lead gets its operator's list.
func (a *activityLog) reportingAgents(
	ctx context.Context, principal string, params json.RawMessage, stale bool,
) (out json.RawMessage, err error) {
	err = a.core.Read(ctx, principal, stale, func(tx machine.Tx) error {
		reader, err := a.readerIn(ctx, tx, principal)
		if err == nil {
			out, err = a.fsm.Query(tx, string(activity.QueryAgents), cmp.Or(reader.Leads, principal), params)
		}
		return err
	})
	return out, err
}

// page answers log.activity. It always reads attested state, so no reset can outdate the index or a cursor.
func (a *activityLog) page(ctx context.Context, principal string, text json.RawMessage, stale bool) (json.RawMessage, error) {
	params, err := decodeActivity(text)
	if err != nil {
		return nil, err
	}
	var page activity.Page
	ctx = api.WithFinality(ctx, api.Attested)
	err = a.core.Read(ctx, principal, stale, func(tx machine.Tx) error {
		reader, err := a.readerIn(ctx, tx, principal)
		if err == nil {
			page, err = a.timeline.Page(reader, params)
		}
		return err
	})
	if err == nil && params.Proofs {
		err = timeline.AddProofs(&page, func(index uint64) (json.RawMessage, error) {
			p, err := a.core.Prove(ctx, principal, api.Wanted{Leaf: &index})
			if err != nil {
				return nil, err
			}
			return verbatim(p)
		})
	}
	if err != nil {
		return nil, err
	}
	return verbatim(page)
}

// decodeActivity checks the parameters as those of a machine's query are.
func decodeActivity(text json.RawMessage) (activity.Params, error) {
	if len(text) == 0 {
		return activity.Params{}, nil
	}
	if err := canon.Check(text); err != nil {
		return activity.Params{}, machine.Malformed("%v", err)
	}
	return machine.Decode[activity.Params](text)
}

// verbatim encodes a value and keeps the leaves in it byte for byte. Canonical JSON has a limit of nesting,
// which an event may have used up.
func verbatim(v any) (json.RawMessage, error) {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	err := e.Encode(v)
	return bytes.TrimSpace(text.Bytes()), err
}
