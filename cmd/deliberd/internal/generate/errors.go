package generate

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	codeRow     = regexp.MustCompile("(?m)^\\| `([a-z0-9_]+)` \\| (.*) \\|$")
	codeName    = regexp.MustCompile(`^[Cc]ode[A-Z]`)
	codeLiteral = regexp.MustCompile(`^"([a-z][a-z0-9_]*)"$`)
	// notProduct matches directories of test helpers, examples and other modules:
	// apitest and mcptest, but not attest.
	notProduct = regexp.MustCompile(`^(\..+|node_modules|testdata|examples|peers|tck|.{3,}test)$`)
)

// Unexplained lists the error codes to which docs/reference/errors.md gives no meaning.
func Unexplained(page string) (codes []string) {
	for _, row := range codeRow.FindAllStringSubmatch(page, -1) {
		if strings.TrimSpace(row[2]) == "" {
			codes = append(codes, row[1])
		}
	}
	return codes
}

// errorTable lists the error codes in the source. Their meanings are written in the page, and kept from there.
func errorTable(repository fs.FS, old string) (string, error) {
	meanings := map[string]string{}
	for _, row := range codeRow.FindAllStringSubmatch(old, -1) {
		meanings[row[1]] = strings.TrimSpace(row[2])
	}
	codes, err := declaredCodes(repository)
	if err != nil {
		return "", fmt.Errorf("search the source for error codes: %w", err)
	}
	var out strings.Builder
	out.WriteString(markdownHead("code", "meaning"))
	for _, code := range codes {
		out.WriteString(markdownRow(markdownCode(code), meanings[code]))
	}
	return out.String(), nil
}

// declaredCodes returns the error codes that the source spells out, sorted.
func declaredCodes(repository fs.FS) ([]string, error) {
	codes := map[string]bool{}
	err := fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && name != "." && notProduct.MatchString(entry.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(repository, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		pkg := path.Dir(name)
		for node := range ast.Preorder(file) {
			if literal, ok := codeOf(node, pkg).(*ast.BasicLit); ok && codeLiteral.MatchString(literal.Value) {
				codes[strings.Trim(literal.Value, `"`)] = true
			}
		}
		return nil
	})
	return slices.Sorted(maps.Keys(codes)), err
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
