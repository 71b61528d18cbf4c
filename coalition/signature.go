package coalition

import (
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

func (k PublicKey) signature(text []byte, jws string) machine.Signature {
	return machine.Signature{Key: k.key, KID: k.kid, Typ: sign.TypJOSE, Payload: text, JWS: jws}
}

// Signature is what [Message.Verify] checks, for hosts that check many at once.
func (m Message) Signature(key PublicKey) machine.Signature {
	return key.signature(m.SigningText(), m.Sig)
}

// Signature is what [Decide.Verify] checks.
func (d Decide) Signature(coalitionID, participant string, owner PublicKey) machine.Signature {
	return owner.signature(consentText(coalitionID, participant, d), d.ConsentSig)
}

// Signature is what [Join.Verify] checks under the key that the join brings.
func (j Join) Signature(coalitionID, participant string, owner PublicKey) machine.Signature {
	return owner.signature(ownerText(coalitionID, participant, j), j.OwnerProof)
}

// SignEnvelope is the signature of an envelope that is complete but for Sig and
// the members that the host adds on acceptance.
func (k Key) SignEnvelope(e Envelope) (string, error) {
	text, err := canon.Marshal(e)
	if err != nil {
		return "", refuse(SchemaInvalid, "%v", err)
	}
	return k.sign(without(text, unsignedMembers...))
}
