package pack

import (
	"encoding/hex"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// Pack is a checked [Definition], ready to judge messages. It is safe for concurrent use
// and must not be changed.
type Pack struct {
	Definition
	Text []byte // the definition as canonical JSON
	Hash string // hexadecimal SHA-256 of Text

	policies   []policy
	extensions map[string]*extension
}

// Read checks a definition in JSON. It refuses with [CodeInvalid] and the first problem.
func Read(text []byte) (*Pack, error) {
	var refusal error
	report := func(rule Rule, at pointer, format string, args ...any) {
		if refusal == nil {
			refusal = machine.Refuse(CodeInvalid, "install it with `deliberd pack install DIRECTORY`, which lists every problem", "%s: %s: %s", rule, at.dotted(), ucd.Sprintf(format, args...))
		}
	}
	text, err := canon.CanonicalizeIntegers(text)
	if err != nil || len(text) > MaxDefinition {
		report(RuleJSON, "/pack", "must be JSON of at most %d bytes", MaxDefinition)
		return nil, refusal
	}
	sum := canon.Hash(text)
	p := &Pack{Text: text, Hash: hex.EncodeToString(sum[:])}
	if wrong := schemaOf(reflect.TypeFor[Definition]()).Check(text); wrong != nil {
		report(RuleManifest, "/pack", "%s", wrong.Message)
	} else if err := canon.Unmarshal(text, &p.Definition); err != nil {
		report(RuleManifest, "/pack", "is not a pack definition")
	} else {
		p.compile(report)
	}
	if refusal != nil {
		return nil, refusal
	}
	return p, nil
}

func schemaOf(t reflect.Type) *schema.Schema {
	s, err := schema.In(t)
	if err != nil {
		panic(err) // a mistake in the tags of this package
	}
	return s
}

// compile checks what the types' tags cannot, and prepares policies and schemas.
func (p *Pack) compile(report reporter) {
	p.Header.check(report)
	for i, r := range p.Roles {
		if !isName.MatchString(r.ID) {
			report(RuleManifest, pointer("/roles").item(i), "a role's id has 1 to 64 lowercase letters, digits and hyphens")
		}
	}
	distinct(report, RuleManifest, "/roles", "id", p.Roles, func(r Role) string { return r.ID })
	for _, key := range sortedKeys(p.Vocabulary) {
		checkWord(report, key, p.Vocabulary[key])
	}
	p.compileSchemas(report)
	p.compilePolicies(report)
	distinct(report, RuleTemplates, "/task_templates", "id", p.Templates, func(t Template) string { return t.ID })
	for i := range p.Templates {
		p.checkTemplate(report, pointer("/task_templates").item(i), &p.Templates[i])
	}
	for i, lesson := range p.Lessons {
		checkLesson(report, pointer("/lessons").item(i), lesson.Text)
	}
	p.checkPublicLessons(report)
}

var (
	isName    = lazyregexp.New(`^[a-z0-9][a-z0-9-]{0,63}$`)
	isVersion = lazyregexp.New(`^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-[0-9A-Za-z-]+(\.[0-9A-Za-z-]+)*)?(\+[0-9A-Za-z-]+(\.[0-9A-Za-z-]+)*)?$`)
)

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// distinct reports each item of a list whose field repeats an earlier one's.
func distinct[T any](report reporter, rule Rule, list pointer, field string, items []T, id func(T) string) {
	seen := map[string]bool{"": false}
	for i, item := range items {
		name := id(item)
		if seen[name] {
			report(rule, list.item(i).key(field), "%q is used twice", name)
		}
		seen[name] = name != ""
	}
}

func mentionsVault(text string) bool { return strings.Contains(ucd.ToLower(text), "vault") }

const noVaultAccess = "a pack cannot ask for access to vaults"

func (h *Header) check(report reporter) {
	if !isVersion.MatchString(h.Version) {
		report(RuleManifest, "/version", "must be a semantic version such as 1.0.0")
	}
	if s := h.Strategy; s != nil && (s.Allocation == "match" || s.Allocation == "vote") {
		report(RuleManifest, "/strategy/allocation", "%s is reserved for a later protocol version; use auction", s.Allocation)
	} else if s != nil && s.Allocation != "auction" {
		report(RuleManifest, "/strategy/allocation", "there is no strategy %.64q; use auction", s.Allocation)
	}
	if h.Suggest != nil {
		for i, word := range h.Suggest.Keywords {
			if word != ucd.ToLower(word) || ucd.TrimSpace(word) == "" {
				report(RuleManifest, pointer("/suggest/keywords").item(i), "must be a word or phrase in lowercase")
			}
		}
	}
	distinct(report, RuleManifest, "/connectors", "name", h.Connectors, func(c Connector) string { return c.Name })
	for i, c := range h.Connectors {
		if mentionsVault(c.Name) || slices.ContainsFunc(c.Command, mentionsVault) {
			report(RuleVaultAccess, pointer("/connectors").item(i), noVaultAccess)
		}
	}
	distinct(report, RuleManifest, "/compare", "id", h.Compare, func(c Compared) string { return c.ID })
	for i, c := range h.Compare {
		c.Question.check(report, pointer("/compare").item(i).key("question"), "choice", "slots", "text")
	}
	distinct(report, RuleManifest, "/public", "id", h.Public, func(p Public) string { return p.ID })
	for i, p := range h.Public {
		p.Question.check(report, pointer("/public").item(i).key("question"), "choice", "text")
	}
}

func (q *Question) check(report reporter, at pointer, kinds ...string) {
	if ucd.TrimSpace(q.Text) == "" {
		report(RuleManifest, at.key("text"), "must not be blank")
	}
	switch {
	case !slices.Contains(kinds, q.Kind):
		report(RuleManifest, at.key("kind"), "is %.64q, and must be one of: %s", q.Kind, strings.Join(kinds, ", "))
	case q.Kind == "choice" && len(q.Options) < 2:
		report(RuleManifest, at.key("options"), "the kind choice needs 2 to 12 options")
	case q.Kind != "choice" && len(q.Options) > 0:
		report(RuleManifest, at.key("options"), "the kind %s takes no options", q.Kind)
	}
}

var vocabularyKeys = []string{"charter", "commitment", "decision", "need", "offer", "plan", "resource", "task", "tension"}

func checkWord(report reporter, key string, value []byte) {
	at := pointer("/vocabulary").key(key)
	if !slices.Contains(vocabularyKeys, key) {
		report(RuleVocabulary, at, "is not a core object; these are: %s", strings.Join(vocabularyKeys, ", "))
		return
	}
	var forms struct {
		One   string `json:"one"`
		Other string `json:"other"`
	}
	if canon.Decode(value, &forms.One) == nil {
		forms.Other = forms.One
	} else if canon.Decode(value, &forms) != nil {
		forms.One = ""
	}
	for _, word := range []string{forms.One, forms.Other} {
		if n := utf8.RuneCountInString(word); n == 0 || n > 64 || strings.ContainsAny(word, "<>&") || !schema.Line.Match(word) {
			report(RuleVocabulary, at, "must be a word or {one: WORD, other: WORD}, each one line of 1 to 64 characters without <, > and &")
			return
		}
	}
}

func (p *Pack) checkTemplate(report reporter, at pointer, t *Template) {
	if strings.ContainsAny(t.Title, "<>&") {
		report(RuleTemplates, at.key("title"), "must not contain <, > or &")
	}
	if t.Role != "" && p.Role(t.Role) == nil {
		report(RuleTemplates, at.key("role"), undeclaredRole, t.Role)
	}
	if w := t.Window; w != nil {
		start, bad := coalition.ParseTime(w.Start)
		if end, err := coalition.ParseTime(w.End); bad == nil && err == nil && end.Before(start) {
			report(RuleTemplates, at.key("window"), "ends before it starts")
		}
	}
	if why := p.checkExt("need", t.Ext); why != "" {
		report(RuleTemplates, at.key("ext"), "%s", why)
	}
	if t.Scope == nil {
		return
	}
	if t.Scope.Audience == coalition.Everybody || t.Scope.Audience == coalition.Participants {
		report(RuleScopeWiden, at.key("scope"), "a pack can only narrow a scope, to roles, self or host; omit scope for the whole Coalition")
	}
	if len(t.Scope.Redact) > 64 {
		report(RuleTemplates, at.key("scope", "redact"), "has more than 64 paths")
	}
	for i, role := range t.Scope.Roles {
		if p.Role(role) == nil {
			report(RuleScopeWiden, at.key("scope", "roles").item(i), undeclaredRole, role)
		}
	}
}

const undeclaredRole = "the pack declares no role %.64q"
