package loss

import "testing"

func TestAnApprovalCoversOnlyTheCommitsThatWereThere(t *testing.T) {
	const commit = "commit --allow-empty -m more"
	for _, c := range []struct {
		line, dir, meanwhile string
		same                 bool
	}{
		{"git stash drop", "app", "stash -u", false},
		{"git stash clear", "app", "stash -u", false},
		{"git stash drop", "app", commit, true},
		{"git reset --hard HEAD~1", "app", commit, false},
		{"git -C clone reset --hard HEAD~1", "app", commit, true},
		{"git branch -D old", "app", "branch -f old HEAD~1", false},
		{"git branch -D old", "app", commit, true},
		{"git branch | grep old | xargs git branch -D", "app", "branch -f old HEAD~1", false},
		{"git branch -D $(git branch | grep old)", "app", "branch -f old HEAD~1", false},
		{"git branch -D $(git branch | grep old)", "app", commit, true},
		{"git checkout old && git branch -D work", "app", commit, false},
		{"git checkout -f old && git branch -D work", "app", commit, false},
		{"git branch -D $(git branch | grep old)", "beside", commit, true},
		{"git worktree remove ../beside && git branch -D beside", "beside", commit, false},
		{"gh pr checkout 3 && git branch -D $(git branch | grep work)", "app", commit, false},
		{"git branch -D $(git branch | grep old)", "app", "worktree add ../more", true},
		{"git tag -d $(git tag)", "app", "tag v2", false},
		{"git tag -d v1", "app", "tag -f v1 HEAD~1", false},
		{"rm -rf clone", "app/clone", commit, false},
		{"rm -rf clone", "app/clone", "branch new", false},
		{"rm -rf clone", "app/clone", "status", true},
	} {
		t.Run(c.line+" after "+c.meanwhile, func(t *testing.T) {
			d := newDesk(t)
			d.Repository("app/clone")
			for _, command := range []string{"stash", "branch old", "tag v1", "branch -m work", "worktree add ../beside"} {
				d.Git("app", command)
			}
			_, approved := d.examine(shell(c.line))
			d.Git(c.dir, c.meanwhile)
			if _, now := d.examine(shell(c.line)); now.Same(approved) != c.same || (now.Version() == approved.Version()) != c.same {
				t.Errorf("the approval covered %v, and the call now loses %v", approved.versions, now.versions)
			}
		})
	}
}
