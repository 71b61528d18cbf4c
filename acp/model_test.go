package acp_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// model plays one random script to the machine, a workspace and the reference.
type model struct {
	*testing.T
	rng          *rand.Rand
	b            *machinetest.Bench
	w            acp.Workspace
	ref          reference
	all, entries []string
	seen         map[string]bool // refusals, and decisions of parents
}

func TestMachineAndWorkspaceDecideLinkedProposalsAsTheReferenceDoes(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for seed := range uint64(40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			x := &model{T: t, rng: rand.New(rand.NewPCG(seed, 1)), b: newBench(t), ref: reference{things: map[string]*thing{}}, seen: seen}
			x.b.Sound = true
			x.b.Must("op", acp.KindConfigure, m{"clearances": []m{{"kind": "agent", "level": 1}, {"principal": "outsider", "level": 0}}})
			x.advance()
			x.open()
			for len(x.entries) == 0 {
				x.submit()
			}
			for range 90 {
				pick(x, x.submit, x.submit, x.submit, x.respond, x.respond, x.respond, x.respond, x.respond, x.respond,
					x.escalate, x.resolve, x.resolve, x.open, x.end, x.end, x.advance, x.advance, x.configure)()
				x.ref.settle()
				x.compareDecisions()
			}
			x.compareLineage(x.recent(x.entries), false)
			x.compareLineage(pick(x, x.all[:2]...), true)
		})
	}
	for _, want := range []string{"dependency_cycle", "not_found", "invalid_requirement", "requirement_failed", "requirement_open", "not_responsible",
		"approved/quorum/", "approved/timeout/", "rejected/manual/", "expired/timeout/", "escalated/quorum/sre", "approved/manual/anyone"} {
		if !seen[want] {
			t.Errorf("no script came to %s", want)
		}
	}
}

func pick[T any](x *model, from ...T) T { return from[x.rng.IntN(len(from))] }

func (x *model) recent(ids []string) string { return pick(x, ids[max(0, len(ids)-3):]...) }

func (x *model) now() acp.Time { return acp.At(x.b.Now) }

// do sends an action to the machine, and compares the three refusals.
func (x *model) do(who string, kind, body any, inWorkspace error, want string) {
	x.seen[want] = true
	if _, err := x.b.Do(who, kind, body); code(err) != want || code(inWorkspace) != want {
		x.Fatalf("%s %+v: machine %v, workspace %v, reference %q", kind, body, err, inWorkspace, want)
	}
}

func (x *model) advance() {
	x.b.Advance(pick[int64](x, 1, 1, 2))
	x.ref.now = x.b.Now
	_, err := x.w.Sweep(acp.Time{Time: x.now().Add(-1)}) // like the machine, leave this instant to responses
	must(x, err)
}

func (x *model) configure() {
	x.w.Grace, x.w.Parties = pick(x, 0, 2*time.Millisecond), []acp.Party{{Name: "others", Domain: "e.*", Humans: []string{"hugo"}}}
	if x.ref.onlyHana = pick(x, true, false); x.ref.onlyHana {
		x.w.Parties = append(x.w.Parties, acp.Party{Name: "sre", Domain: "d.*", Humans: []string{"hana"}}, acp.Party{Name: "rest", Domain: "*"})
	}
	x.b.Must("op", acp.KindConfigure, acp.ConfigureBody{Responsible: x.w.Parties, GraceMS: new(x.w.Grace.Milliseconds())})
}

func (x *model) submit() {
	id, expires := fmt.Sprintf("%026d", len(x.all)), x.b.Now+pick[machine.Stamp](x, 1, 2, 4, 50)
	t := &thing{protocol: acp.ACP, kind: acp.ProposalType, quorum: pick(x, 1, 1, 2), deadline: expires + machine.Stamp(x.w.Grace.Milliseconds()), votes: map[string]int{}}
	switch x.rng.IntN(12) {
	case 0:
		t.kind = pick(x, acp.Observation, acp.Hypothesis)
	case 1:
		t.requires = []string{pick(x, id, anyID)}
	default:
		t.requires = slices.Compact([]string{x.recent(x.all), x.recent(x.all)}[:x.rng.IntN(3)])
	}
	if len(x.entries) > 0 && pick(x, true, false) {
		t.sources = []string{pick(x, x.entries...)}
	}
	b := acp.SubmitBody{Type: t.kind, Domain: "d", Payload: []byte("{}"), Quorum: uint64(t.quorum), ExpiresAt: new(acp.At(expires)),
		Classification: pick[uint64](x, 0, 0, 0, 1), Responsible: "anyone", DerivedFrom: t.sources}
	for _, name := range t.requires {
		b.Requires = append(b.Requires, acp.Requirement{Protocol: cmp.Or(x.ref.things[name], t).protocol, ID: name})
	}
	x.b.ID, t.classified = id, b.Classification > 0
	err := x.w.Submit(acp.Submission{ProposalID: id, Type: b.Type, Domain: "d", Author: "author", Quorum: b.Quorum, ExpiresAt: b.ExpiresAt,
		Responsible: b.Responsible, DerivedFrom: b.DerivedFrom, Requires: b.Requires}, x.now())
	if x.do("author", acp.KindSubmit, b, err, x.ref.submit(id, t)); err == nil {
		x.all, x.entries = append(x.all, id), append(x.entries, id)
	}
}

func (x *model) respond() {
	id, who, vote := x.recent(x.entries), pick(x, "A", "B", "C", "A", "B", "C", "author"), pick(x, 1, 1, 2, 3, 0, -1)
	r := response(who, map[bool]acp.ResponseType{true: acp.Challenge, false: acp.Endorse}[vote < 0], fmt.Sprint("0.", max(vote, -vote)))
	x.do(who, acp.KindRespond, acp.RespondBody{ProposalID: id, ResponseType: r.ResponseType, Confidence: r.Confidence},
		x.w.Respond(id, r, x.now()), x.ref.respond(x.ref.things[id], who, vote))
}

func (x *model) escalate() {
	id := x.recent(x.entries)
	x.do("author", acp.KindEscalate, m{"proposal_id": id}, x.w.Escalate(id, "author", "", x.now()), x.ref.escalate(x.ref.things[id]))
}

func (x *model) resolve() {
	id, who, outcome := x.recent(x.entries), pick(x, "hana", "hana", "hugo"), pick(x, acp.Approved, acp.Approved, acp.Rejected)
	x.do(who, acp.KindResolve, m{"proposal_id": id, "outcome": outcome}, x.w.Resolve(id, who, outcome, x.now()), x.ref.resolve(x.ref.things[id], who, string(outcome)))
}

func (x *model) open() {
	id, protocol := fmt.Sprint("A/", len(x.all)), pick(x, acp.Agora, acp.Deliberatic, acp.Bounce)
	x.all, x.ref.things[id] = append(x.all, id), &thing{protocol: protocol}
	must(x, x.b.Hear(opening(protocol, id)))
	must(x, x.w.Opened(protocol, id, "A"))
}

func (x *model) end() {
	id, n := x.recent(slices.DeleteFunc(slices.Clone(x.all), func(id string) bool { return slices.Contains(x.entries, id) })), x.rng.IntN(4)
	t := x.ref.things[id]
	how := acp.Ending{Outcome: map[acp.Protocol][4]string{ // two good ones, two bad ones
		acp.Agora: {"approved", "approved", "vetoed", "timed-out"}, acp.Deliberatic: {"verdict", "verdict", "no_verdict", "no_verdict"},
		acp.Bounce: {"converged", "adjudicated", "stuck", "aborted"},
	}[t.protocol][n]}
	must(x, x.b.Hear(ending(t.protocol, id, how)))
	if err := x.w.Ended(t.protocol, id, how, x.now()); (err == nil) != (t.ended == 0) {
		x.Fatalf("ending %s: %v", id, err)
	} else if err == nil {
		t.ended, t.good = x.ref.now, n < 2
	}
}

func (x *model) compareDecisions() {
	history := func(all []acp.DecisionEvent) (out []string) {
		for _, d := range all {
			out = append(out, string(d.Outcome)+"/"+string(d.Trigger)+"/"+d.Responsible)
		}
		return out
	}
	emitted := decisionsOf(x.b)
	for _, id := range x.entries {
		t := x.ref.things[id]
		if a, b := history(emitted[id]), history(x.w.Decisions(id)); !slices.Equal(a, t.history) || !slices.Equal(b, t.history) {
			x.Fatalf("%s at %d: machine %v, workspace %v, reference %+v", id, x.b.Now, a, b, t)
		}
		if n := len(t.history); n > 0 && len(t.requires) > 0 {
			x.seen[t.history[n-1]] = true
		}
		must(x, mustProposal(x, &x.w, id).Verify(nil))
	}
}

func (x *model) compareLineage(from string, descendants bool) {
	params := acp.LineageParams{Protocol: x.ref.things[from].protocol, ID: from, Descendants: descendants}
	for reader, cleared := range map[string]bool{"A": true, "outsider": false} {
		want := slices.DeleteFunc(slices.Clone(x.all), func(id string) bool {
			return descendants && !x.ref.buildsOn(id, from, cleared) || !descendants && !x.ref.buildsOn(from, id, cleared)
		})
		l, got := lineage(x.b, reader, params)
		slices.Sort(want)
		if slices.Sort(got); !slices.Equal(got, want) {
			x.Fatalf("%s traces %+v: %v, want %v", reader, params, got, want)
		}
		if own, err := x.w.Lineage(params); cleared && fmt.Sprint(own) != fmt.Sprint(l) {
			x.Fatalf("machine %+v, workspace %+v, %v", l, own, err)
		}
	}
}
