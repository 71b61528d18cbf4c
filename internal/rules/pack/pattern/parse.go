package pattern

import (
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/ucd"
)

type op uint8

const (
	opClass op = iota // one character
	opSequence
	opEither
	opRepeat
	opStart
	opEnd
	opBoundary
	opAhead
	opBehind
)

type node struct {
	op       op
	flags    Flags
	negated  bool
	parts    []*node
	min, max int // max is -1 for no limit
	ranges   [][2]rune
	named    []rune // the letters of \d, \D, \s, \S, \w and \W
}

const maxDepth = 50

// parser keeps its first error, and from then on finds the expression at its end.
type parser struct {
	rest  []rune
	size  int
	flags Flags
	depth int
	err   error
}

func parse(expr string, flags Flags) (*node, error) {
	p := parser{rest: []rune(expr), flags: flags}
	if p.size = len(p.rest); p.size > maxLength {
		return nil, ucd.Errorf("it has more than %d characters; split it", maxLength)
	}
	n := p.either()
	if p.take(")") {
		p.fail(`")" closes no group; write \) for the character`)
	}
	return n, p.err
}

func (p *parser) fail(why string) {
	if p.err == nil {
		p.err = ucd.Errorf("at character %d: %s", p.size-len(p.rest), why)
	}
	p.rest = nil
}

// sees reports whether the rest begins with an ASCII text.
func (p *parser) sees(text string) bool {
	return len(p.rest) >= len(text) && string(p.rest[:len(text)]) == text
}

func (p *parser) take(text string) bool {
	if !p.sees(text) {
		return false
	}
	p.rest = p.rest[len(text):]
	return true
}

func (p *parser) next() rune {
	if len(p.rest) == 0 {
		p.fail(`it ends inside a group, a class or an escape`)
		return 0
	}
	r := p.rest[0]
	p.rest = p.rest[1:]
	return r
}

func (p *parser) skipTo(end string) {
	for p.err == nil && !p.take(end) {
		p.next()
	}
}

func (p *parser) either() *node {
	n := &node{op: opEither, parts: []*node{p.sequence()}}
	for p.take("|") {
		n.parts = append(n.parts, p.sequence())
	}
	return n
}

func (p *parser) sequence() *node {
	n := &node{op: opSequence}
	for p.skipBlanks(); len(p.rest) > 0 && !p.sees("|") && !p.sees(")"); p.skipBlanks() {
		n.parts = append(n.parts, p.repeated(p.atom()))
	}
	return n
}

// skipBlanks passes over what (?x) ignores.
func (p *parser) skipBlanks() {
	for comment := false; p.flags&verbose != 0 && len(p.rest) > 0; p.next() {
		r := p.rest[0]
		if comment = (comment || r == '#') && r != '\n'; !comment && !strings.ContainsRune(" \t\n\r\f\v", r) {
			return
		}
	}
}

func (p *parser) repeated(atom *node) *node {
	p.skipBlanks()
	least, most, ok := p.quantifier()
	if !ok {
		return atom
	}
	if p.take("+") {
		p.fail("possessive quantifiers are not supported; leave out the +")
	}
	p.take("?") // whether there is a match does not depend on greed
	return &node{op: opRepeat, parts: []*node{atom}, min: least, max: most}
}

func (p *parser) quantifier() (least, most int, ok bool) {
	switch {
	case p.take("*"):
		return 0, -1, true
	case p.take("+"):
		return 1, -1, true
	case p.take("?"):
		return 0, 1, true
	case !p.sees("{"):
		return 0, 0, false
	}
	counts, _, closed := strings.Cut(string(p.rest[1:]), "}")
	from, to, ranged := strings.Cut(counts, ",")
	if !closed || counts == "" || strings.Trim(from+to, "0123456789") != "" {
		return 0, 0, false // the brace is a character
	}
	p.rest = p.rest[len(counts)+2:]
	least, most = count(from, 0), count(to, -1)
	if !ranged {
		most = least
	}
	if most >= 0 && most < least {
		p.fail("the first count is larger than the second")
	}
	return least, most, true
}

func count(digits string, absent int) int {
	if digits == "" {
		return absent
	}
	n, _ := strconv.ParseUint(digits, 10, 16) // out of range it is the largest, which Compile refuses
	return int(n)
}

func (p *parser) atom() *node {
	if _, _, ok := p.quantifier(); ok {
		p.fail(`nothing to repeat; put \ before the character`)
	}
	n := &node{flags: p.flags}
	switch r := p.next(); r {
	case '(':
		return p.group()
	case '[':
		p.class(n)
	case '^':
		n.op = opStart
	case '$':
		n.op = opEnd
	case '.':
		if n.negated = true; p.flags&dotAll == 0 {
			n.ranges = [][2]rune{{'\n', '\n'}}
		}
	case '\\':
		p.escapedAtom(n)
	default:
		n.ranges = [][2]rune{{r, r}}
	}
	return n
}

func (p *parser) escapedAtom(n *node) {
	switch {
	case p.take("b"):
		n.op = opBoundary
	case p.take("B"):
		n.op, n.negated = opBoundary, true
	case p.take("A"):
		n.op, n.flags = opStart, 0
	case p.take("Z"), p.take("z"):
		n.op, n.flags = opEnd, StrictEnd
	default:
		if r, single := p.escape(n); single {
			n.ranges = [][2]rune{{r, r}}
		}
	}
}

// escape reads what follows a backslash: one character, or a named class, which it adds to n.
func (p *parser) escape(n *node) (r rune, single bool) {
	r = p.next()
	if i := strings.IndexRune("abfnrtv0", r); i >= 0 && (r != '0' || len(p.rest) == 0 || p.rest[0] < '0' || p.rest[0] > '7') {
		return rune("\a\b\f\n\r\t\v\x00"[i]), true
	}
	switch {
	case strings.ContainsRune("dDsSwW", r):
		n.named = append(n.named, r)
		return 0, false
	case r == 'x':
		return p.hex(2), true
	case r == 'u':
		return p.hex(4), true
	case r == 'U':
		return p.hex(8), true
	case r >= '0' && r <= '9':
		p.fail(`backreferences and octal escapes are not supported; write the alternatives out, or use \x`)
	case r|0x20 >= 'a' && r|0x20 <= 'z':
		p.fail(`\` + string(r) + ` is not supported; write the characters out`)
	}
	return r, true
}

func (p *parser) hex(digits int) rune {
	text := ""
	for range digits {
		text += string(p.next())
	}
	r, err := strconv.ParseUint(text, 16, 21)
	if err != nil {
		p.fail("the escape needs " + strconv.Itoa(digits) + " hexadecimal digits of a character")
	}
	return rune(r)
}

func (p *parser) class(n *node) {
	n.negated = p.take("^")
	item := func() (rune, bool) {
		if p.take(`\`) {
			return p.escape(n)
		}
		return p.next(), true
	}
	for first := true; p.err == nil && (first || !p.take("]")); first = false {
		from, single := item()
		to := from
		if !p.sees("-]") && p.take("-") {
			var both bool
			if to, both = item(); !single || !both || to < from {
				p.fail("a range goes from one character to a later one; put - last for the character")
			}
		}
		if single {
			n.ranges = append(n.ranges, [2]rune{from, to})
		}
	}
}

// group reads what follows an opening parenthesis.
func (p *parser) group() *node {
	n, outer := &node{op: opSequence}, p.flags
	switch {
	case p.take("?#"):
		p.skipTo(")")
		return n
	case p.sees("?="), p.sees("?!"), p.sees("?<="), p.sees("?<!"):
		p.next()
		if n.op = opAhead; p.take("<") {
			n.op = opBehind
		}
		n.negated = p.next() == '!'
	case p.take("?P<"), p.take("?<"):
		p.skipTo(">")
	case p.take("?"):
		if p.setFlags(); p.take(")") {
			return n // they hold to the end of the enclosing group
		}
		if !p.take(":") {
			p.fail("backreferences, conditionals, atomic groups and flags other than a, i, m, s, u and x are not supported")
		}
	}
	if p.depth++; p.depth > maxDepth {
		p.fail("groups are nested too deeply")
	}
	n.parts = []*node{p.either()}
	p.depth--
	p.next() // the parenthesis, or the error that it is missing
	p.flags = outer
	return n
}

var inline = map[rune]Flags{'a': ASCII, 'i': IgnoreCase, 'm': multiline, 's': dotAll, 'u': 0, 'x': verbose}

func (p *parser) setFlags() {
	for off := false; len(p.rest) > 0; p.next() {
		flag, known := inline[p.rest[0]]
		switch {
		case p.sees("-"):
			off = true
		case !known:
			return
		case off:
			p.flags &^= flag
		default:
			p.flags |= flag
		}
	}
}
