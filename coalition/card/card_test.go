package card

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

var now = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)

func key(t testing.TB, seed byte) coalition.Key {
	t.Helper()
	return keyAs(t, seed, secret(t, seed).KID())
}

func secret(t testing.TB, seed byte) sign.Key {
	t.Helper()
	k, err := sign.KeyFromSeed(bytes.Repeat([]byte{seed}, 32))
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func keyAs(t testing.TB, seed byte, kid string) coalition.Key {
	t.Helper()
	k, err := coalition.NewKey(bytes.Repeat([]byte{seed}, 32), kid)
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func hostCard(t testing.TB) []byte {
	t.Helper()
	raw, err := ForHost("https://node.example/a2a", "1.0.0", key(t, 1))
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

func parse(t testing.TB, raw []byte) *Card {
	t.Helper()
	c, err := Parse(raw)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func refusedWith(t *testing.T, err error, code string) {
	t.Helper()
	if r, ok := machine.IsRefusal(err); !ok || r.Code != code {
		t.Errorf("got %v, want %s", err, code)
	}
}

// edit changes a card as JSON.
func edit(t testing.TB, raw []byte, change func(card map[string]any)) []byte {
	t.Helper()
	var card map[string]any
	if err := json.Unmarshal(raw, &card); err != nil {
		t.Fatal(err)
	}
	change(card)
	return canon.MustMarshal(card)
}

func params(card map[string]any) map[string]any {
	return card["capabilities"].(map[string]any)["extensions"].([]any)[0].(map[string]any)["params"].(map[string]any)
}

func TestEverySDKReadsTheHostsCardAlike(t *testing.T) {
	raw := hostCard(t)
	c := parse(t, raw)
	if len(c.signed) != 1 {
		t.Errorf("the card can be read in %d ways:\n%s", len(c.signed), bytes.Join(c.signed, []byte("\n")))
	}
	got, err := c.Verify(c.Keys(), now)
	if err != nil || got.Thumbprint() != secret(t, 1).KID() {
		t.Errorf("verified by %v, %v", got, err)
	}
	if c.Endpoint() != "https://node.example/a2a" {
		t.Errorf("endpoint %q", c.Endpoint())
	}
}

func TestNoMemberOfASignedCardCanBeChanged(t *testing.T) {
	var card any
	if err := json.Unmarshal(hostCard(t), &card); err != nil {
		t.Fatal(err)
	}
	changed := 0
	eachText(card, func(text *string) {
		was := *text
		*text += "A"
		defer func() { *text = was }()
		changed++
		c, err := Parse(canon.MustMarshal(card))
		if err == nil {
			_, err = c.Verify(c.Keys(), now)
		}
		if err == nil {
			t.Errorf("the card still verifies with %q", *text)
		}
	})
	if changed < 20 {
		t.Errorf("only %d texts were changed", changed)
	}
}

// eachText lets change every string inside a JSON value.
func eachText(v any, change func(*string)) {
	each := func(item any, put func(any)) {
		text, ok := item.(string)
		if !ok {
			eachText(item, change)
			return
		}
		held := text
		put(&held)
		change(&held)
		put(text)
	}
	switch v := v.(type) {
	case []any:
		for i := range v {
			each(v[i], func(n any) { v[i] = n })
		}
	case map[string]any:
		for name := range v {
			each(v[name], func(n any) { v[name] = n })
		}
	}
}

func TestACardSignedByTheJavaScriptSDKVerifies(t *testing.T) {
	raw, err := os.ReadFile("testdata/js-sdk.json") // @a2a-js/sdk 1.3.0, key seed 32 × "A"
	if err != nil {
		t.Fatal(err)
	}
	c := parse(t, raw)
	if got, err := c.Verify(c.Keys(), now); err != nil || got.KID() != "agent" || got.Thumbprint() != secret(t, 'A').KID() {
		t.Errorf("%v, %v", got, err)
	}
}

// The texts were written by Python's json.dumps from what a2a-sdk keeps of the card.
func TestThreeReadingsOfA2AAreTriedForASignature(t *testing.T) {
	x := key(t, 'A').Public().JWK().X
	raw := `{"name":"Zoë 🏢","description":"","version":"1","unknown":1,"capabilities":{"streaming":false,"extensions":[{"uri":"` + Extension + `","required":false,` +
		`"params":{"surfaces":[],"seats":4,"none":null,"keys":[{"kty":"OKP","crv":"Ed25519","kid":"agent","x":"` + x + `"}]}}]},` +
		`"supportedInterfaces":[{"url":"u","protocolBinding":"JSONRPC","protocolVersion":"1.0","tenant":""}],"securityRequirements":[{"schemes":{"b":{"list":[]}}}],"provider":null}`
	keys := `"keys":[{"crv":"Ed25519","kid":"agent","kty":"OKP","x":"` + x + `"}]`
	tail := `"supportedInterfaces":[{"protocolBinding":"JSONRPC","protocolVersion":"1.0","url":"u"}],"version":"1"}`
	texts := map[string]string{
		"lean":       `{"capabilities":{"extensions":[{"params":{` + keys + `,"seats":4},"uri":"` + Extension + `"}],"streaming":false},"name":"Zoë 🏢",` + tail,
		"json.dumps": `{"capabilities":{"extensions":[{"params":{` + keys + `,"seats":4.0},"uri":"` + Extension + `"}],"streaming":false},"name":"Zo\u00eb \ud83c\udfe2",` + tail,
		"A2A 8.4.1": `{"capabilities":{"extensions":[{"params":{` + keys + `,"none":null,"seats":4,"surfaces":[]},"uri":"` + Extension + `"}],"streaming":false},"defaultInputModes":[],"defaultOutputModes":[],` +
			`"description":"","name":"Zoë 🏢","securityRequirements":[{"schemes":{"b":{}}}],"skills":[],` + tail,
		"another": `{"name":"Zoë 🏢"}`,
	}
	for name, text := range texts {
		jws, err := secret(t, 'A').DetachedAs("agent", sign.TypJOSE, []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		protected, sig, _ := strings.Cut(jws, "..")
		c := parse(t, []byte(strings.Replace(raw, "{", `{"signatures":[{"protected":"`+protected+`","signature":"`+sig+`"}],`, 1)))
		if _, err := c.Verify(c.Keys(), now); (err == nil) != (name != "another") {
			t.Errorf("%s: %v; the card can be read as\n%s", name, err, bytes.Join(c.signed, []byte("\n")))
		}
	}
}

func TestOnlyKeysThatMayStillBeUsedVerifyACard(t *testing.T) {
	c := parse(t, hostCard(t))
	own := c.Keys()[0]
	with := func(change func(*Key)) []Key {
		k := own
		change(&k)
		return []Key{k}
	}
	for _, test := range []struct {
		keys []Key
		code string
	}{
		{with(func(k *Key) { k.Revoked = true }), CodeRevokedKey},
		{with(func(k *Key) { k.NotAfter = now }), CodeExpiredKey},
		{with(func(k *Key) { k.PublicKey = keyAs(t, 1, "another").Public() }), CodeUnknownKey},
		{with(func(k *Key) { k.PublicKey = keyAs(t, 2, own.KID()).Public() }), CodeBadSignature},
		{nil, CodeUnknownKey},
	} {
		_, err := c.Verify(test.keys, now)
		refusedWith(t, err, test.code)
	}
	if _, err := c.Verify(with(func(k *Key) { k.NotAfter = now.Add(time.Second) }), now); err != nil {
		t.Errorf("a second before it expires: %v", err)
	}
	unsigned := parse(t, edit(t, hostCard(t), func(card map[string]any) { delete(card, "signatures") }))
	_, err := unsigned.Verify(unsigned.Keys(), now)
	refusedWith(t, err, CodeUnsigned)
}

func TestASecondGoodSignatureIsEnough(t *testing.T) {
	raw := edit(t, hostCard(t), func(card map[string]any) {
		card["signatures"] = append([]any{map[string]any{"protected": "e30", "signature": "AA"}}, card["signatures"].([]any)...)
	})
	c := parse(t, raw)
	if _, err := c.Verify(c.Keys(), now); err != nil {
		t.Error(err)
	}
}

func TestAHeaderMayNameAPlaceForKeysButNothingElse(t *testing.T) {
	for header, code := range map[string]string{
		`{"alg":"EdDSA","kid":"%","typ":"JOSE","jku":"https://elsewhere.example/keys"}`: "",
		`{"alg":"EdDSA","kid":"%","typ":"JOSE","crit":["exp"]}`:                         CodeBadSignature,
		`{"alg":"none","kid":"%","typ":"JOSE"}`:                                         CodeBadSignature,
		`{"alg":"EdDSA","kid":"%","typ":"JWT"}`:                                         CodeBadSignature,
	} {
		c := parse(t, hostCard(t))
		c.signatures = []signature{signWith(secret(t, 1), strings.Replace(header, "%", secret(t, 1).KID(), 1), c.signed[0])}
		_, err := c.Verify(c.Keys(), now)
		if code != "" {
			refusedWith(t, err, code)
		} else if err != nil {
			t.Errorf("%s: %v", header, err)
		}
	}
}

func TestACardThatCannotBeUsedIsMalformed(t *testing.T) {
	good := hostCard(t)
	for name, raw := range map[string][]byte{
		"no JSON":           []byte("card"),
		"null":              []byte("null"),
		"a member twice":    bytes.Replace(good, []byte("{"), []byte(`{"name":"x",`), 1),
		"too long":          bytes.Replace(good, []byte(`"1.0.0"`), []byte(`"`+strings.Repeat("1", MaxBytes)+`"`), 1),
		"a name of number":  edit(t, good, func(c map[string]any) { c["name"] = 1 }),
		"skills of strings": edit(t, good, func(c map[string]any) { c["skills"] = []any{"x"} }),
		"modes of numbers":  edit(t, good, func(c map[string]any) { c["defaultInputModes"] = []any{1} }),
		"no extension":      edit(t, good, func(c map[string]any) { c["capabilities"] = map[string]any{} }),
		"no key":            edit(t, good, func(c map[string]any) { delete(params(c), "keys") }),
		"keys misspelt":     edit(t, good, func(c map[string]any) { params(c)["Keys"] = params(c)["keys"]; delete(params(c), "keys") }),
		"a kid twice":       edit(t, good, func(c map[string]any) { k := params(c)["keys"].([]any); params(c)["keys"] = append(k, k[0]) }),
		"a small key": edit(t, good, func(c map[string]any) {
			params(c)["keys"].([]any)[0].(map[string]any)["x"] = "AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
		}),
		"no end of a key":     edit(t, good, func(c map[string]any) { params(c)["keys"].([]any)[0].(map[string]any)["not_after"] = "soon" }),
		"too many signatures": edit(t, good, func(c map[string]any) { c["signatures"] = make([]any, maxSignatures+1) }),
	} {
		_, err := Parse(raw)
		if err == nil {
			t.Errorf("%s: accepted", name)
			continue
		}
		refusedWith(t, err, CodeMalformed)
	}
}

func TestACardThatSDKsReadDifferentlyIsNotSigned(t *testing.T) {
	good := edit(t, hostCard(t), func(c map[string]any) { delete(c, "signatures") })
	if _, err := Sign(good, key(t, 1)); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(map[string]any){
		"an empty list of parameters": func(c map[string]any) { params(c)["surfaces"] = []any{} },
		"no skills":                   func(c map[string]any) { delete(c, "skills") },
	} {
		_, err := Sign(edit(t, good, change), key(t, 1))
		if err == nil {
			t.Errorf("%s: signed", name)
			continue
		}
		refusedWith(t, err, CodeMalformed)
	}
	_, err := Sign(good, keyAs(t, 2, key(t, 1).Public().KID()))
	refusedWith(t, err, CodeMalformed)
}

func FuzzParse(f *testing.F) {
	f.Add(hostCard(f))
	if raw, err := os.ReadFile("testdata/js-sdk.json"); err == nil {
		f.Add(raw)
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		c, err := Parse(raw)
		if err != nil {
			return
		}
		if _, err := c.Verify(c.Keys(), now); err != nil {
			return
		}
		// What verifies does so in canonical form, too.
		again, err := canon.Canonicalize(raw)
		if err != nil {
			t.Fatal(err)
		}
		c = parse(t, again)
		if _, err := c.Verify(c.Keys(), now); err != nil {
			t.Error(err)
		}
	})
}
