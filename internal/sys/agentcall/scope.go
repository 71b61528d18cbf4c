package agentcall

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// onlyExactly has the effects for which other arguments may mean a much greater loss, so that a
// command which has one is only like itself.
const onlyExactly = effects.Deploy | effects.Spend | effects.Secrets | effects.Destroy

// Scopes returns some of a call's parts as a standing approval compares them, and the scopes of
// the calls that are like them. Both are nil for a call that only a decision can approve.
func Scopes(c Call, parts []Part) (does, like []toolcall.Scope) {
	if slices.ContainsFunc(parts, func(p Part) bool { return p.about.once }) {
		return nil, nil
	}
	if c.direct { // its own words say all that it runs
		parts = slices.Concat(c.Parts[:1], slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return !p.about.Implied }))
	}
	s := scoper{Call: c, place: places.Of(c.Project)}
	var more []toolcall.Scope
	for _, p := range parts {
		exact, wider, ok := s.scopes(p)
		if !ok || len(exact.Paths) > toolcall.MaxPaths {
			return nil, nil
		}
		for _, scope := range s.relatedTo(p, exact, wider) {
			if more = append(more, scope); scope.Covers(exact) {
				wider = scope // it may be narrower, as `git checkout -b` is
			}
		}
		does, like = withScope(does, exact), withScope(like, wider)
	}
	if len(does) > toolcall.MaxScopes {
		return nil, nil
	}
	for _, scope := range more {
		longer := withScope(like, scope)
		if len(longer) <= toolcall.MaxScopes && len(canon.MustMarshal(longer)) <= toolcall.MaxScopeBytes {
			like = longer
		}
	}
	return does, like
}

func withScope(scopes []toolcall.Scope, s toolcall.Scope) []toolcall.Scope {
	if slices.ContainsFunc(scopes, s.Equal) {
		return scopes
	}
	return append(scopes, s)
}

// scoper makes the scopes of one call.
type scoper struct {
	Call
	place *places.Project
}

// scopes returns what a part does, and what is like it. ok is false if its words do not say what it does.
func (s scoper) scopes(p Part) (exact, wider toolcall.Scope, ok bool) {
	if p.Opaque && !takesScratchFiles(p) {
		return exact, wider, false
	}
	if p.about.Kind == Shell || s.Tool == Shell && p.about.Kind == "" {
		return s.ofCommand(p)
	}
	does := p.about.Command.Does
	exact = toolcall.Scope{Words: p.Words, Named: p.about.Named, Paths: outermost(p.Paths, itself)}
	if p.about.Kind != "" {
		exact.Words = []string{mark(p.about.Kind)}
	}
	switch {
	case p.about.Named: // all its other arguments are free, so they must not be what makes it risky
		ok = does&effects.Risky&^effects.OfTool(s.Tool, nil) == 0
	case does&effects.Secrets != 0:
		exact.Words = append([]string{mark(effects.Secrets.String())}, exact.Words...)
		return exact, exact, true
	case s.Tool == Read && s.reading.names:
		exact.Words, ok = []string{mark(listing)}, true
	default:
		ok = true
	}
	wider = exact
	if wider.Paths = outermost(p.Paths, s.aroundFile); s.Tool == Read {
		wider.Paths = outermost(p.Paths, s.aroundRead)
	}
	return exact, wider, ok
}

// takesScratchFiles reports whether all that is unknown of a command is the names of scratch files, none of which it runs.
// Their content may decide what a risky command does.
func takesScratchFiles(p Part) bool {
	action := p.about.Command.Action
	inAction := func(word string) bool { return slices.Contains(action, word) }
	return p.about.onlyScratch && action != nil && p.about.Command.Does&effects.Risky == 0 &&
		!slices.ContainsFunc(p.about.scratch, inAction)
}

func (s scoper) ofCommand(p Part) (exact, wider toolcall.Scope, ok bool) {
	command := p.about.Command
	class := s.classOf(command)
	if len(p.Words) == 0 || strings.HasPrefix(p.Words[0], "(") || !saysAll(p) || answersRequests(command.Action) {
		return exact, wider, false
	}
	words, shared := slices.Clone(p.Words), s.sharedWords(command)
	if class.Name != "" {
		words, shared = slices.Concat(class.Shared, class.Rest), len(class.Shared)
	} else if shared > 0 {
		words = slices.Concat(words[:1], command.Action[1:], command.Rest)
	}
	if p.about.source != nil && !takesData(command) {
		words, shared = slices.Concat(words, []string{"<"}, p.about.source), 0 // another file could make it do anything else
	}
	if s.direct {
		words[0] = cmp.Or(p.about.Program, words[0])
	}
	files := p.about.Files
	if command.Does&effects.Risky == 0 {
		files = s.withoutScratch(files, p.about.Dirs)
	}
	marks := s.marks(p, class.Name)
	exact = toolcall.Scope{Words: slices.Concat(marks, words), Paths: outermost(files, itself)}
	wider = toolcall.Scope{Words: exact.Words, Paths: outermost(files, s.aroundArgument)}
	switch {
	case s.onlyReads(p):
		wider = toolcall.Scope{Words: marks, Prefix: true, Paths: outermost(files, s.aroundRead)}
	case shared > 0:
		wider.Words, wider.Prefix = exact.Words[:len(marks)+shared], true
	}
	return exact, wider, true
}

// answersRequests reports whether an action is deliberd's approve or reject. Neither gets a scope, because a
// standing approval of `deliberd approve`, which only lists, would let an agent approve its own calls.
func answersRequests(action []string) bool {
	n := len(action)
	if n < 2 || !slices.Contains([]string{"approve", "reject"}, action[n-1]) {
		return false
	}
	return IsDeliberd(action[n-2])
}

// classOf is the class that a command's offer covers in place of its action. It is empty for most commands.
func (s scoper) classOf(command effects.Description) effects.Class {
	switch n := len(command.Action); {
	case s.direct, command.Does != 0, command.Unusual:
	case command.Class != nil:
		return *command.Class
	case isOtherCheck(command.Action):
		return effects.Class{Name: checking, Shared: command.Action[:n-1], Rest: slices.Concat(command.Action[n-1:], command.Rest)}
	}
	return effects.Class{}
}

// sharedWords is the number of words, of its action and then the rest, that similar commands share with a command.
// It is 0 if the command is only like itself.
func (s scoper) sharedWords(command effects.Description) int {
	switch n := len(command.Action); {
	case n == 0, command.Does&onlyExactly != 0, command.Unusual, s.direct && !command.Known:
		return 0
	case command.Usual&effects.Risky&^command.Does != 0:
		return 0 // it is a trial, such as a dry run
	case n == 1 && effects.Describe(effects.Command{Words: []string{command.Action[0], "file"}}).Does&effects.Destroy != 0:
		return 0 // it is harmless only for these files
	case command.Does&effects.Risky&^command.Usual == 0:
		return n
	case command.Known && len(command.Rest) > 0 && strings.Contains(command.Rest[0], "/") && command.Rest[0][0] != '-':
		return n + 1 // it may write to this one endpoint
	}
	return 0
}

// marks are the words before a command's own. Each risky effect has one, so that the scope of a command
// without that effect never covers it.
func (s scoper) marks(p Part, class string) (marks []string) {
	command := p.about.Command
	if s.unsandboxed {
		marks = append(marks, mark("unsandboxed"))
	}
	risky := command.Does & effects.Risky
	if slices.Equal(command.Action, []string{"git", "push"}) { // standing approvals have these words without a mark
		risky &^= effects.Publish
	}
	for _, name := range risky.Names() {
		marks = append(marks, mark(name))
	}
	if s.onlyReads(p) {
		if marks = append(marks, mark(Read)); showsNoContent(p) {
			marks = append(marks, mark(listing))
		}
		return marks
	}
	if command.Unusual {
		marks = append(marks, mark("unusual"))
	}
	if class != "" {
		marks = append(marks, mark(class))
	} else if command.Action == nil && beginsWithAction(p.Words) { // as `go test -exec sh` does
		marks = append(marks, mark("code"))
	}
	return append(marks, p.about.Environment...)
}

// listing marks a part that reads only the names of files.
const listing = "names"

// showsNoContent is also true for a filter, as in `ls | head`.
func showsNoContent(p Part) bool {
	command := p.about.Command
	return onlyNames(p.Words, command) || len(command.Files) == 0 && !isGit(p.Words)
}

// maxAction is the number of words of the longest action, with the programs that run it.
const maxAction = 8

func beginsWithAction(words []string) bool {
	for n := 1; n < min(len(words), maxAction+1); n++ {
		if effects.Describe(effects.Command{Words: words[:n]}).Action != nil {
			return true
		}
	}
	return false
}

func (s scoper) onlyReads(p Part) bool {
	return p.about.Command.Does == effects.Read && len(p.about.Environment) == 0 && !s.direct
}

// relatedTo returns the scopes that are offered besides a part's own.
func (s scoper) relatedTo(p Part, exact, wider toolcall.Scope) (scopes []toolcall.Scope) {
	command := p.about.Command
	if s.Tool == Read && len(wider.Words) == 0 { // who may read files may list them
		return []toolcall.Scope{{Words: []string{mark(listing)}, Paths: wider.Paths}}
	}
	if !wider.Prefix || command.Does != 0 || s.direct {
		return nil
	}
	offer := func(class string, words []string) {
		words = slices.Concat(s.marks(p, class), words)
		scopes = append(scopes, toolcall.Scope{Words: words, Prefix: true, Paths: wider.Paths})
	}
	words := exact.Words[len(s.marks(p, s.classOf(command).Name)):]
	actions, runners := related(words, len(command.Action))
	for _, action := range actions {
		offer("", action)
	}
	for _, runner := range runners {
		offer(checking, runner)
	}
	return scopes
}

// saysAll reports whether a command's words, with the name of a redirected file, say what it does.
func saysAll(p Part) bool {
	return !p.about.Piped && p.about.Input == "" && !p.about.unknownInput || takesData(p.about.Command)
}

// takesData reports whether a command's input is known to be only data.
func takesData(command effects.Description) bool {
	if command.Does == effects.Read || command.Class != nil {
		return true
	}
	return command.Known && command.Action != nil && !command.Statements &&
		command.Does&effects.Risky&^command.Usual == 0 && command.Does&onlyExactly == 0
}

// mark is a first word that says what kind of part follows. No command that gets a scope begins like it.
func mark(kind string) string { return "(" + kind + ")" }

// withoutScratch leaves out scratch files, whose names differ in every call.
func (s scoper) withoutScratch(files, dirs []string) []string {
	return slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		return !s.direct && !slices.Contains(dirs, file) && (places.IsDevice(file) || s.place.TempDirs(file) != nil)
	})
}

func itself(path string) string { return path }

// aroundArgument is what a scope allows in place of a command's path: the project or worktree that has it.
func (s scoper) aroundArgument(path string) string {
	if protect.Inside(path, s.Project) {
		return s.Project
	}
	return cmp.Or(s.place.Worktree(path), path)
}

// aroundRead is what a scope allows in place of a path that is only read. Beside the project, in a
// directory of projects within the home directory, that is the other project.
func (s scoper) aroundRead(path string) string {
	if s.Tool == Shell && protect.Inside(path, s.Project) {
		return s.Project
	}
	projects := filepath.Dir(s.Project)
	beside := protect.Inside(path, projects) && path != projects && !protect.Inside(path, s.Project)
	if s.Project != "" && beside && protect.Inside(projects, home()) && projects != home() {
		name, _, _ := strings.Cut(path[len(projects)+1:], string(filepath.Separator))
		return filepath.Join(projects, name)
	}
	return s.aroundFile(path)
}

// aroundFile is what a scope allows in place of a file: its directory, unless that contains the
// home directory or the project.
func (s scoper) aroundFile(path string) string {
	dir := filepath.Dir(path)
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return path
	}
	if protect.Inside(home(), dir) || dir != s.Project && protect.Inside(s.Project, dir) {
		return path
	}
	return dir
}

// outermost maps paths, and keeps those that are not inside another, with slashes.
func outermost(paths []string, to func(string) string) (kept []string) {
	mapped := make([]string, len(paths))
	for i, path := range paths {
		mapped[i] = filepath.ToSlash(to(path))
	}
	slices.Sort(mapped)
	for _, path := range mapped {
		if !(toolcall.Scope{Paths: kept}).Covers(toolcall.Scope{Paths: []string{path}}) {
			kept = append(kept, path)
		}
	}
	return kept
}
