//go:build unix

package disk

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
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

func TestANewFileIsSyncedBeforeItHasItsName(t *testing.T) {
	path := filepath.Join(t.TempDir(), strings.Repeat("é", 127))
	var changes []Kind
	Watch(func(c Change, do func() error) error {
		if _, err := os.Lstat(path); err == nil && (c.Kind == Writes || c.Kind == Syncs) {
			t.Errorf("the file has its name before change %v", c.Kind)
		}
		changes = append(changes, c.Kind)
		return do()
	})
	defer Watch(nil)
	if err := WriteNew(path, []byte("key"), 0o600); err != nil {
		t.Fatal(err)
	}
	text, _ := os.ReadFile(path)
	if info, err := os.Stat(path); err != nil || info.Mode() != 0o600 || string(text) != "key" {
		t.Errorf("got %q, %v, %v", text, info, err)
	}
	if want := []Kind{Creates, Writes, Syncs, Removes, SyncsDir}; !slices.Equal(changes, want) {
		t.Errorf("got the changes %v, want %v", changes, want)
	}
}

func TestANewFileNeverTakesANameThatExists(t *testing.T) {
	dir := t.TempDir()
	file, link, late := filepath.Join(dir, "file"), filepath.Join(dir, "link"), filepath.Join(dir, "late")
	if err := errors.Join(os.WriteFile(file, []byte("theirs"), 0o600), os.Symlink("missing", link)); err != nil {
		t.Fatal(err)
	}
	Watch(func(c Change, do func() error) error {
		if c.Kind == Creates && !strings.Contains(c.Path, "late") {
			return syscall.ENOSPC
		}
		if c.Kind == Syncs { // another writer is faster
			return errors.Join(do(), os.WriteFile(late, []byte("theirs"), 0o600))
		}
		return do()
	})
	defer Watch(nil)
	for _, path := range []string{file, link, late} {
		if err := WriteNew(path, []byte("mine"), 0o600); !errors.Is(err, fs.ErrExist) {
			t.Errorf("%s: got %v, want that it exists", path, err)
		}
		if text, _ := os.ReadFile(path); string(text) == "mine" {
			t.Errorf("%s was written", path)
		}
	}
	if all, _ := os.ReadDir(dir); len(all) != 3 {
		t.Errorf("the directory holds %v", all)
	}
}

func TestWithoutHardLinksOnlyTheFirstWriterGetsTheName(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	first, second, path := filepath.Join(dir, "first"), filepath.Join(dir, "second"), filepath.Join(dir, "file")
	if err := errors.Join(os.WriteFile(first, []byte("first"), 0o600), os.WriteFile(second, []byte("second"), 0o600)); err != nil {
		t.Fatal(err)
	}
	if err := renameOverClaim(filepath.Join(dir, "missing"), path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing file: %v", err)
	}
	if err := renameOverClaim(first, path); err != nil {
		t.Errorf("the first writer: %v", err)
	}
	if err := renameOverClaim(second, path); !errors.Is(err, fs.ErrExist) {
		t.Errorf("the second writer: %v", err)
	}
	if text, err := os.ReadFile(path); string(text) != "first" {
		t.Errorf("got %q, %v", text, err)
	}
}

func TestANewFileNeedsNoDirectoryThatCanBeSynced(t *testing.T) {
	defer Watch(nil)
	for failure, want := range map[error]error{syscall.EACCES: nil, syscall.EINVAL: nil, syscall.EIO: syscall.EIO} {
		Watch(func(c Change, do func() error) error {
			if c.Kind == SyncsDir {
				return failure
			}
			return do()
		})
		if err := WriteNew(filepath.Join(t.TempDir(), "file"), nil, 0o600); !errors.Is(err, want) {
			t.Errorf("with %v: got %v, want %v", failure, err, want)
		}
	}
}
