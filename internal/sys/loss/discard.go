package loss

// Git's own commands discard work too. Git is asked which files their pathspecs reach. None of the call's options is
// passed on as it is, and a command with an option that is not known here keeps the effects of its words.

import (
	"context"
	"io"
	"os"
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

const everything = ":/" // as a pathspec

// discard is one command of git that may discard work.
type discard struct {
	examiner
	dir   string
	git   *git.Repository
	flags *pflag.FlagSet
	root  string
	// committed says that the files which git watches will have been committed.
	committed bool
	earlier   []agentcall.Part
}

// subcommand returns where git runs, and its words from the subcommand on.
func subcommand(dir string, p agentcall.Part) (string, []string) {
	if len(p.Words) == 0 || filepath.Base(p.Words[0]) != "git" {
		return dir, nil
	}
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
	return dir, words
}

func (e examiner) ofGit(dir string, parts []agentcall.Part) (found survey) {
	p := parts[len(parts)-1]
	dir, words := subcommand(dir, p)
	if len(words) == 0 {
		return survey{}
	}
	command, args := words[0], words[1:]
	d := discard{
		examiner: e, dir: dir, flags: discardFlags(), committed: e.followsCommit(dir, parts), earlier: parts[:len(parts)-1],
	}
	// The words of clean go by the files' names, and a worktree's ignored files go without force.
	destroys := agentcall.Does(p)&effects.Destroy != 0 || command == "clean" ||
		command == "worktree" && slices.Index(args, "remove") == 0
	if destroys {
		d.noteDropped(command, args, p.Opaque)
	}
	switch {
	case destroys && among(command, "reset checkout switch restore rm clean worktree"):
		if d.flags.Parse(args) == nil && d.open() {
			found = d.survey(command)
			found.complete = found.complete && d.git.Config("submodule.recurse") == nil
		}
		e.unsettled = e.unsettled || !found.complete && writesIndex(p)
		return found
	case destroys && command == "branch":
		found.complete = !e.refsMove && d.flags.Parse(args) == nil && d.open() && d.deletesSpareBranches()
	case among(command, "rebase merge cherry-pick revert am") && len(args) == 1 && among(args[0], "--abort --skip"):
		found.lost = d.abandoned(command).lost
	case among(command, "switch checkout merge rebase pull cherry-pick"):
		found.lost = d.overwritten(command, args).lost
	case command == "stash":
		found.lost = d.ofStash(args, p.Opaque).lost
	case among(command, "add stage"):
		e.adds = true
		e.staging = append(e.staging, func(ctx context.Context) []string { return e.stock.unstaged(ctx, dir, args) })
	}
	e.programs = e.programs || among(command, "clone init")
	e.unsettled = e.unsettled || !among(command, "add commit fetch pull push branch tag checkout switch")
	e.headMoves = e.headMoves || command != "fetch"
	e.refsMove = e.refsMove || !among(command, "add checkout switch")
	return found
}

// open reports whether git can be asked.
func (d *discard) open() bool {
	if os.Getenv("GIT_DIR")+os.Getenv("GIT_WORK_TREE")+os.Getenv("GIT_INDEX_FILE") != "" {
		return false // the command inherits them, and our questions do not
	}
	if d.root = d.stock.place.RootOf(d.dir); d.root == "" {
		return false
	}
	var err error
	d.git, err = git.Open(d.ctx, d.dir)
	return err == nil
}

// followsCommit reports whether the last part runs only if the one before it has committed all tracked files.
func (e examiner) followsCommit(dir string, parts []agentcall.Part) bool {
	line, _ := e.call.Arguments["command"].(string)
	if len(parts) < 2 || !strings.Contains(line, "&&") || strings.ContainsAny(line, ";|\n") {
		return false
	}
	before := parts[len(parts)-2]
	about := agentcall.About(before)
	if about.Extended || about.Wrapped || len(about.Environment) > 0 || len(about.Dirs) != 1 {
		return false
	}
	flags := commitFlags()
	at, words := subcommand(about.Dirs[0], before)
	return at == dir && slices.Index(words, "commit") == 0 && flags.Parse(words[1:]) == nil && flags.Changed("all")
}

// ofReversal is what is lost when git diff is piped into a command that undoes it. A patch in a file keeps the work.
func (e examiner) ofReversal(dir string, parts []agentcall.Part) survey {
	e.unsettled = true
	n := len(parts) - 1
	options := parts[n].Words
	for n > 0 && (agentcall.About(parts[n]).Piped || agentcall.About(parts[n]).Kind != "") {
		n--
	}
	dir, words := subcommand(dir, parts[n])
	d := discard{examiner: e, dir: dir}
	spares := func(option string) bool { return among(option, "--check --cached --dry-run") }
	if slices.Index(words, "diff") != 0 || slices.ContainsFunc(options, spares) || !d.open() {
		return survey{}
	}
	pathspecs := slices.DeleteFunc(operands(words[1:]), func(word string) bool {
		return !exists(entryAt(dir, word)) && d.isCommit(word)
	})
	if len(pathspecs) == 0 {
		pathspecs = []string{everything}
	}
	return survey{lost: d.restored("", pathspecs, slices.Contains(options, "--index")).lost}
}

// operands also has the values of options.
func operands(args []string) []string {
	return slices.DeleteFunc(slices.Clone(args), func(word string) bool { return word != "-" && strings.HasPrefix(word, "-") })
}

// switches declares options without a value, each as NAME or NAME,LETTER.
func switches(options string) *pflag.FlagSet {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	for option := range strings.FieldsSeq(options) {
		name, letter, _ := strings.Cut(option, ",")
		flags.CountP(name, letter, "")
	}
	return flags
}

func commitFlags() *pflag.FlagSet {
	flags := switches("all,a quiet,q no-verify,n signoff,s amend no-edit")
	flags.StringP("message", "m", "", "")
	return flags
}

func discardFlags() *pflag.FlagSet {
	flags := switches("hard ours theirs discard-changes quiet,q force,f worktree,W staged,S r,r d,d D,D delete x,x X,X")
	flags.StringP("b", "b", "", "") // checkout's new branch
	flags.StringP("create", "c", "", "")
	flags.StringP("source", "s", "", "")
	flags.StringArrayP("exclude", "e", nil, "")
	return flags
}

func (d discard) survey(command string) survey {
	args := d.flags.Args()
	switch command {
	case "clean":
		return d.cleaned(args)
	case "worktree":
		if len(args) != 2 {
			return survey{}
		}
		return d.removedWorktree(args[1])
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
		if command == "reset" && source != "" && source != "HEAD" { // it may also take commits off the branch
			_, err := d.git.Run(d.ctx, "merge-base", "--is-ancestor", "--end-of-options", "HEAD", source)
			found.complete = found.complete && err == nil && !d.headMoves
		}
		return found
	case command == "checkout":
		return d.restored(source, args, source != "")
	}
	return survey{}
}

// removedWorktree takes the end of a worktree's path for its name, as git does.
func (d discard) removedWorktree(name string) survey {
	out, err := d.git.Run(d.ctx, "worktree", "list", "--porcelain")
	t := target{index: true}
	for line := range strings.SplitSeq(out, "\n") {
		dir, ok := strings.CutPrefix(line, "worktree ")
		if ok && (strings.HasSuffix(dir, "/"+name) || protect.Same(dir, protect.Resolve(d.dir, name)[0])) {
			t.paths = append(t.paths, protect.Resolve("", dir)[0])
		}
	}
	if err != nil || t.paths == nil {
		return survey{}
	}
	return d.stock.survey(d.ctx, t)
}

func (d discard) isCommit(word string) bool {
	_, err := d.git.Run(d.ctx, "rev-parse", "--quiet", "--verify", "--end-of-options", word+"^{commit}")
	return err == nil
}

// restored is what is lost when the files of the index, and those of a source, are written anew.
func (d discard) restored(source string, pathspecs []string, index bool) survey {
	options := []string{"-z"}
	if !d.unsettled { // otherwise a name may match by then
		options = append(options, "--error-unmatch")
	}
	if source == "" && (index || d.unsettled && d.stock.indexChanges) {
		source = "HEAD"
	}
	if d.adds {
		options = append(options, "--cached", "--others", "--exclude-standard")
	}
	if source != "" {
		options = append(options, "--with-tree="+source)
	}
	out, err := d.git.Run(d.ctx, "ls-files", slices.Concat(options, []string{"--"}, pathspecs)...)
	if err != nil {
		return survey{}
	}
	t, submodules := target{paths: d.arrivals(), index: index, fromIndex: !index && source == ""}, false
	if d.committed && (source == "" || source == "HEAD") {
		t.only = func(file string) bool { return !d.stock.tree(d.ctx, d.root).index[nameIn(d.root, file)].watched }
	}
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

// arrivals lists the files to which earlier parts move work. Git cannot say yet whether a command reaches them.
func (d discard) arrivals() (files []string) {
	for file, work := range d.stock.moved {
		for _, to := range work.to {
			known := file == to && exists(file) // a stash changes a file about which git can be asked
			if !known && d.stock.place.RootOf(to) == d.root {
				files = append(files, to)
			}
		}
	}
	return files
}

// cleaned is what is lost with the files that a dry run of git clean names.
func (d discard) cleaned(pathspecs []string) survey {
	var options []string
	for _, name := range []string{"force", "d", "x", "X"} {
		n, _ := d.flags.GetCount(name) // it is declared
		options = append(options, slices.Repeat([]string{"-" + name[:1]}, max(0, min(n, 2)))...)
	}
	if d.adds { // git enters a directory once it tracks a file there
		options = append(options, "-d")
	}
	excluded, _ := d.flags.GetStringArray("exclude")
	if slices.ContainsFunc(d.earlier, d.changesIgnored) { // today's rules then spare nothing
		if slices.Contains(options, "-X") { // with it, the excluded files are deleted too
			excluded = nil
		}
		options = append(slices.DeleteFunc(options, func(option string) bool { return option == "-X" }), "-x")
	}
	for _, pattern := range excluded {
		options = append(options, "--exclude="+pattern)
	}
	out, err := d.git.Run(d.ctx, "clean", slices.Concat(options, []string{"--"}, pathspecs)...)
	if err != nil {
		return survey{}
	}
	t := target{paths: d.arrivals()}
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
	found := d.stock.survey(d.ctx, t)
	if d.unsettled && d.stock.indexChanges { // any file may be untracked by then
		found.add(d.restored("", pathspecs, false))
	}
	return found
}
