package sameanswer

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/spelling"
)

// Key is [spelling.Key] for a text that may be code, a pattern or an identifier.
//
// It ignores case only in plain words, so HOME, userId, H2O, a unit and a single letter keep theirs.
// A text with anything but words, numbers and the punctuation of a sentence is code, and so is one
// in straight quotes, which may be a literal. Only backticks around code are ignored. A final
// exclamation mark counts, because vec! is not vec.
func Key(text string) string {
	text = strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n"))
	if code := inlineCode.FindStringSubmatch(text); code != nil {
		return code[1] + code[2]
	}
	words, ok := proseWords(text)
	if !ok {
		return text
	}
	line := strings.Join(words, " ")
	if yesOrNo.MatchString(line) {
		return strings.ToLower(strings.TrimSuffix(line, "!"))
	}
	if capitals.MatchString(line) {
		return strings.ToLower(line)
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

// Resembles reports whether a text can name an answer, where none matches by [Key]. They differ
// only in the case of their words, and neither is code.
func Resembles(text, answer string) bool {
	a, aIsProse := proseWords(text)
	b, bIsProse := proseWords(answer)
	if aIsProse && bIsProse {
		return spelling.Key(text) == spelling.Key(answer) && strings.EqualFold(a[len(a)-1], b[len(b)-1])
	}
	return Key(text) == Key(answer)
}

// Names is [Resembles] for an option. Nothing else may be answered, so quotes and the like around the text
// tell nothing.
func Names(text, option string) bool {
	return Resembles(text, option) || Resembles(spelling.Bare(text), option)
}

const wordEnd = `[,;:.!?]?$`

var (
	inlineCode = lazyregexp.New("^(?:`([^`\n]+)`|\\*\\*`([^`\n]+)`\\*\\*)\\.?$")
	literal    = lazyregexp.New("^[^\\pL\\pN]*['\"`]")
	exclaimed  = lazyregexp.New(`[!！][^\pL\pN]*$`)
	yesOrNo    = lazyregexp.New(`^(?i:yes|no)!?$`)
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
	if strings.Contains(text, "\n") || literal.MatchString(text) {
		return nil, false
	}
	bare := spelling.Bare(text)
	if exclaimed.MatchString(text) && !exclaimed.MatchString(bare) {
		bare += "!"
	}
	for _, word := range strings.Fields(bare) {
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
