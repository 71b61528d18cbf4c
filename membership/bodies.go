package membership

import (
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Role is what a node is in the cluster.
type Role string

// The roles. A node is invited as voter or observer.
const (
	RoleVoter    Role = "voter"
	RoleObserver Role = "observer"
	RoleJoining  Role = "joining" // invited as voter, not ready yet
	RoleRemoved  Role = "removed" // for ever
)

// MaxExpiryMS is how long an invitation, and any pending change, may stay open: 7 days.
const MaxExpiryMS = 7 * day

// Invite is the body of membership.invite.
type Invite struct {
	Key         string `json:"key" is:"key" doc:"x of the invitation's public key"`
	Role        Role   `json:"role" enum:"voter,observer"`
	ExpiresInMS int64  `json:"expires_in_ms" minimum:"1" maximum:"604800000" doc:"how long it can be used, from when it is ordered; 7 days at most"`
	Operator    string `json:"operator,omitempty" is:"principal" doc:"Operator that will own the node; by default the replaced voter's, or else the inviter."`
	Replaces    string `json:"replaces,omitempty" is:"peer" since:"5" doc:"A voter that is removed in the epoch in which the new one begins to vote."`
	// Proof keeps another operator from taking Key first: see [Invite.Prove].
	Proof string `json:"proof,omitempty" is:"jws" since:"4" doc:"Detached JWS by the invitation's key, typ deliberd-proof, over the canonical JSON of {cluster, inviter}. With it, nobody can take the key first."`
}

// Approve is the body of membership.approve.
type Approve struct {
	Change   string `json:"change" is:"ulid" doc:"Id of the change, from the response to its proposal or from membership.changes."`
	Unsigned bool   `json:"unsigned,omitempty" doc:"When approving a removal: same meaning as unsigned in membership.remove."`
}

// Join is the body of membership.join; the actor is the joining node's peer id
// and signs with its identity key. [Invitation.Join] makes one.
type Join struct {
	Invitation string   `json:"invitation" is:"key" doc:"x of the invitation's public key"`
	Role       Role     `json:"role" enum:"voter,observer"`
	PBFTKey    string   `json:"pbft_key" is:"key"`
	AttestKey  string   `json:"attest_key" is:"key"`
	Addrs      []string `json:"addrs,omitempty" is:"multiaddr" maxItems:"16" uniqueItems:"true"`
	Proof      string   `json:"proof" is:"jws" doc:"detached JWS by the invitation's key, typ deliberd-invitation, over the canonical JSON of {cluster, node, role, pbft_key, attest_key}"`
}

// Ready is the body of membership.ready.
type Ready struct{}

// Remove is the body of membership.remove.
type Remove struct {
	Node string `json:"node" is:"peer"`
	// Unsigned has nodes order the removal of a voter also while too few voters
	// sign the log; without it they refuse. From version 4 a quorum must ask for it: see [EndsUnsigned].
	Unsigned bool `json:"unsigned,omitempty" doc:"Remove a voter even if too few voters are signing the log; a quorum of operators must ask for this. Attestation then stops, and no node can join."`
}

// Announce is the body of membership.announce: what the acting node says of
// itself, replacing what it said before.
type Announce struct {
	Addrs  []string `json:"addrs" is:"multiaddr" minItems:"1" maxItems:"16" uniqueItems:"true" doc:"where others reach it"`
	Speaks uint64   `json:"speaks,omitempty" minimum:"1" doc:"Highest state-machine version that the node's build supports; 1 by default."`
	// AttestKey replaces the node's attestation key from the next epoch on.
	AttestKey string `json:"attest_key,omitempty" is:"key" doc:"New attestation key, used after the next change of the voter set; by default the current key is kept."`
	// AttestProof is needed with a new AttestKey from version 4: see [Announce.Prove].
	AttestProof string `json:"attest_proof,omitempty" is:"jws" since:"4" doc:"Detached JWS by the new attestation key, typ deliberd-proof, over the canonical JSON of {cluster, node, attest_key}."`
}

// ProofPayload is what an invitation's key signs (typ sign.TypInvitation) for
// a joining node: the canonical JSON of {cluster, node, role, pbft_key, attest_key}.
func ProofPayload(cluster, node string, role Role, pbftKey, attestKey string) []byte {
	return canon.MustMarshal(struct {
		Cluster   string `json:"cluster"`
		Node      string `json:"node"`
		Role      Role   `json:"role"`
		PBFTKey   string `json:"pbft_key"`
		AttestKey string `json:"attest_key"`
	}{cluster, node, role, pbftKey, attestKey})
}

// Signatures implements machine.Signer: the invitation's proof.
func (b Join) Signatures(genesis, node string) []machine.Signature {
	key, err := sign.ParseX(b.Invitation)
	if err != nil {
		return nil // the handler says so
	}
	return []machine.Signature{b.proof(key, genesis, node)}
}

func (b Join) proof(invitation sign.PublicKey, genesis, node string) machine.Signature {
	return machine.Signature{Key: invitation, Typ: sign.TypInvitation, Payload: ProofPayload(genesis, node, b.Role, b.PBFTKey, b.AttestKey), JWS: b.Proof}
}

// goodKey is a key from a body that has the right shape.
func goodKey(name, x string) (sign.PublicKey, error) {
	key, err := sign.ParseX(x)
	if err != nil {
		return key, machine.Refuse(CodeBadKey, "make a new key", "%s: %v", name, err)
	}
	return key, nil
}
