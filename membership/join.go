package membership

import (
	"fmt"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Joined is the answer of membership.join and the data of membership.joined.
type Joined struct {
	Node       string   `json:"node"`
	Role       Role     `json:"role"` // observer, or joining
	Operator   string   `json:"operator"`
	Invitation string   `json:"invitation"`
	Addrs      []string `json:"addrs,omitempty"`
	InvitedBy  string   `json:"invited_by,omitempty" doc:"Set if the node is unconfirmed: it counts as this operator's until its own confirms it."`
}

// VotersChanged is the answer of membership.ready and the data of
// membership.voters_changed: an epoch has begun.
type VotersChanged struct {
	Epoch  uint64  `json:"epoch"`
	N      int     `json:"n"`
	F      int     `json:"f"` // 0 below 4 voters: no fault is tolerated
	Quorum int     `json:"quorum"`
	Voters []Voter `json:"voters"` // ascending by node
	// Operators lets verifiers follow the operators and their keys from the genesis.
	Operators []OperatorKeys `json:"operators,omitempty" doc:"The operators when the epoch began, ascending; from state-machine version 2."`
	// Unconfirmed lets them count a voter for the operator that may run it: see [VotersChanged.Attributed].
	Unconfirmed []Unconfirmed `json:"unconfirmed,omitempty" doc:"The voters that were unconfirmed when the epoch began; from state-machine version 4."`
}

// Announced is the answer of membership.announce and the data of membership.announced.
type Announced struct {
	Node   string   `json:"node"`
	Addrs  []string `json:"addrs"`
	Speaks uint64   `json:"speaks,omitempty"`
	// AttestKey attests the log from the next epoch on.
	AttestKey string `json:"attest_key"`
}

func missing(what, id string) error { return fmt.Errorf("membership: %s %s is missing", what, id) }

// orInUse is err, or else the refusal of a key that somebody has or had.
func orInUse(err error, x string) error {
	if err != nil {
		return err
	}
	return machine.Refuse(CodeKeyInUse, "make a new key; keys are never taken twice", "key %s is or was in use", x)
}

func (s *step) join(b Join) (Joined, error) {
	identity, err := NodeKey(s.Actor)
	if err != nil {
		return Joined{}, machine.Refuse(CodeBadKey, "join under the node's Ed25519 peer id", "actor: %v", err)
	}
	if identity.KID() != s.KID {
		return Joined{}, machine.Refuse(machine.CodeBadSignature, "sign with the node's identity key", "signed by key %s, the peer id embeds %s", s.KID, identity.KID())
	}
	if err := s.checkStranger(s.Actor); err != nil {
		return Joined{}, err
	}
	i, err := s.usable(b.Invitation, b.Role)
	if err != nil {
		return Joined{}, err
	}
	if err := s.checkProof(b); err != nil {
		return Joined{}, err
	}
	if err := s.checkJoinKeys(identity, b); err != nil {
		return Joined{}, err
	}
	n := &Node{Node: s.Actor, Operator: i.Operator, Role: b.Role, PBFTKey: b.PBFTKey, AttestKey: b.AttestKey, Addrs: b.Addrs, Since: s.Now}
	if n.Role == RoleVoter {
		n.Role = RoleJoining
	}
	if err := s.admitJoined(n, identity); err != nil {
		return Joined{}, err
	}
	i.State, i.Node = Used, n.Node
	if err := s.saveInvitation(i); err != nil {
		return Joined{}, err
	}
	data := Joined{Node: n.Node, Role: n.Role, Operator: n.Operator, Invitation: i.Key, Addrs: n.Addrs}
	if s.Version >= feature.ConfirmedNodes && i.unconfirmed() {
		data.InvitedBy = i.By
	}
	s.Emit("membership.joined", n.Node, data)
	return data, s.unschedule(i.Expires, prefixInvitation, i.Key)
}

// checkStranger refuses a node that is or was a member.
func (s *step) checkStranger(node string) error {
	n, err := s.node(node)
	if err != nil || n == nil {
		return err
	}
	if n.Role == RoleRemoved {
		return machine.Refuse(CodeRemoved, "start with a fresh data directory and identity", "%s has been removed", node)
	}
	return machine.Refuse(CodeAlreadyMember, "nothing is left to do", "%s is a member (%s)", node, n.Role)
}

// usable is an open invitation for a role.
func (s *step) usable(x string, role Role) (*invitationRecord, error) {
	i, err := s.invitation(x)
	if err != nil {
		return nil, err
	}
	if i == nil {
		return nil, machine.Refuse(CodeInvitationUnknown, "ask an operator for an invitation to this cluster", "nobody has invited with key %s", x)
	}
	if (i.State == Open || i.State == PendingApproval) && i.Expires <= s.Now {
		i.State = Expired // and will be noted so by an entry that has room for it
	}
	v, err := i.view()
	if err != nil {
		return nil, err
	}
	if r := v.Refusal(); r != nil {
		return nil, r
	}
	if role != i.Role {
		return nil, machine.Refuse(machine.CodeNotAuthorized, "join as "+string(i.Role), "invited as %s, not as %s", i.Role, role)
	}
	return i, nil
}

func (s *step) checkProof(b Join) error {
	key, err := goodKey("invitation", b.Invitation)
	if err != nil {
		return err
	}
	if err := s.Verify(b.proof(key, s.Genesis, s.Actor)); err != nil {
		return machine.Refuse(machine.CodeBadSignature, "sign {cluster, node, role, pbft_key, attest_key} with the invitation's key, typ "+sign.TypInvitation, "proof: %v", err)
	}
	return nil
}

// checkJoinKeys wants three good, distinct keys that nobody has or had.
func (s *step) checkJoinKeys(identity sign.PublicKey, b Join) error {
	pbft, err := goodKey("pbft_key", b.PBFTKey)
	if err != nil {
		return err
	}
	attest, err := goodKey("attest_key", b.AttestKey)
	if err != nil {
		return err
	}
	invitation, err := goodKey("invitation", b.Invitation)
	if err != nil {
		return err
	}
	seen := keySet{}
	seen.add(invitation) // the inviter holds it
	for _, k := range []sign.PublicKey{identity, pbft, attest} {
		if taken, err := s.keyTaken(k); err != nil || taken || !seen.add(k) {
			return orInUse(err, k.X())
		}
	}
	return nil
}

// ready makes a joining node a voter; it begins an epoch.
func (s *step) ready(Ready) (VotersChanged, error) {
	n, err := s.acting()
	if err != nil {
		return VotersChanged{}, err
	}
	switch n.Role {
	case RoleVoter:
		return VotersChanged{}, machine.Refuse(CodeAlreadyMember, "nothing is left to do", "%s is a voter", n.Node)
	case RoleObserver:
		return VotersChanged{}, machine.Refuse(machine.CodeNotAuthorized, "have operators invite a new node as voter", "%s was invited as observer", n.Node)
	}
	e, err := s.current()
	if err != nil {
		return VotersChanged{}, err
	}
	staying, err := s.vacateFor(n.Node, e.Voters)
	if err != nil {
		return VotersChanged{}, err
	}
	if len(staying) >= MaxVoters {
		return VotersChanged{}, machine.Refuse(CodeTooManyVoters, "remove a voter first", "there are %d voters, as many as a cluster may have", len(e.Voters))
	}
	n.Role = RoleVoter
	if err := s.saveNode(n); err != nil {
		return VotersChanged{}, err
	}
	return s.beginEpoch(e, append(staying, n.voter()))
}

// beginEpoch starts the epoch after last with other voters, each with the
// attestation key that it has named last.
func (s *step) beginEpoch(last *epochRecord, voters []Voter) (VotersChanged, error) {
	sortVoters(voters)
	for i, v := range voters {
		n, err := s.node(v.Node)
		if err != nil {
			return VotersChanged{}, err
		}
		if n == nil {
			return VotersChanged{}, missing("member", v.Node)
		}
		voters[i].AttestKey = n.AttestKey
	}
	data, err := s.openEpoch(&epochRecord{Epoch: last.Epoch + 1, Voters: voters})
	if err != nil || s.Version >= feature.ChangeQuorums {
		return data, err
	}
	return data, s.resume()
}

// openEpoch logs and saves an epoch that begins with this entry.
func (s *step) openEpoch(e *epochRecord) (data VotersChanged, err error) {
	if err := s.withdrawUnapproved(e.Voters); err != nil {
		return data, err
	}
	if err := s.keepElectorates(e.Epoch - 1); err != nil {
		return data, err
	}
	if err := s.endReplacements(e.Voters); err != nil {
		return data, err
	}
	e.Seq, e.Since = s.Seq, s.Now
	if s.Version >= feature.UnsignedRemovals {
		e.Version = s.Version
	}
	n := len(e.Voters)
	data = VotersChanged{Epoch: e.Epoch, N: n, F: Faults(n), Quorum: Quorum(n), Voters: e.Voters}
	if s.Version >= feature.ApprovedChanges {
		if data.Operators, err = s.operatorKeys(); err != nil {
			return data, err
		}
	}
	if s.Version >= feature.ConfirmedNodes {
		if data.Unconfirmed, err = s.unconfirmedAmong(e.Voters); err != nil {
			return data, err
		}
	}
	s.Emit(machine.EpochEvent, fmt.Sprint(e.Epoch), data)
	return data, s.saveEpoch(e)
}

// announce keeps what a node says of itself. A new build may be what an
// upgrade has waited for.
func (s *step) announce(b Announce) (Announced, error) {
	n, err := s.acting()
	if err != nil {
		return Announced{}, err
	}
	if err := s.checkHeld(n, b); err != nil {
		return Announced{}, err
	}
	if err := s.renew(n, b.AttestKey); err != nil {
		return Announced{}, err
	}
	n.Addrs, n.Speaks = b.Addrs, b.Speaks
	data := Announced{Node: n.Node, Addrs: b.Addrs, Speaks: b.Speaks, AttestKey: n.AttestKey}
	s.Emit("membership.announced", n.Node, data)
	if err := s.saveNode(n); err != nil {
		return data, err
	}
	if err := s.resume(); err != nil {
		return data, err
	}
	return data, s.migrate()
}

// renew gives a node another attestation key, which nobody has or had.
func (s *step) renew(n *Node, x string) error {
	if x == "" || x == n.AttestKey {
		return nil
	}
	key, err := goodKey("attest_key", x)
	if err != nil {
		return err
	}
	if taken, err := s.keyTaken(key); err != nil || taken {
		return orInUse(err, x)
	}
	n.AttestKey = x
	return s.takeKey(key)
}

// acting is the acting node, which must be a member.
func (s *step) acting() (*Node, error) {
	n, err := s.node(s.Actor)
	if err != nil {
		return nil, err
	}
	if n == nil {
		return nil, machine.Refuse(CodeNotMember, "join with an invitation first", "%s is no member", s.Actor)
	}
	if n.Role == RoleRemoved {
		return nil, machine.Refuse(CodeRemoved, "start with a fresh data directory and identity", "%s has been removed", n.Node)
	}
	return n, nil
}
