package agentcall

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"unicode"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

const (
	maxLine        = 64 << 10 // bytes that are parsed, and bytes of one word
	maxWords       = 1024     // of one command, after its globs are expanded
	maxDirectories = 8        // in which a command may run
	maxRounds      = 32       // of a loop that is unrolled
	maxDepth       = 12       // of wrappers, functions and scripts within each other
	maxNesting     = 2000     // of quotes and parentheses in a here-document
	maxParts       = 512
	maxWork        = 1 << 20 // in all; a unit is about a byte that is expanded or a name that is compared
	stepWork       = 32      // of a statement, or of a look at the file system
)

// line collects the parts of a shell line. It follows the line as bash and zsh would run it, along
// every branch. Where the two may differ, or a value is not known yet, the part is opaque.
type line struct {
	parts     []Part
	work      int
	exhausted bool
	jumps     []state                       // at each break, continue and return
	abandoned []abandonment                 // at each possible error
	locals    []string                      // the names after each local
	functions []*function                   // all that were declared
	plain     map[*syntax.CallExpr][]string // see [plainDirs]
	arrays    map[string][][]value          // the values that each may have
	written   map[string]string             // by file
}

func newLine() *line {
	return &line{work: maxWork, arrays: map[string][][]value{}, written: map[string]string{}}
}

// frame is what surrounds a statement.
type frame struct {
	text       string   // the script that it is in
	input      *value   // its here-document, or what a simple command pipes to it
	heredoc    bool     // the input is a here-document
	shared     bool     // another command may have read the start of the input
	file       *value   // the file on its standard input
	inputs     []string // the paths that this file may have, or the files that are printed into its standard input
	piped      bool     // it reads another command's output
	printed    []string // the files that cat or < prints into its pipe, here-document or arguments
	wrapped    bool     // another command runs it
	posix      bool     // the shell may be dash
	fed        bool     // the shell reads the script from standard input
	inFunction bool     // local is allowed
	inEval     bool     // an eval runs it
	expands    bool     // the command's words may come from variables
	message    bool     // the command is git or gh, whose long arguments are prose
	pathsFrom  []string // replaces the directories in which the command's words are resolved
	depth      int

	called functionCall // the innermost one
	// unredirected is the frame without the command's own redirections, if those replace an input.
	// The substitutions in its words read that input in bash, and may read the new one in zsh.
	unredirected *frame
}

func (f frame) source(n syntax.Node) string {
	end := min(int(n.End().Offset()), len(f.text))
	return f.text[min(int(n.Pos().Offset()), end):end]
}

// reading is the frame of a command that reads a pipe, whose text may be known.
func (f frame) reading(text *value) frame {
	f.input, f.heredoc, f.shared, f.file, f.piped = text, false, false, nil, true
	f.inputs = nil
	return f
}

// maxPrinted bounds the paths that a frame keeps of the commands before it.
const maxPrinted = 256

// receiving is the frame of a command that gets the output of some parts.
func (f frame) receiving(parts []Part) frame {
	for _, p := range parts {
		if len(f.printed) < maxPrinted {
			f.printed = slices.Concat(f.printed, printedFiles(p))
		}
	}
	return f
}

// printedFiles lists the files that a part may print unchanged.
func printedFiles(p Part) []string {
	if slices.Index(p.Words, "cat") != 0 && !p.about.alone {
		return nil
	} else if p.about.Embedded {
		return p.Paths
	}
	return slices.Concat(p.Paths, p.about.Inputs[:min(len(p.about.Inputs), maxPrinted)])
}

// printedLast lists the files that the last of some parts may print unchanged.
func printedLast(parts []Part) []string {
	if len(parts) == 0 {
		return nil
	}
	return printedFiles(parts[len(parts)-1])
}

// after is the text that follows a node.
func (f frame) after(n syntax.Node) string { return f.text[min(int(n.End().Offset()), len(f.text)):] }

// shellParts lists the commands of a line that runs in dir, and the files that it redirects.
func shellParts(text, dir string) []Part {
	if runtime.GOOS == "windows" { // there the shell may be PowerShell
		return []Part{unparsed(text)}
	}
	l := newLine()
	l.whole(text, startIn(dir))
	return l.parts
}

// whole follows a line from its start.
func (l *line) whole(text string, start state) {
	file, sure := parseScript(frame{text: text})
	if sure && len(start.dirs) == 1 {
		l.plain = l.plainDirs(file, frame{text: text}, start)
	}
	l.file(file, sure, frame{text: text}, start)
	l.uncalled(start)
	if l.exhausted || len(l.parts) == 0 {
		l.parts = append(l.parts, unparsed(text))
	}
	for i := range l.parts {
		l.parts[i].about.Extended = l.plain == nil
	}
}

// unparsed is the part of a text that is not followed.
func unparsed(text string) Part {
	return Part{Words: strings.Fields(text), Opaque: true, about: Details{text: text}}
}

// splitToken matches a line continuation within a variable's name or an operator.
var splitToken = lazyregexp.New(`(\$[\w{(]*|[<>])\\\n|[&|(]\\\n[&|(>]`)

// parseScript returns what can be read of a script, and whether the shells read it in the same way.
func parseScript(at frame) (file *syntax.File, sure bool) {
	file, text := &syntax.File{}, at.text
	if len(text) > maxLine {
		return file, false
	}
	for _, language := range []syntax.LangVariant{syntax.LangBash, syntax.LangZsh} {
		parser := syntax.NewParser(syntax.KeepComments(true), syntax.Variant(language))
		if whole, err := parser.Parse(strings.NewReader(text), ""); err == nil {
			return whole, language == syntax.LangBash && readAlike(whole, at)
		}
	}
	for stmt, err := range syntax.NewParser().StmtsSeq(strings.NewReader(text)) { // bash runs those before the error
		if err != nil {
			break
		}
		file.Stmts = append(file.Stmts, stmt)
	}
	return file, false
}

func readAlike(file *syntax.File, at frame) bool {
	isControl := func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }
	alike := !strings.ContainsFunc(at.text, isControl) && !splitToken.MatchString(at.text)
	syntax.Walk(file, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.Comment: // the parser continues the command on the next line, and shells do not
			alike = alike && !strings.HasSuffix(n.Text, "\\\n")
		case *syntax.FuncDecl: // the parser takes all of `f() { a; } && b` for the body, and shells do not
			_, isList := n.Body.Cmd.(*syntax.BinaryCmd)
			alike = alike && !isList
		case *syntax.SglQuoted: // dash has no $'…', so it ends the quote at \'
			alike = alike && !(at.posix && strings.Contains(n.Value, "'"))
		}
		return alike
	})
	return alike && documentsAlike(file, at) && shiftsAlike(file, false, at)
}

// script follows the text that a command hands to a shell.
func (l *line) script(text value, at frame, s state) outcome {
	if at.text, at.depth, at.shared = text.text, at.depth+1, true; !l.spend(len(text.text)) {
		return either(s)
	}
	at.expands = at.expands || s.vague // the script's text may have come from one
	file, sure := parseScript(at)
	return l.file(file, sure && text.is == exact, at, s)
}

func (l *line) file(file *syntax.File, sure bool, at frame, s state) outcome {
	s.unsure = s.unsure || !sure
	out := l.topLevel(file.Stmts, at, s)
	if !sure {
		l.doubt(at.text, at)
	}
	return out
}

// spend reports whether there is enough work left.
func (l *line) spend(work int) bool {
	l.work -= work
	l.exhausted = l.exhausted || l.work < 0 || len(l.parts) >= maxParts
	return !l.exhausted
}

// doubt adds an opaque part for a text that is not followed.
func (l *line) doubt(text string, at frame) {
	if l.spend(len(text)) {
		p := unparsed(text)
		p.about.Wrapped = at.wrapped
		l.parts = append(l.parts, p)
	}
}

// add adds the part of a command. It reports false if the line has used up its work.
func (l *line) add(words []value, at frame, s state) bool {
	if !l.spend(len(words) * len(s.dirs) * stepWork) {
		return false
	}
	dirs := s.realDirs()
	p := commandPart(texts(words), dirs)
	if at.pathsFrom != nil {
		p.Paths = commandPart(p.Words, at.pathsFrom).Paths
	}
	p.about.Wrapped, p.about.Piped, p.about.Printed = at.wrapped, at.piped, at.printed
	p.about.Inputs, p.about.Embedded = at.inputs, at.heredoc
	if at.file != nil {
		names, known := sourceOf(*at.file, at.inputs)
		p.about.source, p.about.unknownInput = names, !known
	}
	p.about.script = l.writtenTo(words[0], dirs)
	if !onlyShows(words) {
		for i, word := range words {
			if word.is != exact {
				p.about.Unknown = append(p.about.Unknown, i)
			}
			// If mktemp has failed, an unquoted word vanishes, and find would then start in its directory.
			if word.scratch && (!word.splits || words[0].text == "rm") {
				p.about.scratch = append(p.about.scratch, word.text)
			}
		}
	}
	trusted := !s.unsure && !s.lost && !(s.vague && at.expands)
	p.about.Literal = trusted && len(words) <= maxWords && p.about.Unknown == nil && !at.heredoc
	p.Opaque, p.about.hints = s.doubtful() || s.lost || len(words) > maxWords, s.hints
	for _, set := range s.environment {
		p.about.Environment = append(p.about.Environment, set.name+"="+set.text)
		p.Opaque = p.Opaque || set.is != exact
	}
	if at.heredoc {
		p.about.Input, p.about.Piped = at.input.text, at.piped || at.input.is != exact
		p.Opaque = p.Opaque || at.input.is == foreign
	}
	if p.about.Unknown != nil {
		anyWord := func(i int) bool { return i == 0 || !words[i].scratch || words[i].splits }
		p.about.onlyScratch, p.Opaque = !p.Opaque && !slices.ContainsFunc(p.about.Unknown, anyWord), true
	}
	if first := words[0]; first.is == exact && strings.Contains(first.text, "/") && len(dirs) > 0 {
		p.about.Program = protect.Resolve(dirs[0], first.text)[0]
	}
	l.parts = append(l.parts, p)
	return true
}

// commandPart does not know which words are paths, so it resolves all of them in each directory.
func commandPart(words, dirs []string) Part {
	p := Part{Words: words, Paths: slices.Clone(dirs), about: Details{Dirs: dirs}}
	for _, word := range words[1:] {
		texts := []string{word}
		if _, value, ok := strings.Cut(word, "="); ok {
			texts = append(texts, value)
		}
		if len(word) > 2 && word[0] == '-' && word[1] != '-' {
			texts = append(texts, word[2:])
		}
		if slices.Contains([]string{"grep", "rg"}, words[0]) {
			texts = slices.DeleteFunc(texts, isPattern)
		}
		for _, text := range texts {
			for _, dir := range dirs {
				p.Paths = append(p.Paths, protect.Resolve(dir, text)...)
			}
		}
	}
	return p
}

// isPattern reports whether a word that begins with a slash, such as /api/users, names nothing on this machine.
func isPattern(word string) bool {
	first, _, _ := strings.Cut(strings.TrimPrefix(filepath.Clean(word), "/"), "/")
	_, err := os.Lstat("/" + first)
	return strings.HasPrefix(word, "/") && !strings.Contains(word, "..") && os.IsNotExist(err)
}

// OfCommand is the call of a program that no shell reads. Its directory, which has no links, is its project.
func OfCommand(program string, words []string, dir string) Call {
	l := newLine()
	l.program(exactly(words...), frame{}, startIn(dir))
	if l.exhausted || len(l.parts) == 0 {
		l.parts = []Part{commandPart(words, []string{dir})}
	}
	l.parts[0].about.Program = program
	arguments := map[string]any{"command": Quote(words...), "directory": dir, "program": program}
	c := Call{Tool: Shell, Arguments: arguments, Project: ProjectAt(dir), Parts: l.parts, direct: true, agent: "exec"}
	c.describe()
	c.readAgain = func() Call { return OfCommand(program, words, dir) }
	return c
}

var plainWord = lazyregexp.New(`^[A-Za-z0-9_@%+:,./-][A-Za-z0-9_@%+=:,./-]*$`)

// Quote writes words as a POSIX shell reads them.
func Quote(words ...string) string {
	quoted := slices.Clone(words)
	for i, word := range words {
		if !plainWord.MatchString(word) {
			quoted[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Join(quoted, " ")
}
