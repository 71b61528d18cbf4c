//go:build e2e && unix

package transport_test

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/deliberd/deliberd/gate/transport"
)

// stubborn ignores the end of its input and SIGTERM, and holds its standard error open.
const stubborn = `sh -c "trap '' TERM; echo ready >&2; exec sleep 3600"`

// heldOpen starts a server and waits until it is ready. The reader ends when all its processes have.
func heldOpen(t *testing.T, start func(stderr *os.File) error) io.Reader {
	r, w, err := os.Pipe()
	if err == nil {
		t.Cleanup(func() { r.Close() })
		err = errors.Join(start(w), w.Close(), r.SetReadDeadline(time.Now().Add(time.Minute)))
	}
	if err == nil {
		_, err = bufio.NewReader(r).ReadString('\n')
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestAServerBehindALauncherEndsWithItsConnection(t *testing.T) {
	t.Parallel()
	for _, launcher := range []string{stubborn + "; true", stubborn + " & cat"} {
		var conn transport.Conn
		held := heldOpen(t, func(stderr *os.File) (err error) {
			cmd := exec.Command("sh", "-c", launcher)
			cmd.Stderr = stderr
			conn, err = transport.CommandWithPatience(cmd, 50*time.Millisecond)
			return err
		})
		conn.Close()
		if _, err := io.ReadAll(held); err != nil {
			t.Errorf("%s: the server still runs: %v", launcher, err)
		}
	}
}

func TestAServerEndsWhenItsGateIsKilled(t *testing.T) {
	if os.Getenv("PLAY_GATE") != "" {
		cmd := exec.Command("sh", "-c", stubborn+"; true")
		cmd.Stderr = os.Stderr
		conn, err := transport.Command(cmd)
		if err != nil {
			t.Fatal(err)
		}
		os.Stdout.WriteString("started\n")
		conn.Read()
		conn.Close()
		return
	}
	t.Parallel()
	gate := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	out, _ := gate.StdoutPipe()
	held := heldOpen(t, func(stderr *os.File) error {
		gate.Env, gate.Stderr = append(os.Environ(), "PLAY_GATE=1"), stderr
		return gate.Start()
	})
	bufio.NewReader(out).ReadString('\n')
	gate.Process.Kill()
	gate.Wait()
	if _, err := io.ReadAll(held); err != nil {
		t.Errorf("the server still runs: %v", err)
	}
}
