package pack_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/packdir"
)

// edits change the starter pack. Each is a file, a text in it and its replacement; without
// a text, the replacement is appended.
type edits [][3]string

func (e edits) files(t testing.TB) pack.Files {
	texts := packdir.Starter("trial")
	for _, edit := range e {
		text := string(texts[edit[0]])
		if !strings.Contains(text, edit[1]) {
			t.Fatalf("%s has no %q", edit[0], edit[1])
		}
		if texts[edit[0]] = []byte(text + edit[2]); edit[1] != "" {
			texts[edit[0]] = []byte(strings.Replace(text, edit[1], edit[2], 1))
		}
	}
	files := pack.Files{}
	for name, text := range texts {
		files[name] = packdir.File(text)
	}
	return files
}

func (e edits) load(t testing.TB) *pack.Source {
	t.Helper()
	s, err := pack.Load(e.files(t))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func places(err error) (all []string) {
	var problems pack.Problems
	errors.As(err, &problems)
	for _, p := range problems {
		all = append(all, fmt.Sprintf("%s %s:%d", p.Rule, p.File, p.Line))
	}
	return all
}

const (
	top      = "pack.yaml"
	policy   = "policies/no-passwords.yaml"
	offer    = "schemas/offer.json"
	tasks    = "templates.yaml"
	scenario = "evals/find-a-time.yaml"
	journey  = "acceptance.yaml"
	note     = `{ "type": "string", "maxLength": 200 }`
)

func withFile(key, name, text string) edits {
	return edits{{top, "", key + ": " + name + "\n"}, {name, "", text}}
}

func TestABrokenPackIsRefusedByRuleFileAndLine(t *testing.T) {
	t.Parallel()
	question := func(key, q string) edits { return edits{{top, "", key + ": [{id: a, label: A, question: " + q + "}]"}} }
	for _, c := range []struct {
		want string
		edits
	}{
		{"manifest pack.yaml:1", edits{{top, `"trial"`, "Trial"}}},
		{"manifest pack.yaml:2", edits{{top, "0.1.0", "1.0"}}},
		{"manifest pack.yaml:2", edits{{top, "0.1.0", "v1.0.0"}}},
		{"manifest pack.yaml:3", edits{{top, ">=0.1,<0.2", "any"}}},
		{"manifest pack.yaml:5", edits{{top, "[charter,", "[rule,"}}},
		{"manifest pack.yaml:7", edits{{top, "suggest:", "  Big: {may: [offer]}\nsuggest:"}}},
		{"manifest pack.yaml:8", edits{{top, "[workshop]", "[Workshop]"}}},
		{"manifest pack.yaml:13", edits{{top, "auction", "vote"}}},
		{"manifest pack.yaml:13", edits{{top, "auction", "lottery"}}},
		{"manifest pack.yaml:13", edits{{top, "weight: 1", "quorum: 1"}}},
		{"manifest pack.yaml:13", edits{{top, "weight: 1", "max_ratio: 0"}}},
		{"manifest pack.yaml:13", edits{{top, "weight: 1", "minute_value: 1.5"}}},
		{"manifest pack.yaml:16", edits{{top, "[evals/find-a-time.yaml]", "[]"}}},
		{"manifest pack.yaml:18", edits{{top, "", "polices: []"}}},
		{"manifest pack.yaml:18", question("compare", "{text: Q, kind: amount}")},
		{"manifest pack.yaml:18", question("compare", "{text: Q, kind: choice, options: [a]}")},
		{"manifest pack.yaml:18", question("compare", "{text: Q, kind: choice, options: [a, a]}")},
		{"manifest pack.yaml:18", question("compare", "{text: Q, kind: slots, options: [a, b]}")},
		{"manifest pack.yaml:18", question("public", "{text: Q, kind: slots}")},
		{"manifest pack.yaml:18", question("public", "{text: Q, kind: text}}, {id: a, label: B, question: {text: R, kind: text}")},
		{"core_range pack.yaml:3", edits{{top, ">=0.1,", ">0.1,"}}},
		{"path_escape pack.yaml:14", edits{{top, "skills/SKILL.md", "skills/../../SKILL.md"}}},
		{"path_escape pack.yaml:14", edits{{top, "skills/SKILL.md", "/skills/SKILL.md"}}},
		{"path_escape pack.yaml:14", edits{{top, "skills/SKILL.md", `skills\SKILL.md`}}},
		{"path_escape a:b:1", edits{{"a:b", "", "x"}}},
		{"path_escape schemas/offer.json:6", edits{{offer, note, `{"$ref": "../../x.json"}`}}},
		{"missing_file pack.yaml:14", edits{{top, "SKILL.md", "skill.md"}}},
		{"file_too_large skills/SKILL.md:1", edits{{"skills/SKILL.md", "", strings.Repeat("x", pack.MaxFileSize)}}},
		{"encoding skills/SKILL.md:1", edits{{"skills/SKILL.md", "", "caf\xe9"}}},
		{"yaml templates.yaml:6", edits{{tasks, "title: Write", "title: a: Write"}}},
		{"yaml pack.yaml:13", edits{{top, "weight: 1 }", "weight: 1 ]"}}},
		{"yaml pack.yaml:18", edits{{top, "", "version: 0.2.0"}}},
		{"yaml words.yaml:1", withFile("vocabulary", "words.yaml", "task: &a [*a]")},
		{"yaml words.yaml:1", withFile("vocabulary", "words.yaml", "# nothing")},
		{"yaml words.yaml:2", withFile("vocabulary", "words.yaml", "task: a\n---\nneed: b")},
		{"json schemas/offer.json:4", edits{{offer, "false,", "False,"}}},
		{"vault_access pack.yaml:18", edits{{top, "", "read_Vault: true"}}},
		{"vault_access pack.yaml:18", edits{{top, "", "connectors: [{name: desk, command: [run, --vault]}]"}}},
		{"vocabulary words.yaml:2", withFile("vocabulary", "words.yaml", "task: job\nperson: pal")},
		{"vocabulary words.yaml:1", withFile("vocabulary", "words.yaml", "task: {one: job, other: <b>jobs}")},
		{"policy policies/no-passwords.yaml:5", edits{{policy, `\bpassword`, `(a)\1`}}},
		{"policy policies/no-passwords.yaml:2", edits{{policy, "coalition.say", "coalition.dissolve"}}},
		{"policy more.yaml:2", edits{{top, "passwords.yaml]", "passwords.yaml, more.yaml]"}, {"more.yaml", "", "id: a\nwhen: {}\napplies_to: [coalition.say]\nthen: block\nexplain: x"}}},
		{"policy_action policies/no-passwords.yaml:6", edits{{policy, "block", "quarantine"}}},
		{"policy_override policies/no-passwords.yaml:1", edits{{policy, "no-passwords", "no-regulated-advice"}}},
		{"task_templates templates.yaml:5", edits{{tasks, "id: agenda", "id: room"}}},
		{"task_templates templates.yaml:7", edits{{tasks, "", "    role: guest"}}},
		{"task_templates templates.yaml:7", edits{{tasks, "", "    ext: {a: 1}"}}},
		{"task_templates templates.yaml:5", edits{{tasks, "the agenda", "to ada@example.org"}}},
		{"scope_widen templates.yaml:7", edits{{tasks, "", "    scope: {audience: coalition}"}}},
		{"scope_widen templates.yaml:7", edits{{tasks, "", "    scope: {audience: roles, roles: [guest]}"}}},
		{"schema schemas/offer.json:6", edits{{offer, "200", `"long"`}}},
		{"schema schemas/offer.json:6", edits{{offer, note, `{"$ref": "#"}`}}},
		{"schema schemas/offer.json:6", edits{{offer, note, `{"$ref": "#/$defs/none"}`}}},
		{"schema schemas/offer.json:6", edits{{offer, note, `{"$ref": "none.json"}`}}},
		{"schema schemas/offer.json:6", edits{{offer, note, `{"$ref": "https://example.invalid/a.json"}`}}},
		{"schema schemas/offer.json:6", edits{{offer, note, `{"pattern": "("}`}}},
		{"schema schemas/b.json:1", edits{{offer, note, `{"$ref": "b.json"}`}, {"schemas/b.json", "", `{"items": {"$ref": "offer.json"}}`}}},
		{"schema schemas/offer.json:3", edits{{offer, `"object",`, `"object", "required": ["reason"],`}}},
		{"schema_override schemas/offer.json:3", edits{{offer, `"object",`, `"object", "$id": "https://coalitionkit.dev/schemas/coalition/v0/offer.json",`}}},
		{"schema_override pack.yaml:10", edits{{top, "schemas:\n", "schemas:\n  envelope: schemas/offer.json\n"}}},
		{"views v.yaml:2", withFile("views", "v.yaml", "order:\n  guest: {wide: [Card]}")},
		{"unknown_component v.yaml:2", withFile("views", "v.yaml", "order:\n  member: {wide: [Card, Hologram]}")},
		{"component_override v.yaml:2", withFile("views", "v.yaml", "components:\n  Card: {props: [a]}")},
		{"lesson lessons/summary.md:4", edits{{"lessons/summary.md", "allocation}", "vault}"}}},
		{"lesson empty.md:1", edits{{top, "lessons/summary.md", "empty.md"}, {"empty.md", "", "\n"}}},
		{"mint m.json:2", edits{{top, "", "mint: [{template: m.json, tests: t.json}]"}, {"t.json", "", `{"cases": [{"tool": "a", "arguments_json": "{}"}]}`},
			{"m.json", "", `{"template": "device", "name": "A", "fields": [{"id": "a", "unit": "C"}],` + "\n" + `"interval_seconds": 0}`}}},
		{"eval evals/find-a-time.yaml:7", edits{{scenario, "role: member", "role: guest"}}},
		{"eval evals/find-a-time.yaml:4", edits{{top, "charter, offer,", "charter,"}, {top, "[offer, decide,", "[decide,"}}},
		{"eval evals/find-a-time.yaml:13", edits{{scenario, "", "examples: [{type: coalition.say, payload: {text: hi}}]"}}},
		{"acceptance acceptance.yaml:13", edits{{journey, "need: 1", "need: 2"}}},
		{"acceptance acceptance.yaml:14", edits{{journey, "note: I", "reason: I"}}},
		{"acceptance acceptance.yaml:25", edits{{journey, "member: p2, answer", "member: p1, answer"}}},
		{"acceptance acceptance.yaml:24", edits{{journey, "absent_answered: { member: p2, answer: yes }", "{}"}}},
		{"acceptance acceptance.yaml:26", edits{{journey, "by: p1,", "by: p3,"}}},
	} {
		if _, err := pack.Load(c.files(t)); !slices.Equal(places(err), []string{c.want}) {
			t.Errorf("%.200q: want only %s, got:\n%v", c.edits, c.want, err)
		}
	}
}

func TestAComponentsDoorsAreDevicesOrPropsThatHoldChildren(t *testing.T) {
	t.Parallel()
	p := withFile("views", "v.yaml", "components: {Shelf: {doors: [wide, items], required: [items]}}").load(t)
	views, _ := catalog.ParseViews(p.Views, p.RoleIDs())
	if c, _ := views.Catalog.Component("Shelf"); !slices.Equal(c.Devices, []string{"wide"}) || len(c.Props) != 1 || c.Props[0].Type != catalog.Children {
		t.Errorf("%+v", c)
	}
}

func TestAllProblemsAreReportedTogether(t *testing.T) {
	t.Parallel()
	_, err := pack.Load(edits{{top, "0.1.0", "1"}, {top, "lessons:", "lesons:"}, {policy, "block", "ban"}, {offer, "200", "-1"}, {scenario, "30", "many"}}.files(t))
	want := []string{"eval " + scenario + ":12", "manifest pack.yaml:2", "manifest pack.yaml:15", "policy_action " + policy + ":6", "schema " + offer + ":6"}
	if !slices.Equal(places(err), want) || !strings.Contains(err.Error(), "did you mean lessons?") {
		t.Fatal(err)
	}
}

func TestExpansionIsBounded(t *testing.T) {
	t.Parallel()
	aliases, defs := "a0: &a0 [x, x]\n", `"$defs": {"a0": {}`
	for i := 1; i < 19; i++ {
		aliases += fmt.Sprintf("a%d: &a%[1]d [*a%d, *a%[2]d, *a%[2]d]\n", i, i-1)
		defs += fmt.Sprintf(`, "a%d": {"allOf": [{"$ref": "#/$defs/a%d"}, {"$ref": "#/$defs/a%[2]d"}]}`, i, i-1)
	}
	e := append(withFile("vocabulary", "words.yaml", aliases), edits{{offer, note, `{"$ref": "#/$defs/a18"}`}, {offer, `"type"`, defs + `}, "type"`}}...)
	if _, err := pack.Load(e.files(t)); !slices.Equal(places(err), []string{"schema " + offer + ":1", "yaml words.yaml:1"}) {
		t.Fatal(err)
	}
}

func TestAPackReadsTheSameHoweverItWasSaved(t *testing.T) {
	t.Parallel()
	want := edits{}.load(t).Hash
	for name, encode := range map[string]func(string) []byte{
		"BOM":  func(s string) []byte { return []byte("\ufeff" + s) },
		"CRLF": func(s string) []byte { return []byte(strings.ReplaceAll(s, "\n", "\r\n")) },
		"UTF-16": func(s string) []byte {
			text, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+s)))
			return text
		},
	} {
		files := pack.Files{}
		for at, text := range packdir.Starter("trial") {
			files[at] = packdir.File(encode(string(text)))
		}
		if s, err := pack.Load(files); err != nil || s.Hash != want {
			t.Errorf("%s: %v", name, err)
		}
	}
	habits := edits{{top, "", "views:\n---\n"}, {top, "skills/", "./skills/"}, {journey, "absent: true", "absent: yes"},
		{top, "organizer: {", "organizer: &all {"}, {top, "member: { label: Member,", "member: { <<: *all, label: Member,"}}
	if s := habits.load(t); s.Hash != want || !s.Journey.Members[1].Absent {
		t.Errorf("anchors, an empty key or yes changed the pack: %s", s.Text)
	}
}

func TestLinksAndOversizedDirectoriesAreRefused(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "trial")
	if err := packdir.New(dir, "trial"); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("templates.yaml", filepath.Join(dir, "link.yaml")); err != nil {
		t.Skip(err)
	}
	if err := errors.Join(os.Symlink("..", filepath.Join(dir, "up")), os.WriteFile(filepath.Join(dir, "big"), make([]byte, 2<<20), 0o600)); err != nil {
		t.Fatal(err)
	}
	if _, err := packdir.Load(dir); !slices.Equal(places(err), []string{"file_too_large big:1", "path_escape link.yaml:1", "path_escape up:1"}) {
		t.Error(err)
	}
	files := edits{}.files(t)
	for i := range pack.MaxFiles {
		files[fmt.Sprint(i)] = pack.File{}
	}
	if _, err := pack.Load(files); !slices.Equal(places(err), []string{"file_too_large .:1"}) {
		t.Error(err)
	}
	if _, err := pack.Load(nil); !slices.Equal(places(err), []string{"missing_file pack.yaml:1"}) {
		t.Error(err)
	}
}

func FuzzLoad(f *testing.F) {
	starter := packdir.Starter("trial")
	for name, text := range starter {
		f.Add(name, text)
	}
	f.Fuzz(func(t *testing.T, name string, text []byte) {
		files := edits{}.files(t)
		files[name] = packdir.File(text)
		if s, err := pack.Load(files); err == nil {
			if again, err := pack.Read(s.Text); err != nil || again.Hash != s.Hash {
				t.Fatalf("a node reads the pack otherwise: %v", err)
			}
		} else if len(places(err)) == 0 {
			t.Fatal(err)
		}
	})
}
