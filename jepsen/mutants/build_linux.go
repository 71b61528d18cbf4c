package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
)

// variable names the mutant that is switched on in a node.
const variable = "JEPSEN_MUTANT"

// mutant is deliberd with one mistake.
type mutant struct {
	name     string
	checker  string // the only one whose violations count
	schedule string // a key of schedules
	mistake  string
	edits    []edit
}

// edit replaces a text that occurs exactly once in a file. In the new text, $0 stands for the
// old one and MUTANT for whether the mutant is switched on. If it is not, nothing may change.
type edit struct{ file, from, to string }

// before runs statements ahead of a quoted one.
func before(file, quote, statements string) edit {
	return edit{file, quote, "if MUTANT {\n" + statements + "\n}\n$0"}
}

// supportFile is the name under which support is added to a package.
const supportFile = "mutant.go"

// support is added to each package that is edited, since an edit cannot add imports.
const support = `package %s

import ("os"; "path/filepath"; "time")

var activeMutant = os.Getenv(%q)

var processStartMS = wallClockMS()

func wallClockMS() int64 { return time.Now().UnixMilli() }

func syncFolder(dir string) {
	filepath.Walk(dir, func(name string, _ os.FileInfo, _ error) error {
		if f, err := os.Open(name); err == nil {
			f.Sync()
			f.Close()
		}
		return nil
	})
}
`

// sources are the files that differ from the module's. It errs for each quote that is out of date.
func sources(root string, all []mutant) (map[string]string, error) {
	files := map[string]string{}
	var stale []error
	for _, m := range all {
		for _, e := range m.edits {
			if files[e.file] == "" {
				text, err := os.ReadFile(filepath.Join(root, e.file))
				if err != nil {
					return nil, fmt.Errorf("mutant %s: %w", m.name, err)
				}
				dir := path.Dir(e.file)
				files[e.file], files[path.Join(dir, supportFile)] = string(text), fmt.Sprintf(support, path.Base(dir), variable)
			}
			if n := strings.Count(files[e.file], e.from); n != 1 {
				stale = append(stale, fmt.Errorf("%s holds %q %d times, not once: renew the quote of %s in jepsen/mutants", e.file, e.from, n, m.name))
			}
			to := strings.NewReplacer("$0", e.from, "MUTANT", fmt.Sprintf("(activeMutant == %q)", m.name)).Replace(e.to)
			files[e.file] = strings.Replace(files[e.file], e.from, to, 1)
		}
	}
	return files, errors.Join(stale...)
}

// build makes the program that holds all mutants, in dir.
func build(ctx context.Context, root, dir string) (binary string, err error) {
	files, err := sources(root, mutants)
	if err != nil {
		return "", err
	}
	overlay, err := mutate.Overlay(root, dir, files)
	if err != nil {
		return "", err
	}
	binary = filepath.Join(dir, "deliberd")
	return binary, goCommand(ctx, root, "build", "-tags", "byzantine", "-ldflags=-s -w", "-overlay", overlay, "-o", binary, "./cmd/deliberd")
}

func goCommand(ctx context.Context, root string, args ...string) error {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("go %s: %w\n%s", args[0], err, out)
	}
	return nil
}
