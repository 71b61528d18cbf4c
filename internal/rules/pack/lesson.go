package pack

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// Placeholders are the names that a lesson template may use.
var Placeholders = []string{"goal", "members", "tasks", "allocation", "decisions", "changes", "policy_outcomes", "duration"}

// GenericLesson is the template for a Coalition whose pack has none, or that has no pack.
var GenericLesson = Skill{Name: "lesson", Title: "What this Coalition did", Text: `# What this Coalition did

Goal: {{goal}}
Members: {{members}}
Tasks: {{tasks}}
Allocation: {{allocation}}
Decisions: {{decisions}}
Changes: {{changes}}
Policy outcomes: {{policy_outcomes}}
Duration: {{duration}}
`}

// Bounds of a lesson template, which bound what a dissolution writes.
const (
	maxLesson       = 16 << 10
	maxPlaceholders = 32
)

var placeholder = lazyregexp.New(`\{\{[^{}]*\}\}`)

func placeholderName(written string) string { return strings.Trim(written, "{} \t") }

// Uses reports whether a lesson template contains a placeholder.
func (s Skill) Uses(name string) bool {
	return slices.ContainsFunc(placeholder.FindAllString(s.Text, -1), func(written string) bool { return placeholderName(written) == name })
}

// Fill replaces the placeholders of a lesson template. Placeholders inside values stay text.
func (s Skill) Fill(values map[string]string) Skill {
	s.Text = placeholder.ReplaceAllStringFunc(s.Text, func(written string) string { return values[placeholderName(written)] })
	s.Title = titleOf(s.Text, s.Title)
	return s
}

// checkLesson reports a placeholder under its line number, as if the text were a list of lines.
func checkLesson(report reporter, at pointer, text string) {
	if strings.Trim(text, " \t\n") == "" {
		report(RuleLesson, at, "the file is empty")
	}
	all := placeholder.FindAllStringIndex(text, -1)
	if len(text) > maxLesson || len(all) > maxPlaceholders {
		report(RuleLesson, at, "a lesson template has at most %d bytes and %d placeholders", maxLesson, maxPlaceholders)
		return
	}
	for _, span := range all {
		if written := text[span[0]:span[1]]; !slices.Contains(Placeholders, placeholderName(written)) {
			report(RuleLesson, at.item(lineAt(text, span[0])), "%.64q is not a placeholder; these are: %s", written, strings.Join(Placeholders, ", "))
		}
	}
}

// counts are the placeholders whose values hold no text of any member or opener.
var counts = []string{"members", "decisions", "policy_outcomes", "duration"}

func (p *Pack) checkPublicLessons(report reporter) {
	for i, name := range p.PublicLessons {
		at := pointer("/public_lessons").item(i)
		if !slices.ContainsFunc(p.Lessons, func(l Skill) bool { return l.Name == name }) {
			report(RuleLesson, at, "%.64q must also be listed under lessons", name)
		}
		for _, value := range Placeholders {
			used := slices.ContainsFunc(p.Lessons, func(l Skill) bool { return l.Name == name && l.Uses(value) })
			if used && !slices.Contains(counts, value) {
				report(RuleLesson, at, "%.64q uses {{%s}}, which holds private text; a public lesson may use: %s",
					name, value, strings.Join(counts, ", "))
			}
		}
	}
}

// titleOf is the first heading of a Markdown text.
func titleOf(text, otherwise string) string {
	for line := range strings.Lines(text) {
		if title, ok := strings.CutPrefix(line, "# "); ok {
			runes := []rune(strings.Trim(title, " \t\n"))
			return string(runes[:min(len(runes), 256)])
		}
	}
	return otherwise
}

func lineAt(text string, offset int) int {
	return 1 + strings.Count(text[:max(0, min(offset, len(text)))], "\n")
}
