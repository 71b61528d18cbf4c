// Package listing pages through a machine's keys in either direction, with filters and a
// text search, in bounded work. A page may therefore be short, or empty, and still continue.
package listing

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
)

// Bounds of one page.
const (
	MaxLooked   = 10_000   // candidates
	maxSearched = 16 << 20 // bytes of text
)

// Source visits the ids beyond a cursor, ascending or descending, until visit returns false.
// An empty cursor is the beginning.
type Source func(after string, descending bool, visit func(id string) (bool, error)) error

// Under is the source of what follows a prefix in keys.
func Under[K machine.Key](tx machine.Tx, prefix K) Source {
	return func(after string, descending bool, visit func(string) (bool, error)) error {
		if descending {
			return backward(tx, string(prefix), after, visit)
		}
		return machine.Each(tx, prefix, after, func(id string, _ []byte) (bool, error) { return visit(id) })
	}
}

// Of is the source of some ids.
func Of(ids []string) Source {
	return func(after string, descending bool, visit func(string) (bool, error)) error {
		sorted := slices.Sorted(slices.Values(ids))
		if descending {
			slices.Reverse(sorted)
		}
		for _, id := range sorted {
			if after != "" && (id == after || id < after != descending) {
				continue
			}
			if more, err := visit(id); err != nil || !more {
				return err
			}
		}
		return nil
	}
}

// Last is the highest ids of a source, descending.
func (s Source) Last(most int) (ids []string, err error) {
	if most <= 0 {
		return nil, nil
	}
	err = s("", true, func(id string) (bool, error) {
		ids = append(ids, id)
		return len(ids) < most, nil
	})
	return ids, err
}

// Page is one request for a page.
type Page struct {
	After  string
	Newest bool // descending
	Limit  int
	Text   string // see [Page.Matches]

	words    []string
	searched int
}

// Fill offers ids to add, which reports whether it has listed one, until the page is full or
// has cost enough. next is the cursor that continues it, or "" at the end.
func (p *Page) Fill(from Source, add func(id string) (bool, error)) (next string, err error) {
	p.words = ucd.Fields(ucd.ToLower(p.Text))
	listed, looked, last := 0, 0, ""
	err = from(p.After, p.Newest, func(id string) (bool, error) {
		if listed == p.Limit || looked == MaxLooked || p.searched > maxSearched {
			next = last
			return false, nil
		}
		added, err := add(id)
		if looked, last = looked+1, id; added {
			listed++
		}
		return true, err
	})
	return next, err
}

// Matches reports whether each word of the page's text occurs in one of the given texts,
// whatever its case. Only the callback of [Page.Fill] calls it.
func (p *Page) Matches(texts ...string) bool {
	if len(p.words) == 0 {
		return true
	}
	all := ucd.ToLower(strings.Join(texts, " "))
	p.searched += len(all) * len(p.words)
	return !slices.ContainsFunc(p.words, func(word string) bool { return !strings.Contains(all, word) })
}
