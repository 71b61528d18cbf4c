package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/scanner"
	"go/token"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// A goPackage is what go list says about a package of the module.
type goPackage struct {
	ImportPath                string
	Dir                       string   // relative to the module's root, with slashes
	Deps                      []string // all that the package's own code imports, directly or not
	TestImports, XTestImports []string
	TestGoFiles, XTestGoFiles []string
	EmbedFiles                []string
	Module                    struct{ Dir string }

	named []string // the files and directories that its tests name, relative to the module's root
}

func (p goPackage) hasTests() bool { return len(p.TestGoFiles)+len(p.XTestGoFiles) > 0 }

func listPackages(root string) ([]goPackage, error) {
	const fields = "ImportPath,Dir,Deps,TestImports,XTestImports,TestGoFiles,XTestGoFiles,EmbedFiles,Module"
	list := exec.Command("go", "list", "-json="+fields, "./...")
	list.Dir, list.Stderr = root, os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("list the packages: %w", err)
	}
	var packages []goPackage
	for stream := json.NewDecoder(bytes.NewReader(out)); stream.More(); {
		var p goPackage
		if err := stream.Decode(&p); err != nil {
			return nil, fmt.Errorf("read the list of packages: %w", err)
		}
		dir, err := filepath.Rel(p.Module.Dir, p.Dir)
		if err != nil {
			return nil, err
		}
		p.Dir = filepath.ToSlash(dir)
		if p.named, err = namedPaths(p); err != nil {
			return nil, err
		}
		packages = append(packages, p)
	}
	return packages, nil
}

// namedPaths resolves the string literals in a package's tests that start with ../, because Go runs
// tests in their package's directory. A literal that is no path can only select the package needlessly.
func namedPaths(p goPackage) ([]string, error) {
	var named []string
	for _, name := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
		source, err := os.ReadFile(filepath.Join(p.Module.Dir, p.Dir, name))
		if err != nil {
			return nil, err
		}
		for _, literal := range stringLiterals(source) {
			if strings.HasPrefix(literal, "../") {
				named = append(named, path.Join(p.Dir, literal))
			}
		}
	}
	return named, nil
}

func stringLiterals(source []byte) []string {
	var literals []string
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for {
		_, kind, text := s.Scan()
		if kind == token.EOF {
			return literals
		}
		if value, err := strconv.Unquote(text); kind == token.STRING && err == nil {
			literals = append(literals, value)
		}
	}
}
