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
	if more := reads() - before; more > 4 { // one of them is of the settings of its author's operator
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
	b.Must("op", acp.KindConfigure, m{"grace_ms": 1}) // leaves the party as it is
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
	if e := b.Events[len(b.Events)-1]; e.Ends != "author" {
		t.Errorf("it still counts against its author: %+v", e)
	}
	if n, _ := machine.Count(b.Tx, "w/", 1); n > 0 || v.Note != "" {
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

func TestAProposalIsNotTakenForARoundWithItsID(t *testing.T) {
	b := newBench(t)
	for advice, r := range map[string]acp.Requirement{"open the round": {Protocol: acp.Agora, ID: submit(b, nil)}, "submit the children": child(anyID)} {
		_, err := b.Do("author", acp.KindSubmit, requiring(r))
		if refusal, ok := machine.IsRefusal(err); !ok || !strings.HasPrefix(refusal.Fix, advice) {
			t.Errorf("%+v: %v", r, err)
		}
	}
	must(t, b.Hear(opening(acp.Agora, anyID)))
	b.ID = anyID
	endorsed(b, acp.Requirement{Protocol: acp.Agora, ID: anyID})
	if err := b.Hear(machine.Event{Type: "agora.resolved", Subject: anyID, Data: m{"outcome": "approved", "status": 1}}); code(err) != machine.CodeMalformed {
		t.Errorf("an unreadable end: %v", err)
	}
}

func TestNoMoreIsWithheldThanTheLinksOfAClassifiedProposal(t *testing.T) {
	b := newBench(t)
	secret := submit(b, m{"type": "observation", "classification": 1})
	if see(b, secret).Decisions[0].ActionID != secret {
		t.Error("a decision that required nothing does not name its action")
	}
	id := submit(b, m{"quorum": 1, "derived_from": []string{secret}}) // its author needs no clearance
	if r := respond(b, "A", id, "endorse", 1); len(r.Decision.DerivedFrom) != 1 {
		t.Errorf("%+v", r.Decision)
	}
}

func TestAPartyOfOneDomainIsNotResponsibleBelowIt(t *testing.T) {
	b := newBench(t)
	b.Grant("author", "d.sub", "1", "1")
	b.Must("op", acp.KindConfigure, m{"responsible": []acp.Party{{Name: "sre", Domain: "d", Humans: []string{"hana"}}}})
	if b.Must("op", acp.KindConfigure, m{}); len(b.Events) != 1 {
		t.Errorf("reading the configuration is announced: %+v", b.Events)
	}
	if v := see(b, submit(b, m{"domain": "d.sub", "escalate_policy": "p"})); v.Escalation.Responsible != "" || !strings.Contains(v.Note, "no human but") {
		t.Errorf("%+v, %+v", v.Escalation, v.Waiting)
	}
}

func TestLinksOfAnotherShapeInADecisionEventAreIgnored(t *testing.T) {
	b := newBench(t)
	text := canonical(t, see(b, submit(b, m{"type": "observation"})).Decisions[0])
	for _, list := range []string{`[]`, `["a",1]`} {
		if d, err := acp.DecodeDecisionEvent(fmt.Appendf(nil, `{"derived_from":%s,%s`, list, text[1:])); err != nil || d.DerivedFrom != nil {
			t.Errorf("%s: %q, %v", list, d.DerivedFrom, err)
		}
	}
}

func TestAnOpenRequirementExpiresAProposalByTimeoutOnly(t *testing.T) {
	b := newBench(t)
	id := submit(b, m{"quorum": 1, "requires": []acp.Requirement{child(submit(b, nil))}, "expires_in_ms": 1})
	respond(b, "A", id, "endorse", 1)
	b.Advance(2)
	v := see(b, id)
	must(t, v.Verify(nil))
	if v.Resolution.Trigger = acp.ByQuorum; code(v.Verify(nil)) != acp.CodeInconsistent {
		t.Error("an expiry by quorum verifies")
	}
	if (&acp.State{Status: v.Status, ExpiresAt: v.ExpiresAt}).Late(acp.At(b.Now)) {
		t.Error("it is still late")
	}
}

func numberedID(n int) string { return fmt.Sprintf("%026d", n) }

func TestAWorkspaceRefusesLinksAndEndingsBeyondItsBounds(t *testing.T) {
	var w acp.Workspace
	must(t, w.Submit(proposal(anyID, 1), start))
	n, long := 0, strings.Repeat("1", 4096)
	linking := func(responsible string, sources []string, requires ...acp.Requirement) error {
		n++
		in := proposal(numberedID(n), 1)
		in.Responsible, in.DerivedFrom, in.Requires = responsible, sources, requires
		return w.Submit(in, start)
	}
	answering := func(answer string) error {
		return linking("", nil, acp.Requirement{Protocol: acp.Deliberatic, ID: "r", Answer: []byte(answer)})
	}
	errOf := func(_ any, err error) error { return err }
	for i, c := range []struct {
		want string
		err  error
	}{
		{acp.CodeInvalidRequirement, w.Opened(acp.ACP, "r", "A")},
		{acp.CodeInvalidRequirement, w.Opened(acp.Agora, "", "A")},
		{acp.CodeInvalidRequirement, w.Opened(acp.Deliberatic, "r", long)},
		{"", w.Opened(acp.Deliberatic, "r", long[1:])},
		{machine.CodeAlreadyExists, w.Opened(acp.Deliberatic, "r", "B")},
		{"", linking(long, slices.Repeat([]string{anyID}, 16))},
		{acp.CodeInvalidObject, linking(long+"1", nil)},
		{machine.CodeOutOfRange, linking("", slices.Repeat([]string{anyID}, 17))},
		{machine.CodeOutOfRange, linking("", nil, make([]acp.Requirement, 17)...)},
		{machine.CodeNotFound, linking("", []string{"r"})},
		{"", answering(`"` + long[:1022] + `"`)},
		{acp.CodeInvalidRequirement, answering(`"` + long[:1023] + `"`)},
		{acp.CodeInvalidRequirement, answering("1,2")},
		{machine.CodeNotFound, w.Ended(acp.Agora, "r", acp.Ending{Outcome: "approved"}, start)},
		{acp.CodeInvalidOutcome, w.Ended(acp.Deliberatic, "r", acp.Ending{}, start)},
		{acp.CodeInvalidOutcome, w.Ended(acp.Deliberatic, "r", acp.Ending{Outcome: long, DocumentSHA256: "1"}, start)},
		{"", w.Ended(acp.Deliberatic, "r", acp.Ending{Outcome: long}, start)},
		{machine.CodeNotFound, errOf(w.Lineage(acp.LineageParams{Protocol: acp.Agora, ID: anyID}))},
		{machine.CodeOutOfRange, errOf(w.Lineage(acp.LineageParams{ID: anyID, Limit: -1}))},
		{machine.CodeNotFound, errOf(w.Responses("r"))},
	} {
		if code(c.err) != c.want {
			t.Errorf("step %d: %v, want %q", i, c.err, c.want)
		}
	}
}

func TestWhatOnlyDerivesFromAProposalIsListedButNotDecidedWithIt(t *testing.T) {
	var w acp.Workspace
	must(t, w.Submit(proposal(anyID, 1), start))
	for n := range 3 {
		in := proposal(numberedID(n), 1)
		in.DerivedFrom, in.ExpiresAt = []string{anyID}, new(acp.At(start.Stamp()+machine.Stamp(1+9*n)))
		must(t, w.Submit(in, start))
	}
	if l, err := w.Lineage(acp.LineageParams{ID: anyID, Descendants: true, After: numberedID(0), Limit: 1}); !l.Truncated || l.Nodes[1].ID != numberedID(1) {
		t.Errorf("%+v, %v", l, err)
	}
	later := acp.At(start.Stamp() + 2)
	must(t, w.Respond(anyID, response("A", acp.Endorse, "1"), later))
	if swept, err := w.Sweep(later); !slices.Equal(swept, []string{numberedID(0)}) || w.Decisions("unknown") != nil {
		t.Error(swept, err)
	}
}

func TestAWorkspaceSharesNoLinkOrReasonWithItsCaller(t *testing.T) {
	var w acp.Workspace
	in, r := proposal(anyID, 1), response("A", acp.Endorse, "1")
	in.DerivedFrom, in.Requires, r.Reason = []string{numberedID(0)}, []acp.Requirement{{Protocol: acp.Deliberatic, ID: "r", Answer: []byte("1")}}, new("why")
	sent := set(t, r)
	must(t, w.Opened(acp.Deliberatic, "r", "A"))
	must(t, w.Submit(proposal(numberedID(0), 1), start))
	must(t, w.Submit(in, start))
	must(t, w.Merge(anyID, sent, start))
	must(t, w.Escalate(anyID, "A", "", start))
	shown := func() string {
		l, err := w.Lineage(acp.LineageParams{ID: anyID})
		must(t, err)
		p, d := mustProposal(t, &w, anyID), w.Decisions(anyID)[0]
		text := canonical(t, []any{l, p, d, sent})
		in.Requires[0].Answer[0], l.Nodes[0].Requires[0].Answer[0], d.Requires[0].Answer[0] = '2', '3', '4'
		*p.Responses[0].Reason, *sent.Responses()[0].Reason, d.DerivedFrom[0], d.Requires[0].ID = "x", "x", "x", "x"
		return string(text)
	}
	if before, after := shown(), shown(); before != after {
		t.Errorf("now\n%s\nbefore\n%s", after, before)
	}
}
