// Package pattern matches the regular expressions of Discipline Packs, which are written
// for Python's re module, with the same result on every node.
//
// Package regexp does not serve: it has no lookaround, its \b and \w know ASCII only, and
// its case folding changes with the Go release. Here characters are classified by
// internal/base/ucd, and time is linear in the text. Backreferences, conditionals, atomic groups
// and possessive quantifiers need backtracking and are refused.
package pattern

import (
	"errors"

	"github.com/deliberd/deliberd/internal/base/ucd"
)

// Flags select how an expression is read. All but StrictEnd can also be set inline.
type Flags uint8

// The flags.
const (
	IgnoreCase Flags = 1 << iota // (?i)
	ASCII                        // (?a): \w, \d, \s and \b know ASCII only
	StrictEnd                    // $ does not match before a final line break, as in JSON Schema
	dotAll
	multiline
	verbose
)

const (
	maxLength = 2000   // characters of an expression
	maxSize   = 10_000 // nodes once its counted repetitions are written out
)

// Pattern is a compiled expression. It is safe for concurrent use.
type Pattern struct {
	expr   string
	states []state
	start  int
}

// state is a node of a nondeterministic automaton. State 0 accepts.
type state struct {
	*node // a class or a test; nil: both next and other follow
	next  int
	other int // of a lookaround: where its own automaton starts
}

// Compile reads an expression. The error says what to change.
func Compile(expr string, flags Flags) (*Pattern, error) {
	tree, err := parse(expr, flags)
	if err != nil {
		return nil, err
	}
	b := builder{states: make([]state, 1)}
	start := b.build(tree, 0, false)
	if b.size > maxSize {
		return nil, errors.New("its counted repetitions are too large; lower the counts")
	}
	return &Pattern{expr, b.states, start}, nil
}

// String is the expression as it was written.
func (p *Pattern) String() string { return p.expr }

// Size is the number of states, which bounds the steps for one character.
func (p *Pattern) Size() int { return len(p.states) }

type builder struct {
	states []state
	size   int
}

func (b *builder) add(s state) int {
	b.states = append(b.states, s)
	return len(b.states) - 1
}

// build adds the states of n, which continue at next, and returns the first. A backward
// automaton reads the text from its end.
func (b *builder) build(n *node, next int, backward bool) int {
	if b.size++; b.size > maxSize {
		return next
	}
	switch n.op {
	case opSequence:
		for i := range n.parts {
			if !backward {
				i = len(n.parts) - 1 - i
			}
			next = b.build(n.parts[i], next, backward)
		}
		return next
	case opEither:
		first := b.build(n.parts[0], next, backward)
		for _, part := range n.parts[1:] {
			first = b.add(state{next: first, other: b.build(part, next, backward)})
		}
		return first
	case opRepeat:
		return b.repeat(n, next, backward)
	case opAhead, opBehind:
		return b.add(state{n, next, b.build(n.parts[0], 0, n.op == opAhead)})
	}
	return b.add(state{node: n, next: next})
}

func (b *builder) repeat(n *node, end int, backward bool) int {
	first := end
	if n.max < 0 {
		first = b.add(state{other: end})
		body := b.build(n.parts[0], first, backward)
		b.states[first].next = body
	}
	for i := n.min; i < n.max && b.size <= maxSize; i++ {
		first = b.add(state{next: b.build(n.parts[0], first, backward), other: end})
	}
	for i := 0; i < n.min && b.size <= maxSize; i++ {
		first = b.build(n.parts[0], first, backward)
	}
	return first
}

// Text is a string prepared for matching.
type Text struct{ runes, lower, upper []rune }

// NewText prepares a string once for any number of patterns.
func NewText(s string) *Text {
	return &Text{[]rune(s), []rune(ucd.ToLower(s)), []rune(ucd.ToUpper(s))}
}

// Match reports whether the pattern matches somewhere in a text. It takes the steps it makes
// from budget, and stops when that is negative: the result then means nothing.
func (p *Pattern) Match(t *Text, budget *int) bool {
	m := matcher{Pattern: p, Text: t, budget: budget}
	return m.run(p.start, false, nil)
}

type matcher struct {
	*Pattern
	*Text
	budget *int
	around map[*node][]bool // for each lookaround, the positions at which its expression matches
}

// run starts an automaton at every position. Without found it returns at the first match;
// otherwise it marks each position at which a match ends.
func (m *matcher) run(start int, backward bool, found []bool) bool {
	seen := make([]int32, len(m.states)) // the round in which a state was last reached
	*m.budget -= len(seen) / 16
	var todo, next []int
	for round := 0; round <= len(m.runes) && *m.budget >= 0; round++ {
		at, reads := round, round
		if backward {
			at = len(m.runes) - round
			reads = at - 1
		}
		todo, next = append(next, start), todo[:0]
		for len(todo) > 0 {
			i := todo[len(todo)-1]
			if todo = todo[:len(todo)-1]; seen[i] > int32(round) {
				continue
			}
			seen[i] = int32(round + 1)
			*m.budget--
			switch s := &m.states[i]; {
			case i == 0 && found == nil:
				return true
			case i == 0:
				found[at] = true
			case s.node == nil:
				todo = append(todo, s.next, s.other)
			case s.op == opClass:
				if round < len(m.runes) && m.takes(s.node, reads) {
					next = append(next, s.next)
				}
			case m.holds(s, at) != s.negated:
				todo = append(todo, s.next)
			}
		}
	}
	return false
}

func (m *matcher) takes(n *node, i int) bool {
	r := m.runes[i]
	in := n.covers(r)
	if !in && n.flags&IgnoreCase != 0 && (r < 0x80 || n.flags&ASCII == 0) {
		in = m.lower[i] != r && n.covers(m.lower[i]) || m.upper[i] != r && n.covers(m.upper[i])
	}
	for _, name := range n.named {
		in = in || isNamed(name|0x20, r, n.flags) == (name >= 'a')
	}
	*m.budget -= len(n.ranges) / 8
	return in != n.negated
}

func (n *node) covers(r rune) bool {
	for _, span := range n.ranges {
		if span[0] <= r && r <= span[1] {
			return true
		}
	}
	return false
}

// isNamed reports whether r is in the class \d, \s or \w.
func isNamed(name, r rune, flags Flags) bool {
	switch {
	case r >= 0x80 && flags&ASCII != 0:
		return false
	case name == 'd':
		return ucd.IsDigit(r)
	case name == 's':
		return ucd.IsSpace(r)
	}
	return r == '_' || ucd.IsLetter(r) || ucd.IsDigit(r)
}

// holds decides a test at the position before character at.
func (m *matcher) holds(s *state, at int) bool {
	end := len(m.runes)
	switch s.op {
	case opStart:
		return at == 0 || s.flags&multiline != 0 && m.runes[at-1] == '\n'
	case opEnd:
		return at == end || m.runes[at] == '\n' && (s.flags&multiline != 0 || s.flags&StrictEnd == 0 && at == end-1)
	case opBoundary:
		return (at > 0 && isNamed('w', m.runes[at-1], s.flags)) != (at < end && isNamed('w', m.runes[at], s.flags))
	}
	if m.around[s.node] == nil {
		if m.around == nil {
			m.around = map[*node][]bool{}
		}
		m.around[s.node] = make([]bool, end+1)
		*m.budget -= end / 16
		m.run(s.other, s.op == opAhead, m.around[s.node])
	}
	return m.around[s.node][at]
}
