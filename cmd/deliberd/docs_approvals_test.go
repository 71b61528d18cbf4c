//go:build e2e

package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/freeport"
)

func TestTheCommandsOfTheAPIGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/api.md", `"deploy":"4.2.0"`, `"code":-32001`, `"code":"token_missing"`, "event: agora.proposed")
}

func TestTheCommandsOfTheWebhookGuideWork(t *testing.T) {
	t.Parallel()
	if err := exec.Command("python3", "-c", "import cryptography").Run(); err != nil {
		t.Skipf("the example receiver needs Python with the package cryptography: %v", err)
	}
	out := followWith(t, []string{fmt.Sprint("PORT=", freeport.Find(t))}, "docs/reference/webhooks.md")
	for _, want := range []string{"agora.resolved ada/deploy", "acp.resolved agora.*", "whpk_"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestTheCommandsOfTheSingleSignOnGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/guide/sso.md", "::sso", "https://sso.example.com/callback")
}

func TestTheCommandsOfTheVerificationGuideWork(t *testing.T) {
	t.Parallel()
	wantWords(t, follow(t, "docs/guide/verify.md", "cmd/deliberd/testdata/pages/verify-more.md"),
		"1 of 2 approvals", "approval approved by ada, kim for eve", "other_call",
		"verified the signatures of ada, kim", "does not name the call",
		"VINDICATED", "ben", "proven", `"pump A" by ada`, "dissent vindicated",
		`the verdict proved wrong; the correct answer is "pump B"; vindicated: ben`,
		"wrote pump.pdf", "wrote pump.csv", `"traceId":"4bf92f3577b34da6a3ce929d0e0e4736"`, `"name":"deliberatic.fast"`,
		"proven deliberatic.decided", "signed by a checkpoint that you trust")
}

func TestTheCommandsOfTheCodingAgentsGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/guide/coding-agents.md", "claude-code in force", "then defer (otherwise)",
		"like shell, publishes: npm publish …", `"permissionDecision":"allow"`, "removed from", "kim, lee")
}

func TestTheCommandsOfTheTeamGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/guide/team.md", "Claim team.*", "/#/enrol/", "claude-code in force domain:team.agents@1",
		"have them add a passkey", "(releases)", "does: [shared]",
		"team.push", "revoked agent eve eve-laptop", "this machine has been removed from the team")
}

func TestAGitServerTakesOnlyTheApprovedPush(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("the commands use git")
	}
	env := []string{"GIT_CONFIG_GLOBAL=" + os.DevNull, "GIT_CONFIG_NOSYSTEM=1"}
	out := followWith(t, env, "docs/guide/protect-branch.md", "cmd/deliberd/testdata/pages/git-refusals.md")
	wantWords(t, out, "This push needs an approval", "approved in eve/open", "all refusals hold")
}

func TestHooksAndExecFollowThePolicyInTheCluster(t *testing.T) {
	t.Parallel()
	wantWords(t, follow(t, "cmd/deliberd/testdata/pages/cluster-policy.md"), "the policy has held throughout")
}

func TestTheCommandsOfTheToolCallsGuideWork(t *testing.T) {
	needInterpreters(t)
	t.Parallel()
	wantWords(t, follow(t, "docs/guide/tool-calls.md", "cmd/deliberd/testdata/pages/agents-decide.md"),
		"2 yes and 0 no", "deployed", `"command":"echo deployed"`, "approval approved by ada, kim for eve",
		"wait for a human in ops.notes", "(dry_run)", "wrote plan.draft",
		"cannot be restored", `kim (reject): "we still need it"`, "(not_approved)", "ship it",
		`the verdict is "allow"`, `cyd (deny): "the arguments mention a password"`)
}

func TestTheCommandsOfTheAgentsGuideWork(t *testing.T) {
	needInterpreters(t)
	t.Parallel()
	wantGuideOutput(t, "docs/guide/agents.md",
		"approved, 1 yes and 0 no", "pushed", "nothing may be forced",
		"You are fay. Asks shown: 1 of 1", "tool: deliberatic_submit_position", "You are ben. Asks shown: 1 of 1",
		"You are asked: position", "ben-laptop", "revoked")
}
