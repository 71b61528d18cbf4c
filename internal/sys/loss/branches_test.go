//go:build e2e

package loss

import (
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/gittree"
)

// newFork is a clean checkout of the branch mine. The branch team conflicts with it in f, and changes g.
func newFork(t *testing.T) desk {
	d := desk{t, gittree.New(t)}
	d.Write(".gitconfig", "[user]\nname = test\nemail = test@example.com\n")
	d.Write("app/.gitignore", "data\nlocal.*\n")
	d.Repository("app")
	d.byHand(`git switch -c mine; for f in f g h; do echo $f > $f; done; git add .; git commit -m base
		git switch -c team; echo team > f; echo more >> g; git commit -am team
		git switch mine; echo mine > f; git commit -am mine`)
	return d
}

// byHand runs a line of which the hook does not hear.
func (d desk) byHand(line string) {
	d.Helper()
	d.pass(shell("ls"), line)
}

func (d desk) expectEach(want string, lines ...string) {
	d.Helper()
	for _, line := range lines {
		d.expect(shell(line), want)
	}
}

func TestCleaningLosesWhatALineStopsIgnoring(t *testing.T) {
	d := newFork(t)
	d.byHand("git switch -c old; git rm .gitignore; git commit -m old; git switch mine; echo work > local.txt")
	d.expectEach("destroy local.txt", "git checkout old && git clean -fd", "git checkout -f - && git clean -fd",
		"git reset --hard old; git clean -f", "rm .gitignore && git clean -fd", "echo x > .gitignore; git clean -fd",
		"git revert @ && git clean -fd", "git restore --source=old . && git clean -fd")
	d.expectEach("", "git switch team && git clean -fd", "git reset --hard && git clean -fd",
		"cat .gitignore; git clean -fd")
	d.byHand("echo x > .gitignore; git stash")
	d.expectEach("destroy .gitignore local.txt", "git stash pop && git clean -fd") // any file may be untracked by then
	d.expectEach("destroy local.txt", "git revert @ && git clean -fX -e local.txt")
}

func TestGitDestroysIgnoredFilesWithoutForce(t *testing.T) {
	d := newFork(t)
	d.byHand(`git switch team; mkdir data; echo a > data/a; echo default > local.ini; git add -f .; git commit -m ini
		git switch mine; git remote add origin .; git fetch origin team team:refs/remotes/origin/far
		git branch -u origin/team; git worktree add ../exp; echo default > local.ini`)
	d.expectEach("", "git switch team", "git pull", "git worktree remove ../exp")
	d.byHand("echo work | tee local.ini data ../exp/local.csv")
	d.expectEach("destroy data local.ini", "git switch team", "git checkout -", "git switch far", "git checkout -b x team",
		"git rebase team", "git pull", "git pull --rebase origin far")
	d.expectEach("merge destroy data local.ini", "git merge team")
	d.expectEach("", "git switch -c x", "git rebase HEAD~1")
	d.expectEach("destroy "+d.Path("exp/local.csv"), "git worktree remove ../exp", "git worktree remove exp")
}

func TestAConflictIsWorkOnceAPersonHasTouchedIt(t *testing.T) {
	d := newFork(t)
	for command, lost := range map[string]string{"rebase": "f h", "merge": "f", "cherry-pick": "f", "revert": "f"} {
		abort := "git " + command + " --abort"
		d.byHand("! git " + command + " team")
		d.expectEach("", abort, "git checkout --theirs f")
		d.expect(writing("f", "x"), "")
		d.byHand("echo work | tee -a f h")
		d.expectEach("destroy f", "git checkout --theirs f")
		d.expectEach("destroy "+lost, abort)
		d.byHand(abort)
		if spared := d.Git("app", "diff --name-only") == "h\n"; spared != (lost == "f") {
			t.Errorf("%s has spared h: %v", abort, spared)
		}
		d.expectEach("", abort)
		d.Git("app", "restore h")
	}
	d.byHand("! git rebase team")
	d.pass(writing("f", "both\n"), "echo both > f")
	d.run("git add f", "git rebase --abort")
}

func TestOnlyACommitThatSurelyPrecedesSavesAnEdit(t *testing.T) {
	d := newFork(t)
	d.byHand("echo work >> h; git stash; git stash pop")
	d.expectEach("", "git commit -qam x && git reset --hard HEAD", "git diff f | git apply -R", "git diff | git apply -R --check")
	d.expectEach("destroy h", "git diff h | git apply -R", "git diff HEAD | patch -p1 -R",
		"git commit -am x; git reset --hard", "git commit -m x && git reset --hard", "! git commit -am x && git reset --hard",
		"git commit -a --dry-run && git reset --hard", "git commit -am x && git reset --hard HEAD~1")
}

func TestABranchMayGoIfAnotherRefHasItsCommits(t *testing.T) {
	d := newFork(t)
	d.expectEach("destroy", "git branch -D team")
	d.Git("app", "branch backup team")
	d.expectEach("", "git branch -D backup", "git switch mine && git branch -df team")
	d.expectEach("destroy", "git branch -D team backup", "git branch -D team; git branch -D backup", "git branch -f team",
		"git switch team && git commit -am x && git switch mine && git branch -D team")
}

func TestAPersonsWorkStaysTheirsWhenItIsPackedOrStaged(t *testing.T) {
	d := newFork(t)
	d.byHand("mkdir data; echo a > data/a.csv; echo note > note.md; echo work >> h")
	d.pass(shell("make"), "gzip data/a.csv")
	d.expectEach("destroy data/a.csv.gz", "rm data/a.csv.gz")
	d.tick()
	d.Write("app/data/b.csv", "b\n")
	d.run("gzip data/b.csv", "echo new > data/b.csv")
	d.expectEach("destroy data/b.csv.gz", "rm data/b.csv.gz")
	d.pass(shell("make"), "echo 1 > own.csv")
	d.run("gzip own.csv", "git add -A", "rm own.csv.gz", "git restore h")
	d.expectEach("destroy h note.md", "rm h note.md")
	d.run("git commit -am work", "rm h note.md")
}

func TestACleanCheckoutDoesNotSpeakForAnInheritedOne(t *testing.T) {
	d := newFork(t)
	d.expectEach("", "git reset --hard")
	t.Setenv("GIT_WORK_TREE", d.Path("site"))
	d.expectEach("destroy", "git reset --hard")
}
