package acp

import (
	"encoding/json"

	"github.com/deliberd/deliberd/machine"
)

// SubmitBody is the body of acp.submit (§4.3).
type SubmitBody struct {
	_ struct{} `atMostOne:"quorum,quorum_policy;expires_at,expires_in_ms"`

	ProposalID     string          `json:"proposal_id,omitempty" is:"ulid" code:"invalid_id" doc:"If given, the id of the action itself."`
	Type           EntryType       `json:"type" enum:"observation,hypothesis,proposal" doc:"Observations and hypotheses resolve on submission."`
	Domain         string          `json:"domain" is:"domain" doc:"The author needs a grant in it."`
	Payload        json.RawMessage `json:"payload" type:"object" doc:"What is proposed; it never changes."`
	Quorum         uint64          `json:"quorum,omitempty" minimum:"1" code:"invalid_quorum" doc:"How many responses resolve a proposal."`
	QuorumPolicy   *PolicyBody     `json:"quorum_policy,omitempty" code:"invalid_quorum" doc:"Instead of quorum."`
	ExpiresAt      *Time           `json:"expires_at,omitempty" code:"invalid_time" doc:"A time still to come; without it the proposal does not expire."`
	ExpiresInMS    int64           `json:"expires_in_ms,omitempty" minimum:"1" maximum:"315360000000" doc:"Instead of expires_at, counted from when the action is ordered; ten years at most."`
	EscalatePolicy string          `json:"escalate_policy,omitempty" minLength:"1" maxLength:"128" doc:"Id of the policy that wants a human to decide at once."`
	Classification uint64          `json:"classification,omitempty" doc:"The clearance one needs to read payload, reasons and notes, and to respond; 0 is public."`
	Responsible    string          `json:"responsible,omitempty" is:"line" minLength:"1" maxLength:"128" doc:"Who should resolve an escalation, unless operators have named a party."`
	DerivedFrom    []string        `json:"derived_from,omitempty" is:"ulid" maxItems:"16" uniqueItems:"true" doc:"Earlier observations, hypotheses or proposals that it builds on."`
	Requires       []Requirement   `json:"requires,omitempty" maxItems:"16" doc:"Decisions that its approval needs besides its own quorum."`
}

// PolicyBody is a quorum that is no count of responses.
type PolicyBody struct {
	Type      string  `json:"type" enum:"weighted,unanimous" code:"invalid_quorum"`
	Threshold Decimal `json:"threshold,omitzero" exclusiveMinimum:"0" code:"invalid_quorum" doc:"Of a weighted quorum: the total weight of all responses that resolves it."`
}

// The values of PolicyBody.Type.
const (
	policyWeighted  = "weighted"
	policyUnanimous = "unanimous"
)

// Check implements machine.Checker: a proposal has one quorum.
func (b SubmitBody) Check() error {
	switch q := b.QuorumPolicy; {
	case q == nil && b.Quorum == 0 && b.Type == ProposalType:
		return machine.Refuse(CodeInvalidQuorum, "give the number of responses that decides as quorum, or a quorum_policy", "quorum is missing")
	case q != nil && q.Type == policyWeighted && q.Threshold.Sign() == 0:
		return machine.Refuse(CodeInvalidQuorum, "give a threshold above 0", "a weighted quorum without threshold")
	case q != nil && q.Type == policyUnanimous && q.Threshold.Sign() != 0:
		return machine.Refuse(CodeInvalidQuorum, "leave the threshold out", "a unanimous quorum has no threshold")
	}
	return nil
}

// RespondBody is the body of acp.respond (§5.2).
type RespondBody struct {
	ProposalID      string       `json:"proposal_id" is:"ulid" code:"invalid_id"`
	ResponseType    ResponseType `json:"response_type" enum:"endorse,challenge" code:"invalid_response_type"`
	Confidence      Decimal      `json:"confidence" minimum:"0" maximum:"1" doc:"How certain one is, from 0 to 1."`
	Reason          string       `json:"reason,omitempty" maxLength:"4096"`
	DomainAuthority *Decimal     `json:"domain_authority,omitempty" minimum:"0" maximum:"1" doc:"At most what is granted, which is also taken without it."`
	TrustScore      *Decimal     `json:"trust_score,omitempty" minimum:"0" maximum:"1" doc:"Likewise."`
}

// EscalateBody is the body of acp.escalate (§10.1).
type EscalateBody struct {
	ProposalID  string `json:"proposal_id" is:"ulid" code:"invalid_id"`
	Policy      string `json:"policy,omitempty" minLength:"1" maxLength:"128" doc:"Id of the policy that asks for it, if one does."`
	Note        string `json:"note,omitempty" maxLength:"4096"`
	Responsible string `json:"responsible,omitempty" minLength:"1" maxLength:"128" doc:"Which human or team shall resolve it."`
}

// ResolveBody is the body of acp.resolve (§10.2).
type ResolveBody struct {
	ProposalID string  `json:"proposal_id" is:"ulid" code:"invalid_id"`
	Outcome    Outcome `json:"outcome" enum:"approved,rejected" code:"invalid_outcome"`
	Note       string  `json:"note,omitempty" maxLength:"4096"`
}

// Result is the answer of every kind but acp.configure.
type Result struct {
	ProposalID string         `json:"proposal_id"`
	Status     Status         `json:"status" enum:"pending,resolved,escalated,expired"`
	Responses  uint64         `json:"responses"`
	Weight     string         `json:"weight,omitempty" doc:"Of the response just counted, exact."`
	Decision   *DecisionEvent `json:"decision,omitempty" doc:"What this action brought about, if anything."`
	Waiting
}

// Waiting says whom an escalated proposal waits for (§10.3).
type Waiting struct {
	WaitsFor []string `json:"waits_for,omitzero" doc:"The humans who may resolve it; only while it is escalated."`
	Note     string   `json:"note,omitempty" doc:"What to do when there is nobody, when there are too few to respond, or when requirements are open."`
}
