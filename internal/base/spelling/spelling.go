// Package spelling says when two answers are equal but for spelling. It errs on the side
// of keeping answers apart: a missed match splits a vote, but a false one changes it.
package spelling

import (
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// Key is equal for two texts that differ only in letter case, white space, typographic
// variants of ASCII characters, enclosing quotes or emphasis, and a final full stop.
//
// Signs, digits and other punctuation count: C, C++ and C# differ, as do -5 and 5, and 3.10
// and 3.1. So does the case of units (5 mW, 5 MW), command-line flags, paths and URLs. A text
// of several lines may be code, so only its line endings and outer white space are ignored.
func Key(text string) string {
	text = ucd.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n"))
	if strings.Contains(text, "\n") {
		return text
	}
	var key []string
	afterNumber := false
	for _, word := range ucd.Fields(Bare(text)) {
		if m := quantity.FindStringSubmatch(word); m != nil {
			key, word, afterNumber = append(key, m[1]), m[2], true
		}
		key = append(key, fold(word, afterNumber))
		afterNumber = number.MatchString(word)
	}
	return strings.Join(key, " ")
}

// Bare is a text in its own case, without typographic variants, enclosing quotes or emphasis, and a final full stop.
func Bare(text string) string { return bare(strings.Map(plain, text)) }

var (
	number   = lazyregexp.New(`^[-+]?[0-9][0-9.,]*$`)
	quantity = lazyregexp.New(`^([-+]?[0-9][0-9.,]*)(%|[A-Za-z]+(?:/s)?)$`)
	dataUnit = lazyregexp.New(`^([kKmMgGtTpP]i?)?[bB](ps|/s)?$`)
	megaUnit = lazyregexp.New(`^[mM](W|Wh|V|A|Ah|Hz|Pa|J|N|g|m|Ω)$`)
	verbatim = lazyregexp.New(`^(-[A-Za-z]|[.~]{0,2}/)|://`)
	letter   = lazyregexp.New(`^\(?([A-Za-z])\)$`)
)

// fold lowers a word's case, except where case carries meaning.
func fold(word string, afterNumber bool) string {
	core := strings.TrimRight(word, ",;:)")
	switch {
	case verbatim.MatchString(word), afterNumber && megaUnit.MatchString(core):
		return word
	case afterNumber && dataUnit.MatchString(core): // bits or bytes
		at := strings.IndexAny(word, "bB")
		return ucd.ToLower(word[:at]) + word[at:]
	}
	return ucd.ToLower(word)
}

// plain maps typographic variants to ASCII, and drops invisible characters.
func plain(r rune) rune {
	switch {
	case strings.ContainsRune("\u00ad\u200b\u2060\ufeff", r):
		return -1
	case strings.ContainsRune("‘’", r):
		return '\''
	case strings.ContainsRune("“”„«»", r):
		return '"'
	case strings.ContainsRune("\u2010\u2011\u2012\u2013\u2212", r):
		return '-'
	case r == '。':
		return '.'
	case r >= '！' && r <= '～':
		return r - '！' + '!'
	}
	return r
}

// bare removes what encloses or ends an answer without being part of it.
func bare(text string) string {
	for {
		text = ucd.TrimSpace(text)
		inner := withoutStop(unwrapped(text))
		if inner == text || ucd.TrimSpace(inner) == "" {
			return letter.ReplaceAllString(text, "$1")
		}
		text = inner
	}
}

// unwrapped leaves single asterisks and underscores: *foo* may be a glob, __init__ a name.
func unwrapped(text string) string {
	for _, mark := range []string{"**", `"`, "'", "`"} {
		inner, opens := strings.CutPrefix(text, mark)
		inner, closes := strings.CutSuffix(inner, mark)
		if opens && closes && !strings.Contains(inner, mark) {
			return inner
		}
	}
	return text
}

var exclaimed = lazyregexp.New(`[A-Za-z]{2}!$`) // 5! and n! are factorials

func withoutStop(text string) string {
	if exclaimed.MatchString(text) {
		return text[:len(text)-1]
	}
	rest, stopped := strings.CutSuffix(text, ".")
	if last, _ := utf8.DecodeLastRuneInString(rest); stopped && last != '.' && last != '/' && !ucd.IsSpace(last) {
		return rest
	}
	return text
}
