package passkey_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/internal/testkit/authenticator"
	"github.com/deliberd/deliberd/machine"
)

// Package proof has the table of valid and invalid assertions, which the SDKs share.

var (
	ada   = authenticator.New("ada")
	draft = authenticator.Draft{Cluster: "c", ID: "1", Kind: "agora.vote", Actor: "ada"}
	yes   = draft.With(map[string]string{"choice": "yes"})
)

// The expected values were computed with openssl, from the texts that docs/reference/passkeys.md describes.
func TestTheChallengeAndTheThumbprintHaveTheirDocumentedForms(t *testing.T) {
	challenge, err := passkey.Challenge(draft.With(map[string]string{"choice": "yes", "passkey": "x", "proof": "y"}))
	if got := base64.RawURLEncoding.EncodeToString(challenge[:]); err != nil || got != "wlrmFARA0QcBKV_tL5XM_D8olhU-mpsoPKdwS5xJoMI" {
		t.Errorf("the challenge is %s: %v", got, err)
	}
	jwk := machine.PasskeyJWK{
		Kty: "EC", Crv: "P-256",
		X: "MKBCTNIcKUSDii11ySs3526iDZ8AiTo7Tu6KPAqv7D4", Y: "4Etl6SRW2YiLUrN5vfvVHuhp7x8PxltmWWlbbM4IFyM",
	}
	p, err := passkey.New(jwk, "example.org", []string{"https://example.org"})
	if err != nil || p.KID != "cn-I_WNMClehiVp51i_0VpOENW1upEerA8sEam5hn-s" {
		t.Errorf("the thumbprint is %s: %v", p.KID, err)
	}
}

func TestAnAssertionCoversEveryPartOfItsAction(t *testing.T) {
	assertion := ada.Assert(yes)
	if err := passkey.Verify(ada.Passkey, yes, assertion); err != nil {
		t.Fatal(err)
	}
	changed := yes
	for _, part := range []*string{&changed.Actor, &changed.Cluster, &changed.ID, &changed.Kind} {
		changed = yes
		if *part += "2"; passkey.Verify(ada.Passkey, changed, assertion) == nil {
			t.Errorf("it verifies for %+v", changed)
		}
	}
}

// Whatever the comparison of bytes accepts, a JSON parser must read in the same way, if it can read it at all.
func FuzzAcceptedClientDataNamesTheChallengeAndTheOrigin(f *testing.F) {
	var usual authenticator.Signed
	ada.Assert(yes, func(s *authenticator.Signed) { usual = *s })
	want := firstTokens(usual.ClientData)
	if len(want) != 7 {
		f.Fatal(want)
	}
	f.Add(usual.ClientData, usual.AuthData)
	f.Add(`{"type":"webauthn.get","challenge":"","origin":"`, usual.AuthData[:36])
	f.Fuzz(func(t *testing.T, clientData string, authData []byte) {
		assertion := ada.Assert(yes, func(s *authenticator.Signed) { s.ClientData, s.AuthData = clientData, authData })
		if passkey.VerifyAt(feature.Latest, ada.Passkey, yes, assertion) == nil {
			var got map[string]any
			err := json.Unmarshal([]byte(strings.TrimPrefix(clientData, "\ufeff")), &got)
			if err != nil || got["type"] != want[2] || got["challenge"] != want[4] || got["origin"] != want[6] {
				t.Errorf("accepted %v: %v", got, err)
			}
		}
		if passkey.VerifyAt(feature.Authority, ada.Passkey, yes, assertion) != nil {
			return
		}
		if got := firstTokens(clientData); !slices.Equal(got, want) {
			t.Errorf("accepted %v", got)
		}
		if !bytes.HasPrefix(authData, usual.AuthData[:32]) || authData[32]&5 != 5 {
			t.Errorf("accepted %x", authData)
		}
	})
}

// firstTokens reads the opening brace and three fields.
func firstTokens(text string) (tokens []json.Token) {
	decoder := json.NewDecoder(strings.NewReader(text))
	for range 7 {
		if token, err := decoder.Token(); err == nil {
			tokens = append(tokens, token)
		}
	}
	return tokens
}

func FuzzNobodyElseMakesAnAssertion(f *testing.F) {
	good := ada.Assert(yes)
	f.Add(good.AuthenticatorData, good.ClientData, good.Signature)
	f.Fuzz(func(t *testing.T, authData, clientData, signature string) {
		a := machine.Assertion{KID: ada.KID, AuthenticatorData: authData, ClientData: clientData, Signature: signature}
		if accepted := passkey.Verify(ada.Passkey, yes, a) == nil; accepted != (a == good) {
			t.Errorf("accepted is %v for %+v", accepted, a)
		}
	})
}

func FuzzAnAcceptedOriginIsOnlyASchemeAndAHost(f *testing.F) {
	f.Add("example.org", "https://a.example.org:8443")
	f.Add("localhost", "http://localhost:7700")
	f.Fuzz(func(t *testing.T, rpID, origin string) {
		if _, err := passkey.New(ada.JWK, rpID, []string{origin}); err != nil {
			return
		}
		u, err := url.Parse(origin)
		if err != nil || u.Scheme+"://"+u.Host != origin || !strings.HasSuffix("."+u.Hostname(), "."+rpID) {
			t.Errorf("accepted %q for %q: %v", origin, rpID, err)
		}
	})
}

func TestAPasskeyNeverHasTheKIDOfADevice(t *testing.T) {
	p := authenticator.NewEdDSA("ada")
	device, err := sign.ParseX(p.JWK.X)
	if err != nil || device.KID() == p.KID {
		t.Errorf("both have the kid %s, or: %v", p.KID, err)
	}
}

// costliest has the slowest key of each algorithm.
var costliest = []*authenticator.Authenticator{ada, authenticator.NewEdDSA("ada"), authenticator.NewRSA("ada", 4096, 1<<31-1)}

func FuzzAnAcceptedKeyHasOneSpelling(f *testing.F) {
	for _, a := range costliest {
		f.Add(passkey.FormatKey(a.JWK))
	}
	f.Fuzz(func(t *testing.T, word string) {
		jwk, _ := passkey.ParseKey(word)
		if _, err := passkey.New(jwk, ada.RPID, ada.Origins); err == nil && passkey.FormatKey(jwk) != word {
			t.Errorf("accepted %q", word)
		}
	})
}

func BenchmarkVerify(b *testing.B) {
	for _, a := range costliest {
		b.Run(a.JWK.Kty, func(b *testing.B) {
			assertion := a.Assert(yes)
			for b.Loop() {
				if err := passkey.Verify(a.Passkey, yes, assertion); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
