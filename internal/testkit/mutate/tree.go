package mutate

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"sync"
)

// Tree is the module with some files replaced, and the programs built from it. It is safe for concurrent use.
type Tree struct {
	root, dir string

	mu       sync.Mutex
	programs map[string]string // by the arguments of the go command
}

// NewTree replaces files, given by their paths in the module. The caller must call Remove.
func NewTree(root string, files map[string]string) (*Tree, error) {
	dir, err := os.MkdirTemp("", "mutant-")
	if err != nil {
		return nil, err
	}
	t := &Tree{root: root, dir: dir, programs: map[string]string{}}
	err = t.writeOverlay(files)
	if err != nil {
		t.Remove()
		return nil, err
	}
	return t, nil
}

// Remove deletes the tree's copies and programs.
func (t *Tree) Remove() { _ = os.RemoveAll(t.dir) }

func (t *Tree) overlay() string { return filepath.Join(t.dir, "overlay.json") }

func (t *Tree) writeOverlay(files map[string]string) error {
	replace := map[string]string{}
	for name, text := range files {
		file := filepath.Join(t.dir, "source", name)
		if err := writeFile(file, []byte(text)); err != nil {
			return err
		}
		replace[filepath.Join(t.root, name)] = file
	}
	text, _ := json.Marshal(map[string]any{"Replace": replace}) // strings always encode
	return writeFile(t.overlay(), text)
}

// command passes the overlay in the environment, so that it also reaches a program that a test builds.
func (t *Tree) command(ctx context.Context, dir, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = filepath.Join(t.root, dir)
	cmd.Env = append(cmd.Environ(), fmt.Sprintf("GOFLAGS=%s '-overlay=%s'", os.Getenv("GOFLAGS"), t.overlay()))
	return cmd
}

// Build compiles a command, once, and returns the program's path. Tags are separated by commas.
func (t *Tree) Build(ctx context.Context, pkg, tags string) (string, error) {
	return t.compile(ctx, pkg, path.Base(pkg), "build", "-tags="+tags)
}

// BuildTests is like Build, for the tests of a package.
func (t *Tree) BuildTests(ctx context.Context, pkg, tags string) (string, error) {
	return t.compile(ctx, pkg, path.Base(pkg)+".test", "test", "-c", "-vet=off", "-tags="+tags)
}

func (t *Tree) compile(ctx context.Context, pkg, name string, args ...string) (string, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	key := fmt.Sprint(args, pkg)
	if program, ok := t.programs[key]; ok {
		return program, nil
	}
	program := filepath.Join(t.dir, fmt.Sprint(len(t.programs)), name)
	args = slices.Concat(args, []string{"-ldflags=-s -w", "-o", program, pkg})
	out, err := t.command(ctx, ".", "go", args...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s does not compile: %w\n%s", pkg, err, out)
	}
	t.programs[key] = program
	return program, nil
}
