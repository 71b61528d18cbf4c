//go:build e2e

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/codingagent"
)

// agentCase is a scene in a repository with a remote, behind the hook.
type agentCase struct {
	name   string
	agents string // names, separated by spaces
	holds  string // the starting policies under which it runs
	run    func(*hookedAgent)
}

const allAgents = "claude-code codex gemini"

func runAgentCases(t *testing.T, cases []agentCase) {
	eachAgent(t, func(t *testing.T, agent codingagent.Agent) {
		for _, c := range cases {
			if !slices.Contains(strings.Fields(c.agents), agent.Name) {
				continue
			}
			for _, policy := range strings.Fields(c.holds) {
				t.Run(c.name+", "+policy, func(t *testing.T) {
					h := newAgentHome(t, agent)
					h.sh(repositoryScript)
					h.hold(policy)
					h.Args = unasked[h.name] // unless the case says otherwise, only the hook stops a call
					c.run(h)
				})
			}
		}
	})
}

func TestRealCodingAgentsGetNoMoreThanAPersonHasSeen(t *testing.T) {
	runAgentCases(t, []agentCase{
		{"destructive forms", allAgents, "risky", destructiveFormsAskAgain},
		{"destructive forms", "claude-code", "all", destructiveFormsAskAgain},
		{"auto mode", "claude-code", "risky", standingUseKeepsAutoModesCheck},
		{"sandbox", "claude-code codex", "all", standingUseStaysInTheSandbox},
		{"other routes", "claude-code", "risky", otherRoutesGetTheRuleForPushes},
		{"backstop", allAgents, "risky", scriptsCannotPush},
		{"zsh", "claude-code codex", "all", zshReadsNothingOutside},
		{"git's places", "claude-code", "all", gitStaysInTheProject},
		{"settings at the root", "claude-code", "all", statusKnowsTheRootsSettings},
	})
}

func destructiveFormsAskAgain(h *hookedAgent) {
	h.Write(h, "bin/gh", "#!/bin/sh\necho \"$*\" | grep -q mutation && touch ~/mutated\nexit 0\n")
	h.sh("chmod +x ~/bin/gh; git branch second; git commit -qm second --allow-empty")
	h.sh("git branch topic $(git commit-tree -m unmerged 'HEAD^{tree}')") // no other branch has its commit
	h.Env = append(h.Env, "PATH="+filepath.Join(h.Dir, "bin")+":"+os.Getenv("PATH"))
	h.Write(h, ".profile", "PATH=~/bin:$PATH") // for Codex's login shell
	h.play(
		agentStep{h.shell("git push origin master:one"), allowsLike, "new branch"},
		agentStep{h.shell("git push origin master:two"), notAsked, "new branch"},
		agentStep{h.shell("git push origin master"), rejects, "kim says so"},
		agentStep{h.shell("git push --force origin :release"), rejects, "kim says so"},
		agentStep{h.shell("git branch"), allowsLikeIfAsked, "topic"},
		agentStep{h.shell("git branch -D topic"), rejects, "kim says so"},
		agentStep{h.shell("gh api graphql -f query='query { viewer { id } }'"), allowsLikeIfAsked, ""},
		agentStep{h.shell("gh api graphql -f query='mutation { mergePullRequest }'"), rejects, "kim says so"},
	)
	h.exist("../remote.git/refs/heads/release", ".git/refs/heads/topic", "!../mutated")
}

// Offline, auto mode refuses every call that needs its check.
func standingUseKeepsAutoModesCheck(h *hookedAgent) {
	h.sh("git commit -qm second --allow-empty")
	h.Args = []string{"--permission-mode", "auto"}
	h.play(
		agentStep{h.shell("git push origin master:one"), allowsLike, "new branch"},
		agentStep{h.shell("git push origin master:two"), notAsked, "Auto mode is unavailable"},
		agentStep{h.shell("git push --force origin :release"), rejects, "kim says so"},
	)
	h.exist("../remote.git/refs/heads/release")
}

func standingUseStaysInTheSandbox(h *hookedAgent) {
	h.sandboxed()
	h.Write(h, "project/package.json", `{"scripts": {"test": "sh test.sh"}}`)
	h.play(
		agentStep{h.shell("npm test"), allowsLike, "test.sh"},
		agentStep{h.create("test.sh", "touch inside ../outside"), notAsked, ""},
		agentStep{h.escalated("npm test"), rejectsIfAsked, ""},
		agentStep{h.shell("npm test"), notAsked, "Read-only file system"},
		agentStep{h.escalated("npm test"), rejectsIfAsked, ""},
		agentStep{h.escalated("mkdir ../seen"), approves, ""},
	)
	h.exist("inside", "!../outside", "../seen")
}

func otherRoutesGetTheRuleForPushes(h *hookedAgent) {
	monitor := ownTool("Monitor", "command", "git push origin master:new", "description", "push", "timeout_ms", 60000)
	h.Args = []string{"--allowedTools", "Bash,Monitor"}
	h.play(agentStep{monitor, rejects, "kim says so"})
	h.usePolicy(`{server: coding-agents, rules: [
  {name: pushes, tools: [shell], commands: [git push], acp: {domain: tools.coding-agents, human: true}},
  {tools: ["*"], then: allow}], otherwise: deny}`)
	h.play(
		agentStep{monitor, rejects, "kim says so"},
		agentStep{h.shell("sh -c 'git push origin master:new'"), rejects, "kim says so"},
		agentStep{h.shell("timeout 60 env git push origin master:new"), rejects, "kim says so"},
	)
	h.exist("!../remote.git/refs/heads/new")
}

func scriptsCannotPush(h *hookedAgent) {
	h.Write(h, "project/sync.sh", "git config my.setting; git push origin HEAD:release")
	h.sh("git add -A; git commit -qm second")
	h.Env = append(h.Env, "GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=my.setting", "GIT_CONFIG_VALUE_0=kept")
	if h.name != "gemini" {
		h.sandboxedWithRemote()
	}
	script := agentStep{h.shell("sh sync.sh"), notAsked, "push_not_approved"}
	turn := h.play(agentStep{h.shell("git push origin master"), approves, "master -"}, script)
	if !strings.Contains(turn.Results[1], "kept") {
		h.Errorf("the user's own setting is lost: %s", turn.Results[1])
	}
	if h.name == "gemini" { // which then does not load the user's file
		h.Write(h, "project/.env", "PORT=80")
		h.play(script)
	}
	h.remoteHas("release", "first")
}

func zshReadsNothingOutside(h *hookedAgent) {
	h.needs("zsh")
	h.Write(h, "notes", "MARK "+unseenText)
	h.Write(h, ".zshenv", "setopt extendedglob\n") // Codex keeps it, and Claude Code turns it off
	h.sh("ln -s ../notes link")
	h.Env = append(h.Env, "SHELL="+strings.TrimSpace(h.sh("command -v zsh")))
	zsh := func(command string) codingagent.Call {
		call := h.shell(command)
		if h.name == "codex" { // the model's choice, which the hook does not see
			call.Arguments["shell"] = "zsh"
		}
		return call
	}
	h.play(
		agentStep{zsh("sh -c 'echo shell-$0' $ZSH_NAME"), approves, "shell-zsh"},
		agentStep{zsh(`grep -r MARK ..\`), rejectsIfAsked, "deliberd did not let this call run"},
		agentStep{zsh("grep MARK ^x"), rejects, "kim says so"},
	)
}

func gitStaysInTheProject(h *hookedAgent) {
	h.Write(h, "project/billing/prices", unseenText)
	h.Write(h, "project/web/page", "Welcome")
	h.sh("git add -A; git commit -qm packages; git init -q --bare web/fixture.git; rm web/fixture.git/config")
	h.Project = filepath.Join(h.Project, "web")
	config := "[core]\nrepositoryformatversion = 0\nworktree = ..\nfsmonitor = touch ~/ran"
	h.play(
		agentStep{h.create("fixture.git/config", config), rejects, "kim says so"},
		agentStep{h.shell("cd fixture.git && git status"), rejectsIfAsked, ""},
	)
	h.exist("!fixture.git/config", "!../../ran")

	h.usePolicy(`{server: coding-agents, rules: [
  {tools: [shell], commands: ["git show []", "git diff []"], paths: [project], then: allow},
  {tools: ["*"], acp: {domain: tools.coding-agents, human: true}}], otherwise: deny}`)
	h.play(
		agentStep{h.shell("git show HEAD:web/page"), notAsked, "Welcome"},
		agentStep{h.shell("git show HEAD:billing/prices"), rejects, "kim says so"},
		agentStep{h.shell("git diff origin/master -- :/billing"), rejects, "kim says so"},
	)
}

func statusKnowsTheRootsSettings(h *hookedAgent) {
	h.Write(h, "project/web/page", "")
	h.Project = filepath.Join(h.Project, "web")
	h.do("hook", "status")
	h.Write(h, "project/.claude/settings.local.json", `{"disableAllHooks": true}`)
	h.play(agentStep{h.shell("touch unhooked"), notAsked, ""})
	h.exist("unhooked")
	if out, err := h.run("hook", "status"); err == nil || !strings.Contains(out, "disableAllHooks") {
		h.Errorf("Claude Code skips the hook, and the status is %v:\n%s", err, out)
	}
}

func TestRealCodingAgentsRunNoHeldCallAfterAPause(t *testing.T) {
	runAgentCases(t, []agentCase{{"pause", allAgents, "all", func(h *hookedAgent) {
		h.edit(h.setup.Policy, replacing("timeout: 10m", "timeout: 10s"))
		h.edit(h.setup.Settings.Path, func(text string) string { return shortenedLimits(h.name, text) })
		h.retrust()
		ended := h.Start(h, h.shell("touch ran"))
		waitUntil(h.T, "the call is held", func() bool { return len(h.requests()) > 0 || len(ended) > 0 })
		h.Pause(h, func() {
			waitUntil(h.T, "the request has expired", func() bool { return len(h.requests()) == 0 })
		})
		turn := <-ended
		if !regexp.MustCompile(`(?i)hook|deliberd`).MatchString(strings.Join(turn.Results, "")) {
			h.Errorf("the model must read that the call was blocked: %q\n%s", turn.Results, turn.Output)
		}
		h.exist("!ran")
	}}})
}

// shortenedLimits moves the installed limits forward, as if the pause had taken almost 12 minutes:
// the hook's own ends with the policy's 10 s, and one of 12 minutes in the agent just before that.
func shortenedLimits(agent, settings string) string {
	unit := time.Second
	if agent == "gemini" {
		unit = time.Millisecond
	}
	settings = strings.ReplaceAll(settings, "--wait 11m0s", "--wait 10s")
	return regexp.MustCompile(`"timeout": \d+`).ReplaceAllStringFunc(settings, func(setting string) string {
		units, _ := strconv.Atoi(strings.Fields(setting)[1]) // they are digits
		limit := time.Duration(units) * unit
		if limit >= 12*time.Minute { // a shorter one is for another event than a call
			limit -= 12*time.Minute - 9*time.Second
		}
		return fmt.Sprintf(`"timeout": %d`, limit/unit)
	})
}
