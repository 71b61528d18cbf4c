//go:build unix

package git

import (
	"os/exec"
	"syscall"
)

// detach gives git a session of its own, so that SSH has no terminal to prompt on, and is stopped together with git.
func detach(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}
