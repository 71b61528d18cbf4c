package disk

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// Replace writes a file so that a crash leaves the old or the new one whole. Only
// its owner can read it. The caller is the file's only writer, so the next call
// reuses the temporary file that a crash has left.
func Replace(path string, text []byte) error {
	f, err := Create(path + ".new")
	if err != nil {
		return err
	}
	return finish(f, WriteAt(f, text, 0), path, Rename)
}

// WriteFile is [Replace] for a file of the user's, which other processes may write
// too. It follows a symbolic link, and keeps those permissions of an existing file
// that perm allows. A device or a pipe is written directly.
func WriteFile(path string, text []byte, perm fs.FileMode) error {
	old, err := os.Stat(path)
	if err == nil && !old.Mode().IsRegular() {
		return os.WriteFile(path, text, perm)
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	f, err := createBeside(path, perm)
	if err != nil {
		return err
	}
	if old != nil {
		_ = f.Chmod(old.Mode().Perm() & perm) // some file systems have no permissions
	}
	return finish(f, WriteAt(f, text, 0), path, Rename)
}

// WriteNew writes a file that must not exist yet, so that a crash leaves it whole or
// absent. It fails with [fs.ErrExist] if the name is taken, also by a symbolic link.
func WriteNew(path string, text []byte, perm fs.FileMode) error {
	if _, err := os.Lstat(path); err == nil { // the answer even where the directory is read-only or full
		return &fs.PathError{Op: "open", Path: path, Err: syscall.EEXIST}
	}
	f, err := createBeside(path, perm)
	if err != nil {
		return err
	}
	if err := publish(f, WriteAt(f, text, 0), path, renameToNew); err != nil {
		return err
	}
	// Users may name a directory that they cannot read, or a file system that syncs no directories.
	if err := SyncDir(filepath.Dir(path)); !errors.Is(err, fs.ErrPermission) && !errors.Is(err, syscall.EINVAL) {
		return err
	}
	return nil
}

// Stream is [Replace] for content that write produces. Unless replace is set, it
// fails with [fs.ErrExist] if the file exists when the content is complete.
func Stream(path string, replace bool, write func(io.Writer) error) error {
	f, err := createBeside(path, 0o600)
	if err != nil {
		return err
	}
	if replace {
		return finish(f, write(f), path, Rename)
	}
	return finish(f, write(f), path, renameToNew)
}

func createBeside(path string, perm fs.FileMode) (f *os.File, err error) {
	dir, base := filepath.Split(path)
	name := fmt.Sprintf("%s.%.50s.partial-%s", dir, base, rand.Text()[:10]) // below 255 bytes for any base
	err = Do(Change{Kind: Creates, Path: name}, func() error {
		f, err = os.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, perm)
		return err
	})
	if e := (*fs.PathError)(nil); errors.As(err, &e) {
		e.Path = path
	}
	return f, err
}

// finish is publish, and makes the name durable.
func finish(f *os.File, err error, path string, rename func(from, to string) error) error {
	if err := publish(f, err, path, rename); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(path))
}

// publish gives a temporary file its name, or removes it if anything has failed.
func publish(f *os.File, err error, path string, rename func(from, to string) error) error {
	if err == nil {
		err = Sync(f)
	}
	if closed := f.Close(); err == nil {
		err = closed
	}
	if err == nil {
		err = rename(f.Name(), path)
	}
	if err != nil {
		_ = Remove(f.Name()) // the first error says more
	}
	return err
}

func renameToNew(from, to string) error {
	switch err := os.Link(from, to); {
	case err == nil:
		return Remove(from)
	case errors.Is(err, fs.ErrExist):
		return err
	}
	return renameOverClaim(from, to)
}

// renameOverClaim is renameToNew for a file system without hard links. An empty file
// claims the name first, so that only one writer wins.
func renameOverClaim(from, to string) error {
	claim, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if err = claim.Close(); err == nil {
		err = Rename(from, to)
	}
	if err != nil {
		_ = Remove(to) // the first error says more
	}
	return err
}
