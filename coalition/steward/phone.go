package steward

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/ucd"
)

// digits is a run of digit groups that blanks, dashes, points, slashes or
// brackets hold together: s[start:end].
type digits struct {
	s          string
	start, end int
	plus       bool
	groups     []string
	gaps       []string // gaps[i] stands before groups[i+1]
}

const mostGroups = 12 // of one number; a longer run is a list

// hasPhone goes through a folded text once: a run is looked at as a whole, and
// how far one looks around it is bounded.
func hasPhone(s string) bool {
	for i := 0; i < len(s); {
		if !isDigit(s[i]) {
			i++
			continue
		}
		if skip := dateOrTime(s, i); skip > 0 {
			i += skip
			continue
		}
		run := readDigits(s, i)
		if run.isPhone() {
			return true
		}
		i = run.end
	}
	return false
}

func readDigits(s string, start int) digits {
	d := digits{s: s, start: start}
	before := strings.TrimRight(s[max(0, start-2):start], " (")
	d.plus = strings.HasSuffix(before, "+")
	for i := start; ; {
		from := i
		for i < len(s) && isDigit(s[i]) {
			i++
		}
		d.groups = append(d.groups, s[from:i])
		d.end = i
		gap := 0
		for i+gap < len(s) && gap < 4 && strings.IndexByte(" -./()", s[i+gap]) >= 0 {
			gap++
		}
		next := i + gap
		if gap == 0 || gap == 4 || next == len(s) || !isDigit(s[next]) || strings.HasPrefix(s[i:], ". ") || dateOrTime(s, next) > 0 || len(d.groups) == mostGroups {
			return d
		}
		d.gaps = append(d.gaps, s[i:next])
		i = next
	}
}

// isPhone tries the run whole, from a later group on that may begin another
// number, and without a short number around it, as in "for 2 030 1234567".
func (d digits) isPhone() bool {
	if d.count() < 6 || d.inCode() {
		return false
	}
	near := d.words(5)
	called, numbered := hasAny(near, callWords), hasAny(near, codeWords)
	near = near[max(0, len(near)-3):]
	named := !numbered && (hasAny(near, callWords) || hasAny(near, numberWords))
	n, before := len(d.groups), 0
	for from, group := range d.groups {
		afterShort := from == 1 && before <= 2 && !d.plus
		if from == 0 || (afterShort || before >= 7) && strings.Contains(d.gaps[from-1], " ") {
			part := digits{plus: d.plus && from == 0, groups: d.groups[from:], gaps: d.gaps[from:]}
			if part.fits(called || !numbered, named) {
				return true
			}
			if last := n - 1; last > from && len(d.groups[last]) <= 4 && strings.Contains(d.gaps[last-1], " ") {
				part.groups, part.gaps = d.groups[from:last], d.gaps[from:last-1]
				if part.fits(called || !numbered, named) {
					return true
				}
			}
		}
		before += len(group)
	}
	return false
}

func (d digits) fits(free, named bool) bool {
	n := d.count()
	return n >= 6 && n <= 17 && (free && d.grouped(n) || named && n <= 15 && !d.clocks())
}

func (d digits) count() (n int) {
	for _, g := range d.groups {
		n += len(g)
	}
	return n
}

// grouped reports whether the digits are written as a phone number is.
func (d digits) grouped(n int) bool {
	all, first := strings.Join(d.groups, ""), len(d.groups[0])
	switch {
	case d.plus:
		return n >= 8 && n <= 16 && all[0] != '0'
	case strings.HasPrefix(d.groups[0], "00"):
		return n >= 11 && n <= 15 && all[2] != '0' && !d.clocks()
	case all[0] == '0':
		if pairs := !slices.ContainsFunc(d.groups, func(g string) bool { return len(g) != 2 }); pairs {
			return n == 10 && !slices.ContainsFunc(d.gaps, func(g string) bool { return g != d.gaps[0] })
		}
		return first > 1 && n >= 9 && n <= 12 && (first < n || n >= 10) && !d.clocks()
	}
	// 555 123 4567, with or without a 1 before it.
	g := d.groups
	if len(g) == 4 && g[0] == "1" {
		g = g[1:]
	}
	return len(g) == 3 && len(g[0]) == 3 && len(g[1]) == 3 && len(g[2]) == 4 && g[0][0] > '1'
}

// clocks reports whether every group is a time such as 0930.
func (d digits) clocks() bool {
	return !slices.ContainsFunc(d.groups, func(g string) bool { return len(g) != 4 || g[:2] > "24" || g[2:] > "59" })
}

// inCode reports whether the digits belong to a longer code, such as an event
// id, a hash, an address of a page or INV-0301234567, or are a sum of money.
func (d digits) inCode() bool {
	after := d.s[d.end:min(len(d.s), d.end+2)]
	if after != "" && isLetter(after[0]) && (after[0] != 'x' || len(after) == 1 || !isDigit(after[1])) { // x12 is an extension
		return true
	}
	if rest := strings.TrimPrefix(d.s[d.end:min(len(d.s), d.end+9)], " "); strings.HasPrefix(rest, "$") || moneyWords[firstWord(rest)] {
		return true
	}
	if d.plus || d.start == 0 {
		return false
	}
	if len(after) == 2 && (after[0] == '-' || after[0] == '_') && isLetter(after[1]) {
		return true
	}
	joint := d.s[d.start-1]
	if isLetter(joint) || joint == '#' || joint == '$' {
		return !hasAny(d.attached(), callWords)
	}
	if strings.IndexByte("-_/.:=&%", joint) < 0 || d.start == 1 || !isWord(d.s[d.start-2]) {
		return false
	}
	return !hasAny(d.attached(), callWords)
}

// attached is the word that touches the digits: tel in tel:030…
func (d digits) attached() []string {
	from := d.start
	for from > max(0, d.start-16) && (isWord(d.s[from-1]) || strings.IndexByte("-_/.:=&%", d.s[from-1]) >= 0) {
		from--
	}
	return strings.FieldsFunc(d.s[from:d.start], func(r rune) bool { return strings.ContainsRune("-_/:=&%", r) })
}

// words are the last few words before the digits, of the same sentence.
func (d digits) words(most int) (words []string) {
	end := d.start
	for i := d.start; len(words) < most && i >= max(0, d.start-60); i-- {
		if i > 0 && (isWord(d.s[i-1]) || d.s[i-1] == '.' && isWord(d.s[i])) {
			continue
		}
		if i < end {
			words = append(words, d.s[i:end])
		}
		if i == 0 || strings.IndexByte("!?;\n", d.s[i-1]) >= 0 {
			break
		}
		end = i - 1
		if d.s[end] == '.' && !shortened[lastWord(d.s[:end])] {
			break
		}
	}
	slices.Reverse(words)
	return words
}

func firstWord(s string) string {
	end := 0
	for end < len(s) && isLetter(s[end]) {
		end++
	}
	return s[:end]
}

func lastWord(s string) string {
	start := len(s)
	for start > max(0, len(s)-9) && isLetter(s[start-1]) {
		start--
	}
	return s[start:]
}

func set(words string) map[string]bool {
	all := map[string]bool{}
	for w := range ucd.FieldsSeq(words) {
		all[w] = true
	}
	return all
}

var (
	callWords = set("call calls phone phones tel telephone mobile cell whatsapp signal telegram sms ring dial fax hotline telefon handy mobil anrufen ruf wa.me")
	// numberWords say that digits of any grouping are a phone number, unless a codeWord is near.
	numberWords = set("number numbers nummer text reach")
	codeWords   = set("order invoice ticket ref reference booking tracking parcel case serial isbn ean sku account batch lot part article item confirmation reservation customer contract policy flight id bestellung rechnung auftrag version build commit iban card")
	moneyWords  = set("eur euro euros usd dollar dollars gbp pound pounds chf cent cents")
	shortened   = set("tel no nr mob ph fax")
)

func hasAny(words []string, of map[string]bool) bool {
	return slices.ContainsFunc(words, func(w string) bool { return of[w] })
}
