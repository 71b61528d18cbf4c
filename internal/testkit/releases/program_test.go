package releases

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAReleasesProgramIsBuiltOnceAndKeptByItsCommit(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "programs")
	t.Setenv(ProgramsVariable, dir)
	builds := 0
	for _, commit := range []string{"aaaaaaa", "bbbbbbb", "aaaaaaa"} {
		path := kept(t, commit, func(path string) {
			builds++
			if err := os.WriteFile(path, []byte(commit), 0o755); err != nil {
				t.Fatal(err)
			}
		})
		if content, err := os.ReadFile(path); err != nil || string(content) != commit {
			t.Errorf("the program of %s holds %q (%v)", commit, content, err)
		}
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 2 || builds != 2 {
		t.Errorf("%d builds have left %v (%v), want two programs", builds, files, err)
	}
}
