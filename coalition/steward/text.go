package steward

import "unicode/utf8"

// latin folds U+00C0 to U+017F to letters without marks.
const latin = "aaaaaaaceeeeiiiidnoooooxouuuuytsaaaaaaaceeeeiiiidnooooo ouuuuyty" +
	"aaaaaaccccccccddddeeeeeeeeeegggggggghhhhiiiiiiiiiiiijjkkkllllllllllnnnnnnnnnoooooooorrrrrrssssssssttttttuuuuuuuuuuuuwwyyyzzzzzzs"

const (
	letter = '~' // stands for a letter of another alphabet
	symbol = '|' // stands for any other sign
)

// fold writes a text in ASCII: lower case, without accents and
// apostrophes, with one kind of digit, blank and dash. It uses no table of the Go release, which
// nodes of another build may not share.
func fold(text string) string {
	out := make([]byte, 0, 1024) // on the stack
	for i := 0; i < len(text); {
		if c := text[i]; c >= 'a' && c <= 'z' || c == ' ' { // most of a text
			out = append(out, c)
			i++
			continue
		}
		r, size := rune(text[i]), 1
		if r >= utf8.RuneSelf {
			r, size = utf8.DecodeRuneInString(text[i:])
			r = foldWide(r)
		}
		i += size
		switch {
		case r == 0, r == '\'':
		case r >= 'A' && r <= 'Z':
			out = append(out, byte(r)+'a'-'A')
		case r == '\r':
			out = append(out, '\n')
		case r < ' ' && r != '\n':
			out = append(out, ' ')
		default:
			out = append(out, byte(r))
		}
	}
	return string(out)
}

// foldWide folds what is not ASCII; 0 for what is not seen, such as a soft hyphen.
func foldWide(r rune) rune {
	switch {
	case r >= 0xC0 && r < 0x180:
		return rune(latin[r-0xC0])
	case r == 0xB5 || r == 0x3BC: // the micro sign and the Greek letter
		return 'u'
	case r == 0xAD, r >= 0x300 && r < 0x370, r >= 0x200B && r <= 0x200F, r >= 0x202A && r <= 0x202E, r >= 0x2060 && r <= 0x206F, r >= 0xFE00 && r <= 0xFE0F, r == 0xFEFF:
		return 0
	case r == 0xA0, r >= 0x2000 && r <= 0x200A, r == 0x202F, r == 0x205F, r == 0x3000:
		return ' '
	case r == 0x85, r == 0x2028, r == 0x2029:
		return '\n'
	case r >= 0x2010 && r <= 0x2015, r == 0x2212:
		return '-'
	case r == 0x2018, r == 0x2019, r == 0x2BC, r == 0xB4:
		return '\''
	case r >= 0x660 && r <= 0x669:
		return '0' + r - 0x660
	case r >= 0x6F0 && r <= 0x6F9:
		return '0' + r - 0x6F0
	case r >= 0x966 && r <= 0x96F:
		return '0' + r - 0x966
	case r >= 0xFF01 && r <= 0xFF5E: // the wide forms of ASCII
		return r - 0xFEE0
	case r >= 0x1D7CE && r <= 0x1D7FF: // mathematical digits
		return '0' + (r-0x1D7CE)%10
	case r == 0xA3, r == 0xA5, r == 0x20AC: // pound, yen, euro
		return '$'
	case r >= 0x180 && r < 0x530: // Latin, Greek, Cyrillic
		return letter
	}
	return symbol
}

func isDigit(c byte) bool  { return c >= '0' && c <= '9' }
func isLetter(c byte) bool { return c >= 'a' && c <= 'z' || c == letter }
func isWord(c byte) bool   { return isDigit(c) || isLetter(c) }

// words calls each with the words of a folded text, "#" for a number, and ","
// where a clause begins or ends. 200mg are two words, any other mixture of
// letters and digits is one. A sentence ends with an empty word.
func words(s string, each func(word string) (goOn bool)) {
	if !each(",") {
		return
	}
	for i := 0; i < len(s); i++ {
		if isWord(s[i]) {
			from := i
			for i < len(s) && isDigit(s[i]) {
				i++
			}
			unit := i
			for i < len(s) && isLetter(s[i]) {
				i++
			}
			if i < len(s) && isDigit(s[i]) {
				for i < len(s) && isWord(s[i]) {
					i++
				}
				unit = from
			}
			if unit > from && !each("#") || i > unit && !each(s[unit:i]) {
				return
			}
			if i == len(s) {
				break
			}
		}
		if endsSentence(s, i) && !(each(",") && each("") && each(",")) {
			return
		}
		if (s[i] == ',' || s[i] == ':') && !(i+1 < len(s) && isDigit(s[i+1])) && !each(",") {
			return
		}
	}
	each(",")
}

// endsSentence reports whether the sign at i ends a sentence; the point of
// 2.5 or of example.com does not.
func endsSentence(s string, i int) bool {
	switch s[i] {
	case '!', '?', ';', '\n':
		return true
	case '.':
		return i+1 == len(s) || !isWord(s[i+1])
	}
	return false
}
