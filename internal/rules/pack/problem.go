package pack

import (
	"strconv"
	"strings"
)

// CodeInvalid is the error code of a pack that breaks a rule.
const CodeInvalid = "invalid_pack"

// Rule names what a pack got wrong. Rules are stable.
type Rule string

// The rules.
const (
	RuleManifest          Rule = "manifest"
	RuleCoreRange         Rule = "core_range"
	RulePathEscape        Rule = "path_escape"
	RuleMissingFile       Rule = "missing_file"
	RuleFileTooLarge      Rule = "file_too_large"
	RuleEncoding          Rule = "encoding"
	RuleYAML              Rule = "yaml"
	RuleJSON              Rule = "json"
	RuleVaultAccess       Rule = "vault_access"
	RuleVocabulary        Rule = "vocabulary"
	RulePolicy            Rule = "policy"
	RulePolicyAction      Rule = "policy_action"
	RulePolicyOverride    Rule = "policy_override"
	RuleTemplates         Rule = "task_templates"
	RuleScopeWiden        Rule = "scope_widen"
	RuleSchema            Rule = "schema"
	RuleSchemaOverride    Rule = "schema_override"
	RuleViews             Rule = "views"
	RuleUnknownComponent  Rule = "unknown_component"
	RuleComponentOverride Rule = "component_override"
	RuleLesson            Rule = "lesson"
	RuleMint              Rule = "mint"
	RuleEval              Rule = "eval"
	RuleAcceptance        Rule = "acceptance"
	RuleSignature         Rule = "signature"
)

// Problem is one broken rule.
type Problem struct {
	Rule    Rule   `json:"rule"`
	File    string `json:"file"`
	Line    int    `json:"line"` // from 1; 1 also for a problem of the whole file
	Message string `json:"message"`
}

func (p Problem) String() string {
	return p.File + ":" + strconv.Itoa(p.Line) + ": " + string(p.Rule) + ": " + p.Message
}

// Problems is the error of a pack that does not load.
type Problems []Problem

func (all Problems) Error() string {
	lines := make([]string, len(all))
	for i, p := range all {
		lines[i] = p.String()
	}
	return strings.Join(lines, "\n")
}

// pointer is a JSON Pointer (RFC 6901): where in a document something stands.
type pointer string

var (
	escapeToken   = strings.NewReplacer("~", "~0", "/", "~1")
	unescapeToken = strings.NewReplacer("~1", "/", "~0", "~")
)

func (p pointer) key(names ...string) pointer {
	for _, name := range names {
		p += "/" + pointer(escapeToken.Replace(name))
	}
	return p
}

func (p pointer) item(i int) pointer { return p.key(strconv.Itoa(i)) }

func (p pointer) parent() pointer { return p[:max(0, strings.LastIndexByte(string(p), '/'))] }

// dotted is the form for messages: roles.lead.may.0.
func (p pointer) dotted() string {
	return unescapeToken.Replace(strings.ReplaceAll(strings.TrimPrefix(string(p), "/"), "/", "."))
}

// reporter takes a problem at a place in a [Definition] or in a file.
type reporter func(rule Rule, at pointer, format string, args ...any)
