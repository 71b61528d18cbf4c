package membership

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// From [feature.ConfirmedNodes] on, a node counts as an operator's only if that operator has signed for its key: in
// a genesis, by making the invitation whose key has signed the node's, or with [KindConfirm].

// KindConfirm is how an operator signs the key of a node that another operator has invited for it.
var KindConfirm = machine.DeclareAction(table, "confirm", operators, "Confirm that a node which another operator invited for you is yours.",
	(*step).confirm, machine.Binding, machine.Since(feature.ConfirmedNodes))

// Confirm is the body of membership.confirm. [NewConfirm] makes one. It takes the node's private key,
// so an operator cannot confirm an id that it has only read in a list.
type Confirm struct {
	Node  string `json:"node" is:"peer"`
	Proof string `json:"proof" is:"jws" doc:"Detached JWS by the node's identity key, typ deliberd-proof, over the canonical JSON of {cluster, confirm}, where confirm is the node's id."`
}

// Confirmed is the result of membership.confirm and the data of membership.confirmed.
type Confirmed struct {
	Node     string `json:"node"`
	Operator string `json:"operator"`
}

// Unconfirmed is a node that one operator has invited for another, which has not signed its key.
// The inviter knew the invitation's secret, so it may be the one that runs the node.
type Unconfirmed struct {
	Node      string `json:"node"`
	Operator  string `json:"operator" doc:"The operator that the invitation names. As a voter, the node adds to the weight of its approvals."`
	InvitedBy string `json:"invited_by" doc:"The operator that the node counts for when the question is who can lie."`
}

// NewConfirm makes the body with which an operator confirms the node that has this identity key.
func NewConfirm(cluster string, identity sign.Key) (b Confirm, err error) {
	b.Node = identity.Public().PeerID()
	proof := b.proof(identity.Public(), cluster)
	b.Proof, err = identity.Detached(proof.Typ, proof.Payload)
	return b, err
}

// Signatures implements machine.Signer: the node's proof.
func (b Confirm) Signatures(genesis, _ string) []machine.Signature {
	key, err := NodeKey(b.Node)
	if err != nil {
		return nil // the handler knows no such node
	}
	return []machine.Signature{b.proof(key, genesis)}
}

func (b Confirm) proof(key sign.PublicKey, genesis string) machine.Signature {
	payload := canon.MustMarshal(map[string]string{"cluster": genesis, "confirm": b.Node})
	return machine.Signature{Key: key, Typ: sign.TypProof, Payload: payload, JWS: b.Proof}
}

// confirm changes nothing for a node that is confirmed already, so it can be repeated.
func (s *step) confirm(b Confirm) (Confirmed, error) {
	n, err := s.member(b.Node)
	if err != nil {
		return Confirmed{}, err
	}
	if n.Operator != s.Actor {
		return Confirmed{}, machine.Refuse(machine.CodeNotAuthorized, "have "+n.Operator+" confirm it, or invite a new node yourself",
			"%s was admitted for %s", n.Node, n.Operator)
	}
	key, err := NodeKey(n.Node)
	if err != nil {
		return Confirmed{}, err
	}
	if err := s.Verify(b.proof(key, s.Genesis)); err != nil {
		return Confirmed{}, machine.Refuse(machine.CodeBadSignature, "run `deliberd operator confirm` on the node's machine", "proof: %v", err)
	}
	data := Confirmed{Node: n.Node, Operator: n.Operator}
	open, err := s.unconfirmedInvitations()
	i := open[n.Node]
	if err != nil || i == nil {
		return data, err
	}
	i.Confirmed = true
	s.Emit("membership.confirmed", n.Node, data)
	return data, s.saveInvitation(i)
}

// unconfirmed reports whether a node has joined by the invitation without its operator's signature.
// Invitations are kept for ever, so this also holds for nodes that joined under an earlier version.
func (i *invitationRecord) unconfirmed() bool {
	return i.State == Used && i.By != i.Operator && !i.Confirmed
}

// unconfirmedInvitations has the invitations of the unconfirmed nodes, by node, removed ones too.
func (s state) unconfirmedInvitations() (map[string]*invitationRecord, error) {
	found := map[string]*invitationRecord{}
	if version, err := s.uint(keyVersion); err != nil || version < feature.ConfirmedNodes {
		return found, err
	}
	err := machine.EachRecord(s.tx, prefixInvitation, "", func(_ string, i *invitationRecord) (bool, error) {
		if i.unconfirmed() {
			found[i.Node] = new(*i)
		}
		return true, nil
	})
	return found, err
}

// IsUnconfirmed reports whether a node is [Unconfirmed]. It then acts for no operator.
func IsUnconfirmed(tx machine.Tx, node string) (bool, error) {
	open, err := state{tx}.unconfirmedInvitations()
	return open[node] != nil, err
}

// unconfirmedAmong lists those of the voters that are unconfirmed, in the same order.
func (s state) unconfirmedAmong(voters []Voter) (out []Unconfirmed, err error) {
	open, err := s.unconfirmedInvitations()
	for _, v := range voters {
		if i := open[v.Node]; i != nil {
			out = append(out, Unconfirmed{Node: v.Node, Operator: v.Operator, InvitedBy: i.By})
		}
	}
	return out, err
}

// Attributed is nodes as lists show them: an unconfirmed one has its inviter as Operator, and the
// operator that its invitation names as UnconfirmedFor.
func Attributed(tx machine.Tx, nodes []Node) ([]Node, error) {
	open, err := state{tx}.unconfirmedInvitations()
	nodes = slices.Clone(nodes)
	for k, n := range nodes {
		if i := open[n.Node]; i != nil {
			nodes[k].Operator, nodes[k].UnconfirmedFor = i.By, n.Operator
		}
	}
	return nodes, err
}

// Attributed is the epoch's voters, each unconfirmed one with its inviter as Operator.
func (c VotersChanged) Attributed() []Voter {
	voters := slices.Clone(c.Voters)
	for _, u := range c.Unconfirmed {
		if i := slices.IndexFunc(voters, func(v Voter) bool { return v.Node == u.Node }); i >= 0 {
			voters[i].Operator = u.InvitedBy
		}
	}
	return voters
}
