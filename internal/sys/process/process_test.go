//go:build e2e && (linux || darwin)

package process

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
)

func TestTheStarterIsFoundAboveItsShells(t *testing.T) {
	cmd := exec.Command("sh", "-c", `sh -c 'echo $$; read line'; true`)
	in, _ := cmd.StdinPipe()
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var inner int
	fmt.Fscan(out, &inner)
	if pid, known := aboveShells(inner); !known || pid != os.Getpid() {
		t.Errorf("above %d is %d (%v), want %d", inner, pid, known, os.Getpid())
	}
	in.Close()
	cmd.Wait()
	if pid, known := aboveShells(inner); known {
		t.Errorf("a process that has ended has the starter %d", pid)
	}
}
