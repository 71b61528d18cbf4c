//go:build unix

package disk

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestAUsersFileKeepsItsLinkAndLosesPermissionsThatAreTooWide(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	target, link := filepath.Join(dir, "target"), filepath.Join(dir, "link")
	if err := errors.Join(os.WriteFile(target, []byte("old"), 0o600), os.Chmod(target, 0o640), os.Symlink(target, link)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ perm, want fs.FileMode }{{0o666, 0o640}, {0o600, 0o600}} {
		if err := WriteFile(link, []byte(c.perm.String()), c.perm); err != nil {
			t.Fatal(err)
		}
		text, _ := os.ReadFile(target)
		if info, err := os.Stat(target); err != nil || info.Mode() != c.want || string(text) != c.perm.String() {
			t.Errorf("with %v: %q, %v, %v", c.perm, text, info.Mode(), err)
		}
	}
}

func TestAFailedWriteLeavesTheOldFileAndNoOther(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "file")
	if err := Replace(path, []byte("old")); err != nil {
		t.Fatal(err)
	}
	write := func(failure error) func(io.Writer) error {
		return func(w io.Writer) error {
			_, err := io.WriteString(w, "new")
			return errors.Join(err, failure)
		}
	}
	if err := Stream(path, true, write(io.ErrUnexpectedEOF)); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Error(err)
	}
	if err := Stream(path, false, write(nil)); !errors.Is(err, fs.ErrExist) {
		t.Error(err)
	}
	text, _ := os.ReadFile(path)
	if all, _ := os.ReadDir(filepath.Dir(path)); string(text) != "old" || len(all) != 1 {
		t.Errorf("%q in %v", text, all)
	}
}
