package agentcall

import (
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// A word that is not exact still says something: its literal pieces, and what the line has last assigned to its
// variables. Such patterns are not certain, so they can only give a part more effects, and never clear one.

// Patterns says what a file's name that a part spells may become when the line runs. It is nil for an exact name.
func Patterns(p Part, name string) []Pattern {
	unknown := strings.ContainsAny(name, "$`{") || IsUnknown(p, name)
	if !p.Opaque || !unknown || slices.Contains(p.about.scratch, name) {
		return nil
	}
	return p.about.hints.patterns(value{text: name, is: produced})
}

// IsUnknown reports whether a word of a part is only known when the line runs.
func IsUnknown(p Part, word string) bool {
	return slices.ContainsFunc(p.about.Unknown, func(i int) bool { return i < len(p.Words) && p.Words[i] == word })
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

// restored has the hints after a scope in which some variables may have been local. These may have their outer values again.
func (h hints) restored(outer hints, names []string) hints {
	h = maps.Clone(h)
	for _, name := range names {
		if _, assigned := h[name]; assigned {
			h[name] = fewPatterns(slices.Concat(h[name], outer.ofVariable(name)))
		}
	}
	return h
}

// withArgumentsOf has the hints of $1 and the following from elsewhere, without the first few.
func (h hints) withArgumentsOf(other hints, dropped int) hints {
	all := hints{}
	maps.Copy(all, h.withoutArguments())
	for name, patterns := range other {
		if n, err := strconv.Atoi(name); err == nil && n > dropped {
			all[strconv.Itoa(n-dropped)] = patterns
		}
	}
	return all
}

// or has the patterns of two ways through a line.
func (h hints) or(other hints) hints {
	if maps.EqualFunc(h, other, slices.Equal) {
		return h
	}
	all := hints{}
	maps.Copy(all, h)
	maps.Copy(all, other)
	for name := range all {
		if !slices.Equal(h[name], other[name]) {
			all[name] = fewPatterns(slices.Concat(h.ofVariable(name), other.ofVariable(name)))
		}
	}
	return all
}

// patterns lists what any of some values may be.
func (h hints) patterns(values ...value) (all []Pattern) {
	for _, v := range values {
		if v.is == exact || len(v.text) > maxPattern {
			all = append(all, Pattern(v.text))
		} else if word := parseSpelled(v.text); word != nil {
			all = append(all, h.ofParts(word.Parts)...)
		}
	}
	return fewPatterns(all)
}

// shortModifiers matches zsh's $f:r, which the parser only knows in braces.
var shortModifiers = lazyregexp.New(`\$(\w+(:[htre])+)`)

// parseSpelled reads the text of a value that is not exact. It tries zsh first, because bash takes ${f:r} for a slice.
func parseSpelled(text string) *syntax.Word {
	text = shortModifiers.ReplaceAllString(text, "$${$1}")
	for _, language := range []syntax.LangVariant{syntax.LangZsh, syntax.LangBash} {
		if word, err := syntax.NewParser(syntax.Variant(language)).Document(strings.NewReader(text)); err == nil {
			return word
		}
	}
	return nil
}

func (h hints) ofParts(parts []syntax.WordPart) []Pattern {
	all := []Pattern{""}
	for _, part := range parts {
		all = continued(all, h.ofPart(part))
	}
	return all
}

// ofPart is empty for a piece that makes the word the name of a new file, or of one that nothing in the line hints at.
func (h hints) ofPart(part syntax.WordPart) []Pattern {
	switch p := part.(type) {
	case *syntax.Lit:
		return ofLiteral(p.Value)
	case *syntax.SglQuoted:
		return []Pattern{Pattern(p.Value)}
	case *syntax.DblQuoted:
		return h.ofParts(p.Parts)
	case *syntax.ParamExp:
		return h.ofParameter(p)
	case *syntax.CmdSubst:
		return h.ofOutput(p.Stmts...)
	case *syntax.ArithmExp:
		return []Pattern{numberGap}
	}
	return []Pattern{gap}
}

// ofOutput goes by the first command of a substitution. Any after || are taken for its fallbacks on other systems.
func (h hints) ofOutput(stmts ...*syntax.Stmt) (all []Pattern) {
	if len(stmts) != 1 {
		return []Pattern{gap}
	} else if list, ok := stmts[0].Cmd.(*syntax.BinaryCmd); ok && list.Op == syntax.OrStmt {
		return h.ofOutput(list.X)
	}
	call, ok := stmts[0].Cmd.(*syntax.CallExpr)
	if !ok || len(call.Args) == 0 {
		return []Pattern{gap}
	}
	switch program, args := path.Base(call.Args[0].Lit()), call.Args[1:]; {
	case program == "mktemp", program == "tty":
		return nil
	case program == "find":
		return []Pattern{foundGap}
	case program == "date", program == "seq":
		return []Pattern{numberGap}
	case program == "realpath" && len(args) == 1:
		return h.ofParts(args[0].Parts)
	case program == "basename" && (len(args) == 1 || len(args) == 2 && !strings.HasPrefix(args[0].Lit(), "-")):
		for _, file := range h.ofParts(args[0].Parts) {
			name := path.Base(string(file))
			if len(args) == 2 {
				name = strings.TrimSuffix(name, args[1].Lit())
			}
			all = append(all, Pattern(name))
		}
		return all
	}
	return []Pattern{gap}
}

func (h hints) ofParameter(p *syntax.ParamExp) (all []Pattern) {
	if p.Param == nil || p.Excl {
		return nil
	} else if p.Length {
		return []Pattern{numberGap}
	}
	if name, rest := h.splitName(p.Param.Value); p.Short && rest != "" {
		for _, pattern := range h[name] {
			all = append(all, pattern+Pattern(rest))
		}
		return all
	}
	for _, pattern := range h.ofVariable(p.Param.Value) {
		if pattern != "" {
			all = append(all, Pattern(edited(string(pattern), p)))
		} else if !hasDefault(p) {
			all = append(all, "")
		}
	}
	if hasDefault(p) {
		all = append(all, h.ofParts(p.Exp.Word.Parts)...)
	}
	return all
}

func hasDefault(p *syntax.ParamExp) bool {
	return p.Exp != nil && p.Exp.Word != nil && listed(":- - := =", p.Exp.Op.String())
}

// splitName finds the variable in "$name"_rest, whose quotes a value's text no longer has.
func (h hints) splitName(text string) (name, rest string) {
	if _, set := os.LookupEnv(text); !set {
		for end := len(text); end > 0; end-- {
			if _, assigned := h[text[:end]]; assigned {
				return text[:end], text[end:]
			}
		}
	}
	return text, ""
}

// edited applies an expansion to a variable's text. One that is not followed may make any text of it.
func edited(text string, p *syntax.ParamExp) string {
	switch {
	case len(p.Modifiers) > 0:
		return modified(text, p.Modifiers)
	case p.Slice != nil:
		return gap
	case p.Repl != nil:
		return substitute(text, p.Repl)
	case p.Exp == nil, hasDefault(p):
		return text
	}
	if result, ok := operate(text, p.Exp); ok {
		return result
	}
	return gap
}

// substitute follows ${NAME/OLD/NEW} if both are plain texts.
func substitute(text string, r *syntax.Replace) string {
	var old, with string
	if r.Orig != nil {
		old = r.Orig.Lit()
	}
	if r.With != nil {
		with = r.With.Lit()
	}
	switch {
	case old == "", r.With != nil && with == "", strings.ContainsAny(old+with, `*?[#%\&`):
		return gap
	case r.All:
		return strings.ReplaceAll(text, old, with)
	}
	return strings.Replace(text, old, with, 1)
}

// modified applies zsh's modifiers to a path.
func modified(file string, modifiers []*syntax.Lit) string {
	for _, modifier := range modifiers {
		switch modifier.Value {
		case "h":
			file = path.Dir(file)
		case "t":
			file = path.Base(file)
		case "r":
			file = strings.TrimSuffix(file, path.Ext(file))
		case "a", "A", "P": // they name the same file
		default:
			return gap
		}
	}
	return file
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
