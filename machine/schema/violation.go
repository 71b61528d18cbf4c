package schema

import (
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// Violation is what is wrong with a text, in words for its sender.
type Violation struct {
	Path    string // of the member, "windows.collect_ms" or "voters[3].id"; "" for the whole text
	Code    string // the member's tag code; else "out_of_range" for a number beyond its bounds, "" for any other fault
	Message string // "windows.collect_ms is 0"
	Fix     string // "give a whole number from 1 to 2592000000"
}

// fault is a violation whose path grows on the way out. Its message is the
// path between before and after.
type fault struct {
	path          string
	before, after string
	fix           string
	code          string
	settled       bool // the member it belongs to is known
}

// at puts the fault under a member's name or an item's index.
func (f *fault) at(place string) *fault {
	if f.path != "" && f.path[0] != '[' {
		place += "."
	}
	f.path = place + f.path
	return f
}

func (f *fault) violation() *Violation {
	subject := f.path
	if subject == "" {
		subject = "what was sent"
	}
	return &Violation{Path: f.path, Code: f.code, Message: f.before + subject + f.after, Fix: f.fix}
}

// wrong says that what comes next is not a v.
func wrong(w *canon.Walker, v value) *fault {
	return &fault{after: " is " + show(w.Value()), fix: v.fix()}
}

// show is a value as a message quotes it.
func show(raw []byte) string {
	switch {
	case len(raw) == 0:
		return "nothing"
	case raw[0] == '{':
		return "an object"
	case raw[0] == '[':
		return "a list"
	case raw[0] == '"' && len(raw) > 42:
		return cut(string(raw), 40) + `"`
	}
	return cut(string(raw), 40)
}

// cut keeps the first characters of a text.
func cut(text string, most int) string {
	if utf8.RuneCountInString(text) <= most {
		return text
	}
	return string([]rune(text)[:most]) + "…"
}

// list is "a, b and c".
func list(items []string, last string) string {
	n := len(items)
	if n < 2 {
		return strings.Join(items, "")
	}
	return strings.Join(items[:n-1], ", ") + " " + last + " " + items[n-1]
}

// nearest finds the name that was probably meant; "" if none is near.
func nearest(name string, names []string) string {
	if len(name) > 64 {
		return ""
	}
	best, least := "", 0
	for _, n := range names {
		d := NameDistance(name, n)
		if d <= min(len(name), len(n))/3 && (best == "" || d < least) {
			best, least = n, d
		}
	}
	return best
}

// NameDistance is the edit distance between two names of members, in bytes, ignoring
// case, blanks, - and _. Its time grows with the product of their lengths.
func NameDistance(a, b string) int { return distance(fold(a), fold(b)) }

func fold(name string) string {
	return ucd.ToLower(strings.NewReplacer("_", "", "-", "", " ", "").Replace(name))
}

// distance is how many bytes are to be changed, put in, taken out or swapped
// with their neighbour to make b of a.
func distance(a, b string) int {
	before, last := make([]int, len(b)+1), make([]int, len(b)+1)
	for k := range last {
		last[k] = k
	}
	for i := 1; i <= len(a); i++ {
		row := make([]int, len(b)+1)
		row[0] = i
		for k := 1; k <= len(b); k++ {
			cost := 1
			if a[i-1] == b[k-1] {
				cost = 0
			}
			row[k] = min(last[k]+1, row[k-1]+1, last[k-1]+cost)
			if i > 1 && k > 1 && a[i-1] == b[k-2] && a[i-2] == b[k-1] {
				row[k] = min(row[k], before[k-2]+1)
			}
		}
		before, last = last, row
	}
	return last[len(b)]
}
