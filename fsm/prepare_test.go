package fsm_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// vouching is the body that shows that a key is held.
func vouching(t tb, name, cluster, actor string) vouch {
	t.Helper()
	jws, err := keyOf(name).Detached(sign.TypProof, canon.MustMarshal([]string{cluster, actor}))
	if err != nil {
		t.Fatal(err)
	}
	return vouch{X: keyOf(name).Public().X(), JWS: jws}
}

// bodies are some that are taken and some that are refused, each for its reason.
func bodies(t tb, version uint64) []struct {
	kind, code string
	body       any
} {
	t.Helper()
	good, other := vouching(t, "x", cluster, "ann"), vouching(t, "y", cluster, "ann")
	greeting := ""
	if version == 1 {
		greeting = machine.CodeUnknownKind
	}
	return []struct {
		kind, code string
		body       any
	}{
		{"a.add", "", add{N: 1}},
		{"a.add", "no_number", add{N: 404}},
		{"a.add", machine.CodeMalformed, map[string]any{"n": "1"}},
		{"a.add", machine.CodeMalformed, none{}},
		{"a.vouch", "", good},
		{"a.vouch", "bad_proof", vouch{X: good.X, JWS: other.JWS}},
		{"a.vouch", "bad_proof", vouching(t, "x", cluster, "bob")},
		{"a.vouch", "bad_proof", vouch{X: "none", JWS: good.JWS}},
		{"a.vouch", "bad_proof", vouch{}},
		{"a.greet", greeting, none{}},
		{"a.none", machine.CodeUnknownKind, none{}},
	}
}

func TestWhatIsCheckedAheadGetsTheAnswerOfWhatIsCheckedInApply(t *testing.T) {
	// One is added, one is for the good proof, and a greeting adds the version.
	for version, sum := range map[uint64]uint64{1: 2, fsm.Version: 2 + fsm.Version} {
		r, late := newRigAt(t, version), newRigAt(t, version)
		var actions [][]byte
		var want []string
		for _, c := range bodies(t, version) {
			actions, want = append(actions, r.action("ann", c.kind, c.body)), append(want, c.code)
		}
		ahead := r.apply(actions...)
		r.wantCodes(ahead, want...)
		r.wantSums(sum)
		inApply, err := late.f.Apply(late.tx, fsm.Decode(r.log[0]))
		if err != nil || text(t, ahead) != text(t, inApply) {
			t.Fatalf("%v\nahead    %s\nin apply %s", err, text(t, ahead), text(t, inApply))
		}
	}
}

// A door asks before it forwards: it refuses nothing that would be accepted.
func TestCheckingAnActionForeseesWhatApplyRefuses(t *testing.T) {
	r := newRig(t)
	by := func(actor, kind, code string, body any) {
		t.Helper()
		action := r.action(actor, kind, body)
		read, err := sign.Read(action)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		_, refused := r.f.Admit(r.tx, read, fsm.Admission{})
		if refusal, ok := machine.IsRefusal(refused); ok {
			got = refusal.Code
		}
		if r.wantCodes(r.apply(action), code); got != code && code != "bad_proof" { // that only its machine knows
			t.Errorf("%s by %s: %q before, %q then", kind, actor, got, code)
		}
	}
	for _, c := range bodies(t, fsm.Version) {
		by("ann", c.kind, c.code, c.body)
	}
	by("eve", "a.add", machine.CodeBadSignature, add{N: 1})
	by("gone", "a.add", machine.CodeRevoked, add{N: 1})
	by("hal", "a.add", machine.CodeNotAuthorized, add{N: 1})

	r = newRigAt(t, 1)
	by("ann", "a.greet", machine.CodeUnknownKind, none{})
	by("ann", "b.set", "", set{"version", 2})
	by("ann", "a.greet", "", none{})
}

// watched counts how often its bodies are decoded.
type watched struct {
	counter
	decoded *int
}

func (w watched) Kinds() []machine.Kind {
	kinds := slices.Clone(w.counter.Kinds())
	for i, k := range kinds {
		kinds[i].Decode = func(body json.RawMessage) (any, error) { *w.decoded++; return k.Decode(body) }
	}
	return kinds
}

func TestSignaturesAndBodiesAreCheckedAheadAndOnce(t *testing.T) {
	checked, decoded := 0, 0
	r := newRig(t, watched{newCounter("a", nil), &decoded}, newCounter("b", nil))
	c := r.config()
	c.Verify = func(u sign.Unverified, key sign.PublicKey) (sign.Verified, error) { checked++; return u.Verify(key) }
	f, err := fsm.New(c)
	if err != nil {
		t.Fatal(err)
	}
	r.f = f
	forged := bytes.Replace(r.add(1), []byte(`"n":1`), []byte(`"n":2`), 1)
	p := r.prepare(r.entry(r.add(1), r.add(404), forged, []byte("{}")))
	if checked != 3 || decoded != 2 {
		t.Errorf("%d checks of three signatures, %d bodies of two are decoded ahead", checked, decoded)
	}
	out, err := f.Apply(r.tx, p)
	if err != nil || checked != 3 || decoded != 2 {
		t.Errorf("%d checks of three signatures, %d bodies of two are decoded, %v", checked, decoded, err)
	}
	r.wantCodes(out, "", "no_number", machine.CodeBadSignature, machine.CodeMalformed)
}

func TestAKeyThatWasFoundBeforeSpeaksForItsHolderOnly(t *testing.T) {
	r := newRig(t)
	out := r.apply(r.add(1))
	r.wantCodes(r.apply(r.sign(keyOf("ann"), cluster, r.id(out.Head.Stamp), "bob", "a.add", add{N: 1})), machine.CodeBadSignature)
	r.wantSums(1)
}
