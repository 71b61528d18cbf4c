package membership

import (
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/machine"
)

// From [feature.KeyProofs] on, nobody can take another's key or change id by naming it first, as a leader could,
// which sees every action before it is ordered.
//
// A key is then reserved only by a proof that it is held, or with a quorum's approval. The keys of an invitation
// and an observer's PBFT and attestation keys need neither, so they reserve nothing. They never sign for a voter.

// Prove adds the proof that the node holds key, which becomes its AttestKey. Versions before 4 refuse
// a body with a proof.
func (b *Announce) Prove(cluster, node string, key sign.Key) (err error) {
	b.AttestKey = key.Public().X()
	proof := b.proof(key.Public(), cluster, node)
	b.AttestProof, err = key.Detached(proof.Typ, proof.Payload)
	return err
}

// Signatures implements machine.Signer: the attestation key's proof.
func (b Announce) Signatures(genesis, node string) []machine.Signature {
	key, err := sign.ParseX(b.AttestKey)
	if err != nil || b.AttestProof == "" {
		return nil // the handler says so
	}
	return []machine.Signature{b.proof(key, genesis, node)}
}

func (b Announce) proof(key sign.PublicKey, genesis, node string) machine.Signature {
	payload := canon.MustMarshal(map[string]string{"cluster": genesis, "node": node, "attest_key": b.AttestKey})
	return machine.Signature{Key: key, Typ: sign.TypProof, Payload: payload, JWS: b.AttestProof}
}

// checkHeld refuses a new attestation key without the proof that the node holds it.
func (s *step) checkHeld(n *Node, b Announce) error {
	if s.Version < feature.KeyProofs || b.AttestKey == "" || b.AttestKey == n.AttestKey {
		return nil
	}
	key, err := goodKey("attest_key", b.AttestKey)
	if err != nil {
		return err
	}
	if err := s.Verify(b.proof(key, s.Genesis, s.Actor)); err != nil {
		return machine.Refuse(machine.CodeBadSignature, "sign {cluster, node, attest_key} with the new key, typ "+sign.TypProof,
			"attest_proof: %v", err)
	}
	return nil
}

// KeyTaken reports whether the key with this x is reserved, so that no node can name it any more.
func KeyTaken(tx machine.Tx, x string) (bool, error) {
	key, err := sign.ParseX(x)
	if err != nil {
		return false, err
	}
	return state{tx}.keyTaken(key)
}

// Prove adds the proof that the inviter holds key, which becomes the invitation's. Versions before 4
// refuse a body with a proof.
func (b *Invite) Prove(cluster, inviter string, key sign.Key) (err error) {
	b.Key = key.Public().X()
	proof := b.proof(key.Public(), cluster, inviter)
	b.Proof, err = key.Detached(proof.Typ, proof.Payload)
	return err
}

// Signatures implements machine.Signer: the proof of the invitation's key.
func (b Invite) Signatures(genesis, inviter string) []machine.Signature {
	key, err := sign.ParseX(b.Key)
	if err != nil || b.Proof == "" {
		return nil // the handler refuses a bad key
	}
	return []machine.Signature{b.proof(key, genesis, inviter)}
}

func (b Invite) proof(key sign.PublicKey, genesis, inviter string) machine.Signature {
	payload := canon.MustMarshal(map[string]string{"cluster": genesis, "inviter": inviter})
	return machine.Signature{Key: key, Typ: sign.TypProof, Payload: payload, JWS: b.Proof}
}

// claimInvitationKey refuses a key that is reserved, or is or was an invitation's. Clients of earlier
// releases send no proof, so it is optional. But an invitation with one replaces an invitation
// without, unless a node has joined by that.
func (s *step) claimInvitationKey(key sign.PublicKey, b Invite) error {
	if taken, err := s.keyTaken(key); err != nil || taken {
		return orInUse(err, key.X())
	}
	if s.Version < feature.KeyProofs {
		return s.takeKey(key)
	}
	if b.Proof != "" {
		if err := s.Verify(b.proof(key, s.Genesis, s.Actor)); err != nil {
			return machine.Refuse(machine.CodeBadSignature, "sign {cluster, inviter} with the invitation's key, typ "+sign.TypProof,
				"proof: %v", err)
		}
	}
	switch before, err := s.invitation(key.X()); {
	case err != nil || before == nil:
		return err
	case b.Proof == "" || before.Proven || before.State == Used:
		return orInUse(nil, key.X())
	case before.unused():
		return s.withdrawInvitation(before)
	}
	return nil
}

// admitJoined saves a node that has joined, and takes the keys that it may reserve.
func (s *step) admitJoined(n *Node, identity sign.PublicKey) error {
	if s.Version < feature.KeyProofs || n.Role != RoleObserver {
		return s.admit(n)
	}
	if err := s.takeKey(identity); err != nil {
		return err
	}
	return s.saveNode(n)
}

// newChangeID is the id of a change that the action proposes: the action's own, or a [spare.ID] if
// another change has or had that. Approvers read a change's id from the cluster, so it can differ
// from the action's without a second signature.
func (s *step) newChangeID() (string, error) {
	id := s.ID
	if s.Version < feature.KeyProofs {
		return id, nil
	}
	used, err := machine.Has(s.tx, prefixChangeID+id)
	if err == nil && !used {
		used, err = machine.Has(s.tx, prefixChange+id) // from before this version
	}
	if err != nil {
		return "", err
	}
	if used {
		id = spare.ID(s.Step)
	}
	return id, s.tx.Put([]byte(prefixChangeID+id), []byte{})
}
