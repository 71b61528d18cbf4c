package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	codeRow     = regexp.MustCompile("(?m)^\\| `([a-z0-9_]+)` \\| (.*) \\| [^|]* \\|$")
	codeName    = regexp.MustCompile(`^[Cc]ode[A-Z]`)
	codeLiteral = regexp.MustCompile(`^"([a-z][a-z0-9_]*)"$`)
	// notProduct matches directories of test helpers, examples and other modules:
	// apitest and mcptest, but not attest.
	notProduct = regexp.MustCompile(`^(\..+|testdata|examples|peers|tck|.{3,}test)$`)
)

// errorTable lists the error codes in the source. Their meanings are written in
// the page and kept from there; a code without one fails the test.
func errorTable(t *testing.T, old string) string {
	meanings := map[string]string{}
	for _, row := range codeRow.FindAllStringSubmatch(old, -1) {
		meanings[row[1]] = strings.TrimSpace(row[2])
	}
	packages := declaredCodes(t)
	var out strings.Builder
	out.WriteString(markdownHead("code", "meaning", "declared in"))
	for _, code := range slices.Sorted(maps.Keys(packages)) {
		if meanings[code] == "" {
			t.Errorf("the error code %s has no meaning in docs/reference/errors.md; `%s` adds its row, then fill it in", code, updateReference)
		}
		out.WriteString(markdownRow(markdownCode(code), meanings[code], strings.Join(slices.Sorted(maps.Keys(packages[code])), ", ")))
	}
	return out.String()
}

// declaredCodes maps each error code to the set of packages that spell it out.
func declaredCodes(t *testing.T) map[string]map[string]bool {
	t.Helper()
	packages := map[string]map[string]bool{}
	err := filepath.WalkDir(repository, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != repository && notProduct.MatchString(entry.Name()):
			return filepath.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		pkg := strings.TrimPrefix(filepath.ToSlash(filepath.Dir(path)), repository+"/")
		for node := range ast.Preorder(file) {
			literal, ok := codeOf(node, pkg).(*ast.BasicLit)
			if !ok || !codeLiteral.MatchString(literal.Value) {
				continue
			}
			code := strings.Trim(literal.Value, `"`)
			if packages[code] == nil {
				packages[code] = map[string]bool{}
			}
			packages[code][pkg] = true
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return packages
}

// codeOf returns the expression that gives an error code in a constant, in a Code
// field or in a call that makes a refusal; nil for any other node.
func codeOf(node ast.Node, pkg string) ast.Expr {
	switch n := node.(type) {
	case *ast.ValueSpec:
		// A Coalition member reports the Reason for a failed check as the error's code.
		isReason := lastName(n.Type) == "Reason" && (pkg == "coalition" || pkg == "coalition/member")
		if len(n.Values) == 1 && (codeName.MatchString(n.Names[0].Name) || lastName(n.Type) == "Code" || isReason) {
			return n.Values[0]
		}
	case *ast.KeyValueExpr:
		if lastName(n.Key) == "Code" {
			return n.Value
		}
	case *ast.CallExpr:
		if len(n.Args) >= 3 && slices.Contains([]string{"Refuse", "invalid", "stop"}, lastName(n.Fun)) {
			return n.Args[0]
		}
	}
	return nil
}

// lastName returns Name for both Name and x.Name.
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}
