// Package passkey checks WebAuthn assertions over actions. Nodes and verifiers share it, so the
// result depends on nothing but the bytes: there is no clock, no signature counter and no attestation.
package passkey

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Codes of the refusals that concern passkeys.
const (
	CodeRequired = "passkey_required" // the action needs an assertion, and has none
	CodeBad      = "bad_passkey"      // the assertion does not verify
)

// challengePrefix keeps a challenge from being the hash of anything else that is signed.
const challengePrefix = "deliberd passkey 1\n"

// The layout of authenticator data (WebAuthn §6.1): the hash of the RP ID, the flags, and a counter.
const (
	flagsAt      = sha256.Size
	minAuthData  = flagsAt + 1 + 4
	userPresent  = 0x01
	userVerified = 0x04
)

// Challenge is what a passkey signs for an action. It covers everything but the device's key and
// signature, and the fields of the body that hold assertions.
func Challenge(a sign.Action) ([sha256.Size]byte, error) {
	var body map[string]json.RawMessage
	if err := json.Unmarshal(a.Body, &body); err != nil {
		return [sha256.Size]byte{}, err
	}
	delete(body, "passkey")
	delete(body, "proof")
	text, err := canon.Marshal(map[string]any{
		"actor": a.Actor, "body": body, "cluster": a.Cluster, "id": a.ID, "kind": a.Kind,
	})
	return sha256.Sum256(append([]byte(challengePrefix), text...)), err
}

// Of is the assertion in an action's field passkey, or nil if it has none that can be read.
func Of(a sign.Action) *machine.Assertion {
	var body map[string]json.RawMessage
	var assertion *machine.Assertion
	if json.Unmarshal(a.Body, &body) != nil || canon.DecodeExact(body["passkey"], &assertion) != nil {
		return nil
	}
	return assertion
}

// Verify is [VerifyAt] for a verifier. A proof does not say under which version an answer was given, so it
// accepts what the nodes of any version do.
func Verify(p machine.Passkey, a sign.Action, assertion machine.Assertion) error {
	err := VerifyAt(feature.PasskeyAlgorithms, p, a, assertion)
	if err != nil && VerifyAt(feature.Authority, p, a, assertion) == nil {
		return nil
	}
	return err
}

// VerifyAt says why, under a state-machine version, an assertion is not that of a verified user of this
// passkey over the action.
func VerifyAt(version uint64, p machine.Passkey, a sign.Action, assertion machine.Assertion) error {
	checkClient := checkClientData
	if version < feature.PasskeyAlgorithms {
		if p.JWK.Kty != "EC" {
			return errP256
		}
		checkClient = checkClientBytes
	}
	verify, err := verifierOf(p.JWK)
	if err != nil {
		return err
	}
	if assertion.KID != p.KID || p.KID != KID(p.JWK) {
		return errors.New("it names another passkey")
	}
	authData, err1 := decode(assertion.AuthenticatorData)
	clientData, err2 := decode(assertion.ClientData)
	signature, err3 := decode(assertion.Signature)
	if errors.Join(err1, err2, err3) != nil {
		return errors.New("a field is not base64url without padding")
	}
	challenge, err := Challenge(a)
	if err != nil {
		return errors.New("the action's body is not a JSON object")
	}
	if err := checkClient(string(clientData), encode(challenge[:]), p.Origins); err != nil {
		return err
	}
	if err := checkAuthData(authData, p.RPID); err != nil {
		return err
	}
	clientHash := sha256.Sum256(clientData)
	if !verify(append(authData, clientHash[:]...), signature) {
		return errors.New("its signature is wrong")
	}
	return nil
}

func checkAuthData(data []byte, rpID string) error {
	switch {
	case len(data) < minAuthData:
		return errors.New("its authenticator data is too short")
	case [sha256.Size]byte(data) != sha256.Sum256([]byte(rpID)):
		return errors.New("it was made for another relying party than " + rpID)
	case data[flagsAt]&userPresent == 0:
		return errors.New("the authenticator has not found the user present")
	case data[flagsAt]&userVerified == 0:
		return errors.New("the authenticator has not verified the user, by a PIN or a fingerprint")
	}
	return nil
}

func encode(data []byte) string { return base64.RawURLEncoding.EncodeToString(data) }

// decode accepts one spelling of each value. Go's decoder alone would skip line breaks.
func decode(text string) ([]byte, error) {
	data, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || encode(data) != text {
		return nil, errors.New("not base64url")
	}
	return data, nil
}
