package policy_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/machine"
)

const files = `
server: files
timeout: 1m
rules:
  - {name: forced, tools: ["*"], when: has(args.force) && args.force == true, then: deny}
  - {name: scratch, tools: [write], when: 'args.path.within("/tmp/")', then: allow}
  - {name: large, tools: [write], when: has(args.n) && args.n > 10, timeout: 1h, acp: {domain: ops, human: true}}
  - {tools: [wr*], agora: {voters: [ada, ben, cyd, dee]}}
otherwise: deny
`

var write = policy.Tool{Name: "write", InputSchema: json.RawMessage(`{"properties":{"path":{"type":"string"},"n":{"type":"integer"},
	"force":{"anyOf":[{"type":"boolean"},{"type":"null"}]},"edits":{"type":["array"],"items":{"properties":{"old":{}}}}}}`)}

func parse(t testing.TB, text string) *policy.Policy {
	t.Helper()
	p, err := policy.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func rule(text string) string { return "server: a\notherwise: deny\nrules:\n- " + text }

func wantRefusal(t *testing.T, what string, err error, code, text string) {
	t.Helper()
	if r, ok := machine.IsRefusal(err); !ok || r.Code != code || !strings.Contains(r.Message, text) {
		t.Errorf("%.200s: %v, want %s with %q", what, err, code, text)
	}
}

func TestSecretsAndPathsThatWouldProtectNothingAreRefused(t *testing.T) {
	for setting, want := range map[string]string{
		"secrets: [auth.password]": "single names", `rules: [{tools: [a], then: allow, secrets: ["a, b"]}]`: "single names",
		"protect: [keys]": "not gate or an absolute path", "roots: [gate]": "not an absolute path", "roots:": "a value is missing",
	} {
		_, err := policy.Parse([]byte("server: a\notherwise: deny\n" + setting))
		wantRefusal(t, setting, err, policy.CodeBadPolicy, want)
	}
}

func TestTheFirstRuleThatMatchesApplies(t *testing.T) {
	p := parse(t, "\ufeff"+strings.ReplaceAll(files, "\n", "\r\n"))
	for arguments, want := range map[string]string{
		`{"path":"/tmp/a","force":true}`: "forced", `{"path":"/tmp/a","force":null}`: "scratch", `{"path":"/etc/..//tmp"}`: "scratch",
		`{"path":"/tmp/../etc","n":11}`: "large", `{"path":"/tmpfile","n":10}`: "rule 4",
	} {
		if r, _, err := p.Match(write, json.RawMessage(arguments)); err != nil || r.Name != want {
			t.Errorf("%s: %v, %v, want %s", arguments, r, err, want)
		}
	}
	for tool, want := range map[string]string{"rewrite": "otherwise", "writes": "rule 4"} {
		if rules := p.RulesOf(tool); len(rules) != 2 || rules[1].Name != want {
			t.Errorf("%s: %v", tool, rules)
		}
	}
	if p.Rules[2].Timeout != time.Hour || p.Rules[3].Timeout != time.Minute || p.Rules[3].Agora.Approvals != 3 {
		t.Errorf("defaults: %+v", *p.Rules[3])
	}
}

func TestArgumentsThatCanBeReadInTwoWaysAreRefused(t *testing.T) {
	p := parse(t, files)
	for arguments, want := range map[string]string{
		`{"path":"/tmp/a","path":"/etc"}`:         "duplicate",
		`{"path":"/tmp/a","Force":true}`:          "differ in case",
		`{"path":"/tmp/a","x":{"k":1,"K":2}}`:     "differ in case",
		`{"path":"/tmp/a","edits":[{"OLD":1}]}`:   "differ in case",
		`{"path":"/tmp/a","force":"true"}`:        "args.force is not of the declared type",
		`{"path":"/tmp/a","n":90071992547409931}`: "cannot be judged",
		`{"path":"tmp/a"}`:                        "cannot tell",
		`{"path":"/tmp/..\\etc"}`:                 "cannot tell",
		`{}`:                                      "the condition of scratch fails",
	} {
		_, _, err := p.Match(write, json.RawMessage(arguments))
		wantRefusal(t, arguments, err, policy.CodeBadArguments, want)
	}
	for when, path := range map[string]string{`args.path.within(".")`: "a/../..", `args.path.within("a")`: "~/a", "args.path": "a"} {
		_, _, err := parse(t, rule("{tools: [write], then: allow, when: '"+when+"'}")).Match(write, json.RawMessage(`{"path":"`+path+`"}`))
		wantRefusal(t, when, err, policy.CodeBadArguments, "fails")
	}
}

func TestAPathIsJudgedAsItIsWritten(t *testing.T) {
	for _, tc := range []struct {
		path, folder string
		clear        bool
	}{
		{`/etc/passwd\u0000/../../tmp/a`, "/tmp", false}, {`/tmp/..\\..\\x/../a`, "/tmp", false}, {"/tmp/.. ", "/tmp", false},
		{"~/../a", ".", false}, {"C:/a", ".", false}, {"file:///etc", ".", false}, {" /etc", ".", false},
		{"C:/tmp/a", "C:/tmp", true}, {"/tmp/~a b:c", "/", true}, {"at 12:30", ".", true},
	} {
		r, _, err := parse(t, rule(`{tools: [write], then: allow, when: 'args.path.within("`+tc.folder+`")'}`)).Match(write, json.RawMessage(`{"path":"`+tc.path+`"}`))
		if !tc.clear {
			wantRefusal(t, tc.path, err, policy.CodeBadArguments, "cannot tell")
		} else if err != nil || r.Then != policy.Allow {
			t.Errorf("%s: %v, %v", tc.path, r, err)
		}
	}
}

func TestDeclarationsCountBehindReferencesAndAlternatives(t *testing.T) {
	const options, ref = `{"type":"object","properties":{"force":{"type":"boolean"}}}`, `{"$ref":"#/$defs/a~1b"}`
	p := parse(t, rule("{tools: [write], agora: {voters: [ada]}}"))
	for _, tc := range [][2]string{
		{ref, "X"},
		{`{"anyOf":[` + options + `,{"type":"null"}]}`, "X"},
		{`{"allOf":[` + ref + `,{"$ref":"#/properties/o"}]}`, "X"},
		{`{"additionalProperties":` + ref + `}`, `{"k":X}`},
		{`{"prefixItems":[{},` + ref + `]}`, "[1,X]"},
		{`{"items":[` + ref + `,{"$ref":"#/properties/o/items/0"}]}`, "[{},X,1]"},
		{`{"exclusiveMinimum":true,"items":` + options + `}`, "[X]"}, // draft 4
	} {
		tool := policy.Tool{Name: "write", InputSchema: json.RawMessage(`{"$defs":{"a/b":` + options + `},"properties":{"o":` + tc[0] + `}}`)}
		for value, clear := range map[string]bool{`{"force":true}`: true, `{"force":"true"}`: false, `{"Force":true}`: false, `"{}"`: false} {
			if _, _, err := p.Match(tool, json.RawMessage(`{"o":`+strings.Replace(tc[1], "X", value, 1)+`}`)); (err == nil) != clear {
				t.Errorf("%s with %s: %v", tc[0], value, err)
			}
		}
	}
}

func TestMistakesInAPolicyAreNamed(t *testing.T) {
	for _, tc := range [][2]string{
		{"", "empty"}, {"server: a", "`otherwise`"}, {"otherwise: deny", "`server`"}, {files + "---\n" + files, "more than one document"}, {strings.Repeat("#", policy.MaxBytes+1), "bytes"},
		{rule(""), "line 4"},
		{rule("{tool: [a]}"), `line 4, column 4: unknown key "tool"`},
		{rule("{tools: a}"), "must be a list"},
		{rule("{then: deny}"), "`tools`"},
		{rule("{tools: [a]}"), "exactly one"},
		{rule("{tools: [a], then: allow, agora: {voters: [b]}}"), "exactly one"},
		{rule("{tools: [a], then: alow}"), `"alow"`},
		{rule("{tools: [a], then: deny, timeout: 1ms}"), "timeout"},
		{rule("{tools: [a], then: deny, timeout: 60}"), "such as 90s"},
		{rule("tools: [a]\n  then: allow\n  when: !args.force"), "needs quotes"},
		{rule("tools: [a]\n  then: allow\n  when: ! args.force"), "needs quotes"},
		{rule("{tools: [a], then: allow, when: path == 1}"), "undeclared"},
		{rule("{tools: [a], then: allow, when: tool}"), "not true or false"},
		{rule("{tools: [a], agora: {voters: [b], approvals: 2}}"), "cannot give"},
		{rule("{tools: [a], agora: {voters: [b, b]}}"), "voters"},
		{rule("{tools: [a], agora: {vetoers: [b]}}"), "voters or a domain"},
		{rule("{tools: [a], acp: {domain: b}}"), "quorum"},
		{rule("{tools: [a], acp: {domain: a..b, quorum: 1}}"), "domain"},
		{rule("{tools: [a], deliberatic: {participants: [b, c]}}"), "3 participants"},
	} {
		_, err := policy.Parse([]byte(tc[0]))
		wantRefusal(t, tc[0], err, policy.CodeBadPolicy, tc[1])
	}
}

func TestRulesThatCanNeverApplyAreRefused(t *testing.T) {
	tools := []policy.Tool{{Name: "read"}, write}
	if err := parse(t, files).Check(tools); err != nil {
		t.Error(err)
	}
	if err := parse(t, rule("{tools: [absent], optional: true, then: allow}")).Check(tools); err != nil {
		t.Error(err)
	}
	for _, tc := range [][3]string{
		{"{tools: [write, wirte], then: deny}", policy.CodeUnknownTool, "wirte"},
		{"{tools: [write], when: has(args.forse), then: deny}", policy.CodeUnknownArgument, "args.forse"},
		{"{tools: ['*'], then: allow}\n- {tools: [write], then: deny}", policy.CodeBadPolicy, "rule 2"},
	} {
		wantRefusal(t, tc[0], parse(t, rule(tc[0])).Check(tools), tc[1], tc[2])
	}
}

func TestAProposalSaysWhatItsRuleSays(t *testing.T) {
	for text, want := range map[string]string{
		"acp: {domain: a, quorum: 2, classification: 3}": `"quorum":2,"expires_in_ms":300000,"classification":3`,
		"deliberatic: {domain: a, reviewers: [kim]}":     `"reviewers":["kim"],"rule":"supermajority","windows":{"collect_ms":120000,"confirm_ms":60000,"evidence_ms":60000,"review_ms":300000},"on_rejected":"human"`,
	} {
		_, body := parse(t, rule("{tools: [a], "+text+"}")).Rules[0].Proposal("gate", "May it?", json.RawMessage("{}"))
		if got, _ := json.Marshal(body); !strings.Contains(string(got), want) {
			t.Errorf("%s: %s", text, got)
		}
	}
}

// FuzzPolicy wants a refusal or a rule for any policy, schema and arguments.
func FuzzPolicy(f *testing.F) {
	f.Add(files, []byte(write.InputSchema), []byte(`{"path":"/a","edits":[{"old":1}]}`))
	f.Add(rule("&r {tools: [write], deliberatic: {domain: a, reviewers: [kim]}}\n- *r"), []byte(`{"properties":{"a":null},"oneOf":[null]}`), []byte(`{"a":1}`))
	f.Fuzz(func(t *testing.T, text string, schema, arguments []byte) {
		p, err := policy.Parse([]byte(text))
		if err == nil {
			tool := policy.Tool{Name: "write", InputSchema: schema}
			_ = p.Check([]policy.Tool{tool})
			var r *policy.Rule
			if r, _, err = p.Match(tool, arguments); err == nil && r.String() == "" {
				t.Errorf("%s does nothing", r.Name)
			}
		}
		if _, ok := machine.IsRefusal(err); err != nil && !ok {
			t.Error(err)
		}
	})
}
