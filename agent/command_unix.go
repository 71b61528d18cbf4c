//go:build unix

package agent

import (
	"context"
	"os/exec"
	"syscall"
)

// runShell runs a line in a process group of its own, of which nothing is left afterwards.
func runShell(ctx context.Context, line string, prepare func(*exec.Cmd)) error {
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", line)
	prepare(cmd)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	if err := cmd.Start(); err != nil {
		return err
	}
	err := cmd.Wait()
	_ = cmd.Cancel() // as a rule the group is empty by now
	return err
}
