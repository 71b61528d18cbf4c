// Package mutate has what the programs that try mutants share. They build edited
// files with go build -overlay, and never touch the source.
package mutate

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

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

// Overlay writes texts, by their paths relative to the module's root, to dir. It returns
// the path of the file that tells the go command to build them instead of the originals.
func Overlay(root, dir string, files map[string]string) (string, error) {
	replace := map[string]string{}
	for i, name := range slices.Sorted(maps.Keys(files)) {
		at := filepath.Join(dir, fmt.Sprintf("%d-%s", i, filepath.Base(name)))
		if err := os.WriteFile(at, []byte(files[name]), 0o600); err != nil {
			return "", err
		}
		replace[filepath.Join(root, name)] = at
	}
	b, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	at := filepath.Join(dir, "overlay.json")
	return at, os.WriteFile(at, b, 0o600)
}

// Part is every n-th mutant from the k-th on; part is "k/n".
func Part[M any](all []M, part string) (out []M, err error) {
	var k, n int
	if _, err := fmt.Sscanf(part, "%d/%d", &k, &n); err != nil || k < 1 || k > n {
		return nil, fmt.Errorf("-part is k/n with k from 1 to n, got %q", part)
	}
	for i := k - 1; i < len(all); i += n {
		out = append(out, all[i])
	}
	return out, nil
}
