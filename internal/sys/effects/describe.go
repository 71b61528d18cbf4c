package effects

import (
	"path"
	"slices"
	"strings"
)

// program is an entry of the list.
type program struct {
	names   string
	options string // a syntax; it needs only the options that take values, or that come before subcommands
	depth   int    // the number of subcommands that say what it does; noAction if none does
	groups  string // the subcommands that have a further one
	code    string // the options whose values are code, or a program to run
	trial   string // the options that make it change nothing, besides --dry-run and --help after a subcommand
	runs    string // the subcommands that a further command follows, as forms with commas between them
	unusual string // the forms that are [Description.Unusual], with commas between them
	forms   []form
	refine  func(*call) // says what forms cannot
}

const (
	noAction = -1
	maxDepth = 4
)

// form gives effects to the commands that have all its words. A word has alternatives between bars. One that
// begins with a dash is an option, and the others are the first operands, where ... skips any number of them.
// A word after ! must be absent.
type form struct {
	words string
	does  Set
}

// call is a command while it is described.
type call struct {
	Command
	Description
	arguments
	name  string   // of the program, without its directory
	args  []string // the words after it
	level int      // the number of commands around it
	plain bool     // it is an action without arguments, which shows what is usual
	// scripted says that a project's script has the effects, and may ignore --dry-run.
	scripted bool
}

// Describe looks a command up. Read holds for the words as they are given, so it says nothing about a
// word that is only known when the command runs.
func Describe(c Command) Description {
	if len(c.Words) == 0 {
		return Description{}
	}
	d := describe(call{Command: c})
	if d.Action == nil {
		d.Rest = c.Words[1:]
	} else {
		d.Usual = describe(call{Command: Command{Words: d.Action}, plain: true}).Does &^ Shared
	}
	return d
}

func describe(c call) Description {
	c.name, c.args = programName(c.Words[0]), c.Words[1:]
	if r := readerNamed(c.name); r != nil {
		c.describeReader(r)
	} else if p := programNamed(c.name); p != nil {
		c.apply(p, "* "+p.options)
	} else {
		c.describeUnknown()
	}
	if c.asksVersion() {
		c.Does, c.Files, c.Search = Read, nil, nil
	}
	if c.Does&Risky != 0 || !installed(c.Words[0]) {
		c.Does &^= Read
	}
	noFile := func(name string) bool { return name == "" || name == "-" }
	c.Copy = c.copy()
	c.Written = slices.DeleteFunc(slices.Clone(c.written()), noFile)
	c.Files = slices.DeleteFunc(slices.Clone(c.Files), noFile)
	return c.Description
}

// programName is the name under which the list has a program.
func programName(word string) string {
	name := strings.TrimSuffix(strings.ToLower(path.Base(word)), ".exe")
	name, _, _ = strings.Cut(name, "@") // as in wrangler@latest
	if bare := strings.TrimRight(name, "0123456789."); among(bare, "python pip pypy ruby perl php lua") {
		return bare
	}
	return name
}

const systemDirectories = "/bin/ /usr/bin/ /sbin/ /usr/sbin/ /usr/local/bin/ /opt/homebrew/bin/ /usr/local/go/bin/"

// installed reports whether a word names the program that the list means, and not a file with a similar name.
func installed(word string) bool {
	dir, name := path.Split(word)
	return (dir == "" || among(dir, systemDirectories)) && name == strings.ToLower(name) &&
		!strings.Contains(name, "@") && !strings.HasSuffix(name, ".exe")
}

// The programs that print their version without loading a project's code.
const versioned = `git gh glab node npm bun deno python pip uv ruby gem perl php java javac rustc cargo rustup gcc g++ cc
	clang cmake make ninja docker podman terraform tofu aws curl wget jq rg fd grep sed awk bash zsh tsc ruff mypy black
	golangci-lint shellcheck psql sqlite3 dotnet swift just tar`

func (c *call) asksVersion() bool {
	return len(c.args) == 1 && (c.args[0] == "--version" && among(c.name, versioned) ||
		among(c.name+c.args[0], "node-v npm-v ruby-v python-V cargo-V java-version"))
}

// programs is set in init, because its entries lead back to it when a command runs another.
var programs [][]program

func init() {
	programs = [][]program{gitPrograms, forges, packages, runners, containers, clouds, databases, network, fileTools,
		credentials}
}

func programNamed(name string) *program {
	for _, list := range programs {
		for i := range list {
			if among(name, list[i].names) {
				return &list[i]
			}
		}
	}
	return nil
}

// apply describes the command by an entry of the list.
func (c *call) apply(p *program, options string) {
	c.Known = true
	c.arguments = parse(options, c.args)
	c.Files = slices.Concat(c.files, c.operands)
	depth := p.depth
	for 0 < depth && depth < maxDepth && among(wordAt(c.operands, depth-1), p.groups) {
		depth++
	}
	c.act(depth)
	for _, f := range p.forms {
		if c.fits(f.words) {
			c.Does |= f.does
		}
	}
	for words := range strings.SplitSeq(p.unusual, ", ") {
		c.Unusual = c.Unusual || words != "" && c.fits(words)
	}
	if p.refine != nil {
		p.refine(c)
	}
	if c.isTrial(p) {
		c.Does &^= Risky
	}
	for words := range strings.SplitSeq(p.runs, ", ") {
		if words != "" && c.fits(words) {
			c.runsCommand(len(strings.Fields(words)))
		}
	}
	if c.has(p.code) {
		c.Action = nil
	}
	if c.refused || c.has(p.code) {
		c.Does &^= Read
	}
}

// act makes the program and its first n operands the action. There is none if operands are missing, or if
// one may be the value of an option.
func (c *call) act(n int) {
	c.Action, c.Rest = nil, nil
	if n < 0 || n > len(c.sure) || !slices.Equal(c.sure[:n], c.operands[:n]) {
		return
	}
	c.Action = append([]string{c.spelling()}, c.operands[:n]...)
	for i, word := range c.args {
		if !slices.Contains(c.at[:min(n, len(c.at))], i) {
			c.Rest = append(c.Rest, word)
		}
	}
}

// spelling is the first word of an action.
func (c *call) spelling() string {
	if installed(c.Words[0]) {
		return path.Base(c.Words[0])
	}
	return c.Words[0]
}

// fits reports whether the command has the words of a form.
func (c *call) fits(words string) bool {
	var operands []string
	for word := range strings.FieldsSeq(words) {
		names, absent := strings.CutPrefix(word, "!")
		if names[0] != '-' {
			operands = append(operands, word)
		} else if c.has(names) == absent {
			return false
		}
	}
	// Without the doubtful operands, a form that needs one to be absent would fit too easily.
	negative := slices.ContainsFunc(operands, func(word string) bool { return word[0] == '!' })
	return begins(c.operands, operands) || !negative && begins(c.sure, operands)
}

func begins(operands, words []string) bool {
	for i, word := range words {
		if word == "..." {
			for skip := i; skip < min(len(operands), i+maxSkipped); skip++ {
				if begins(operands[skip:], words[i+1:]) {
					return true
				}
			}
			return false
		}
		names, absent := strings.CutPrefix(word, "!")
		if (i < len(operands) && among(operands[i], names)) == absent {
			return false
		}
	}
	return true
}

// maxSkipped bounds the operands that ... stands for.
const maxSkipped = 6

// isTrial reports whether the command only says what it would do.
func (c *call) isTrial(p *program) bool {
	names := p.trial
	if p.depth > 0 {
		names += " --help --dry-run --dryrun"
	}
	trial := len(c.args) == 1 && among(c.args[0], "--help --version") && p.depth != noAction
	for _, o := range c.options {
		if among(o.name, names) {
			trial = !among(o.value, "false none 0")
		} else if o.name == "--no-dry-run" {
			trial = false
		}
	}
	return trial && !c.scripted
}

// disposable reports whether nothing is lost with the named files.
func (c *call) disposable(names ...string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return c.Disposable == nil || !c.Disposable(name) })
}

func (c *call) exists(name string) bool { return c.Exists != nil && c.Exists(name) }
