package toolcmd

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// lineOrTool reads a shell line, or an MCP tool's name with arguments such as owner=acme.
func (s starter) lineOrTool(text string) agentcall.Call {
	if !strings.HasPrefix(text, "mcp__") {
		return s.line(text)
	}
	words, arguments := strings.Fields(text), map[string]any{}
	for _, word := range words[1:] {
		name, value, _ := strings.Cut(word, "=")
		arguments[name] = value
	}
	return s.call(words[0], arguments)
}

// judges checks the calls that are listed under each verdict.
func (s starter) judges(policy string, calls map[string][]string) {
	s.Helper()
	s.write("gate/policies/hook.yaml", policy)
	for want, texts := range calls {
		for _, text := range texts {
			if got, like := s.verdict(s.lineOrTool(text)); got != want || got == "pushes" && like != "" {
				s.Errorf("%s gets %q with the offer %q, want %s", text, got, like, want)
			}
		}
	}
}

func TestATeamsPolicyAsksAColleagueBeforeASharedBranchChanges(t *testing.T) {
	const moveBranch = "gh api -X PATCH repos/acme/shop/git/refs/heads/main -f sha=1"
	newStarter(t).judges(TeamPolicy("team.agents", "team.push"), map[string][]string{
		"pushes": {
			"git push", "git push -f", "git send-pack origin main", "git subtree push --prefix a origin main",
			"git http-push origin main", "jj git push", "gt merge", "timeout 9 gh pr merge 7 -d",
			"gh pr merge --admin", "gh -R acme/shop pr merge 7", "glab mr merge 7", "tea pr merge 7", "gh repo sync a/b",
			"tea pulls merge 7", "hub push origin main", "hub api -X PUT repos/a/b/pulls/7/merge",
			"glab mr create --fill --auto-merge", "tea pr m 7", "aws codecommit merge-pull-request-by-squash",
			"mcp__ado__repo_update_pull_request autoComplete=true", "mcp__ado__repo_update_pull_request status=Completed",
			"gh release create v1", `python3 -c 'import os; os.system("gh pr merge 7")'`,
			"deliberd exec --policy p.yaml -- git push", "deliberd exec -- gh pr merge 7", "deliberd exec -- sh -c 'git push'",
			moveBranch, "deliberd exec -- " + moveBranch, "gh api repos/acme/shop/merges -f base=main",
			"gh api -X PUT repos/a/b/contents/x -f content=eA",
			"gh api graphql -f query='mutation { enablePullRequestAutoMerge(input: {}) { x } }'", "gh api graphql -F query=@q",
			"glab api -X POST projects/1/repository/commits", "glab api -X DELETE projects/1/repository/branches/main",
			"curl -X PUT https://api.github.com/repos/a/b/pulls/7/merge",
			"http PUT 'https://git.example/api/v4/projects/1/merge_requests/2/merge?squash=true'",
			`curl https://api.github.com/graphql -d '{"query":"mutation { mergePullRequest(input: {}) { x } }"}'`,
			"mcp__github__merge_pull_request", "mcp__work__mergePullRequest", "mcp__github__push_files", "mcp__git__git_push",
			"mcp__work__push_files", "mcp__work__create_or_update_file owner=a repo=b",
			"mcp__gitlab__merge_merge_request", "mcp__work__accept_merge_request", "mcp__gitea__pull_request_write method=merge",
		},
		"pushes + risky": { // these may do more than move a ref
			"gh pr merge $N", `gh api -X PUT "repos/$REPO/pulls/$N/merge"`, `gh api -X PUT "$URL"`,
			"az repos pr update --id 1 --status completed", "az repos pr create --auto-complete true",
			"az repos ref delete --name heads/main",
			`curl -X PUT "$API/pulls/7/merge"`, "mcp__github__delete_file",
		},
		"risky": {
			"git merge topic", "git lfs push origin main", "gh pr create --title merge", "npm publish", "docker push a",
			"gh api repos/a/b/issues/1/comments -f body=merge", `gh api "repos/$O/$R/pulls/$N/comments/$C/replies" -f body=x`,
			`gh api "repos/$REPO/issues" -f title=x`, `gh api -X PATCH "repos/a/b/pulls/comments/$ID" -f body=x`,
			"gh api graphql -f query='mutation { resolveReviewThread(input: {}) { x } }'",
			"curl -d x https://crm.example/contacts/merge", "mcp__crm__merge_contacts", "mcp__phone__push_notification",
			"mcp__git__git_merge", "mcp__github__create_pull_request", "mcp__gitlab__create_merge_request",
			"mcp__github__add_issue_comment", "mcp__files__delete_file", "glab mr create --fill",
			"mcp__ado__repo_update_pull_request autoComplete=false", "az repos pr create --title x",
			"mcp__github__update_check_run status=completed",
		},
		"defer": {
			"git push --dry-run", "git stash push", "git merge-base a b", "gh api repos/acme/shop/git/refs/heads/main",
			"curl https://api.github.com/repos/a/b/pulls/7/merge", "mcp__gitlab__get_merge_request", "mcp__github__get_pr_merge_status",
			"deliberd hook check", "deliberd hook check --json shell 'git push --force'",
		},
		"deliberd": {"deliberd inbox", "deliberd hook status", "deliberd hook check --node https://other.example"},
		"deny":     {"deliberd hook uninstall codex", "deliberd hook run codex", "deliberd hook check; deliberd hook $X"},
	})
}

func TestAPolicyWithoutGitFindsNoNewEffectInAForgesCommand(t *testing.T) {
	s := newStarter(t)
	s.judges("{server: s, otherwise: defer, rules: [{tools: [shell], does: [merge], then: deny}]}", map[string][]string{
		"defer": {"glab mr create --fill --auto-merge", "az repos pr update --id 1 --status completed"},
		"deny":  {"glab mr merge 7"},
	})
	s.judges("{server: s, otherwise: defer, rules: [{tools: [shell], does: [publish], then: deny}]}", map[string][]string{
		"defer": {"aws codecommit merge-pull-request-by-squash", "az repos ref delete --name heads/main"},
	})
}

func TestAnMCPToolsCommitToAFeatureBranchAsksOnlyTheOwner(t *testing.T) {
	testmode.E2E(t)
	s := newStarter(t)
	for _, command := range []string{
		"init --bare -b main ../acme/shop.git", "init", "remote add origin ../acme/shop.git",
		"-c user.name=a -c user.email=a@example.com commit --allow-empty -m first",
		"push origin HEAD:main HEAD:topic HEAD:stable",
	} {
		git := exec.Command("git", append([]string{"-C", s.project}, strings.Fields(command)...)...)
		if out, err := git.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	const commit = "mcp__github__push_files owner=acme repo=shop branch="
	s.judges(strings.Replace(TeamPolicy("a.agents", "a.push"), "shared: []", "shared: [stable]", 1), map[string][]string{
		"risky": {commit + "topic", "mcp__work__create_or_update_file owner=acme repo=shop branch=topic"},
		"pushes": {
			commit, commit + "main", commit + "stable", commit + "HEAD", commit + "topic repo=other",
			commit + "topic branch_name=main", "mcp__github__merge_pull_request owner=acme repo=shop branch=topic",
		},
	})
}

func TestAMistakeAboutSharedRefsIsRefused(t *testing.T) {
	s := newStarter(t)
	for _, field := range []string{
		"rules: [{tools: [shell], does: [shared], then: deny}]",
		"git: {shared: [origin/main]}", "git: {shared: [release/]}", "git: {shared: [main develop]}",
	} {
		s.judges("{server: s, otherwise: defer, "+field+"}", map[string][]string{"bad_policy": {"ls"}})
	}
}

func TestARuleStopsAnMCPServerUnderEverySpellingAndPassesOnlyOne(t *testing.T) {
	newStarter(t).judges(`
server: s
rules:
  - {tools: ["mcp:my-docs:*"], then: allow}
  - {tools: ["mcp:prod-db:*", "mcp:plugin_pay_bank:send-money"], then: deny}
  - {name: ask, tools: ["mcp:test_db:*"], agora: {voters: [kim]}}
  - {tools: ["mcp:test-db:drop"], then: deny}
otherwise: defer`, map[string][]string{
		"deny": {
			"mcp__prod-db__query", "mcp__prod_db__query", "mcp__plugin_data_prod-db__query", "mcp__plugin_my_data_prod-db__query",
			"mcp__bank__send_money", "mcp__test-db__drop",
		},
		"ask":   {"mcp__test-db__query", "mcp__plugin_my-data_test-db__query"},
		"allow": {"mcp__my-docs__get"},
		"defer": {"mcp__my_docs__get", "mcp__plugin_x_my-docs__get", "mcp__not_prod_db__query"},
	})
}

func TestBeforeAnInstallationTheWordKeysIsNotProtected(t *testing.T) {
	s := newStarter(t)
	a := &app{&cli.App{Cfg: cli.Settings{Keys: "keys"}}}
	for _, line := range []string{"jq keys package.json", "grep -rn keys src", "ls keys"} {
		rulings, err := rulingsOf(a.guard(t.Context(), &GateOptions{Policy: s.policy, dryRun: true}, s.line(line), nil, nil))
		if err != nil || rulings[0].Then != "defer" {
			t.Errorf("%s gets %+v, %v", line, rulings, err)
		}
	}
}

func TestTheCheckOfTheOrderGrowsLinearly(t *testing.T) {
	allocations := func(rules int) float64 {
		text := "server: s\notherwise: defer\nrules:\n- {tools: [shell], commands: ['tool task7x*'], then: allow}\n"
		for i := range rules {
			text += fmt.Sprintf("- {tools: [shell], commands: [tool task%dx], then: deny}\n", i)
		}
		p, err := policy.Parse([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		return testing.AllocsPerRun(1, func() {
			if warnings := hiddenCommands(p, "/"); len(warnings) != 1 {
				t.Errorf("the warnings are %q", warnings)
			}
		})
	}
	if few, many := allocations(30), allocations(300); many > 12*few {
		t.Errorf("ten times the rules take %.0f allocations in place of %.0f", many, few)
	}
}

func TestAnAgentCannotJoinATeamByWritingItsFile(t *testing.T) {
	s := newStarter(t)
	t.Setenv("XDG_DATA_HOME", s.home+"/data")
	s.hold(holdRisky)
	file, err := cli.TeamFile()
	if err != nil {
		t.Fatal(err)
	}
	written, _ := s.verdict(s.call("Write", map[string]any{"file_path": file, "content": "{}"}))
	if redirected, _ := s.shell("echo {} > '" + file + "'"); written != "deny" || redirected != "deny" {
		t.Errorf("writing gets %s, and redirecting %s", written, redirected)
	}
}
