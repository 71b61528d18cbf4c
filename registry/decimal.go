package registry

import (
	"encoding/json"

	exact "github.com/shopspring/decimal"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// Decimal is an exact decimal in [0, 1] as it was written: a JSON number
// (0.7) or a string that keeps its zeros ("0.70", at most 18 places).
type Decimal struct {
	literal string
	quoted  bool
}

// NewDecimal takes a literal as a JSON string would hold it; it is checked when decoded.
func NewDecimal(literal string) Decimal { return Decimal{literal: literal, quoted: true} }

// String is the literal as it was written.
func (d Decimal) String() string { return d.literal }

// MarshalJSON writes the literal as it was read. The zero value is refused with
// malformed: nobody could read it.
func (d Decimal) MarshalJSON() ([]byte, error) {
	if d.literal == "" {
		return nil, notUnit(machine.CodeMalformed, "", "no decimal")
	}
	if d.quoted {
		return json.Marshal(d.literal)
	}
	return []byte(d.literal), nil
}

// unitText is what a string may hold: no sign, no exponent, a digit before the point.
const unitText = `^(0(\.[0-9]{1,18})?|1(\.0{1,18})?)$`

var (
	unit = lazyregexp.New(unitText)
	// number bounds what a JSON number may be, so that nobody sends an exponent
	// of a billion to be worked out exactly.
	number = lazyregexp.New(`^-?[0-9]{1,40}(\.[0-9]{1,40})?([eE][+-]?[0-9]{1,3})?$`)
)

// JSONSchema is what UnmarshalJSON accepts.
func (Decimal) JSONSchema() json.RawMessage {
	return canon.MustMarshal(map[string]any{
		"description": "A number from 0 to 1, or a string that keeps its zeros.",
		"anyOf":       []any{map[string]any{"type": "number", "minimum": 0, "maximum": 1}, map[string]any{"type": "string", "pattern": unitText}},
	})
}

// UnmarshalJSON reads a JSON number, or a string that holds a decimal. It errs
// with a refusal: malformed, or out_of_range outside [0, 1].
func (d *Decimal) UnmarshalJSON(raw []byte) error {
	text, quoted := string(raw), false
	if len(raw) > 0 && raw[0] == '"' {
		if err := json.Unmarshal(raw, &text); err != nil {
			return err
		}
		quoted = true
	}
	if !number.MatchString(text) {
		return notUnit(machine.CodeMalformed, text, "no decimal")
	}
	n, err := exact.NewFromString(text)
	if err != nil || n.IsNegative() || n.Cmp(exact.NewFromInt(1)) > 0 {
		return notUnit(machine.CodeOutOfRange, text, "outside")
	}
	if quoted && !unit.MatchString(text) {
		return notUnit(machine.CodeMalformed, text, "not written plainly")
	}
	*d = Decimal{literal: text, quoted: quoted}
	return nil
}

func notUnit(code, text, why string) error {
	return machine.Refuse(code, "write a decimal from 0 to 1 such as 0.75, with at most 18 places in a string", "%.40q is %s", text, why)
}
