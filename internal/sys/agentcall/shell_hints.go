package agentcall

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// A word that is not exact still says something: its literal pieces, and what the line has last assigned to its
// variables. Such patterns are not certain, so they can only give a part more effects, and never clear one.

// Patterns says what a file's name that a part spells may become when the line runs. It is nil for an exact name.
func Patterns(p Part, name string) []Pattern {
	if !p.Opaque || !strings.ContainsAny(name, "$`{") || slices.Contains(p.about.scratch, name) {
		return nil
	}
	return p.about.hints.patterns(value{text: name, is: produced})
}

// hints has the patterns of what a line has last assigned to each variable. They outlast code that may have
// changed the variable, such as a sourced script. A map is never changed.
type hints map[string][]Pattern

func (h hints) with(name string, patterns ...Pattern) hints {
	all := hints{}
	maps.Copy(all, h)
	all[name] = fewPatterns(patterns)
	return all
}

// withoutArguments drops the hints of $1 and the following.
func (h hints) withoutArguments() hints {
	h = maps.Clone(h)
	maps.DeleteFunc(h, func(name string, _ []Pattern) bool { return isPositional(name) })
	return h
}

// or has the patterns of two ways through a line.
func (h hints) or(other hints) hints {
	if maps.EqualFunc(h, other, slices.Equal) {
		return h
	}
	all := hints{}
	maps.Copy(all, h)
	for name, patterns := range other {
		all[name] = fewPatterns(slices.Concat(h[name], patterns))
	}
	return all
}

// patterns lists what any of some values may be.
func (h hints) patterns(values ...value) (all []Pattern) {
	for _, v := range values {
		if v.is == exact || len(v.text) > maxPattern {
			all = append(all, Pattern(v.text))
		} else if word, err := syntax.NewParser().Document(strings.NewReader(v.text)); err == nil && word != nil {
			all = append(all, h.ofParts(word.Parts)...)
		}
	}
	return fewPatterns(all)
}

func (h hints) ofParts(parts []syntax.WordPart) []Pattern {
	all := []Pattern{""}
	for _, part := range parts {
		var longer []Pattern
		for _, end := range h.ofPart(part) {
			for _, start := range all {
				longer = append(longer, start+end)
			}
		}
		all = fewPatterns(longer)
	}
	return all
}

// ofPart is empty for a piece that makes the word the name of a new file, or of one that nothing in the line hints at.
func (h hints) ofPart(part syntax.WordPart) []Pattern {
	switch p := part.(type) {
	case *syntax.Lit: // xargs and find fill in {}, and a glob may not have been expanded
		return []Pattern{Pattern(strings.NewReplacer("{}", gap, "**/", gap, "*", gap).Replace(p.Value))}
	case *syntax.SglQuoted:
		return []Pattern{Pattern(p.Value)}
	case *syntax.DblQuoted:
		return h.ofParts(p.Parts)
	case *syntax.ParamExp:
		return h.ofParameter(p)
	case *syntax.CmdSubst:
		switch substitutedProgram(p.Stmts...) {
		case "mktemp", "tty":
			return nil
		case "date", "seq":
			return []Pattern{numberGap}
		}
	case *syntax.ArithmExp:
		return []Pattern{numberGap}
	}
	return []Pattern{gap}
}

// substitutedProgram names the first command of a substitution. Any after || are taken for its fallbacks on other systems.
func substitutedProgram(stmts ...*syntax.Stmt) string {
	if len(stmts) != 1 {
		return ""
	} else if list, ok := stmts[0].Cmd.(*syntax.BinaryCmd); ok && list.Op == syntax.OrStmt {
		return substitutedProgram(list.X)
	} else if call, ok := stmts[0].Cmd.(*syntax.CallExpr); ok && len(call.Args) > 0 {
		return filepath.Base(call.Args[0].Lit())
	}
	return ""
}

func (h hints) ofParameter(p *syntax.ParamExp) (all []Pattern) {
	if p.Param == nil || p.Excl {
		return nil
	} else if p.Length {
		return []Pattern{numberGap}
	}
	for _, pattern := range h.ofVariable(p.Param.Value) {
		if text, ok := edited(string(pattern), p); ok {
			all = append(all, Pattern(text))
		} else if !pattern.Known() {
			all = append(all, gap)
		}
	}
	if p.Exp != nil && p.Exp.Word != nil && listed(defaultOperators, p.Exp.Op.String()) {
		all = append(all, h.ofParts(p.Exp.Word.Parts)...)
	}
	return all
}

const defaultOperators = ":- - := ="

// edited applies an expansion to a variable's text, if it is one of the simple ones.
func edited(text string, p *syntax.ParamExp) (result string, ok bool) {
	switch {
	case p.Slice != nil:
		return "", false
	case p.Repl != nil:
		var with string
		if p.Repl.With != nil {
			with = p.Repl.With.Lit()
		}
		if p.Repl.Orig == nil || p.Repl.Orig.Lit() == "" || p.Repl.With != nil && with == "" {
			return "", false
		} else if p.Repl.All {
			return strings.ReplaceAll(text, p.Repl.Orig.Lit(), with), true
		}
		return strings.Replace(text, p.Repl.Orig.Lit(), with, 1), true
	case p.Exp == nil:
		return text, true
	case listed(defaultOperators, p.Exp.Op.String()):
		return text, text != ""
	}
	return operate(text, p.Exp)
}

// ofVariable asks the hook's environment, which it shares with the agent, about a variable that the line has not set.
func (h hints) ofVariable(name string) []Pattern {
	switch patterns, assigned := h[name]; {
	case assigned:
		return patterns
	case name == "PWD":
		return []Pattern{"."}
	case listed(numberNames+" !", name):
		return []Pattern{numberGap}
	case !syntax.ValidName(name): // the arguments of a script
		return nil
	}
	return []Pattern{Pattern(os.Getenv(name))}
}
