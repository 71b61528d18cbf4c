package agentcall

import (
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// The kinds of tool, as a policy names them.
const (
	Shell = "shell"
	Read  = "read"
	Edit  = "edit"
	Fetch = "fetch"
	MCP   = "mcp:"   // then SERVER:TOOL
	Agent = "agent:" // then the agent's own name for any other tool
)

// Call is a call that its requester carries out itself.
type Call struct {
	Tool      string
	Arguments map[string]any // as approvers see them
	Parts     []Part         // at least one
	Project   string         // without links; empty if there is none
	Run       string         // of the agent; may be empty

	agent       string
	unsandboxed bool
	direct      bool
	unfamiliar  bool
	recorded    bool
	transcript  string
	alias       string
	dir         string // against which the names of its files are resolved
	line        *Call  // see [Line]
	reading     reading
	examiner    Examiner // only during [Examined]
	readAgain   func() Call
}

// Current divides a call again, because its globs and links may lead to other files by now.
func Current(c Call) Call {
	if c.readAgain != nil {
		now := c.readAgain()
		c.Parts, c.line = now.Parts, now.line
	}
	return c
}

// Caller names the program that makes a call, such as claude-code or exec.
func Caller(c Call) string { return c.agent }

// Transcript names the file in which the agent records the call's run, if it has one.
func Transcript(c Call) string { return c.transcript }

// Unsandboxed reports whether a call asks to run outside the agent's sandbox.
func Unsandboxed(c Call) bool { return c.unsandboxed }

// Direct reports whether a call comes from deliberd exec, so that no agent's own checks follow.
func Direct(c Call) bool { return c.direct }

// Recorded reports whether a call is from a transcript, so that today's repository says nothing about it.
func Recorded(c Call) bool { return c.recorded }

// SetRecorded makes a call [Recorded].
func SetRecorded(c *Call) { c.recorded = true }

// Part is one thing that a call does.
type Part struct {
	Words []string
	Paths []string // absolute and without links
	// Opaque marks a part whose words and paths are not all that it does.
	Opaque bool

	about Details // not exported, because package policy makes this type public
}

// Details is what is known about a part besides its words and paths.
type Details struct {
	// Kind is [Read] or [Edit] for a file that a shell line redirects. It is empty for any other part.
	Kind string
	// Redirect is the operator of such a part, such as 2>>. Content is what it writes, if the line says that exactly.
	Redirect, Content string
	// Target is the file of such a part as the line spells it, if that may not be its name. See [Patterns].
	Target string
	// Literal marks a command whose words and directories are known, even if it is opaque for another reason.
	Literal bool
	// Extended marks the parts of a line that has more than literal words joined by ; && || and |.
	Extended bool
	// Wrapper marks a command that does nothing but run the wrapped parts after it, as timeout does.
	Wrapper bool
	// Wrapped marks a part that another command runs, as after timeout, sudo, xargs or sh -c.
	Wrapped bool
	// Implied marks a part of the kind [Edit] with the files that a command is known to change. Writer is that command's index.
	Implied bool
	Writer  int
	// Unknown has the indexes of the words that are only known when the line runs. The part is then opaque.
	Unknown []int
	// Environment has the assignments NAME=VALUE that apply to the command and may change what it runs.
	Environment []string
	Dirs        []string // where it may run; absolute and without links
	Input       string   // its here-document
	Piped       bool     // it reads another command's output, which may decide what it does
	Inputs      []string // the files that may be its standard input, through a redirection or straight from cat
	Embedded    bool     // its Inputs are substituted into a here-document, where they may be values such as passwords
	Printed     []string // the files that cat or < may print into its pipe, here-document or arguments
	Program     string   // the file that its first word runs, if that is known; absolute and without links
	Named       bool     // its words are the names of arguments

	// Command describes a command, and has only Does for any other part. Its Files are as written.
	Command effects.Description
	// Files has those of the part's paths that it may really open, and its directories.
	Files []string
	// Inner has the commands in the texts that the part runs, if one of them may move a shared ref. ShellScript says
	// that they are all those of a shell script, in order.
	Inner       []Part
	ShellScript bool

	shared effects.Set    // kept out of Command.Does, because only a policy with `git` knows this effect
	once   bool           // its words hide what it does, so only a decision can approve it
	alone  bool           // it redirects a file without a command, which prints the file in $(< FILE)
	reads  bool           // it changes nothing, even if what it reads is secret
	search *places.Search // of the directories whose files it prints

	source       []string // the names of the file on its standard input
	unknownInput bool     // that file is only known when the line runs

	text    string   // that the parser has given up on; the part's words are only its fields
	script  string   // what the line has written to the file that the part runs
	scratch []string // its words that are names from mktemp
	hints   hints    // of the variables in its words
	runs    bool     // the parts after it are commands that it runs
	// onlyScratch says that the part is opaque only for such names, each of which is one argument and no option.
	onlyScratch bool
}

// About returns the details of a part.
func About(p Part) Details { return p.about }

// Does returns a part's effects, including [effects.Shared].
func Does(p Part) effects.Set { return p.about.Command.Does | p.about.shared }

// SetDoes replaces what [Does] returns.
func SetDoes(p *Part, does effects.Set) {
	p.about.Command.Does, p.about.shared = does&^effects.Shared, does&effects.Shared
}

// ProjectAt is a directory as [Call.Project]. The home directory, or one above it, is no project.
func ProjectAt(dir string) string {
	if dir = protect.Resolve("", dir)[0]; protect.Inside(home(), dir) || dir == filepath.Dir(dir) {
		return ""
	}
	return dir
}

func home() string { return protect.Resolve("", protect.Home("~"))[0] }

// OfArguments is the part of a call whose tool is not known. Its paths are the arguments that are
// absolute paths or lists of them, and its words are their names.
func OfArguments(arguments []byte) (p Part) {
	p.about.Named = true
	var fields map[string]any
	_ = json.Unmarshal(arguments, &fields) // anything but an object has none
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		texts := textsOf(fields[name])
		if len(texts) == 0 || slices.ContainsFunc(texts, func(t string) bool { return !filepath.IsAbs(t) || strings.ContainsAny(t, "\n*") }) {
			continue
		}
		p.Words = append(p.Words, name)
		for _, text := range texts {
			p.Paths = append(p.Paths, protect.Resolve("", text)...)
		}
	}
	return p
}

// textsOf reads a string or a list of strings. Any other item of a list is empty.
func textsOf(value any) (texts []string) {
	if text, ok := value.(string); ok {
		return []string{text}
	}
	items, _ := value.([]any)
	for _, item := range items {
		text, _ := item.(string)
		texts = append(texts, text)
	}
	return texts
}
