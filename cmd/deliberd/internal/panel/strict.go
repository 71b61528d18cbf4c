package panel

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/spelling"
)

// strictKey is [spelling.Key] for a text that may be code, a pattern or an identifier.
//
// It ignores case only in plain words, so HOME, userId, H2O, a unit and a single letter keep theirs.
// A text with anything but words, numbers and the punctuation of a sentence is code. Only
// backticks around it are ignored.
func strictKey(text string) string {
	text = strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n"))
	if code := inlineCode.FindStringSubmatch(text); code != nil {
		return code[1]
	}
	words, ok := proseWords(text)
	if !ok {
		return text
	}
	line := strings.Join(words, " ")
	if lower := strings.ToLower(line); lower == "yes" || lower == "no" || capitals.MatchString(line) {
		return lower
	}
	if oneLetter.MatchString(line) || startsLikeCommand(words) {
		return line
	}
	for i, word := range words {
		isUnit := i > 0 && digits.MatchString(words[i-1]) && len(strings.TrimRight(word, ",;:.")) <= 3
		if plainWord.MatchString(word) && !isUnit {
			words[i] = strings.ToLower(word)
		}
	}
	return strings.Join(words, " ")
}

// resembles reports whether a text can name another, where no other matches by [strictKey]. Both have
// the same [spelling.Key], and if either is code, also the same case.
func resembles(a, b string) bool {
	_, aIsProse := proseWords(a)
	_, bIsProse := proseWords(b)
	if aIsProse && bIsProse {
		return spelling.Key(a) == spelling.Key(b)
	}
	return spelling.Bare(a) == spelling.Bare(b)
}

const wordEnd = `[,;:.!?]?$`

var (
	inlineCode = lazyregexp.New("^`([^`\n]+)`\\.?$")
	proseWord  = lazyregexp.New(`^[\pL\pM\pN]+(['-][\pL\pM\pN]+)*` + wordEnd)
	amount     = lazyregexp.New(`^[-+]?\p{Sc}?\d+([.,:/']\d+)*(%|\pL*)` + wordEnd)
	plainWord  = lazyregexp.New(`^\pL[\p{Ll}\p{Lo}\pM']*(-\pL[\p{Ll}\p{Lo}\pM']*)*` + wordEnd)
	capitals   = lazyregexp.New(`^\p{Lu}{2,}[,;:]?( \p{Lu}+[,;:]?)+$`)
	oneLetter  = lazyregexp.New(`^\pL$`)
	digits     = lazyregexp.New(`^[-+]?\d[\d.,]*$`)
	quantity   = lazyregexp.New(`^([-+]?\d[\d.,]*)(%|[A-Za-z]+)$`)
	lowerStart = lazyregexp.New(`^\p{Ll}`)
)

// proseWords splits one line of words and numbers. It reports false for any other text.
func proseWords(text string) (words []string, ok bool) {
	if strings.Contains(text, "\n") {
		return nil, false
	}
	for _, word := range strings.Fields(spelling.Bare(text)) {
		if !proseWord.MatchString(word) && !amount.MatchString(word) && word != "%" {
			return nil, false
		}
		if m := quantity.FindStringSubmatch(word); m != nil {
			words, word = append(words, m[1]), m[2]
		}
		words = append(words, word)
	}
	return words, words != nil
}

// startsLikeCommand reports whether the first word is in lower case, and no usual start of a phrase.
// Later capitals are then deliberate, as in "cd Documents".
func startsLikeCommand(words []string) bool {
	starts := []string{"the", "a", "an", "in", "on", "at", "by", "from", "to", "not"}
	return lowerStart.MatchString(words[0]) && !slices.Contains(starts, words[0])
}
