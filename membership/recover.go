package membership

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sort"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/machine"
)

// RecoveredEvent is the type of the event that logs a recovery. Its subject is the new
// epoch. Its data is a [Recovered], with the signed record in the field "record".
const RecoveredEvent = "membership.recovered"

var _ = machine.DeclareAction(table, "recover", nodes, "Continue after the loss of a quorum. Applied by deliberd recover; it cannot be submitted.",
	(*step).recover, machine.Strangers, machine.Since(feature.Recovery))

// Recovered describes an epoch that was opened by the survivors of the one before,
// without a quorum.
type Recovered struct {
	Hash      string           `json:"hash"`      // of the record; verifiers accept a recovery by it
	Epoch     uint64           `json:"epoch"`     // the new one
	Size      uint64           `json:"size"`      // leaves of the log that were kept
	Voters    []Voter          `json:"voters"`    // the survivors with their new keys, ascending
	Lost      []string         `json:"lost"`      // the voters that were removed
	Operators []RecoverySigner `json:"operators"` // who signed the record
	// Minority: these operators own fewer than a quorum of the old voters, so the others
	// could have recovered too.
	Minority bool `json:"minority"`
}

// RecoverySigner is an operator that signed a recovery record.
type RecoverySigner struct {
	Operator string `json:"operator"`
	Key      string `json:"key"` // x of the public key that it signed with
}

// CheckRecovery verifies a recovery record against the voters of the epoch that it closes,
// ascending by node. It does not check that the operators hold the keys that they signed
// with. It refuses with bad_recovery, too_few_survivors and recovery_unsigned.
func CheckRecovery(record []byte, cluster string, epoch uint64, voters []Voter) (Recovered, error) {
	r, err := recovery.Parse(record)
	if err != nil {
		return Recovered{}, err
	}
	return recovered(r, cluster, epoch, voters)
}

func recovered(r *recovery.Record, cluster string, epoch uint64, voters []Voter) (Recovered, error) {
	trusted := recovery.Epoch{Cluster: cluster, Number: epoch}
	out := Recovered{Hash: r.Hash(), Epoch: epoch + 1, Size: r.Base().Size, Lost: r.Lost(), Minority: r.Minority()}
	for _, v := range voters {
		trusted.Voters = append(trusted.Voters, recovery.Voter{Node: v.Node, Operator: v.Operator, AttestKey: v.AttestKey})
		if c, survives := r.Closing(v.Node); survives {
			out.Voters = append(out.Voters, Voter{Node: v.Node, Operator: v.Operator, PBFTKey: v.PBFTKey, AttestKey: c.AttestKey})
		}
	}
	for _, a := range r.Approvals {
		out.Operators = append(out.Operators, RecoverySigner{a.Operator, a.Key})
	}
	return out, r.Check(trusted)
}

// recover opens the next epoch with the survivors that a record names.
func (s *step) recover(b recovery.Body) (Recovered, error) {
	r, err := recovery.Parse(b.Record)
	if err != nil {
		return Recovered{}, err
	}
	closed, err := s.closedBy(r)
	if err != nil {
		return Recovered{}, err
	}
	data, err := recovered(r, s.Genesis, closed.Epoch, closed.Voters)
	if err != nil {
		return Recovered{}, err
	}
	certified, err := s.checkBase(r)
	if err != nil {
		return Recovered{}, err
	}
	if err := s.checkSigners(data.Operators); err != nil {
		return Recovered{}, err
	}
	s.Emit(RecoveredEvent, fmt.Sprint(data.Epoch), struct {
		Recovered
		Record json.RawMessage `json:"record"`
	}{data, r.Encode()})
	if err := s.reseat(data); err != nil {
		return Recovered{}, err
	}
	// Pending changes are not resumed here: one entry opens one epoch.
	_, err = s.openEpoch(&epochRecord{Epoch: data.Epoch, Voters: data.Voters, Recovery: data.Hash, Certified: certified})
	return data, err
}

// closedBy is the epoch that a record closes: the current one, or the one before if the
// base is the entry that ended it. The survivors never saw that entry attested, so the
// recovery replaces the voters that it named.
func (s *step) closedBy(r *recovery.Record) (*epochRecord, error) {
	e, err := s.current()
	if err != nil || e.Epoch == 1 || r.Epoch.Number != e.Epoch-1 || e.Seq != s.Seq-1 || e.Recovery != "" {
		return e, err
	}
	before, err := machine.Load[epochRecord](s.tx, epochKey(e.Epoch-1))
	if err == nil && before == nil {
		err = missing("epoch", fmt.Sprint(e.Epoch-1))
	}
	return before, err
}

// checkBase requires that the entry directly follows the record's base, and that the log
// contains the certified head, whose entry it returns.
func (s *step) checkBase(r *recovery.Record) (certifiedSeq uint64, err error) {
	var failed error
	headAt := func(seq uint64) attest.Head {
		c, _, err := s.World.Checkpoint(seq)
		failed = errors.Join(failed, err)
		return attest.Head{Size: c.Size, Root: c.Root}
	}
	certified := r.Certified()
	seq := sort.Search(int(s.Seq-1), func(seq int) bool { return headAt(uint64(seq)).Size >= certified.Size })
	fits := headAt(s.Seq-1) == r.Base() && headAt(uint64(seq)) == certified
	if failed != nil || fits {
		return uint64(seq), failed
	}
	return 0, machine.Refuse(recovery.CodeBad, "make the record without the report that names another log", "the log does not end with the record's base, or lacks its certified head")
}

// keyHolders is what the state machine's machine.World offers beyond that interface.
type keyHolders interface {
	HoldsKey(principal, kid string) (bool, error)
}

// checkSigners requires that the operators signed with their current keys, or their spare ones.
func (s *step) checkSigners(signers []RecoverySigner) error {
	world, ok := s.World.(keyHolders)
	if !ok {
		return errors.New("membership: this state machine cannot look up keys")
	}
	for _, o := range signers {
		holds, err := world.HoldsKey(o.Operator, sign.Thumbprint(o.Key))
		if err == nil && !holds {
			holds, err = s.isSpare(o.Operator, o.Key)
		}
		if err != nil {
			return err
		}
		if !holds {
			return machine.Refuse(machine.CodeBadSignature, "have the operator run `deliberd recover sign` with its current key", "%s signed the record with a key that it does not hold", o.Operator)
		}
	}
	return nil
}

// reseat makes the survivors the only voters, each with its new key.
func (s *step) reseat(data Recovered) error {
	all, err := nodesWhere(s.tx, func(Role) bool { return true })
	if err != nil {
		return err
	}
	for _, n := range all {
		survivor := slices.IndexFunc(data.Voters, func(v Voter) bool { return v.Node == n.Node })
		switch {
		case survivor >= 0:
			n.Role, n.Removed = RoleVoter, 0
			err = s.renew(&n, data.Voters[survivor].AttestKey)
		case n.Role != RoleVoter:
			continue
		case slices.Contains(data.Lost, n.Node):
			s.Emit("membership.removed", n.Node, RemovedData{Node: n.Node, Role: RoleVoter, By: data.Operators[0].Operator, Change: s.ID})
			n.Role, n.Removed = RoleRemoved, s.Now
			err = s.dropRemoval(&n)
		default: // promoted by the entry that the recovery overrides
			n.Role = RoleJoining
		}
		if err != nil {
			return err
		}
		if err := s.saveNode(&n); err != nil {
			return err
		}
	}
	return nil
}
