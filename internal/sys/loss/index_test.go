//go:build e2e

package loss

import (
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// newStage has a person's work: g and notes are staged, h and junk are not. Each has the line "work in NAME".
func newStage(t *testing.T) desk {
	d := newFork(t)
	d.byHand(`for f in g notes h junk; do echo "work in $f" > $f; done; git add g notes`)
	return d
}

func TestTheIndexIsNoCopyIfAnotherPartWritesToIt(t *testing.T) {
	d := newStage(t)
	d.Write("app/stage.sh", "git add -A\n")
	d.expectEach("destroy g h junk notes stage.sh", "git reset && git checkout . && git clean -fd")
	d.expectEach("destroy g h notes", "git restore --staged . && git restore .", "git checkout -f -b x", "git switch -fc x")
	d.expectEach("destroy g", "git reset && git show HEAD:g > g", "git show HEAD:g > g && git add -A")
	d.expectEach("destroy notes", "git reset && cp f notes", "rm notes && git add -A", "rm notes; git commit -am x",
		"rm notes; sh stage.sh", "sh -c 'rm notes'; git -C . unstage")
	d.expectEach("", "git add -A && git commit -m x", "rm notes; git status", "git commit -m x && rm notes",
		"git checkout -- g && git clean -f notes", "rm f && git add -A", "git mv notes n && git commit -am x")
}

func TestARunMayUnstageAndDeleteItsOwnWork(t *testing.T) {
	d := newFork(t)
	d.pass(shell("make"), "echo 1 > made.csv")
	d.run("echo 2 > own", "echo 3 > g", "git add -A", "rm own made.csv && git add -A", "git reset && echo g > g")
	d.byHand("! git merge team")
	d.run("git checkout --theirs f && git add f")
}

func TestARequestSaysWhenItsListMayBeIncomplete(t *testing.T) {
	d := newStage(t)
	for line, want := range map[string]bool{
		"rm junk": false, "cp f junk": false, "rm junk && git add -A": false,
		"rm junk $MORE": true, "git stash pop && git clean -f junk": true, "rm junk; git stash drop": true,
	} {
		if _, change := d.expect(shell(line), "destroy junk"); change.MayLoseMore != want {
			t.Errorf("%s: may lose more: %v", line, change.MayLoseMore)
		}
	}
	call, _ := d.examine(shell("git stash pop && git restore f"))
	if _, like := agentcall.Scopes(call, call.Parts[1:]); like != nil {
		t.Error("a standing approval could cover a loss that is not known")
	}
}

func TestWorkIsFollowedOutOfAStashAndIntoANewDirectory(t *testing.T) {
	d := newStage(t)
	d.expectEach("destroy junk", "mkdir d && mv junk d && echo x > d/junk", "mkdir -p d/e; mv junk d; cp f d/junk")
	d.expectEach("", "mkdir d && mv junk d && echo x > d/other", "git checkout -- g && git switch -c new")
	d.byHand("git stash -u")
	d.expectEach("destroy h", "git stash pop && git show HEAD:h > h", "git stash pop -q 0; cp f h", "git stash branch b; rm h")
	d.expectEach("destroy junk", "git stash pop 'stash@{0}' && echo x > junk")
	d.expectEach("destroy g h junk notes", "git stash pop && git checkout .", "git stash pop && git reset --hard")
	d.expectEach("", "git stash pop", "git stash pop && echo x > f", "git stash apply && echo x > h")
	d.expectEach("destroy h", "git stash pop && cat > h <<'END'\nh\nmore\nEND")
	d.byHand("echo work > f; git stash")
	d.expectEach("", "git stash pop && echo x > h")
	d.expectEach("destroy h", "git stash pop && git stash pop && echo x > h")
}

func TestWhatASequenceReallyLosesWasListed(t *testing.T) {
	steps := []string{
		"git reset", "git restore --staged .", "git rm -r --cached .", "git rm -f --cached h", "git read-tree HEAD",
		"git add -A", "git add -N .", "git commit -m x", "git commit -am x", "git stash", "git reset HEAD~1",
		"git checkout .", "git restore g", "git checkout HEAD g", "git reset --hard", "git clean -fd", "git rm -f notes",
		"rm notes", "cp f notes", "git show HEAD:g > g", "mv notes x", "git mv g x", "mv junk f", "mv x f", "echo > x",
	}
	d, random, losses := newStage(t), rand.New(rand.NewPCG(83, 1)), 0
	d.byHand("rm -rf .git/hooks")
	for range 40 {
		var chosen []string
		for range 2 + random.IntN(3) {
			chosen = append(chosen, steps[random.IntN(len(steps))])
		}
		line := strings.Join(chosen, []string{" && ", "; "}[random.IntN(2)])
		var change toolcall.Change
		_, found := d.examine(shell(line))
		found.Describe(&change)
		left := d.leftAfter(line)
		for _, file := range []string{"g", "notes", "h", "junk"} {
			if strings.Contains(left, "work in "+file) {
				continue
			}
			losses++
			if !slices.ContainsFunc(change.Lost, func(l toolcall.Loss) bool { return l.Path == file }) {
				t.Errorf("%s loses %s, but lists %v", line, file, change.Lost)
			}
		}
	}
	if losses < 10 {
		t.Errorf("the sequences have lost only %d files", losses)
	}
}

// leftAfter runs a line in a copy of the checkout, and returns what its files, index and commits have then.
func (d desk) leftAfter(line string) string {
	cmd := exec.Command("sh", "-c", `cp -R "$0/." . && git status >&2 || exit; (`+line+`) >&2
		cat *; git grep --cached work; git log --all --reflog -m -p`, d.Path("app"))
	cmd.Dir = d.TempDir()
	out, err := cmd.Output()
	if err != nil {
		d.Fatalf("%s: %v", line, err)
	}
	return string(out)
}

func TestWorkIsFollowedIntoAStashThatIsDropped(t *testing.T) {
	d := newStage(t)
	d.byHand("echo data > local.db; echo local.db > .git/info/exclude")
	d.expectEach("destroy g h notes", "git stash && git stash drop", "git stash push -m mine; git stash clear")
	d.expectEach("destroy g h junk notes", "git stash -u && git stash drop", "git stash push --include-untracked && git stash drop")
	d.expectEach("destroy g h junk local.db notes", "git stash -qa && git stash clear")
	d.expectEach("destroy h", "git stash push -- h && git stash drop", "git stash push h -m notes && git stash drop",
		"git stash -- h && git stash drop")
	d.expectEach("destroy g h notes", "git stash -m'backup' && git stash drop", "git stash save h && git stash drop",
		"git stash && git stash apply 1 && git stash drop", "git stash push $(git diff --name-only) && git stash drop",
		"git diff --name-only | xargs git stash push && git stash drop", "git stash push -- $FILES && git stash drop")
	d.expectEach("destroy g h junk local.db notes", "git stash push h --al && git stash drop")
	d.expectEach("destroy g h notes", "git stash --no-include-untracked && git stash drop")
	d.expectEach("destroy", "git stash && git stash apply && git stash drop", "git stash drop")
	d.expectEach("", "git stash -u", "git stash && git stash pop")
}
