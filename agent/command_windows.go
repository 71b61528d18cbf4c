package agent

import (
	"context"
	"os/exec"
	"strconv"
	"syscall"
)

// runShell runs a line, and kills its process tree when ctx ends first.
func runShell(ctx context.Context, line string, prepare func(*exec.Cmd)) error {
	cmd := exec.CommandContext(ctx, "cmd.exe")
	prepare(cmd)
	cmd.SysProcAttr = &syscall.SysProcAttr{CmdLine: `cmd.exe /D /S /C "` + line + `"`} // cmd has its own rules for quotes
	cmd.Cancel = func() error { return exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(cmd.Process.Pid)).Run() }
	return cmd.Run()
}
