package main

import (
	"go/ast"
	"go/constant"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// pinned reports whether a package must take its Unicode tables from internal/base/ucd: every
// pure one but ucd itself, the renderer of reports and a test helper, which decide nothing.
func pinned(path string) bool {
	name := strings.TrimPrefix(path, module)
	return pure(path) && name != "internal/base/ucd" && name != "proof/report" && name != "coalition/lifecycle/lifecycletest"
}

var textFunctions = []string{"EqualFold", "Fields", "FieldsSeq", "Title", "ToLower", "ToLowerSpecial", "ToTitle", "ToTitleSpecial", "ToUpper", "ToUpperSpecial", "TrimSpace"}

// tableUsers are the functions whose result depends on the standard library's tables.
var tableUsers = map[string][]string{
	"strings": textFunctions,
	"bytes":   textFunctions,
	"strconv": {
		"IsGraphic", "IsPrint", "Quote", "QuoteRune", "QuoteRuneToGraphic", "QuoteToGraphic",
		"AppendQuote", "AppendQuoteRune", "AppendQuoteRuneToGraphic", "AppendQuoteToGraphic",
	},
}

// formatAt is the position of the format among the arguments of fmt's functions.
var formatAt = map[string]int{"Sprintf": 0, "Errorf": 0, "Printf": 0, "Fprintf": 1, "Appendf": 1}

var (
	quotingVerb  = regexp.MustCompile(`%[-# 0-9.*\[\]]*q`) // %+q escapes all but ASCII, without a table
	sharpVerb    = regexp.MustCompile(`%[-+ 0]*#[-+ 0-9.*\[\]]*[qvU]`)
	unicodeClass = regexp.MustCompile(`\\[pP]|\(\?[a-zA-Z]*i`)
)

func (c *checker) unicode(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.ImportSpec:
		path, _ := strconv.Unquote(n.Path.Value)
		if path == "unicode" || strings.HasPrefix(path, "golang.org/x/text") || strings.HasSuffix(path, "cel-go/ext") {
			c.report(n.Pos(), "unicode", "the tables of %s change with its release; use internal/base/ucd", path)
		}
	case *ast.SelectorExpr:
		for path, names := range tableUsers {
			if c.fromPackage(n, path) && slices.Contains(names, n.Sel.Name) {
				c.report(n.Pos(), "unicode", "%s.%s depends on the Go release; use internal/base/ucd", path, n.Sel.Name)
			}
		}
	case *ast.CallExpr:
		c.unicodeInCall(n)
	}
	return true
}

// unicodeInCall looks into formats and regular expressions.
func (c *checker) unicodeInCall(call *ast.CallExpr) {
	for _, arg := range call.Args {
		if text, ok := c.constantText(arg); ok && sharpVerb.MatchString(text) {
			c.report(arg.Pos(), "unicode", "%s depends on the Go release; use %%q with internal/base/ucd", sharpVerb.FindString(text))
		}
	}
	fun, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || len(call.Args) == 0 {
		return
	}
	if at, formats := formatAt[fun.Sel.Name]; formats && c.fromPackage(fun, "fmt") && at < len(call.Args) {
		if format, known := c.constantText(call.Args[at]); !known || quotingVerb.MatchString(strings.ReplaceAll(format, "%%", "")) {
			c.report(call.Pos(), "unicode", "%%q in fmt.%s depends on the Go release; use ucd.Sprintf or ucd.Errorf", fun.Sel.Name)
		}
	}
	if fun.Sel.Name == "IgnoringCase" {
		c.report(call.Pos(), "unicode", "folding case depends on the Go release; write the characters out")
	}
	if c.fromPackage(fun, "regexp") && fun.Sel.Name != "QuoteMeta" || c.fromPackage(fun, module+"internal/base/lazyregexp") {
		pattern, known := c.constantText(call.Args[0])
		if known && unicodeClass.MatchString(pattern) {
			c.report(call.Pos(), "unicode", `\p, \P and (?i) depend on the Go release; write the characters out`)
		} else if !known && !c.excused("unicode: ", call.Pos()) {
			c.report(call.Pos(), "unicode", `use a constant pattern, or say in a comment "// unicode: …" why it has no \p, \P or (?i)`)
		}
	}
}

func (c *checker) constantText(e ast.Expr) (string, bool) {
	v := c.pkg.TypesInfo.Types[e].Value
	if v == nil || v.Kind() != constant.String {
		return "", false
	}
	return constant.StringVal(v), true
}
