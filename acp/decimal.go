package acp

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/deliberd/deliberd/machine"
)

// Bounds of a literal, so that nobody can make a reader allocate without
// measure. A derived value (a weight or a tally) is written out by an
// implementation and may need more digits than a factor.
const (
	MaxLiteral  = 64   // longest literal of a factor or a threshold, bytes
	MaxExponent = 400  // largest magnitude of its exponent
	maxFactor   = 512  // both bounds for a factor on the wire, where it is written in full
	maxDerived  = 2048 // both bounds for weights and tallies: the product of three factors fits
)

// Decimal is an exact decimal number: the literal as written, never a double.
// The zero value is 0. Values are immutable.
type Decimal struct{ d decimal.Decimal }

var one = Decimal{decimal.NewFromInt(1)}

// ParseDecimal reads a JSON number literal of at most [MaxLiteral] bytes and
// an exponent within ±[MaxExponent]. NaN, Infinity, strings and every other
// text are refused with invalid_number.
func ParseDecimal(literal string) (Decimal, error) {
	return parseDecimal(literal, MaxLiteral, MaxExponent)
}

// common are the literals of nearly all factors: 0, 1, and what lies between with up to two places.
var common = func() map[string]Decimal {
	all := map[string]Decimal{"0": {decimal.New(0, 0)}, "1": one, "1.0": ones[1]}
	for n := range int64(100) {
		all["0."+strconv.FormatInt(100+n, 10)[1:]] = Decimal{decimal.New(n, -2)}
		all["0."+strconv.FormatInt(n%10, 10)] = Decimal{decimal.New(n%10, -1)}
	}
	return all
}()

func parseDecimal(literal string, maxLen, maxExp int) (Decimal, error) {
	if d, ok := common[literal]; ok {
		return d, nil
	}
	refuse := func(format string, args ...any) (Decimal, error) {
		return Decimal{}, machine.Refuse(CodeInvalidNumber, "write a plain JSON number such as 0.85", format, args...)
	}
	if len(literal) > maxLen {
		return refuse("a number of %d bytes, at most %d are accepted", len(literal), maxLen)
	}
	exp, ok := scanNumber(literal)
	if !ok {
		return refuse("%q is not a JSON number", literal)
	}
	if exp != "" {
		if n, err := strconv.Atoi(exp); err != nil || n < -maxExp || n > maxExp {
			return refuse("an exponent beyond ±%d", maxExp)
		}
	}
	d, err := decimal.NewFromString(literal)
	if err != nil {
		return refuse("%q is not a number", literal)
	}
	return Decimal{d}, nil
}

// scanNumber checks the grammar of RFC 8259 section 6 and returns the exponent's text.
func scanNumber(s string) (exp string, ok bool) {
	s = strings.TrimPrefix(s, "-")
	mantissa, exp := s, ""
	if i := strings.IndexAny(s, "eE"); i >= 0 {
		mantissa, exp = s[:i], s[i+1:]
		if !digits(strings.TrimLeft(exp[:min(1, len(exp))], "+-") + exp[min(1, len(exp)):]) {
			return "", false
		}
	}
	whole, fraction, point := strings.Cut(mantissa, ".")
	if !digits(whole) || len(whole) > 1 && whole[0] == '0' || point && !digits(fraction) {
		return "", false
	}
	return exp, true
}

func digits(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// String writes the number in full, without exponent and trailing zeros.
func (d Decimal) String() string { return string(d.appendTo(make([]byte, 0, 32))) }

// appendTo writes a positive fraction that fits an int64 without big arithmetic.
func (d Decimal) appendTo(out []byte) []byte {
	places := -int(d.d.Exponent())
	if d.Sign() <= 0 || places <= 0 || d.d.NumDigits() > 18 {
		return append(out, d.d.String()...)
	}
	text := strconv.AppendInt(make([]byte, 0, 18), d.d.CoefficientInt64(), 10)
	whole := max(0, len(text)-places)
	if whole == 0 {
		out = append(out, '0')
	}
	out = append(append(out, text[:whole]...), '.')
	for range places - len(text) {
		out = append(out, '0')
	}
	return bytes.TrimSuffix(bytes.TrimRight(append(out, text[whole:]...), "0"), []byte("."))
}

// Cmp is -1, 0 or 1.
func (d Decimal) Cmp(e Decimal) int { return d.d.Cmp(e.d) }

// Add is the exact sum.
func (d Decimal) Add(e Decimal) Decimal { return Decimal{d.d.Add(e.d)} }

// Mul is the exact product.
func (d Decimal) Mul(e Decimal) Decimal { return Decimal{d.d.Mul(e.d)} }

// product is the exact product, without big arithmetic while it fits an int64.
func product(factors ...Decimal) Decimal {
	coefficient, exponent, digits := int64(1), int32(0), 0
	for i, f := range factors {
		if digits += f.d.NumDigits(); digits > 18 {
			return Decimal{decimal.New(coefficient, exponent)}.Mul(f).Mul(product(factors[i+1:]...))
		}
		coefficient, exponent = coefficient*f.d.CoefficientInt64(), exponent+f.d.Exponent()
	}
	return Decimal{decimal.New(coefficient, exponent)}
}

// Sign is -1, 0 or 1.
func (d Decimal) Sign() int { return d.d.Sign() }

// InUnit reports whether 0 <= d <= 1.
func (d Decimal) InUnit() bool { return d.Sign() >= 0 && d.cmpOne() <= 0 }

// ones are 1, 1.0, 1.00 and so on: numbers with equally many places are compared without rescaling.
var ones = [...]Decimal{one, {decimal.New(1e1, -1)}, {decimal.New(1e2, -2)}, {decimal.New(1e3, -3)}, {decimal.New(1e4, -4)}}

func (d Decimal) cmpOne() int {
	return d.Cmp(ones[min(max(0, -int(d.d.Exponent())), len(ones)-1)])
}

// JSONSchema is what UnmarshalJSON accepts.
func (Decimal) JSONSchema() json.RawMessage {
	return json.RawMessage(`{"type":"number"}`)
}

// MarshalJSON writes a JSON number with every digit.
func (d Decimal) MarshalJSON() ([]byte, error) { return d.appendTo(make([]byte, 0, 8)), nil }

// UnmarshalJSON reads a JSON number within the bounds of derived values; it
// refuses strings and null.
func (d *Decimal) UnmarshalJSON(raw []byte) (err error) {
	if known, ok := common[string(raw)]; ok {
		*d = known
		return nil
	}
	*d, err = parseDecimal(string(raw), maxDerived, maxDerived)
	return err
}
