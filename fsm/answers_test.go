package fsm

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func TestAnErasedResultIsProvenOnlyToThoseWhoHaveIt(t *testing.T) {
	const result, escaped = `{"id":"a<b"}`, `{"id":"a\u003cb"}`
	success := Kept{Hash: []byte{1}, Result: json.RawMessage(result), Seq: 7, Stamp: 9}
	erased := Kept{Code: archive.CodeErased, Hash: []byte{1}, Seq: 7, Stamp: 9}
	damaged := Kept{Hash: []byte{1}, Result: json.RawMessage(`{}`), Seq: 7, Stamp: 9}
	encode := func(k Kept) []byte {
		text, err := json.Marshal(k)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	for name, c := range map[string]struct {
		first, stored Kept
		given         string
		want          string // "proven", a refusal's code, or "error"
	}{
		"erased":                        {success, erased, result, "proven"},
		"erased, and encoded again":     {success, erased, escaped, "proven"},
		"erased, with another result":   {success, erased, `{"id":"a"}`, machine.CodeNotFound},
		"erased, without a result":      {success, erased, "", machine.CodeNotFound},
		"kept, with another result":     {success, success, `{"id":"a"}`, "proven"},
		"refused because of an erasure": {erased, erased, result, "proven"},
		"damaged":                       {success, damaged, result, "error"},
	} {
		t.Run(name, func(t *testing.T) {
			other, own := hashLeaf([]byte("other")), hashLeaf(encode(c.first))
			tx := machinetest.Mem{string(idKey("id", "ada")): encode(c.stored), string(seqKey(nsAnswers, 7)): append(other[:], own[:]...)}
			p, seq, err := new(FSM).ProveResult(tx, "ada", "id", json.RawMessage(c.given))
			got := "proven"
			if refusal, refused := machine.IsRefusal(err); refused {
				got = refusal.Code
			} else if err != nil {
				got = "error"
			}
			if got != c.want {
				t.Fatalf("got %s (%v), want %s", got, err, c.want)
			}
			if err == nil && (p.Text != string(encode(c.first)) || p.Index != 1 || p.Count != 2 || seq != 7) {
				t.Errorf("the proof is %+v in entry %d", p, seq)
			}
		})
	}
}

// After a timeout, users ask for this proof to learn whether their action has run.
func TestAMissingAnswerDoesNotImplyThatTheActionHasRun(t *testing.T) {
	_, _, err := ProveAnswer(machinetest.Mem{}, "ada", "id")
	refusal, refused := machine.IsRefusal(err)
	if !refused || refusal.Code != machine.CodeNotFound || !strings.Contains(refusal.Message, "has not run") {
		t.Errorf("got %v, want not_found with the advice that the action may not have run", err)
	}
}
