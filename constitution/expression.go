package constitution

import (
	"fmt"
	"slices"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/cost"
	"cel.dev/cel-go/common/types"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
)

// expression is a rule, condition or trigger, compiled.
type expression struct {
	facts   []Fact // what it names, ascending
	program cel.Program
	root    string // of a preference: minimize, maximize or prefer

	numbers    []float64 // that it holds
	texts      []string
	calculates bool // with + - * /
}

// names reports whether the expression names a fact; nil names none.
func (e *expression) names(f Fact) bool {
	return e != nil && slices.ContainsFunc(e.facts, func(n Fact) bool { return n.Name == f.Name })
}

// mistake is what is wrong with an expression, and at which character.
type mistake struct {
	at      int
	refusal *machine.Refusal
}

func wrong(at int, code, fix, format string, args ...any) *mistake {
	return &mistake{at, machine.Refuse(code, fix, format, args...)}
}

const grammar = "write comparisons of facts, joined by &&, ||, ! and ->, such as `pii_access == false || consent.explicit == true`"

// compiler turns texts into expressions over one vocabulary.
type compiler struct {
	facts vocabulary
	env   *cel.Env
	cost  uint64 // most that all so far can take together
}

func newCompiler(facts vocabulary) (*compiler, error) {
	env, err := language(facts)
	return &compiler{facts: facts, env: env}, err
}

// compile compiles a text that may name facts of the sources. As a preference
// the text is minimize(NUMBER), maximize(NUMBER) or prefer(CONDITION).
func (c *compiler) compile(text string, preference bool, sources ...Source) (*expression, *mistake) {
	source, moved, bad := implications(text)
	if bad != nil {
		return nil, bad
	}
	parsed, issues := c.env.Parse(source)
	if issues.Err() != nil {
		return nil, moved.mistake(issues)
	}
	out, want := &expression{}, cel.BoolType
	r := &resolver{facts: c.facts, sources: sources, tree: parsed.NativeRep(), moved: moved, out: out}
	if preference {
		if out.root, bad = r.unwrap(); bad != nil {
			return nil, bad
		}
		if out.root != "prefer" {
			want = cel.DoubleType
		}
	}
	if bad := r.resolve(r.tree.Expr()); bad != nil {
		return nil, bad
	}
	checked, issues := c.env.Check(parsed)
	if issues.Err() != nil {
		return nil, moved.mistake(issues)
	}
	if !checked.OutputType().IsExactType(want) {
		return nil, wrong(0, CodeBadRule, grammar, "it gives %s, not %s", typeNames.Replace(checked.OutputType().String()), typeNames.Replace(want.String()))
	}
	slices.SortFunc(r.named, func(a, b Fact) int { return strings.Compare(a.Name, b.Name) })
	out.facts = r.named
	return out, c.plan(checked, out)
}

// plan estimates the cost and makes the program, which is held to the limit.
func (c *compiler) plan(checked *cel.Ast, out *expression) *mistake {
	estimate, err := c.env.EstimateCost(checked, sizes{})
	if err != nil || estimate.Max > MaxCost-c.cost {
		return wrong(0, CodeTooCostly, "compare fewer texts, or drop rules", "with this rule a check may cost more than %d", MaxCost)
	}
	c.cost += estimate.Max
	if out.program, err = c.env.Program(checked, cel.CostLimit(MaxCost)); err != nil {
		return wrong(0, CodeBadRule, grammar, "%v", err)
	}
	return nil
}

// sizes tells the estimate how long facts can be.
type sizes struct{}

func (sizes) EstimateSize(cost.AstNode) *cost.SizeEstimate {
	return &cost.SizeEstimate{Min: 0, Max: MaxString}
}

func (sizes) EstimateCallCost(string, string, *cost.AstNode, []cost.AstNode) *cost.CallEstimate {
	return nil
}

var typeNames = strings.NewReplacer("double", "a number", "int", "an ordered value", "bool", "true or false", "string", "a text")

var noOverload = lazyregexp.New(`^found no matching overload for '[_@]*(.+?)_*' applied to '\((.*)\)'`)

// mistake puts CEL's first complaint into the terms of rules.
func (m shifts) mistake(issues *cel.Issues) *mistake {
	first := issues.Errors()[0]
	text := first.Message
	if parts := noOverload.FindStringSubmatch(text); parts != nil {
		text = fmt.Sprintf("%s does not take %s", strings.ReplaceAll(parts[1], "_", ""), strings.Join(strings.Split(typeNames.Replace(parts[2]), ", "), " and "))
	}
	return wrong(m.original(first.Location.Column()), CodeBadRule, grammar, "%s", strings.Join(ucd.Fields(text), " "))
}

// resolver checks that a tree belongs to the language, notes the facts it
// names, and puts what CEL computes with in the place of numbers and of the
// values of ordered facts.
type resolver struct {
	facts   vocabulary
	sources []Source
	tree    *ast.AST
	moved   shifts
	named   []Fact
	out     *expression
	inner   int64 // the id that the root had before unwrap
}

// wrong places a mistake where the expression begins; of an operator that is its sign.
func (r *resolver) wrong(e ast.Expr, code, fix, format string, args ...any) *mistake {
	id := e.ID()
	if r.inner != 0 && id == r.tree.Expr().ID() {
		id = r.inner
	}
	for ; e.Kind() == ast.SelectKind; id = e.ID() {
		e = e.AsSelect().Operand()
	}
	return wrong(r.moved.original(r.tree.SourceInfo().GetStartLocation(id).Column()), code, fix, format, args...)
}

// unwrap takes the call off that makes a preference of an expression.
func (r *resolver) unwrap() (string, *mistake) {
	e := r.tree.Expr()
	if e.Kind() == ast.CallKind {
		call := e.AsCall()
		name := call.FunctionName()
		if slices.Contains([]string{"minimize", "maximize", "prefer"}, name) && !call.IsMemberFunction() && len(call.Args()) == 1 {
			r.inner = call.Args()[0].ID()
			e.SetKindCase(call.Args()[0])
			return name, nil
		}
	}
	return "", r.wrong(e, CodeBadRule, "write minimize(NUMBER), maximize(NUMBER) or prefer(CONDITION)", "it is no preference")
}

func (r *resolver) resolve(e ast.Expr) *mistake {
	switch e.Kind() {
	case ast.LiteralKind:
		switch v := e.AsLiteral().(type) {
		case types.Bool:
			return nil
		case types.String:
			r.out.texts = append(r.out.texts, string(v))
			return nil
		case types.Double:
			r.out.numbers = append(r.out.numbers, float64(v))
			return nil
		case types.Int:
			if int64(types.Double(v)) == int64(v) {
				r.out.numbers = append(r.out.numbers, float64(v))
				e.SetKindCase(literal(types.Double(v)))
				return nil
			}
		}
	case ast.IdentKind, ast.SelectKind:
		if name := path(e); name != "" {
			return r.name(e, name)
		}
	case ast.CallKind:
		call := e.AsCall()
		switch name := call.FunctionName(); {
		case slices.Contains(comparisons, name):
			return r.compare(call.Args()[0], call.Args()[1])
		case slices.Contains(logic, name), slices.Contains(arithmetic, name):
			r.out.calculates = r.out.calculates || slices.Contains(arithmetic, name)
			for _, arg := range call.Args() {
				if bad := r.resolve(arg); bad != nil {
					return bad
				}
			}
			return nil
		}
	}
	return r.wrong(e, CodeBadRule, grammar, "rules have no such expression")
}

func literal(v types.Double) ast.Expr { return ast.NewExprFactory().NewLiteral(0, v) }

// path is the dotted name that an expression is, or "".
func path(e ast.Expr) string {
	switch e.Kind() {
	case ast.IdentKind:
		return e.AsIdent()
	case ast.SelectKind:
		s := e.AsSelect()
		if head := path(s.Operand()); head != "" {
			return head + "." + s.FieldName()
		}
	}
	return ""
}

// name notes a fact, once.
func (r *resolver) name(e ast.Expr, name string) *mistake {
	f, ok := r.facts.find(name)
	switch {
	case !ok:
		return r.wrong(e, CodeUnknownFact, "correct the name, or declare it under facts", "%s is no fact", name)
	case !slices.Contains(r.sources, f.From):
		return r.wrong(e, CodeUnknownFact, "ask for something else here", "%s is not known when this is computed", name)
	case slices.ContainsFunc(r.named, func(n Fact) bool { return n.Name == name }):
		return nil
	case len(r.named) == MaxNamed:
		return r.wrong(e, CodeTooLarge, "split it into several rules", "it names more than %d facts", MaxNamed)
	}
	r.named = append(r.named, f)
	return nil
}

// compare resolves both sides of a comparison. A name or text beside an
// ordered fact is one of its values and becomes its rank.
func (r *resolver) compare(a, b ast.Expr) *mistake {
	left, right := r.values(a), r.values(b)
	switch {
	case left == nil && right != nil:
		return r.compare(b, a)
	case left == nil, slices.Equal(left, right):
		if bad := r.resolve(a); bad != nil {
			return bad
		}
		return r.resolve(b)
	}
	value := path(b)
	if text, ok := b.AsLiteral().(types.String); ok {
		value = string(text)
	}
	rank := slices.Index(left, value)
	if rank < 0 {
		return r.wrong(b, CodeBadRule, "compare it with one of "+strings.Join(left, ", "), "this is no value of %s", path(a))
	}
	b.SetKindCase(ast.NewExprFactory().NewLiteral(0, types.Int(rank)))
	return r.resolve(a)
}

// values are those of the ordered fact that an expression names, or nil.
func (r *resolver) values(e ast.Expr) []string {
	f, _ := r.facts.find(path(e))
	return f.Values
}
