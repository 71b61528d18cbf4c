package gate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/service/changes"
	"github.com/deliberd/deliberd/internal/service/insist"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

const (
	pollInterval = changes.FirstPoll // between two reads of a decision without an event of its own; see polling
	attemptTime  = 15 * time.Second  // for one look; then another node is asked
	proofTime    = 15 * time.Second  // beyond a rule's timeout, to prove what was decided at its end
	withdrawTime = 15 * time.Second
)

// Call is what those who decide are shown: Agora's action, ACP's payload, Deliberatic's task.
type Call struct {
	Type      string          `json:"type"` // "tool_call"
	ID        string          `json:"id"`   // a ULID: that of its first attempt in the audit
	Server    string          `json:"server"`
	Tool      string          `json:"tool"`
	Arguments json.RawMessage `json:"arguments"`
	Reason    string          `json:"reason,omitempty"` // the rule's, and the files that an MCP tool would lose
}

// Decision is what the cluster has decided on a call.
type Decision struct {
	Protocol string `json:"protocol"` // agora, acp or deliberatic; standing if the standing approval of Subject has covered the call
	Subject  string `json:"subject"`  // the round or the proposal
	CallID   string `json:"call"`
	CallHash string `json:"call_sha256"` // of the [Call] as canonical JSON
	Approved bool   `json:"approved"`
	Outcome  string `json:"outcome"` // in words
	// ApprovedBy lists those whose yes has counted.
	ApprovedBy []string `json:"approved_by,omitempty"`
	// Emergency is the member who has ended the round alone. Approved then says whether the policy accepts that.
	Emergency string `json:"emergency,omitempty"`
	// Objections are as one node told them. All else is proven.
	Objections []Objection  `json:"objections,omitempty"`
	Proof      *proof.Proof `json:"proof"` // of the event that ended the round or the proposal

	unrecorded bool // its protocol has approved it, without a record of the approvers
}

// Objection is who was against a call, and why.
type Objection struct {
	By     string `json:"by"`
	Kind   string `json:"kind"` // no, abstain, silent, veto, challenge, deny or reject
	Reason string `json:"reason,omitempty"`
}

// proposal is the action that puts a call to a decision.
type proposal struct {
	kind string
	body json.RawMessage // canonical
	call Decision        // its CallID and CallHash
}

// proposalForm is [policy.Rule.Proposal] or [policy.Rule.BaseProposal].
type proposalForm func(gate, title string, call json.RawMessage) (kind string, body any)

// proposalOf is the proposal of a call under an id.
func (g *Gate) proposalOf(c *call, form proposalForm, id string) (p proposal, err error) {
	shown := c.Call
	shown.ID = id
	text, err := canon.Marshal(shown)
	if err != nil {
		return p, err
	}
	kind, body := form(g.cfg.Client.Me().ID, fmt.Sprintf("May %.100s be called at %.100s?", c.Tool, c.Server), text)
	p = proposal{kind: kind, call: Decision{CallID: id, CallHash: fmt.Sprintf("%x", canon.Hash(text))}}
	p.body, err = canon.Marshal(body)
	return p, err
}

// pending is a call that has been proposed.
type pending struct {
	Decision
	rule     *policy.Rule
	protocol protocol
	since    uint64                      // a leaf before the decision
	step     string                      // how it came about, for the audit
	check    func(context.Context) error // ends the wait early; nil: nothing does
	// recovered is set once the gate itself has verified a recovery that it does not accept. No later proof can count.
	recovered bool
}

// pendingOf is what the action with this id opens.
func (g *Gate) pendingOf(c *call, by proposal, action string) *pending {
	p := &pending{Decision: by.call, rule: c.rule, step: stepProposed}
	p.Protocol, _, _ = strings.Cut(by.kind, ".")
	p.protocol, p.Subject = protocolOf(c.rule, g.cfg.Client, action)
	return p
}

// decide proposes a call and waits for the proof of the decision.
func (g *Gate) decide(ctx context.Context, c *call) (*Decision, error) {
	if c.hasTakeover() {
		return g.decideWithTakeover(ctx, c)
	}
	want, err := g.proposalOf(c, c.rule.Proposal, c.ID)
	if err != nil {
		return nil, err
	}
	action, err := g.cfg.Client.Sign(ctx, want.kind, c.bodyToSend(want))
	if err != nil {
		return nil, err
	}
	id, answer, err := g.open(ctx, action)
	p := g.pendingOf(c, want, id)
	if err == nil {
		p.since = answer.Proof.Leaf.Index
		err = g.await(ctx, c, p, c.rule.Timeout)
	}
	if err == nil {
		return &p.Decision, nil
	}
	if p.since > 0 || ctx.Err() != nil {
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), withdrawTime)
		defer cancel()
		p.protocol.withdraw(last)
	}
	return nil, err
}

// open submits a proposal, under a spare id if somebody else has taken its own. It returns the id
// that it has used last.
func (g *Gate) open(ctx context.Context, action client.Action) (id string, answer client.Answer, err error) {
	answer, err = g.submit(ctx, action)
	if again, ok := g.cfg.Client.SignAgain(action, err); ok {
		action = again
		answer, err = g.submit(ctx, action)
	}
	return action.ID, answer, err
}

// submit sends an action until its answer is proven. Without that proof the subject of a
// proposal could be somebody else's, who took the id first.
func (g *Gate) submit(ctx context.Context, action client.Action) (client.Answer, error) {
	answer, err := g.cfg.Client.Submit(insist.On(ctx), action)
	if err == nil && answer.Proof == nil {
		err = errors.New("the gate's client asks for no proofs")
	}
	return answer, err
}

// await fills in the decision, through any trouble of the nodes, or errs when time is up.
func (g *Gate) await(ctx context.Context, c *call, p *pending, left time.Duration) error {
	subject := p.Subject // a release changes it
	changed, stopChanged := g.changes.Watch(func(e client.Record) bool { return e.Subject == subject })
	defer stopChanged()
	allowed, stopAllowed := g.changes.Watch(func(e client.Record) bool { return e.Type == approval.AllowedEvent })
	defer stopAllowed()
	g.cfg.Log.Info("a call waits", "tool", c.Tool, p.Protocol, p.Subject, "step", p.step)
	if err := g.record(c, entry{Step: p.step, Subject: p.Subject, ToolCall: c.recordedAs(p.CallID)}); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, left+proofTime)
	defer cancel()
	var standing lookout
	var polls polling
	// No pause may reach past the timeout, because a vote can need a read to be counted.
	lastPolls, single := time.Now().Add(left-changes.LongestPoll), sync.OnceValue(func() bool { return g.hasSingleNode(ctx) })
	for trouble := ""; ; {
		if p.step != stepCovered {
			c.progress(fmt.Sprintf("%s: %s; an approver answers in the console, or runs `deliberd approve %[1]s`",
				p.Subject, c.rule))
		}
		var err error
		due := polls.due(g.changes.News(), time.Now()) || trouble != "" || time.Now().After(lastPolls) || !single()
		if due {
			err = g.look(ctx, p)
		}
		switch {
		case !due:
		case p.Proof != nil, p.recovered, errors.Is(err, errTakenOver):
			return err
		case g.keyRevoked(ctx, err):
			return err
		case err == nil:
			trouble = ""
			if ended, err := g.release(ctx, c, p, &standing); ended {
				return err
			}
		case ctx.Err() == nil:
			g.cfg.Log.Warn("the decision cannot be read", p.Protocol, p.Subject, "error", err)
			trouble = ": " + err.Error()
			g.cfg.Client.Failover()
		}
		select {
		case <-changed:
		case <-allowed:
			standing.next, polls = time.Time{}, polling{}
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return machine.Refuse(CodeUndecided, "call again when those who decide can answer; a late approval does not count",
				"no decision on %s was proven within %s%s", p.Subject, c.rule.Timeout, trouble)
		}
	}
}

// keyRevoked reports whether err says that the gate's key has ended, and the next nodes agree. One node's word
// must not end a wait while another can be reached.
func (g *Gate) keyRevoked(ctx context.Context, err error) bool {
	if client.CodeOf(err) != machine.CodeRevoked {
		return false
	}
	_, err = g.cfg.Client.Version(insist.On(ctx)) // a read that asks several nodes
	refusal, refused := client.AsError(err)
	return refused && refusal.Code == machine.CodeRevoked && refusal.Data["unconfirmed"] == nil
}

// look fills in the decision if there is one. What a node says only tells where to look.
func (g *Gate) look(ctx context.Context, p *pending) error {
	ctx, cancel := context.WithTimeout(ctx, attemptTime)
	defer cancel()
	if p.check != nil {
		if err := p.check(ctx); err != nil {
			return err
		}
	}
	end, err := p.protocol.advance(ctx)
	if err != nil || end == nil {
		return err
	}
	index, found := g.searchEnd(ctx, p, end)
	if !found {
		index, err = g.streamEnd(ctx, p)
	}
	if err != nil {
		return err
	}
	event, proven, err := g.cfg.Client.ProveEvent(ctx, index)
	if err != nil {
		p.recovered = client.CodeOf(err) == proof.CodeRecovered
		return err
	}
	approved, outcome := p.protocol.judge(event.Type, event.Data)
	if event.Subject != p.Subject || outcome == "" {
		return fmt.Errorf("event %d is not the decision that the node says it is", index)
	}
	p.Approved, p.Outcome = p.confirm(event, approved, outcome)
	p.Objections, p.Proof = end.objections, proven
	return nil
}

// advice says what a caller can do about a call that was not approved.
func (d *Decision) advice(requester string) string {
	if d.unrecorded {
		return "make the call again, which asks the approvers anew"
	}
	if d.Emergency != "" {
		return "tell the user, and call again when all the approvers that the rule asks for can answer"
	}
	if d.opposed(requester) {
		return "do not repeat this call or work around it; meet the objections, or ask the user how to go on"
	}
	return "tell the user that the call needs approval, and call again when the approvers can answer; " +
		"they do so in the console, or with `deliberd approve ID` in their own terminal"
}

// opposed reports whether somebody has answered against the call. The requester's own veto or
// rejection does not count: it is left by a withdrawal, or a release whose answer was lost.
func (d *Decision) opposed(requester string) bool {
	return slices.ContainsFunc(d.Objections, func(o Objection) bool { return o.Kind != "silent" && o.By != requester })
}

// searchEnd has the node search for the event that ended a decision, which no stream shows once it is archived.
func (g *Gate) searchEnd(ctx context.Context, p *pending, end *ending) (index uint64, found bool) {
	if end.event == "" {
		return 0, false
	}
	offered, err := g.cfg.Client.Prove(ctx, api.Wanted{Type: end.event, Subject: p.Subject, SinceMS: end.at})
	var event client.Record
	if err != nil || json.Unmarshal(offered.Leaf.Text, &event) != nil {
		return 0, false
	}
	_, outcome := p.protocol.judge(event.Type, event.Data)
	return offered.Leaf.Index, outcome != ""
}

// streamEnd finds that event in the stream. Its time is not always known, and a search by time can find
// an earlier event of the same type.
func (g *Gate) streamEnd(ctx context.Context, p *pending) (uint64, error) {
	defer g.beginScan(ctx)()
	for event, err := range g.cfg.Client.EventsOf(ctx, p.Subject, p.since) {
		if _, outcome := p.protocol.judge(event.Type, event.Data); err != nil || outcome != "" {
			return event.Index, err
		}
	}
	return 0, ctx.Err()
}

// beginScan waits until the gate may open another event stream, and returns what ends it.
func (g *Gate) beginScan(ctx context.Context) (end func()) {
	select {
	case g.scans <- struct{}{}:
		return func() { <-g.scans }
	case <-ctx.Done():
		return func() {}
	}
}
