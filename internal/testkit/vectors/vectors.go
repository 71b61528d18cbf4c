// Package vectors reads known-answer files for the tests named TestVectors….
//
// A file <name>.json is taken from the folder in DELIBERD_VECTORS when that is
// set, so that anybody may bring his own cases, and else from
// testdata/vectors/ at the top of the module. Cases that cases/vectors.json has for
// it, beside the module, are appended.
package vectors

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/internal/base/plainjson"
)

// Load returns the JSON of <name>.json, with its further cases.
func Load(t testing.TB, name string) []byte {
	t.Helper()
	return LoadIn(t, folder(), name)
}

// LoadIn is [Load] for a file whose own copy is in dir. That copy also stands in if
// the folder in DELIBERD_VECTORS lacks the file.
func LoadIn(t testing.TB, dir, name string) []byte {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(folder(), name+".json"))
	if errors.Is(err, fs.ErrNotExist) {
		raw, err = os.ReadFile(filepath.Join(dir, name+".json"))
	}
	if err != nil {
		t.Fatalf("known answers: %v", err)
	}
	return withFurtherCases(t, name, raw)
}

// withFurtherCases appends the cases listed under the file's name in cases/vectors.json.
func withFurtherCases(t testing.TB, name string, raw []byte) []byte {
	t.Helper()
	dir, ok := beside("cases")
	listed, err := os.ReadFile(filepath.Join(dir, "vectors.json"))
	if !ok || err != nil {
		return raw
	}
	further := As[map[string][]json.RawMessage](t, listed)[name+".json"]
	if len(further) == 0 {
		return raw
	}
	file := As[map[string]json.RawMessage](t, raw)
	if file["cases"], err = plainjson.Line(append(As[[]json.RawMessage](t, file["cases"]), further...)); err == nil {
		raw, err = plainjson.Line(file)
	}
	if err != nil {
		t.Fatalf("known answers: %v", err)
	}
	return raw
}

func folder() string {
	if dir := os.Getenv("DELIBERD_VECTORS"); dir != "" {
		return dir
	}
	return filepath.Join(moduleRoot, "testdata", "vectors")
}

// moduleRoot is the nearest folder with a go.mod above the one that the test starts in.
var moduleRoot = func() string {
	dir, _ := os.Getwd()
	for dir != filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			break
		}
		dir = filepath.Dir(dir)
	}
	return dir
}()

// Reference returns the path of a directory of reference data, and skips the test without it.
// The scripts in .ci fail on this reason for a skip if ../shared exists.
func Reference(t testing.TB, name string) string {
	t.Helper()
	path, ok := beside(name)
	if !ok {
		t.Skipf("needs the reference data in ../shared/%s", name)
	}
	return path
}

// beside returns the path of a directory of reference data that is not part of
// the module. It looks beside the directory in DELIBERD_VECTORS, then in
// ../shared, seen from the top of the module. ok is false if neither has it.
func beside(name string) (path string, ok bool) {
	for _, parent := range []string{filepath.Dir(filepath.Clean(folder())), filepath.Join(moduleRoot, "..", "shared")} {
		path = filepath.Join(parent, name)
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			return path, true
		}
	}
	return "", false
}

// Run runs every case of <name>.json through the runner of its kind and fails
// on a kind that has none. A file without cases is an error.
func Run(t *testing.T, name string, runners map[string]func(*testing.T, json.RawMessage)) {
	t.Helper()
	file := As[struct {
		Cases []json.RawMessage `json:"cases"`
	}](t, Load(t, name))
	if len(file.Cases) == 0 {
		t.Fatalf("%s.json has no cases", name)
	}
	for i, raw := range file.Cases {
		head := As[struct{ ID, Kind string }](t, raw)
		if head.ID == "" {
			head.ID = fmt.Sprint(i)
		}
		t.Run(head.Kind+"/"+head.ID, func(t *testing.T) {
			run, ok := runners[head.Kind]
			if !ok {
				t.Fatalf("no test knows the kind %q", head.Kind)
			}
			run(t, raw)
		})
	}
}

// As decodes one case; members that T does not name are ignored.
func As[T any](t testing.TB, raw []byte) T {
	t.Helper()
	var v T
	if err := json.Unmarshal(raw, &v); err != nil {
		t.Fatalf("decode %.80s: %v", raw, err)
	}
	return v
}
