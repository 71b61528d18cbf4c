//go:build e2e

package loss

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/testkit/gittree"
)

// copyLines combines programs, sources and targets.
func copyLines() (lines []string) {
	forms := []string{
		"cp -r %s %s", "cp -rT %s %s", "cp -rn %s %s", "cp -r --parents %s %s", "cp -r -t %[2]s %[1]s", "cp -r %s %s -S .new",
		`cp -r "$@" %s %s`, "install -m 644 %s %s", "install -t %[2]s %[1]s --mode 644", "mv %s %s", "mv -nf %s %s", "mv -fn %s %s", "mv -T %s %s",
		"rsync -aI %s %s", "rsync -aIR %s %s", "rsync -aIn %s %s", "rsync -aI --delete %s %s", "rsync -aI %s %s --timeout 5",
		"rsync -aI -f'- node_modules' %s %s", "rsync -aI -T /tmp %s %s", "rsync -aI --ignore-existing %s %s",
	}
	sources := []string{"from", "from/", "from/.", "from/a", "from/sub", "from/sub/", "from/sub/..", "from/*"}
	targets := []string{"to", "to/", "to/a", "to/sub", "to/sub/", "fresh", "."}
	for _, form := range forms {
		for _, source := range sources {
			for _, target := range targets {
				lines = append(lines, fmt.Sprintf(form, source, target))
			}
		}
	}
	return lines
}

func TestACopyListsTheWorkThatTheRealProgramOverwrites(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the lines use the options of GNU's programs")
	}
	d := desk{t, gittree.New(t)}
	for _, file := range []string{"from/a", "from/sub/b"} {
		d.Write("app/"+file, "a template\n")
	}
	d.Repository("app")
	work := strings.Fields("a b sub/b to/a to/b to/sub/a to/sub/b to/from/a to/from/sub/b")
	for _, file := range work {
		d.Write("app/"+file, "work in "+file+"\n")
	}
	for _, line := range copyLines() {
		if _, err := exec.LookPath(strings.Fields(line)[0]); err != nil {
			continue
		}
		var change toolcall.Change
		_, found := d.examine(shell(line))
		found.Describe(&change)
		dir := filepath.Join(t.TempDir(), "app")
		cmd := exec.Command("sh", "-c", `mkdir "$1" && cp -R "$0"/* "$1" && cd "$1" && shift && `+line, d.Path("app"), dir)
		failed := cmd.Run() != nil
		for _, file := range work {
			content, _ := os.ReadFile(filepath.Join(dir, file))
			lost := string(content) != "work in "+file+"\n"
			listed := slices.ContainsFunc(change.Lost, func(loss toolcall.Loss) bool { return loss.Path == file })
			if lost && !listed || !lost && listed && !failed {
				t.Errorf("%s: %s is lost: %v, and listed: %v", line, file, lost, listed)
			}
		}
	}
}
