package panel

import (
	"os"
	"runtime"
	"strings"
	"testing"
)

// The guide's commands for coding agents use this variable by its name.
func TestACommandGetsAnEmptyDirectoryForOneRun(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("the command is for a POSIX shell")
	}
	reply, err := command(`cd "${DELIBERD_EMPTY_DIR:?}" && test -z "$(ls -A)" && pwd`).ChatAs(t.Context(), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	dir := strings.TrimSpace(reply.Text)
	if _, err := os.Stat(dir); dir == "" || !os.IsNotExist(err) {
		t.Errorf("after the run, the directory %q gives the error %v, want it removed", dir, err)
	}
}
