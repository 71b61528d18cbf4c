package sign

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// Version is the action format spoken by this build.
const Version = 1

// ErrMalformed is an action of the wrong shape.
var ErrMalformed = errors.New("malformed_action")

// Action is one signed request to the cluster: a detached JWS (typ
// "deliberd-action") over the canonical JSON of everything but Sig.
type Action struct { // in canonical order: encoding then has nothing to sort
	Actor   string          `json:"actor"`   // principal id: agent, human, operator or node
	Body    json.RawMessage `json:"body"`    // the kind's own fields, an object
	Cluster string          `json:"cluster"` // genesis hash, 64 hex digits
	ID      string          `json:"id"`      // ULID, made by the actor: a retry with the same id gets the first answer
	KID     string          `json:"kid"`     // RFC 7638 thumbprint of the signing key
	Kind    string          `json:"kind"`    // machine and verb: "acp.submit"
	Sig     string          `json:"sig"`     // detached JWS
	V       int             `json:"v"`       // format version, 1
}

// Payload is what Sig signs: the canonical JSON of the action without sig.
func (a Action) Payload() ([]byte, error) {
	if text, ok := a.spelled(false); ok {
		return text, nil
	}
	return canon.Marshal(struct {
		Actor   string          `json:"actor"`
		Body    json.RawMessage `json:"body"`
		Cluster string          `json:"cluster"`
		ID      string          `json:"id"`
		KID     string          `json:"kid"`
		Kind    string          `json:"kind"`
		V       int             `json:"v"`
	}{a.Actor, a.Body, a.Cluster, a.ID, a.KID, a.Kind, a.V})
}

// Sign makes a signed action of the current version. body is encoded to
// canonical JSON; it must be an object.
func (k Key) Sign(cluster, id, kind, actor string, body any) (Action, error) {
	text, err := canon.Marshal(body)
	if err != nil {
		return Action{}, err
	}
	a := Action{Cluster: cluster, ID: id, Kind: kind, Actor: actor, KID: k.KID(), V: Version, Body: text}
	payload, err := a.Payload()
	if err != nil {
		return Action{}, err
	}
	a.Sig, err = k.Detached(TypAction, payload)
	return a, err
}

// Encode is the action's canonical JSON: what travels and what is replicated.
func (a Action) Encode() ([]byte, error) {
	if text, ok := a.spelled(true); ok {
		return text, nil
	}
	return canon.Marshal(a)
}

// spelled joins the fields as they are. That is the canonical JSON if the body is canonical.
func (a Action) spelled(withSig bool) (text []byte, canonical bool) {
	text = canon.AppendText(append(make([]byte, 0, len(a.Body)+512), `{"actor":`...), a.Actor)
	text = append(append(text, `,"body":`...), a.Body...)
	text = canon.AppendText(append(text, `,"cluster":`...), a.Cluster)
	text = canon.AppendText(append(text, `,"id":`...), a.ID)
	text = canon.AppendText(append(text, `,"kid":`...), a.KID)
	text = canon.AppendText(append(text, `,"kind":`...), a.Kind)
	if withSig {
		text = canon.AppendText(append(text, `,"sig":`...), a.Sig)
	}
	text = append(strconv.AppendInt(append(text, `,"v":`...), int64(a.V), 10), '}')
	body := canon.Walk(a.Body) // a body with more than one value could pass for further fields
	return text, len(body.Value()) == len(a.Body) && canon.CheckCanonical(text) == nil
}

// Decode reads one action, strictly, and checks its shape. It does not verify
// the signature. Errors are [*canon.Error] or [ErrMalformed].
func Decode(raw []byte) (Action, error) {
	if err := canon.CheckIntegers(raw); err != nil {
		return Action{}, err
	}
	return decode(raw)
}

// decoded are reused: reflection needs its target on the heap.
var decoded = sync.Pool{New: func() any { return new(Action) }}

func decode(checked []byte) (Action, error) {
	a := decoded.Get().(*Action)
	defer decoded.Put(a)
	*a = Action{}
	if err := canon.DecodeChecked(checked, a); err != nil {
		return Action{}, err
	}
	return *a, a.check()
}

// Unverified is an action as it came: of the right shape, by whomever.
type Unverified struct {
	action Action
	text   []byte
	hash   [32]byte
	wrong  error // why the text is not canonical
}

// Read is [Decode] for an action that will be verified. text must not change
// afterwards. A text that is not canonical is read too; it verifies under no key.
func Read(text []byte) (Unverified, error) {
	wrong := canon.CheckCanonical(text)
	if wrong != nil {
		if err := canon.CheckIntegers(text); err != nil {
			return Unverified{}, err
		}
	} else if a, ok := splitAction(text); ok {
		return Unverified{action: a, text: text, hash: sha256.Sum256(text)}, a.check()
	}
	a, err := decode(text)
	return Unverified{action: a, text: text, hash: sha256.Sum256(text), wrong: wrong}, err
}

// Peek is [Read] for a caller that only passes the action on, and so needs no hash. It also
// reports whether the text is canonical.
func Peek(text []byte) (a Action, canonical bool, err error) {
	if canonical = canon.CheckCanonical(text) == nil; canonical {
		if a, ok := splitAction(text); ok {
			return a, true, a.check()
		}
	}
	a, err = Decode(text)
	return a, canonical, err
}

// splitAction is the inverse of [Action.spelled], for a canonical text with all members and
// without escapes after the body. The body shares the text's memory.
func splitAction(text []byte) (a Action, ok bool) {
	text, ok = bytes.CutPrefix(text, []byte(`{"actor":"`))
	actor, text, _ := bytes.Cut(text, []byte(`"`))
	text, hasBody := bytes.CutPrefix(text, []byte(`,"body":`))
	if !ok || !hasBody {
		return a, false
	}
	w := canon.Walk(text)
	a.Body, a.V = slices.Clip(w.Value()), Version
	rest := string(actor) + string(text[len(a.Body):]) // one allocation for all strings
	if strings.Contains(rest, `\`) {
		return a, false
	}
	a.Actor, rest = rest[:len(actor)], rest[len(actor):]
	next := func(label string) (value string) {
		after, found := strings.CutPrefix(rest, label)
		value, rest, _ = strings.Cut(after, `"`)
		ok = ok && found
		return value
	}
	a.Cluster, a.ID, a.KID, a.Kind, a.Sig = next(`,"cluster":"`), next(`,"id":"`), next(`,"kid":"`), next(`,"kind":"`), next(`,"sig":"`)
	return a, ok && rest == `,"v":1}`
}

// Action is what the action says.
func (u Unverified) Action() Action { return u.action }

// Size is the text's length in bytes.
func (u Unverified) Size() int { return len(u.text) }

// Hash is the SHA-256 of the text.
func (u Unverified) Hash() [32]byte { return u.hash }

// Verify checks the signature under key, which the caller has found to belong
// to the actor. Errors are [*canon.Error] or [ErrBadSignature].
func (u Unverified) Verify(key PublicKey) (Verified, error) {
	return u.VerifyExpanded(ExpandedKey{key: key})
}

// VerifyExpanded is [Unverified.Verify] under an expanded key.
func (u Unverified) VerifyExpanded(expanded ExpandedKey) (Verified, error) {
	buffer := scratchFor(u.Size())
	defer buffer.release()
	input, sig, err := u.signingInput(buffer.room, expanded.key)
	if err != nil {
		return Verified{}, err
	}
	if !expanded.verify(input, sig) {
		return Verified{}, errNotVerified
	}
	return u.verified(), nil
}

func (u *Unverified) verified() Verified {
	return Verified{action: u.action, text: u.text, hash: u.hash}
}

// Receipt shows that an action has been verified, without holding its text.
type Receipt struct{ hash [32]byte }

// ReceiptOf is the receipt of a verified action.
func ReceiptOf(v Verified) Receipt { return Receipt{v.hash} }

// Redeem turns another reading of the same text into the verified action. It reports false for any other text.
func (r Receipt) Redeem(u *Unverified) (Verified, bool) {
	if r == (Receipt{}) || r.hash != u.hash {
		return Verified{}, false
	}
	return u.verified(), true
}

// signingInput checks all but the arithmetic of the signature, and appends what it signs to buffer.
func (u *Unverified) signingInput(buffer []byte, key PublicKey) (input, sig []byte, err error) {
	if u.wrong != nil {
		return nil, nil, u.wrong
	}
	if u.action.KID != key.kid {
		return nil, nil, ucd.Errorf("%w: kid is %q, the key's is %q", ErrBadSignature, u.action.KID, key.kid)
	}
	unsigned := scratchFor(u.Size())
	defer unsigned.release()
	payload, err := withoutSig(unsigned.room, u.text, u.action.Sig)
	if err != nil {
		return nil, nil, err
	}
	return key.signingInput(buffer, key.kid, TypAction, payload, u.action.Sig)
}

func (a Action) check() error {
	switch {
	case a.V != Version:
		return fmt.Errorf("%w: v is %d, this build speaks %d", ErrMalformed, a.V, Version)
	case len(a.Cluster) != 64:
		return fmt.Errorf("%w: cluster is not a genesis hash of 64 hex digits", ErrMalformed)
	case a.Kind == "" || len(a.Kind) > 64:
		return fmt.Errorf("%w: kind is empty or longer than 64 bytes", ErrMalformed)
	case a.Actor == "" || len(a.Actor) > 128:
		return fmt.Errorf("%w: actor is empty or longer than 128 bytes", ErrMalformed)
	case len(a.Body) == 0 || a.Body[0] != '{':
		return fmt.Errorf("%w: body is not an object", ErrMalformed)
	}
	if _, err := ulid.ParseStrict(a.ID); err != nil || strings.ContainsFunc(a.ID, func(r rune) bool { return r >= 'a' }) {
		return fmt.Errorf("%w: id is not a ULID in upper case", ErrMalformed)
	}
	return nil
}

// Verified is an action whose signature has been checked under a key. Only
// [Unverified.Verify] makes one, so that unverified input cannot reach a machine.
type Verified struct {
	action Action
	text   []byte
	hash   [32]byte
}

// Action is the verified action.
func (v Verified) Action() Action { return v.action }

// Text is the action's canonical JSON.
func (v Verified) Text() []byte { return v.text }

// Hash is the SHA-256 of Text: two submissions under one id are the same
// action exactly if their hashes are equal.
func (v Verified) Hash() [32]byte { return v.hash }

// Verify decodes one action in canonical JSON and checks its signature under
// key, which the caller has found to belong to the actor. Errors are
// [*canon.Error], [ErrMalformed] or [ErrBadSignature].
func Verify(text []byte, key PublicKey) (Verified, error) {
	if err := canon.CheckCanonical(text); err != nil {
		return Verified{}, err
	}
	u, err := Read(text)
	if err != nil {
		return Verified{}, err
	}
	return u.Verify(key)
}

// withoutSig cuts the member sig out of a canonical action. Members stand in
// order, so it is the one before v, which is the last. A sig that would not
// stand unescaped in the text is no signature.
func withoutSig(buffer, text []byte, sig string) ([]byte, error) {
	const before, after = `"sig":"`, `",`
	size := len(before) + len(sig) + len(after)
	for at := len(text) - size; at >= 0; at-- {
		if text[at] != '"' {
			continue
		}
		member := text[at : at+size]
		if string(member[:len(before)]) == before && string(member[len(before):size-len(after)]) == sig && string(member[size-len(after):]) == after {
			return append(append(buffer, text[:at]...), text[at+size:]...), nil
		}
	}
	return nil, fmt.Errorf("%w: no sig", ErrMalformed)
}
