package client

// The cluster's record of a request only says where to look. This file proves its call, its decision and its result.

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/service/callform"
	"github.com/deliberd/deliberd/machine"
)

// noCall is a hash that no call has.
var noCall = strings.Repeat("0", 64)

// record is a request with what has been proven about it.
type record struct {
	takeover.Request
	text    json.RawMessage // the call, as canonical JSON
	call    toolcall.Call
	end     *ending  // nil while the request is pending
	opening *opening // nil until a rule has needed it
}

// overridden reports whether the status has replaced the outcome of the decision.
func (r record) overridden() bool {
	return r.Status == takeover.Withdrawn || r.Status == takeover.Voided
}

// load reads and proves a request, and reuses what is proven in known. It errs with not_found.
func (c *Client) load(ctx context.Context, id string, known record) (record, error) {
	all, err := c.readRequest(ctx, id)
	if err != nil {
		return record{}, err
	}
	return c.proveNewest(ctx, id, all, known)
}

// readRequest asks several nodes, because no proof shows that nothing has happened since.
func (c *Client) readRequest(ctx context.Context, id string) ([]takeover.Request, error) {
	return claims[takeover.Request](ctx, c, string(takeover.QueryRequest), takeover.RequestParams{ID: id})
}

// proveNewest returns the newest claim that can be proven.
func (c *Client) proveNewest(ctx context.Context, id string, all []takeover.Request, known record) (r record, err error) {
	slices.SortStableFunc(all, func(a, b takeover.Request) int { return slices.Compare(progress(b), progress(a)) })
	for _, claim := range all {
		switch claim.ID {
		case "":
			return r, failure(machine.CodeNotFound, "check the id, and use the identity that made the request",
				"there is no request %q", id)
		case id:
			r, err = c.proveRecord(ctx, claim, known, false)
		default:
			err = unproven("the record of the request %q is that of another request", id)
		}
		if err == nil || api.Unavailable(CodeOf(err)) {
			break
		}
	}
	return r, err
}

// progress orders the records that a request has in its life.
func progress(r takeover.Request) []int64 {
	switch {
	case r.ID == "":
		return nil
	case r.Status == takeover.Pending:
		return []int64{int64(len(r.Earlier))}
	}
	return []int64{int64(len(r.Earlier)), int64(r.Changed)}
}

// proveRecord proves a claim. If it is attested, as part of a verified response, only its call and decision need proofs.
func (c *Client) proveRecord(ctx context.Context, claim takeover.Request, known record, attested bool) (record, error) {
	if reflect.DeepEqual(claim, known.Request) {
		return known, nil
	}
	var r record
	if known.CallSHA256 == claim.CallSHA256 && known.Subject == claim.Subject {
		r = known
	}
	r.Request = claim
	if !strings.HasPrefix(r.Subject, c.me.ID+"/") {
		return r, r.disproven("names the round of another requester")
	}
	if err := c.proveCall(ctx, &r); err != nil {
		return r, err
	}
	switch {
	case !r.belongsToCall():
		return r, r.disproven("does not belong to its call")
	case r.end != nil && r.Status != r.end.outcome() && !r.overridden():
		return r, r.disproven("does not have the proven outcome " + string(r.end.outcome()))
	case r.Finished && r.Result == "":
		return r, r.disproven("is finished without a result")
	case !attested && (r.Result != "" || r.Lapsed != "" || r.overridden()):
		return r, c.proveChange(ctx, claim)
	}
	return r, nil
}

// proveCall fills in the call, and its decision if the record has one.
func (c *Client) proveCall(ctx context.Context, r *record) (err error) {
	if r.end == nil && r.Status != takeover.Pending {
		if r.end, err = c.proveEnding(ctx, *r); err != nil {
			return err
		}
	}
	take := func(action json.RawMessage) error {
		text, err := canon.Canonicalize(action)
		call, ok := toolcall.Read(text)
		if err != nil || !ok || fmt.Sprintf("%x", canon.Hash(text)) != r.CallSHA256 {
			return r.disproven("is about another call than its round")
		}
		r.text, r.call = text, call
		return nil
	}
	switch {
	case r.text != nil:
		return nil
	case r.end != nil && r.end.outcome() == takeover.UsedStanding:
		return take(r.end.data.Call)
	}
	_, err = firstValid(ctx, c, agora.QueryGet, agora.GetParams{RoundID: r.Subject}, func(v agora.View) error {
		return take(v.Proposal.Action)
	})
	return err
}

// belongsToCall reports whether the call has the record's name in its id, and shows the record's history.
func (r record) belongsToCall() bool {
	var shown []takeover.Asked
	if history := r.call.Earlier(); history != nil && json.Unmarshal(history, &shown) != nil {
		return false
	}
	id, err := callform.CallID(r.RequestName, r.call.ID)
	return err == nil && id == r.call.ID && slices.Equal(shown, r.Earlier)
}

func (c *Client) proveChange(ctx context.Context, r takeover.Request) error {
	want := api.Wanted{Type: "gate.changed", Subject: r.Subject, SinceMS: r.Changed, CallSHA256: r.CallSHA256}
	_, err := find(ctx, c, want, func(e takeover.Request) bool {
		return e.CallSHA256 == r.CallSHA256 && e.Status == r.Status && e.Result == r.Result && e.Lapsed == r.Lapsed
	})
	return err
}

func (r record) disproven(predicate string) error {
	return unproven("the record of the request %q %s", r.ID, predicate)
}

// attestedIn returns the record that a proven refusal carries.
func attestedIn(err error) (r takeover.Request, ok bool) {
	refusal, refused := errors.AsType[*Error](err)
	if !refused || !refusal.proven || refusal.Data["request"] == nil {
		return r, false
	}
	text, err := canon.Marshal(refusal.Data["request"])
	ok = err == nil && json.Unmarshal(text, &r) == nil
	return r, ok
}
