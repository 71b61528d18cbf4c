package host_test

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// BenchmarkSubmit takes an envelope of 1 KiB as every node does: "check" runs
// before apply, on all cores, "apply" does not.
func BenchmarkSubmit(b *testing.B) {
	w, id := room(b)
	p, node := w.person("p2"), w.nodes[0]
	action, err := w.Key(node).Sign(machinetest.Genesis, "01KE0000000000000000000001", string(host.KindSubmit), node,
		host.Submit{Envelopes: []host.Received{w.say(p, w.envelope(p, id, everybody), coalition.Observe{Source: "chat", Content: strings.Repeat("rain ", 100)})}})
	if err != nil {
		b.Fatal(err)
	}
	text, err := action.Encode()
	if err != nil {
		b.Fatal(err)
	}
	verified, err := sign.Verify(text, w.Key(node).Public())
	if err != nil {
		b.Fatal(err)
	}
	call, ctx := machine.Call{Verified: verified}, w.Ctx()
	check := func() {
		for _, k := range w.Machine.Kinds() {
			if k.Name == action.Kind {
				if call.Body, err = k.Decode(verified.Action().Body); err != nil {
					b.Fatal(err)
				}
			}
		}
		ctx.Proofs = nil
		for _, s := range call.Body.(machine.Signer).Signatures(machinetest.Genesis, node) {
			ctx.Proofs = append(ctx.Proofs, machine.Proof{Signature: s, Err: s.Verify()})
		}
	}
	b.Run("check", func(b *testing.B) {
		for b.Loop() {
			check()
		}
	})
	b.Run("apply", func(b *testing.B) {
		check()
		for b.Loop() {
			if _, _, err := w.Machine.Apply(machine.NewDraft(w.Tx), ctx, call); err != nil {
				b.Fatal(err)
			}
		}
	})
}
