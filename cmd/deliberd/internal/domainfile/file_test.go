package domainfile

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/internal/sys/input/inputtest"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
	"github.com/deliberd/deliberd/machine"
)

const (
	pin       = "-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
	allowsAll = "server: s\notherwise: allow\n"
)

const sample = `domain: acme.deploy
claim: acme.*
owners: [bolt, acme]
rule:
  groups:
    - {need: 2, members: &leads [ada, {ben: ` + pin + `}, 007]}
    - {need: 1, holders: acme.security}
  operators: 2
  owner: Never
  reason: yes
  emergency: {dee: }
change: {groups: [{need: 2, members: *leads}]}
readers: members
acp: {}
policy: |
  server: s
  otherwise: allow
`

func parseText(raw []byte) (File, error) {
	text, err := input.Decode("acme.yaml", raw)
	if err != nil {
		return File{}, err
	}
	return parse(text, func(string) (input.File, error) { return input.File{}, fs.ErrNotExist })
}

func TestAFileIsReadHoweverItIsSaved(t *testing.T) {
	const leads = `{"members":{"007":"","ada":"","ben":"` + pin + `"},"need":2}`
	const want = `{"acp":{},"change":{"groups":[` + leads + `]},"domain":"acme.deploy","owners":["acme","bolt"],` +
		`"policy":"server: s\notherwise: allow\n","readers":"members","rule":{"emergency":{"dee":""},` +
		`"groups":[` + leads + `,{"holders":"acme.security","need":1}],"operators":2,"owner":"never","reason":true}}`
	forms := inputtest.Variants(sample)
	forms["plain"] = []byte(sample)
	for name, raw := range forms {
		f, err := parseText(raw)
		if strings.TrimSpace(f.Record.Policy) == strings.TrimSpace(allowsAll) {
			f.Record.Policy = allowsAll // a block at the end has the file's last line end, or none
		}
		if got := string(canon.MustMarshal(f.Record)); err != nil || got != want || f.Claim != "acme.*" {
			t.Errorf("%s: %v\n%s", name, err, got)
		}
	}
}

func TestMistakesAreNamed(t *testing.T) {
	group := func(text string) string { return "domain: a\nrule:\n  groups:\n    - " + text }
	for text, want := range map[string]string{
		"":                                             "domain",
		"domain: '*'":                                  "nobody can claim all domains",
		"domain: a\nclaim: b.*":                        "a lies outside the claim b.*",
		"domain: a\npasskey: true":                     `unknown key "passkey"`,
		"domain: a\nrule:":                             "rule has no value",
		"domain: a\nrule: {}":                          "groups",
		"domain: a\nreaders: members":                  "readers",
		"domain: a\npolicy: 'rules: 7'":                "acme.yaml: policy: ",
		"domain: a\npolicy: x\npolicy_file: y":         "both policy and policy_file",
		group("{members: [ada]}"):                      "need",
		group("{need: 1, members: []}"):                "members",
		group("{need: 1, members: ada}"):               "members must be a list or a mapping",
		group("{need: 1, members: [ada, ada]}"):        "named twice",
		group("{need: 1, members: [[ada]]}"):           "a principal's id",
		group("{need: 1, members: [ada ben]}"):         `"ada ben"`,
		group("{need: 1, members: {ada: KID}}"):        "KID",
		group("{need: 1, members: {ada: [a]}}"):        "one key id",
		group("{need: 1e18, holders: a}"):              "acme.yaml",
		group("{need: 1, holders: a, members: [ada]}"): "holders",
	} {
		_, err := parseText([]byte(text))
		r, ok := machine.IsRefusal(input.Refusal(machine.CodeMalformed, err))
		if !ok || !strings.Contains(r.Message, want) || !strings.HasPrefix(r.Message, "acme.yaml") || r.Fix == "" {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestAPolicyFileIsFoundBesideTheDomainFile(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"a.yaml": "domain: a\npolicy_file: p.yaml\n", "p.yaml": "server: s\r\notherwise: allow\r\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if f, err := Read(input.Source{}, filepath.Join(dir, "a.yaml")); err != nil || f.Record.Policy != allowsAll {
		t.Errorf("%q, %v", f.Record.Policy, err)
	}
}

func FuzzAFileThatIsReadIsWrittenWithTheSameMeaning(f *testing.F) {
	f.Add([]byte(sample))
	f.Add([]byte("domain: 'null'\nowners: ['1']\nchange: {groups: [{need: 1, members: ['true', '1.0']}]}\nacp: {levels: [' a', '#']}"))
	f.Fuzz(func(t *testing.T, raw []byte) {
		first, err := parseText(raw)
		if err != nil {
			return
		}
		second, err := parseText(first.YAML())
		if err != nil || string(canon.MustMarshal(first)) != string(canon.MustMarshal(second)) {
			t.Fatalf("%v: %+v was written as\n%s", err, first, first.YAML())
		}
	})
}

func FuzzAnyPolicyIsWrittenExactly(f *testing.F) {
	for _, text := range []string{allowsAll, " a\nb", "\ta\n", "a \n\n\n", "a\r\nb", "\n", "\u2028\x00\ufeff"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if !utf8.ValidString(text) {
			return
		}
		var back document
		written, err := input.Decode("f", File{Record: authority.Record{Domain: "a", Policy: text}}.YAML())
		if err != nil || written.YAML(&back) != nil || back.Policy != text {
			t.Fatalf("%v: %q came back as %q", err, text, back.Policy)
		}
	})
}

func TestADifferenceHoldsBothTexts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		texts := rapid.SliceOf(rapid.SampledFrom([]string{"a", "b", "c"}))
		a, b := texts.Draw(t, "a"), texts.Draw(t, "b")
		var before, after []string
		for _, l := range compare(a, b) {
			if l.mark != '+' {
				before = append(before, l.text)
			}
			if l.mark != '-' {
				after = append(after, l.text)
			}
		}
		if !slices.Equal(a, before) || !slices.Equal(b, after) {
			t.Fatalf("%v", compare(a, b))
		}
	})
}

func TestAChangeShowsWhatDiffersAndWhatIsRisky(t *testing.T) {
	pinned := func(need uint64, ben string) *authority.Rule {
		return &authority.Rule{Groups: []authority.Group{{Need: need, Members: map[string]string{"ada": "A", "ben": ben}}}}
	}
	comments := strings.Repeat("#\n", 5)
	current := authority.Record{Domain: "acme", Owners: []string{"gone"}, Rule: pinned(2, "B"), Policy: comments + allowsAll}
	next := authority.Record{Domain: "acme", Owners: []string{"acme"}, Rule: pinned(2, "C"), Policy: current.Policy + "# \x1b[2J",
		Change: &authority.Rule{Groups: []authority.Group{{Need: 2, Holders: "acme"}}}}
	var got strings.Builder
	PrintChange(&got, &current, []string{"acme"}, next)
	const want = `  domain: acme
  owners: [acme]
  rule:
    groups:
      - need: 2
        members:
          ada: A
-         ben: B
+         ben: C
+ change:
+   groups:
+     - need: 2
+       holders: acme
  policy:
    (unchanged lines: 4)
    | #
    | server: s
    | otherwise: allow
+   | # \u001b[2J
A later change needs 1 of the owners (acme) and 2 of the holders of acme.
warning: change asks for less than rule`
	if !strings.HasPrefix(got.String(), want) {
		t.Error(got.String())
	}
}

func TestAChangeWarnsOfWhatWouldFailLater(t *testing.T) {
	rule := func(pin string) *authority.Rule {
		ada := map[string]string{"ada": pin}
		return &authority.Rule{Groups: []authority.Group{{Need: 1, Members: ada}}, Emergency: ada}
	}
	current := authority.Record{Domain: "acme", Owners: []string{"acme"}, Rule: rule("A")}
	printed := func(pin, policyRule string) string {
		next, out := current, new(strings.Builder)
		next.Rule, next.Policy = rule(pin), "server: s\notherwise: deny\nrules: [{agora: {domain: acme}, "+policyRule+"}]\n"
		PrintChange(out, &current, current.Owners, next)
		return out.String()
	}
	bad, good := printed("B", "tools: [bash]"), printed("A", "tools: [shell], proof: {emergency: true}")
	for _, want := range []string{"the pins of ada are new", "no kind of tool", "refuses this record's emergencies", "Open rounds keep"} {
		if !strings.Contains(bad, want) || strings.Contains(good, want) {
			t.Errorf("%q must be in the first only:\n%s\n%s", want, bad, good)
		}
	}
}
