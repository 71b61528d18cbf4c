package cli

import (
	"slices"
	"strings"
)

const (
	maxTypos       = 2
	maxSuggestions = 3
)

// nearest returns the names that a mistyped word most probably means: those with the fewest
// typos, or else those that begin with it. A short word may have only one typo, because two
// would turn it into almost any other.
func nearest(word string, names []string) []string {
	word = strings.ToLower(word)
	fewest := maxTypos
	if len(word) <= 4 {
		fewest = 1
	}
	var near, longer []string
	for _, name := range names {
		switch n := typos(word, name); {
		case n < fewest:
			near, fewest = []string{name}, n
		case n == fewest:
			near = append(near, name)
		case len(word) >= 3 && strings.HasPrefix(name, word):
			longer = append(longer, name)
		}
	}
	if near == nil {
		near = longer
	}
	slices.Sort(near)
	return near[:min(len(near), maxSuggestions)]
}

// typos counts the missing, added and changed letters and the swaps that turn a into b (the
// optimal string alignment distance). Any result above maxTypos only means "too many".
func typos(a, b string) int {
	if max(len(a)-len(b), len(b)-len(a)) > maxTypos {
		return maxTypos + 1
	}
	d := make([][]int, len(a)+1) // d[i][j] is the distance between a[:i] and b[:j]
	for i := range d {
		d[i] = make([]int, len(b)+1)
		for j := range d[i] {
			if i == 0 || j == 0 {
				d[i][j] = i + j
				continue
			}
			changed := d[i-1][j-1]
			if a[i-1] != b[j-1] {
				changed++
			}
			d[i][j] = min(changed, d[i-1][j]+1, d[i][j-1]+1)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				d[i][j] = min(d[i][j], d[i-2][j-2]+1)
			}
		}
	}
	return d[len(a)][len(b)]
}
