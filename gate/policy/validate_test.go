package policy_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/gate/policy"
)

func taking(schema string) policy.Tool {
	return policy.Tool{Name: "write", InputSchema: json.RawMessage(`{"properties":{"a":` + schema + `},"required":["a"],"$defs":{"word":{"type":"string"}}}`)}
}

func TestArgumentsMustMatchTheWholeSchemaBeforeAnybodyIsAsked(t *testing.T) {
	t.Parallel()
	p := parse(t, rule("{tools: [write], agora: {voters: [ada]}}"))
	for _, tc := range [][4]string{
		{`{"enum":["x"]}`, `"x"`, `"y"`, "/a"},
		{`{"type":"integer","maximum":3}`, `3.0`, `1.5`, "integer"},
		{`{"additionalProperties":false}`, `{}`, `{"b":1}`, "'b' not allowed"},
		{`{"items":{"required":["old"]}}`, `[{"old":1}]`, `[{}]`, "/a/0"},
		{`{"pattern":"^(?!\\.)[a-z.]+$"}`, `"a.b"`, `".a"`, "pattern"},
		{`{"minimum":0,"exclusiveMinimum":true}`, `1`, `0`, "/a"}, // draft 4
		{`{"type":"string","enum":["x"],"nullable":true}`, `null`, `"y"`, "/a"},
		{`{"allOf":[{"$ref":"#/$defs/word"}],"nullable":true}`, `null`, `1`, "declared type"},
		{`{"type":"string","nullable":false}`, `"x"`, `null`, "declared type"},
	} {
		if _, _, err := p.Match(taking(tc[0]), json.RawMessage(`{"a":`+tc[1]+`}`)); err != nil || taking(tc[0]).CheckSchema() != nil {
			t.Errorf("%s with %s: %v, %v", tc[0], tc[1], err, taking(tc[0]).CheckSchema())
		}
		_, _, err := p.Match(taking(tc[0]), json.RawMessage(`{"a":`+tc[2]+`}`))
		wantRefusal(t, tc[0], err, policy.CodeBadArguments, tc[3])
	}
	_, _, err := parse(t, rule("{tools: [write], when: tool != '', agora: {voters: [ada]}}")).Match(taking("{}"), json.RawMessage(`{}`))
	wantRefusal(t, "no arguments", err, policy.CodeBadArguments, "missing property 'a'")
}

func TestASchemaLoadsNothingAndItsLocalPartsStillCount(t *testing.T) {
	t.Parallel()
	web := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the schema was fetched") }))
	defer web.Close()
	file := filepath.Join(t.TempDir(), "nothing.json")
	os.WriteFile(file, []byte("false"), 0o600)
	p := parse(t, rule("{tools: [write], agora: {voters: [ada]}}"))
	for _, ref := range []string{web.URL + "/a.json#/b", "file://" + filepath.ToSlash(file), "relative.json"} {
		tool := taking(`{"$ref":"` + ref + `"}`)
		if _, _, err := p.Match(tool, json.RawMessage(`{"a":1}`)); err != nil || tool.CheckSchema() == nil {
			t.Errorf("%s: %v, %v", ref, err, tool.CheckSchema())
		}
		_, _, err := p.Match(tool, json.RawMessage(`{}`))
		wantRefusal(t, ref, err, policy.CodeBadArguments, "missing property")
	}
	broken := taking(`{"minLength":"one"}`)
	if _, _, err := p.Match(broken, json.RawMessage(`{"a":1}`)); err != nil || broken.CheckSchema() == nil {
		t.Errorf("an invalid schema: %v, %v", err, broken.CheckSchema())
	}
}

func TestIntegersAndArgumentsMeetInArithmetic(t *testing.T) {
	t.Parallel()
	for _, when := range []string{
		"args.a / 100 < 50", "args.a / 100 == 1 || args.a / 100 > 1", "args.a / 100.0 == 1.5", "300 / args.a == 2", "args.a + 1 - 2 == 149", "2 * args.a == 300", "args.a % 100 == 50",
		"size(tool) + args.a == 155", "args.a + 1u > 150", "7 / 2 == 3", "tool + \"s\" == \"writes\"", "[1, 2].map(n, n * args.a) + [0] == [150, 300, 0]",
	} {
		r, _, err := parse(t, rule("{tools: [write], then: allow, when: '"+when+"'}")).Match(taking("{}"), json.RawMessage(`{"a":150}`))
		if err != nil || r.Then != policy.Allow {
			t.Errorf("%s: %v, %v", when, r, err)
		}
	}
	for _, when := range []string{"args.a % 0 == 0", "args.b + 1 > 0", "args.a + tool == tool", "1 / 0 == args.a"} {
		_, _, err := parse(t, rule("{tools: [write], then: allow, when: '"+when+"'}")).Match(taking("{}"), json.RawMessage(`{"a":150}`))
		wantRefusal(t, when, err, policy.CodeBadArguments, "fails")
	}
}
