package codingagent

import (
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// offlineEnv marks the process that [Offline] has started.
const offlineEnv = "DELIBERD_TEST_OFFLINE"

// Offline runs the calling test again, in a process whose network has only loopback, and returns
// false. In that process it returns true. It skips the test unless the agents are installed.
func Offline(t *testing.T) bool {
	t.Helper()
	if os.Getenv(prefixEnv) == "" {
		t.Skip(prefixEnv + " names no directory with the coding agents; .ci/extended agents installs them")
	}
	if os.Getenv(offlineEnv) != "" {
		if err := startLoopback(); err != nil {
			t.Fatal(err)
		}
		return true
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout=20m")
	cmd.Env = append(os.Environ(), offlineEnv+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	out, err := cmd.CombinedOutput()
	if t.Logf("%s", out); err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()) {
		t.Fatalf("the test did not pass in its own user and network namespaces: %v", err)
	}
	return false
}

// inOwnGroup starts the command in a new process group, and ends that whole group with its context.
func inOwnGroup(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}

// Pause stops the process group of the latest turn until the function returns, as a laptop's sleep does.
func (h *Home) Pause(t testing.TB, during func()) {
	if err := syscall.Kill(-h.cmd.Process.Pid, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	defer syscall.Kill(-h.cmd.Process.Pid, syscall.SIGCONT)
	during()
}

func startLoopback() error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(socket)
	request, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_UP)
	return unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, request)
}

// isOffline reports whether no interface but loopback is up.
func isOffline() bool {
	interfaces, err := net.Interfaces()
	for _, i := range interfaces {
		if i.Flags&net.FlagUp != 0 && i.Flags&net.FlagLoopback == 0 {
			return false
		}
	}
	return err == nil
}
