package parties

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// The honest principals. In a cluster with several operators, acme has the first of each list and
// bolt the last.
var (
	people = []string{"ada", "ben", "cyd"}
	agents = []string{"bot", "cog", "dot"}
)

const (
	requester   = "gate"
	shared      = "tools.coding-agents" // the domain of the starting policies, which nobody claims
	claimed     = "acme.ops"
	ruled       = "acme.deploy"
	secretValue = "a classified argument"
)

// hireEverybody registers the honest principals for two operators, which may be the same.
func (c *cluster) hireEverybody(first, second string) {
	c.hire(first, machine.Human, "ada", "ben")
	c.hire(first, machine.Agent, requester, "bot", "cog")
	c.hire(second, machine.Human, "cyd")
	c.hire(second, machine.Agent, "dot")
}

// step is one honest action. Its name gives its id.
type step struct {
	name, actor, kind string
	body              object
}

// decision is the steps of one decision, and the query that shows it.
type decision struct {
	id, query, field string
	steps            []step
	secret           bool // only the honest principals may read its call
}

func (d *decision) add(actor, kind string, body object) (id string) {
	name := fmt.Sprint(d.id, " ", len(d.steps))
	d.steps = append(d.steps, step{name, actor, kind, body})
	return actionID(name)
}

// open adds the first step of a decision that has the id of its action.
func (d *decision) open(name, actor, kind string, body object) {
	d.id, d.steps = actionID(name), append(d.steps, step{name, actor, kind, body})
}

func toolCall(name string) object {
	return object{"type": "tool_call", "id": actionID(name), "server": "shell", "tool": "run", "arguments": object{"line": secretValue}}
}

// some draws a part of a list, in any order.
func some(t *rapid.T, from []string) []string {
	return rapid.Permutation(from).Draw(t, "order")[:rapid.IntRange(0, len(from)).Draw(t, "count")]
}

func mostly[T any](t *rapid.T, usual T, others ...T) T {
	return rapid.SampledFrom(append([]T{usual, usual}, others...)).Draw(t, "choice")
}

// shape draws one decision. name is unique in its history.
type shape func(t *rapid.T, name string) decision

// vote is an Agora round. Without a domain it names its voters.
func vote(domain string, byQuorum bool) shape {
	return func(t *rapid.T, name string) decision {
		d := decision{id: requester + "/" + name, query: "agora.get", field: "roundId"}
		body := object{"id": name, "action": toolCall(name), "timeoutMs": 120_000, "vetoers": []string{"cog"}}
		if body["domain"] = domain; domain == "" {
			delete(body, "domain")
			body["voters"] = people
		}
		if body["approvals"] = rapid.IntRange(1, 3).Draw(t, "approvals"); byQuorum {
			delete(body, "approvals")
			body["quorum"] = object{"type": "percentage", "value": 60}
		}
		d.add(requester, "agora.propose", body)
		for _, who := range some(t, slices.Concat(people, agents[:2])) {
			d.add(who, "agora.vote", object{"roundId": d.id, "choice": mostly(t, "yes", "no"), "reason": "seen"})
		}
		if mostly(t, false, true) {
			d.add("cog", "agora.veto", object{"roundId": d.id, "reason": "not today"})
		}
		d.add(mostly(t, requester, "acme"), "agora.evaluate", object{"roundId": d.id})
		return d
	}
}

// proposal is an ACP tool call, which its participants answer or a person resolves.
func proposal(domain string, classification int) shape {
	return func(t *rapid.T, name string) decision {
		d := decision{query: "acp.get", field: "proposal_id", secret: classification > 0}
		body := object{"type": "proposal", "domain": domain, "payload": toolCall(name), "classification": classification, "expires_in_ms": 120_000}
		switch rapid.IntRange(0, 2).Draw(t, "form") {
		case 0:
			body["quorum"], body["escalate_policy"] = 1, "person"
		case 1:
			body["quorum"] = 2
		default:
			body["quorum_policy"] = object{"type": "unanimous"}
		}
		d.open(name, requester, "acp.submit", body)
		for _, who := range some(t, slices.Concat(agents, people)) {
			d.add(who, "acp.respond", object{"proposal_id": d.id, "response_type": mostly(t, "endorse", "challenge"), "confidence": 1})
		}
		if mostly(t, false, true) {
			d.add(mostly(t, requester, "acme"), "acp.escalate", object{"proposal_id": d.id})
		}
		for _, who := range some(t, people) {
			d.add(who, "acp.resolve", object{"proposal_id": d.id, "outcome": mostly(t, "approved", "rejected")})
		}
		return d
	}
}

// debate is a Deliberatic round on the fast path, which a person reviews if it is not confirmed.
func debate(domain string) shape {
	return func(t *rapid.T, name string) decision {
		d := decision{query: "deliberatic.get", field: "round"}
		body := object{"title": name, "task": toolCall(name), "options": []string{"allow", "deny"}, "on_rejected": "human"}
		participants := agents
		if body["domain"] = domain; domain == "" {
			delete(body, "domain")
			body["participants"] = agents
		} else {
			participants = slices.Concat(agents, people)
		}
		if rapid.Bool().Draw(t, "reviewers") {
			body["reviewers"], body["participants"], participants = []string{"ada"}, agents, agents
		}
		d.open(name, requester, "deliberatic.open", body)
		evidence := []object{{"type": "performance", "value": 0.9, "confidence": 0.1}}
		winner := d.add("bot", "deliberatic.position", object{"round": d.id, "answer": "allow", "evidence": evidence})
		for _, who := range participants {
			d.add(who, "deliberatic.done", object{"round": d.id})
		}
		accept := rapid.Bool().Draw(t, "accept")
		for _, who := range participants[1:] {
			d.add(who, "deliberatic.confirm", object{"round": d.id, "winner": winner, "accept": accept})
		}
		for _, who := range some(t, []string{"ada", "acme"}) {
			d.add(who, "deliberatic.review", object{"round": d.id, "winner": winner})
		}
		d.add("acme", "deliberatic.outcome", object{"round": d.id, "answer": "allow"})
		return d
	}
}

// refinement is a Bounce run.
func refinement(t *rapid.T, name string) decision {
	d := decision{query: "bounce.get", field: "run"}
	d.open(name, requester, "bounce.start", object{"document": "# Plan\n", "task": "shorten it", "agents": agents[:2], "passes": 4})
	if rapid.Bool().Draw(t, "abort") {
		d.add(requester, "bounce.abort", object{"run": d.id, "reason": "enough"})
	}
	return d
}

// standing is a call under the hook's starting policy, whose approver may allow calls like it.
func standing(t *rapid.T, name string) decision {
	d := decision{id: name, query: "acp.get", field: "proposal_id", secret: true}
	body := object{"type": "proposal", "domain": shared, "payload": toolCall(name), "classification": 1, "quorum": 1, "escalate_policy": "person"}
	_, terms, _ := approval.Split("acp.submit", canon.MustMarshal(body))
	scopes := []object{{"words": []string{name}}}
	use := func(call string) {
		d.add(requester, "gate.use", object{"call": toolCall(call), "terms_sha256": terms.SHA256, "scopes": scopes, "parts": scopes, "timeout_ms": 60_000})
	}
	use(name)
	d.open(name, requester, "acp.submit", body)
	if rapid.Bool().Draw(t, "allow") {
		d.add("ada", "gate.allow", object{"gate": requester, "subject": d.id, "scopes": scopes, "for_ms": 3_600_000})
	}
	d.add("ada", "acp.resolve", object{"proposal_id": d.id, "outcome": "approved"})
	use(name + " again")
	return d
}

// history is some decisions, and their steps in one order.
type history struct {
	decisions []decision
	steps     []step
}

func drawHistory(t *rapid.T, shapes []shape) (h history) {
	var left [][]step
	for i := range rapid.IntRange(1, 3).Draw(t, "decisions") {
		d := shapes[rapid.IntRange(0, len(shapes)-1).Draw(t, "shape")](t, fmt.Sprint("d", i))
		h.decisions, left = append(h.decisions, d), append(left, d.steps)
	}
	for len(left) > 0 {
		i := rapid.IntRange(0, len(left)-1).Draw(t, "next")
		h.steps, left[i] = append(h.steps, left[i][0]), left[i][1:]
		left = slices.DeleteFunc(left, func(steps []step) bool { return len(steps) == 0 })
	}
	return h
}

// play applies a history, and calls before ahead of each step and ahead of the deadlines. It returns
// what the honest parties see: each response, and the decisions before and after their deadlines.
func (h history) play(c *cluster, ignored []string, before func(step int)) (seen []string) {
	note := func(what string, value any) {
		text, err := json.Marshal(without(value, ignored))
		c.must(err)
		line := what + ": " + string(text)
		for taken, id := range c.spares {
			line = strings.ReplaceAll(line, id, taken)
		}
		seen = append(seen, line)
	}
	look := func() {
		for _, d := range h.decisions {
			note(d.query+" "+d.id, c.query(requester, d.query, object{d.field: cmp.Or(c.spares[d.id], d.id)}))
		}
	}
	for i, s := range h.steps {
		before(i)
		c.now += 10
		var response any
		if answer := c.sendHonestly(s); answer.Refusal != nil {
			response = answer.Refusal.Code
		} else {
			c.must(json.Unmarshal(answer.Result, &response))
		}
		note(s.kind+" by "+s.actor, response)
	}
	before(len(h.steps))
	look()
	c.wait(3 * time.Minute)
	look()
	return seen
}

// without removes the fields with these names, at any depth.
func without(value any, names []string) any {
	switch value := value.(type) {
	case object:
		for name, item := range value {
			if value[name] = without(item, names); slices.Contains(names, name) {
				delete(value, name)
			}
		}
	case []any:
		for i, item := range value {
			value[i] = without(item, names)
		}
	}
	return value
}

// difference describes the first place where two runs differ, or is empty.
func difference(want, got []string) string {
	for i := range want {
		if want[i] == got[i] {
			continue
		}
		at := 0
		for at < min(len(want[i]), len(got[i])) && want[i][at] == got[i][at] {
			at++
		}
		what, _, _ := strings.Cut(want[i], ": ")
		from := max(0, at-120)
		return fmt.Sprintf("%s\nwant …%.400s\n got …%.400s", what, want[i][from:], got[i][from:])
	}
	return ""
}
