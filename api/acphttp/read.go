package acphttp

import (
	"encoding/json"
	"net/url"
	"strconv"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// proposal is the answer of acp.get to the caller, and the members that the binding looks at.
type proposal struct {
	text json.RawMessage

	Author      string   `json:"author"`
	CreatedAt   acp.Time `json:"created_at"`
	PayloadHash string   `json:"payload_hash"`
	Responses   []struct {
		ParticipantID string   `json:"participant_id"`
		Timestamp     acp.Time `json:"timestamp"`
	} `json:"responses"`
	Decisions []json.RawMessage `json:"decisions"`
}

func (h *handler) query(r *request, name string, params any, stale bool) (json.RawMessage, error) {
	text, err := json.Marshal(params)
	if err != nil {
		return nil, err
	}
	return h.Backend.Query(r.Context(), name, r.who.ID, text, stale)
}

// read shows no decision before it is attested: callers act on it, and check no proofs.
func (h *handler) read(r *request, id string, stale bool) (p proposal, err error) {
	if p.text, err = h.query(r, string(acp.QueryGet), acp.GetParams{ProposalID: id}, stale); err != nil {
		return p, err
	}
	if err = json.Unmarshal(p.text, &p); err == nil && len(p.Decisions) > 0 {
		err = h.Attested(r.Context())
	}
	return p, err
}

func participant(r *request) (any, error) { return versioned("participant_id", r.who.ID), nil }

func (h *handler) get(r *request) (any, error) {
	p, err := h.read(r, r.PathValue("id"), false)
	return p.text, err
}

func (h *handler) decisions(r *request) (any, error) {
	p, err := h.read(r, r.PathValue("id"), false)
	return versioned("decisions", p.Decisions), err
}

func (h *handler) list(r *request) (any, error) {
	params, err := listParams(r.URL.RawQuery)
	if err != nil {
		return nil, err
	}
	text, err := h.query(r, string(acp.QueryList), params, false)
	if err != nil {
		return nil, err
	}
	page := struct {
		SchemaVersion string    `json:"schema_version"`
		Proposals     []members `json:"proposals"`
		Next          string    `json:"next,omitempty"`
	}{SchemaVersion: acp.SchemaVersion}
	if err := json.Unmarshal(text, &page); err != nil {
		return nil, err
	}
	version, decided := canon.MustMarshal(acp.SchemaVersion), false
	for _, row := range page.Proposals {
		row["schema_version"] = version
		decided = decided || row["outcome"] != nil
	}
	if decided {
		err = h.Attested(r.Context())
	}
	return page, err
}

// listParams makes the parameters of acp.list of a query string. The machine checks them.
func listParams(query string) (map[string]any, error) {
	const fix = "write it as in ?status=pending&domain=risk.credit&limit=50"
	values, err := url.ParseQuery(query)
	if err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, fix, "the query string cannot be read: %v", err)
	}
	params := map[string]any{}
	for name, given := range values {
		if len(given) > 1 {
			return nil, machine.Refuse(machine.CodeMalformed, fix, "%.64q is given more than once", name)
		}
		params[name] = given[0]
	}
	if limit, err := strconv.Atoi(values.Get("limit")); err == nil {
		params["limit"] = limit
	}
	return params, nil
}

// auditRecord is one entry of the audit log (§14.6). Each stands for an event in the decision log.
type auditRecord struct {
	SchemaVersion string   `json:"schema_version" enum:"1.0"`
	Action        string   `json:"action" enum:"submit,respond,decide"`
	Actor         string   `json:"actor,omitempty" doc:"Absent where a quorum or time decided."`
	ProposalID    string   `json:"proposal_id" is:"ulid"`
	Timestamp     acp.Time `json:"timestamp"`
	PayloadHash   string   `json:"payload_hash" is:"sha256" doc:"Of the proposal's payload in canonical JSON (RFC 8785)."`
}

func (h *handler) audit(r *request) (any, error) {
	id := r.PathValue("id")
	p, err := h.read(r, id, false)
	if err != nil {
		return nil, err
	}
	var records []auditRecord
	add := func(action, actor string, at acp.Time) {
		records = append(records, auditRecord{acp.SchemaVersion, action, actor, id, at, p.PayloadHash})
	}
	add("submit", p.Author, p.CreatedAt)
	for _, response := range p.Responses {
		add("respond", response.ParticipantID, response.Timestamp)
	}
	for _, text := range p.Decisions {
		d, err := acp.DecodeDecisionEvent(text)
		if err != nil {
			return nil, err
		}
		add("decide", d.Actor, d.DecidedAt)
	}
	return versioned("records", records), nil
}
