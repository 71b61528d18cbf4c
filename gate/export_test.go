package gate

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/gate/policy"
)

// Judge is what the gate makes of an event under a rule.
func Judge(r *policy.Rule, c *client.Client, event, data string) (approved bool, outcome string) {
	p, _ := protocolOf(r, c, "")
	return p.judge(event, json.RawMessage(data))
}

// Continue suspends a call under a rule and resumes it at once.
func Continue(r *policy.Rule) error {
	var cs continuations
	c := &call{rule: r, params: object{}}
	c.params["requestState"] = encode(cs.suspend(c, nil))
	return cs.resume(c)
}

// CheckApproved approves a call with some arguments, and checks others against that.
func (g *Gate) CheckApproved(tool, approved, sent string) error {
	c := &call{Call: Call{Tool: tool}, real: json.RawMessage(approved), book: g.latest.Load()}
	if err := c.conceal(); err != nil {
		return err
	}
	c.decision, c.real = &Decision{CallHash: fmt.Sprintf("%x", sha256.Sum256(c.recordedAs("")))}, json.RawMessage(sent)
	return c.checkApproved()
}

// Conclude is what the gate tells a caller about the event that has ended a decision.
func Conclude(r *policy.Rule, c *client.Client, end fsm.Record) (approved bool, outcome, advice string) {
	p := &pending{rule: r, Decision: Decision{Objections: []Objection{{By: "cyd", Kind: "no"}}}}
	p.protocol, _ = protocolOf(r, c, "")
	carried, outcome := p.protocol.judge(end.Type, end.Data)
	approved, outcome = p.confirm(&end, carried, outcome)
	return approved, outcome, p.advice(c.Me().ID)
}
