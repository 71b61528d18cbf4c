package gate

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/gate/transport"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/machine"
)

// callMembers are the parameters of tools/call. A server might take another, such as
// "Name", for one of them.
var callMembers = []string{"name", "arguments", "_meta", "task", "inputResponses", "requestState"}

// call is one request of tools/call, or of [Gate.Guard], on its way through the gate.
type call struct {
	Call                      // as it is recorded: its Arguments have HMACs for secrets
	real      json.RawMessage // the arguments for the server
	secrets   bool            // real has some
	unaudited bool            // the policy keeps the arguments out of the audit
	params    object
	book      *rulebook            // in force when the call arrived
	rule      *policy.Rule         // once it is known
	decision  *Decision            // likewise
	token     json.RawMessage      // for progress; nil: the client wants none
	progress  func(message string) // tells the client that the call still waits

	parts, like []toolcall.Scope // what it does, and what its approvers are offered; nil: no standing approval applies
	run         string           // of its client
	about       string           // what its rule holds, in a few words

	guarded *agentcall.Call  // what [Gate.Guard] was given; nil behind a gate
	change  *toolcall.Change // that is among its arguments, if any
	losses  string           // in words, for a tool whose arguments can have no change
	row     *row             // shared by the calls into which [call.divide] divides one

	suspended bool // the server has asked the client for input
}

// receive reads a call as far as it can be read, and records it.
func (s *session) receive(book *rulebook, params json.RawMessage) (*call, error) {
	fields := objectOf(params)
	c := book.newCall(fields.text("name"), fields["arguments"])
	c.params, c.run, c.token = fields, s.run, objectOf(fields["_meta"])["progressToken"]
	c.progress = s.progress(c.token)
	return c, s.recordReceived(c, origin{Project: s.project, Agent: s.clientName(fields)})
}

func (b *rulebook) newCall(tool string, arguments json.RawMessage) *call {
	c := &call{Call: Call{Type: "tool_call", ID: ulid.Make().String(), Server: b.Server, Tool: tool}, real: arguments, book: b}
	c.row = &row{call: c.ID, decider: c}
	if c.real == nil || string(c.real) == "null" {
		c.real = json.RawMessage("{}")
	}
	c.Arguments, _ = c.hide(allSecrets(b.Policy)) // of all rules, since the tool's name may be wrong
	c.secrets, c.unaudited = !bytes.Equal(c.Arguments, c.real), unaudited(b.Policy, c.Tool)
	return c
}

func (g *Gate) recordReceived(c *call, from origin) error {
	e := entry{Step: stepReceived, Arguments: c.Arguments, origin: from}
	if e.Run = c.run; g.cfg.Client != nil && g.cfg.Client.Me() != nil {
		e.Actor = g.cfg.Client.Me().ID
	}
	if len(c.Arguments) > maxAudited {
		e.Arguments, e.ArgumentsHash = nil, fmt.Sprintf("%x", canon.Hash(c.Arguments))
	}
	return g.beginRow(c, e)
}

// callTool is the only way by which a call reaches the server.
func (s *session) callTool(ctx context.Context, params json.RawMessage) (json.RawMessage, error) {
	book, unusable := s.rulebook(ctx)
	c, err := s.receive(book, params)
	if unusable != nil {
		c.rule = &policy.Rule{Name: "no policy", Then: policy.Deny}
	}
	if err = cmp.Or(err, unusable); err == nil {
		err = s.admit(ctx, c)
	}
	if ctx.Err() != nil {
		err = whyEnded(ctx)
	}
	if err == nil && c.decision != nil { // links may have changed while the call waited
		err = cmp.Or(c.checkApproved(), c.checkPaths())
	}
	if err == nil {
		err = s.record(c, entry{Step: stepForwarded, Decision: c.decision})
	}
	if err != nil {
		return s.refuse(c, err)
	}
	return s.forward(ctx, c)
}

// refuse ends a call that has not been made.
func (s *session) refuse(c *call, why error) (json.RawMessage, error) {
	s.end(c, entry{Step: stepRefused, Decision: c.decision, Error: describe(why)})
	return c.refusal(why)
}

// end records the last step of a call.
func (s *session) end(c *call, e entry) {
	s.recordEnd(c, e)
	s.report(c, e.Step)
	s.shifts.forget(c)
}

// admit returns nil for a call that is allowed or approved.
func (s *session) admit(ctx context.Context, c *call) error {
	for name := range c.params {
		if !slices.Contains(callMembers, name) {
			return machine.Refuse(machine.CodeMalformed, "leave it out", "tools/call has no parameter %.64q", name)
		}
	}
	if c.real[0] != '{' {
		return machine.Refuse(machine.CodeMalformed, "send an object", "the arguments are no JSON object")
	}
	err := c.checkPaths()
	if err != nil {
		return err
	}
	if c.rule, c.real, err = s.match(ctx, c); err != nil {
		return err
	}
	if decides, err := s.apply(c); !decides {
		return err
	}
	if c.params["requestState"] != nil || c.params["inputResponses"] != nil {
		return s.continuations.resume(c)
	}
	known := agentcall.Call{Parts: []agentcall.Part{agentcall.OfArguments(c.Arguments)}}
	c.parts, c.like = agentcall.Scopes(known, known.Parts)
	return s.approve(ctx, c)
}

// apply does what the call's rule says, and reports whether that is to have the cluster decide.
func (g *Gate) apply(c *call) (decides bool, _ error) {
	if c.Reason = c.rule.Reason; c.losses != "" {
		c.Reason = strings.TrimPrefix(c.Reason+"; "+c.losses, "; ")
	}
	switch {
	case g.cfg.DryRun:
		return false, machine.Refuse(CodeDryRun, "start the gate without --dry-run",
			"this is a dry run; the policy would %s (%s)", c.rule, c.rule.Name).With("then", string(c.rule.Then))
	case c.rule.Then == policy.Allow:
		return false, nil
	case c.rule.Then == policy.Defer:
		return false, machine.Refuse(CodeDeferred, "leave the call to the agent's own sandbox and prompts",
			"the policy does not decide on it (%s)", c.rule.Name)
	case c.rule.Then == policy.Deny:
		return false, machine.Refuse(CodeDenied, "do without this call, or ask who keeps the policy", "the policy denies it (%s)", cmp.Or(c.Reason, c.rule.Name))
	}
	err := c.conceal()
	return err == nil, err
}

// approve returns nil once the cluster has approved the call.
func (g *Gate) approve(ctx context.Context, c *call) (err error) {
	if c.decision, err = g.useStanding(ctx, c); c.decision == nil && err == nil {
		c.decision, err = g.decide(ctx, c)
	}
	if err != nil || c.decision.Approved {
		return err
	}
	return machine.Refuse(CodeNotApproved, c.decision.advice(g.cfg.Client.Me().ID), "it was not approved (%s %s: %s)", c.decision.Protocol, c.decision.Subject, c.decision.Outcome)
}

// forward makes the call as it was judged, and adds the decision to its result.
func (s *session) forward(ctx context.Context, c *call) (json.RawMessage, error) {
	c.params["name"], c.params["arguments"] = encode(c.Tool), c.real
	if c.decision != nil && c.params["_meta"] != nil { // nobody has approved what else stands there
		meta := objectOf(c.params["_meta"])
		maps.DeleteFunc(meta, func(name string, _ json.RawMessage) bool {
			return !protocolMeta(name) && name != "progressToken" && name != "traceparent"
		})
		c.params["_meta"] = encode(meta)
	}
	res, err := s.ask(ctx, methodCall, encode(c.params))
	switch {
	case errors.Is(err, transport.ErrTurnedAway):
		return s.refuse(c, machine.Refuse(CodeTurnedAway, "call again once the server accepts requests; for 401 and 403, check the gate's --header", "%v", err))
	case err != nil:
		err = machine.Refuse(CodeServerGone, "find out whether it took effect before you call again", "the call was sent and has no result: %v", err)
		s.end(c, entry{Step: stepUnanswered, Error: describe(err)})
		return nil, err
	case res.Error != nil:
		s.end(c, entry{Step: stepFailed})
		return nil, res.Error
	}
	result := objectOf(res.Result)
	if id := taskOf(result); id != "" {
		s.startTask(c, id)
		return c.result(result, nil), nil
	}
	c.suspended = result.text("resultType") == "input_required"
	s.end(c, entry{Step: stepOf(result)})
	if c.decision != nil && c.suspended {
		result["requestState"] = encode(s.continuations.suspend(c, result["requestState"]))
	}
	return c.result(result, nil), nil
}

// stepOf is the last step of a call with this result.
func stepOf(result object) string {
	if string(result["isError"]) == "true" {
		return stepFailed
	}
	return stepAnswered
}

// protocolMeta reports whether a member of _meta is one by which MCP describes the client.
func protocolMeta(name string) bool {
	return slices.Contains([]string{mcp.MetaKeyProtocolVersion, mcp.MetaKeyClientInfo, mcp.MetaKeyClientCapabilities, "io.modelcontextprotocol/logLevel"}, name)
}

// auditRefused records a call that is refused before it is looked at.
func (s *session) auditRefused(req *jsonrpc.Request, why error) {
	c, _ := s.receive(s.latest.Load(), req.Params) // recordEnd logs an audit that fails
	s.recordEnd(c, entry{Step: stepRefused, Error: describe(why)})
}

// record adds a step of a call to the audit.
func (g *Gate) record(c *call, e entry) error {
	e.Time, e.Call, e.Server, e.Tool = time.Now().UTC(), c.ID, c.Server, fmt.Sprintf("%.256s", c.Tool)
	if e.Policy = c.book.Origin(); c.rule != nil {
		e.Rule = c.rule.Name
	}
	if c.ID != c.row.call {
		e.PartOf = c.row.call
	}
	g.addResult(c, &e)
	c.withhold(&e)
	err := g.cfg.Audit.write(e)
	if e.Result != "" {
		c.row.end(err == nil)
	}
	return err
}

// recordEnd records a call's last step. The client is answered even if that fails.
func (g *Gate) recordEnd(c *call, e entry) {
	if err := g.record(c, e); err != nil {
		g.cfg.Log.Error("the end of a call is not recorded", "call", c.ID, "step", e.Step, "error", err)
	}
}
