package lifecycle_test

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// chance sends random events, most of them sensible, and remembers what was accepted.
type chance struct {
	*room
	t       *rapid.T
	log     []lifecycle.Event
	named   map[coalition.Subject][]string          // deciders
	answers map[coalition.Subject]map[string]string // decider: the choice consented to
	tasks   map[string]lifecycle.Status
}

var (
	somebody = []string{"p1", "p2", "p3", "p4"}
	someTask = []string{"T1", "T2", "T3"}
	moves    = map[lifecycle.Status][]lifecycle.Status{
		"":                          {lifecycle.StatusOpen},
		lifecycle.StatusOpen:        {lifecycle.StatusNegotiating, lifecycle.StatusProposed, lifecycle.StatusWithdrawn},
		lifecycle.StatusNegotiating: {lifecycle.StatusProposed, lifecycle.StatusWithdrawn},
		lifecycle.StatusProposed:    {lifecycle.StatusNegotiating, lifecycle.StatusDecided, lifecycle.StatusWithdrawn},
		lifecycle.StatusDecided:     {lifecycle.StatusNegotiating, lifecycle.StatusCommitted, lifecycle.StatusWithdrawn},
		lifecycle.StatusCommitted:   {lifecycle.StatusNegotiating, lifecycle.StatusDone, lifecycle.StatusWithdrawn},
	}
)

func (c *chance) one(of ...string) string { return rapid.SampledFrom(of).Draw(c.t, "one") }

func (c *chance) some(of []string) []string {
	return rapid.SliceOfNDistinct(rapid.SampledFrom(of), 1, len(of), rapid.ID).Draw(c.t, "some")
}

func (c *chance) rarely() bool { return rapid.IntRange(0, 9).Draw(c.t, "rarely") == 0 }

// revision is the current one of a subject, and rarely another.
func (c *chance) revision(kind coalition.SubjectKind, name string) uint64 {
	var n uint64
	if x := c.subject(kind, name); x != nil {
		n = x.Revision
	}
	if c.rarely() {
		n++
	}
	return n
}

// ready is a task in a status, if there is one, and who is to do it.
func (c *chance) ready(status lifecycle.Status) (task, who string) {
	task, who = c.one(someTask...), c.one(somebody...)
	for _, name := range someTask {
		x, err := c.view().Task(ulid(name))
		if err != nil {
			c.t.Fatal(err)
		}
		if x != nil && x.Status == status && !c.rarely() {
			task = name
			if x.Assignee != "" && !c.rarely() {
				who = x.Assignee
			}
		}
	}
	return task, who
}

func (c *chance) event() lifecycle.Event {
	send := func(from string, p any) lifecycle.Event { return c.room.event(from, everybody, p) }
	commitment := fmt.Sprint("C", rapid.IntRange(0, 20).Draw(c.t, "commitment"))
	switch rapid.IntRange(0, 20).Draw(c.t, "what") {
	case 0:
		return c.room.event("host", only(c.one(somebody...)), coalition.Query{QueryID: fmt.Sprint("q", c.seq), TaskID: ulid(c.one(someTask...))})
	case 1, 2, 3:
		return send("host", c.plans())
	case 4, 5:
		return send("host", c.conflict())
	case 6:
		return send(c.one(somebody...), ripple(c.some(someTask)...))
	case 7, 8, 9:
		task, who := c.ready(lifecycle.StatusDecided)
		return send(who, commit(commitment, task))
	case 10, 11:
		task, who := c.ready(lifecycle.StatusCommitted)
		return send(who, done(task))
	case 12:
		task, who := c.ready(lifecycle.StatusCommitted)
		if x, err := c.view().Task(ulid(task)); err == nil && x != nil && x.Commitment != "" {
			commitment = x.Commitment[23:]
		}
		return send(who, withdraw(commitment, task))
	case 13:
		task, who := c.ready(lifecycle.StatusDecided)
		d := consent(coalition.SubjectTask, task, c.revision(coalition.SubjectTask, task))
		d.Consent = !c.rarely()
		return send(who, d)
	case 14:
		switch {
		case c.rarely():
			return send("host", coalition.Dissolve{Reason: "cancelled"})
		case c.rarely():
			return send(c.one(somebody...), coalition.Leave{})
		}
		return send("host", charter(c.revision(coalition.SubjectCharter, "R00M")+1))
	case 15:
		return send(c.one(somebody...), join("helper"))
	}
	return c.answer()
}

func (c *chance) plans() coalition.Propose {
	var plans []coalition.Plan
	for _, name := range c.some([]string{"PA", "PB", "PC"}) {
		var pairs []string
		for _, task := range c.some(someTask) {
			pairs = append(pairs, task, c.one(somebody[:3]...))
		}
		plans = append(plans, plan(name, c.revision(coalition.SubjectPlan, name)+1, pairs...))
	}
	return c.propose(c.one("S", "Z"), plans...)
}

func (c *chance) conflict() coalition.Tension {
	name := c.one("N1", "N2")
	n := c.tension(name, c.revision(coalition.SubjectTension, name)+1, c.some(somebody[:3]), c.some(someTask)...)
	n.Options[1].OptionID = ulid(c.one("PA", "PB", "PC"))
	n.DecisionDeadline = c.deadline(machine.Stamp(rapid.IntRange(1, 4).Draw(c.t, "halves")) * 1_800_000)
	return n
}

// answer is a decision that somebody is asked for.
func (c *chance) answer() lifecycle.Event {
	from, d := c.one(somebody...), accept(1)
	for _, who := range rapid.Permutation(somebody).Draw(c.t, "who") {
		asked, err := c.view().Consents(who)
		if err != nil {
			c.t.Fatal(err)
		}
		if len(asked) == 0 {
			continue
		}
		x := rapid.SampledFrom(asked).Draw(c.t, "asked")
		from, d = who, coalition.Decide{Subject: x.Subject, Choice: x.ID, Consent: !c.rarely()}
		if len(x.Options) > 0 {
			d.Choice = x.Options[1]
			if c.rarely() {
				d.Choice = x.Options[0]
			}
		}
		break
	}
	return c.room.event(from, everybody, d)
}

func (c *chance) remember(e lifecycle.Event) {
	c.log = append(c.log, e)
	switch p := e.Payload.(type) {
	case coalition.Propose:
		for _, x := range p.Plans {
			c.named[coalition.Subject{Kind: coalition.SubjectPlan, ID: x.PlanID, Revision: x.Revision}] = charter(1).Deciders
		}
	case coalition.Tension:
		c.named[coalition.Subject{Kind: coalition.SubjectTension, ID: p.TensionID, Revision: p.Revision}] = p.Deciders
	case coalition.Decide:
		if c.answers[p.Subject] == nil {
			c.answers[p.Subject] = map[string]string{}
		}
		if _, again := c.answers[p.Subject][e.From]; again {
			c.t.Fatalf("%s answered %v twice", e.From, p.Subject)
		}
		c.answers[p.Subject][e.From] = ""
		if p.Consent {
			c.answers[p.Subject][e.From] = p.Choice
		}
	}
}

// agreed is the choice that every decider of a subject consented to.
func (c *chance) agreed(x coalition.Subject) string {
	choice := ""
	for i, d := range c.named[x] {
		if mine := c.answers[x][d]; mine == "" || i > 0 && mine != choice {
			return ""
		}
		choice = c.answers[x][d]
	}
	return choice
}

func (c *chance) check() {
	v := c.view()
	left, planned := 0, 0
	for _, name := range someTask {
		x, err := v.Task(ulid(name))
		if err != nil {
			c.t.Fatal(err)
		}
		if x == nil {
			continue
		}
		if was := c.tasks[name]; was != x.Status && !slices.Contains(moves[was], x.Status) {
			c.t.Fatalf("%s went from %q to %s", name, was, x.Status)
		}
		c.tasks[name] = x.Status
		if x.Status != lifecycle.StatusDone && x.Status != lifecycle.StatusWithdrawn {
			left++
		}
		if x.Status == lifecycle.StatusNegotiating {
			planned++
		}
		active := 0
		for i := range 21 {
			k, err := v.Subject(coalition.SubjectCommitment, ulid(fmt.Sprint("C", i)))
			if err != nil {
				c.t.Fatal(err)
			}
			if k != nil && k.Tasks[0] == x.ID && (k.State == lifecycle.StatePending || k.State == lifecycle.StateApproved) {
				active++
			}
		}
		if committed := x.Status == lifecycle.StatusCommitted || x.Status == lifecycle.StatusDone; active > 1 || committed && active != 1 {
			c.t.Fatalf("%s is %s with %d active commitments", name, x.Status, active)
		}
	}
	if left > 0 && left == planned && v.Stage() != lifecycle.StageNegotiate {
		c.t.Fatalf("stage %s with every task in planning", v.Stage())
	}
	c.checkSubjects(v)
}

func (c *chance) checkSubjects(v *lifecycle.View) {
	for x := range c.named {
		now, err := v.Subject(x.Kind, x.ID)
		if err != nil {
			c.t.Fatal(err)
		}
		if now.Revision != x.Revision || now.State != lifecycle.StateDecided || c.agreed(x) != "" {
			continue
		}
		byTension := false
		for n := range c.named {
			byTension = byTension || n.Kind == coalition.SubjectTension && c.agreed(n) == x.ID
		}
		if x.Kind != coalition.SubjectPlan || !byTension {
			c.t.Fatalf("%v is decided by %v of %v", x, c.answers[x], c.named[x])
		}
	}
	for _, who := range somebody {
		asked, err := v.Consents(who)
		if err != nil {
			c.t.Fatal(err)
		}
		for _, x := range asked {
			want := lifecycle.StatusProposed
			if x.Kind == coalition.SubjectCommitment {
				want = lifecycle.StatusDecided
			}
			for _, id := range x.Tasks {
				if task, err := v.Task(id); err != nil || task.Status != want {
					c.t.Fatalf("%s is asked about %v, whose task is %v, %v", who, x.Subject, task, err)
				}
			}
			if x.Kind != coalition.SubjectCharter && x.State != lifecycle.StatePending {
				c.t.Fatalf("%s is asked about %v, which is %s", who, x.Subject, x.State)
			}
		}
	}
}

func same(a, b machinetest.Mem) bool { return maps.EqualFunc(a, b, bytes.Equal) }

func TestTheRulesHoldWhateverIsSent(t *testing.T) {
	reached := map[string]int{}
	rapid.Check(t, func(rt *rapid.T) {
		r := newRoom(t)
		c := &chance{room: r, t: rt, named: map[coalition.Subject][]string{}, answers: map[coalition.Subject]map[string]string{}, tasks: map[string]lifecycle.Status{}}
		send := func(e lifecycle.Event) {
			if err := r.coalition().Expire(r.now); err != nil {
				rt.Fatal(err)
			}
			c.check()
			before := maps.Clone(r.tx)
			if code := r.apply(e); code == "" {
				c.remember(e)
				reached[string(e.Type)]++
			} else if !same(before, r.tx) {
				rt.Fatalf("%+v was refused with %s and wrote", e, code)
			}
			c.check()
		}
		send(r.event("host", everybody, charter(1)))
		for _, p := range somebody[:3] {
			send(r.event(p, everybody, join("helper")))
		}
		for _, task := range someTask {
			send(r.event("host", everybody, need(task)))
		}
		for range rapid.IntRange(20, 80).Draw(rt, "events") {
			if c.rarely() {
				r.now += machine.Stamp(rapid.IntRange(1, 3).Draw(rt, "pause")) * 1_800_000
			}
			r.now += 1000
			send(c.event())
		}
		r.now += 3_600_000
		c.replay()
	})
	for _, kind := range []string{"propose", "tension", "decide", "commit", "done", "ripple", "charter", "dissolve"} {
		if reached["coalition."+kind] == 0 {
			t.Errorf("no %s was ever accepted: %v", kind, reached)
		}
	}
}

// replay applies the log again, without the refused events and the expiries
// between, and compares what is left.
func (c *chance) replay() {
	again := machinetest.Mem{}
	for _, e := range c.log {
		if err := lifecycle.Open(again, nil, roomID).Apply(e); err != nil {
			c.t.Fatalf("%+v is refused in a replay: %v", e, err)
		}
	}
	before := c.read(again)
	for _, tx := range []machinetest.Mem{again, c.tx} {
		for at, ok := c.next(tx); ok && at < c.now; at, ok = c.next(tx) {
			if err := lifecycle.Open(tx, machine.NewWork(1), roomID).Expire(c.now); err != nil {
				c.t.Fatal(err)
			}
		}
	}
	if !same(again, c.tx) {
		c.t.Fatalf("a replay of %d events leads to another state", len(c.log))
	}
	if after := c.read(again); !reflect.DeepEqual(before, after) {
		c.t.Fatalf("before what was due is worked off it reads\n%v, then\n%v", before, after)
	}
}

func (c *chance) next(tx machinetest.Mem) (machine.Stamp, bool) {
	at, ok, err := lifecycle.Open(tx, nil, roomID).NextDeadline()
	if err != nil {
		c.t.Fatal(err)
	}
	return at, ok
}

func (c *chance) read(tx machinetest.Mem) (out []any) {
	v, err := lifecycle.Open(tx, nil, roomID).View(c.now)
	if err != nil {
		c.t.Fatal(err)
	}
	out = append(out, v.Stage(), v.MayPlan())
	if err := v.Tasks("", func(x lifecycle.Task) (bool, error) { out = append(out, x); return true, nil }); err != nil {
		c.t.Fatal(err)
	}
	plan, err := v.ToPlan("", 10)
	out = append(out, plan, err)
	for _, p := range somebody {
		asked, err := v.Consents(p)
		out = append(out, asked, err)
	}
	return out
}
