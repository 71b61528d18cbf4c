package transport

import (
	"os"
	"os/exec"
	"strconv"
	"syscall"
)

// group is a server's process tree, which Windows can find only while its root runs.
type group struct{ root *os.Process }

func startGroup(cmd *exec.Cmd) (*group, error) {
	err := cmd.Start()
	return &group{cmd.Process}, err
}

func (g *group) empty() bool { return true }

// signal can only kill: Windows has no SIGTERM.
func (g *group) signal(signal syscall.Signal) {
	if signal == syscall.SIGKILL && exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(g.root.Pid)).Run() != nil {
		_ = g.root.Kill() // it may just have ended
	}
}

func (g *group) release() {}
