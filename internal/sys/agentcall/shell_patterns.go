package agentcall

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/sys/protect"
)

// A word that is not exact still says something: its literal pieces, and what the line has last assigned to its
// variables. Such patterns are not certain, so they can only give a part more effects, and never clear one.

const (
	maxPatterns = 8   // of one word
	maxPattern  = 512 // bytes
)

// Pattern is a text in which each gap stands for any text.
type Pattern string

const gap = "\x00"

// Known reports whether a pattern has no gap.
func (p Pattern) Known() bool { return !strings.Contains(string(p), gap) }

// In makes the pattern of a file absolute and without links, as far as its start is known.
func (p Pattern) In(dir string) Pattern {
	before, after, open := strings.Cut(string(p), gap)
	if !open {
		return Pattern(protect.Resolve(dir, before)[0])
	} else if before == "" { // the gap may be an absolute path
		return p
	}
	parent, start := filepath.Split(before)
	return Pattern(filepath.Join(protect.Resolve(dir, parent+".")[0], start+gap+after))
}

// Dir is the directory below which all matches are, or empty if the pattern begins with a gap.
func (p Pattern) Dir() string {
	before, _, _ := strings.Cut(string(p), gap)
	dir, _ := filepath.Split(before)
	return dir
}

// Matches reports whether a text fits the pattern.
func (p Pattern) Matches(text string) bool {
	pieces := strings.Split(string(p), gap)
	rest, fits := strings.CutPrefix(text, pieces[0])
	if len(pieces) == 1 {
		return fits && rest == ""
	}
	for _, piece := range pieces[1 : len(pieces)-1] {
		var found bool
		_, rest, found = strings.Cut(rest, piece)
		fits = fits && found
	}
	return fits && strings.HasSuffix(rest, pieces[len(pieces)-1])
}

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

// fewPatterns drops repeated patterns, and replaces too many or too long ones by a gap.
func fewPatterns(all []Pattern) []Pattern {
	all = slices.Compact(slices.Sorted(slices.Values(all)))
	if len(all) > maxPatterns || slices.ContainsFunc(all, func(p Pattern) bool { return len(p) > maxPattern }) {
		return []Pattern{gap}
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

// ofPart is empty for a piece that makes the word the name of no existing file, or of none that the line has chosen.
func (h hints) ofPart(part syntax.WordPart) []Pattern {
	switch p := part.(type) {
	case *syntax.Lit: // xargs and find fill in {}
		return []Pattern{Pattern(strings.ReplaceAll(p.Value, "{}", gap))}
	case *syntax.SglQuoted:
		return []Pattern{Pattern(p.Value)}
	case *syntax.DblQuoted:
		return h.ofParts(p.Parts)
	case *syntax.ParamExp:
		return h.ofParameter(p)
	case *syntax.CmdSubst:
		if len(p.Stmts) > 0 && runsMktemp(p.Stmts[0]) {
			return nil
		}
	}
	return []Pattern{gap}
}

func runsMktemp(n *syntax.Stmt) bool {
	if list, ok := n.Cmd.(*syntax.BinaryCmd); ok && list.Op == syntax.OrStmt { // with a fallback for another system
		return runsMktemp(list.X)
	}
	call, ok := n.Cmd.(*syntax.CallExpr)
	return ok && len(call.Args) > 0 && filepath.Base(call.Args[0].Lit()) == "mktemp"
}

func (h hints) ofParameter(p *syntax.ParamExp) []Pattern {
	if p.Param == nil {
		return nil
	}
	all := h.ofVariable(p.Param.Value)
	switch {
	case isBare(p), p.Exp != nil && listed(":? ?", p.Exp.Op.String()):
		return all
	case p.Exp != nil && listed(":- - := =", p.Exp.Op.String()):
		if p.Exp.Word == nil {
			return all
		}
		return slices.Concat(all, h.ofParts(p.Exp.Word.Parts))
	case len(all) == 0:
		return nil
	}
	return []Pattern{gap}
}

// ofVariable asks the hook's environment, which it shares with the agent, about a variable that the line has not set.
func (h hints) ofVariable(name string) []Pattern {
	if patterns, assigned := h[name]; assigned {
		return patterns
	} else if name == "PWD" {
		return []Pattern{"."}
	} else if text, set := os.LookupEnv(name); set {
		return []Pattern{Pattern(text)}
	}
	return nil
}
