package mutate

// Git applies a hunk at the match nearest to its line number, which may be the wrong one once the source has changed.
// So each patch is applied twice, searching from the top and from the bottom of its files, and both results must agree.
// Line numbers then do not matter, and one line of context is usually enough.

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// hunkStart ends with the line number at which git begins its search.
var hunkStart = regexp.MustCompile(`(?m)^(@@ -\S+ \+)\d+`)

// Stale returns an error that names each mutant which no longer applies in exactly one way.
func Stale(root string, mutants []Mutant) (stale error) {
	for _, m := range mutants {
		_, err := m.apply(root)
		if err != nil {
			stale = errors.Join(stale, fmt.Errorf("renew %s: %w", m.File, err))
		}
	}
	return stale
}

// apply returns the patched files, by their paths in the module.
func (m Mutant) apply(root string) (map[string]string, error) {
	listing, err := gitApply(root, m.diff, "--numstat", "-z")
	if err != nil {
		return nil, err
	}
	var names []string
	for entry := range strings.SplitSeq(strings.TrimSuffix(listing, "\x00"), "\x00") {
		name := entry[strings.LastIndexByte(entry, '\t')+1:]
		if !filepath.IsLocal(name) {
			return nil, fmt.Errorf("%q is outside the module", name)
		}
		names = append(names, name)
	}
	top, err := m.applyNear(1, root, names)
	if err != nil {
		return nil, err
	}
	bottom, err := m.applyNear(math.MaxInt32, root, names)
	if err != nil {
		return nil, err
	}
	if !maps.Equal(top, bottom) {
		return nil, errors.New("a hunk fits in several places; give it more context")
	}
	return top, nil
}

// applyNear patches copies of the named files, with each hunk as near to a line as it fits.
func (m Mutant) applyNear(line int, root string, names []string) (map[string]string, error) {
	dir, err := os.MkdirTemp("", "patch-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(root, name))
		if err == nil {
			err = writeFile(filepath.Join(dir, name), text)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // the patch may create the file
			return nil, err
		}
	}
	_, err = gitApply(dir, hunkStart.ReplaceAll(m.diff, fmt.Appendf(nil, "${1}%d", line)), "--verbose")
	if err != nil {
		return nil, err
	}
	files := map[string]string{}
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		files[name] = string(text)
	}
	return files, nil
}

// gitApply hides repositories and settings from git, since they can make it skip files or ignore white space.
// Without --unidiff-zero, git would put a hunk that has no context at the end of the file.
func gitApply(dir string, diff []byte, flags ...string) (string, error) {
	cmd := exec.Command("git", append([]string{"apply", "--unidiff-zero", "--whitespace=nowarn"}, flags...)...)
	cmd.Dir, cmd.Stdin = dir, bytes.NewReader(diff)
	cmd.Env = append(os.Environ(), "GIT_DIR="+os.DevNull, "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("the patch does not apply: %w\n%s", err, out)
	}
	return string(out), nil
}

func writeFile(name string, text []byte) error {
	return errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, text, 0o600))
}
