package steward

import (
	"slices"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/internal/base/ucd"
)

// A pattern is a row of words that a sentence holds in this order:
//
//	a|b     one of these words; # is a number
//	,       the beginning or end of a clause
//	~3 a    up to three (at most nine) other words of the clause may stand before a
//	~ a     any number of other words of the sentence may
//	<name>  one of the patterns of that name
//	x / y   x or y
//
// Package regexp is linear too, but takes about a second for some texts of 64 KiB.

// anywhere is the gap before a word that may stand anywhere later.
const anywhere = 1 << 30

// element is one word of a pattern.
type element struct {
	before int   // the element that must be met first, -1 for none
	gap    int32 // the most words between the two
	part   int   // what is found when this element is met, -1 if the pattern goes on
}

// matcher finds all its patterns in one pass. Each word costs as much as there
// are elements that it fits.
type matcher struct {
	passes   sync.Pool // of *pass
	elements []element
	fits     map[string][]int // of a word; later elements of a pattern first
	parts    []int            // the rule of each part
	rules    [][]int          // the parts that must all be found in one sentence
	category []category       // of each rule
}

// add adds a rule: a sentence must hold every one of the patterns, in any order.
func (m *matcher) add(c category, patterns ...string) {
	var parts []int
	for _, p := range patterns {
		part := len(m.parts)
		parts = append(parts, part)
		m.parts = append(m.parts, len(m.rules))
		for _, row := range expand(p) {
			m.row(ucd.Fields(row), part)
		}
	}
	m.rules = append(m.rules, parts)
	m.category = append(m.category, c)
}

func (m *matcher) row(tokens []string, part int) {
	before, gap := -1, int32(0)
	for i, token := range tokens {
		if n, ok := strings.CutPrefix(token, "~"); ok {
			if gap = anywhere; n != "" {
				gap = int32(n[0] - '0')
			}
			continue
		}
		e := element{before: before, gap: gap, part: -1}
		if i == len(tokens)-1 {
			e.part = part
		}
		before, gap = len(m.elements), 0
		for word := range strings.SplitSeq(token, "|") {
			if !slices.Contains(m.fits[word], before) {
				m.fits[word] = slices.Insert(m.fits[word], 0, before)
			}
		}
		m.elements = append(m.elements, e)
	}
}

// expand writes a pattern without names and alternatives.
func expand(pattern string) (rows []string) {
	for row := range strings.SplitSeq(pattern, " / ") {
		head, rest, named := strings.Cut(row, "<")
		if !named {
			rows = append(rows, row)
			continue
		}
		name, tail, _ := strings.Cut(rest, ">")
		for _, inner := range expand(phrases[name]) {
			rows = append(rows, expand(head+inner+tail)...)
		}
	}
	return rows
}

// find returns the category of the first rule that a sentence of the folded
// text meets, empty if none does. With categories, only their rules count.
func (m *matcher) find(folded string, categories ...string) (found category) {
	p, _ := m.passes.Get().(*pass)
	if p == nil || p.at > 1<<30 { // no text has as many words
		p = &pass{matcher: m, met: make([]int32, len(m.elements)), had: make([]int32, len(m.parts))}
	}
	defer m.passes.Put(p)
	p.sentence, p.clause = p.at+1, p.at+1
	words(folded, func(word string) bool {
		p.at++
		if word == "" {
			p.sentence, p.clause = p.at+1, p.at+1
			return true
		}
		rule := p.take(m.fits[word], categories)
		if word == "," {
			p.clause = p.at
		}
		if rule >= 0 {
			found = m.category[rule]
		}
		return rule < 0
	})
	return found
}

// pass is one way through a text. Words are counted from 1, and the counts
// never start anew, so nothing needs clearing between sentences or texts.
type pass struct {
	*matcher
	met, had             []int32 // the last word that met an element, or completed a part
	at, sentence, clause int32   // this word, and the first ones of its sentence and clause
}

// take meets elements with the word at hand, and returns the rule that is complete by it or -1.
func (p *pass) take(elements []int, categories []string) int {
	for _, i := range elements {
		e := &p.elements[i]
		if e.before >= 0 {
			last := p.met[e.before]
			if last < p.sentence || e.gap < anywhere && (last < p.clause || last < p.at-1-e.gap) {
				continue
			}
		}
		p.met[i] = p.at
		if e.part < 0 {
			continue
		}
		p.had[e.part] = p.at
		rule := p.parts[e.part]
		if len(categories) > 0 && !slices.Contains(categories, string(p.category[rule])) {
			continue
		}
		if !slices.ContainsFunc(p.rules[rule], func(part int) bool { return p.had[part] < p.sentence }) {
			return rule
		}
	}
	return -1
}
