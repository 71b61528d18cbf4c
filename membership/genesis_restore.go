package membership

import (
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/succession"
	"github.com/deliberd/deliberd/machine"
)

// Restore names the backup that a cluster continues: see [Genesis.Restores]. It is
// also the data of the event membership.restored.
type Restore struct {
	Cluster string `json:"cluster"` // genesis hash of the cluster that was backed up
	Epoch   uint64 `json:"epoch"`   // its last voter epoch; the founders vote in the next
	Seq     uint64 `json:"seq"`     // its last entry
	Size    uint64 `json:"size"`    // leaves of its decision log
	Root    string `json:"root"`    // of that log, hex
	State   string `json:"state"`   // SHA-256 of its state, hex
}

// The records with which an operator's current key restores a backup of its earlier keys.
type (
	Succession       = succession.Claim   // in a genesis
	KeyHistory       = succession.History // in an identity file
	SuccessionRecord = succession.Record
)

// Bounds of [Genesis.Restores]. A verifier spends memory on each epoch that it skips.
const (
	maxRestores      = 1000
	maxRestoredEpoch = 1<<20 - 1
)

// keyOrigin holds the first genesis of a state that has been restored.
const keyOrigin = "origin"

var hashPattern = lazyregexp.New(`^[0-9a-f]{64}$`)

// restoresShape says what is wrong with a genesis's restores, or "".
func restoresShape(restores []Restore) string {
	if len(restores) > maxRestores {
		return "there are more than 1000"
	}
	var before Restore
	for i, r := range restores {
		switch {
		case !hashPattern.MatchString(r.Cluster) || !hashPattern.MatchString(r.Root) || !hashPattern.MatchString(r.State):
			return "cluster, root and state must be 64 lowercase hex digits"
		case r.Epoch <= before.Epoch || r.Size <= before.Size || i > 0 && r.Seq <= before.Seq:
			return "epoch, seq and size must ascend"
		case r.Epoch > maxRestoredEpoch || r.Seq >= r.Size:
			return "epoch or seq is out of range"
		}
		before = r
	}
	return ""
}

// Restored is the backup that this genesis continues; ok is false if it starts an empty log.
func (g Genesis) Restored() (r Restore, ok bool) {
	if len(g.Restores) == 0 {
		return r, false
	}
	return g.Restores[len(g.Restores)-1], true
}

// Succeeds reports whether this genesis continues the given cluster, after one restore or several.
func (g Genesis) Succeeds(cluster string) bool {
	return slices.ContainsFunc(g.Restores, func(r Restore) bool { return r.Cluster == cluster })
}

// Founders is the epoch in which the founding voters vote: 1, unless the genesis
// continues a backup.
func (g Genesis) Founders() VotersChanged {
	last, _ := g.Restored()
	voters := slices.Clone(g.Voters)
	for i := range voters {
		voters[i].Addrs = nil
	}
	sortVoters(voters)
	n := len(voters)
	return VotersChanged{Epoch: last.Epoch + 1, N: n, F: Faults(n), Quorum: Quorum(n), Voters: voters}
}

// Origin is the genesis that started this state's log: [Founding], unless the state
// has been restored.
func Origin(tx machine.Tx) (Genesis, error) {
	raw, err := tx.Get([]byte(keyOrigin))
	if err != nil {
		return Genesis{}, err
	}
	if raw == nil {
		return Founding(tx)
	}
	return ParseGenesis(raw)
}

// Refound hands the state of a backup to the genesis that continues it. All earlier
// nodes are removed, their invitations and pending changes are withdrawn, and the
// founders begin the next epoch. Errors are refusals: those of [Genesis.Check],
// wrong_genesis, and key_in_use for a founder whose keys are not new.
func Refound(tx machine.Tx, ctx machine.Ctx, g Genesis) ([]machine.Event, error) {
	s := newStep(&machine.Step{Tx: tx, Ctx: ctx})
	last, err := s.current()
	if err != nil {
		return nil, err
	}
	if err := s.replaceGenesis(g, last.Epoch); err != nil {
		return nil, err
	}
	if err := s.withdrawAll(); err != nil {
		return nil, err
	}
	if err := s.rekeyFounders(g); err != nil {
		return nil, err
	}
	if err := s.removeAll(); err != nil {
		return nil, err
	}
	for _, v := range g.Voters {
		if err := s.admitFounder(v); err != nil {
			return nil, err
		}
	}
	_, err = s.beginEpoch(last, g.Founders().Voters)
	return s.Events, err
}

// replaceGenesis checks that g continues the stored genesis, and stores it.
func (s *step) replaceGenesis(g Genesis, epoch uint64) error {
	if err := g.Check(); err != nil {
		return err
	}
	old, err := Founding(s.tx)
	if err != nil {
		return err
	}
	r, ok := g.Restored()
	if !ok || r.Cluster != old.Hash() || r.Epoch != epoch || g.Params != old.Params || !slices.Equal(g.Restores[:len(g.Restores)-1], old.Restores) {
		return machine.Refuse(CodeWrongGenesis, "make it with deliberd genesis new --restore and this backup",
			"the genesis does not continue epoch %d of cluster %.12s… with its parameters", epoch, old.Hash())
	}
	if len(old.Restores) == 0 {
		if err := s.tx.Put([]byte(keyOrigin), old.Encode()); err != nil {
			return err
		}
	}
	if err := s.putUint(keyVersion, max(s.Version, g.FSMVersion())); err != nil {
		return err
	}
	s.Emit(machine.RestoredEvent, r.Cluster, r)
	return s.tx.Put([]byte(keyGenesis), g.Encode())
}

// withdrawAll withdraws the pending changes and the unused invitations, which name the old genesis.
func (s *step) withdrawAll() error {
	if err := s.withdrawInvitations(func(*invitationRecord) bool { return true }); err != nil {
		return err
	}
	if err := s.withdrawChanges(func(*changeRecord) bool { return true }); err != nil {
		return err
	}
	return s.dropUpgrades()
}

// removeAll removes every member without beginning an epoch.
func (s *step) removeAll() error {
	members, err := Members(s.tx)
	if err != nil {
		return err
	}
	for _, n := range members {
		if err := s.dropRemoval(&n); err != nil {
			return err
		}
		s.Emit("membership.removed", n.Node, RemovedData{Node: n.Node, Role: n.Role, Change: s.Genesis})
		n.Role, n.Removed = RoleRemoved, s.Now
		if err := s.saveNode(&n); err != nil {
			return err
		}
	}
	return nil
}

// admitFounder admits a voter whose keys the log has never seen.
func (s *step) admitFounder(v Voter) error {
	identity, err := NodeKey(v.Node)
	if err != nil {
		return err
	}
	for _, x := range []string{identity.X(), v.PBFTKey, v.AttestKey} {
		key, err := sign.ParseX(x)
		if err != nil {
			return fmt.Errorf("founder %s: %w", v.Node, err)
		}
		if taken, err := s.keyTaken(key); err != nil || taken {
			return orInUse(err, x)
		}
	}
	return s.admit(&Node{Node: v.Node, Operator: v.Operator, Role: RoleVoter, PBFTKey: v.PBFTKey, AttestKey: v.AttestKey, Addrs: v.Addrs})
}
