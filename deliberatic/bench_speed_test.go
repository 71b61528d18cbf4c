package deliberatic_test

import (
	"fmt"
	"maps"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// BenchmarkClearRound is a whole clear round of four participants: open, two
// positions, two standing confirmations, four done and one confirmation, with
// signing and verifying, and with the bench's checks of all answers.
func BenchmarkClearRound(b *testing.B) {
	r := newRig(b)
	for b.Loop() {
		r.Tx, r.Events = machinetest.Mem{}, nil
		round := r.open(nil)
		winner := r.position("ann", round, "yes", 0.9)
		r.position("bob", round, "no", 0.3)
		for _, id := range []string{"ann", "cid"} {
			r.do(id, "confirm", obj{"round": round, "standing": obj{"answers": []any{"yes"}, "expires_ms": int64(r.Now) + 99}})
		}
		r.done(round, agents...)
		if v := r.confirm("dan", round, winner, true).Verdict; v == nil {
			b.Fatal("no verdict")
		}
	}
}

// BenchmarkVerdict is the apply that ends a clear round of four: the last
// confirmation, the evidence chain, the ratings. The store is a map.
func BenchmarkVerdict(b *testing.B) {
	r := newRig(b)
	round, winner, _ := r.clear(nil)
	r.confirm("ann", round, winner, true)
	r.confirm("cid", round, winner, true)
	r.applyAgain(b, "dan", "confirm", obj{"round": round, "winner": winner, "accept": true})
}

// BenchmarkCertify is the apply that ends a contested round of four by a
// certificate of three voters. The store is a map.
func BenchmarkCertify(b *testing.B) {
	r := newRig(b)
	round, _, _ := r.close(nil)
	r.done(round, agents...)
	f := r.frozen(round)
	cert := r.certificate(f, r.complete(f.Seq), 0, 1, 2)
	r.applyAgain(b, "n1", "certify", obj{"round": round, "certificate": cert})
}

// applyAgain measures the apply of one signed action, each time to the same state.
func (r *rig) applyAgain(b *testing.B, actor, kind string, body obj) {
	action, err := r.Key(actor).Sign(machinetest.Genesis, "01ARZ3NDEKTSV4RRFFQ69G5FAV", "deliberatic."+kind, actor, body)
	if err != nil {
		b.Fatal(err)
	}
	text, err := action.Encode()
	if err != nil {
		b.Fatal(err)
	}
	verified, err := sign.Verify(text, r.Key(actor).Public())
	if err != nil {
		b.Fatal(err)
	}
	call := machine.Call{Verified: verified}
	for _, k := range r.Machine.Kinds() {
		if k.Name == action.Kind {
			if call.Body, err = k.Decode(action.Body); err != nil {
				b.Fatal(err)
			}
		}
	}
	for b.Loop() {
		b.StopTimer()
		tx := maps.Clone(r.Tx)
		b.StartTimer()
		if _, _, err := r.Machine.Apply(tx, r.Ctx(), call); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkGrade is the semantics of a round as large as one may be: a chain
// of challenges, and the same with cross-references that close cycles in
// which the printed rule has no stable answer, so that the whole budget goes.
func BenchmarkGrade(b *testing.B) {
	for _, cyclic := range []bool{false, true} {
		b.Run(fmt.Sprintf("cyclic=%v", cyclic), func(b *testing.B) {
			r := &deliberatic.Round{ID: "r", TauNano: deliberatic.DefaultTau, GammaPlus: 0.99, GammaMinus: 0.99, Method: "fixed-point", WeightMethod: "literal"}
			for _, id := range agents {
				r.Participants = append(r.Participants, deliberatic.Participant{ID: id, Rho: 1})
			}
			var args []*deliberatic.Argument
			for i := range deliberatic.MaxArguments {
				a := &deliberatic.Argument{ID: fmt.Sprintf("%04d", i), Author: agents[i%4], Kind: deliberatic.PositionKind, Evidence: []deliberatic.Evidence{{Value: new(0.5), Confidence: new(0.1)}}}
				if i >= 2 {
					a.Kind, a.Target = deliberatic.SupportKind, fmt.Sprintf("%04d", i/2)
				}
				if cyclic && i < deliberatic.MaxCrossRefs {
					a.Refs = []deliberatic.CrossRef{{To: fmt.Sprintf("%04d", 4095-i), Relation: deliberatic.Support}}
				}
				args = append(args, a)
			}
			for b.Loop() {
				if _, _, err := deliberatic.Grade(r, args); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
