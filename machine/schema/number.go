package schema

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// bounds takes the four tags of a range. Bounds that no tag sets are infinite.
func (t tags) bounds() (r reach, err error) {
	r = reach{low: math.Inf(-1), high: math.Inf(1)}
	for _, b := range []struct {
		name string
		at   *float64
		open *bool
	}{
		{"minimum", &r.low, nil}, {"exclusiveMinimum", &r.low, &r.above},
		{"maximum", &r.high, nil}, {"exclusiveMaximum", &r.high, &r.below},
	} {
		v, ok := t.take(b.name)
		if !ok {
			continue
		}
		f, err := strconv.ParseFloat(v, 64)
		if err != nil || math.IsInf(f, 0) || math.IsNaN(f) {
			return r, ucd.Errorf("%s:%q is no number", b.name, v)
		}
		if !math.IsInf(*b.at, 0) {
			return r, fmt.Errorf("%s stands beside another bound of the same side", b.name)
		}
		if *b.at = f; b.open != nil {
			*b.open = true
		}
	}
	if r.low > r.high || r.low == r.high && (r.above || r.below) {
		return r, errors.New("no number is within the bounds")
	}
	return r, nil
}

// reach is a range of numbers; above and below exclude its ends.
type reach struct {
	low, high    float64
	above, below bool
}

func (r reach) holds(f float64) bool {
	return (f > r.low || f == r.low && !r.above) && (f < r.high || f == r.high && !r.below)
}

func (r reach) write(k keywords) {
	low, high := "minimum", "maximum"
	if r.above {
		low = "exclusiveMinimum"
	}
	if r.below {
		high = "exclusiveMaximum"
	}
	if !math.IsInf(r.low, 0) {
		k[low] = r.low
	}
	if !math.IsInf(r.high, 0) {
		k[high] = r.high
	}
}

// String is " from 0 to 1", " above 0 and below 1", or nothing.
func (r reach) String() string {
	low, high := "", ""
	if !math.IsInf(r.low, 0) {
		low = " of at least " + plain(r.low)
		if r.above {
			low = " above " + plain(r.low)
		}
	}
	if !math.IsInf(r.high, 0) {
		high = " of at most " + plain(r.high)
		if r.below {
			high = " below " + plain(r.high)
		}
	}
	switch {
	case low == "" || high == "":
		return low + high
	case !r.above && !r.below:
		return " from " + plain(r.low) + " to " + plain(r.high)
	}
	return low + " and" + high
}

func plain(f float64) string {
	if math.Abs(f) < 1e-6 && f != 0 {
		return strconv.FormatFloat(f, 'g', -1, 64)
	}
	return strconv.FormatFloat(f, 'f', -1, 64)
}

// outOfRange is the code of a number beyond its bounds, unless a tag names another.
const outOfRange = "out_of_range"

// number is any number.
type number struct{ reach }

func newNumber(t tags) (*number, error) {
	r, err := t.bounds()
	return &number{r}, err
}

func (n *number) keywords() keywords {
	k := keywords{"type": "number"}
	n.write(k)
	return k
}

func (n *number) check(w *canon.Walker) *fault {
	if !isNumber(w.Peek()) {
		return wrong(w, n)
	}
	start := *w
	if f, err := strconv.ParseFloat(string(w.Value()), 64); err != nil || !n.holds(f) {
		f := wrong(&start, n)
		f.code = outOfRange
		return f
	}
	return nil
}

func (n *number) fix() string { return "give a number" + n.String() }

func isNumber(first byte) bool { return first == '-' || first >= '0' && first <= '9' }

// integer is a whole number that a double carries exactly.
type integer struct {
	reach
	min, max int64
}

func newInteger(t tags, of reflect.Type) (*integer, error) {
	r, err := t.bounds()
	if err != nil {
		return nil, err
	}
	low, high := int64(-canon.MaxInteger), int64(canon.MaxInteger)
	if bits := of.Bits(); of.Kind() >= reflect.Uint && of.Kind() <= reflect.Uintptr {
		low = 0
		if bits < 64 {
			high = 1<<bits - 1
		}
	} else if bits < 64 {
		low, high = -1<<(bits-1), 1<<(bits-1)-1
	}
	for _, end := range []float64{r.low, r.high} {
		if !math.IsInf(end, 0) && (end != math.Trunc(end) || end < float64(low) || end > float64(high)) {
			return nil, fmt.Errorf("the bound %s is not one of %v", plain(end), of)
		}
	}
	if math.IsInf(r.low, 0) {
		r.low = float64(low)
	}
	if math.IsInf(r.high, 0) {
		r.high = float64(high)
	}
	n := &integer{reach: r, min: int64(r.low), max: int64(r.high)}
	if r.above {
		n.min++
	}
	if r.below {
		n.max--
	}
	if n.min > n.max {
		return nil, errors.New("no whole number is within the bounds")
	}
	return n, nil
}

func (n *integer) keywords() keywords {
	k := keywords{"type": "integer"}
	n.write(k)
	return k
}

func (n *integer) check(w *canon.Walker) *fault {
	if !isNumber(w.Peek()) {
		return wrong(w, n)
	}
	start := *w
	i, code, ok := whole(w.Value())
	if ok && i >= n.min && i <= n.max {
		return nil
	}
	f := wrong(&start, n)
	if f.code = code; ok {
		f.code = outOfRange
	}
	return f
}

// whole reads a whole number; if it is none within ±(2^53 - 1), code says
// which of the two.
func whole(raw []byte) (n int64, code string, ok bool) {
	neg := raw[0] == '-'
	if neg {
		raw = raw[1:]
	}
	if len(raw) > 15 {
		return slowWhole(raw, neg)
	}
	for _, c := range raw {
		if c < '0' || c > '9' {
			return slowWhole(raw, neg)
		}
		n = n*10 + int64(c-'0')
	}
	if neg {
		n = -n
	}
	return n, "", true
}

func slowWhole(raw []byte, neg bool) (int64, string, bool) {
	u, err := canon.Integer(raw)
	if err != nil {
		var e *canon.Error
		if errors.As(err, &e) && e.Code == canon.IntegerRange {
			return 0, outOfRange, false
		}
		return 0, "", false
	}
	if neg {
		return -int64(u), "", true
	}
	return int64(u), "", true
}

func (n *integer) fix() string { return "give a whole number" + n.String() }
