package acphttp

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// submit posts a proposal. Its proposal_id is the id of the action.
func (h *handler) submit(r *request) (any, error) {
	body, id, err := proposalBody(r.body, r.who.ID)
	if err != nil {
		return nil, err
	}
	answer, err := h.order(r, id, string(acp.KindSubmit), body)
	// A used action id is answered before the machine sees it, but §14.4 wants a refusal.
	if refusal, ok := machine.IsRefusal(err); ok && (refusal.Code == machine.CodeIDReused || refusal.Code == machine.CodeIDTooOld) {
		_, missing := h.query(r, string(acp.QueryGet), acp.GetParams{ProposalID: id}, true)
		answer.Repeated = missing == nil
	}
	if answer.Repeated {
		return nil, machine.Refuse(acp.CodeDuplicateProposal, "read it at "+Path+"/proposals/"+id+", or use a fresh ULID for another proposal", "proposal %s exists", id)
	}
	if err != nil {
		return nil, err
	}
	return h.readBack(r, id)
}

// update is the operation that applies an action of one kind to the proposal in the path.
func (h *handler) update(kind string, translate translation) func(*request) (any, error) {
	return func(r *request) (any, error) {
		id := r.PathValue("id")
		if err := acp.CheckID(id); err != nil {
			return nil, err
		}
		body, err := translate(r.body, r.who.ID)
		if err != nil {
			return nil, err
		}
		var named string
		if given := body["proposal_id"]; given != nil && (json.Unmarshal(given, &named) != nil || named != id) {
			return nil, machine.Refuse(acp.CodeInvalidObject, "leave proposal_id out of the object", "the path names proposal %s, the object %.64s", id, given)
		}
		body["proposal_id"] = canon.MustMarshal(id)
		if _, err := h.order(r, ulid.MustNew(ulid.Now(), rand.Reader).String(), kind, body); err != nil {
			return nil, err
		}
		return h.readBack(r, id)
	}
}

// order signs an action for the caller, and waits until this node has applied it.
func (h *handler) order(r *request, id, kind string, body members) (api.Answer, error) {
	action, err := r.who.Key.Sign(h.Cluster, id, kind, r.who.ID, body)
	if err != nil {
		return api.Answer{}, unreadable(err)
	}
	text, err := action.Encode()
	if err == nil {
		err = canon.Check(text) // the action is longer and deeper than the object
	}
	if err != nil {
		return api.Answer{}, unreadable(err)
	}
	return h.Backend.Submit(r.Context(), text)
}

// readBack is the proposal after a write. If it cannot be read, the error must not
// look like a refusal of the write.
func (h *handler) readBack(r *request, id string) (any, error) {
	location := Path + "/proposals/" + id
	r.headers.Set("Location", location)
	p, err := h.read(r, id, true)
	if _, refused := machine.IsRefusal(err); refused || errors.Is(err, context.DeadlineExceeded) {
		return nil, machine.Refuse(api.CodeUnknown, "read it later at "+location, "the request was ordered, but the proposal cannot be shown now")
	}
	return p.text, err
}
