//go:build unix

package transport

import (
	"os/exec"
	"strconv"
	"syscall"
)

// group is a server and the processes that it has started.
type group struct {
	target   int       // of kill(2)
	watchdog *exec.Cmd // nil: none
}

// watchdogScript ends a process group as Close would, once the script's input ends, which is when the gate dies.
// Clients kill a gate that takes a moment to stop, and their signals do not reach the server's group.
const watchdogScript = `read line; for signal in TERM KILL; do sleep 2; kill -s $signal -- "$1" || exit; done`

// startGroup starts a server in a session of its own. In a mere process group, a server that
// reads the terminal would be stopped without a message.
func startGroup(cmd *exec.Cmd) (*group, error) {
	alone := cmd.SysProcAttr != nil
	if !alone {
		cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	if alone {
		return &group{target: cmd.Process.Pid}, nil
	}
	g := &group{target: -cmd.Process.Pid}
	watchdog := exec.Command("/bin/sh", "-c", watchdogScript, "deliberd-gate-watchdog", strconv.Itoa(g.target))
	watchdog.Env, watchdog.SysProcAttr = []string{"PATH=/usr/bin:/bin"}, &syscall.SysProcAttr{Setsid: true}
	if _, err := watchdog.StdinPipe(); err == nil && watchdog.Start() == nil { // a container may have no shell
		g.watchdog = watchdog
	}
	return g, nil
}

func (g *group) empty() bool { return syscall.Kill(g.target, 0) != nil }

func (g *group) signal(signal syscall.Signal) { _ = syscall.Kill(g.target, signal) } // it may just have ended

// release ends the watchdog of a group that has ended.
func (g *group) release() {
	if g.watchdog != nil {
		_ = g.watchdog.Process.Kill()
		_ = g.watchdog.Wait() // it reports the kill
	}
}
