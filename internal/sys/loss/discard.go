package loss

// Git's own commands discard work too. Git is asked which files their pathspecs reach. None of the call's options is
// passed on as it is, and a command with an option that is not known here keeps the effects of its words.

import (
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/git"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// discard is one command of git that may discard work.
type discard struct {
	examiner
	dir   string
	git   *git.Repository
	flags *pflag.FlagSet
}

func (e examiner) ofGit(dir string, p agentcall.Part) survey {
	words := p.Words[1:]
	// A command has an action only if its other options and settings are harmless.
	action := agentcall.About(p).Command.Action
	for ; action != nil && len(words) > 2 && among(words[0], "-C -c -P --no-pager"); words = words[1:] {
		if words[0] == "-C" {
			dir = protect.Resolve(dir, words[1])[0]
		}
		if among(words[0], "-C -c") {
			words = words[1:]
		}
	}
	if len(words) == 0 {
		return survey{}
	}
	e.programs = e.programs || among(words[0], "clone init")
	destroys := agentcall.Does(p)&effects.Destroy != 0 || words[0] == "clean" // its words go by the files' names
	if !destroys || !among(words[0], "reset checkout switch restore rm clean worktree") {
		e.unsettled = e.unsettled || !among(words[0], "add commit fetch pull push branch tag checkout switch")
		e.headMoves = e.headMoves || words[0] != "fetch"
		e.adds = e.adds || words[0] == "add"
		return survey{}
	}
	d := discard{examiner: e, dir: dir, flags: discardFlags()}
	if e.stock.place.RootOf(dir) == "" || d.flags.Parse(words[1:]) != nil {
		return survey{}
	}
	var err error
	if d.git, err = git.Open(e.ctx, dir); err != nil {
		return survey{}
	}
	found := d.survey(words[0])
	found.complete = found.complete && d.git.Config("submodule.recurse") == nil
	return found
}

func discardFlags() *pflag.FlagSet {
	flags := pflag.NewFlagSet("git", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	for option := range strings.FieldsSeq(`hard ours theirs discard-changes quiet,q force,f worktree,W staged,S
		r,r d,d x,x X,X`) {
		name, letter, _ := strings.Cut(option, ",")
		flags.CountP(name, letter, "")
	}
	flags.StringP("source", "s", "", "")
	flags.StringArrayP("exclude", "e", nil, "")
	return flags
}

func (d discard) survey(command string) survey {
	const everything = ":/"
	args := d.flags.Args()
	switch command {
	case "clean":
		return d.cleaned(args)
	case "worktree":
		if len(args) != 2 || !exists(filepath.Join(entryAt(d.dir, args[1]), ".git")) {
			return survey{}
		}
		return d.stock.survey(d.ctx, target{paths: protect.Resolve(d.dir, args[1])[:1], index: true})
	case "restore":
		source, _ := d.flags.GetString("source") // it is declared
		return d.restored(source, args, d.flags.Changed("staged"))
	case "rm":
		return d.restored("", args, true)
	}
	source := ""
	if len(args) > 0 && d.flags.ArgsLenAtDash() != 0 && d.isCommit(args[0]) {
		source, args = args[0], args[1:]
	}
	switch {
	case len(args) == 0:
		found := d.restored(source, []string{everything}, true)
		if command == "reset" && source != "" { // it may also take commits off the branch
			_, err := d.git.Run(d.ctx, "merge-base", "--is-ancestor", "--end-of-options", "HEAD", source)
			found.complete = found.complete && err == nil && !d.headMoves
		}
		return found
	case command == "checkout":
		return d.restored(source, args, source != "")
	}
	return survey{}
}

func (d discard) isCommit(word string) bool {
	_, err := d.git.Run(d.ctx, "rev-parse", "--quiet", "--verify", "--end-of-options", word+"^{commit}")
	return err == nil
}

// restored is what is lost when the files of the index, and those of a source, are written anew.
func (d discard) restored(source string, pathspecs []string, index bool) survey {
	options := []string{"-z", "--error-unmatch"}
	if source == "" && index {
		source = "HEAD"
	}
	if d.adds && index {
		options = append(options, "--cached", "--others", "--exclude-standard")
	}
	if source != "" {
		options = append(options, "--with-tree="+source)
	}
	out, err := d.git.Run(d.ctx, "ls-files", slices.Concat(options, []string{"--"}, pathspecs)...)
	if err != nil {
		return survey{}
	}
	t, submodules := target{index: index}, false
	for _, name := range git.Fields(out) {
		if file := filepath.Join(d.dir, name); d.stock.place.RootOf(file) != file {
			t.paths = append(t.paths, file)
		} else {
			submodules = true
		}
	}
	found := d.stock.survey(d.ctx, t)
	found.complete = found.complete && !submodules && !d.adds
	return found
}

// cleaned is what is lost with the files that a dry run of git clean names.
func (d discard) cleaned(pathspecs []string) survey {
	var options []string
	for _, name := range []string{"force", "d", "x", "X"} {
		n, _ := d.flags.GetCount(name) // it is declared
		options = append(options, slices.Repeat([]string{"-" + name[:1]}, max(0, min(n, 2)))...)
	}
	excluded, _ := d.flags.GetStringArray("exclude")
	for _, pattern := range excluded {
		options = append(options, "--exclude="+pattern)
	}
	out, err := d.git.Run(d.ctx, "clean", slices.Concat(options, []string{"--"}, pathspecs)...)
	if err != nil {
		return survey{}
	}
	var t target
	for line := range strings.SplitSeq(out, "\n") {
		name, removes := strings.CutPrefix(line, "Would remove ")
		if removes && strings.HasPrefix(name, `"`) {
			if name, err = strconv.Unquote(name); err != nil {
				return survey{}
			}
		}
		if removes {
			t.paths = append(t.paths, filepath.Join(d.dir, name))
		}
	}
	return d.stock.survey(d.ctx, t)
}
