package machine

import (
	"cmp"

	"github.com/deliberd/deliberd/internal/base/sign"
)

// Step is one change of a machine's state, or one read of it: what handlers
// work on. Changes reach the state only if the action is accepted.
type Step struct {
	Tx
	Ctx
	Actor  string  // who acts or reads; "" when time or another machine's event does
	ID     string  // the action's id, a ULID
	KID    string  // the key that signed the action
	Signed []byte  // the action as it was signed: its canonical JSON
	Events []Event // emitted so far
}

// Emit adds an event to the decision log. Without to it concerns everybody.
func (s *Step) Emit(typ, subject string, data any, to ...string) {
	s.Events = append(s.Events, Event{Type: typ, Subject: subject, To: to, Data: data})
}

// Interrupted errs once whoever asked for a read has left or its time is over, as
// every use of the read's Tx does. Long computations ask it now and then.
func (s *Step) Interrupted() error {
	_, err := s.Get(nil)
	return err
}

// Verify checks a further signature, or recalls what checking it before apply
// has shown: see [Signer].
func (s *Step) Verify(sig Signature) error {
	for _, p := range s.Proofs {
		if p.Signature.equals(sig) {
			return p.Err
		}
	}
	return sig.Verify()
}

// Call is an action that is ready to be applied: its signature has been
// checked and its body decoded.
type Call struct {
	Verified
	Body any // what the kind's Decode made of the action's body
}

// Signer is a body that carries further signatures: a new key's proof, an
// envelope, a consent. They are checked in parallel before the entry is
// applied. What they sign may depend on the cluster and the actor only.
type Signer interface {
	Signatures(genesis, actor string) []Signature
}

// Signature is a detached JWS and what it should sign.
type Signature struct {
	Key     sign.PublicKey
	KID     string // that the header names; "": the key's thumbprint
	Typ     string // header type, such as sign.TypProof
	Payload []byte // canonical JSON
	JWS     string
}

// Verify checks the signature. It errs with sign.ErrBadSignature.
func (s Signature) Verify() error {
	return s.Key.VerifyDetachedAs(cmp.Or(s.KID, s.Key.KID()), s.Typ, s.Payload, s.JWS)
}

func (s Signature) equals(o Signature) bool {
	return s.JWS == o.JWS && s.Typ == o.Typ && s.KID == o.KID && s.Key == o.Key && string(s.Payload) == string(o.Payload)
}

// Proof is a further signature and what checking it has shown.
type Proof struct {
	Signature
	Err error // nil: it verifies
}
