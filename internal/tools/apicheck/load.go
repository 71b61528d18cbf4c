package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// A module holds the declarations of a module's packages and of their dependencies.
// Dependencies come from the build cache. The module's own packages are type-checked from
// source without function bodies, which takes a second where compiling them takes a minute.
type module struct {
	path    string
	public  []*types.Package // what other modules can import, sorted by path
	fset    *token.FileSet
	sources map[string][]string // the files of the module's own packages, by import path
	loaded  map[string]*types.Package
}

// loadModule loads the module in dir, and the further packages that snapshots import.
func loadModule(dir string, further []string) (*module, error) {
	own, err := list(dir, packages.NeedFiles|packages.NeedImports|packages.NeedModule, "./...")
	if err != nil {
		return nil, err
	}
	if len(own) == 0 || own[0].Module == nil {
		return nil, fmt.Errorf("%s is not the root of a Go module", dir)
	}
	m := &module{path: own[0].Module.Path, fset: token.NewFileSet(), sources: map[string][]string{}, loaded: map[string]*types.Package{}}
	for _, p := range own {
		if p.Name != "main" && len(p.GoFiles) > 0 {
			m.sources[p.PkgPath] = p.GoFiles
			further = slices.AppendSeq(further, maps.Keys(p.Imports))
		}
	}
	if err := m.loadDependencies(dir, further); err != nil {
		return nil, err
	}
	for _, path := range slices.Sorted(maps.Keys(m.sources)) {
		if isInternal(path) {
			continue
		}
		p, err := m.Import(path)
		if err != nil {
			return nil, err
		}
		m.public = append(m.public, p)
	}
	return m, nil
}

func (m *module) loadDependencies(dir string, paths []string) error {
	paths = slices.DeleteFunc(paths, m.owns)
	if len(paths) == 0 {
		return nil
	}
	slices.Sort(paths)
	deps, err := list(dir, packages.NeedTypes|packages.NeedImports|packages.NeedDeps, slices.Compact(paths)...)
	if err != nil {
		return err
	}
	for p := range packages.Postorder(deps) {
		m.loaded[p.PkgPath] = p.Types
	}
	return nil
}

// list loads packages for linux/amd64, so that the result is the same on every machine.
func list(dir string, mode packages.LoadMode, patterns ...string) ([]*packages.Package, error) {
	pkgs, err := packages.Load(&packages.Config{Mode: packages.NeedName | mode, Dir: dir, Env: append(os.Environ(), "GOOS=linux", "GOARCH=amd64")}, patterns...)
	for _, p := range pkgs {
		for _, e := range p.Errors {
			err = errors.Join(err, e)
		}
	}
	return pkgs, err
}

// dir is the directory of one of the module's packages, from the module's root.
func (m *module) dir(p *types.Package) string { return strings.TrimPrefix(p.Path(), m.path+"/") }

// exported iterates over the exported names of the public packages.
func (m *module) exported(yield func(types.Object) bool) {
	for _, p := range m.public {
		for _, name := range p.Scope().Names() {
			if obj := p.Scope().Lookup(name); obj.Exported() && !yield(obj) {
				return
			}
		}
	}
}

func (m *module) owns(path string) bool { return m.sources[path] != nil }

func isInternal(path string) bool { return strings.Contains(path+"/", "/internal/") }

// Import implements [types.Importer].
func (m *module) Import(path string) (*types.Package, error) {
	if p := m.loaded[path]; p != nil {
		return p, nil
	}
	if !m.owns(path) {
		return nil, fmt.Errorf("package %s is not loaded", path)
	}
	var files []*ast.File
	for _, name := range m.sources[path] {
		f, err := parser.ParseFile(m.fset, name, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	p, err := m.typeCheck(path, files...)
	if err != nil {
		return nil, err
	}
	m.loaded[path] = p
	return p, nil
}

// readSnapshot type-checks the text of a snapshot; name is for error messages.
func (m *module) readSnapshot(name, text string) (*types.Package, error) {
	f, err := parser.ParseFile(m.fset, name, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	return m.typeCheck("snapshot", f)
}

func (m *module) typeCheck(path string, files ...*ast.File) (*types.Package, error) {
	conf := types.Config{Importer: m, IgnoreFuncBodies: true, Sizes: types.SizesFor("gc", "amd64")}
	return conf.Check(path, m.fset, files, nil)
}
