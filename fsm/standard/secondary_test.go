package standard_test

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// A Byzantine leader can order what admission would refuse, so apply must check scope and expiry too.
func TestApplyHoldsADelegationToItsScopeAndTime(t *testing.T) {
	t.Parallel()
	w := newWorldAt(t, 1)
	held, err := registry.NewHeldKey(w.cluster, "author", key("client"))
	if err != nil {
		t.Fatal(err)
	}
	want := func(code string, later time.Duration, action []byte) {
		t.Helper()
		entry, err := fsm.DecodeEntry(w.entry(action))
		entry.Stamp += machine.Stamp(later.Milliseconds())
		var out fsm.Outcome
		if err == nil {
			p := w.prepare(entry.Encode())
			err = w.store.Update(func(tx machine.Tx) (err error) {
				out, err = w.f.Apply(tx, p)
				return err
			})
		}
		if err != nil {
			t.Fatal(err)
		}
		if r := out.Answers[0].Refusal; r == nil && code != "" || r != nil && r.Code != code {
			t.Fatalf("refused with %v, want %q", r, code)
		}
	}
	delegate := registry.Delegate{HeldKey: held, Name: "client", Scope: []string{"agora"}, LifeMS: 600_000}
	want(machine.CodeUnknownKind, 0, w.action("author", "registry.delegate", delegate)) // under version 1
	w.setVersion(fsm.Version)
	want("", 0, w.action("author", "registry.delegate", delegate))

	w.keys["author"] = key("client")
	vote := map[string]string{"roundId": "a/none", "choice": "yes"}
	want(machine.CodeNotFound, 0, w.action("author", "agora.vote", vote))
	rotate, err := registry.NewRotate(w.cluster, "author", key("thief"))
	if err != nil {
		t.Fatal(err)
	}
	outside := w.action("author", "registry.rotate", rotate)
	want(registry.CodeOutOfScope, 0, outside)
	if r, ok := machine.IsRefusal(w.admit(outside)); !ok || r.Code != registry.CodeOutOfScope {
		t.Errorf("admission says %v", r)
	}
	want(machine.CodeRevoked, 11*time.Minute, w.action("author", "agora.vote", vote))
}
