package toolcmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestEveryUsualWayToGiveAServerTheKeysIsNoticed(t *testing.T) {
	home, project := filepath.Join(t.TempDir(), "a home"), t.TempDir()
	keys := filepath.Join(home, ".local", "keys")
	os.MkdirAll(keys, 0o700)
	os.Symlink(home, filepath.Join(project, "link"))
	t.Setenv("HOME", home)
	for word, exposed := range map[string]bool{
		home: true, "--root=" + home: true, "link": true, "~": true, "server ~/.local": true, "$HOME": true, "link:/mnt": true, "/": true,
		project: false, "--root=": false, "": false, "~/project": false, "https://tools.example/": false,
	} {
		o := GateOptions{command: []string{"server", word}, workdir: project}
		if got := o.exposure(keys); strings.HasPrefix(got, "given") != exposed {
			t.Errorf("%q: %q", word, got)
		}
	}
	t.Chdir(home)
	if got := (&GateOptions{command: []string{"server"}}).exposure(keys); got != "started in "+home {
		t.Error(got)
	}
}
