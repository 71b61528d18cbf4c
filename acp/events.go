package acp

import "github.com/deliberd/deliberd/machine"

// Events of the machine. acp.decided carries a [DecisionEvent]; together they
// are the audit log of §14.6: actor, action, proposal, payload hash, and the
// time of the log entry they stand in. Decimals are exact strings.

// tell adds an event about a proposal. All events of a restricted one are
// restricted, so that none has to be thought of when it learns to say more.
func (s *step) tell(p *record, typ string, data any, to []string) {
	s.Events = append(s.Events, machine.Event{Type: typ, Subject: p.ID, To: to, Restricted: p.restricted(), Data: data})
}

type submittedEvent struct {
	ProposalID     string        `json:"proposal_id"`
	Type           EntryType     `json:"type"`
	Domain         string        `json:"domain"`
	Actor          string        `json:"actor"`
	ActionID       string        `json:"action_id"`
	Classification uint64        `json:"classification,omitempty"`
	Quorum         uint64        `json:"quorum"`
	Policy         string        `json:"quorum_policy,omitempty"`
	Threshold      string        `json:"threshold,omitempty"`
	ExpiresAt      *Time         `json:"expires_at"`
	PayloadHash    string        `json:"payload_hash"`
	GraceMS        machine.Stamp `json:"grace_ms,omitempty"`
	DerivedFrom    []string      `json:"derived_from,omitempty"`
	Requires       []Dependency  `json:"requires,omitempty"`
}

func (p *record) submitted() submittedEvent {
	e := submittedEvent{
		ProposalID: p.ID, Type: p.Type, Domain: p.Domain, Actor: p.Author, ActionID: p.ID, Classification: p.Classification,
		Quorum: p.Quorum, ExpiresAt: p.state().ExpiresAt, PayloadHash: p.PayloadHash,
		GraceMS: p.Grace, DerivedFrom: p.DerivedFrom, Requires: p.dependencies,
	}
	if q := p.QuorumPolicy; q != nil {
		e.Policy = q.Type
		if q.Type == policyWeighted {
			e.Threshold = q.Threshold.String()
		}
	}
	return e
}

type respondedEvent struct { // in canonical order: encoding then has nothing to sort
	ActionID        string       `json:"action_id"`
	Actor           string       `json:"actor"`
	Confidence      string       `json:"confidence"`
	DomainAuthority string       `json:"domain_authority"`
	PayloadHash     string       `json:"payload_hash"`
	ProposalID      string       `json:"proposal_id"`
	Reason          *string      `json:"reason"`
	ResponseType    ResponseType `json:"response_type"`
	Responses       uint64       `json:"responses"`
	TrustScore      string       `json:"trust_score"`
	Weight          string       `json:"weight"`
}

func responded(p *record, r Response, action string) respondedEvent {
	return respondedEvent{
		ProposalID: p.ID, Actor: r.ParticipantID, ActionID: action, ResponseType: r.ResponseType,
		Confidence: r.Confidence.String(), DomainAuthority: r.DomainAuthority.String(), TrustScore: r.TrustScore.String(),
		Weight: r.Weight.String(), Reason: r.Reason, Responses: p.Responses, PayloadHash: p.PayloadHash,
	}
}

type configuredEvent struct {
	Actor    string `json:"actor"`
	ActionID string `json:"action_id"`
	Config
}
