package acp_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// opening is the event of a round or run that A opens. The tests of fsm/standard use the real machines.
func opening(p acp.Protocol, id string) machine.Event {
	types := map[acp.Protocol]string{acp.Agora: "agora.proposed", acp.Deliberatic: "deliberatic.opened", acp.Bounce: "bounce.started"}
	return machine.Event{Type: types[p], Subject: id, Begins: "A"}
}

func ending(p acp.Protocol, id string, how acp.Ending) machine.Event {
	return map[acp.Protocol]machine.Event{
		acp.Agora:       {Type: "agora.resolved", Subject: id, Data: m{"resolution": m{"outcome": how.Outcome}}},
		acp.Deliberatic: {Type: "deliberatic.decided", Subject: id, Data: m{"status": how.Outcome, "answer": how.Answer}},
		acp.Bounce:      {Type: "bounce.ended", Subject: id, Data: m{"outcome": how.Outcome, "document_sha256": how.DocumentSHA256}},
	}[p]
}

func requiring(all ...acp.Requirement) m {
	return m{"type": "proposal", "domain": "d", "payload": m{}, "quorum": 1, "requires": all}
}

func child(id string) acp.Requirement { return acp.Requirement{Protocol: acp.ACP, ID: id} }

// endorsed submits a proposal that lacks nothing but its requirements.
func endorsed(b *machinetest.Bench, all ...acp.Requirement) string {
	id := submit(b, requiring(all...))
	respond(b, "A", id, "endorse", 1)
	return id
}

func decisionsOf(b *machinetest.Bench) map[string][]acp.DecisionEvent {
	all := map[string][]acp.DecisionEvent{}
	for _, e := range b.Events {
		if d, ok := e.Data.(acp.DecisionEvent); ok {
			all[e.Subject] = append(all[e.Subject], d)
		}
	}
	return all
}

func lineage(b *machinetest.Bench, reader string, p acp.LineageParams) (l acp.Lineage, ids []string) {
	must(b.T, b.Query(acp.QueryLineage, reader, p, &l))
	for _, n := range l.Nodes {
		ids = append(ids, n.ID)
	}
	return l, ids
}

func TestAParentWaitsForItsChildrenInOtherDomains(t *testing.T) {
	b := newBench(t)
	b.Grant("author", "legal", "1", "1")
	b.Grant("B", "legal", "1", "1")
	yes, no := submit(b, m{"domain": "legal", "quorum": 1}), submit(b, m{"domain": "legal", "quorum": 1})
	approved, rejected := endorsed(b, child(yes)), endorsed(b, child(yes), child(no))
	respond(b, "B", yes, "endorse", 1)
	see(b, approved).want(t, acp.Resolved, acp.Approved, acp.ByQuorum, "1", "0", 1)
	if v := see(b, rejected); v.Note == "" || v.Requires[0].Progress != acp.Met || v.Requires[1].Progress != acp.Open {
		t.Fatalf("%+v", v)
	}
	respond(b, "B", no, "challenge", 1)
	v := see(b, rejected)
	v.want(t, acp.Resolved, acp.Rejected, acp.ByHand, "1", "0", 1)
	if d := v.Decisions[0]; d.Actor != "" || v.Resolution.Unmet != acp.Failed || d.Requires[1].Outcome != "rejected" {
		t.Fatalf("%+v", d)
	}
	if v.Resolution.Outcome = acp.Approved; code(v.Verify(nil)) != acp.CodeInconsistent {
		t.Error("an approval with a failed requirement verifies")
	}
}

func TestAChildCannotWaitForItsParent(t *testing.T) {
	b := newBench(t)
	b.Refused(machine.CodeNotFound, "author", acp.KindSubmit, requiring(child(anyID)))
	b.ID = anyID
	b.Refused(acp.CodeCycle, "author", acp.KindSubmit, requiring(child(anyID)))
	b.ID = anyID
	b.Refused(acp.CodeCycle, "author", acp.KindSubmit, m{"type": "hypothesis", "domain": "d", "payload": m{}, "derived_from": []string{anyID}})
	first := submit(b, nil)
	parent := endorsed(b, child(first))
	b.ID = first
	b.Refused(acp.CodeDuplicateProposal, "A", acp.KindSubmit, requiring(child(parent)))
}

func TestRequirementsThatDoNotFitAreRefused(t *testing.T) {
	b := newBench(t)
	must(t, b.Hear(opening(acp.Deliberatic, "r")))
	id := submit(b, nil)
	for _, body := range []m{
		requiring(child(id), child(id)),
		requiring(acp.Requirement{Protocol: acp.ACP, ID: id, Answer: []byte("1")}),
		requiring(acp.Requirement{Protocol: acp.ACP, ID: id, DocumentSHA256: strings.Repeat("a", 64)}),
		requiring(acp.Requirement{Protocol: acp.Deliberatic, ID: "r", Answer: []byte(strings.Repeat("[", 17) + strings.Repeat("]", 17))}),
		{"type": "observation", "domain": "d", "payload": m{}, "requires": []acp.Requirement{child(id)}},
	} {
		b.Refused(acp.CodeInvalidRequirement, "author", acp.KindSubmit, body)
	}
	b.Work, b.Sound = machine.NewWork(0), true
	b.Refused(machine.CodeBusy, "author", acp.KindSubmit, requiring(child(id)))
}

func TestNobodyMeetsARequirementByTakingItsID(t *testing.T) {
	b, r := newBench(t), acp.Requirement{Protocol: acp.Deliberatic, ID: anyID, Opener: "B"}
	b.Refused(machine.CodeNotFound, "author", acp.KindSubmit, requiring(r))
	e := opening(acp.Deliberatic, anyID)
	must(t, b.Hear(e))
	e.Begins = "B"
	must(t, b.Hear(e))
	b.Refused(acp.CodeInvalidRequirement, "author", acp.KindSubmit, requiring(r))
	r.Opener = "A"
	id := endorsed(b, r)
	b.ID = anyID
	submit(b, m{"type": "observation"})
	must(t, b.Hear(opening(acp.Bounce, anyID)))
	must(t, b.Hear(ending(acp.Bounce, anyID, acp.Ending{Outcome: "converged"})))
	see(b, id).want(t, acp.Pending, "", "", "1", "0", 0)
}

func TestARequirementCanNameTheAnswerOrTheDocument(t *testing.T) {
	b, hash := newBench(t), strings.Repeat("a", 64)
	must(t, b.Hear(opening(acp.Deliberatic, "r")))
	must(t, b.Hear(opening(acp.Bounce, "r")))
	adopts := endorsed(b, acp.Requirement{Protocol: acp.Bounce, ID: "r"})
	want := map[string]acp.Outcome{
		endorsed(b, acp.Requirement{Protocol: acp.Deliberatic, ID: "r", Answer: []byte(`{"a":"<","b":1}`)}):  acp.Approved,
		endorsed(b, acp.Requirement{Protocol: acp.Deliberatic, ID: "r", Answer: []byte(`null`)}):             acp.Rejected,
		endorsed(b, acp.Requirement{Protocol: acp.Bounce, ID: "r", DocumentSHA256: hash}):                    acp.Approved,
		endorsed(b, acp.Requirement{Protocol: acp.Bounce, ID: "r", DocumentSHA256: strings.Repeat("b", 64)}): acp.Rejected,
	}
	must(t, b.Hear(ending(acp.Deliberatic, "r", acp.Ending{Outcome: "verdict", Answer: []byte(`{"b":1.0,"a":"<"}`)})))
	must(t, b.Hear(ending(acp.Bounce, "r", acp.Ending{Outcome: "converged", DocumentSHA256: hash})))
	for id, outcome := range want {
		if v := see(b, id); v.Resolution.Outcome != outcome {
			t.Errorf("%+v: %s", v.Requires, v.Resolution.Outcome)
		}
	}
	if d := decisionsOf(b)[adopts][0].Requires[0]; d.DocumentSHA256 != hash || d.Opener != "A" {
		t.Errorf("the decision does not say what it adopts: %+v", d)
	}
}

func TestLongCascadesAreSpreadOverEntries(t *testing.T) {
	for _, shape := range []string{"chain", "fan"} {
		b := newBench(t)
		b.Sound, b.Share = true, 2000
		ids := []string{submit(b, m{"quorum": 1})}
		for i := range 80 {
			ids = append(ids, endorsed(b, child(ids[map[string]int{"chain": i}[shape]])))
		}
		respond(b, "A", ids[0], "endorse", 1)
		if n := len(decisionsOf(b)); n != 1+32 {
			t.Fatalf("%s: the action decides %d", shape, n)
		}
		if shape == "fan" { // the last one's turn has not come, but its tally is final
			_, err := b.Do("B", acp.KindRespond, m{"proposal_id": slices.Max(ids[1:]), "response_type": "challenge", "confidence": 1})
			if code(err) != acp.CodeNotPending {
				t.Fatalf("a response during the cascade: %v", err)
			}
		}
		for done := len(decisionsOf(b)); done < len(ids); done = len(decisionsOf(b)) {
			b.Tick()
			if n := len(decisionsOf(b)) - done; n == 0 || n > 10 {
				t.Fatalf("%s: an entry decides %d after %d", shape, n, done)
			}
		}
		b.Tick()
		for key := range b.Tx {
			if strings.HasPrefix(key, "w/") || strings.HasPrefix(key, "x/") {
				t.Errorf("%s: %q is left", shape, key)
			}
		}
	}
}

func TestTheLinksOfAClassifiedProposalAreWithheld(t *testing.T) {
	b := newBench(t)
	source, required := submit(b, m{"type": "observation"}), submit(b, nil)
	id := submit(b, m{"classification": 1, "derived_from": []string{source}, "requires": []acp.Requirement{child(required)}})
	b.Must("op", acp.KindConfigure, m{"responsible": []acp.Party{{Name: "sre", Domain: "d", Humans: []string{"hana"}}}})
	check := func(what string, text []byte, cleared bool) {
		if strings.Contains(string(text), source) != cleared || strings.Contains(string(text), `"requires"`) != cleared {
			t.Errorf("%s, cleared %v: %s", what, cleared, text)
		}
	}
	check("answer", b.Must("op", acp.KindEscalate, m{"proposal_id": id}), false)
	for reader, cleared := range map[string]bool{"hana": true, "hugo": false, "A": false} {
		var text json.RawMessage
		must(t, b.Query(acp.QueryGet, reader, m{"proposal_id": id}, &text))
		check("get", text, cleared)
		must(t, b.Query(acp.QueryLineage, reader, m{"id": id}, &text))
		check("lineage", text, cleared)
		asks, err := b.Machine.Asks(b.Tx, b.Ctx(), reader)
		must(t, err)
		check("inbox", canonical(t, asks), cleared)
	}
	b.Refused(acp.CodeNoClearance, "A", acp.KindSubmit, requiring(child(id)))
	b.Refused(acp.CodeNoClearance, "A", acp.KindSubmit, m{"type": "hypothesis", "domain": "d", "payload": m{}, "derived_from": []string{id}})
}

func TestAWithheldDecisionDoesNotNameTheActionThatDecidedItsChild(t *testing.T) {
	b := newBench(t)
	required := submit(b, m{"quorum": 1})
	id := submit(b, m{"classification": 1, "requires": []acp.Requirement{child(required)}})
	respond(b, "A", required, "challenge", 1)
	for reader, cleared := range map[string]bool{"author": true, "B": false} {
		var text json.RawMessage
		must(t, b.Query(acp.QueryGet, reader, m{"proposal_id": id}, &text))
		if strings.Contains(string(text), decisionsOf(b)[required][0].ActionID) != cleared {
			t.Errorf("%s reads %s", reader, text)
		}
	}
}

type countedReads struct {
	machine.Tx
	n int
}

func (c *countedReads) Get(k []byte) ([]byte, error) {
	c.n++
	return c.Tx.Get(k)
}

func TestAWithheldDescendantIsReadOnceWhateverItLinksTo(t *testing.T) {
	b := newBench(t)
	b.Sound = true
	root := submit(b, m{"type": "observation"})
	var children []acp.Requirement
	for range 16 {
		children = append(children, child(submit(b, m{"derived_from": []string{root}})))
	}
	queries := b.Machine.Queries()
	query := queries[slices.IndexFunc(queries, func(q machine.Query) bool { return q.Name == string(acp.QueryLineage) })]
	reads := func() int {
		tx := &countedReads{Tx: b.Tx}
		_, err := query.Run(tx, b.Ctx(), "A", canonical(t, m{"id": root, "descendants": true}))
		must(t, err)
		return tx.n
	}
	before := reads()
	submit(b, m{"classification": 1, "requires": children})
	if more := reads() - before; more > 3 {
		t.Errorf("it takes %d reads", more)
	}
}

func TestAPrivateRunLooksAbsentToOthers(t *testing.T) {
	b, run := newBench(t), acp.Requirement{Protocol: acp.Bounce, ID: "r"}
	refusals := func() []string {
		_, err := b.Do("B", acp.KindSubmit, requiring(run))
		return []string{fmt.Sprint(err), fmt.Sprint(b.Query(acp.QueryLineage, "B", m{"protocol": "bounce", "id": "r"}, new(any)))}
	}
	before, e := refusals(), opening(acp.Bounce, "r")
	e.Restricted, e.To = true, []string{"author"}
	must(t, b.Hear(e))
	if after := refusals(); !slices.Equal(before, after) {
		t.Errorf("%q, then %q", before, after)
	}
	endorsed(b, run)
	b.Must(e.Begins, acp.KindSubmit, requiring(run))
}

func TestLineageIsReadInPages(t *testing.T) {
	b := newBench(t)
	ids := []string{submit(b, m{"type": "observation"})}
	for range 3 {
		b.Advance(1)
		ids = append(ids, submit(b, m{"type": "hypothesis", "derived_from": ids[:1]}))
	}
	p := acp.LineageParams{ID: ids[0], Descendants: true, Limit: 2}
	if l, got := lineage(b, "A", p); !l.Truncated || !slices.Equal(got, ids[:3]) || l.Nodes[2].Depth != 1 {
		t.Errorf("%+v", l)
	}
	p.After = ids[1]
	if l, got := lineage(b, "A", p); l.Truncated || !slices.Equal(got[1:], ids[2:]) {
		t.Errorf("%+v", l)
	}
}

func TestPoliciesAndParticipantsEscalateToThePartyThatOperatorsName(t *testing.T) {
	b := newBench(t)
	party := func(human string) m {
		return m{"responsible": []acp.Party{{Name: "sre", Domain: "*", Humans: []string{human}}}}
	}
	b.Refused(machine.CodeNotFound, "op", acp.KindConfigure, party("A"))
	b.Must("op", acp.KindConfigure, party("stranger"))
	byPolicy, byHand := submit(b, m{"escalate_policy": "p", "responsible": "hugo"}), submit(b, nil)
	if v := see(b, byPolicy); len(v.WaitsFor) != 0 || !strings.Contains(v.Note, "no member of sre") {
		t.Errorf("%+v", v.Waiting)
	}
	b.Must("op", acp.KindConfigure, party("hana"))
	b.Must("author", acp.KindEscalate, m{"proposal_id": byHand, "responsible": "hugo"})
	if to := b.Events[len(b.Events)-1].To; !slices.Equal(to, []string{"author", "hana"}) {
		t.Errorf("told are %v", to)
	}
	for _, id := range []string{byPolicy, byHand} {
		if v := see(b, id); v.Escalation.Responsible != "sre" || !slices.Equal(v.WaitsFor, []string{"hana"}) {
			t.Errorf("%+v, %+v", v.Escalation, v.Waiting)
		}
		b.Refused(acp.CodeNotResponsible, "hugo", acp.KindResolve, m{"proposal_id": id, "outcome": "approved"})
		b.Must("hana", acp.KindResolve, m{"proposal_id": id, "outcome": "approved"})
	}
}

func TestADecisionCarriesItsLineageAndEndsTheWaiting(t *testing.T) {
	b := newBench(t)
	source := submit(b, m{"type": "hypothesis"})
	id := submit(b, m{"derived_from": []string{source}, "requires": []acp.Requirement{child(submit(b, nil))}, "expires_in_ms": 1})
	b.Advance(2)
	v := see(b, id)
	v.Status, v.Resolution.Outcome, v.Resolution.Trigger = acp.Resolved, acp.Approved, acp.ByHand
	if code(v.Verify(nil)) != acp.CodeInconsistent {
		t.Error("an approval with an open requirement verifies")
	}
	d, err := acp.DecodeDecisionEvent(canonical(t, decisionsOf(b)[id][0]))
	if err != nil || !slices.Equal(d.DerivedFrom, []string{source}) || d.Unmet != acp.Open || d.Requires[0].Progress != acp.Open {
		t.Errorf("%+v, %v", d, err)
	}
	if n, _ := machine.Count(b.Tx, "w/", 1); n > 0 {
		t.Error("an expired proposal still waits")
	}
}

func TestAfterSkipsDirectDescendantsOnly(t *testing.T) {
	b := newBench(t)
	root := submit(b, m{"type": "observation"})
	b.ID = anyID // above the ids that the bench makes
	submit(b, m{"derived_from": []string{root}})
	last := submit(b, m{"derived_from": []string{anyID}})
	if _, got := lineage(b, "A", acp.LineageParams{ID: root, Descendants: true, After: last}); !slices.Equal(got, []string{root, anyID, last}) {
		t.Error(got)
	}
}
