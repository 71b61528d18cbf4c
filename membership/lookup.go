package membership

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Init writes a checked genesis into empty state: epoch 1 and its voters. It
// errs with the refusal of [Genesis.Check].
func Init(tx machine.Tx, g Genesis) error {
	if err := g.Check(); err != nil {
		return err
	}
	s := state{tx}
	if err := tx.Put([]byte(keyGenesis), g.Encode()); err != nil {
		return err
	}
	if err := s.putUint(keyVersion, g.FSMVersion()); err != nil {
		return err
	}
	for _, o := range g.Operators {
		key, err := o.JWK.Public()
		if err != nil {
			return err
		}
		if err := s.takeKey(key); err != nil {
			return err
		}
		if err := s.save(prefixOperator+o.ID, o); err != nil {
			return err
		}
	}
	first := epochRecord{Epoch: 1}
	for _, v := range g.Voters {
		n := Node{Node: v.Node, Operator: v.Operator, Role: RoleVoter, PBFTKey: v.PBFTKey, AttestKey: v.AttestKey, Addrs: v.Addrs}
		if err := s.admit(&n); err != nil {
			return err
		}
		first.Voters = append(first.Voters, n.voter())
	}
	sortVoters(first.Voters)
	return s.saveEpoch(&first)
}

// admit saves a new node and takes its keys.
func (s state) admit(n *Node) error {
	identity, err := NodeKey(n.Node)
	if err != nil {
		return err
	}
	if err := s.takeKey(identity); err != nil {
		return err
	}
	for _, x := range []string{n.PBFTKey, n.AttestKey} {
		key, err := sign.ParseX(x)
		if err != nil {
			return err
		}
		if err := s.takeKey(key); err != nil {
			return err
		}
	}
	return s.saveNode(n)
}

func sortVoters(voters []Voter) {
	slices.SortFunc(voters, func(a, b Voter) int { return strings.Compare(a.Node, b.Node) })
}

// Epoch is the current epoch, 1 at genesis. It errs on state without genesis.
func Epoch(tx machine.Tx) (uint64, error) { return state{tx}.uint(keyEpoch) }

// FSMVersion is the version of the state machine in force.
func FSMVersion(tx machine.Tx) (uint64, error) { return state{tx}.uint(keyVersion) }

// Committee is the voters of an epoch with their PBFT keys, ascending by
// node; ok is false for an epoch that has not begun.
func Committee(tx machine.Tx, epoch uint64) (c machine.Committee, ok bool, err error) {
	e, err := machine.Load[epochRecord](tx, epochKey(epoch))
	if err != nil || e == nil {
		return machine.Committee{}, false, err
	}
	c, err = Replicas(epoch, e.Voters)
	return c, err == nil, err
}

// Replicas are an epoch's voters, ascending by node, with their PBFT keys.
func Replicas(epoch uint64, voters []Voter) (machine.Committee, error) {
	return committee(epoch, voters, func(v Voter) string { return v.PBFTKey })
}

// committee is voters with one of their keys, checked when it was taken.
func committee(epoch uint64, voters []Voter, keyOf func(Voter) string) (machine.Committee, error) {
	c := machine.Committee{Epoch: epoch, Members: make([]machine.Member, len(voters))}
	for i, v := range voters {
		key, err := sign.RawX(keyOf(v))
		if err != nil {
			return machine.Committee{}, fmt.Errorf("membership: epoch %d is damaged: %w", epoch, err)
		}
		c.Members[i] = machine.Member{Node: v.Node, Key: key}
	}
	return c, nil
}

// Opening is how an epoch began.
type Opening struct {
	Seq    uint64            // the entry that named its voters, the last of the epoch before; 0: the genesis
	Attest machine.Committee // the voters with their attestation keys
	Voters []Voter           // the same with their operators
	// Recovery is the hash of the recovery record that opened the epoch. If it is set, the
	// voters of the epoch before have not attested the entry Seq.
	Recovery string
}

// Opened tells how an epoch began; ok is false for one that has not.
func Opened(tx machine.Tx, epoch uint64) (o Opening, ok bool, err error) {
	e, err := machine.Load[epochRecord](tx, epochKey(epoch))
	if err != nil || e == nil {
		return Opening{}, false, err
	}
	o.Seq, o.Voters, o.Recovery = e.Seq, e.Voters, e.Recovery
	o.Attest, err = Attesters(epoch, e.Voters)
	return o, true, err
}

// Attesters are an epoch's voters, ascending by node, with their attestation keys.
func Attesters(epoch uint64, voters []Voter) (machine.Committee, error) {
	return committee(epoch, voters, func(v Voter) string { return v.AttestKey })
}

// Voters lists the current voters' peer ids, ascending: the servers that Raft
// should have.
func Voters(tx machine.Tx) ([]string, error) {
	e, err := state{tx}.current()
	if err != nil {
		return nil, err
	}
	out := make([]string, len(e.Voters))
	for i, v := range e.Voters {
		out[i] = v.Node
	}
	return out, nil
}

// Members lists voters, joining nodes and observers, ascending by peer id.
func Members(tx machine.Tx) ([]Node, error) {
	return nodesWhere(tx, func(r Role) bool { return r != RoleRemoved })
}

// Removed lists the nodes that have been removed, ascending by peer id.
func Removed(tx machine.Tx) ([]Node, error) {
	return nodesWhere(tx, func(r Role) bool { return r == RoleRemoved })
}

func nodesWhere(tx machine.Tx, want func(Role) bool) ([]Node, error) {
	out := []Node{}
	err := machine.EachRecord(tx, prefixNode, "", func(_ string, n *Node) (bool, error) {
		if want(n.Role) {
			out = append(out, *n)
		}
		return true, nil
	})
	return out, err
}

// MemberOf finds one node, removed ones too; ok is false when the id is unknown.
func MemberOf(tx machine.Tx, peerID string) (n Node, ok bool, err error) {
	r, err := state{tx}.node(peerID)
	if err != nil || r == nil {
		return Node{}, false, err
	}
	return *r, true, nil
}

// Lookup finds a node as a principal; ok is false when the id is unknown. A
// removed node is inactive.
func Lookup(tx machine.Tx, peerID string) (p machine.Principal, ok bool, err error) {
	n, err := state{tx}.node(peerID)
	if err != nil || n == nil {
		return machine.Principal{}, false, err
	}
	quota, err := machine.Load[machine.Quota](tx, prefixNodeQuota+peerID)
	return machine.Principal{ID: n.Node, Kind: machine.Node, Operator: n.Operator, Active: n.Role != RoleRemoved, Quota: quota}, true, err
}

// Invitations lists all invitations there have been, by key. A node that is
// about to join connects under the peer id of the invitation's key: a member
// lets in those that are open, and tells the others why not
// ([InvitationView.Refusal]). One whose ExpiresMS has passed stays open until
// the next entry of the log.
func Invitations(tx machine.Tx) ([]InvitationView, error) {
	return state{tx}.invitations(func(*invitationRecord) bool { return true })
}

// Founding is the genesis this state began with.
func Founding(tx machine.Tx) (Genesis, error) {
	raw, err := tx.Get([]byte(keyGenesis))
	if err != nil {
		return Genesis{}, err
	}
	return ParseGenesis(raw)
}

// Params is the parameters fixed by the genesis.
func Params(tx machine.Tx) (Parameters, error) {
	g, err := Founding(tx)
	return g.Params, err
}
