package main

import (
	"encoding/json"
	"fmt"

	"github.com/deliberd/deliberd/constitution"
)

const rules = `name: determinism
version: 1
facts: {a: number, b: number, c: number, s: string, size: [small, medium, large]}
hard_boundaries:
  - {id: sum, rule: "a + b * c <= 3 * c - a / b"}
  - {id: product, rule: "a * b * c / 7 != b -> size < 'large' && quorum >= supermajority"}
  - {id: text, rule: "s == 'x' || human_review → !(a > c)"}
soft_preferences:
  - {id: least, rule: "minimize(a / (a + b + c))", delta: 0.123456789, condition: "size >= medium"}
  - {id: most, rule: "maximize(b * c / 9)", delta: 0.15}
`

// constitution holds positions of every kind against rules with arithmetic.
// That keeps its hash also says that the library behind the rules still
// computes what it did.
func (b *bits) constitution() {
	c, err := constitution.Parse([]byte(rules))
	if err != nil {
		b.text(err.Error())
		return
	}
	for range 5_000 {
		position, err := json.Marshal(map[string]any{
			"a": 3 * b.fraction(), "b": float64(b.next(4)), "c": 3 * b.fraction(),
			"s": []string{"x", "y"}[b.next(2)], "size": []string{"small", "medium", "large", "huge"}[b.next(4)],
		})
		b.text(fmt.Sprint(err))
		r, err := c.Check(constitution.Subject{Position: position})
		b.text(fmt.Sprint(err))
		text, err := json.Marshal(r)
		b.text(string(text) + fmt.Sprint(err))
	}
}
