package policy

import (
	"math"

	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/interpreter"
)

// arithmetic is CEL's own meaning of its operators.
var arithmetic = map[string]func(a, b ref.Val) ref.Val{
	operators.Add:      byTrait(traits.Adder.Add),
	operators.Subtract: byTrait(traits.Subtractor.Subtract),
	operators.Multiply: byTrait(traits.Multiplier.Multiply),
	operators.Divide:   byTrait(traits.Divider.Divide),
	operators.Modulo:   byTrait(traits.Modder.Modulo),
}

func byTrait[T any](apply func(T, ref.Val) ref.Val) func(a, b ref.Val) ref.Val {
	return func(a, b ref.Val) ref.Val {
		if left, ok := a.(T); ok {
			return apply(left, b)
		}
		return types.NoSuchOverloadErr()
	}
}

// mixedArithmetic lets integers and doubles meet in arithmetic, as doubles. CEL does not, and
// since every number in JSON is a double, `args.cents / 100` would fail on every call.
func mixedArithmetic(node interpreter.InterpretableV2) (interpreter.InterpretableV2, error) {
	call, ok := node.(interpreter.InterpretableCall)
	if !ok || arithmetic[call.Function()] == nil {
		return node, nil
	}
	operator := call.Function()
	return interpreter.NewCall(call.ID(), operator, call.OverloadID(), call.Args(), func(operands ...ref.Val) ref.Val {
		a, b := operands[0], operands[1]
		x, okX := double(a)
		y, okY := double(b)
		switch {
		case !okX || !okY || a.Type() != types.DoubleType && b.Type() != types.DoubleType:
			return arithmetic[operator](a, b)
		case operator != operators.Modulo:
			return arithmetic[operator](x, y)
		case y == 0:
			return types.NewErr("modulus by zero")
		}
		return types.Double(math.Mod(float64(x), float64(y)))
	}), nil
}

func double(v ref.Val) (types.Double, bool) {
	switch n := v.(type) {
	case types.Int:
		return types.Double(n), true
	case types.Uint:
		return types.Double(n), true
	}
	d, ok := v.(types.Double)
	return d, ok
}
