package backstop

// The record has one file for each ref of each remote, with the update that may pass. Nothing needs to use it up: once
// the ref has moved, its old commit no longer matches.

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/git"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/internal/sys/process"
	"github.com/deliberd/deliberd/internal/sys/pushes"
	"github.com/deliberd/deliberd/machine"
)

// CodeRefused means that the hook has not let this update pass.
const CodeRefused = "push_not_approved"

const (
	updateLife  = time.Hour // a call may still wait for the agent's own prompt
	unknownLife = 5 * time.Minute
	maxLine     = 1 << 20
)

// Record lets the pushes of a shell call pass. One with an unknown target may send the commits that existed when it
// was judged, until the next call and for five minutes at most.
func (d Dir) Record(passing Passing) error {
	tidy(d.path("updates"), updateLife)
	err := os.RemoveAll(d.path("unknown"))
	if passing.Unknown() {
		err = errors.Join(err, note(d.path("unknown"), strings.Join(passing.Tips, "\n")))
	}
	for _, p := range passing.Pushes {
		for _, u := range p.Updates {
			err = errors.Join(err, note(d.updateFile(p.URL, u), u.Old+" "+u.New))
		}
	}
	return err
}

func (d Dir) updateFile(url string, u toolcall.Update) string {
	return d.path("updates", fileName(url+"\n"+u.Ref))
}

// Check judges the input of git's pre-push hook, in that hook's directory. It refuses with push_not_approved.
func (d Dir) Check(ctx context.Context, url string, updates io.Reader) error {
	here, err := os.Getwd()
	if err != nil {
		return err
	}
	here = resolve("", here)
	url = pushes.Address(here, url)
	all, err := readUpdates(updates)
	others := slices.DeleteFunc(slices.Clone(all), func(u toolcall.Update) bool {
		file := d.updateFile(url, u)
		return has(file, u.Old+" "+u.New) && fresh(file, updateLife)
	})
	if err != nil || len(others) == 0 {
		return err
	}
	clone := resolve(here, cmp.Or(os.Getenv("GIT_DIR"), "."))
	if d.coversAsUnknown(ctx, clone, others) || isDryRun(process.ArgumentsOf("git")) || d.isScratch(ctx, here, url) {
		return nil
	}
	words := []string{"git -C", quote(clone), "push", quote(pushes.RemoteName(ctx, clone, url))}
	for _, u := range all { // git makes none of them now
		refspec := ":" + u.Ref
		if !u.Deletes() {
			refspec = u.New + refspec // a program may push a commit that no local ref has
		}
		words = append(words, quote(refspec))
	}
	u := others[0]
	return machine.Refuse(CodeRefused,
		fmt.Sprintf("run `%s` as a command of its own, so that it can be approved", strings.Join(words, " ")),
		"deliberd has stopped this push: no approval covers moving %s of %s from %.12s to %.12s", u.Ref, url, u.Old, u.New)
}

// coversAsUnknown reports whether a push to an unknown target has just passed, whose clone had all these commits.
func (d Dir) coversAsUnknown(ctx context.Context, clone string, updates []toolcall.Update) bool {
	tips, err := os.ReadFile(d.path("unknown"))
	if err != nil || !fresh(d.path("unknown"), unknownLife) {
		return false
	}
	repository, err := git.Open(ctx, clone)
	if err != nil { // a git that is too old to be asked could otherwise never push
		return len(tips) == 0
	}
	var revisions strings.Builder
	for _, u := range updates {
		if u.Deletes() { // it sends nothing, but must come from the same repository
			u.New = "HEAD"
		}
		fmt.Fprintln(&revisions, u.New)
	}
	for tip := range strings.FieldsSeq(string(tips)) {
		fmt.Fprintln(&revisions, "^"+tip)
	}
	later, err := repository.Feed(ctx, revisions.String(), "rev-list", "--ignore-missing", "--max-count=1", "--stdin")
	return err == nil && later == ""
}

func readUpdates(updates io.Reader) (found []toolcall.Update, _ error) {
	for lines := input.NewLines(updates, maxLine); ; {
		line, err := lines.Next()
		if errors.Is(err, io.EOF) {
			return found, nil
		} else if err != nil {
			return nil, err
		}
		words := strings.Split(string(line), " ")
		if len(words) < 4 {
			return nil, machine.Refuse(machine.CodeMalformed, "let git run this command", "%.80q is not an update", line)
		}
		words = words[len(words)-3:] // the source is as it was typed, and can have spaces
		found = append(found, toolcall.Update{New: words[0], Ref: words[1], Old: words[2]})
	}
}

var dryOption = lazyregexp.New(`^(--dry-run$|-[fd46qvu]*n)`)

// isDryRun reads the arguments of git, which runs pre-push for a dry run too and does not say so.
func isDryRun(args []string) (dry bool) {
	for i, arg := range args {
		switch {
		case i > 0 && (args[i-1] == "-o" || args[i-1] == "--push-option"): // text for the server
		case dryOption.MatchString(arg):
			dry = true
		case strings.HasPrefix(arg, "--no-dr"):
			return false
		}
	}
	return dry
}

func fileName(key string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(key))) }

// note writes a record or renews it. It need not survive a crash, and a push can have thousands.
func note(path, text string) error {
	if has(path, text) {
		return os.Chtimes(path, time.Time{}, time.Now())
	}
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600))
}

func fresh(path string, life time.Duration) bool {
	info, err := os.Stat(path)
	return err == nil && time.Since(info.ModTime()).Abs() <= life
}

// tidy deletes the records that have lapsed, as far as it can.
func tidy(dir string, life time.Duration) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if path := filepath.Join(dir, entry.Name()); !fresh(path, life) {
			_ = os.Remove(path)
		}
	}
}
