package proof_test

import (
	"crypto/elliptic"
	"encoding/asn1"
	"encoding/base64"
	"encoding/json"
	"math/big"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/internal/testkit/authenticator"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// Like those of approval_test.go, these cases are vectors for the SDKs.

// carrying signs an answer again, with a value as its field passkey, and records the passkey p.
func (f *forger) carrying(answer machine.Approver, p machine.Passkey, assertion any) machine.Approver {
	action := must(sign.Decode(answer.Answer))
	var body fields
	if err := json.Unmarshal(action.Body, &body); err != nil {
		f.Fatal(err)
	}
	body["passkey"] = assertion
	signed := must(f.people[answer.ID].Sign(action.Cluster, action.ID, action.Kind, action.Actor, body))
	answer.Answer, answer.Passkey = must(signed.Encode()), &p
	return answer
}

// touched adds to an answer the assertion of its principal's passkey.
func (f *forger) touched(answer machine.Approver) machine.Approver {
	a := authenticator.New(answer.ID)
	return f.carrying(answer, a.Passkey, a.Assert(must(sign.Decode(answer.Answer))))
}

func passkeyLine(who, more string) string {
	return approval.PasskeyLine(who, authenticator.New(who).Passkey) + more + "\n"
}

// passkeyDemands are about who counts.
func (v *vectors) passkeyDemands() {
	f := v.forger()
	ada, ben, plain := f.touched(f.vote("ada")), f.touched(f.vote("ben")), f.vote("ben")
	two, mixed := approvedBy(ada, ben), approvedBy(ada, plain)
	f.resolved("passkeys that nobody asks for", two, demand{Approvals: 2}, "", "ada", "ben")
	f.resolved("two passkeys", two, demand{Passkeys: true}, "", "ada", "ben")
	f.resolved("one approver without a passkey", mixed, demand{Passkeys: true}, fewApproved)
	f.resolved("one passkey is enough", mixed, demand{Passkeys: true, Approvals: 1}, "", "ada")
	f.resolved("the operator of an approver without a passkey", mixed,
		demand{Passkeys: true, Approvals: 1, Operators: 2}, approval.CodeFewOperators)
	f.resolved("passkeys with standing approvals", two, demand{Passkeys: true, Standing: true}, machine.CodeMalformed)

	lines := passkeyLine("ada", " operator=north") + passkeyLine("ben", " operator=south")
	listing := func(keys string, passkeys bool) demand {
		return demand{Call: []byte(deploy), Approvals: 2, Keys: keys, Passkeys: passkeys}
	}
	apart := listing(lines, true)
	apart.Operators = 2
	f.resolved("listed passkeys", two, apart, "", "ada", "ben")
	f.resolved("listed passkeys under keys alone", two, listing(lines, false), "", "ada", "ben")
	f.resolved("a listed passkey that was not used", mixed, listing(lines, false), fewApproved)
	either := passkeyLine("ada", "") + f.line("ben", "")
	f.resolved("a listed passkey and a listed device", two, listing(either, false), "", "ada", "ben")
	f.resolved("a listed device where passkeys are required", two, listing(either, true), fewApproved)
	f.resolved("a passkey listed with another origin", two, listing(strings.ReplaceAll(lines, ":7700", ":7701"), true), fewApproved)

	unmarked, impostor := ben, &forger{f.cluster, map[string]sign.Key{"ben": f.key()}}
	unmarked.Passkey = nil
	f.resolved("a passkey that the record leaves out", approvedBy(ada, unmarked), demand{Passkeys: true}, fewApproved)
	f.resolved("a listed passkey that the record leaves out", approvedBy(ada, unmarked), listing(lines, true), "", "ada", "ben")
	f.resolved("a listed passkey on an unknown device", approvedBy(ada, impostor.touched(plain)), listing(lines, true), "", "ada", "ben")
	soft := authenticator.New("the voters'")
	forged := approvedBy(ada, f.carrying(plain, soft.Passkey, soft.Assert(must(sign.Decode(plain.Answer)))))
	f.resolved("a replaced passkey passes without keys", forged, demand{Passkeys: true}, "", "ada", "ben")
	f.resolved("a replaced passkey", forged, listing(lines, true), fewApproved)

	declared := fields{"emergency": true}
	urgent, listed := demand{Emergency: true, Passkeys: true}, listing(passkeyLine("dee", " emergency"), true)
	listed.Emergency = true
	emergency := emergencyBy(f.touched(f.vote("dee", declared)))
	f.resolved("an emergency with a passkey", emergency, urgent, "", "dee")
	f.resolved("an emergency with a listed passkey", emergency, listed, "", "dee")
	f.resolved("an emergency without a passkey", emergencyBy(f.vote("dee", declared)), urgent, fewApproved)
	f.resolved("a passkey's yes passed off as an emergency", emergencyBy(f.touched(f.vote("dee"))), urgent, passkey.CodeBad)

	later := &forger{f.restored(1), f.people}
	later.resolved("passkeys from before and after a restore", approvedBy(ada, later.touched(later.vote("ben"))),
		listing(lines, true), "", "ada", "ben")
}

// assertionCase is an answer of ben's, and whether his passkey vouches for it.
type assertionCase struct {
	name  string
	valid bool
	machine.Approver
}

// assertions judges each case by the record's passkey, and again by a listed one.
func (v *vectors) assertions() {
	f := v.forger()
	listed := demand{Call: []byte(deploy), Approvals: 1, Keys: passkeyLine("ben", "")}
	for _, c := range slices.Concat(f.signedData(), f.sortedClientData(), f.signatures(), f.otherAnswers(v)) {
		unmarked := c.Approver
		unmarked.Passkey = nil
		if c.valid {
			f.resolved("an assertion with "+c.name, approvedBy(c.Approver), demand{Passkeys: true}, "", "ben")
			f.resolved("a listed passkey with "+c.name, approvedBy(unmarked), listed, "", "ben")
		} else {
			f.resolved("an assertion with "+c.name, approvedBy(c.Approver), demand{Approvals: 1}, passkey.CodeBad)
			f.resolved("a listed passkey with "+c.name, approvedBy(unmarked), listed, fewApproved)
		}
	}
}

// signedData has correct signatures over unusual data.
func (f *forger) signedData() (cases []assertionCase) {
	a, yes := authenticator.New("ben"), f.vote("ben")
	add := func(name string, valid bool, change func(*authenticator.Signed)) {
		cases = append(cases, assertionCase{name, valid, f.carrying(yes, a.Passkey, a.Assert(must(sign.Decode(yes.Answer)), change))})
	}
	client := func(name string, valid bool, old, next string) {
		add(name, valid, func(s *authenticator.Signed) { s.ClientData = strings.Replace(s.ClientData, old, next, 1) })
	}
	client("further client data", true, `false}`, `false,"other_keys_can_be_added_here":"ü"}`)
	client("no crossOrigin", true, `,"crossOrigin":false`, ``)
	client("escaped slashes", true, `//`, `\/\/`)
	client("a repeated field that version 4 ignores", true, `false}`, `false,"type":"x"}`)
	client("bytes that are not UTF-8 at the end", true, `false}`, "false,\"a\":\"\xff\"}")
	client("the type of a registration", false, `webauthn.get`, `webauthn.create`)
	client("a longer challenge", false, `","origin"`, `=","origin"`)
	client("another port", false, `:7700`, `:7701`)
	client("a longer origin", false, `:7700`, `:77000`)
	client("another scheme", false, `http:`, `https:`)
	client("an escape in the origin", true, `localhost`, `\u006cocalhost`)
	client("an origin that does not end", false, `","crossOrigin":false}`, ``)
	client("crossOrigin", false, `false`, `true`)
	client("a later crossOrigin", false, `false}`, `false,"crossOrigin":true}`)
	client("a topOrigin", false, `false}`, `false,"topOrigin":"https://example.org"}`)
	client("white space", true, `{`, `{ `)
	client("a byte order mark", true, `{`, "\ufeff{")
	client("text after the client data", false, `}`, `}x`)
	add("a counter and extensions", true, func(s *authenticator.Signed) {
		s.AuthData = append(s.AuthData[:32], 0x9d, 0, 0, 0, 7, 0xa0)
	})
	add("no user presence", false, func(s *authenticator.Signed) { s.AuthData[32] = 0x04 })
	add("no user verification", false, func(s *authenticator.Signed) { s.AuthData[32] = 0x01 })
	add("another relying party", false, func(s *authenticator.Signed) { s.AuthData[31] ^= 1 })
	add("short authenticator data", false, func(s *authenticator.Signed) { s.AuthData = s.AuthData[:36] })
	return cases
}

// signatures has a correct assertion, changed after it was signed.
func (f *forger) signatures() (cases []assertionCase) {
	a, yes := authenticator.New("ben"), f.vote("ben")
	good := a.Assert(must(sign.Decode(yes.Answer)))
	add := func(name string, valid bool, change func(*machine.Assertion)) {
		changed := good
		change(&changed)
		cases = append(cases, assertionCase{name, valid, f.carrying(yes, a.Passkey, changed)})
	}
	signature := func(name string, valid bool, der []byte) {
		add(name, valid, func(a *machine.Assertion) { a.Signature = base64.RawURLEncoding.EncodeToString(der) })
	}
	der, order := must(base64.RawURLEncoding.DecodeString(good.Signature)), elliptic.P256().Params().N
	var sig struct{ R, S *big.Int }
	must(asn1.Unmarshal(der, &sig))
	pair := func(r, s *big.Int) []byte { return must(asn1.Marshal([]*big.Int{r, s})) }
	signature("the other s", true, pair(sig.R, new(big.Int).Sub(order, sig.S)))
	signature("s beyond the order", false, pair(sig.R, new(big.Int).Add(order, sig.S)))
	signature("a negative s", false, pair(sig.R, new(big.Int).Neg(sig.S)))
	signature("zeros", false, pair(new(big.Int), new(big.Int)))
	signature("r and s exchanged", false, pair(sig.S, sig.R))
	signature("a byte after the signature", false, append(slices.Clone(der), 0))
	signature("a long form of the length", false, slices.Concat([]byte{0x30, 0x81}, der[1:]))
	signature("a padded r", false, slices.Concat([]byte{0x30, der[1] + 1, 0x02, der[3] + 1, 0}, der[4:]))
	signature("a raw signature", false, slices.Concat(sig.R.FillBytes(make([]byte, 32)), sig.S.FillBytes(make([]byte, 32))))
	add("padding", false, func(a *machine.Assertion) { a.AuthenticatorData += "==" })
	add("spare bits", false, func(a *machine.Assertion) { a.AuthenticatorData = a.AuthenticatorData[:49] + "B" })
	add("a line break", false, func(a *machine.Assertion) { a.ClientData += "\n" })
	add("another kid", false, func(a *machine.Assertion) { a.KID = authenticator.New("ada").KID })
	return append(cases,
		assertionCase{"a text in its place", false, f.carrying(yes, a.Passkey, "yes")},
		assertionCase{"only a kid", false, f.carrying(yes, a.Passkey, fields{"kid": a.KID})})
}

// otherAnswers has correct assertions that were made for something else.
func (f *forger) otherAnswers(v *vectors) []assertionCase {
	a, yes, no := authenticator.New("ben"), f.vote("ben"), f.vote("ben", fields{"choice": "no"})
	moved := func(from machine.Approver) machine.Approver {
		return f.carrying(yes, a.Passkey, a.Assert(must(sign.Decode(from.Answer))))
	}
	bare, unsigned, elsewhere := yes, f.touched(yes), &forger{v.cluster(1, 1), f.people}
	bare.Passkey, unsigned.Answer = &a.Passkey, nil
	asAda := f.carrying(f.vote("ada"), a.Passkey, a.Assert(must(sign.Decode(f.vote("ada").Answer))))
	asAda.ID = "ben"
	return []assertionCase{
		{"no assertion in the answer", false, bare},
		{"no answer", false, unsigned},
		{"the challenge of a no", false, moved(no)},
		{"the challenge of another reason", false, moved(f.vote("ben", fields{"reason": "fine"}))},
		{"a reason beyond ASCII", true, f.touched(f.vote("ben", fields{"reason": "Grüße <&> 🚀"}))},
		{"a no", false, f.touched(no)},
		{"another call", false, f.touched(f.answer("ben", "agora.vote", harmless))},
		{"no call", false, f.touched(f.vote("ben", fields{"call_sha256": nil, "content_sha256": nil}))},
		{"only the call's content", true, f.touched(f.vote("ben", fields{"call_sha256": nil}))},
		{"another round", false, f.touched(f.vote("ben", fields{"roundId": "eve/earlier"}))},
		{"another cluster", false, elsewhere.touched(elsewhere.vote("ben"))},
		{"another actor", false, asAda},
	}
}

func (v *vectors) passkeyFiles() {
	point := strings.TrimPrefix(passkey.FormatKey(authenticator.New("ada").JWK), "p256:")
	key, local := "ada p256:"+point, " rp=localhost origin=http://localhost:7700"
	for _, file := range []keysVector{
		{key + local, true},
		{key + " emergency origin=https://a.example.org operator=acme rp=example.org origin=https://example.org:8443", true},
		{key + local + "\n" + key + local + " emergency\nada ed25519:" + v.cluster(1, 0).key().Public().X(), true},
		{key, false},
		{key + " rp=localhost", false},
		{key + " origin=http://localhost:7700", false},
		{key + local + " rp=localhost", false},
		{key + local + " origin=", false},
		{key + local + "/", false},
		{key + local + " phone", false},
		{key + " rp=127.0.0.1 origin=https://127.0.0.1", false},
		{key + " rp=Example.org origin=https://Example.org", false},
		{key + " rp=example.org origin=http://example.org", false},
		{key + " rp=example.org origin=https://badexample.org", false},
		{key + " rp=example.org origin=https://example.org:443", false},
		{key + "=" + local, false},
		{key[:len(key)-1] + local, false},
		{"ada p256:B" + strings.Repeat("A", 86) + local, false},
		{"ada p256:A" + point[1:] + local, false},
		{key + local + "\nben p256:" + point + local, false},
		{"ada ed25519:" + v.cluster(1, 0).key().Public().X() + local, false},
	} {
		if _, err := proof.ParseKeys([]byte(file.Text)); (err == nil) != file.Valid {
			v.Errorf("%q: %v", file.Text, err)
		}
		v.keys = append(v.keys, file)
	}
}
