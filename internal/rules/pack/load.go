package pack

import (
	"cmp"
	"encoding/json"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
)

// Source is a pack with the tests that its author wrote for it.
type Source struct {
	*Pack
	Evals   []Eval
	Journey *Journey // nil if the pack has no acceptance file
}

// manifest is pack.yaml.
type manifest struct {
	Header
	Core       string            `json:"core"`
	Roles      map[string]Grant  `json:"roles"`
	Vocabulary string            `json:"vocabulary,omitempty" minLength:"1"`
	Schemas    map[string]string `json:"schemas,omitempty"`
	Policies   []string          `json:"policies,omitempty" maxItems:"64" uniqueItems:"true"`
	Templates  string            `json:"task_templates,omitempty" minLength:"1"`
	Skills     []string          `json:"skills,omitempty" maxItems:"32" uniqueItems:"true"`
	Lessons    []string          `json:"lessons,omitempty" maxItems:"16" uniqueItems:"true"`
	Views      string            `json:"views,omitempty" minLength:"1"`
	Mint       []struct {
		Template string `json:"template"`
		Tests    string `json:"tests"`
	} `json:"mint,omitempty" maxItems:"32"`
	Evals      []string `json:"evals" minItems:"1" maxItems:"100" uniqueItems:"true"`
	Acceptance string   `json:"acceptance,omitempty" minLength:"1"`

	PublicLessons []string `json:"public_lessons,omitempty" maxItems:"16" uniqueItems:"true"`
}

type loader struct {
	files    Files
	problems Problems
	top      *document // pack.yaml
	pack     Pack
	origins  map[pointer]reporter // for each part of the definition that has its own file or place
}

// maxProblems bounds a report.
const maxProblems = 200

func (l *loader) add(rule Rule, file string, line int, format string, args ...any) {
	if p := (Problem{rule, file, line, ucd.Sprintf(format, args...)}); len(l.problems) < maxProblems && !slices.Contains(l.problems, p) {
		l.problems = append(l.problems, p)
	}
}

// Load checks a pack. Its error is [Problems], ordered by file and line.
func Load(files Files) (*Source, error) {
	l := &loader{files: files, origins: map[pointer]reporter{}}
	var s *Source
	if l.checkFiles() {
		s = l.load()
	}
	if len(l.problems) == 0 {
		s.Pack = l.seal()
	}
	if len(l.problems) > 0 {
		slices.SortStableFunc(l.problems, func(a, b Problem) int { return cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line) })
		return nil, l.problems
	}
	return s, nil
}

func (l *loader) load() *Source {
	if l.top = l.open(l.newDocument(ManifestFile), "", ManifestFile, (*document).parseYAML); l.top == nil {
		return nil
	}
	keys, _ := l.top.value.(map[string]any)
	for _, key := range sortedKeys(keys) {
		if mentionsVault(key) {
			l.top.report(RuleVaultAccess, pointer("").key(key), noVaultAccess)
		}
	}
	var m manifest
	if !l.top.decode(RuleManifest, &m) {
		return nil
	}
	l.pack.Header = m.Header
	l.checkCore(m.Core)
	l.roles(m.Roles)
	l.schemas(m.Schemas)
	l.policies(m.Policies)
	l.pack.Skills, l.pack.Lessons = l.markdown("/skills", m.Skills), l.markdown("/lessons", m.Lessons)
	for _, name := range m.PublicLessons {
		l.pack.PublicLessons = append(l.pack.PublicLessons, path.Clean(name))
	}
	l.vocabulary(m.Vocabulary)
	l.templates(m.Templates)
	l.views(m.Views)
	for i, entry := range m.Mint {
		l.mint(pointer("/mint").item(i), entry.Template, entry.Tests)
	}
	l.pack.compile(l.locate)
	return &Source{Evals: l.evals(m.Evals), Journey: l.journey(m.Acceptance)}
}

// seal returns the pack as every node will read it.
func (l *loader) seal() *Pack {
	text, err := json.Marshal(l.pack.Definition)
	if err == nil && len(text) > MaxDefinition {
		l.add(RuleFileTooLarge, ManifestFile, 1, "the files that it names, without evals, have more than %d KiB in total", MaxDefinition>>10)
		return nil
	}
	p, err := Read(text)
	if err != nil {
		l.add(RuleManifest, ManifestFile, 1, "%v", err)
	}
	return p
}

// locate reports a problem of the definition at its origin.
func (l *loader) locate(rule Rule, at pointer, format string, args ...any) {
	for part := at; part != ""; part = part.parent() {
		if report := l.origins[part]; report != nil {
			report(rule, at[len(part):], format, args...)
			return
		}
	}
	l.top.report(rule, at, format, args...)
}

// under reports relative to a place in the document.
func (d *document) under(base pointer) reporter {
	return func(rule Rule, at pointer, format string, args ...any) { d.report(rule, base+at, format, args...) }
}

// optional opens the YAML file that a key of pack.yaml names, if it is set.
func (l *loader) optional(key pointer, name string) *document {
	if name == "" {
		return nil
	}
	return l.open(l.top, key, name, (*document).parseYAML)
}

func (l *loader) roles(grants map[string]Grant) {
	if len(grants) == 0 || len(grants) > 64 {
		l.top.report(RuleManifest, "/roles", "must declare 1 to 64 roles")
	}
	for _, id := range l.top.order["/roles"] {
		l.origins[pointer("/roles").item(len(l.pack.Roles))] = l.top.under(pointer("/roles").key(id))
		l.pack.Roles = append(l.pack.Roles, Role{id, grants[id]})
	}
}

func (l *loader) vocabulary(name string) {
	if d := l.optional("/vocabulary", name); d != nil {
		d.decode(RuleVocabulary, &l.pack.Vocabulary)
		l.origins["/vocabulary"] = d.report
	}
}

func (l *loader) policies(names []string) {
	for i, name := range names {
		var p Policy
		if d := l.open(l.top, pointer("/policies").item(i), name, (*document).parseYAML); d != nil && d.decode(RulePolicy, &p) {
			l.origins[pointer("/policies").item(len(l.pack.Policies))] = d.report
			l.pack.Policies = append(l.pack.Policies, p)
		}
	}
}

func (l *loader) templates(name string) {
	var file struct {
		Templates []Template `json:"templates" minItems:"1" maxItems:"32"`
	}
	if d := l.optional("/task_templates", name); d != nil && d.decode(RuleTemplates, &file) {
		l.pack.Templates, l.origins["/task_templates"] = file.Templates, d.under("/templates")
		for i, t := range file.Templates { // the host would drop such a need without telling anybody
			if t.Scope == nil {
				t.Scope = &coalition.Scope{Audience: coalition.Everybody}
			}
			need := steward.Message{Type: coalition.TypeNeed, From: coalition.HostParticipant, Scope: *t.Scope, Payload: toJSON(t.Need(anyID, coalition.Window{}))}
			if no := steward.Core().Review(need).Refusal(); no != nil && t.Scope.Audience != coalition.Participants {
				d.report(RuleTemplates, pointer("/templates").item(i), "the core policy %s would stop this need", no.Detail.PolicyID)
			}
		}
	}
}

func (l *loader) markdown(list pointer, names []string) (all []Skill) {
	for i, name := range names {
		text, ok := l.text(l.top, list.item(i), name)
		if !ok {
			continue
		}
		name = path.Clean(name)
		l.origins[list.item(len(all))] = func(rule Rule, at pointer, format string, args ...any) {
			line, _ := strconv.Atoi(at.dotted()) // see checkLesson
			l.add(rule, name, max(line, 1), format, args...)
		}
		all = append(all, Skill{Name: name, Title: titleOf(text, path.Base(name)), Text: text})
	}
	return all
}

func (l *loader) views(name string) {
	d := l.optional("/views", name)
	if d == nil {
		return
	}
	l.pack.Views = toJSON(d.value)
	_, problems := catalog.ParseViews(l.pack.Views, l.pack.RoleIDs())
	for _, p := range problems {
		rule := RuleViews
		switch p.Rule {
		case catalog.RuleUnknownComponent:
			rule = RuleUnknownComponent
		case catalog.RuleOverride:
			rule = RuleComponentOverride
		}
		d.report(rule, pointer("").key(p.Path...), "%s", p.Message)
	}
}

func (l *loader) mint(at pointer, config, tests string) {
	t := MintTemplate{Name: path.Clean(config)}
	if l.pack.MintTemplate(config) != nil && l.pack.MintTemplate(config).Name == t.Name {
		l.top.report(RuleMint, at.key("template"), "is listed twice")
	}
	note := func(d *document, problems []mintconfig.Problem) {
		for _, p := range problems {
			d.report(RuleMint, pointer("").key(p.Path...), "%s", p.Message)
		}
	}
	if d := l.open(l.top, at.key("template"), config, (*document).parseJSON); d != nil {
		t.Config = toJSON(d.value)
		_, problems := mintconfig.Parse(t.Config)
		note(d, problems)
	}
	if d := l.open(l.top, at.key("tests"), tests, (*document).parseJSON); d != nil {
		t.Tests = toJSON(d.value)
		_, problems := mintconfig.ParseTests(t.Tests)
		note(d, problems)
	}
	l.pack.Mint = append(l.pack.Mint, t)
}

// MintTemplate finds a template by its path, its file's name without .json, or the name
// in its configuration; nil if there is none.
func (d *Definition) MintTemplate(name string) *MintTemplate {
	i := slices.IndexFunc(d.Mint, func(t MintTemplate) bool { return t.Name == path.Clean(name) })
	if i < 0 {
		i = slices.IndexFunc(d.Mint, func(t MintTemplate) bool {
			c, _ := mintconfig.Parse(t.Config)
			return name == c.Name || name == strings.TrimSuffix(path.Base(t.Name), ".json")
		})
	}
	if i < 0 {
		return nil
	}
	return &d.Mint[i]
}
