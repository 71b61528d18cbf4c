package policy

import (
	"fmt"
	"path"
	"strings"
	"sync"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// maxCost bounds one evaluation, in CEL's units: a few patterns over the largest arguments.
const maxCost = 10_000_000

// condition is a compiled `when`.
type condition struct {
	program cel.Program
	reads   []string // the X of each args.X
}

var language = sync.OnceValues(func() (*cel.Env, error) {
	return cel.NewEnv(
		cel.Variable("tool", cel.StringType),
		cel.Variable("args", cel.MapType(cel.StringType, cel.DynType)),
		cel.CrossTypeNumericComparisons(true),
		cel.ParserExpressionSizeLimit(4096),
		cel.ParserRecursionLimit(32),
		cel.ASTValidators(cel.ValidateRegexLiterals()),
		cel.Function("within", cel.MemberOverload("path_within", []*cel.Type{cel.StringType, cel.StringType}, cel.BoolType, cel.BinaryBinding(within))),
	)
})

// unclearPath matches what servers read differently: a home folder, a
// backslash, a NUL, and quotes or spaces around the path, which some trim.
var unclearPath = lazyregexp.New(`^~|[\\\x00]|^[\s"']|[\s"']$`)

// within reports whether a path is a folder or lies below it, after . and .. are
// resolved. Where that depends on the server or its working folder, it is an error.
func within(file, folder ref.Val) ref.Val {
	written := string(file.(types.String))
	f, d := path.Clean(written), path.Clean(string(folder.(types.String)))
	if root(written) != root(d+"/") || strings.HasPrefix(f+"/", "../") || strings.HasPrefix(f, "~") || unclearPath.MatchString(written) {
		return types.NewErr("cannot tell whether %.200q is within %q; write the path plainly, beginning with that directory", written, d)
	}
	return types.Bool(d == "." || strings.HasPrefix(f+"/", strings.TrimSuffix(d, "/")+"/"))
}

// root is what makes a path absolute: a slash, a drive or a URL's scheme; or empty.
var root = lazyregexp.New(`^(/|[A-Za-z]:|[^/]*:/)`).FindString

func compile(text string) (*condition, error) {
	env, err := language()
	if err != nil {
		return nil, err
	}
	checked, issues := env.Compile(text)
	if issues.Err() != nil {
		first := issues.Errors()[0]
		return nil, fmt.Errorf("column %d: %s", first.Location.Column()+1, first.Message)
	}
	if t := checked.OutputType(); !t.IsAssignableType(cel.BoolType) {
		return nil, fmt.Errorf("it gives a %s, not true or false", t)
	}
	c := &condition{}
	for _, e := range ast.MatchDescendants(ast.NavigateAST(checked.NativeRep()), ast.KindMatcher(ast.SelectKind)) {
		if s := e.AsSelect(); s.Operand().AsIdent() == "args" {
			c.reads = append(c.reads, s.FieldName())
		}
	}
	c.program, err = env.Program(checked, cel.CostLimit(maxCost), cel.CustomDecoratorV2(mixedArithmetic))
	return c, err
}

func (c *condition) holds(tool string, args map[string]any) (bool, error) {
	out, _, err := c.program.Eval(map[string]any{"tool": tool, "args": args})
	if err != nil {
		return false, err
	}
	holds, ok := out.Value().(bool)
	if !ok {
		return false, fmt.Errorf("it gives a %s, not true or false", out.Type().TypeName())
	}
	return holds, nil
}
