package doclinks

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

// constants evaluates declarations from their source, since most are not exported.
type constants struct {
	t        *testing.T
	packages map[string]map[string]declared // by directory and name
}

type declared struct {
	value ast.Expr
	file  *ast.File
}

var units = map[string]int64{
	"": 1, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30,
	"s": int64(time.Second), "min": int64(time.Minute), "h": int64(time.Hour),
	"Second": int64(time.Second), "Minute": int64(time.Minute), "Hour": int64(time.Hour),
}

func (c constants) load(dir string) map[string]declared {
	all := map[string]declared{}
	files, _ := filepath.Glob(filepath.Join("..", "..", "..", dir, "*.go")) // the pattern is well-formed
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil || strings.HasSuffix(name, "_test.go") {
			continue
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if spec, ok := n.(*ast.ValueSpec); ok {
				for i, value := range spec.Values {
					all[spec.Names[i].Name] = declared{value, file}
				}
			}
			_, inFunction := n.(*ast.FuncDecl)
			return !inFunction
		})
	}
	return all
}

func (c constants) find(dir, name string) declared {
	if c.packages[dir] == nil {
		c.packages[dir] = c.load(dir)
	}
	d, ok := c.packages[dir][name]
	if !ok {
		c.t.Fatalf("docs/reference/limits.md names %s.%s, which is not declared", dir, name)
	}
	return d
}

func (c constants) eval(dir string, d declared) constant.Value {
	switch e := d.value.(type) {
	case *ast.BasicLit:
		return constant.MakeFromLiteral(e.Value, e.Kind, 0)
	case *ast.Ident:
		return c.eval(dir, c.find(dir, e.Name))
	case *ast.ParenExpr:
		return c.eval(dir, declared{e.X, d.file})
	case *ast.BinaryExpr:
		x, y := c.eval(dir, declared{e.X, d.file}), c.eval(dir, declared{e.Y, d.file})
		if by, _ := constant.Uint64Val(y); e.Op == token.SHL {
			return constant.Shift(x, e.Op, uint(by))
		}
		return constant.BinaryOp(x, e.Op, y)
	case *ast.SelectorExpr:
		return c.selected(dir, d.file, fmt.Sprint(e.X), e.Sel.Name)
	}
	c.t.Fatalf("a limit in %s is a %T, which this test cannot evaluate", dir, d.value)
	return nil
}

// selected is a constant of an imported package, or a field of a struct literal.
func (c constants) selected(dir string, file *ast.File, from, name string) constant.Value {
	if from == "time" {
		return constant.MakeInt64(units[name])
	}
	for _, imported := range file.Imports {
		if other := strings.TrimPrefix(strings.Trim(imported.Path.Value, `"`), "github.com/deliberd/deliberd/"); path.Base(other) == from {
			return c.eval(other, c.find(other, name))
		}
	}
	d := c.find(dir, from)
	for _, field := range d.value.(*ast.CompositeLit).Elts {
		if pair := field.(*ast.KeyValueExpr); fmt.Sprint(pair.Key) == name {
			return c.eval(dir, declared{pair.Value, d.file})
		}
	}
	return constant.MakeUnknown()
}

var (
	stated    = regexp.MustCompile(`([\d,]+)(?: (\w+))?<!--(?:([a-z][a-z0-9/]*)\.)?(\S+?)-->`)
	codeInRow = regexp.MustCompile("`([a-z]+(?:_[a-z]+)*)`")
)

func page(t *testing.T, name string) string {
	text, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", "reference", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestThePageOfLimitsStatesTheConstantsOfTheCode(t *testing.T) {
	t.Parallel()
	c, text, dir := constants{t, map[string]map[string]declared{}}, page(t, "limits.md"), ""
	found := stated.FindAllStringSubmatch(text, -1)
	if marks := strings.Count(text, "<!--") - strings.Count(text, "<!-- "); len(found) != marks || marks < 100 {
		t.Fatalf("%d of %d comments follow a number and name a constant", len(found), marks)
	}
	for _, m := range found {
		if m[3] != "" {
			dir = m[3]
		}
		expr, err := parser.ParseExpr(m[4])
		number, bad := strconv.ParseInt(strings.ReplaceAll(m[1], ",", ""), 10, 64)
		if err != nil || bad != nil {
			t.Fatalf("%s: %v, %v", m[0], err, bad)
		}
		if got, exact := constant.Int64Val(constant.ToInt(c.eval(dir, declared{expr, new(ast.File)}))); !exact || got != number*units[m[2]] {
			t.Errorf("docs/reference/limits.md says %s, but in %s that is %d", m[0], dir, got)
		}
	}
}

func TestThePageOfLimitsNamesOnlyErrorCodesThatExist(t *testing.T) {
	t.Parallel()
	known, checked := page(t, "errors.md"), false
	for line := range strings.Lines(page(t, "limits.md")) {
		cells := strings.Split(strings.Trim(line, "| \r\n"), "|")
		last := strings.TrimSpace(cells[len(cells)-1])
		checked = strings.HasPrefix(line, "|") && (checked || last == "error")
		for _, m := range codeInRow.FindAllStringSubmatch(last, -1) {
			if checked && !strings.Contains(known, "| "+m[0]+" |") {
				t.Errorf("docs/reference/limits.md names the code %s, which docs/reference/errors.md lacks", m[0])
			}
		}
	}
}
