package registry

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func texts(t testing.TB) (jwk, kid, jws string) {
	key := keyOf(t, "x")
	return string(canon.MustMarshal(key.Public().JWK())), key.KID(), strings.Repeat("h", 90) + ".." + strings.Repeat("s", 86)
}

// cases are good and bad bodies of every kind and query.
func cases(t testing.TB) map[string]machinetest.Texts {
	jwk, kid, jws := texts(t)
	bare := strings.Replace(jwk, `"kid":"`+kid+`",`, "", 1)
	register := func(id, kind, jwk, more string) string {
		return fmt.Sprintf(`{"id":%s,"kind":%s,"jwk":%s,"proof":"%s"%s}`, id, kind, jwk, jws, more)
	}
	rotate := func(jwk, proof string) string { return fmt.Sprintf(`{"id":"a","jwk":%s,"proof":%s}`, jwk, proof) }
	grant := func(pattern, authority, trust string) string {
		return fmt.Sprintf(`{"principal":"a","pattern":%s,"authority":%s,"trust":%s}`, pattern, authority, trust)
	}
	badKeys := []string{`{}`, `null`, `"x"`, strings.Replace(jwk, "OKP", "EC", 1), strings.Replace(jwk, "Ed25519", "X25519", 1),
		strings.Replace(jwk, `"crv"`, `"d":"x","crv"`, 1), strings.Replace(jwk, kid, "", 1), strings.Replace(jwk, kid, "short", 1),
		strings.Replace(jwk, `"kty"`, `"Kty"`, 1), strings.Replace(bare, `"}`, `="}`, 1), strings.Replace(bare, `"x":"`, `"x":"A`, 1)}
	var badRegister, badRotate []string
	for _, k := range badKeys {
		badRegister = append(badRegister, register(`"a"`, `"agent"`, k, ""))
		badRotate = append(badRotate, rotate(k, `"`+jws+`"`))
	}
	held := func(more string) string { return fmt.Sprintf(`{"jwk":%s,"proof":"%s",%s}`, jwk, jws, more) }
	long := strings.Repeat("ä", 128)
	record := func(more string) string { return `{"record":{"domain":"a.*","owners":["op0"]` + more + `}}` }
	group := func(text string) string { return record(`,"rule":{"groups":[` + text + `]}`) }
	return map[string]machinetest.Texts{
		string(KindRegister): {
			{register(`"a"`, `"agent"`, jwk, ""), register(`"A.b_c:d@e/f-1"`, `"human"`, bare, `,"name":"Ä ω"`), register(`"a"`, `"agent"`, jwk, `,"name":"`+long+`"`)},
			append(badRegister, register(`""`, `"agent"`, jwk, ""), register(`"a b"`, `"agent"`, jwk, ""), register(`"`+strings.Repeat("a", 129)+`"`, `"agent"`, jwk, ""), register(`null`, `"agent"`, jwk, ""),
				register(`1`, `"agent"`, jwk, ""), register(`"a"`, `"operator"`, jwk, ""), register(`"a"`, `"node"`, jwk, ""), register(`"a"`, `"agent"`, jwk, `,"name":""`), register(`"a"`, `"agent"`, jwk, `,"name":null`),
				register(`"a"`, `"agent"`, jwk, `,"name":"a\nb"`), register(`"a"`, `"agent"`, jwk, `,"name":"`+long+`ä"`), register(`"a"`, `"agent"`, jwk, `,"operator":"op0"`), register(`"a"`, `"agent"`, jwk, `,"ID":"b"`), `{}`, `[]`, `null`)},
		string(KindRotate): {{rotate(jwk, `"`+jws+`"`), rotate(bare, `"`+jws+`"`)},
			append(badRotate, rotate(jwk, `""`), rotate(jwk, `"a.b.c"`), rotate(jwk, `"`+jws+`s"`), rotate(jwk, `null`), `{"id":"a"}`)},
		string(KindRevoke): {{`{"id":"a","reason":"x"}`, `{"id":"a","reason":"` + strings.Repeat("ω", 512) + `","kid":"` + kid + `"}`},
			{`{"id":"a"}`, `{"id":"a","reason":""}`, `{"id":"a","reason":"a\tb"}`, `{"id":"a","reason":"` + strings.Repeat("ω", 513) + `"}`, `{"id":"a","reason":"x","kid":""}`, `{"id":"a","reason":"x","kid":"y"}`, `{"reason":"x"}`}},
		string(KindGrant): {{grant(`"*"`, "0", "1"), grant(`"risk"`, `"0.70"`, "0.5"), grant(`"risk.*"`, "1e-7", `"1.000000000000000000"`), grant(`"a.b.*"`, `"0"`, `"1"`), grant(`"`+strings.Repeat("a", 126)+`.*"`, "1.0", "0.0")},
			{grant(`"**"`, "0", "1"), grant(`"a..b"`, "0", "1"), grant(`"a."`, "0", "1"), grant(`"risk*"`, "0", "1"), grant(`"*.risk"`, "0", "1"), grant(`".*"`, "0", "1"), grant(`""`, "0", "1"), grant(`"`+strings.Repeat("a", 129)+`"`, "0", "1"),
				grant(`"x"`, "1.0000001", "1"), grant(`"x"`, "-0.1", "1"), grant(`"x"`, "0", "null"), grant(`"x"`, "true", "1"), grant(`"x"`, `""`, "1"), grant(`"x"`, `"1e-3"`, "1"), grant(`"x"`, `".5"`, "1"),
				grant(`"x"`, `"0."`, "1"), grant(`"x"`, `"00.5"`, "1"), grant(`"x"`, `"1.0000000000000000000"`, "1"), grant(`"x"`, `"1.1"`, "1"), grant(`"x"`, "1e300", "1"), `{"principal":"a","pattern":"x","authority":1}`}},
		string(KindUngrant): {{`{"principal":"a","pattern":"x.*"}`}, {`{"principal":"a","pattern":"x*"}`, `{"principal":"","pattern":"x"}`, `{"principal":"a"}`}},
		string(KindQuota): {{`{"principal":"a"}`, `{"principal":"a","quota":{"actions_per_hour":60,"bytes_per_hour":4194304,"open":1}}`},
			{`{}`, `{"principal":"a","quota":{}}`, `{"principal":"a","quota":{"actions_per_hour":0,"bytes_per_hour":4194304,"open":1}}`, `{"principal":"a","quota":{"actions_per_hour":60,"bytes_per_hour":4194303,"open":1}}`,
				`{"principal":"a","quota":{"actions_per_hour":60,"bytes_per_hour":4194304,"open":0}}`, `{"principal":"a","quota":{"actions_per_hour":1e10,"bytes_per_hour":4194304,"open":1}}`}},
		string(KindInvite): {{held(`"id":"a","life_ms":1000`)}, {held(`"id":"a","life_ms":999`), held(`"id":"a","life_ms":604800001`), held(`"life_ms":1000`), `{"id":"a","life_ms":1000}`}},
		string(KindEnrol):  {{held(`"name":"Phone"`)}, {held(`"name":""`), held(`"name":"a\nb"`), `{"name":"Phone"}`}},
		string(KindDelegate): {{held(`"name":"c","scope":[],"life_ms":1000`), held(`"name":"c","scope":["acp","agora"],"life_ms":1000`)},
			{held(`"name":"c","scope":["registry"],"life_ms":1000`), held(`"name":"c","scope":["acp","acp"],"life_ms":1000`), held(`"name":"c","scope":["acp"]`), held(`"name":"c","life_ms":1000`)}},
		string(KindPasskey):   passkeyCases(kid),
		string(QueryPasskeys): {{`{"id":"a"}`}, {`{}`}},
		string(KindSpare):     {{fmt.Sprintf(`{"jwk":%s,"proof":"%s"}`, jwk, jws)}, {`{}`, held(`"name":"a"`)}},
		string(KindOwn):       {{`{"id":"a","owner":"b"}`}, {`{"id":"a"}`, `{"id":"a","owner":""}`, `{"owner":"b"}`}},
		string(QueryDependents): {{`{"id":"a"}`, `{"id":"a","change":"revoke","kid":"` + kid + `","signer":"` + kid + `"}`},
			{`{}`, `{"id":"a","change":"lose"}`, `{"id":"a","kid":"y"}`}},
		string(KindSetDomain): {{record(""), group(`{"need":1,"members":{"a":"` + kid + `"}}`), group(`{"need":2,"holders":"a.b"}`)},
			{`{}`, record(`,"readers":"some"`), group(""), group(`{"need":1}`), group(`{"need":0,"holders":"a"}`),
				group(`{"need":1,"holders":"a.*"}`), group(`{"need":1,"members":{"a":"short"}}`), group(`{"need":1,"holders":"a","members":{}}`)}},
		string(KindWithdrawDomain): {{`{"reset":"a.*"}`, `{"change":"` + strings.Repeat("0", 64) + `"}`}, {`{}`, `{"change":"a"}`}},
		string(KindAgreeReset):     {{`{"claim":"a.*","owners":["op0"],"at_ms":1}`}, {`{}`, `{"claim":"a.*","owners":[],"at_ms":1}`}},
		"registry.moves":           {{`{"subject":"a"}`}, {`{}`, `{"subject":"a","kid":"b"}`}},
		string(QueryDefects):       {{`{}`, `{"within":"a.*"}`}, {`{"within":"a*"}`}},
		string(QueryDomain):        {{`{"domain":"a.*"}`, `{"domain":"a"}`}, {`{}`, `{"domain":"a*"}`}},
		"registry.domain_change":   {{`{"change":"` + strings.Repeat("0", 64) + `"}`}, {`{}`, `{"change":"a"}`}},
		string(QueryDomains):       {{`{}`, `{"after":"a.*","limit":1}`}, {`{"limit":0}`}},
		string(QueryShared):        {{`{}`}, {`{"x":1}`}},
		"registry.keys":            {{`{"id":"a"}`}, {`{}`}},
		"registry.get":             {{`{"id":"a"}`}, {`{}`, `{"id":""}`, `{"id":"a","x":1}`}},
		"registry.list":            {{`{}`, `{"kind":"operator","operator":"op0","domain":"risk","after":"a","limit":500}`}, {`{"kind":"node"}`, `{"kind":""}`, `{"limit":0}`, `{"limit":501}`, `{"limit":1.5}`, `{"domain":"a b"}`, `{"after":""}`, `{"operator":"ä"}`, `{"x":1}`}},
		"registry.wanted":          {{`{}`}, {`{"x":1}`, `[]`}},
		"registry.grants":          {{`{}`, `{"principal":"a","domain":"risk","after":"a","limit":1}`}, {`{"principal":""}`, `{"limit":-1}`, `{"domain":"risk.*x"}`, `{"after":null}`, `{"kind":"agent"}`}},
	}
}

// passkeyCases has a good body of registry.passkey, and bad ones that differ from it in one place.
func passkeyCases(key string) (texts machinetest.Texts) {
	good := fmt.Sprintf(`{"name":"Phone","jwk":{"kty":"EC","crv":"P-256","x":%[1]q,"y":%[1]q},"credential_id":"AA",`+
		`"rp_id":"localhost","origins":["http://localhost"],`+
		`"proof":{"kid":%[1]q,"authenticator_data":"AA","client_data":"AA","signature":"AA"}}`, key)
	texts[0] = []string{good}
	for _, change := range [][2]string{
		{"Phone", ""}, {"P-256", "P-384"}, {`"kty"`, `"d":"x","kty"`}, {key, "short"}, {`"http://localhost"`, ""},
		{`,"signature":"AA"`, ""}, {`"proof"`, `"passkey"`},
	} {
		texts[1] = append(texts[1], strings.Replace(good, change[0], change[1], 1))
	}
	return texts
}

func TestBodiesAndParametersAreWhatTheirSchemasSay(t *testing.T) {
	machinetest.Bodies(t, New(), cases(t))
}

func TestEveryKindAndQueryHasASchema(t *testing.T) {
	m := New()
	if m.Name() != Name {
		t.Error(m.Name())
	}
	for _, k := range m.Kinds() {
		if machinetest.Schema(t, k.Schema) == nil || k.Summary == "" || len(k.By) == 0 || k.Strangers || !strings.HasPrefix(k.Name, Name+".") {
			t.Errorf("%s is not described", k.Name)
		}
	}
	for _, q := range m.Queries() {
		if machinetest.Schema(t, q.Schema) == nil || q.Summary == "" || q.Run == nil {
			t.Errorf("%s is not described", q.Name)
		}
	}
}

func TestMalformedBodiesAreRefusedByTheMachine(t *testing.T) {
	b := newBench(t, 1, Limits{})
	for _, k := range New().Kinds() {
		b.Refused(machine.CodeMalformed, "op0", k.Name, map[string]any{"more": 1})
	}
	b.Refused(machine.CodeUnknownKind, "op0", "registry.forget", struct{}{})
	if _, ok, err := b.Machine.Next(b.Tx); ok || err != nil {
		t.Error("the registry waits for something", err)
	}
}
