package acp_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// secrets is a bench where agents are cleared up to 1, A up to 2, and the
// levels have names. The texts that nobody below a level may see hold "hush".
func secrets(t *testing.T) *machinetest.Bench {
	b := newBench(t)
	b.Must("op", acp.KindConfigure, m{"levels": []string{"public", "internal", "secret"}, "clearances": []m{
		{"kind": "agent", "level": 1}, {"principal": "A", "level": 2}, {"principal": "C", "level": 0}, {"principal": "author", "level": 0},
	}})
	return b
}

func classified(b *machinetest.Bench, level int, more m) string {
	body := m{"payload": m{"plan": "hush"}, "classification": level}
	for k, v := range more {
		body[k] = v
	}
	return submit(b, body)
}

// sees fails the test unless a reader learns what is secret about a proposal
// exactly if he may, by query, by event and by what he is asked.
func sees(b *machinetest.Bench, id string, readers map[string]bool) {
	b.T.Helper()
	for reader, want := range readers {
		var raw json.RawMessage
		if err := b.Query(acp.QueryGet, reader, acp.GetParams{ProposalID: id}, &raw); err != nil {
			b.T.Fatal(err)
		}
		var v acp.View
		decode(b.T, raw, &v)
		if got := strings.Contains(string(raw), "hush"); got != want || v.Withheld == want {
			b.T.Errorf("%s reads %v, want %v: %s", reader, got, want, raw)
		}
		if _, err := acp.DecodeProposal(raw); err != nil {
			b.T.Errorf("what %s reads is no proposal: %v", reader, err)
		}
		if may, err := b.Machine.MayRead(b.Tx, b.Ctx(), reader, id); err != nil || may != want {
			b.T.Errorf("%s may read its events: %v, %v", reader, may, err)
		}
		asks, err := b.Machine.Asks(b.Tx, b.Ctx(), reader)
		if err != nil {
			b.T.Fatal(err)
		}
		var found acp.Page
		inPayload := strings.Contains(string(raw), `"plan":"hush"`) // notes are not searched
		if err := b.Query(acp.QueryList, reader, acp.ListParams{Newest: true, Text: id + " hush"}, &found); err != nil || (len(found.Proposals) == 1) != inPayload {
			b.T.Errorf("%s finds %+v, %v", reader, found, err)
		}
		if text := string(canonical(b.T, asks)); !want && strings.Contains(text, "hush") {
			b.T.Errorf("%s is asked %s", reader, text)
		}
	}
	var raw json.RawMessage
	if err := b.Query(acp.QueryList, "stranger", acp.ListParams{}, &raw); err != nil || !strings.Contains(string(raw), id) || strings.Contains(string(raw), "hush") {
		b.T.Errorf("the list says %s, %v", raw, err)
	}
	for _, e := range b.Events {
		if text := string(canonical(b.T, e.Data)); e.Subject == id && !e.Restricted {
			b.T.Errorf("everybody reads %s: %s", e.Type, text)
		}
	}
}

func TestAClassifiedProposalIsReadWithTheClearanceOnly(t *testing.T) {
	b := secrets(t)
	id := classified(b, 2, m{"quorum": 3})
	b.Must("A", acp.KindRespond, m{"proposal_id": id, "response_type": "endorse", "confidence": 1, "reason": "hush"})
	sees(b, id, map[string]bool{"A": true, "author": true, "B": false, "C": false, "hana": false, "op": false, "outsider": false, "nobody": false})
	id = classified(b, 1, nil)
	sees(b, id, map[string]bool{"A": true, "author": true, "B": true, "outsider": true, "C": false, "hana": false})
	var v acp.View
	if err := b.Query(acp.QueryGet, "hana", m{"proposal_id": id}, &v); err != nil || v.Classification != 1 || v.Level != "internal" || v.PayloadHash == "" {
		t.Errorf("%+v, %v", v, err)
	}
	if err := b.Query(acp.QueryGet, "hana", m{"proposal_id": classified(b, 2, nil)}, &v); err != nil || v.Level != "secret" {
		t.Errorf("%+v, %v", v, err)
	}
	if may, err := b.Machine.MayRead(b.Tx, b.Ctx(), "A", anyID); may || err != nil {
		t.Errorf("events of no proposal: %v, %v", may, err)
	}
}

func TestWhatIsNotClassifiedIsForEverybody(t *testing.T) {
	b := newBench(t)
	id := submit(b, m{"payload": m{"plan": "hush"}, "quorum": 1})
	b.Must("A", acp.KindRespond, m{"proposal_id": id, "response_type": "endorse", "confidence": 1, "reason": "hush"})
	for _, e := range b.Events {
		if e.Restricted {
			t.Errorf("%s is restricted", e.Type)
		}
	}
	for _, reader := range []string{"outsider", "stranger", "nobody"} {
		var v acp.View
		if err := b.Query(acp.QueryGet, reader, m{"proposal_id": id}, &v); err != nil || v.Withheld || string(v.Payload) != `{"plan":"hush"}` || *v.Responses[0].Reason != "hush" {
			t.Errorf("%s reads %+v, %v", reader, v, err)
		}
		if may, err := b.Machine.MayRead(b.Tx, b.Ctx(), reader, id); err != nil || !may {
			t.Errorf("%s may read its events: %v, %v", reader, may, err)
		}
	}
}

func TestRespondingNeedsTheClearance(t *testing.T) {
	b := secrets(t)
	id := classified(b, 2, nil)
	if e := b.Events[len(b.Events)-1]; e.Type != "acp.submitted" || !slices.Equal(e.To, []string{"A", "author"}) {
		t.Errorf("%s is for %v", e.Type, e.To)
	}
	if got := asksOf(b, "A"); len(got) != 1 {
		t.Errorf("A is asked %v", got)
	}
	if got := asksOf(b, "B"); len(got) != 0 {
		t.Errorf("B is asked %v", got)
	}
	b.Refused(acp.CodeNoClearance, "B", acp.KindRespond, m{"proposal_id": id, "response_type": "endorse", "confidence": 1})
	b.Must("op", acp.KindConfigure, m{"clearances": []m{{"principal": "B", "level": 2}}})
	respond(b, "B", id, "endorse", 1)
}

func TestWhoHasRespondedOrResolvedKeepsReading(t *testing.T) {
	b := secrets(t)
	id := classified(b, 2, nil)
	b.Must("A", acp.KindRespond, m{"proposal_id": id, "response_type": "endorse", "confidence": 1, "reason": "hush"})
	b.Must("op", acp.KindConfigure, m{"clearances": []m{{"principal": "A"}}}) // now an agent like others
	sees(b, id, map[string]bool{"A": true, "B": false, "hana": false, "hugo": false})

	b.Must("author", acp.KindEscalate, m{"proposal_id": id, "note": "hush"})
	sees(b, id, map[string]bool{"A": true, "B": false, "hana": true, "hugo": true, "stranger": false, "op": false})
	b.Must("hana", acp.KindResolve, m{"proposal_id": id, "outcome": "approved", "note": "hush"})
	delete(b.World.Grants, "hana")
	delete(b.World.Grants, "hugo")
	sees(b, id, map[string]bool{"A": true, "author": true, "B": false, "hana": true, "hugo": false})
}

func TestNobodyEscalatesWhatHeMayNotRead(t *testing.T) {
	b := secrets(t)
	id := classified(b, 2, nil)
	b.Refused(acp.CodeNoClearance, "hana", acp.KindEscalate, m{"proposal_id": id}) // who could then read it
	b.Refused(machine.CodeNoGrant, "outsider", acp.KindEscalate, m{"proposal_id": id})
	b.Must("A", acp.KindEscalate, m{"proposal_id": id})
	id = classified(b, 2, nil)
	b.Must("op", acp.KindEscalate, m{"proposal_id": id}) // who does not read it for that
	sees(b, id, map[string]bool{"op": false, "hana": true})
}

func TestNotesAreWithheldToo(t *testing.T) {
	b := secrets(t)
	id := submit(b, m{"classification": 1})
	b.Must("author", acp.KindEscalate, m{"proposal_id": id, "note": "hush"})
	sees(b, id, map[string]bool{"B": true, "hana": true, "C": false, "stranger": false})
	id = submit(b, m{"classification": 1})
	b.Must("author", acp.KindEscalate, m{"proposal_id": id})
	b.Must("hana", acp.KindResolve, m{"proposal_id": id, "outcome": "approved", "note": "hush"})
	sees(b, id, map[string]bool{"B": true, "hana": true, "C": false, "stranger": false})
}

func TestAUnanimousQuorumIsOfThoseWhoAreCleared(t *testing.T) {
	b := secrets(t)
	id := submit(b, m{"classification": 1, "quorum_policy": m{"type": "unanimous"}})
	respond(b, "A", id, "endorse", 1)
	if r := respond(b, "B", id, "endorse", 1); r.Status != acp.Resolved {
		t.Errorf("%+v", r)
	}
}

func TestAPrincipalsOwnClearanceBeatsThatOfItsKind(t *testing.T) {
	b := newBench(t)
	read := func(reader string, level int) bool {
		t.Helper()
		may, err := b.Machine.MayRead(b.Tx, b.Ctx(), reader, classified(b, level, nil))
		if err != nil {
			t.Fatal(err)
		}
		return may
	}
	if read("A", 1) {
		t.Error("A reads it though nobody has a clearance")
	}
	b.Must("op", acp.KindConfigure, m{"clearances": []m{{"kind": "agent", "level": 2}, {"kind": "human", "level": 1}, {"principal": "A", "level": 1}, {"principal": "hana", "level": 3}}})
	for reader, most := range map[string]int{"A": 1, "B": 2, "hugo": 1, "hana": 3, "op": 0, "nobody": 0} {
		if !read(reader, most) || read(reader, most+1) {
			t.Errorf("%s does not read up to %d", reader, most)
		}
	}
	var c acp.Config
	decode(t, b.Must("op", acp.KindConfigure, m{"clearances": []m{{"principal": "A"}, {"kind": "human"}, {"principal": "B"}}}), &c)
	if len(c.Clearances) != 2 || c.Clearances[0].Principal != "hana" || *c.Clearances[0].Level != 3 || c.Clearances[1].Kind != machine.Agent {
		t.Errorf("left are %+v", c.Clearances)
	}
	if !read("A", 2) || read("hugo", 1) {
		t.Error("a clearance that was taken back still counts")
	}
}

func TestClassificationsAreNamedLevels(t *testing.T) {
	b := secrets(t)
	b.Refused(machine.CodeOutOfRange, "author", acp.KindSubmit, m{"type": "proposal", "domain": "d", "payload": m{}, "quorum": 1, "classification": 3})
	b.Must("op", acp.KindConfigure, m{"levels": []string{}})
	classified(b, 3, nil)
}

func TestClearancesAreBounded(t *testing.T) {
	b := newBench(t)
	id := 0
	hundred := func() (out []m) {
		for range 100 {
			id++
			out = append(out, m{"principal": "p" + string(canonical(t, id)), "level": 1})
		}
		return out
	}
	for range acp.MaxClearances / 100 {
		b.Must("op", acp.KindConfigure, m{"clearances": hundred()})
	}
	b.Must("op", acp.KindConfigure, m{"clearances": []m{{"principal": "p1", "level": 2}}})
	b.Refused(machine.CodeOutOfRange, "op", acp.KindConfigure, m{"clearances": hundred()[:1]})
}
