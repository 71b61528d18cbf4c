package coalition

import "github.com/deliberd/deliberd/internal/base/canon"

// consentText is what an owner signs to decide.
func consentText(coalitionID, participant string, d Decide) []byte {
	return canon.MustMarshal(struct {
		CoalitionID string  `json:"coalition_id"`
		Participant string  `json:"participant"`
		Subject     Subject `json:"subject"`
		Choice      string  `json:"choice"`
		Consent     bool    `json:"consent"`
		DecidedAt   string  `json:"decided_at"`
	}{coalitionID, participant, d.Subject, d.Choice, d.Consent, d.DecidedAt})
}

// SignConsent fills in ConsentSig with the key, which is the owner's.
func (k Key) SignConsent(coalitionID, participant string, d Decide) (Decide, error) {
	var err error
	d.ConsentSig, err = k.sign(consentText(coalitionID, participant, d))
	return d, err
}

// Verify checks ConsentSig under the owner key pinned for participant, the
// envelope's on_behalf_of. It errs with bad_signature.
func (d Decide) Verify(coalitionID, participant string, owner PublicKey) error {
	return owner.verify(consentText(coalitionID, participant, d), d.ConsentSig)
}

// ownerText is what an owner signs to be bound to a participant.
func ownerText(coalitionID, participant string, j Join) []byte {
	return canon.MustMarshal(struct {
		CoalitionID string   `json:"coalition_id"`
		Participant string   `json:"participant"`
		CardURL     string   `json:"card_url"`
		OwnerKey    OwnerKey `json:"owner_key"`
	}{coalitionID, participant, j.CardURL, j.OwnerKey})
}

// SignJoin fills in OwnerKey and OwnerProof with the key, which is the owner's.
func (k Key) SignJoin(coalitionID, participant string, j Join) (Join, error) {
	var err error
	j.OwnerKey = k.Public().JWK()
	j.OwnerProof, err = k.sign(ownerText(coalitionID, participant, j))
	return j, err
}

// Verify returns the owner key of a join if OwnerProof binds it to participant,
// the envelope's on_behalf_of, and it is not the agent's key. It errs with
// bad_signature.
//
// A host then refuses with not_authorized a key whose thumbprint it has pinned
// for another participant of the Coalition.
func (j Join) Verify(coalitionID, participant string, agent PublicKey) (owner PublicKey, err error) {
	if owner, err = j.OwnerKey.Public(); err != nil {
		return PublicKey{}, err
	}
	if owner.Thumbprint() == agent.Thumbprint() {
		return PublicKey{}, refuse(BadSignature, "owner_key is the agent's own key; an owner needs another one")
	}
	return owner, owner.verify(ownerText(coalitionID, participant, j), j.OwnerProof)
}
