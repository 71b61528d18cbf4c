package proof_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// generator makes the random parts of the SDKs' vectors.
type generator struct{ *rand.Rand }

func pick[T any](g generator, from ...T) T { return from[g.IntN(len(from))] }

// slot is the position of a value in a JSON document.
type slot struct {
	path  string
	value any
	set   func(any)
	drop  func()
}

func slotsIn(path string, value any, set func(any)) (out []slot) {
	add := func(s slot) { out = append(append(out, s), slotsIn(s.path, s.value, s.set)...) }
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			add(slot{path + "/" + key, v[key], func(x any) { v[key] = x }, func() { delete(v, key) }})
		}
	case []any:
		for i := range v {
			add(slot{fmt.Sprint(path, "/", i), v[i], func(x any) { v[i] = x }, func() { set(slices.Delete(v, i, i+1)) }})
		}
	}
	return out
}

// mutate changes one value of a JSON object, and describes the change.
func (g generator) mutate(text []byte) (mutated []byte, what string) {
	var root map[string]any
	if err := json.Unmarshal(text, &root); err != nil {
		panic(err)
	}
	slots := slotsIn("", root, nil)
	s := pick(g, slots...)
	if g.IntN(5) == 0 { // notes have the most syntax
		s = pick(g, slices.DeleteFunc(slots, func(s slot) bool { return !strings.HasSuffix(s.path, "/note") })...)
	}
	str, _ := s.value.(string)
	number, isNumber := s.value.(float64)
	switch choice := g.IntN(8); {
	case choice < 5 && str != "":
		runes := []rune(str)
		at := g.IntN(len(runes))
		runes[at] = pick(g, []rune("0129afAFgzQ+/=-_ \né")...)
		s.set(string(runes))
		what = fmt.Sprintf("character %d is %q", at, runes[at])
	case choice < 5 && isNumber:
		number = pick(g, number+1, number-1, number+0.5, number+1<<32, -1, 0, 1<<53)
		s.set(number)
		what = fmt.Sprint("is ", number)
	case choice == 5:
		s.drop()
		what = "is dropped"
	default:
		other := pick(g, `null`, `null`, `true`, `false`, `0`, `1`, `""`, `"1"`, `[]`, `{}`)
		s.set(json.RawMessage(other))
		what = "is " + other
	}
	return must(json.Marshal(root)), s.path + " " + what
}

type canonicalVector struct {
	Text      string  `json:"text"`
	Canonical *string `json:"canonical"` // null: an action cannot carry the value
}

var boundaryTexts = strings.Fields(`0 -0 -0.0 0e0 1 -1 100.0 1E2 1e+2 0.1 0.10 1e-6 1e-7 0.000001 0.0000001 9.999999999999999e-7 1.5e-7
	1e15 1e16 1e20 1e21 -1e21 9.999999999999999e20 1.0e21 1e22 1e23 1.2345678901234568e20 100000000000000000000
	5e-324 4.9e-324 2e-324 1e-400 2.2250738585072014e-308 2.225073858507201e-308 1.7976931348623157e308 1e309 -1e309
	9007199254740991 -9007199254740991 9007199254740991.0 9.007199254740991e15 9007199254740992 -9007199254740992
	9007199254740993 9007199254740992.0 9007199254740991.4 9007199254740991.5 4503599627370495.5 4294967296 2147483648
	0.30000000000000004 333333333.33333329 true false null "" [] {} "\/" "\ud800" "\udc00" "\udc00\ud800" "\ud83d\ude00"
	{"\ud800":1} {"\uffff":1,"\ud83d\ude00":2,"\ue000":3,"\ud7ff":4} {"10":1,"9":2,"a":3,"":4,"01":5,"-1":6}
	{"__proto__":{"b":1},"toJSON":2,"constructor":3}`)

func canonicalVectors(n int) (out []canonicalVector) {
	texts := slices.Clone(boundaryTexts)
	for depth := canon.MaxDepth - 1; depth <= canon.MaxDepth+1; depth++ {
		nest := func(open, inner, end string, n int) {
			texts = append(texts, strings.Repeat(open, n)+inner+strings.Repeat(end, n))
		}
		nest("[", "", "]", depth)
		nest("[ ", "1.0", "]", depth)
		nest(`{"a":`, "1.0", "}", depth)
		nest(`{"a":`, "{}", "}", depth-1)
	}
	g := generator{rand.New(rand.NewPCG(1, 2))}
	for len(texts) < n {
		texts = append(texts, g.value(g.IntN(4)))
	}
	for _, text := range texts {
		v := canonicalVector{Text: text}
		if form, err := canon.Canonicalize([]byte(text)); err == nil && canon.CheckIntegers(form) == nil {
			s := string(form)
			v.Canonical = &s
		}
		out = append(out, v)
	}
	return out
}

func (g generator) value(depth int) string {
	if depth == 0 {
		switch g.IntN(8) {
		case 0:
			return pick(g, boundaryTexts...)
		case 1, 2:
			return g.quote(g.units())
		}
		return g.number()
	}
	object, seen := g.IntN(3) > 0, map[string]bool{}
	var items []string
	for range g.IntN(6) {
		item := g.value(g.IntN(depth))
		if object {
			key := g.units()
			if seen[fmt.Sprint(key)] {
				continue
			}
			seen[fmt.Sprint(key)] = true
			item = g.quote(key) + pick(g, ":", " : ") + item
		}
		items = append(items, item)
	}
	inner := strings.Join(items, pick(g, ",", ", ", "\n\t,"))
	if object {
		return "{" + inner + "}"
	}
	return "[" + inner + "]"
}

// number spells large values with an exponent: some parsers keep an integer literal exact.
func (g generator) number() string {
	var f float64
	switch g.IntN(4) {
	case 0:
		return strconv.FormatInt(g.Int64()>>(10+g.IntN(53))*pick[int64](g, 1, -1), 10) + pick(g, "", "", ".0", "e0", ".00E+0")
	case 1:
		f = g.NormFloat64() * math.Pow10(g.IntN(34)-10)
	case 2:
		f = float64(g.IntN(2000)-1000) * math.Pow10(g.IntN(32)-10)
	default:
		if f = math.Float64frombits(g.Uint64()); math.IsNaN(f) || math.IsInf(f, 0) {
			f = 0
		}
	}
	if abs := math.Abs(f); abs < 1e15 && abs > 1e-12 && g.IntN(2) == 0 {
		return strconv.FormatFloat(f, 'f', pick(g, -1, 20), 64)
	}
	return strconv.FormatFloat(f, pick[byte](g, 'e', 'E'), pick(g, -1, 16, 20), 64)
}

// units is a string in UTF-16, rarely with a lone surrogate.
func (g generator) units() (out []uint16) {
	if g.IntN(6) == 0 {
		return utf16.Encode([]rune(pick(g, "0", "1", "2", "9", "10", "01", "-1", "1.5", "4294967294", "4294967295", "__proto__", "toJSON", "length")))
	}
	for range g.IntN(5) {
		if g.IntN(150) == 0 {
			out = append(out, 0xd800+uint16(g.IntN(0x800)))
			continue
		}
		out = utf16.AppendRune(out, pick(g, g.Int32N(0x20), 0x20+g.Int32N(0x5f), 0x80+g.Int32N(0xd780), 0xe000+g.Int32N(0x2000), 0x10000+g.Int32N(0x100000),
			pick(g, []rune("\"\\/<>&\u007f\u0080\u2028\u2029\ud7ff\ue000\ufeff\ufffd\uffff\U00010000\U0010ffff")...)))
	}
	return out
}

// quote spells each character literally or with one of its escapes.
func (g generator) quote(units []uint16) string {
	var b strings.Builder
	for len(units) > 0 {
		r, width := rune(units[0]), 1
		if len(units) > 1 {
			if pair := utf16.DecodeRune(r, rune(units[1])); pair > 0xffff {
				r, width = pair, 2
			}
		}
		switch short := strings.IndexRune("\"\\/\b\f\n\r\t", r); {
		case short >= 0 && g.IntN(2) == 0:
			b.WriteString(`\` + `"\/bfnrt`[short:short+1])
		case r < 0x20 || r == '"' || r == '\\' || utf16.IsSurrogate(r) || g.IntN(3) == 0:
			for _, unit := range units[:width] {
				fmt.Fprintf(&b, pick(g, `\u%04x`, `\u%04X`), unit)
			}
		default:
			b.WriteRune(r)
		}
		units = units[width:]
	}
	return `"` + b.String() + `"`
}
