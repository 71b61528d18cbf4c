// What the verifier remembers must hold for exactly one signature.

package core

import (
	"bytes"
	"errors"
	"runtime"
	"strings"
	"testing"
	"weak"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

func TestWhatIsRememberedOfASignatureHoldsForNoOther(t *testing.T) {
	v := newVerifier()
	key, err := sign.KeyFromSeed(bytes.Repeat([]byte{1}, 32))
	if err != nil {
		t.Fatal(err)
	}
	other, err := sign.KeyFromSeed(bytes.Repeat([]byte{2}, 32))
	if err != nil {
		t.Fatal(err)
	}
	good := machine.Signature{Key: key.Public(), Typ: sign.TypProof, Payload: []byte(`{"a":1}`)}
	if good.JWS, err = key.Detached(sign.TypProof, good.Payload); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if err := v.further(good); err != nil || v.good.Len() != 1 {
			t.Fatalf("%v, %d remembered", err, v.good.Len())
		}
	}
	for what, change := range map[string]func(*machine.Signature){
		"key":     func(s *machine.Signature) { s.Key = other.Public() },
		"kid":     func(s *machine.Signature) { s.KID = "agent" },
		"type":    func(s *machine.Signature) { s.Typ = sign.TypSeat },
		"payload": func(s *machine.Signature) { s.Payload = []byte(`{"a":2}`) },
		"jws":     func(s *machine.Signature) { s.JWS = s.JWS[:len(s.JWS)-4] + "AAAA" },
	} {
		bad := good
		change(&bad)
		for range 2 {
			if v.further(bad) == nil || v.good.Len() != 1 {
				t.Errorf("another %s passes", what)
			}
		}
	}
}

func TestAnActionIsForgottenOnceItIsApplied(t *testing.T) {
	v := newVerifier()
	key, err := sign.KeyFromSeed(bytes.Repeat([]byte{1}, 32))
	if err != nil {
		t.Fatal(err)
	}
	a, err := key.Sign(strings.Repeat("0", 64), "01KE0000000000000000000001", "acp.submit", "ada", map[string]any{})
	if err != nil {
		t.Fatal(err)
	}
	text, err := a.Encode()
	if err != nil {
		t.Fatal(err)
	}
	u, err := sign.Read(text)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := v.verify(u, key.Public()); err != nil || v.seen.Len() != 1 {
		t.Fatalf("%v, %d remembered", err, v.seen.Len())
	}
	for range 2 { // the second time it is checked anew
		if got, err := v.recall(u, key.Public()); err != nil || got.Hash() != u.Hash() || v.seen.Len() != 0 {
			t.Errorf("%v, %d remembered", err, v.seen.Len())
		}
	}
}

func TestAnActionThatIsNeverAppliedLeavesNoTextInMemory(t *testing.T) {
	v := newVerifier()
	key, err := sign.KeyFromSeed(bytes.Repeat([]byte{1}, 32))
	if err != nil {
		t.Fatal(err)
	}
	read := func(note string) *sign.Unverified {
		a, unsigned := key.Sign(strings.Repeat("0", 64), "01KE0000000000000000000001", "acp.submit", "ada", map[string]any{"note": note})
		text, unencoded := a.Encode()
		u, err := sign.Read(text)
		if err := errors.Join(unsigned, unencoded, err); err != nil {
			t.Fatal(err)
		}
		return &u
	}
	got, err := v.verify(*read("repeated"), key.Public())
	if err != nil {
		t.Fatal(err)
	}
	if _, ok := sign.ReceiptOf(got).Redeem(read("another")); ok {
		t.Error("a receipt holds for another action")
	}
	text := weak.Make(&got.Text()[0])
	runtime.GC()
	if text.Value() != nil {
		t.Error("the verifier keeps the text")
	}
	if again, ok := v.take(read("repeated"), key.Public()); !ok || again.Action().Actor != "ada" {
		t.Error("the action would be verified twice")
	}
}

func TestSpreadCallsEachIndexOnce(t *testing.T) {
	t.Parallel()
	for _, n := range []int{0, 1, 2*spreadFrom - 1, 2*spreadFrom + 1, 256} {
		calls := make([]int, n)
		spread(n, func(i int) { calls[i]++ })
		for i, times := range calls {
			if times != 1 {
				t.Errorf("of %d, index %d was called %d times", n, i, times)
			}
		}
	}
}
