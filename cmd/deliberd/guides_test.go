package main

import (
	"os/exec"
	"strings"
	"testing"
)

// wantGuideOutput runs the commands of a page and looks for each wanted string in
// their output, in which every run of white space counts as one space.
func wantGuideOutput(t *testing.T, page string, wanted ...string) {
	t.Helper()
	out := follow(t, page)
	words := strings.Join(strings.Fields(out), " ")
	for _, want := range wanted {
		if !strings.Contains(words, want) {
			t.Errorf("the commands of %s do not print %q; they print:\n%s", page, want, out)
		}
	}
}

func TestTheCommandsOfTheCoalitionGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/coalition/coalition.md",
		"as mia", `mia does "cook for five on Friday"`, "what cook for five on Friday", "to do: cook for five", "as guest-1", "Hold the fair", "answer waiting", "answer yes", "receipts", "visible events")
}

func TestTheCommandsOfTheWebhookGuideWork(t *testing.T) {
	t.Parallel()
	if err := exec.Command("python3", "-c", "import cryptography").Run(); err != nil {
		t.Skipf("the example receiver needs Python with the package cryptography: %v", err)
	}
	wantGuideOutput(t, "docs/connect/webhooks.md", "agora.resolved ada/deploy", "acp.resolved agora.*", "whpk_")
}

func TestTheCommandsOfTheOperationsGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/operate/operations.md",
		"ready yes", "CONTACT LAG DISK FREE VERSION", `"ready":true`, "quota 20000 actions", "# HELP deliberd_disk_full",
		"fsync takes", "wrote debug.zip")
}

func TestTheCommandsOfTheRecoveryGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/operate/recovery.md", "voters 4", "epoch 3",
		"survives, has applied the record", "1000 EUR", "approved", "recovered: epoch 4", "voters 3")
}

func TestTheCommandsOfTheDeploymentGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/operate/deployment.md", "operator/moved", "/dns4/localhost/tcp/")
}

func TestTheCommandsOfTheApprovalsGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/connect/approvals.md", "status pending", "approval approved by ada, kim for eve", "other_call")
}

func TestTheCommandsOfTheHookGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/connect/hooks.md", "claude-code in force", "then allow (harmless commands)", "like shell: npm test …", `"permissionDecision":"allow"`, "removed from")
}

func TestTheCommandsOfTheExecGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/connect/exec.md", "2 yes and 0 no", "deployed", "approval approved by ada, kim for eve")
}
