package agora

import (
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// MaxVoters bounds the electorate of a round in a cluster, as the tag of
// ProposeBody.Voters does.
const MaxVoters = 1000

// ProposeBody is the body of agora.propose. The round is named PROPOSER/ID.
type ProposeBody struct {
	ID              string            `json:"id,omitempty" is:"name" maxLength:"128" doc:"ID that is unique among the proposer's rounds and has no slash; the signed action's ID by default. The round is named PROPOSER/ID."`
	Action          json.RawMessage   `json:"action" type:"object" doc:"What is to be done if the round approves."`
	Voters          []string          `json:"voters,omitempty" is:"principal" minItems:"1" maxItems:"1000" uniqueItems:"true" code:"invalid_proposal" doc:"IDs of the voters. The proposer votes only if listed."`
	Weights         map[string]uint64 `json:"weights,omitempty" minimum:"1" maximum:"1000000" doc:"Weight of each voter when yes and no are compared; 1 by default. The quorum counts each voter once."`
	Domain          string            `json:"domain,omitempty" is:"domain" doc:"Alternative to voters: all grant holders in this domain when the round opens. A quorum must be more than half of them. If the domain has a rule, its members vote, and approvals can only tighten it."`
	Vetoers         []string          `json:"vetoers,omitempty" is:"principal" maxItems:"100" uniqueItems:"true" code:"invalid_proposal" doc:"IDs of the principals that may veto the round, regardless of the votes."`
	Quorum          Quorum            `json:"quorum,omitzero" optionalSince:"3" code:"invalid_proposal"`
	TimeoutMS       int64             `json:"timeoutMs,omitempty" minimum:"1" maximum:"315360000000" doc:"Time limit for voting, in milliseconds. A round that has not reached its quorum by then ends as timed-out."`
	AutoEvaluate    bool              `json:"autoEvaluate,omitempty" doc:"Evaluate the round after every vote and veto."`
	AllowDelegation bool              `json:"allowDelegation,omitempty" doc:"Let voters delegate to each other. One key may then cast many votes."`
	Approvals       uint64            `json:"approvals,omitempty" since:"3" minimum:"1" maximum:"1000" code:"invalid_proposal" doc:"Alternative to quorum: the round is approved once this many voters have voted yes, and rejected once they no longer can. It needs no evaluation. The proposer and grants without authority do not vote. Needs state-machine version 3."`

	Request *machine.RequestName `json:"request,omitempty" since:"4" doc:"An idempotency key for a tool call. The proposal is refused if the proposer has used the ID before, unless the call shows that history. Needs state-machine version 4."`
	Held    *machine.Held        `json:"held,omitempty" since:"4" doc:"For a tool call: where it was held, for its approvers. Needs state-machine version 4."`

	StartWithinMS int64 `json:"startWithinMs,omitempty" since:"5" minimum:"1000" maximum:"315360000000" doc:"For a tool call: its approval lapses unless gate.start or gate.consume follows within so many milliseconds of the decision. Needs state-machine version 5."`

	_ struct{} `atMostOne:"voters,domain;weights,domain" atLeastOne:"voters,domain"`
}

// Check refuses with invalid_proposal a body without a rule or with two, a weight of
// somebody who does not vote, and a limit on the start of anything but a tool call.
func (b ProposeBody) Check() error {
	switch hasQuorum := b.Quorum != (Quorum{}); {
	case b.Approvals == 0 && !hasQuorum:
		return invalid("give a quorum, or the number of yes votes needed as approvals", "quorum is missing")
	case b.Approvals > 0 && (hasQuorum || len(b.Weights) > 0 || b.AllowDelegation):
		return invalid("leave out quorum, weights and allowDelegation", "approvals counts each voter's own yes once")
	}
	if b.StartWithinMS != 0 {
		if _, isCall := toolcall.Read(b.Action); !isCall {
			return invalid("leave out startWithinMs", "the action is not a tool call, so the cluster does not see its start")
		}
	}
	for id := range b.Weights { // order: any one of them is reported
		if !slices.Contains(b.Voters, id) {
			return invalid("name the voter in voters too", "%.64q has a weight and no vote", id)
		}
	}
	return nil
}

// VoteBody is the body of agora.vote.
type VoteBody struct {
	RoundID string `json:"roundId" is:"line" minLength:"1" maxLength:"257" doc:"PROPOSER/ID, as agora.propose returns it."`
	Choice  Choice `json:"choice" enum:"yes,no,abstain" code:"invalid_choice"`
	Reason  string `json:"reason,omitempty" maxLength:"1024" doc:"Reason for the vote. For a no or an abstention, it is recorded in the dissent log."`

	CallSHA256    string `json:"call_sha256,omitempty" since:"4" is:"sha256" doc:"SHA-256 of the canonical JSON of the action that you have seen. The vote is refused if the round is about another. Needs state-machine version 4."`
	ContentSHA256 string `json:"content_sha256,omitempty" since:"4" is:"sha256" doc:"Likewise for the server, tool and arguments of a tool call."`
	Emergency     bool   `json:"emergency,omitempty" since:"4" doc:"End the round alone, with yes and a reason. Only for the emergency members of the domain's rule. The round is not approved, and every member is told."`

	Passkey *machine.Assertion `json:"passkey,omitempty" since:"4" doc:"An assertion by one of your passkeys, which a rule can require with every yes, and with any vote of a pinned member. A yes that has one must name the call, and the round as PROPOSER/ID."`
}

// DelegateBody is the body of agora.delegate.
type DelegateBody struct {
	RoundID string `json:"roundId" is:"line" minLength:"1" maxLength:"257" doc:"PROPOSER/ID, as agora.propose returns it."`
	To      string `json:"to" is:"principal" doc:"Another voter of the round."`
}

// RevokeBody is the body of agora.revoke.
type RevokeBody EvaluateBody

// VetoBody is the body of agora.veto.
type VetoBody struct {
	RoundID string `json:"roundId" is:"line" minLength:"1" maxLength:"257" doc:"PROPOSER/ID, as agora.propose returns it."`
	Reason  string `json:"reason" maxLength:"1024" code:"veto_reason_required" doc:"Say why; it must hold a character that can be seen."`

	Passkey *machine.Assertion `json:"passkey,omitempty" since:"4" doc:"An assertion by your passkey. Required if the round's rule pins one for you."`
}

// Check refuses with veto_reason_required a reason that nobody can see.
func (b VetoBody) Check() error { return checkReason(b.Reason) }

// EvaluateBody is the body of agora.evaluate.
type EvaluateBody struct {
	RoundID string `json:"roundId" is:"line" minLength:"1" maxLength:"257" doc:"PROPOSER/ID, as agora.propose returns it."`
}
