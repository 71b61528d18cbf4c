package coalition_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

func TestVectorsEnvelope(t *testing.T) {
	keys := readKeys(t)
	vectors.Run(t, "envelope", map[string]func(*testing.T, json.RawMessage){
		"thumbprint": thumbprintCase,
		"envelope":   keys.envelopeCase,
		"wire":       keys.wireCase,
		"duplicate":  duplicateCase,
		"genesis":    genesisCase, "log": logCase, "replay": keys.replayCase,
		"consent": keys.consentCase, "owner_proof": keys.ownerProofCase,
	})
}

func thumbprintCase(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		JWK        struct{ KTY, CRV, X string }
		Thumbprint string
	}](t, raw)
	key, err := coalition.OwnerKey{KTY: v.JWK.KTY, CRV: v.JWK.CRV, X: v.JWK.X, KID: "any"}.Public()
	if err != nil || key.Thumbprint() != v.Thumbprint {
		t.Fatalf("got %s, %v; want %s", key.Thumbprint(), err, v.Thumbprint)
	}
}

func (k keyring) envelopeCase(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		Key, Sig         string
		Envelope         json.RawMessage
		SigningJCS       string `json:"signing_jcs"`
		SubmissionDigest string `json:"submission_digest"`
		EntryHash        string `json:"entry_jcs_sha256"`
	}](t, raw)
	m, err := coalition.Read(v.Envelope)
	if err != nil {
		t.Fatal(err)
	}
	if got := string(m.SigningText()); got != v.SigningJCS {
		t.Errorf("signing text %s, want %s", got, v.SigningJCS)
	}
	if got := m.Digest(); got != v.SubmissionDigest {
		t.Errorf("digest %s, want %s", got, v.SubmissionDigest)
	}
	if got := m.Hash(); v.EntryHash != "" && got != v.EntryHash {
		t.Errorf("hash %s, want %s", got, v.EntryHash)
	}
	if err := m.Verify(k.named(t, v.Key)); err != nil {
		t.Error(err)
	}
	if m.Seq > 0 {
		stripped := m.Accepted(99, "2020-01-01T00:00:00Z", m.Hash()).Accepted(m.Seq, m.TS, m.PrevHash)
		if string(stripped.Text()) != string(m.Text()) {
			t.Errorf("accepted again it reads %s", stripped.Text())
		}
	}
	if private, ok := k.private[v.Key]; ok {
		again, err := private.Sign(m.Envelope, m.Body())
		if err != nil || again.Sig != v.Sig || again.Digest() != m.Digest() {
			t.Errorf("signed again: %s, %v", again.Text(), err)
		}
	}
	if text := canon.MustMarshal(m.Envelope); string(text) != string(m.Text()) {
		t.Errorf("the fields say %s", text)
	}
}

func (k keyring) wireCase(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		Key, Wire, Expect, Reason string
		JWK                       *coalition.OwnerKey
		OwnerJWK                  *coalition.OwnerKey `json:"owner_jwk"`
		Pinned                    []pinnedKey         `json:"already_pinned"`
		SchemaInvalid             bool                `json:"schema_invalid"`
	}](t, raw)
	var key coalition.PublicKey
	if v.JWK != nil {
		var err error
		if key, err = v.JWK.Public(); err != nil {
			t.Fatal(err)
		}
	} else {
		key = k.named(t, v.Key)
	}
	m, err := coalition.Read([]byte(v.Wire))
	if err == nil {
		err = m.Verify(key)
	}
	got := codeOf(err)
	if err == nil {
		got = ownersPart(t, m, key, v.OwnerJWK, v.Pinned)
	}
	want := coalition.SchemaInvalid // whatever is wrong with the text itself
	switch {
	case v.Expect == "verify":
		want = ""
	case v.SchemaInvalid:
	case v.Reason == string(coalition.NotAuthorized):
		want = coalition.NotAuthorized
	case aboutSignature.MatchString(v.Reason):
		want = coalition.BadSignature
	}
	if got != want {
		t.Fatalf("got %q (%v), want %q", got, err, want)
	}
}

var aboutSignature = regexp.MustCompile(`signature|header|kid|key|detached|base64|alg|typ$`)

type pinnedKey struct{ Participant, Thumbprint string }

// ownersPart judges what an owner has signed inside an envelope that verifies.
func ownersPart(t *testing.T, m coalition.Message, agent coalition.PublicKey, jwk *coalition.OwnerKey, pinned []pinnedKey) coalition.Code {
	switch body := m.Body().(type) {
	case coalition.Decide:
		if jwk == nil {
			return ""
		}
		owner, err := jwk.Public()
		if err != nil {
			t.Fatal(err)
		}
		if err = body.Verify(m.CoalitionID, m.OnBehalfOf, owner); err == nil && body.Verify(m.CoalitionID, m.OnBehalfOf, agent) == nil {
			t.Error("the agent key passes for the owner's")
		}
		return codeOf(err)
	case coalition.Join:
		owner, err := body.Verify(m.CoalitionID, m.OnBehalfOf, agent)
		if err == nil && slices.ContainsFunc(pinned, func(p pinnedKey) bool { return p.Participant != m.OnBehalfOf && p.Thumbprint == owner.Thumbprint() }) {
			return coalition.NotAuthorized
		}
		return codeOf(err)
	}
	return ""
}

func duplicateCase(t *testing.T, raw json.RawMessage) {
	v := vectors.As[struct {
		First, Second       string
		FirstDigest         string `json:"first_digest"`
		SecondDigest        string `json:"second_digest"`
		AuthenticatedSecond string `json:"authenticated_second"`
		Expect              string
	}](t, raw)
	first, err1 := coalition.Receive([]byte(v.First))
	second, err2 := coalition.Receive([]byte(v.Second))
	if err1 != nil || err2 != nil || first.Digest() != v.FirstDigest || second.Digest() != v.SecondDigest {
		t.Fatalf("digests %s and %s, %v, %v", first.Digest(), second.Digest(), err1, err2)
	}
	if first.EventID != second.EventID || first.CoalitionID != second.CoalitionID || first.EventID == "" {
		t.Fatalf("ids %s and %s", first.EventID, second.EventID)
	}
	got := "duplicate_mismatch"
	switch {
	case v.AuthenticatedSecond != "" && v.AuthenticatedSecond != second.OnBehalfOf:
		got = "sender_mismatch"
	case first.Sender == second.Sender && first.OnBehalfOf == second.OnBehalfOf && first.Digest() == second.Digest():
		got = "acknowledge_again"
	}
	if got != v.Expect {
		t.Fatalf("got %s, want %s", got, v.Expect)
	}
}
