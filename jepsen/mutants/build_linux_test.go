package main

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// TestEveryEditedPackageTypeChecks does not build the mutants. It checks each package against
// the unedited ones that it imports, which were compiled for this test already.
func TestEveryEditedPackageTypeChecks(t *testing.T) {
	files, err := sources("../..", mutants)
	if err != nil {
		t.Fatal(err)
	}
	var patterns []string
	for name := range files {
		if path.Base(name) == supportFile {
			patterns = append(patterns, "./"+path.Dir(name))
		}
	}
	mode := packages.NeedName | packages.NeedFiles | packages.NeedModule | packages.NeedImports | packages.NeedExportFile | packages.NeedDeps
	edited, err := packages.Load(&packages.Config{Mode: mode, Dir: "../.."}, patterns...)
	if err != nil || packages.PrintErrors(edited) > 0 {
		t.Fatalf("load the edited packages: %v", err)
	}
	exports := map[string]string{}
	for p := range packages.Postorder(edited) {
		exports[p.PkgPath] = p.ExportFile
	}
	set := token.NewFileSet()
	config := types.Config{
		Importer: importer.ForCompiler(set, "gc", func(name string) (io.ReadCloser, error) { return os.Open(exports[name]) }),
		Error:    func(err error) { t.Error(err) },
	}
	for _, p := range edited {
		_, _ = config.Check(p.PkgPath, set, parseEdited(t, set, p, files), nil) // config.Error reports each error
	}
}

// parseEdited parses a package with its edits and its support file.
func parseEdited(t *testing.T, set *token.FileSet, p *packages.Package, edited map[string]string) (syntax []*ast.File) {
	t.Helper()
	for _, file := range append(p.GoFiles, filepath.Join(p.Dir, supportFile)) {
		var source any // nil: the parser reads the file
		if text, ok := edited[strings.TrimPrefix(file, p.Module.Dir+"/")]; ok {
			source = text
		}
		f, err := parser.ParseFile(set, file, source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		syntax = append(syntax, f)
	}
	return syntax
}
