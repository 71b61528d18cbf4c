// Package authenticator is a WebAuthn authenticator and its browser in software, for tests. Its keys
// and signatures depend only on names and actions, so a test gives the same bytes in every run.
package authenticator

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/machine"
)

// Where the passkeys of [New] work.
const (
	RPID   = "localhost"
	Origin = "http://localhost:7700"
)

// Authenticator holds one passkey.
type Authenticator struct {
	machine.Passkey
	sign func(message []byte) []byte
}

// Signed is what an assertion signs.
type Signed struct {
	AuthData   []byte
	ClientData string
}

// Assert answers the challenge of an action as a browser does. The changes come before the signature.
func (a *Authenticator) Assert(action sign.Action, changes ...func(*Signed)) machine.Assertion {
	const presentAndVerified = 0x05
	challenge, rpHash := must(passkey.Challenge(action)), sha256.Sum256([]byte(a.RPID))
	s := Signed{
		AuthData: append(rpHash[:], presentAndVerified, 0, 0, 0, 0),
		ClientData: `{"type":"webauthn.get","challenge":"` + encode(challenge[:]) +
			`","origin":"` + a.Origins[0] + `","crossOrigin":false}`,
	}
	for _, change := range changes {
		change(&s)
	}
	clientHash := sha256.Sum256([]byte(s.ClientData))
	return machine.Assertion{
		KID: a.KID, AuthenticatorData: encode(s.AuthData), ClientData: encode([]byte(s.ClientData)),
		Signature: encode(a.sign(slices.Concat(s.AuthData, clientHash[:]))),
	}
}

// Draft is an action that has no signature yet.
type Draft struct{ Cluster, ID, Kind, Actor string }

// With is the action with a body.
func (d Draft) With(body any) sign.Action {
	return sign.Action{Cluster: d.Cluster, ID: d.ID, Kind: d.Kind, Actor: d.Actor, Body: canon.MustMarshal(body)}
}

// Confirm is a body with an assertion in its field passkey. A nil authenticator adds none.
func (a *Authenticator) Confirm(d Draft, body any) map[string]any {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(canon.MustMarshal(body), &fields); err != nil {
		panic(err)
	}
	out := map[string]any{}
	for name, value := range fields {
		out[name] = value
	}
	if a != nil {
		out["passkey"] = a.Assert(d.With(body))
	}
	return out
}

// Registration is the body of registry.passkey that adds this passkey.
func (a *Authenticator) Registration(d Draft, name string) map[string]any {
	body := map[string]any{"name": name, "jwk": a.JWK, "credential_id": a.KID, "rp_id": a.RPID, "origins": a.Origins}
	body["proof"] = a.Assert(d.With(body))
	return body
}

func encode(data []byte) string { return base64.RawURLEncoding.EncodeToString(data) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
