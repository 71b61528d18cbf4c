package proof

import (
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// CodeEpochEnded refuses a signature of voters that have since been replaced.
const CodeEpochEnded = "epoch_ended"

// epochEnd is where an epoch's log has ended.
type epochEnd struct {
	note string      // the closing checkpoint; empty after a recovery
	head attest.Head // after a recovery it has only a size
}

// excludes reports whether a head cannot be part of the epoch's log.
func (e epochEnd) excludes(head attest.Head) bool {
	return head.Size > e.head.Size || head.Size == e.head.Size && e.head.Root != pbft.Digest{} && head != e.head
}

// Since tells the verifier that the voters of an epoch have taken over. Earlier voters may have kept
// their keys, so from then on it accepts only their closing checkpoints. It never goes back.
func (t *Trust) Since(epoch uint64) { t.since = max(t.since, epoch) }

// signers decides whose signatures count for a statement. Every check of a signature goes through it.
//
// An epoch that has ended proves nothing beyond its closing checkpoint. A head before that may be true
// or forged, so it is accepted only until [Trust.Since] names a later epoch. The same holds for a
// snapshot, because no checkpoint covers its hash.
func (t *Trust) signers(s attest.Statement) (*attest.Voters, error) {
	const fix = "ask an up-to-date node, for a stored proof with `deliberd proof get --renew FILE`; " +
		"if a node keeps sending this one, see `deliberd help reference/trust`"
	epoch := s.View.Epoch
	end, ended := t.ends[epoch]
	closes := func() bool { return s.Kind == attest.Final && t.pins[epoch+1] == closingPin(s) }
	switch {
	case !t.knows(epoch):
		return nil, t.unknownEpoch(epoch)
	case ended && end.excludes(s.Head):
		return nil, machine.Refuse(CodeEpochEnded, fix,
			"epoch %d ended at %d leaves, and its voters have signed another log of %d leaves", epoch, end.head.Size, s.Head.Size)
	case epoch < t.since && !closes():
		return nil, machine.Refuse(CodeEpochEnded, fix, "signed in epoch %d, but the voters of epoch %d have taken over", epoch, t.since)
	}
	return t.voters[epoch-1], nil
}

func (t *Trust) unknownEpoch(epoch uint64) error {
	return machine.Refuse(attest.CodeUntrusted, missingLinks, "signed in epoch %d, the voters are known up to %d", epoch, t.Epoch())
}

// Closing is the note of an epoch's voters over the leaf that replaced them;
// empty: no link has shown it, or a recovery closed the epoch.
func (t *Trust) Closing(epoch uint64) string { return t.ends[epoch].note }
