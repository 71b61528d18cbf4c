package proof_test

// Vectors for what state-machine version 5 adds to passkeys.

import (
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/internal/testkit/authenticator"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// sortedClientData has client data that only a parser can accept.
func (f *forger) sortedClientData() (cases []assertionCase) {
	a, yes := authenticator.New("ben"), f.vote("ben")
	client := func(name string, valid bool, old, next string) {
		assertion := a.Assert(must(sign.Decode(yes.Answer)), func(s *authenticator.Signed) {
			s.ClientData = strings.Replace(string(canon.MustMarshal(json.RawMessage(s.ClientData))), old, next, 1)
		})
		cases = append(cases, assertionCase{"sorted fields and " + name, valid, f.carrying(yes, a.Passkey, assertion)})
	}
	first := func(name string, valid bool, field string) { client(name, valid, `{`, `{`+field+`,`) }
	nested := func(depth int) string { return `"a":` + strings.Repeat("[", depth-1) + strings.Repeat("]", depth-1) }
	client("nothing else", true, ``, ``)
	client("an escaped name", true, `"type"`, `"\u0074ype"`)
	client("a name in upper case", false, `"type"`, `"Type"`)
	client("two byte order marks", false, `{`, "\ufeff\ufeff{")
	client("another challenge", false, `"challenge":"`, `"challenge":"A`)
	client("the origin in a list", false, `"`+authenticator.Origin+`"`, `["`+authenticator.Origin+`"]`)
	for _, value := range []string{`true`, `0`, `null`, `"false"`} {
		client("crossOrigin "+value, false, `false`, value)
	}
	first("unknown fields", true, `"tokenBinding":{"type":"a:\\\":"},"__proto__":[null,{"":-1e-999}],"b":"\ud83d\ude80\uffff"`)
	first("a large integer", true, `"a":`+strings.Repeat("9", 30))
	first("the deepest nesting", true, nested(canon.MaxDepth))
	first("deeper nesting", false, nested(canon.MaxDepth+1))
	first("an integer that overflows", false, `"a":`+strings.Repeat("9", 400))
	first("bytes that are not UTF-8", false, "\"a\":\"\xff\"")
	first("a raw line break", false, "\"a\":\"\n\"")
	for _, field := range []string{
		`"challenge":"x"`, `"\u0063hallenge":"x"`, `"type":"webauthn.get"`, `"a":[{"b":1,"\u0062":1}]`, `"__proto__":1,"__proto__":1`,
		`"\u0074opOrigin":null`, `"a":"\ud800"`, `"\udc00":1`, `"a":NaN`, `"a":1e999`, `"a":01`,
	} {
		first(field, false, field)
	}
	return cases
}

// algorithms judges each key in a record and in a keys file.
func (v *vectors) algorithms() {
	f := v.forger()
	yes, b64 := f.vote("ben"), base64.RawURLEncoding
	action := must(sign.Decode(yes.Answer))
	rsa := func(bits int, e int64) *authenticator.Authenticator { return authenticator.NewRSA("ben", bits, e) }
	es, ed, rs := authenticator.New("ben"), authenticator.NewEdDSA("ben"), rsa(2048, 65537)
	changed := func(a authenticator.Authenticator, change func(*machine.PasskeyJWK)) *authenticator.Authenticator {
		change(&a.JWK)
		a.KID = passkey.KID(a.JWK)
		return &a
	}
	refused := func(name string, a *authenticator.Authenticator, assertion machine.Assertion) {
		f.resolved(name, approvedBy(f.carrying(yes, a.Passkey, assertion)), demand{Approvals: 1}, passkey.CodeBad)
	}
	for _, c := range []struct {
		name   string
		format int // of its proof; 0 for an invalid key
		*authenticator.Authenticator
	}{
		{"ES256", 1, es},
		{"EdDSA", 2, ed},
		{"RS256", 2, rs},
		{"the least exponent", 2, rsa(3072, 3)},
		{"the costliest RSA key", 2, rsa(4096, 1<<31-1)},
		{"a short modulus", 0, rsa(2048-64, 65537)},
		{"a long modulus", 0, rsa(4096+64, 65537)},
		{"the exponent 1", 0, rsa(2048, 1)},
		{"a long exponent", 0, rsa(2048, 1<<31+1)},
		{"an even exponent", 0, changed(*rs, func(k *machine.PasskeyJWK) { k.E = "AQAA" })},
		{"no exponent", 0, changed(*rs, func(k *machine.PasskeyJWK) { k.E = "" })},
		{"two exponents", 0, changed(*rs, func(k *machine.PasskeyJWK) { k.E += ".AQAB" })},
		{"a padded modulus", 0, changed(*rs, func(k *machine.PasskeyJWK) { k.N = "AAAA" + k.N })},
		{"a point of small order", 0, changed(*ed, func(k *machine.PasskeyJWK) { k.X = "AQ" + strings.Repeat("A", 41) })},
		{"a long Ed25519 key", 0, changed(*ed, func(k *machine.PasskeyJWK) { k.X += "A" })},
	} {
		name, good := "a passkey with "+c.name, c.Assert(action)
		file := keysVector{approval.PasskeyLine("ben", c.Passkey), c.format != 0}
		if _, err := proof.ParseKeys([]byte(file.Text)); (err == nil) != file.Valid {
			v.Errorf("%s: %v", name, err)
		}
		v.keys = append(v.keys, file)
		if !file.Valid {
			refused(name, c.Authenticator, good)
			continue
		}
		record := approvedBy(f.carrying(yes, c.Passkey, good))
		f.resolved(name, record, demand{Passkeys: true}, "", "ben")
		f.resolved(name+", listed", record, demand{Call: []byte(deploy), Approvals: 1, Keys: file.Text, Passkeys: true}, "", "ben")
		if got := must(proof.Parse(v.approvals[len(v.approvals)-1].Proof)).V; got != c.format {
			v.Errorf("%s has a proof of format %d", name, got)
		}
		raw := must(b64.DecodeString(good.Signature))
		for _, signature := range [][]byte{nil, raw[1:], slices.Concat([]byte{0}, raw), slices.Concat(raw, []byte{0}), slices.Concat(raw[1:], raw[:1])} {
			bad := good
			bad.Signature = b64.EncodeToString(signature)
			refused(name+" and a wrong signature", c.Authenticator, bad)
		}
	}
	for _, a := range []*authenticator.Authenticator{es, ed, rs} {
		mixed := changed(*a, func(k *machine.PasskeyJWK) { k.Y, k.E = es.JWK.Y, rs.JWK.E })
		refused(a.JWK.Kty+" with a field of another type of key", mixed, mixed.Assert(action))
	}
	for _, a := range []*authenticator.Authenticator{ed, rs} {
		refused(a.JWK.Kty+" with a repeated field at the end", a, a.Assert(action, func(s *authenticator.Signed) {
			s.ClientData = strings.Replace(s.ClientData, `}`, `,"type":"x"}`, 1)
		}))
	}
}
