package mutate

// These tests keep the committed mutants usable without building or running them.

import (
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

const repository = "../../../"

func TestEveryMutantAppliesInOnePlaceAndTypeChecks(t *testing.T) {
	testmode.E2E(t)
	patched, dirs := map[string]map[string]string{}, map[string][]string{}
	seen := map[string]string{}
	for _, m := range load(t, repository+"pbft/mutants", repository+"jepsen/mutants", "../virtual/seeds") {
		files, err := m.apply(repository)
		if err != nil {
			t.Errorf("renew %s: %v", m.File, err)
			continue
		}
		program := fmt.Sprint(m.Check, files)
		if seen[program] != "" {
			t.Errorf("%s and %s are the same", m.File, seen[program])
		}
		seen[program], patched[m.File] = m.File, files
		for name := range files {
			dir := "./" + path.Dir(name)
			dirs[dir] = append(dirs[dir], m.File)
		}
	}
	mode := packages.NeedName | packages.NeedFiles | packages.NeedModule | packages.NeedImports |
		packages.NeedExportFile | packages.NeedDeps
	edited, err := packages.Load(&packages.Config{Mode: mode, Dir: repository}, slices.Collect(maps.Keys(dirs))...)
	if err != nil || packages.PrintErrors(edited) > 0 {
		t.Fatalf("load the patched packages: %v", err)
	}
	exports := map[string]string{}
	for p := range packages.Postorder(edited) {
		exports[p.PkgPath] = p.ExportFile
	}
	set := token.NewFileSet()
	imports := importer.ForCompiler(set, "gc", func(name string) (io.ReadCloser, error) { return os.Open(exports[name]) })
	for _, p := range edited {
		for _, mutant := range slices.Compact(dirs["."+strings.TrimPrefix(p.PkgPath, p.Module.Path)]) {
			if err := typeCheck(set, imports, p, patched[mutant]); err != nil {
				t.Errorf("%s: %v", mutant, err)
			}
		}
	}
}

// typeCheck checks a patched package against the unpatched ones that it imports.
func typeCheck(set *token.FileSet, imports types.Importer, p *packages.Package, patched map[string]string) error {
	sources := map[string]any{}
	for _, file := range p.GoFiles {
		sources[file] = nil // the parser reads the file
	}
	for name, text := range patched {
		if file := filepath.Join(p.Module.Dir, name); filepath.Dir(file) == p.Dir {
			sources[file] = text
		}
	}
	var syntax []*ast.File
	for file, source := range sources {
		f, err := parser.ParseFile(set, file, source, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		syntax = append(syntax, f)
	}
	_, err := (&types.Config{Importer: imports}).Check(p.PkgPath, set, syntax, nil)
	return err
}

func TestTheCommittedListsShowEveryMutantAsCaught(t *testing.T) {
	for _, family := range []string{"pbft/mutants", "jepsen/mutants"} {
		text, err := os.ReadFile(repository + family + "/README.md")
		if err != nil {
			t.Fatal(err)
		}
		page, all := string(text), load(t, repository+family)
		update := fmt.Sprintf("go run ./%s -write %[1]s/README.md -run", family)
		for _, m := range all {
			if !strings.HasPrefix(m.rowIn(page), m.cells()+"caught") {
				t.Errorf("a mutant is not listed as caught: %s '^%s$'", update, m.Name)
			}
		}
		if updated(page, all, nil) != page {
			t.Errorf("a list has outdated rows: %s '^%s$'", update, all[0].Name)
		}
	}
}
