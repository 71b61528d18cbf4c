// An operator can remove a voter although too few are left to sign that. The epoch then ends without signatures.

package core

import (
	"context"
	"encoding/json"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// unsignedEnd is the first epoch that an entry ends with a removal that may stay unsigned; 0: none.
func (s *signers) unsignedEnd(out fsm.Outcome) uint64 {
	var epoch uint64
	for i, r := range out.Records {
		if r.Type != machine.EpochEvent {
			continue
		}
		epoch = max(r.Epoch, epoch+1) // one action can end several
		var recorded bool
		unsigned, err := ReadIn(s.fsm, s.store.View, membership.Name, func(tx machine.Tx) (unsigned bool, err error) {
			unsigned, recorded, err = membership.EndsUnsigned(tx, epoch)
			return unsigned, err
		})
		if err == nil && !recorded {
			raw, _ := s.store.Record(out.Head.Seq) // it is in memory
			entry, _ := fsm.DecodeEntry(raw)
			unsigned = completedUnsigned(out.Records[i-1], entry.Actions, out.Answers)
		}
		if unsigned {
			return epoch
		}
	}
	return 0
}

// completedUnsigned reports whether an event is a removal, and the action that completed it has asked
// for unsigned. It stands in for the record that the state lacks before version 4.
func completedUnsigned(event fsm.Record, actions [][]byte, answers []fsm.Answer) bool {
	var removed membership.RemovedData
	if event.Type != "membership.removed" || json.Unmarshal(event.Data, &removed) != nil {
		return false
	}
	for i, text := range actions {
		a, err := sign.Decode(text)
		if err != nil || a.Actor != removed.By || answers[i].Refusal != nil || answers[i].Repeated {
			continue
		}
		var body struct{ Unsigned bool }
		var result membership.RemoveAnswer // an approval's has Change and Done too
		if json.Unmarshal(a.Body, &body) != nil || json.Unmarshal(answers[i].Result, &result) != nil || !result.Done {
			continue
		}
		switch a.Kind {
		case string(membership.KindRemove), "cluster.remove":
			if result.Node == removed.Node {
				return body.Unsigned
			}
		case string(membership.KindApprove), "cluster.approve":
			if result.Change == removed.Change {
				return body.Unsigned
			}
		}
	}
	return false
}

// waiveSignatures lets an epoch end unsigned, but only if too few of its voters answer:
// a Byzantine leader that delays the signatures must not end attestation. A majority must
// have the entry, or it is this node that is cut off, and the others may revoke it. It does not
// wait for the entry's commit, of which a node that has restarted hears no more.
func (s *signers) waiveSignatures(epoch uint64) {
	for s.life.Context().Err() == nil && s.stagedEpoch() >= epoch {
		ctx, cancel := context.WithTimeout(s.life.Context(), time.Second)
		err := s.finality.Ended(ctx, epoch)
		if cancel(); err == nil || s.stagedEpoch() == epoch { // attested, or revoked
			return
		}
		if s.tooFewSigners(false) != nil && s.majorityIsLevel() {
			s.finality.SkipSignatures(epoch)
			return
		}
	}
}

// stagedEpoch is the epoch after all applied entries, withheld ones included; 0 if it cannot be read.
func (s *signers) stagedEpoch() uint64 {
	epoch, _ := ReadIn(s.fsm, s.store.View, membership.Name, membership.Epoch)
	return epoch
}
