// Package backstop makes git refuse a push that the hook has not let pass, such as one from a script. The hook records
// each update before its call runs, and git's pre-push hook compares. That side never waits and only reads, because an
// agent's sandbox lets it neither write nor reach a node.
//
// The backstop reaches git through the environment of an agent's shell, so no repository is changed and a person's own
// pushes are not affected. That environment names a file of settings, which git ignores while it is missing.
package backstop

import (
	_ "embed" // for the scripts
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/disk"
)

const (
	// Variable has the settings of git's option -c. It overrides GIT_CONFIG_COUNT, which stays the user's.
	Variable = "GIT_CONFIG_PARAMETERS"
	// Name ends the path of every [Dir]. git.sh recognizes its own kind by it.
	Name = "deliberd-backstop"

	anyHook = "any" // the script to which all hooks are links
)

var (
	//go:embed hook.sh
	hookScript string
	//go:embed git.sh
	gitScript string
)

// hookNames are those of githooks(5), which no command of git lists. Git has one directory for all hooks, so each must
// be passed on.
const hookNames = `applypatch-msg pre-applypatch post-applypatch pre-commit pre-merge-commit prepare-commit-msg
	commit-msg post-commit pre-rebase post-checkout post-merge pre-push pre-receive update proc-receive post-receive
	post-update reference-transaction push-to-checkout pre-auto-gc post-rewrite sendemail-validate post-index-change
	p4-changelist p4-prepare-changelist p4-post-changelist p4-pre-submit`

// Dir is the absolute path of a backstop's scripts and records. It ends with [Name].
type Dir string

func (d Dir) path(names ...string) string { return filepath.Join(string(d), filepath.Join(names...)) }

// Parameter is what [Variable] must contain.
func (d Dir) Parameter() string { return quote("include.path=" + d.path("gitconfig")) }

// Environ returns the variables that put a child of this process behind the backstop.
func (d Dir) Environ() []string {
	return []string{
		Variable + "=" + strings.TrimSpace(os.Getenv(Variable)+" "+d.Parameter()),
		"PATH=" + d.path("bin") + ":" + os.Getenv("PATH"),
	}
}

// Export is [Dir.Environ] as a line for a shell, which adds to the values that the variables have there.
func (d Dir) Export() string {
	return fmt.Sprintf(`export %[1]s="${%[1]s:+$%[1]s }"%s PATH=%s:"$PATH"`+"\n",
		Variable, quote(d.Parameter()), quote(d.path("bin")))
}

// quote makes one word for a shell, in the only form that git takes in [Variable].
func quote(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }

// Raise puts the backstop in force for a policy, and repairs any file that has changed. Git will run
// `PROGRAM hook pre-push -- DIR URL`, which must call [Dir.Check].
func (d Dir) Raise(program, policy string) error {
	script := strings.NewReplacer("@PROGRAM@", quote(program), "@DIR@", quote(string(d))).Replace(hookScript)
	if err := errors.Join(keep(d.path("hooks", anyHook), script), keep(d.path("bin", "git"), gitScript)); err != nil {
		return err
	}
	for name := range strings.FieldsSeq(hookNames) {
		if err := linkHook(d.path("hooks", name)); err != nil {
			return err
		}
	}
	if _, err := exec.LookPath(d.path("hooks", "pre-push")); err != nil { // as under noexec, where git skips all hooks
		return err
	}
	return keep(d.path("gitconfig"), d.settings(policy))
}

func (d Dir) settings(policy string) string {
	hooks := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(d.path("hooks"))
	return fmt.Sprintf("# Written by deliberd for the policy %q.\n[core]\nhooksPath = \"%s\"\n", policy, hooks)
}

// Raised reports whether the backstop is in force for this policy. An agent can have a second hook with another.
func (d Dir) Raised(policy string) bool { return has(d.path("gitconfig"), d.settings(policy)) }

// Remove ends the backstop, also in shells that are running.
func (d Dir) Remove() error { return os.RemoveAll(string(d)) }

// keep writes a file unless it has the text. It is read-only, so that an installer of hooks fails to overwrite it.
func keep(path, text string) error {
	if has(path, text) {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return disk.WriteFile(path, []byte(text), 0o500)
}

func linkHook(path string) error {
	if target, err := os.Readlink(path); target == anyHook {
		return nil
	} else if !errors.Is(err, os.ErrNotExist) {
		if err := os.RemoveAll(path); err != nil {
			return err
		}
	}
	if err := os.Symlink(anyHook, path); !errors.Is(err, os.ErrExist) { // another call may have been faster
		return err
	}
	return nil
}

func has(path, text string) bool {
	found, err := os.ReadFile(path)
	return err == nil && string(found) == text
}
