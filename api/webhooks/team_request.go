package webhooks

// Each protocol says in its own way who is asked, and how many must agree.

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// retracted has the subject of an Agora round that has approved a push.
const retracted = "gate.retracted"

// request is a decision at an event that opens, escalates or ends it.
type request struct {
	by       string
	content  json.RawMessage
	held     *machine.Held
	asked    []string // without the requester
	needed   uint64
	deadline machine.Stamp
	ended    bool

	retractedBy string // who has ended its approval afterwards

	restricted bool // by its domain's rule
	classified bool // by its requester
}

// needsColleague reports whether the owner's yes is not enough.
func (r request) needsColleague(owner string) bool {
	return r.needed > 1 || len(r.asked) > 0 && !slices.Contains(r.asked, owner)
}

// readRequest has no content for any other event.
func readRequest(reader string, l Leaf) (r request, err error) {
	switch l.Type {
	case "agora.proposed", "agora.resolved":
		r, err = agoraRequest(reader, l)
	case retracted:
		r, err = retractedRequest(reader, l)
	case "acp.submitted", "acp.decided":
		r, err = acpRequest(reader, l)
	case "deliberatic.opened", "deliberatic.escalated", deliberatic.DecidedEvent:
		r, err = roundRequest(reader, l)
	}
	r.asked = slices.DeleteFunc(slices.Clone(r.asked), func(id string) bool { return id == r.by })
	return r, err
}

func agoraRequest(reader string, l Leaf) (request, error) {
	v, err := read(l, reader, agora.QueryGet, agora.GetParams{RoundID: l.Subject})
	r := request{
		by: v.ProposerID, content: v.Proposal.Action, held: v.Held, ended: l.Type == "agora.resolved",
		asked: v.Proposal.Voters, needed: cmp.Or(v.Proposal.Approvals, v.VotesNeeded),
	}
	if v.Proposal.TimeoutMS != nil {
		r.deadline = machine.Stamp(v.Proposal.CreatedAt + *v.Proposal.TimeoutMS)
	}
	if v.Panel != nil {
		var seats uint64
		for _, g := range v.Panel.Groups {
			seats += g.Need
		}
		r.needed, r.restricted = max(r.needed, seats, v.Panel.Operators), v.Panel.Restricted
	}
	return r, err
}

func retractedRequest(reader string, l Leaf) (request, error) {
	var event struct {
		By    string
		Ended bool
	}
	if err := json.Unmarshal(l.Data, &event); err != nil || !event.Ended {
		return request{}, err
	}
	r, err := agoraRequest(reader, l)
	r.retractedBy = event.By
	return r, err
}

func acpRequest(reader string, l Leaf) (request, error) {
	v, err := read(l, reader, acp.QueryGet, acp.GetParams{ProposalID: l.Subject})
	r := request{by: v.Author, content: v.Payload, held: v.Held, restricted: v.MembersOnly, classified: v.Classification > 0}
	if v.ExpiresAt != nil {
		r.deadline = v.ExpiresAt.Stamp()
	}
	if len(v.Decisions) == 0 || v.Decisions[0].ActionID != l.Subject { // it has waited for responses
		r.asked, r.needed = l.To, v.Quorum
	}
	if err != nil || l.Type == "acp.submitted" {
		return r, err
	}
	var event acp.DecisionEvent
	err = json.Unmarshal(l.Data, &event)
	if r.ended = event.Outcome != acp.OutcomeEscalated; !r.ended {
		r.asked, r.needed = v.WaitsFor, 1
	} else if event.Actor != "" { // an ended proposal names only those who have answered
		r.asked = []string{event.Actor}
	}
	return r, err
}

func roundRequest(reader string, l Leaf) (request, error) {
	v, err := read(l, reader, deliberatic.QueryGet, deliberatic.RoundParams{Round: l.Subject})
	if v.Round == nil {
		return request{}, err
	}
	r := request{by: v.Round.Opener, content: v.Round.Task, asked: v.Round.Reviewers, ended: l.Type == deliberatic.DecidedEvent}
	if l.Type != "deliberatic.escalated" {
		r.asked, r.needed = v.Round.IDs(), uint64(len(v.Round.Participants))
	}
	return r, err
}
