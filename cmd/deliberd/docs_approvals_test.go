package main

import (
	"os/exec"
	"testing"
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
	wantGuideOutput(t, "docs/reference/webhooks.md", "agora.resolved ada/deploy", "acp.resolved agora.*", "whpk_")
}

func TestTheCommandsOfTheApprovalsGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/approvals.md", "status pending", "approval approved by ada, kim for eve", "other_call")
}

func TestTheCommandsOfTheHookGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/hooks.md", "claude-code in force", "then allow (harmless commands)", "like shell: npm test …", `"permissionDecision":"allow"`, "removed from")
}

func TestTheCommandsOfTheExecGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/exec.md", "2 yes and 0 no", "deployed", "approval approved by ada, kim for eve")
}
