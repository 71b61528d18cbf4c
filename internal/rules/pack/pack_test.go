package pack_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/packdir"
)

func TestReferencesAreInlinedWithTheirPrivateMarks(t *testing.T) {
	t.Parallel()
	p := edits{
		{offer, note + ",", note + `, "when": {"$ref": "https://coalitionkit.dev/schemas/coalition/v0/common.json#/$defs/window"},
			"stops": {"items": {"$ref": "parts/stop.json", "minProperties": 1}}, "code": {"$ref": "parts/stop.json#pin", "x-private": false},
			"$ref": {"pattern": "^a$"}, "odd": {"if": true, "else": {"x-private": true}}, "more": {"anyOf": [{"patternProperties": {"^s": {"x-private": true}}}]},`},
		{"schemas/parts/stop.json", "", `{"$id": "https://packs.invalid/stop.json", "properties": {"pin": {"$anchor": "pin", "x-private": true}, "n": {"$ref": "../n.json"}}}`},
		{"schemas/n.json", "", `{"type": "integer"}`},
	}.load(t)
	if text := string(p.Schemas["offer"]); strings.Contains(text, ".json") {
		t.Errorf("a path is left in %s", text)
	}
	for ext, want := range map[string]string{
		`{"note": "a", "stops": [{"n": 1}], "$ref": "a", "more": {"t": 1}}`: "",
		`{"reason": "SECRET"}`:                     "ext.reason is private",
		`{"odd": "SECRET"}`:                        "ext.odd is private",
		`{"code": "SECRET"}`:                       "ext.code is private",
		`{"stops": [{"n": 1}, {"pin": "SECRET"}]}`: "ext.stops.1.pin is private",
		`{"more": {"s1": "SECRET"}}`:               "ext.more.s1 is private",
		`{"stops": [{"n": "SECRET"}]}`:             "ext.stops.0.n: must be of type integer",
		`{"stops": [{}]}`:                          "ext.stops.0: does not satisfy minProperties",
		`{"when": {}}`:                             "ext.when.end: is required",
		`{"$ref": "a\n"}`:                          "ext.$ref: must match",
		`{"z": 1, "y": 1}`:                         "ext.y: is not a known key",
	} {
		got := ""
		if r := p.CheckExt(coalition.Offer{Ext: json.RawMessage(ext)}); r != nil {
			got = r.Detail.Message
		}
		if !strings.HasPrefix(got, want) || (got == "") != (want == "") || strings.Contains(got, "SECRET") {
			t.Errorf("%s: %q, want %q", ext, got, want)
		}
	}
	if p.CheckExt(coalition.Need{Ext: json.RawMessage(`{}`)}) == nil || p.CheckExt(coalition.Need{}) != nil {
		t.Error("without a schema, ext must be absent")
	}
}

func TestTheMostSeverePolicyWhoseConditionsAllHoldDecides(t *testing.T) {
	t.Parallel()
	rule := func(id, then, when string) [3]string {
		return [3]string{id, "", "{id: " + id + ", applies_to: [coalition.observe, coalition.offer, coalition.propose], explain: x, then: " + then + ", when: {" + when + "}}"}
	}
	p := edits{{top, "policies: [", "policies: [fine, mask, law, both, share, "},
		rule("fine", "allow", "any_text_matches: [hello]"), rule("mask", "redact", `any_text_matches: ['\bK-\d+']`),
		rule("law", "escalate", "any_text_matches_category: [legal_advice]"), rule("share", "escalate", "plan_share_above: 0.5"),
		rule("both", "block", "any_text_matches: [urgent], addresses_unconsented: true"),
	}.load(t)
	say := func(text string, to ...string) steward.Message {
		m := steward.Message{Type: coalition.TypeObserve, From: "p1", Scope: coalition.Scope{Audience: coalition.Everybody}, Payload: canon.MustMarshal(coalition.Observe{Source: "chat", Content: text})}
		if to != nil {
			m.Scope = coalition.Scope{Audience: coalition.Participants, Participants: to}
		}
		return m
	}
	raw := func(t coalition.Type, payload string) steward.Message {
		return steward.Message{Type: t, Payload: json.RawMessage(payload)}
	}
	for want, messages := range map[string][]steward.Message{
		"allow ": {say("hello"), say("urgent"), say("hi", "p2"), say("You should buy Tesla shares."), raw(coalition.TypeRipple, `{"change": "password: x"}`),
			raw(coalition.TypePropose, `{"plans": [{"assignments": [{"assignee": "a"}, {"assignee": "b"}]}, {"assignments": [{"assignee": "a"}]}]}`)},
		"redact mask payload.content":             {say("hello k-12")},
		"redact mask payload.ext.a payload.ext.c": {raw(coalition.TypeOffer, `{"ext": {"a": ["K-1", "K-2"], "b": "K", "c": "K-3"}}`)},
		"block mask":         {raw(coalition.TypePropose, `{"proposal_set_id": "K-1"}`)},
		"escalate law":       {say("K-1. You should buy Tesla shares. You should sue them.")},
		"escalate share":     {raw(coalition.TypePropose, `{"plans": [{"assignments": [{"assignee": "a"}, {"assignee": "b"}, {"assignee": "a"}]}]}`)},
		"block both":         {say("urgent", "p2")},
		"block no-passwords": {say("You should sue them. PASSWORD: K-1")},
	} {
		for _, m := range messages {
			j := p.Judge(m)
			if got := strings.Join(append([]string{string(j.Action), j.PolicyID}, j.Redact...), " "); got != want {
				t.Errorf("%s: %s, want %s", m.Payload, got, want)
			}
		}
	}
	if got := p.Judge(say("hello K-1")).Matched; !slices.Equal(got, []string{"fine", "mask"}) {
		t.Errorf("matched %v", got)
	}
}

func TestAMessageThatTakesTooLongToCheckIsBlocked(t *testing.T) {
	t.Parallel()
	p := edits{{policy, `\bpassword`, `.{0,900}z`}, {policy, "block", "allow"}}.load(t)
	m := steward.Message{Type: coalition.TypeObserve, Payload: canon.MustMarshal(coalition.Observe{Content: strings.Repeat("a", 100_000)})}
	if r := p.Judge(m).Refusal(); r == nil || r.Code != coalition.PackViolation || pack.Held(r.Detail.Message) {
		t.Fatalf("refusal: %v", r)
	}
}

func TestANodeChecksADefinitionThatNoLoaderMade(t *testing.T) {
	t.Parallel()
	text := string(edits{}.load(t).Text)
	for old, with := range map[string]string{`"block"`: `"quarantine"`, `"maxLength":200`: `"$ref":"https://example.invalid/a"`, `"name":`: `"vault":1,"name":`, `{{goal}}`: `{{key}}`, `{`: `[`} {
		if _, err := pack.Read([]byte(strings.Replace(text, old, with, 1))); err == nil || !strings.Contains(err.Error(), pack.CodeInvalid) {
			t.Errorf("%s: %v", with, err)
		}
	}
}

func TestASignatureCoversEveryFile(t *testing.T) {
	t.Parallel()
	author, err := coalition.NewKey(make([]byte, 32), "ada")
	if err != nil {
		t.Fatal(err)
	}
	text, err := edits{}.files(t).Sign(author)
	if err != nil {
		t.Fatal(err)
	}
	signed := [3]string{pack.SignatureFile, "", string(text)}
	if key, err := (edits{signed}).files(t).Verify(); err != nil || key != author.Public() {
		t.Fatal(err)
	}
	removed := edits{signed}.files(t)
	delete(removed, tasks)
	for i, files := range []pack.Files{edits{}.files(t), removed, edits{signed, {"run.sh", "", "x"}}.files(t), edits{signed, {tasks, "", "#"}}.files(t),
		edits{signed, {pack.SignatureFile, `"ada"`, `"eve"`}}.files(t), {pack.SignatureFile: packdir.File([]byte("{"))}} {
		if _, err := files.Verify(); !slices.Equal(places(err), []string{"signature pack.sig:1"}) {
			t.Errorf("case %d: %v", i, err)
		}
	}
}
