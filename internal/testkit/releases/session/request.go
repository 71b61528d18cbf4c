package session

import (
	"crypto/sha256"
	"fmt"
	"maps"
)

// The domains with a rule. Pinned needs two of ada, ben and kim, and dee may declare an emergency.
// Passkeyed needs kim's passkey, and OtherPasskeys those of [EdDSAHolder] and [RSAHolder].
const (
	Pinned        = "acme.deploy"
	Passkeyed     = "acme.release"
	OtherPasskeys = "acme.audit"
)

// Shop is the agent that makes requests.
const Shop = "shop"

// Request is a tool call with an id.
type Request struct {
	*Session
	By, ID string
}

// Call returns a new attempt at the request's tool call, with further arguments.
func (r Request) Call(arguments Object) Object {
	all := Object{"order": r.ID}
	maps.Copy(all, arguments)
	return Object{"type": "tool_call", "id": r.newID(), "server": "shop", "tool": "refund", "arguments": all}
}

// Name is the field "request" of a proposal.
func (r Request) Name() Object {
	return Object{"id": r.ID, "key": fmt.Sprintf("%x", sha256.Sum256([]byte(r.ID)))}
}

// Proposal is the body of agora.propose that puts a call to one approver, unless the terms ask for more.
func (r Request) Proposal(call, terms Object) Object {
	body := Object{"action": call, "request": r.Name(), "approvals": 1, "timeoutMs": MaxWindowMS}
	maps.Copy(body, terms)
	return body
}

// Get returns a field of gate.request.
func (r Request) Get(path ...any) string {
	return Field(r.Read(r.By, "gate.request", Object{"id": r.ID}), path...)
}

// Body is the body of gate.start, gate.finish or gate.withdraw for the request's present call.
func (r Request) Body(fields Object) Object {
	body := Object{"id": r.ID, "call_sha256": r.Get("call_sha256")}
	maps.Copy(body, fields)
	return body
}

// Act sends gate.VERB about the request.
func (r Request) Act(verb string, fields Object) { r.Do(r.By, "gate."+verb, r.Body(fields)) }

// Ballot is the body of a vote on the request that names its call.
func (r Request) Ballot(choice string) Object {
	return Object{"roundId": r.Get("subject"), "choice": choice, "call_sha256": r.Get("call_sha256")}
}

// Vote has approvers vote on the request.
func (r Request) Vote(choice string, approvers ...string) {
	for _, who := range approvers {
		r.Do(who, "agora.vote", r.Ballot(choice))
	}
}
