//go:build unix

package localnode

import (
	"os"
	"syscall"
)

// detached keeps the signals for a terminal or a process group from the node.
func detached() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }

func terminate(p *os.Process) error { return p.Signal(syscall.SIGTERM) }
