package parties

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

// hashes matches what an id changes besides itself.
var hashes = regexp.MustCompile(`[0-9a-f]{64}|"(sig|event_id|supersedes)":"[^"]*"`)

// Outsiders see each honest action before it is ordered, and open something under its id.
func TestOutsidersStopNoDecisionByUsingItsIDFirst(t *testing.T) {
	testmode.Cases(t, 20)
	base, spares := organizations(t), 0
	base.hire("yak", machine.Agent, "imp", "elf", "orc")
	base.do("acme", "acp.configure", object{"clearances": []object{{"kind": "agent", "level": 1}}})
	shapes := []shape{vote("", false), proposal(claimed, 0), proposal(shared, 1), standing, debate(""), debate(claimed), refinement}
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t, shapes)
		want := h.play(base.copyFor(t), positions, func(int) {})
		c := base.copyFor(t)
		got := h.play(c, positions, func(i int) {
			if i == len(h.steps) {
				return
			}
			name, outsiders := h.steps[i].name, []string{"imp", "elf", "orc"}
			for n, opening := range []step{
				{kind: "acp.submit", body: object{"type": "observation", "domain": "yak", "payload": object{}}},
				{kind: "deliberatic.open", body: object{"title": "mine", "participants": outsiders}},
				{kind: "bounce.start", body: object{"document": "# Mine\n", "agents": outsiders[:2], "passes": 2}},
			} {
				if refusal := c.send(as(outsiders[n]), opening.kind, opening.body, name).Refusal; refusal != nil {
					t.Fatalf("%s: %v", opening.kind, refusal)
				}
			}
		})
		spares += len(c.spares)
		for _, seen := range [][]string{want, got} {
			for i := range seen {
				seen[i] = hashes.ReplaceAllString(seen[i], "…")
			}
		}
		if diff := difference(want, got); diff != "" {
			t.Fatalf("outsiders have changed %s", diff)
		}
	})
	if spares == 0 && !t.Failed() {
		t.Error("no honest action has needed a spare id")
	}
}

// offer returns the spare id with which an action must have been refused.
func offer(t *testing.T, a fsm.Answer) string {
	t.Helper()
	if a.Refusal == nil || spare.Offered(a.Refusal.Data, a.ActionID) == "" {
		t.Fatalf("no spare id: %s, %v", a.Result, a.Refusal)
	}
	return spare.Offered(a.Refusal.Data, a.ActionID)
}

func TestASpareIDIsReservedAndCannotBeTakenBeforehand(t *testing.T) {
	base := organizations(t)
	base.do("acme", "deliberatic.open", object{"title": "t", "participants": agents})
	round := base.events[slices.IndexFunc(base.events, func(e fsm.Record) bool { return e.Type == "deliberatic.opened" })].Subject
	evidence := []object{{"type": "performance", "value": 0.9, "confidence": 0.1}}
	for kind, body := range map[string]func(by string) object{
		"acp.submit":       func(string) object { return object{"type": "observation", "domain": shared, "payload": object{}} },
		"deliberatic.open": func(string) object { return object{"title": "t", "participants": agents} },
		"bounce.start":     func(string) object { return object{"document": "# A\n", "agents": agents[:2], "passes": 2} },
		"webhook.add":      func(string) object { return object{"url": "https://example.com/hook"} },
		"deliberatic.position": func(by string) object {
			return object{"round": round, "answer": by, "evidence": evidence}
		},
	} {
		t.Run(strings.ReplaceAll(kind, ".", " "), func(t *testing.T) {
			c, id := base.copyFor(t), actionID("taken")
			honest, first, second := "bot", "cog", "dot"
			if kind == "webhook.add" {
				honest, first, second = "acme", "bolt", "zed"
			}
			send := func(c *cluster, by, id string) fsm.Answer { return c.sendAs(as(by), kind, body(by), id) }
			if a := send(c, first, id); a.Refusal != nil {
				t.Fatal(a.Refusal)
			}
			foreseen := offer(t, send(c.copyFor(t), honest, id))
			if a := send(c, second, foreseen); a.Refusal != nil {
				t.Fatal(a.Refusal)
			}
			offered := offer(t, send(c, honest, id))
			if again := offer(t, send(c, honest, id)); offered == foreseen || again != offered {
				t.Fatalf("foreseen %s, offered %s, and then %s", foreseen, offered, again)
			}
			if a := send(c, first, offered); a.Refusal == nil || a.Refusal.Code != machine.CodeIDReused {
				t.Fatalf("another principal has used the spare id: %s, %v", a.Result, a.Refusal)
			}
			if a := send(c, honest, offered); a.Refusal != nil || !strings.Contains(string(a.Result), offered) {
				t.Fatalf("under the spare id: %s, %v", a.Result, a.Refusal)
			}
		})
	}
}

func TestVersion3OffersNoSpareID(t *testing.T) {
	c := found(t, 3, []string{"acme"})
	c.hireEverybody("acme", "acme")
	body := object{"type": "observation", "domain": shared, "payload": object{}}
	c.send(as("cog"), "acp.submit", body, "taken")
	if r := c.send(as("bot"), "acp.submit", body, "taken").Refusal; r == nil || r.Code != "duplicate_proposal" || r.Data != nil {
		t.Errorf("%+v", r)
	}
}
