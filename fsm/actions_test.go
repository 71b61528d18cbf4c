package fsm_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

func TestOnlyAuthenticActionsOfThoseWhoMaySendThemAreApplied(t *testing.T) {
	r := newRig(t)
	ann, far := r.book["ann"], keyOf("far")
	ann.old = keyOf("old")
	r.book["ann"] = ann
	by := func(signer, actor, kind string) []byte {
		return r.sign(keyOf(signer), cluster, r.id(r.now), actor, kind, none{})
	}
	for _, c := range []struct {
		what, code string
		action     []byte
	}{
		{"another number than was signed", machine.CodeBadSignature, bytes.Replace(r.add(1), []byte(`"n":1`), []byte(`"n":2`), 1)},
		{"somebody else's key", machine.CodeBadSignature, by("bob", "ann", "a.judge")},
		{"a key that was rotated away", machine.CodeRevoked, by("old", "ann", "a.judge")},
		{"a revoked agent", machine.CodeRevoked, r.action("gone", "a.add", add{N: 1})},
		{"somebody unknown", machine.CodeBadSignature, r.action("eve", "a.add", add{N: 1})},
		{"no action", machine.CodeMalformed, []byte(`{"a":1}`)},
		{"a kind that there is not", machine.CodeUnknownKind, r.action("ann", "a.multiply", none{})},
		{"an agent where a human is wanted", machine.CodeNotAuthorized, r.action("ann", "a.judge", none{})},
		{"an agent where a node is wanted", machine.CodeNotAuthorized, r.action("ann", "a.knock", none{})},
		{"a member where an agent is wanted", machine.CodeNotAuthorized, by("node", nodeID("node"), "a.add")},
		{"a stranger where a member is wanted", machine.CodeUnknownActor, by("far", nodeID("far"), "a.add")},
		{"a stranger's id under another key", machine.CodeBadSignature, by("node", far.Public().PeerID(), "a.knock")},
	} {
		out := r.apply(c.action)
		if code := codesOf(out)[0]; code != c.code {
			t.Errorf("%s: %q, want %q (%v)", c.what, code, c.code, out.Answers[0].Refusal)
		}
		if a := out.Answers[0]; a.ActionID == "" && c.code != machine.CodeMalformed || a.Seq != out.Head.Seq || a.Stamp != r.now {
			t.Errorf("%s: %+v", c.what, a)
		}
	}
	if said := r.apply(r.action("ann", "a.judge", none{})).Answers[0].Refusal.Message; said != "a.judge is for humans and operators only, and ann is an agent" {
		t.Error(said)
	}
	for advice, action := range map[string][]byte{"registry.rotate": by("old", "ann", "a.judge"), "never returns": r.action("gone", "a.add", add{N: 1})} {
		if fix := r.apply(action).Answers[0].Refusal.Fix; !strings.Contains(fix, advice) {
			t.Errorf("%q does not say %q", fix, advice)
		}
	}
	r.wantSums(0)
	for k := range r.tx {
		if k[0] == 'i' {
			t.Fatalf("an action that was never admitted took an id: %q", k)
		}
	}
	r.wantCodes(r.apply(r.action("hal", "a.judge", none{}), by("node", nodeID("node"), "a.knock"), by("far", nodeID("far"), "a.knock")), "", "", "")
	r.wantSums(3)
}

// Honest doors refuse it too; only the state machine binds a node that lies.
func TestAnActionSignedForAnotherClusterIsRefused(t *testing.T) {
	r := newRig(t)
	id := r.id(r.now)
	elsewhere := r.sign(keyOf("ann"), "00"+cluster[2:len(cluster)-1]+"8", id, "ann", "a.add", add{N: 5})
	r.wantCodes(r.apply(elsewhere, r.add(1)), machine.CodeWrongCluster, "")
	r.wantSums(1)
	r.wantCodes(r.apply(r.sign(keyOf("ann"), cluster, id, "ann", "a.add", add{N: 5})), "") // nor has it taken the id
}

func TestARetryGetsTheFirstAnswerAndAnotherBodyIsRefused(t *testing.T) {
	r := newRig(t)
	id := r.id(r.now)
	as := func(actor string, n uint64) []byte {
		return r.sign(keyOf(actor), cluster, id, actor, "a.add", add{N: n})
	}
	first := r.apply(as("ann", 5), as("ann", 5))
	if a := first.Answers[0]; a.ActionID != id || a.Seq != 1 || a.Stamp != r.now || string(a.Result) != `{"sum":5}` || a.Repeated {
		t.Fatalf("%+v", a)
	}
	r.now += 10
	r.apply(r.add(1))
	for _, again := range []fsm.Answer{first.Answers[1], r.apply(as("ann", 5)).Answers[0]} { // in the same entry, and later
		want := first.Answers[0]
		want.Repeated = true
		if text(t, again) != text(t, want) {
			t.Fatalf("the first answer was %+v, a retry got %+v", first.Answers[0], again)
		}
	}
	other := r.apply(as("ann", 6))
	r.wantCodes(other, machine.CodeIDReused)
	if a := other.Answers[0]; a.ActionID != id || a.Seq != 4 || a.Stamp != r.now {
		t.Fatalf("%+v", a)
	}
	r.wantSums(6)
	r.wantCodes(r.apply(as("bob", 5)), "") // ids belong to their actor
	r.wantSums(11)
}

func text(t tb, v any) string {
	t.Helper()
	out, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func TestIdsOutsideTheWindowAreRefusedAndOldOnesForgotten(t *testing.T) {
	r := newRig(t)
	at := func(at machine.Stamp) []byte {
		return r.sign(keyOf("ann"), cluster, r.id(at), "ann", "a.add", add{N: 1})
	}
	r.wantCodes(r.apply(at(r.now-1001), at(r.now-1000), at(r.now+100), at(r.now+101)), machine.CodeIDTooOld, "", "", machine.CodeIDFromFuture)
	last := at(r.now)
	r.wantCodes(r.apply(last), "")
	r.now += 2000
	for range 5 { // an id also stays for one entry for each 180 ms of the window
		r.apply()
	}
	for k := range r.tx {
		if k[0] == 'i' {
			t.Fatalf("still kept: %q", k)
		}
	}
	r.wantCodes(r.apply(last), machine.CodeIDTooOld)
	r.wantSums(3)
}

func TestAKeyOfTheStateCountsAsItIsWhenTheEntryIsApplied(t *testing.T) {
	r := newRig(t)
	ann := r.book["ann"]
	ahead := r.prepare(r.entry(r.add(1), r.action("eve", "a.add", add{N: 2})))
	r.book["ann"] = person{kind: ann.kind, key: keyOf("new"), old: ann.key}
	r.book["eve"] = person{kind: machine.Agent, key: keyOf("eve")}
	out, err := r.f.Apply(r.tx, ahead)
	if err != nil {
		t.Fatal(err)
	}
	r.wantCodes(out, machine.CodeRevoked, "")
	r.wantSums(2)
}
