package host_test

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/machine"
)

func TestTheVerdictOfAnExternalStewardHolds(t *testing.T) {
	w, id := room(t)
	p := w.person("p2")
	next := func(v steward.Verdict) host.Received {
		b := w.say(p, w.envelope(p, id, only("p1")), hello)
		b.Verdict = &v
		return b
	}
	_, err := w.submit(w.nodes[0], next(steward.Verdict{Action: steward.Block, PolicyID: "no-weather", Explain: "It is boring"}))
	if r := host.RefusalOf(err, ""); r == nil || r.Code != coalition.StewardBlocked || r.Detail.PolicyID != "no-weather" {
		t.Errorf("%v", err)
	}
	if _, code := w.send(next(steward.Verdict{Action: steward.Allow})); code != "" {
		t.Error(code)
	}
	w.refuses(steward.CodeBadAnswer, next(steward.Verdict{Action: steward.Block}))

	unfit := w.say(p, w.envelope(p, id, everybody), coalition.Observe{Source: "chat", Content: "Write to ada@example.org"})
	unfit.Verdict = &steward.Verdict{Action: steward.Allow}
	if _, code := w.send(unfit); code != coalition.StewardBlocked {
		t.Errorf("the core policies no longer hold: %q", code)
	}
}

// blanked is a redaction of what somebody says.
func blanked(paths ...string) *steward.Verdict {
	return &steward.Verdict{Action: steward.Redact, PolicyID: "no-weather", Redact: paths}
}

// answers checks the code that an action gets; what it has written stays.
func (w *world) answers(code, node string, kind, body any) {
	w.T.Helper()
	if _, err := w.Do(node, kind, body); codeOf(err) != code {
		w.T.Fatalf("%s: got %v, want %s", kind, err, code)
	}
}

// agree says that a voter's Steward redacts the only message that is held.
func (w *world) agree(voter string, paths ...string) {
	w.T.Helper()
	w.Must(voter, host.KindRedact, w.held(paths...))
}

func (w *world) held(paths ...string) host.Redact {
	w.T.Helper()
	all, err := w.read().Held(9)
	if err != nil || len(all) != 1 {
		w.T.Fatalf("%+v, %v", all, err)
	}
	return host.Redact{Coalition: all[0].Coalition, Participant: all[0].Participant, Node: all[0].Node, Digest: all[0].Message.Digest(), Redact: paths}
}

func TestAHeldMessageIsNotAskedAboutAgainAfterTimeIsSetBack(t *testing.T) {
	w, id := room(t)
	p := w.person("p2")
	b := w.say(p, w.envelope(p, id, everybody), hello)
	b.Verdict = blanked("payload.content")
	w.judges(host.CodeAwaitsStewards, w.nodes[0], b)
	w.held()
	if err := w.Hear(machine.Event{Type: clock.SetBackEvent, Data: clock.SetBack{From: w.Now + host.HeldFor, To: w.Now}}); err != nil {
		t.Fatal(err)
	}
	if left, err := w.read().Held(9); len(left) > 0 || err != nil {
		t.Errorf("%+v, %v", left, err)
	}
}

func TestOneNodeAloneRedactsNothing(t *testing.T) {
	w, id := room(t)
	p := w.person("p2")
	b := w.say(p, w.envelope(p, id, everybody), hello)
	const path, other = "payload.content", "payload.source"
	b.Verdict = blanked(path)
	size := mustHead(w, id).Size
	waits := func() {
		t.Helper()
		if w.judges(host.CodeAwaitsStewards, w.nodes[0], b); mustHead(w, id).Size != size {
			t.Fatal("the message counts already")
		}
	}
	waits()
	waits()
	w.agree(w.nodes[0], path)
	w.agree(w.nodes[1], other)
	w.Refused("not_authorized", w.node("observer"), host.KindRedact, w.held(path))
	w.Refused(steward.CodeBadAnswer, w.nodes[1], host.KindRedact, w.held("payload.elsewhere"))
	changed := w.held(path)
	changed.Digest = strings.Repeat("a", 64)
	w.Refused("not_found", w.nodes[2], host.KindRedact, changed)
	waits()
	w.agree(w.nodes[2], path)
	done, err := w.submit(w.nodes[0], b)
	if err != nil {
		t.Fatal(err)
	}
	for _, who := range []string{"p1", "p2"} {
		d, _, err := w.read().Event(id, who, done.Event)
		if err != nil || d.Form != coalition.FormProjection || string(d.Projection.Payload) != `{"source":"chat"}` {
			t.Errorf("%s gets %+v, %v", who, d, err)
		}
	}
	if left, err := w.read().Held(9); len(left) > 0 || err != nil {
		t.Errorf("%+v, %v", left, err)
	}
}

func TestAMessageIsHeldOnlyUntilItsNodeGivesItUp(t *testing.T) {
	w, id := room(t)
	p := w.person("p2")
	b := w.say(p, w.envelope(p, id, everybody), hello)
	held := func() int {
		all, err := w.read().Held(9)
		if err != nil {
			t.Fatal(err)
		}
		return len(all)
	}
	b.Verdict = blanked("payload.content")
	w.judges(host.CodeAwaitsStewards, w.nodes[0], b)
	b.Verdict = &steward.Verdict{Action: steward.Escalate, PolicyID: "no-weather"}
	w.judges("steward_blocked", w.nodes[1], b)
	if held() != 1 {
		t.Error("another node gives it up")
	}
	w.judges("steward_blocked", w.nodes[0], b)
	if held() != 0 {
		t.Error("it is still held")
	}
	b.Verdict = blanked("payload.content")
	w.judges(host.CodeAwaitsStewards, w.nodes[0], b)
	if w.Now += host.HeldFor; held() != 0 {
		t.Error("Stewards are asked about it for ever")
	}
	w.originate(id, coalition.TypeDissolve, map[string]any{"reason": "cancelled"}, nil)
	for key := range w.Tx {
		if strings.HasPrefix(key, "held/") {
			t.Error("it outlives its Coalition")
		}
	}
}

func TestWhatTheHostSaysIsRedactedByAQuorumToo(t *testing.T) {
	w, id := room(t)
	w.openNeed(id)
	wait, err := w.read().Pending(1)
	if err != nil {
		t.Fatal(err)
	}
	sig, err := w.voice(id).Sign(wait[0])
	if err != nil {
		t.Fatal(err)
	}
	b := host.Sign{Coalition: id, Event: wait[0].Envelope.EventID, Sig: sig, Verdict: blanked("payload.description")}
	w.answers(host.CodeAwaitsStewards, w.nodes[0], host.KindSign, b)
	w.agree(w.nodes[1], "payload.description")
	w.Must(w.nodes[0], host.KindSign, b)
	if d, _, err := w.read().Event(id, "p1", b.Event); err != nil || d.Form != coalition.FormProjection || strings.Contains(string(d.Projection.Payload), "description") {
		t.Errorf("%+v, %v", d, err)
	}
}

func TestAnExternalStewardJudgesTheHostToo(t *testing.T) {
	w, id := room(t)
	w.openNeed(id)
	wait, err := w.read().Pending(1)
	if err != nil {
		t.Fatal(err)
	}
	sig, err := w.voice(id).Sign(wait[0])
	if err != nil {
		t.Fatal(err)
	}
	var out host.Spoken
	decode(t, w.Must(w.nodes[0], host.KindSign, host.Sign{Coalition: id, Event: wait[0].Envelope.EventID, Sig: sig, Verdict: &steward.Verdict{Action: steward.Escalate, PolicyID: "ask-first"}}), &out)
	if out.Refused == nil || out.Refused.Code != coalition.StewardBlocked || out.Refused.Detail.PolicyID != "ask-first" {
		t.Errorf("%+v", out)
	}
}

func TestAStewardIsToldWhoAgreedToBeAddressed(t *testing.T) {
	w, id := room(t)
	p := w.person("p1")
	m, err := p.agent.Sign(w.envelope(p, id, only("p2", "p3")), hello)
	if err != nil {
		t.Fatal(err)
	}
	q, err := w.read().Question(m)
	if err != nil || q.EventID != m.EventID || q.Message.From != "p1" || len(q.Message.Consented) != 1 || q.Message.Consented[0] != "p2" {
		t.Errorf("%+v, %v", q, err)
	}
}

// judges submits an envelope over a node, and it is refused with this code.
func (w *world) judges(code, node string, b host.Received) {
	w.T.Helper()
	if _, err := w.submit(node, b); codeOf(err) != code {
		w.T.Errorf("got %v, want %s", err, code)
	}
}
