package agentcall

import (
	"slices"
	"strings"
	"unicode/utf8"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// char is a byte of a word. Only one that is bare, which means unquoted, can be part of a pattern.
type char struct {
	b    byte
	bare bool
}

type chars []char

func (c chars) String() string {
	text := make([]byte, len(c))
	for i, one := range c {
		text[i] = one.b
	}
	return string(text)
}

// bareAt reports whether there is one of some bytes, unquoted, at an index.
func (c chars) bareAt(i int, set string) bool {
	return i >= 0 && i < len(c) && c[i].bare && strings.IndexByte(set, c[i].b) >= 0
}

func (c chars) index(set string) int {
	for i := range c {
		if c.bareAt(i, set) {
			return i
		}
	}
	return -1
}

func charsOf(text string, bare bool) chars {
	c := make(chars, len(text))
	for i := range c {
		c[i] = char{text[i], bare}
	}
	return c
}

// spelling is a word after its quotes and variables, and before its braces and globs.
type spelling struct {
	chars
	is       certainty
	quoted   bool // it stays a word even if it is empty
	splits   bool // it has an unquoted expansion that is not exact
	disputed bool // it has an unquoted variable that bash splits or matches against files, and zsh does not
	variable bool
	numbers  []string // its expansions that are numbers and not exact, as the line spells them
}

func (w *spelling) write(text string) { w.chars = append(w.chars, charsOf(text, false)...) }

func (w *spelling) doubt() { w.is = max(w.is, produced) }

func (w *spelling) insert(v value, quoted bool) {
	w.write(v.text)
	if v.someNumber() {
		w.numbers = append(w.numbers, v.text)
	}
	w.is, w.variable = max(w.is, v.is), true
	w.splits = w.splits || v.splits || !quoted && v.is != exact
	w.disputed = w.disputed || !quoted && v.is == exact && strings.ContainsAny(v.text, " \t\n*?[(\\")
}

func (w *spelling) value() value {
	v := value{text: w.String(), is: w.is, splits: w.splits}
	if v.someNumber() && !slices.Equal(w.numbers, []string{v.text}) {
		v.is = produced
		if withoutDigits(v.text) == withoutDigits(strings.Join(w.numbers, "")) { // numbers and digits are joined
			v.is = digits
		}
	}
	return v
}

func withoutDigits(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return '0' <= r && r <= '9' }), "")
}

var (
	// zshDollar matches the text after a $ that bash keeps and zsh expands.
	zshDollar = lazyregexp.New(`^([=~^+]|[^\x00-\x7f])`)
	// zshSuffix matches the text after $NAME that zsh takes for a modifier, an index or more of the name.
	zshSuffix = lazyregexp.New(`^(:[aAcefFghlpPqQrsStuwWx&]|[\[\d]|[^\x00-\x7f])`)
	// assignmentWord matches an argument in which bash expands ~ and zsh does not.
	assignmentWord = lazyregexp.New(`^\w+(\[.*\])?\+?=`)
)

// The bytes that a backslash escapes.
const (
	escapedBare     = ""
	escapedInQuotes = "$`\\\"\n"
	escapedInText   = "$`\\\n"
)

// literal adds a text without expansions. The rest of the script follows it.
func (w *spelling) literal(text, escaped, rest string) {
	bare := escaped == escapedBare
	for i := 0; i < len(text); i++ {
		switch b := text[i]; {
		case b == '\\' && i+1 == len(text) && bare: // bash keeps it at the end of a script, and zsh drops it
			w.doubt()
		case b == '\\' && i+1 < len(text) && (bare || strings.IndexByte(escaped, text[i+1]) >= 0):
			if i++; text[i] != '\n' {
				w.write(text[i : i+1])
			}
		default:
			if b == '$' && zshDollar.MatchString(start(text[i+1:])+start(rest)) {
				w.is, w.splits = foreign, true // "$=x" splits even in quotes
			}
			w.chars = append(w.chars, char{b, bare})
		}
	}
}

// start is enough of a text to see its first two characters. The shells skip continuations between them.
func start(text string) string {
	var first []byte
	for text != "" && len(first) < 2*utf8.UTFMax {
		if rest, continued := strings.CutPrefix(text, "\\\n"); continued {
			text = rest
		} else {
			first, text = append(first, text[0]), text[1:]
		}
	}
	return string(first)
}

var ansiEscapes = []string{`\\`, `\`, `\n`, "\n", `\t`, "\t", `\r`, "\r", `\'`, `'`, `\"`, `"`}

func (l *line) spell(w *spelling, parts []syntax.WordPart, escaped string, at frame, s state) {
	quoted := escaped != escapedBare
	for _, part := range parts {
		if !l.spend(1+len(w.chars)/stepWork) || len(w.chars) > maxLine {
			w.is = foreign
			return
		}
		switch p := part.(type) {
		case *syntax.Lit:
			w.literal(p.Value, escaped, at.after(p))
		case *syntax.SglQuoted:
			text := p.Value
			if w.quoted = true; p.Dollar {
				if text = strings.NewReplacer(ansiEscapes...).Replace(text); at.posix || strings.Contains(text, `\`) {
					w.doubt()
				}
			}
			w.write(text)
		case *syntax.DblQuoted:
			if w.quoted = true; p.Dollar {
				w.doubt()
			}
			l.spell(w, p.Parts, escapedInQuotes, at, s)
		case *syntax.ParamExp:
			w.insert(l.parameter(p, at, s), quoted)
		case *syntax.CmdSubst:
			v := output(p, at, s)
			if w.insert(v, quoted); !quoted && v.text == "" {
				w.doubt()
			}
		case *syntax.ArithmExp:
			w.insert(value{text: at.source(p), is: number}, quoted)
		case *syntax.ProcSubst:
			w.insert(value{text: at.source(p), is: produced}, true)
		default:
			w.insert(value{text: at.source(p), is: foreign}, quoted)
		}
	}
}

// isBare reports whether an expansion is $NAME or ${NAME}.
func isBare(p *syntax.ParamExp) bool {
	return p.Param != nil && !p.Excl && !p.Length && p.Index == nil && p.Slice == nil && p.Repl == nil && p.Exp == nil &&
		len(p.Modifiers) == 0
}

func (l *line) parameter(p *syntax.ParamExp, at frame, s state) value {
	unknown := value{text: at.source(p), is: foreign, splits: strings.Contains(at.source(p), "@")}
	if p.Param == nil || p.Excl || p.Short && zshSuffix.MatchString(start(at.after(p))) && !listed("? $ !", p.Param.Value) {
		return unknown
	}
	v := s.lookup(p.Param.Value)
	switch {
	case p.Length:
		return value{text: unknown.text, is: number}
	case isBare(p) && v.is == exact && p.Param.Value != "#":
		return v
	case v.is == exact && p.Exp != nil && p.Index == nil:
		if text, ok := operate(v.text, p.Exp); ok {
			return value{text: text}
		}
	}
	unknown.is = max(v.is, produced)
	if v.someNumber() && p.Slice == nil && p.Repl == nil && p.Exp == nil {
		if unknown.is = v.is; p.Index != nil { // there may be no such element
			unknown.is = max(v.is, numberOrEmpty)
		}
	}
	syntax.Walk(p, func(node syntax.Node) bool {
		if inner, ok := node.(*syntax.ParamExp); ok && (inner.Param == nil || s.lookup(inner.Param.Value).is == foreign) {
			unknown.is = foreign
		}
		return l.spend(1)
	})
	return unknown
}

// trimPattern matches the patterns of ${NAME%PATTERN} and its like that are followed.
var trimPattern = lazyregexp.New(`^(\*?)([\w./:=,@-]+)(\*?)$`)

// operate applies a default, or removes a prefix or a suffix.
func operate(text string, e *syntax.Expansion) (result string, ok bool) {
	op := e.Op.String()
	if listed(":- :? - ?", op) {
		return text, text != ""
	} else if e.Word == nil || !listed("# ## % %%", op) {
		return "", false
	}
	m := trimPattern.FindStringSubmatch(e.Word.Lit())
	if m == nil {
		return "", false
	}
	first, last := strings.Index(text, m[2]), strings.LastIndex(text, m[2])
	switch form := op + " " + m[1] + "x" + m[3]; {
	case first < 0:
		return text, true
	case form == "# x", form == "## x":
		return strings.TrimPrefix(text, m[2]), true
	case form == "% x", form == "%% x":
		return strings.TrimSuffix(text, m[2]), true
	case form == "# *x":
		return text[first+len(m[2]):], true
	case form == "## *x":
		return text[last+len(m[2]):], true
	case form == "% x*":
		return text[:last], true
	case form == "%% x*":
		return text[:first], true
	}
	return "", false
}

// home replaces the ~ that begins a word.
func (w *spelling) home(word *syntax.Word, s state) {
	if !w.bareAt(0, "~") {
		return
	}
	if first, ok := word.Parts[0].(*syntax.Lit); ok && (strings.HasPrefix(first.Value, "~/") || word.Lit() == "~") {
		v := s.lookup("HOME")
		w.chars, w.is = append(charsOf(v.text, false), w.chars[1:]...), max(w.is, v.is)
	}
}

// expandsAt reports whether a shell may replace ~NAME or =COMMAND at an index. No command is named "=…".
func (c chars) expandsAt(i int) bool {
	return c.bareAt(i, "~") || c.bareAt(i, "=") && i+1 < len(c) && c[i+1].b != '='
}

// single expands a word that is neither split nor matched against files, as that of an assignment.
func (l *line) single(word *syntax.Word, at frame, s state) value {
	var w spelling
	l.spell(&w, word.Parts, escapedBare, at, s)
	w.home(word, s)
	for i := range w.chars {
		if (i == 0 || w.chars[i-1].b == ':') && w.expandsAt(i) {
			w.doubt()
		}
	}
	l.spend(len(w.chars))
	w.splits = false
	return w.value()
}

// fields expands a word of a command, in a state with at most one directory.
func (l *line) fields(word *syntax.Word, at frame, s state) (words []value) {
	if all, known := s.arguments(); known && at.source(word) == `"$@"` {
		return all
	} else if v, ok := s.scratchVariable(at.source(word)); ok {
		return []value{v}
	}
	var w spelling
	l.spell(&w, word.Parts, escapedBare, at, s)
	w.home(word, s)
	if assignmentWord.MatchString(w.String()) {
		for i := range w.chars {
			if w.bareAt(i, "~") && w.bareAt(i-1, "=:") {
				w.doubt()
			}
		}
	}
	switch l.spend(len(w.chars)); {
	case w.disputed:
		for text := range strings.FieldsSeq(w.String()) {
			words = append(words, value{text: text, is: max(w.is, produced), splits: true})
		}
		if words == nil {
			words = []value{{text: at.source(word), is: produced, splits: true}}
		}
		return words
	case w.is != exact:
		w.splits = w.splits || w.index("*?[{^#") >= 0
		return []value{w.value()}
	case len(w.chars) == 0 && !w.quoted:
		return nil
	}
	unknown := []value{{text: w.String(), is: produced, splits: true}}
	alternatives, ok := l.braces(w.chars)
	if !ok || len(alternatives) > 1 && (w.variable || at.posix) { // bash expands braces before variables, and zsh after
		return unknown
	}
	for _, one := range alternatives {
		names, ok := l.glob(one, s)
		if !ok || one.expandsAt(0) || len(one) == 0 && len(alternatives) > 1 || len(words)+len(names) > maxWords {
			return unknown
		}
		words = append(words, exactly(names...)...)
	}
	return words
}

// expansion is what some words become in some of a state's directories.
type expansion struct {
	words []value
	state state
}

// expansions has at least one item. It has more if a glob or $PWD differs between the directories.
func (l *line) expansions(words []*syntax.Word, at frame, s state) (ways []expansion) {
	for _, one := range s.each() {
		var all []value
		for _, word := range words {
			all = append(all, l.fields(word, at, one)...)
		}
		if i := slices.IndexFunc(ways, func(e expansion) bool { return slices.Equal(e.words, all) }); i >= 0 {
			ways[i].state = s.in(slices.Concat(ways[i].state.dirs, one.dirs))
		} else {
			ways = append(ways, expansion{all, one})
		}
	}
	return ways
}
