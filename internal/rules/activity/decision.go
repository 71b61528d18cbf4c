package activity

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// ConcludedEvent follows the event that ends a decision, in the same entry and under the same subject.
// That event has only the hash of what was asked, so its proof could not show a title. It is repeated for each push
// that is [Accepted], and for an approval that is withdrawn.
const ConcludedEvent = "gate.concluded"

// The results that only decisions have.
const (
	Emergency = "emergency"
	Withdrawn = "withdrawn"
	Decided   = "decided"  // a question has got its answer
	Accepted  = "accepted" // the server that the request names has consumed its approval
)

// titleLength is the most characters that a title takes from a proposal.
const titleLength = 160

// Summary is one line on a decision, and the data of gate.concluded.
type Summary struct {
	Protocol string   `json:"protocol" enum:"acp,agora,deliberatic"`
	Actor    string   `json:"actor" doc:"The requester."`
	Owner    string   `json:"owner,omitempty" doc:"Its owner at the opening."`
	Title    string   `json:"title"`
	ToolCall bool     `json:"tool_call,omitempty"`
	Domain   string   `json:"domain,omitempty"`
	Project  string   `json:"project,omitempty"`
	Run      string   `json:"run,omitempty"`
	Result   string   `json:"result,omitempty"`
	By       []string `json:"by,omitempty" doc:"Who has approved or rejected it."`
	Grounds
}

// Grounds is what an auditor asks of a decision besides its result.
type Grounds struct {
	Rule     string   `json:"rule,omitempty" doc:"The domain's rule under which it was decided, as DOMAIN@VERSION."`
	Against  []string `json:"against,omitempty" doc:"Who has voted no in a round that was not rejected."`
	Passkeys []string `json:"passkeys,omitempty" doc:"The approvers who have used a passkey."`
}

// Opened begins the summary of the decision that an action has opened. It enters the state, so its
// title is frozen with each state-machine version.
func Opened(version uint64, protocol string, a machine.Action) Summary {
	var b struct {
		Title   string          `json:"title"`
		Domain  string          `json:"domain"`
		Action  json.RawMessage `json:"action"`
		Payload json.RawMessage `json:"payload"`
		Task    json.RawMessage `json:"task"`
		Held    *machine.Held   `json:"held"`
	}
	_ = json.Unmarshal(a.Body, &b) // its machine has accepted it; a field of another type stays empty
	s := Summary{Protocol: protocol, Actor: a.Actor, Domain: b.Domain}
	proposal := map[string]json.RawMessage{"agora": b.Action, "acp": b.Payload, "deliberatic": b.Task}[protocol]
	if call, ok := toolcall.Read(proposal); ok {
		s.ToolCall, s.Title = true, callTitle(call, b.Held)
		if version >= feature.Changes {
			s.Title = cmp.Or(changeTitle(call, b.Held), unmarked(s.Title))
		}
		if b.Held != nil {
			s.Project, s.Run = b.Held.Project, b.Held.Run
		}
		return s
	}
	s.Title = line(cmp.Or(b.Title, heading(proposal)))
	if version >= feature.Changes {
		s.Title = unmarked(s.Title)
		if pushes := handover.Pushes(proposal); len(pushes) > 0 && len(pushes[0].Updates) > 0 {
			s.Title, s.Project = pushTitle(pushes[0]), pushes[0].Project()
		}
	}
	return s
}

func line(text string) string { return toolcall.Escape(toolcall.Cut(text, titleLength)) }

// callTitle has a file's whole path, because the project's root is only the requester's word.
func callTitle(c toolcall.Call, held *machine.Held) string {
	if agent := c.Agent(held); agent != "" {
		return c.Title(&machine.Held{Agent: agent})
	}
	return c.Summary()
}

// heading is the field that names a proposal, or else its JSON.
func heading(proposal json.RawMessage) string {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(proposal, &fields) // anything but an object has none
	for _, name := range []string{"title", "summary", "question", "description"} {
		var text string
		if json.Unmarshal(fields[name], &text) == nil && text != "" {
			return text
		}
	}
	return string(proposal)
}

func endsDecision(eventType string) bool {
	return approval.Decides(eventType) || eventType == "bounce.ended"
}

// ending has the fields in which the protocols say how a decision has ended.
type ending struct {
	Approval *machine.Approval `json:"approval"`
	Domain   string            `json:"domain"`
	Outcome  string            `json:"outcome"` // ACP and Bounce
	Actor    string            `json:"actor"`   // ACP: who has resolved it by hand
	Starter  string            `json:"starter"` // Bounce

	Proposer   string `json:"proposerId"` // Agora
	Resolution struct {
		Outcome string `json:"outcome"`
	} `json:"resolution"`
	Dissent []struct {
		AgentID string `json:"agentId"`
		Kind    string `json:"kind"`
	} `json:"dissent"`

	Status string `json:"status"` // Deliberatic
	Asked  struct {
		Title  string `json:"title"`
		Opener string `json:"opener"`
	} `json:"asked"`
}

// Conclude adds the result from the data of an event that may end the decision. It reports false if the
// decision continues, as after an escalation.
func (s *Summary) Conclude(data []byte) bool {
	var e ending
	if json.Unmarshal(data, &e) != nil {
		return false
	}
	s.conclude(&e)
	return s.Result != ""
}

func (s *Summary) conclude(e *ending) {
	s.Result, s.By = e.result()
	if s.Result != Rejected {
		s.Against = e.objectors()
	}
	a := e.Approval
	if a == nil {
		return
	}
	if a.Rule != nil {
		s.Rule = fmt.Sprintf("%s@%d", a.Rule.Domain, a.Rule.Version)
	}
	approvers := a.Approvers
	if a.Emergency != nil {
		approvers = []machine.Approver{*a.Emergency}
	}
	for _, approver := range approvers {
		if approver.Passkey != nil && slices.Contains(s.By, approver.ID) {
			s.Passkeys = append(s.Passkeys, approver.ID)
		}
	}
}

// results are the protocols' own outcomes. A call is approved only if its record of approval says so.
var results = map[string]string{
	"approved": Approved, "rejected": Rejected, "vetoed": Rejected, "timed-out": TimedOut, "expired": TimedOut,
	"withdrawn": Withdrawn, "emergency": Emergency, "verdict": Decided, "no_verdict": Failed,
	"converged": Decided, "adjudicated": Decided, "stuck": Failed, "aborted": Withdrawn,
}

func (e *ending) result() (result string, by []string) {
	result = results[cmp.Or(e.Outcome, e.Resolution.Outcome, e.Status)]
	switch a := e.Approval; {
	case a == nil:
	case a.Approved:
		return Approved, a.By
	case a.Emergency != nil:
		return Emergency, []string{a.Emergency.ID}
	case result == Approved || result == Decided:
		return Rejected, nil
	}
	if e.Actor != "" {
		return result, []string{e.Actor}
	}
	if result == Rejected {
		return result, e.objectors()
	}
	return result, nil
}

// objectors lists who has vetoed or voted no, each once.
func (e *ending) objectors() (ids []string) {
	for _, d := range e.Dissent {
		if d.Kind != "abstain" && !slices.Contains(ids, d.AgentID) {
			ids = append(ids, d.AgentID)
		}
	}
	return ids
}

// summary is what an ending alone says, for a decision that has no gate.concluded.
func (e *ending) summary(event Event) Summary {
	s := Summary{Actor: cmp.Or(e.Proposer, e.Asked.Opener, e.Starter), Domain: e.Domain}
	s.conclude(e)
	protocol, _, _ := strings.Cut(event.Type, ".")
	what := map[string]string{"acp": "Proposal", "agora": "Vote", "deliberatic": "Round", "bounce": "Bounce run"}[protocol]
	if e.Approval != nil {
		if s.Actor = e.Approval.Requester; e.Approval.ContentSHA256 != "" {
			what = "Tool call"
		}
	}
	if what += " " + event.Subject; e.Domain != "" {
		what += " in " + e.Domain
	}
	s.Title = line(cmp.Or(e.Asked.Title, what))
	return s
}

func decisionItems(e Event) []Item {
	var s Summary
	if end := new(ending); e.Type == ConcludedEvent {
		_ = json.Unmarshal(e.Data, &s) // without a result it has no item
	} else if json.Unmarshal(e.Data, end) == nil {
		s = end.summary(e)
	}
	if s.Result == "" {
		return nil
	}
	it := e.item(KindDecision)
	it.Actor, it.Owner, it.Title, it.Result, it.By = s.Actor, s.Owner, toolcall.Escape(s.Title), s.Result, s.By
	it.Domain, it.Project, it.Run, it.Grounds = s.Domain, s.Project, s.Run, s.Grounds
	return []Item{it}
}
