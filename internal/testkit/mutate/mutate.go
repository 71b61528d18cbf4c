// Package mutate runs mutants, to show that a check would notice a bug. A mutant is a patch file with a header:
//
//	Fault: A quorum is all voters.
//	Check: test ./pbft/quorum TestQuorums.*
//
//	--- a/pbft/quorum/quorum.go
//	+++ b/pbft/quorum/quorum.go
//
// Git patches copies of the files, and the go command builds them through an overlay, so the source is never touched.
// Each family of mutants gives [Run] its own [Check]. See docs/internals/testing.md.
//
// The field Check says what must fail:
//
//   - test PACKAGE TEST...: One of these tests, with DELIBERD_LONG=1, the tag e2e and those of a field Tags:. A run that
//     exceeds its time limit or crashes outside the test does not count. The command is go run ./pbft/mutants.
//   - sim PROTOCOL: An oracle of that simulation. The command is the same.
//   - virtual PROMISE...: One of these promises, under the field Seeds: or the mutant's stored plan. The command is go
//     run ./internal/testkit/virtual/seeds -mutants with the pattern ".".
//   - jepsen SCHEDULE CHECKER: That checker, on real processes. The command is go run ./jepsen/mutants.
//
// Line numbers are ignored, and each hunk must fit in exactly one place. .ci/run sources names the patches that no
// longer apply or compile.
//
// # Your own mutant
//
// To try your own mutant, edit a file that has no other changes:
//
//	printf 'Fault: A quorum is all voters.\nCheck: test ./pbft/quorum Test.*\n\n' >all.patch
//	git diff -U1 pbft/quorum/quorum.go >>all.patch && git restore pbft/quorum/quorum.go
//	go run ./pbft/mutants all.patch    # any files or directories, for any package
package mutate

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"net/mail"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Mutant is the module with one deliberate bug.
type Mutant struct {
	File   string
	Name   string // of the file, without its extension
	Fault  string
	Check  []string    // the kind of check that must catch it, and at least one argument
	Header mail.Header // also has the fields that only one kind of check reads
	diff   []byte
}

// Load reads the named files, and all *.patch files below the named directories.
func Load(paths ...string) (all []Mutant, err error) {
	for _, path := range paths {
		err := filepath.WalkDir(path, func(file string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || (file != path && filepath.Ext(file) != ".patch") {
				return err
			}
			m, err := read(file)
			all = append(all, m)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

func read(file string) (Mutant, error) {
	m := Mutant{File: file, Name: strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))}
	text, err := os.ReadFile(file)
	if err != nil {
		return m, err
	}
	message, err := mail.ReadMessage(bytes.NewReader(text))
	if err == nil {
		m.Header = message.Header
	}
	m.Fault, m.Check = m.Header.Get("Fault"), strings.Fields(m.Header.Get("Check"))
	if m.Fault == "" || len(m.Check) < 2 {
		return m, fmt.Errorf(`%s must begin with "Fault: SENTENCE", "Check: KIND ARGUMENTS" and an empty line`, file)
	}
	m.diff, err = io.ReadAll(message.Body)
	return m, err
}

// Select takes the mutants whose names match a pattern, and of those every nth from the kth on; part is "k/n".
func Select(all []Mutant, pattern, part string) (chosen []Mutant, err error) {
	names, err := regexp.Compile(pattern)
	if err != nil {
		return nil, err
	}
	var k, n int
	_, err = fmt.Sscanf(part, "%d/%d", &k, &n)
	if err != nil || k < 1 || k > n {
		return nil, fmt.Errorf("-part is k/n with k from 1 to n, got %q", part)
	}
	matching := slices.DeleteFunc(slices.Clone(all), func(m Mutant) bool { return !names.MatchString(m.Name) })
	for i := k - 1; i < len(matching); i += n {
		chosen = append(chosen, matching[i])
	}
	if len(chosen) == 0 {
		return nil, fmt.Errorf("part %s has no mutant that matches %q", part, pattern)
	}
	return chosen, nil
}

// ModuleRoot is the folder of go.mod at or above dir.
func ModuleRoot(dir string) (string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	for at := dir; ; at = filepath.Dir(at) {
		if _, err := os.Stat(filepath.Join(at, "go.mod")); err == nil {
			return at, nil
		}
		if at == filepath.Dir(at) {
			return "", fmt.Errorf("no go.mod at or above %s", dir)
		}
	}
}
