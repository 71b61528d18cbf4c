package agentcall

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

var (
	// delimiter matches the words after << that all shells read alike.
	delimiter = lazyregexp.New(`^(\\?\w[\w.-]*|'\w[\w .-]*'|"\w[\w .-]*")$`)
	// numberGlob matches <1-9>, which is two redirections in bash and a glob in zsh.
	numberGlob = lazyregexp.New(`^<\d*-\d*>`)
	// descriptor matches the paths whose meaning depends on the process, so that they do not say what is read.
	descriptor = lazyregexp.New(`^/(dev/(stdin|stdout|stderr|fd)|proc)(/|$)`)
)

// redirections adds a part for each file that a statement opens, and returns the frame of its command.
func (l *line) redirections(n *syntax.Stmt, at frame, s state) (frame, state) {
	outer, inputs := at, 0
	if at.piped {
		inputs++
	}
	for _, r := range n.Redirs {
		first := len(l.parts)
		s = l.prepare(r, outer, s)
		printed := printedLast(l.parts[first:])
		if !portable(r, at) {
			l.doubt(at.source(r.Word), at)
			s = s.confused()
			l.openForced(r, outer, s)
		}
		known := s
		if call, ok := n.Cmd.(*syntax.CallExpr); ok && len(call.Assigns) > 0 { // the shells differ in which comes first
			known = s.after(call.Assigns, s)
		}
		var input, file *value
		var opened []string
		switch r.Op {
		case syntax.Hdoc, syntax.DashHdoc:
			input = new(l.document(r, outer, known))
		case syntax.WordHdoc:
			input = new(l.single(r.Word, outer, known))
			input.text += "\n"
		default:
			file, opened = l.open(r, n.Cmd == nil, outer, known)
		}
		if file == nil {
			opened = printed
		}
		if r.N != nil && r.N.Value != "0" || r.N == nil && r.Op.String()[0] != '<' {
			continue
		}
		at.input, at.heredoc, at.shared, at.file = input, input != nil, false, file
		at.inputs, at.piped = opened, at.piped || input == nil && file == nil
		if inputs++; inputs > 1 && input != nil { // zsh reads them all, and bash the last
			input.is = max(input.is, produced)
		} else if inputs > 1 {
			at.file, at.piped = nil, true
		}
	}
	return at, s
}

// portable reports whether the shells agree on the form of a redirection.
func portable(r *syntax.Redirect, at frame) bool {
	op, word := r.Op.String(), at.source(r.Word)
	switch {
	case r.N != nil && (len(r.N.Value) > 1 || op[0] == '&' || strings.HasPrefix(op, "<<") && r.N.Value != "0"),
		strings.IndexAny(word, "!|") == 0, at.posix && op[0] == '&', numberGlob.MatchString(at.text[r.OpPos.Offset():]):
		return false
	case isDocument(r):
		text := at.after(r.Word) // the parser leaves a continuation at the start out of the document's own source
		if r.Hdoc != nil {
			text = text[:max(0, len(text)-len(at.after(r.Hdoc)))]
		}
		return isQuoted(r, at) || !strings.Contains(text, "\\\n")
	case r.Op == syntax.DplIn || r.Op == syntax.DplOut:
		return word == "-" || len(word) == 1 && isDigits(word) ||
			r.Op == syntax.DplOut && r.N == nil && strings.ContainsAny(r.Word.Lit(), "/.")
	}
	return true
}

// open adds the parts of a redirection from or to a file. It returns the file and the paths that it may have,
// or nil for a pipe or a descriptor. alone says that the statement has no command.
func (l *line) open(r *syntax.Redirect, alone bool, at frame, s state) (file *value, paths []string) {
	_, isPipe := r.Word.Parts[0].(*syntax.ProcSubst)
	copies := (r.Op == syntax.DplIn || r.Op == syntax.DplOut) && (r.Word.Lit() == "-" || isDigits(r.Word.Lit()))
	if copies || isPipe && len(r.Word.Parts) == 1 {
		return nil, nil
	}
	first := len(l.parts)
	for _, way := range l.expansions([]*syntax.Word{r.Word}, at, s) {
		for _, word := range way.words {
			if file = &word; r.Op == syntax.RdrIn || r.Op == syntax.RdrInOut {
				l.addFile(Read, word, at, way.state)
			}
			if r.Op != syntax.RdrIn {
				l.addFile(Edit, word, at, way.state)
			}
		}
	}
	for i := first; i < len(l.parts); i++ {
		if l.parts[i].about.Redirect = r.Op.String(); r.N != nil {
			l.parts[i].about.Redirect = r.N.Value + r.Op.String()
		}
		if l.parts[i].about.Kind == Read {
			paths, l.parts[i].about.alone = append(paths, l.parts[i].Paths...), alone
		}
	}
	return file, paths
}

// openForced adds the parts of zsh's >! FILE, where bash writes to a file whose name is or begins with the !.
func (l *line) openForced(r *syntax.Redirect, at frame, s state) {
	if !strings.Contains(r.Op.String(), ">") || !strings.HasPrefix(at.source(r.Word), "!") {
		return
	}
	at.text = at.text[r.Word.Pos().Offset()+1:]
	for word, err := range syntax.NewParser().WordsSeq(strings.NewReader(at.text)) {
		if err == nil {
			l.open(&syntax.Redirect{Op: r.Op, N: r.N, Word: word}, false, at, s)
		}
		return
	}
}

// addFile adds the part of a file that the shell opens on this machine.
func (l *line) addFile(kind string, file value, at frame, s state) {
	streams := []string{"/dev/null", "/dev/stdin", "/dev/stdout", "/dev/stderr"}
	if file.is == exact && slices.Contains(streams, file.text) || len(s.dirs) == 0 || !l.spend(len(s.dirs)*stepWork) {
		return
	}
	p := Part{about: Details{Kind: kind, Wrapped: at.wrapped, Dirs: s.realDirs(), hints: s.hints}}
	if file.is != exact && !file.scratch || at.wrapped { // xargs and find may fill in an exact one
		p.about.Target = file.text
	}
	for _, dir := range p.about.Dirs {
		p.Paths = append(p.Paths, protect.Resolve(dir, file.path())...)
	}
	p.Paths = slices.Compact(slices.Sorted(slices.Values(p.Paths)))
	p.Opaque = file.is != exact && !file.scratch || s.doubtful() || s.lost && !strings.HasPrefix(file.path(), "/") ||
		strings.HasPrefix(file.text, "/dev/tcp/") || strings.HasPrefix(file.text, "/dev/udp/") // bash connects
	l.parts = append(l.parts, p)
}

// sourceOf returns the names by which a scope knows a redirected file. On another machine, a file has no paths.
func sourceOf(file value, paths []string) (names []string, known bool) {
	switch {
	case file.is != exact, descriptor.MatchString(path.Clean(file.text)), slices.ContainsFunc(paths, descriptor.MatchString):
		return nil, false
	case file.text == "/dev/null": // not cleaned, because .. after a link leads elsewhere
		return nil, true
	case len(paths) == 0:
		return []string{file.text}, true
	}
	return paths, true
}

func isQuoted(r *syntax.Redirect, at frame) bool {
	return r.Op != syntax.WordHdoc && strings.ContainsAny(at.source(r.Word), `'"\`)
}

// document is the text of a here-document.
func (l *line) document(r *syntax.Redirect, at frame, s state) value {
	if r.Hdoc == nil {
		return value{}
	} else if isQuoted(r, at) {
		return value{text: withoutTabs(r.Hdoc.Lit(), r)}
	}
	var w spelling
	if l.spell(&w, r.Hdoc.Parts, escapedInText, at, s); w.variable && r.Op == syntax.DashHdoc { // a value keeps its tabs
		w.doubt()
	}
	return value{text: withoutTabs(w.String(), r), is: w.value().is}
}

func withoutTabs(text string, r *syntax.Redirect) string {
	if r.Op != syntax.DashHdoc {
		return text
	}
	var kept strings.Builder
	for one := range strings.Lines(text) {
		kept.WriteString(strings.TrimLeft(one, "\t"))
	}
	return kept.String()
}
