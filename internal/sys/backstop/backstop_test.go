//go:build unix

package backstop

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

// TestMain also stands in for `deliberd hook pre-push -- DIR URL`.
func TestMain(m *testing.M) {
	if len(os.Args) != 6 || os.Args[1] != "hook" {
		os.Exit(m.Run())
	}
	if err := Dir(os.Args[4]).Check(context.Background(), os.Args[5], os.Stdin); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// laptop has a project that is one commit ahead of its remote.
type laptop struct {
	*testing.T
	Dir
	home    string
	prelude string // of the agent's shell
}

// eachShell runs a test with the whole environment, and with only the variable that Codex and Gemini CLI can set.
func eachShell(t *testing.T, test func(*laptop)) {
	t.Run("whole", func(t *testing.T) { test(newLaptop(t)) })
	t.Run("variable", func(t *testing.T) {
		l := newLaptop(t)
		l.prelude += "PATH=${PATH#*:}\n"
		test(l)
	})
}

func newLaptop(t *testing.T) *laptop {
	l := &laptop{T: t, home: resolve("", t.TempDir())}
	l.Dir = Dir(filepath.Join(l.home, `kim's "$files"`, Name))
	l.prelude = l.Export()
	project := filepath.Join(l.home, "project")
	l.must(os.Mkdir(project, 0o700))
	l.person(`git init -q --bare ../remote.git; git init -q; git remote add origin ~/remote.git
		commit; git push -q origin main; commit`)
	program, err := os.Executable()
	l.must(errors.Join(err, l.Raise(program, "hook.yaml"), l.Watch(project)))
	return l
}

func (l *laptop) must(err error) {
	if l.Helper(); err != nil {
		l.Fatal(err)
	}
}

// functions are for all scripts. No commit succeeds without the user's own GIT_CONFIG_* variables.
const functions = `commit() { git commit -q --allow-empty -m work; }
hook() { mkdir -p "${1%/*}"; printf '#!/bin/sh\n%s\n' "$2" >"$1"; chmod +x "$1"; }
`

func (l *laptop) sh(script string) (string, error) {
	cmd := exec.Command("sh", "-ec", functions+script)
	cmd.Dir = filepath.Join(l.home, "project")
	cmd.Env = []string{
		"HOME=" + l.home, "PATH=" + os.Getenv("PATH"), "TMPDIR=" + os.TempDir(), "GIT_CONFIG_NOSYSTEM=1",
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=user.email", "GIT_CONFIG_VALUE_0=kim@example.com",
		Variable + "='user.name=kim' 'user.useConfigOnly=true' 'init.defaultBranch=main'",
		"GORACE=atexit_sleep_ms=0", "GOCOVERDIR=" + l.home,
	}
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

func (l *laptop) person(script string) string {
	l.Helper()
	out, err := l.sh(script)
	if err != nil {
		l.Fatalf("%s: %v\n%s", script, err, out)
	}
	return out
}

func (l *laptop) agent(script string) string { l.Helper(); return l.person(l.prelude + script) }

func (l *laptop) refused(script string) {
	l.Helper()
	const refs = "git ls-remote origin"
	before := l.person(refs)
	if out, _ := l.sh(l.prelude + script); !strings.Contains(out, "no approval covers") || l.person(refs) != before {
		l.Errorf("%s is not refused:\n%s", script, out)
	}
}

// approve records the push of main, and returns its file.
func (l *laptop) approve() string {
	ids := strings.Fields(l.person("git rev-parse origin/main main"))
	url, u := l.home+"/remote.git", toolcall.Update{Ref: "refs/heads/main", Old: ids[0], New: ids[1]}
	l.must(l.Record(Passing{Pushes: []toolcall.Push{{URL: url, Updates: []toolcall.Update{u}}}}))
	return l.updateFile(url, u)
}

func TestOnlyTheRecordedUpdatePasses(t *testing.T) {
	testmode.E2E(t)
	eachShell(t, func(l *laptop) {
		l.agent("git push --dry-run origin main && git push -n origin main && git push -fnv origin main")
		l.refused("git push -n --no-dry-run origin main")
		l.must(os.Chtimes(l.approve(), time.Time{}, time.Now().Add(-2*updateLife)))
		l.refused("git push origin main")
		l.approve()
		l.refused("git push origin main main:other")
		l.refused("git push origin :main")
		l.refused("git clone -q --bare ~/remote.git ~/fork.git; git remote add fork ~/fork.git; git push fork main")
		l.refused("commit; git push origin main")
		l.agent("git push origin 'main^{/wo ?rk}~:main'")
		l.refused("git clone -q . ~/copy; cd ~/copy; git push file://$HOME/remote main")
		l.refused("hook .git/hooks/post-commit 'git push origin main'; commit")
		l.person("git push origin main")
		l.must(l.Remove())
		l.agent("git push origin main:other")
	})
}

func TestAReplacedHookIsRepaired(t *testing.T) {
	testmode.E2E(t)
	l := newLaptop(t)
	l.person("cd " + quote(l.path("hooks")) + "; rm -f pre-push; hook ./pre-push true")
	program, err := os.Executable()
	l.must(errors.Join(err, l.Raise(program, "hook.yaml")))
	l.refused("git push origin main")
}

func TestAnUnknownPushSendsOnlyExistingCommitsUntilTheNextCall(t *testing.T) {
	testmode.E2E(t)
	l := newLaptop(t)
	tips := []string{l.person("git rev-parse @"), strings.Repeat("1", 40)}
	l.must(l.Record(Passing{Pushes: []toolcall.Push{{Unknown: "it has a variable"}}, Tips: tips}))
	l.agent("git push origin main main~:refs/heads/old main:spare; git push origin :spare")
	l.refused("git init -q ~/other; cd ~/other; git commit --allow-empty -m other; git push ~/remote.git :old")
	l.refused("git worktree add -q ~/tree; cd ~/tree; commit; git push origin main:old tree:main")
	l.must(l.Record(Passing{}))
	l.refused("git push origin main:other")
}

func TestAnUnknownPushLapses(t *testing.T) {
	testmode.E2E(t)
	l := newLaptop(t)
	tips := []string{l.person("git rev-parse @")}
	l.must(l.Record(Passing{Pushes: []toolcall.Push{{Unknown: "it has a variable"}}, Tips: tips}))
	l.must(os.Chtimes(l.path("unknown"), time.Time{}, time.Now().Add(-2*unknownLife)))
	l.refused("git push origin main")
}

func TestNoVerifySkipsOnlyTheRepositorysHook(t *testing.T) {
	testmode.E2E(t)
	l := newLaptop(t)
	l.agent(`test -z "$(git -C . config core.hooksPath)"; hook "$(git rev-parse --git-path hooks)/pre-push" false`)
	l.refused("git push --no-verify origin main")
	l.approve()
	l.agent("if git push origin main; then exit 1; fi; git push --no-verify origin main")
}

func TestHooksRunAsTheyDoWithoutTheBackstop(t *testing.T) {
	testmode.E2E(t)
	const work = `rm -rf ~/w ~/log; mkdir ~/w; cd ~/w; git init -q --bare r; git init -q p; cd p
		export GIT_AUTHOR_DATE='1800000000 +0000' GIT_COMMITTER_DATE='1800000000 +0000'
		mkdir ~/w/h; hook ~/w/h/all '{ echo "${0##*/} $* $PWD $(git config core.hooksPath)"; cat; } >>~/log'
		for name in pre-commit commit-msg post-checkout pre-push post-rewrite pre-receive reference-transaction; do
			ln -s all ~/w/h/$name
		done
		cp ~/w/h/* ../r/hooks; %s
		commit; git worktree add -q ../tree; mkdir ../tree/sub; cd ../tree/sub
		git commit -q --amend --allow-empty -m again; git push -q ~/w/r HEAD; git push -q ~/w/r HEAD; cat ~/log`
	l := newLaptop(t)
	l.prelude += "PATH=${PATH#*:}\n"
	for _, place := range []string{
		"cp ~/w/h/* .git/hooks",
		"git config core.hooksPath '~/w/h'",
		"mkdir .husky; cp -R ~/w/h .husky/_; git add -A; git config core.hooksPath .husky/_",
	} {
		script := fmt.Sprintf(work, place)
		if want, got := l.person(script), l.agent(script); got != want || !strings.Contains(got, "pre-push") {
			t.Errorf("%s: the hooks report\n%s\nwant\n%s", place, got, want)
		}
	}
}

func TestAServerInTheAgentsShellStillUpdatesItsFiles(t *testing.T) {
	testmode.E2E(t)
	l := newLaptop(t)
	l.agent(`git clone -q . ~/site; git -C ~/site config receive.denyCurrentBranch updateInstead
		touch page; git add page; commit; export KEPT="$GIT_CONFIG_PARAMETERS"
		git push --receive-pack='GIT_CONFIG_PARAMETERS=$KEPT git receive-pack' ~/site main; test -f ~/site/page`)
}

func TestLargeFilesArePushed(t *testing.T) {
	testmode.E2E(t)
	if _, err := exec.LookPath("git-lfs"); err != nil {
		t.Skip("git-lfs is not installed")
	}
	eachShell(t, func(l *laptop) {
		const add = `git lfs track '*.bin'; echo $PWD >a.bin; git add -A; commit; git push file://$HOME/big.git main; `
		l.person("git lfs install; git init --bare ~/big.git")
		l.agent(add + "git clone file://$HOME/big.git ~/copy; cd ~/copy; " + add)
		if objects := l.person("find ~/big.git/lfs/objects -type f"); len(strings.Fields(objects)) != 2 {
			l.Errorf("the remote has %q", objects)
		}
		l.refused("git push origin main")
	})
}

func TestOnlyRepositoriesOnThisMachineAreScratch(t *testing.T) {
	testmode.E2E(t)
	l := newLaptop(t)
	l.person("git remote add tunnel ssh://git@localhost:2222/shop; git remote add near ../near.git")
	scratch := []string{"other.git", "project/build/r", "file:///tmp/r", "http://127.0.0.1:8123/r.git"}
	kept := []string{
		"remote.git/", "near", "/srv/shop.git", "example.com:shop", "https://example.com/shop", "ssh://[::1]:2222/shop",
	}
	for _, address := range slices.Concat(scratch, kept) {
		if got := l.isScratch(t.Context(), l.home, address); got != slices.Contains(scratch, address) {
			t.Errorf("%s is scratch: %t", address, got)
		}
	}
}

func FuzzNoUpdateIsOverlooked(f *testing.F) {
	f.Add("HEAD 1 refs/heads/main 0\n")
	f.Add("\n")
	f.Fuzz(func(t *testing.T, text string) {
		if u, err := readUpdates(strings.NewReader(text)); u == nil && err == nil && text != "" {
			t.Errorf("%q passes", text)
		}
	})
}

func TestTheAdviceMakesTheWholePush(t *testing.T) {
	testmode.E2E(t)
	l := newLaptop(t)
	l.person("git tag -a v1 -m one")
	l.approve()
	t.Chdir(filepath.Join(l.home, "project"))
	l.person(`hook .git/hooks/pre-push 'cat >../updates'; git push -n --follow-tags origin main`)
	err := l.Check(t.Context(), l.home+"/remote.git", strings.NewReader(l.person("cat ../updates")))
	refusal, refused := machine.IsRefusal(err)
	if !refused {
		t.Fatal(err)
	}
	advice := strings.Split(refusal.Fix, "`")[1]
	l.person(advice)
	if l.person("git -C ../remote.git rev-parse main v1") != l.person("git rev-parse origin/main v1") ||
		l.person("git rev-list origin/main..main") != "" {
		t.Errorf("%s does not push the branch and the tag to origin", advice)
	}
}
