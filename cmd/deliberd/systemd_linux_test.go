//go:build e2e

package main

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// unit holds the settings of the packaged systemd unit, split into words.
type unit map[string][]string

func readUnit(l *lab) unit {
	text, err := os.ReadFile("../../packaging/debian/deliberd.service")
	if err != nil {
		l.Fatal(err)
	}
	u := unit{}
	for line := range strings.Lines(string(text)) {
		if key, value, ok := strings.Cut(line, "="); ok {
			u[key] = append(u[key], strings.Fields(value)...)
		}
	}
	if got := fmt.Sprint(u["Restart"], u["LimitCORE"], u["CoredumpFilter"]); got != "[on-failure] [0] [0]" {
		l.Fatalf("Restart, LimitCORE and CoredumpFilter are %s; a core dump would hold keys", got)
	}
	return u
}

// command is the unit's command for a node's directory, with the unit's environment and core limit.
func (u unit) command(l *lab, p *proc) *exec.Cmd {
	cmd := exec.CommandContext(l.Context(), "sh", "-c", `ulimit -c 0 && echo 0 >/proc/self/coredump_filter && exec "$@"`, "sh", l.bin)
	for _, arg := range u["ExecStart"][1:] {
		cmd.Args = append(cmd.Args, strings.Replace(arg, "/etc/deliberd", p.Home, 1))
	}
	cmd.Dir, cmd.Env = p.Home, append([]string{"PATH=" + os.Getenv("PATH")}, u["Environment"]...)
	return cmd
}

// restarts applies the rules of Restart=on-failure in systemd.service(5).
func (u unit) restarts(ended *os.ProcessState) bool {
	status := ended.Sys().(syscall.WaitStatus)
	if !status.Signaled() {
		return !ended.Success() && !slices.Contains(u["RestartPreventExitStatus"], fmt.Sprint(status.ExitStatus()))
	}
	name, clean := map[syscall.Signal]string{syscall.SIGHUP: "SIGHUP", syscall.SIGINT: "SIGINT", syscall.SIGTERM: "SIGTERM", syscall.SIGPIPE: "SIGPIPE"}[status.Signal()]
	return !clean || slices.Contains(u["RestartForceExitStatus"], name)
}

func TestSystemdRestartsACrashedNode(t *testing.T) {
	l := newLab(t)
	u, p := readUnit(l), l.place("node")
	l.do(p.SetupArgs("init")...)
	for _, signal := range []syscall.Signal{syscall.SIGSEGV, syscall.SIGABRT, syscall.SIGKILL, syscall.SIGTERM} {
		cmd := u.command(l, p)
		p.Start(cmd)
		l.awaitReady(p)
		if err := p.Signal(signal); err != nil {
			t.Fatal(err)
		}
		if err := p.Wait(); u.restarts(cmd.ProcessState) != (signal != syscall.SIGTERM) {
			t.Errorf("after the signal %q, the node ends with %v; restarted: %t", signal, err, u.restarts(cmd.ProcessState))
		}
	}
}

func TestSystemdDoesNotRestartANodeWithABadConfiguration(t *testing.T) {
	l := newLab(t)
	u, p := readUnit(l), l.place("node")
	l.do(p.SetupArgs("init")...)
	file := p.Config()
	for _, text := range []string{"http: [", "no_such_key: 1", "log_level: loud", "listen: [nonsense]", "http: nonsense", "tls_cert: without-a-key.pem"} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		cmd := u.command(l, p)
		if out, err := cmd.CombinedOutput(); err == nil || u.restarts(cmd.ProcessState) {
			t.Errorf("%q: %v: %s", text, err, out)
		}
	}
}
