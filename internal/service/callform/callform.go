// Package callform writes and reads a program's tool call in the form that all SDKs share, so that a request of one
// language is collected in any other. docs/reference/request-format.md describes it, and sdk/testdata has the vectors.
package callform

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/secret"
	"github.com/deliberd/deliberd/machine"
)

// reserved matches the names of the SDKs' own fields, and those under which an argument of such a name is shown.
var reserved = lazyregexp.New(`^\$+(function|self|closure|context|thread|types|earlier)$`)

// Fields are the arguments of a call, each as canonical JSON under the name that the approvers see.
type Fields map[string]json.RawMessage

// Form is a call without its id, its reason and its history.
type Form struct {
	secret.Call
	Shown Fields
	real  Fields // the values that this process knows behind the stand-ins
}

// SecretsKey is the key for the hidden values of an identity's calls.
func SecretsKey(identity ed25519.PrivateKey) secret.Key {
	return secret.KeyOf(sha256.Sum256(ed25519.Sign(identity, []byte("deliberd secret arguments 1"))))
}

// Describe makes the form of a call from Go values. It refuses with malformed.
func Describe(key secret.Key, call secret.Call, arguments any, secrets []string) (Form, error) {
	real, err := fieldsOf(arguments)
	if err != nil {
		return Form{}, err
	}
	return hide(key, call, real, secrets)
}

func hide(key secret.Key, call secret.Call, real Fields, secrets []string) (Form, error) {
	text, err := canon.Marshal(real)
	if err != nil {
		return Form{}, unfit(err)
	}
	text, forged := key.Hide(call, secrets, text)
	if forged {
		return Form{}, machine.Refuse(machine.CodeMalformed, "pass the secret itself, and name it in the rule's Secrets",
			"an argument begins with %s, which marks hidden values", toolcall.HiddenPrefix)
	}
	if text, err = canon.Canonicalize(text); err != nil {
		return Form{}, unfit(err)
	}
	f := Of(toolcall.Call{Server: call.Server, Tool: call.Tool, Arguments: text})
	f.real = real
	return f, nil
}

// Of is the form of a call that [toolcall.Read] has accepted.
func Of(call toolcall.Call) Form {
	f := Form{Call: secret.Call{Server: call.Server, Tool: call.Tool}}
	_ = json.Unmarshal(call.Arguments, &f.Shown) // they are an object
	delete(f.Shown, toolcall.EarlierField)
	return f
}

// fieldsOf refuses the values that encoding would change, because two of those could share an approval.
func fieldsOf(arguments any) (Fields, error) {
	written, err := json.Marshal(arguments)
	if err != nil {
		return nil, unfit(err)
	}
	text, err := canon.CanonicalizeIntegers(written)
	if err != nil {
		return nil, unfit(err)
	}
	if err := checkExact(written); err != nil {
		return nil, unfit(err)
	}
	var own Fields
	if json.Unmarshal(text, &own) != nil {
		return nil, unfit(errors.New("they are not a JSON object"))
	}
	fields := Fields{}
	for name, value := range own {
		if reserved.MatchString(name) {
			name = "$" + name
		}
		fields[name] = value
	}
	return fields, nil
}

func checkExact(written []byte) error {
	// Package json writes this escape for each invalid byte, and never for the character itself.
	if bytes.Contains(bytes.ReplaceAll(written, []byte(`\\`), nil), []byte(`\ufffd`)) {
		return errors.New("a string is not UTF-8")
	}
	d := json.NewDecoder(bytes.NewReader(written))
	d.UseNumber()
	for token, err := d.Token(); err == nil; token, err = d.Token() {
		if number, ok := token.(json.Number); ok && !survives(number) {
			return errors.New("a number has more digits than a float64 keeps")
		}
	}
	return nil
}

func survives(number json.Number) bool {
	rounded, _ := number.Float64()
	before, small := new(big.Rat).SetString(number.String())
	after, finite := new(big.Rat).SetString(strconv.FormatFloat(rounded, 'g', -1, 64))
	return small && finite && before.Cmp(after) == 0
}

func unfit(cause error) error {
	return machine.Refuse(machine.CodeMalformed,
		"give a struct or a map, with binary data as []byte, and large or exact numbers as strings",
		"the arguments cannot be put to a decision: %v", cause)
}

// Key identifies the call of a request. It covers neither reason nor rule, so that a deploy orphans nothing.
func (f Form) Key() (string, error) { return canon.HexHash([]any{f.Server, f.Tool, f.Shown, ""}) }

// Differences names what tells two calls apart for their approvers.
func (f Form) Differences(other Form) (names []string) {
	if f.Server != other.Server {
		names = append(names, "the server")
	}
	if f.Tool != other.Tool {
		names = append(names, "the tool")
	}
	both := maps.Clone(f.Shown)
	maps.Copy(both, other.Shown)
	for _, name := range slices.Sorted(maps.Keys(both)) {
		if !bytes.Equal(f.Shown[name], other.Shown[name]) {
			names = append(names, name)
		}
	}
	return names
}

// CallID is the id of a request's call, with the time of a ULID. Through it, the proof of the call also covers the
// request's name.
func CallID(name machine.RequestName, ulid string) (string, error) {
	const alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	if name.Require == nil {
		name.Require = json.RawMessage("{}")
	}
	named, err := canon.HexHash([]any{name.ID, name.Key, name.Require})
	if err != nil {
		return "", err
	}
	id := fmt.Appendf(nil, "%.10s", ulid)
	sum := canon.Hash(canon.MustMarshal([]string{named, string(id)}))
	for _, b := range sum[:16] {
		id = append(id, alphabet[b&31])
	}
	return string(id), nil
}

// IdempotencyKey is the request's id until an attempt is known to be over. The same key would then make a provider
// ignore the next attempt.
func IdempotencyKey(id string, earlier []takeover.Asked) string {
	key, inDoubt := id, false
	for _, a := range earlier {
		switch {
		case a.Result == takeover.Ran, a.Result == takeover.NotRun && a.Permits() && !inDoubt:
			key, inDoubt = id+"#"+a.Subject[max(0, len(a.Subject)-26):], false
		case a.Result == takeover.Unknown, a.Result == takeover.Failed:
			inDoubt = true
		}
	}
	return key
}
