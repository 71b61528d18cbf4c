package agora

import (
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/machine"
)

// Events of the machine. actionId is the signed action that did it; the
// proposed action goes by its hash.

type proposedEvent struct {
	Origin
	Voters       []string           `json:"voters"`
	Weights      map[string]float64 `json:"weights"`
	Vetoers      []string           `json:"vetoers"`
	Quorum       Quorum             `json:"quorum"`
	TimeoutMS    *int64             `json:"timeoutMs,omitempty"`
	AutoEvaluate bool               `json:"autoEvaluate"`
	ActionHash   string             `json:"actionHash"` // hex SHA-256 of the action's canonical JSON
	ActionID     string             `json:"actionId"`
	Approvals    uint64             `json:"approvals,omitempty"`

	StartWithinMS int64 `json:"startWithinMs,omitempty"`
}

type votedEvent struct {
	Origin
	Vote
	Before   Choice `json:"before,omitempty"` // of the vote it replaces
	Tally    Tally  `json:"tally"`
	ActionID string `json:"actionId"`
}

// delegationEvent is agora.delegated and agora.revoked.
type delegationEvent struct {
	Origin
	AgentID  string `json:"agentId"`
	To       string `json:"to,omitempty"`     // the delegate from now on
	Before   string `json:"before,omitempty"` // the delegate until now
	Tally    Tally  `json:"tally"`
	ActionID string `json:"actionId"`
}

type vetoedEvent struct {
	Origin
	Veto
	ActionID string `json:"actionId"`
}

// resolvedEvent names the dissenters; their reasons stand in agora.voted and
// agora.vetoed.
type resolvedEvent struct {
	Origin
	Resolution Resolution        `json:"resolution"`
	Dissent    []Dissent         `json:"dissent"`
	CastBy     map[string]string `json:"castBy,omitempty"` // see Round.CastBy
	ActionHash string            `json:"actionHash"`
	AgentID    string            `json:"agentId,omitempty"`  // who evaluated; absent when time was up
	ActionID   string            `json:"actionId,omitempty"` // likewise
	Approval   *machine.Approval `json:"approval,omitempty"`

	Handover *handover.Handover `json:"handover,omitempty" doc:"The pushes for which a git server sends gate.redeem. From state-machine version 5."`
}
