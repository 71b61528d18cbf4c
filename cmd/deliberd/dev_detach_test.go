package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// devLab runs commands against the development cluster in a directory of its own.
type devLab struct {
	*testing.T
	dir string
}

func newDevLab(t *testing.T) *devLab {
	t.Parallel()
	l := &devLab{T: t, dir: filepath.Join(t.TempDir(), strings.Repeat("deep ", 20)+"lab")} // too long for a socket's path
	t.Cleanup(func() { l.process("dev", "stop", "--dir", l.dir) })
	return l
}

// process runs the program itself, which --detach starts again.
func (l *devLab) process(args ...string) (code int, out, errs string) {
	l.Helper()
	bin, err := buildOnce()
	if err != nil {
		l.Fatal(err)
	}
	var stdout, stderr bytes.Buffer
	cmd := exec.Command(bin, append(args, "--timeout", "2m")...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = filepath.Dir(l.dir), &stdout, &stderr
	cmd.Env = append(os.Environ(), "DELIBERD_CONFIG="+l.config()) // as a guide leaves it, also before the file exists
	if err := cmd.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		l.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), stdout.String(), stderr.String()
}

func (l *devLab) config() string { return filepath.Join(l.dir, "deliberd.yaml") }

func (l *devLab) detach(more ...string) (code int, out, errs string) {
	return l.process(append([]string{"dev", "--detach", "--dir", l.dir, "--nodes", "1", "--http", "127.0.0.1:0"}, more...)...)
}

// ok runs a client command in this process, and returns its output without the last line break.
func (l *devLab) ok(args ...string) string {
	l.Helper()
	code, out, errs := (&shell{t: l.T}).run(append(args, "--config", l.config(), "--timeout", "2m")...)
	if code != cli.ExitDone {
		l.Fatalf("deliberd %s: exit %d\n%s%s", strings.Join(args, " "), code, out, errs)
	}
	return strings.TrimSuffix(out, "\n")
}

func TestADetachedClusterIsReadyUntilItIsStoppedAndThenResumes(t *testing.T) {
	testmode.E2E(t)
	l := newDevLab(t)
	code, out, errs := l.detach()
	for _, want := range []string{"node 1", "/enrol/", "export DELIBERD_CONFIG=", "deliberd dev stop --dir '"} {
		if code != cli.ExitDone || !strings.Contains(out, want) {
			t.Fatalf("exit %d, want an output with %q:\n%s%s", code, want, out, errs)
		}
	}
	cluster := l.ok("status", "--field", "cluster_id")
	round := l.ok("agora", "propose", "--action", "{}", "--voters", "kim", "--approvals", "1", "--field", "result.roundId")

	if code, out, errs := l.detach("--field", "unchanged"); code != cli.ExitDone || out != "true\n" || !strings.Contains(errs, "already runs") {
		t.Errorf("a second start: exit %d\n%s%s", code, out, errs)
	}
	if code, _, errs := l.process("dev", "--dir", l.dir); code != cli.ExitRefused || !strings.Contains(errs, "(dev_cluster_running)") {
		t.Errorf("a start in the foreground: exit %d\n%s", code, errs)
	}
	for _, want := range []string{"true", "false"} { // the configuration names the directory
		if got := l.ok("dev", "stop", "--field", "stopped"); got != want {
			t.Errorf("stopped is %s, want %s", got, want)
		}
	}

	code, out, errs = l.detach("--json") // at once, so the nodes must have released their files
	var started struct{ Config string }
	if err := json.Unmarshal([]byte(out), &started); err != nil || code != cli.ExitDone || started.Config != l.config() {
		t.Fatalf("the restart: exit %d\n%s%s", code, out, errs)
	}
	if got := l.ok("status", "--wait", "2m", "--field", "cluster_id"); got != cluster {
		t.Errorf("the cluster is %s after the restart, and was %s", got, cluster)
	}
	if got := l.ok("approve", round, "--yes", "--as", "kim", "--field", "status"); got != "approved" {
		t.Errorf("the round from before the restart is %s", got)
	}
}

func TestTheDemosProofVerifiesAndItsLeeCanBeRegisteredAgain(t *testing.T) {
	testmode.E2E(t)
	l := newDevLab(t)
	code, text, errs := l.detach("--demo", "--field", "demo.verification.proof")
	file := filepath.Join(l.dir, "call.proof")
	if code != cli.ExitDone || os.WriteFile(file, []byte(text), 0o600) != nil {
		t.Fatalf("exit %d\n%s%s", code, text, errs)
	}
	l.ok("proof", "verify", file, "--trust", filepath.Join(l.dir, "node1", "genesis.json"), "--approvers", "kim,lee", "--approvals", "2",
		"--call", `{"server":"shop","tool":"refund","arguments":{"order":1042,"euros":40}}`)
	l.ok("agent", "new", "lee") // as the test helpers of the released SDKs do
	l.ok("agent", "register", "lee", "--kind", "human", "--as", "operator")

	round := l.ok("round", "list", "--field", "rounds.0.round")
	if types := l.ok("round", "watch", round, "--field", "type"); !strings.HasSuffix(types, "\ndeliberatic.decided") {
		t.Errorf("the stream's types are\n%s", types)
	}
	if got := l.ok("proof", "get", "--decision", round, "--field", "v"); got != "1" {
		t.Errorf("the field v of an exported proof is %s", got)
	}
}

func TestADetachedStartThatFailsSaysWhy(t *testing.T) {
	testmode.E2E(t)
	l := newDevLab(t)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	for _, c := range []struct {
		flag, want string
		exit       int
	}{
		{"--http=" + taken.Addr().String(), "(port_in_use)", cli.ExitRefused},
		{"--http=nonsense", "no host:port", cli.ExitRefused},
		{"--nodes=0", "--nodes is 0", cli.ExitUsage},
		{"--exit", "only one of them", cli.ExitUsage},
	} {
		if code, out, errs := l.detach(c.flag); code != c.exit || out != "" || !strings.Contains(errs, c.want) {
			t.Errorf("%s: exit %d, want %d with %q:\n%s%s", c.flag, code, c.exit, c.want, out, errs)
		}
	}
}

func TestDevStopIsHarmlessWhereNoClusterRuns(t *testing.T) {
	s := newShell(t)
	s.fails(cli.ExitRefused, "no_dev_cluster", "dev", "stop", "--dir", "none")
	s.fails(cli.ExitRefused, "no_dev_cluster", "dev", "stop")
	if _, err := os.Stat("none"); !os.IsNotExist(err) {
		t.Errorf("the directory was created: %v", err)
	}
	s.write("dev-node.lock", "")
	s.write("dev-node.pid", fmt.Sprint(os.Getpid())) // a killed cluster's ID, now that of this test
	if got := s.ok("dev", "stop", "--dir", ".", "--field", "stopped"); got != "false\n" {
		t.Errorf("stopped is %s", got)
	}
}
