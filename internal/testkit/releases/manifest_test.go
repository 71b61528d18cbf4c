package releases

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"
)

func TestFrozenFilesAreUnchanged(t *testing.T) {
	t.Parallel()
	entries, err := os.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		release := os.DirFS(filepath.Join("testdata", e.Name()))
		want, err := fs.ReadFile(release, ManifestFile)
		if err != nil {
			t.Fatalf("%s: %v", e.Name(), err)
		}
		if got, err := Manifest(release); err != nil || !bytes.Equal(got, want) {
			t.Errorf("the files of %s have the checksums\n%s(%v), want\n%srestore them from git", e.Name(), got, err, want)
		}
	}
	for _, commit := range []string{First, Second, Third, Fourth, Fifth, Sixth} {
		if !slices.Contains(Commits(), commit) {
			t.Errorf("the releases are %v, want %s among them", Commits(), commit)
		}
	}
}

func TestAnArchiveRestoresTheZerosThatItLeavesOut(t *testing.T) {
	t.Parallel()
	files := fstest.MapFS{
		"data/state.db":  {Data: append([]byte("a\x00b"), make([]byte, 1<<20)...)},
		"data/lock":      {},
		"data/snapshots": {Mode: fs.ModeDir},
	}
	var archive bytes.Buffer
	if err := Pack(&archive, files); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := extract(&archive, dir); err != nil {
		t.Fatal(err)
	}
	for name, want := range files {
		got, _ := os.ReadFile(filepath.Join(dir, name)) // nothing for the directory
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil || info.IsDir() != want.Mode.IsDir() || !bytes.Equal(got, want.Data) {
			t.Errorf("%s: got %d bytes (%v), want %d bytes and mode %v", name, len(got), err, len(want.Data), want.Mode)
		}
	}
}
