package sim

import (
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
)

// judge tries to prove what is not true, with everything that was said.
func (r *run) judge() {
	if !r.luck.Chance(125) || r.Result.Violation != nil {
		return
	}
	if r.provable.log != nil {
		r.forgeNotes(r.provable.head)
	}
	r.frame()
}

// votes are the signatures under a statement that there are or can be made.
func (r *run) votes(s attest.Statement) (out []attest.Vote) {
	for seat := range r.n {
		if (r.tallies[s]|r.liar)>>seat&1 == 1 {
			out = append(out, attest.Vote{Voter: seat, Signature: r.world.sign(s, seat).Signature})
		}
	}
	return out
}

// forgeNotes alters the proof of a head, which must then no longer verify.
func (r *run) forgeNotes(head attest.Head) {
	q := r.voters[0].Q()
	for epoch := range r.Result.Views + 1 {
		s := attest.Statement{View: attest.View{Epoch: epoch}, Kind: attest.Final, Head: head}
		votes := r.votes(s)
		if len(votes) < q {
			continue
		}
		good := attest.Certificate{Statement: s, Votes: votes[:q]}
		r.accepts("the proof of what is attested", epoch, good, true)
		fewer, repeated, seen, root, size, next := good, good, good, good, good, good
		fewer.Votes = votes[:q-1]
		repeated.Votes = slices.Concat(votes[:1], votes[:q-1])
		seen.Votes = r.votes(attest.Statement{View: s.View, Kind: attest.Seen, Head: head})
		seen.Votes = seen.Votes[:min(q, len(seen.Votes))]
		root.Head.Root[0] ^= 1
		size.Head.Size++
		next.View.Epoch = (epoch + 1) % epochs
		r.accepts("too few signatures", epoch, fewer, false)
		r.accepts("statements of another kind", epoch, seen, false)
		r.accepts("another root", epoch, root, false)
		r.accepts("another size", epoch, size, false)
		r.accepts("another epoch", next.View.Epoch, next, false)
		if q > 1 {
			r.accepts("one signature twice", epoch, repeated, false)
		}
	}
}

// accepts holds what verifiers say of a certificate, and of it as a note, against
// what they should say.
func (r *run) accepts(what string, epoch uint64, c attest.Certificate, want bool) {
	voters := r.voters[epoch]
	if err := voters.Check(&c); (err == nil) != want {
		r.Violate("forgery", "checked is %s, the answer is: %v", what, err)
	}
	if _, err := voters.Open(voters.Note(&c)); (err == nil) != want {
		r.Violate("forgery", "read is a note of %s, the answer is: %v", what, err)
	}
}

// frame tries to prove honest voters guilty with pairs of their statements.
func (r *run) frame() {
	for i, a := range r.pool {
		b := r.pool[r.luck.Below(len(r.pool))]
		if i%8 != 0 || r.liar>>a.Voter&1 == 1 || a.View.Epoch != b.View.Epoch {
			continue
		}
		if a.Head.Size > b.Head.Size {
			a, b = b, a
		}
		for _, log := range r.ways {
			if !log.has(b.Head) {
				continue
			}
			proof, _ := log.consistency(a.Head.Size, b.Head.Size)
			for _, root := range []pbft.Digest{log.roots[a.Head.Size], b.Head.Root, {}} {
				g := attest.Guilt{Smaller: a, Larger: b, Root: root, Proof: proof}
				if r.voters[a.View.Epoch].CheckGuilt(&g) == nil && r.liar>>a.Voter&1 == 0 {
					r.Violate("guilt", "%s and %s prove an honest voter guilty", describe(a), describe(b))
				}
			}
		}
	}
}
