package main

import (
	"testing"
)

func TestTheCommandsOfTheOperationsGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/operations.md",
		"ready yes", "CONTACT LAG DISK FREE VERSION", `"ready":true`, "quota 20000 actions", "# HELP deliberd_disk_full",
		"fsync takes", "wrote debug.zip")
}

func TestTheCommandsOfTheRecoveryGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/recovery.md", "voters 4", "epoch 3",
		"survives, has applied the record", "1000 EUR", "approved", "recovered: epoch 4", "voters 3")
}

func TestTheCommandsOfTheDeploymentGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/deployment.md", "operator/moved", "/dns4/localhost/tcp/")
}
