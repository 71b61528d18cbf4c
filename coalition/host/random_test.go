package host_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// TestWhateverHappensTheLogHolds lets members, the opener, strangers and time do
// things in any order. Whoever then exports the log can verify it, and it fits
// every receipt.
func TestWhateverHappensTheLogHolds(t *testing.T) {
	testmode.Cases(t, 25)
	begun, id := room(t)
	begun.Sound = true
	tasks := []string{begun.need(id, "A stall"), begun.need(id, "A roof")}
	rapid.Check(t, func(r *rapid.T) {
		c := &chaos{world: begun.copy(t), id: id, r: r, tasks: tasks}
		for range rapid.IntRange(20, 60).Draw(r, "steps") {
			c.step()
		}
		pinned := c.hostKey(id)
		for _, who := range []string{"host", "p1", "p2", "p3"} {
			if _, err := coalition.CheckExport(strings.NewReader(c.export(id, who)), coalition.Check{Host: &pinned, Receipts: c.receipts}); err != nil {
				r.Fatalf("%s: %v", who, err)
			}
		}
	})
}

type chaos struct {
	*world
	id       string
	r        *rapid.T
	tasks    []string
	receipts []coalition.Message
}

func pick[T any](c *chaos, what string, from ...T) T { return rapid.SampledFrom(from).Draw(c.r, what) }

func (c *chaos) step() {
	task := pick(c, "task", c.tasks...)
	switch n := rapid.IntRange(0, 40).Draw(c.r, "do"); {
	case n < 20:
		c.goOn(pick(c, "who", "p1", "p2"), task)
	case n < 26:
		c.disturb(pick(c, "who", "p1", "p2", "p3"), task)
	case n < 30:
		c.do(opener, host.KindPlan, host.Plan{Coalition: c.id, DecisionMS: 60_000})
	case n < 34:
		c.signAll()
	case n < 36:
		c.Advance(pick[int64](c, "ms", 1, 1000, 60_000, host.QuietTime, host.SignWithin))
	case n < 38:
		c.do(opener, host.KindAdmit, host.Admit{Coalition: c.id, Code: x(secret(c.T, "code")), Seats: new(1), Listed: new(true)})
		c.do(c.nodes[0], host.KindRedeem, c.redeem(c.person("p3"), secret(c.T, pick(c, "key", "code", "invitation of p3"))))
	case n < 40:
		c.ask(coalition.TypeNeed, need("More"))
		c.ask(coalition.TypeQuery, map[string]any{"kind": "feasible", "subject": "p2", "task_id": task})
	default:
		c.ask(pick(c, "type", coalition.TypeCharter, coalition.TypeDissolve), charter("p1", "p2"))
		c.ask(coalition.TypeDissolve, map[string]any{"reason": "cancelled"})
	}
}

func (c *chaos) ask(kind coalition.Type, body any) {
	c.do(opener, host.KindOriginate, host.Originate{Coalition: c.id, Type: kind, Payload: text(body)})
}

// do sends an action, which may be refused. The bench fails on any other error.
func (c *chaos) do(who string, kind, body any) { _, _ = c.Do(who, kind, body) }

// goOn does what leads a task to its end.
func (c *chaos) goOn(who, task string) {
	v, err := c.read().View(c.id)
	if err != nil {
		c.r.Fatal(err)
	}
	asked, err := v.Consents(who)
	if err != nil {
		c.r.Fatal(err)
	}
	t, err := v.Task(task)
	if err != nil {
		c.r.Fatal(err)
	}
	var body any = coalition.Offer{OfferID: who + task, Target: coalition.Target{Kind: "task", ID: task}, Capacity: 1, Cost: coalition.Cost{Minutes: 5, Effort: "low"}, ValidUntil: "2026-12-09T00:00:00Z"}
	switch {
	case len(asked) > 0:
		d := c.consent(c.id, asked[0].Kind, asked[0].ID, asked[0].Revision)
		d.Consent = rapid.IntRange(0, 9).Draw(c.r, "no") > 0
		body = d
	case t.Status == lifecycle.StatusDecided && t.Assignee != "":
		who, body = t.Assignee, coalition.Commit{CommitmentID: fmt.Sprintf("01KE%022d", c.Seq), TaskID: task, Status: "pending"}
	case t.Status == lifecycle.StatusCommitted:
		who, body = t.Assignee, coalition.Done{TaskID: task, Evidence: []coalition.Evidence{}}
	}
	c.submit(who, body, everybody)
}

// disturb does something that is out of place at most times.
func (c *chaos) disturb(who, task string) {
	body := pick[any](c, "body", hello, member, coalition.Ripple{Change: "It rains", Invalidates: []string{task}}, coalition.Say{To: "room", Text: "Hello", Intent: "ask"}, coalition.Leave{})
	redacted := everybody
	redacted.Redact = []string{"payload.content"}
	c.submit(who, body, pick(c, "scope", everybody, redacted, coalition.Scope{Audience: coalition.Self}, only("p1"), coalition.Scope{Audience: coalition.HostOnly}))
}

func (c *chaos) submit(name string, body any, scope coalition.Scope) {
	who := c.person(name)
	if seat, err := c.read().Seat(c.id, name); err != nil || seat == nil {
		return
	}
	done, code := c.send(c.say(who, c.envelope(who, c.id, scope), body))
	if code != "" {
		return
	}
	d, _, err := c.read().Event(c.id, name, done.Event)
	if err != nil {
		c.r.Fatal(err)
	}
	receipt, err := c.voice(c.id).Receipt(name, d.Message)
	if err != nil {
		c.r.Fatal(err)
	}
	c.receipts = append(c.receipts, receipt)
}
