package main

import (
	"path"
	"slices"
	"strings"
)

// The tests of many packages read the known answers through one package, which finds them by itself.
const (
	vectorsData   = "testdata/vectors"
	vectorsReader = "internal/testkit/vectors"
)

// A change is a set of files that were added, edited or deleted.
type change struct {
	files   []string
	owners  map[string]bool // by directory: the package is the nearest one above a changed file
	rebuilt map[string]bool // by import path: the package's code has changed, or that of a dependency
}

func newChange(packages []goPackage, files []string) change {
	edited := map[string]bool{}
	for _, p := range packages {
		edited[p.ImportPath] = slices.ContainsFunc(files, p.isBuiltFrom)
	}
	c := change{files: files, owners: map[string]bool{}, rebuilt: map[string]bool{}}
	for _, file := range files {
		c.owners[ownerOf(file, packages)] = true
	}
	for _, p := range packages {
		c.rebuilt[p.ImportPath] = edited[p.ImportPath] || anyOf(p.Deps, edited)
	}
	return c
}

// relationOf returns how the change affects a package's tests, or "" if it does not.
func (c change) relationOf(p goPackage) string {
	switch {
	case c.owners[p.Dir] || slices.ContainsFunc(c.files, p.embeds):
		return "changed"
	case slices.ContainsFunc(c.files, p.reads):
		return "reads"
	case anyOf(slices.Concat([]string{p.ImportPath}, p.TestImports, p.XTestImports), c.rebuilt):
		return "imports"
	}
	return ""
}

// isBuiltFrom reports whether a file matters to the package's importers. It goes by the name,
// because go list does not know a file that has been deleted.
func (p goPackage) isBuiltFrom(file string) bool {
	switch {
	case file == "go.mod", file == "go.sum", p.embeds(file):
		return true
	case p.Dir == vectorsReader && within(file, vectorsData):
		return true
	}
	return path.Dir(file) == p.Dir && path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go")
}

func (p goPackage) embeds(file string) bool {
	name, inside := strings.CutPrefix(file, p.Dir+"/")
	return inside && slices.Contains(p.EmbedFiles, name)
}

// ownerOf returns the directory of the nearest package above a file, or "" if there is none.
func ownerOf(file string, packages []goPackage) (dir string) {
	for _, p := range packages {
		if within(file, p.Dir) && len(p.Dir) > len(dir) {
			dir = p.Dir
		}
	}
	return dir
}

func (p goPackage) reads(file string) bool {
	return slices.ContainsFunc(p.named, func(named string) bool { return within(file, named) })
}

// within reports whether a file is the given path, or lies below it.
func within(file, dir string) bool {
	return dir == "." || strings.HasPrefix(file+"/", dir+"/")
}

func anyOf(names []string, set map[string]bool) bool {
	return slices.ContainsFunc(names, func(name string) bool { return set[name] })
}
