package host_test

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

var hello = coalition.Observe{Source: "chat", Content: "It rains"}

// room is a Coalition of p1, who decides, and p2; p3 is invited. The store does
// not fail before it stands.
func room(t testing.TB) (*world, string) {
	w := newWorld(t)
	w.Sound = true
	w.found()
	id := w.open(charter("p1"), "p1", "p2", "p3")
	w.seat(id, "p1", "p2")
	w.Sound = false
	return w, id
}

// changed lists the keys in which two states differ.
func changed(a, b machinetest.Mem) (keys []string) {
	for k := range a {
		if !bytes.Equal(a[k], b[k]) {
			keys = append(keys, k)
		}
	}
	for k := range b {
		if a[k] == nil {
			keys = append(keys, k)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

func TestARefusedEnvelopeLeavesNothingButItsCost(t *testing.T) {
	w, id := room(t)
	for what, body := range map[string]any{
		"not_authorized": coalition.Ripple{Change: "x", Invalidates: []string{"01KE00000000000000000TASK1"}},
		"steward":        coalition.Observe{Source: "chat", Content: "Call me on +49 170 1234567"},
	} {
		before := maps.Clone(w.Tx)
		p := w.person("p2")
		if _, code := w.send(w.say(p, w.envelope(p, id, everybody), body)); code == "" {
			t.Fatalf("%s: accepted", what)
		}
		if got := changed(before, w.Tx); !slices.Equal(got, []string{"seat/" + id + "/p2"}) {
			t.Errorf("%s: changed %q", what, got)
		}
	}
}

func TestWhatSomebodyHasNotSignedCostsHimNothing(t *testing.T) {
	w, id := room(t)
	p := w.person("p2")
	e := w.say(p, w.envelope(p, id, everybody), hello).Envelope
	for want, change := range map[string]func(_, payload map[string]any){
		"bad_signature":  func(_, payload map[string]any) { payload["content"] = "It snows" },
		"schema_invalid": func(_, payload map[string]any) { payload["more"] = 1 },
	} {
		w.refuses(want, w.parcel(p, id, edit(t, e, change)))
	}
}

func TestAnAnswerNamesAnEventThatItsSenderSees(t *testing.T) {
	w, id := room(t)
	hidden, seen := w.must(id, "p1", hello, coalition.Scope{Audience: coalition.Self}), w.must(id, "p1", hello)
	say := coalition.Say{To: "p1", Text: "Then we need a roof", Intent: "answer", Re: seen.Event}
	w.must(id, "p2", say)
	for _, re := range []string{hidden.Event, "01KE00000000000000000EVT09"} {
		say.Re = re
		w.refused(coalition.NotAuthorized, id, "p2", say)
	}
}

func TestWhoSendsTooMuchIsToldWhenToGoOn(t *testing.T) {
	w, id := room(t)
	w.Sound = true
	p := w.person("p2")
	first := w.say(p, w.envelope(p, id, everybody), hello)
	w.send(first)
	wrong := coalition.Offer{OfferID: "o", Target: coalition.Target{Kind: "task", ID: "01KE00000000000000000TASK1"}, Capacity: 1, Cost: coalition.Cost{Effort: "low"}, ValidUntil: "2026-11-09T00:00:00Z"}
	next := func() host.Received { return w.say(p, w.envelope(p, id, everybody), wrong) }
	b := next()
	w.change(id, "p2", func(seat *host.Seat) { seat.Spend(machine.PrincipalQuota.Actions-20, w.Now) })
	n := 0
	for ; n < 20; n++ {
		b = next()
		if _, code := w.send(b); code == coalition.RateLimited {
			break
		} else if code == "" {
			t.Fatal("accepted")
		}
	}
	if n < 10 || n > 19 {
		t.Errorf("limited after %d more refused envelopes", n)
	}
	if _, err := w.check(b); codeOf(err) != "rate_limited" {
		t.Errorf("the door does not see the limit: %v", err)
	}
	if done, code := w.send(first); code != "" || done.Seq == 0 {
		t.Errorf("a repeated envelope gets %q", code)
	}
	_, err := w.submit(w.nodes[0], b)
	r := host.RefusalOf(err, b.Envelope.EventID)
	if r == nil || r.Detail.RetryAfterMS == 0 || r.Detail.RetryAfterMS > 1000 {
		t.Fatalf("%+v", r)
	}
	w.Now += machine.Stamp(r.Detail.RetryAfterMS)
	if _, code := w.send(b); code == coalition.RateLimited {
		t.Error("still limited after the time that was told")
	}
}

func TestTheDoorAnswersWhatNoLaterStateWouldAnswerOtherwise(t *testing.T) {
	w, id := room(t)
	p := w.person("p2")
	b := w.say(p, w.envelope(p, id, everybody), hello)
	if done, err := w.check(b); done != nil || err != nil {
		t.Fatalf("a new envelope: %+v, %v", done, err)
	}
	first, _ := w.send(b)
	if done, err := w.check(b); err != nil || done == nil || *done != first {
		t.Errorf("a repeated envelope: %+v, %v", done, err)
	}
	next := w.say(p, w.envelope(p, id, everybody), hello).Envelope
	for want, change := range map[string]func(e, payload map[string]any){
		"sender_mismatch":    func(e, _ map[string]any) { e["on_behalf_of"] = "p1" },
		"duplicate_mismatch": func(e, _ map[string]any) { e["event_id"] = first.Event },
		"schema_invalid":     func(_, payload map[string]any) { payload["more"] = 1 },
		"bad_signature":      func(_, payload map[string]any) { payload["content"] = "It snows" },
	} {
		if _, err := w.check(w.parcel(p, id, edit(t, next, change))); codeOf(err) != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	stranger := w.person("p3")
	w.Must(w.nodes[0], host.KindRedeem, w.redeem(stranger, secret(t, "invitation of p3")))
	early := w.say(stranger, w.envelope(stranger, id, everybody), hello)
	if done, err := w.check(early); done != nil || err != nil {
		t.Errorf("whether somebody has joined only the log can tell: %+v, %v", done, err)
	}
	if _, code := w.send(early); code != coalition.UnknownParticipant {
		t.Errorf("got %q", code)
	}
	forged := w.parcel(stranger, id, edit(t, early.Envelope, func(_, payload map[string]any) { payload["content"] = "It snows" }))
	if _, err := w.check(forged); codeOf(err) != "unknown_participant" {
		t.Errorf("what no member has signed is ordered: %v", err)
	}
	if _, err := w.check(w.say(p, w.envelope(p, id, everybody), member)); codeOf(err) != "not_authorized" {
		t.Errorf("a second join is ordered: %v", err)
	}
}

func TestAnEnvelopeWithoutAProperIDIsAnsweredAllTheSame(t *testing.T) {
	w, id := room(t)
	p := w.person("p2")
	for _, name := range []string{"", "x", strings.Repeat("I", 26)} {
		b := w.parcel(p, id, edit(t, w.say(p, w.envelope(p, id, everybody), hello).Envelope, func(e, _ map[string]any) { e["event_id"] = name }))
		_, err := w.submit(w.nodes[0], b)
		r := host.RefusalOf(err, name)
		if r == nil || r.Code != coalition.SchemaInvalid {
			t.Fatalf("%q: %v", name, err)
		}
		answer, err := w.voice(id).Refusal("p2", id, b.Envelope.Digest(), w.Now, *r)
		if err != nil || len(answer.Body().(coalition.Refusal).Ref) != 26 {
			t.Errorf("%q: %s, %v", name, answer.Text(), err)
		}
	}
}

func TestAParticipantJoinsOnceByItsCardWithAnOwnerOfItsOwn(t *testing.T) {
	w, id := room(t)
	w.refused(coalition.NotAuthorized, id, "p2", member)
	p3 := w.person("p3")
	w.Must(w.nodes[0], host.KindRedeem, w.redeem(p3, secret(t, "invitation of p3")))
	own := p3.owner
	p3.owner = speaker(t, p3.key, "owner")
	w.refused(coalition.BadSignature, id, "p3", member)
	p3.owner = w.person("p1").owner
	w.refused(coalition.NotAuthorized, id, "p3", member)
	p3.owner = own
	stolen, err := own.SignJoin(id, "p1", member) // a proof for somebody else
	if err != nil {
		t.Fatal(err)
	}
	stolen.CardURL = p3.card
	for want, change := range map[coalition.Code]func(*coalition.Join){
		coalition.BadSignature:  func(*coalition.Join) {},
		coalition.NotAuthorized: func(j *coalition.Join) { j.CardURL = "https://other.example/card.json" },
	} {
		body := stolen
		change(&body)
		m, err := p3.agent.Sign(w.envelope(p3, id, everybody), body)
		if err != nil {
			t.Fatal(err)
		}
		if _, code := w.send(w.parcel(p3, id, m.Text())); code != want {
			t.Errorf("got %q, want %s", code, want)
		}
	}
	w.must(id, "p3", member)
	w.must(id, "p3", coalition.Leave{})
	w.refused(coalition.UnknownParticipant, id, "p3", hello)
	w.refused(coalition.NotAuthorized, id, "p3", member)
}

func TestTheStageIsAskedBeforeTheOwnersKey(t *testing.T) {
	w, id := room(t)
	w.originate(id, coalition.TypeDissolve, map[string]any{"reason": "cancelled"}, nil)
	p3 := w.person("p3")
	p3.owner = w.person("p1").owner
	seat := host.Seat{Coalition: id, Participant: "p3", CardURL: p3.card, Agent: p3.agent.Public().JWK(), AgentPrint: p3.agent.Public().Thumbprint()}
	if err := machine.Save(w.Tx, "seat/"+id+"/p3", seat); err != nil {
		t.Fatal(err)
	}
	w.refused(coalition.StageMismatch, id, "p3", member)
}

func TestExtIsForCoalitionsWithAPack(t *testing.T) {
	w, id := room(t)
	task := w.need(id, "A stall")
	offer := coalition.Offer{OfferID: "o1", Target: coalition.Target{Kind: "task", ID: task}, Capacity: 1, Cost: coalition.Cost{Effort: "low"}, ValidUntil: "2026-11-09T00:00:00Z", Ext: []byte(`{}`)}
	w.refused(coalition.SchemaInvalid, id, "p2", offer)
	about := need("A stall")
	about["ext"] = map[string]any{}
	w.Refused("schema_invalid", opener, host.KindOriginate, host.Originate{Coalition: id, Type: coalition.TypeNeed, Payload: canon.MustMarshal(about)})
	packed := charter("p1")
	packed["pack"] = map[string]any{"name": "fair", "version": "1.0.0"}
	w.Refused("not_authorized", opener, host.KindCreate, host.Create{Charter: canon.MustMarshal(packed)}) // not installed
	w.Version = feature.Packs - 1
	w.Refused("pack_violation", opener, host.KindCreate, host.Create{Charter: canon.MustMarshal(packed)})
}

func TestOnlyTheOwnersKeyConsents(t *testing.T) {
	w, id := room(t)
	p := w.person("p1")
	own := p.owner
	p.owner = speaker(t, p.key, "owner")
	w.refused(coalition.BadSignature, id, "p1", w.consent(id, coalition.SubjectCharter, id, 1))
	p.owner = w.person("p2").owner
	w.refused(coalition.BadSignature, id, "p1", w.consent(id, coalition.SubjectCharter, id, 1))
	p.owner = own
	w.refused(coalition.NotAuthorized, id, "p1", w.consent(id, coalition.SubjectCharter, id, 1)) // the second answer
}

func TestOnlyWhoAcceptedTheCharterIsAddressed(t *testing.T) {
	w, id := room(t)
	w.Must(w.nodes[0], host.KindRedeem, w.redeem(w.person("p3"), secret(t, "invitation of p3")))
	w.must(id, "p3", member)
	w.refused(coalition.StewardBlocked, id, "p1", hello, only("p3"))
	w.must(id, "p1", hello, only("p2"))
}

func TestNobodyButTheHostSeesWhatTheStewardRedacts(t *testing.T) {
	w, id := room(t)
	defer host.Judge(steward.Policy{
		ID: "no-weather", AppliesTo: []coalition.Type{coalition.TypeObserve}, Then: steward.Redact,
		When: func(*steward.Message) steward.Match {
			return steward.Match{Holds: true, Paths: []string{"payload.content"}}
		},
	})()
	done := w.must(id, "p2", hello)
	for who, want := range map[string]coalition.Form{"p1": coalition.FormProjection, "p2": coalition.FormProjection, "host": coalition.FormOriginal} {
		d, _, err := w.read().Event(id, who, done.Event)
		if err != nil || d.Form != want || d.Projection != nil && string(d.Projection.Payload) != `{"source":"chat"}` {
			t.Errorf("%s gets %s: %+v, %v", who, d.Form, d.Projection, err)
		}
	}
	if m := w.originate(id, coalition.TypeNeed, need("A roof"), nil, done.Event); m.Scope.Audience != coalition.HostOnly {
		t.Errorf("what derives from it is seen by %+v", m.Scope)
	}
}

// Every node works on every message, and every reader goes through its lists.
func TestAMessageIsBounded(t *testing.T) {
	w, id := room(t)
	many := func(n int, text string) (out []string) {
		for i := range n {
			out = append(out, fmt.Sprint(text, i))
		}
		return out
	}
	redacted := func(n int) coalition.Scope {
		return coalition.Scope{Audience: coalition.Everybody, Redact: many(n, "payload.x")}
	}
	w.must(id, "p1", hello, redacted(host.MaxRedact))
	w.refused(coalition.SchemaInvalid, id, "p1", hello, redacted(host.MaxRedact+1))
	w.refused(coalition.SchemaInvalid, id, "p1", hello, only(many(host.MaxAddressed+1, "p")...))
	wide := redacted(host.MaxRedact + 1)
	w.Refused("schema_invalid", opener, host.KindOriginate, host.Originate{Coalition: id, Type: coalition.TypeNeed, Scope: &wide,
		Payload: []byte(`{"description":"x","requirements":[],"window":{"start":"2026-11-04T00:00:00Z","end":"2026-11-05T00:00:00Z"}}`)})
	w.refused(coalition.SchemaInvalid, id, "p1", coalition.Observe{Source: "chat", Content: strings.Repeat("x", host.MaxEnvelope)})
}

func TestARefusedEnvelopeCostsItsSenderOnce(t *testing.T) {
	w, id := room(t)
	p := w.person("p1")
	b := w.say(p, w.envelope(p, id, everybody), coalition.Ripple{Change: "x", Invalidates: []string{id}}) // no such task
	used := func() machine.Usage {
		seat, err := w.read().Seat(id, "p1")
		if err != nil {
			t.Fatal(err)
		}
		return seat.Used
	}
	if _, code := w.send(b); code == "" {
		t.Fatal("it is accepted")
	}
	once := used()
	if _, code := w.send(b); code == "" || used() != once {
		t.Errorf("%q, and it costs again: %+v, %+v", code, once, used())
	}
}

func TestARippleThatComesTooSoonCostsItsSenderToo(t *testing.T) {
	w, id := room(t)
	task := w.need(id, "A stall")
	p := w.person("p1")
	send := func() (*coalition.Refusal, machine.Usage) {
		w.originate(id, coalition.TypePropose, map[string]any{
			"decision_deadline": "2026-12-04T00:00:00Z", "plans": []any{map[string]any{"assignments": []any{map[string]any{"task_id": task, "assignee": "p2"}}}},
		}, nil)
		_, err := w.submit(w.nodes[0], w.say(p, w.envelope(p, id, everybody), coalition.Ripple{Change: "It rains", Invalidates: []string{task}}))
		seat, failed := w.read().Seat(id, "p1")
		if failed != nil {
			t.Fatal(failed)
		}
		return host.RefusalOf(err, ""), seat.Used
	}
	for range lifecycle.FreeRipples {
		if no, _ := send(); no != nil {
			t.Fatalf("%+v", no)
		}
	}
	before, err := w.read().Seat(id, "p1")
	if err != nil {
		t.Fatal(err)
	}
	if no, used := send(); no == nil || no.Code != coalition.RateLimited || no.Detail.RetryAfterMS != lifecycle.RippleRest || used == before.Used {
		t.Errorf("%+v, %+v after %+v", no, used, before.Used)
	}
}

// What one action holds comes to the same as one action each.
func TestEnvelopesOfOneActionAreJudgedEachByItself(t *testing.T) {
	w, id := room(t)
	w.Sound = true
	p1, p2 := w.person("p1"), w.person("p2")
	good := w.say(p2, w.envelope(p2, id, everybody), hello)
	unsigned := w.parcel(p2, id, edit(t, w.say(p2, w.envelope(p2, id, everybody), hello).Envelope, func(_, payload map[string]any) { payload["content"] = "It snows" }))
	all := []host.Received{
		good,
		w.say(p2, w.envelope(p2, id, everybody), coalition.Ripple{Change: "x", Invalidates: []string{id}}), // no such task
		unsigned,
		w.say(p1, w.envelope(p1, id, everybody), hello),
		good,
		w.say(p2, w.envelope(p2, id, everybody), coalition.Leave{}),
		w.say(p2, w.envelope(p2, id, everybody), hello), // by nobody's member
		w.say(p1, w.envelope(p1, id, everybody), hello),
	}
	before, seq := maps.Clone(w.Tx), w.Seq
	var single []host.Judged
	for _, b := range all {
		w.Seq = seq
		var out host.Submitted
		decode(t, w.Must(w.nodes[0], host.KindSubmit, host.Submit{Envelopes: []host.Received{b}}), &out)
		single = append(single, out.Answers...)
	}
	alone := w.Tx
	w.Tx, w.Seq = before, seq
	var out host.Submitted
	decode(t, w.Must(w.nodes[0], host.KindSubmit, host.Submit{Envelopes: all}), &out)
	if got := changed(alone, w.Tx); len(got) > 0 {
		t.Errorf("together they lead to another state: %q", got)
	}
	if !reflect.DeepEqual(out.Answers, single) {
		t.Errorf("together they get %+v, alone %+v", out.Answers, single)
	}
	var codes []string
	for _, j := range out.Answers {
		if j.Refused == nil {
			codes = append(codes, fmt.Sprint(j.Seq))
		} else {
			codes = append(codes, j.Refused.Code)
		}
	}
	first := single[0].Seq
	want := fmt.Sprintf("[%d not_authorized bad_signature %d %d %d unknown_participant %d]", first, first+1, first, first+2, first+3)
	if got := fmt.Sprint(codes); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
