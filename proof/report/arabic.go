package report

import (
	"sync"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// forms are the shapes of Arabic letters: isolated, final and, for letters that join
// the next one, initial and medial. Unicode lists them in this order, and their
// compatibility decomposition is the letter. "لا" is one of them, drawn as one sign.
var forms = sync.OnceValue(func() map[string][]rune {
	out := map[string][]rune{}
	for _, block := range [][2]rune{{0xFB50, 0xFBB1}, {0xFBD3, 0xFBE9}, {0xFBFC, 0xFBFF}, {0xFE80, 0xFEFC}} {
		for r := block[0]; r <= block[1]; r++ {
			letter := norm.NFKC.String(string(r))
			if unicode.In([]rune(letter)[0], unicode.Arabic) {
				out[letter] = append(out[letter], r)
			}
		}
	}
	return out
})

// shape gives Arabic letters the forms that they take beside each other. The text
// stays in the order in which it is read.
func shape(text string) string {
	in := []rune(text)
	var out []rune
	joined := false // the letter before reaches out to this one
	for i := 0; i < len(in); i++ {
		letter := string(in[i])
		if i+1 < len(in) && forms()[string(in[i:i+2])] != nil {
			letter = string(in[i : i+2])
			i++
		}
		shapes := forms()[letter]
		if shapes == nil {
			out = append(out, in[i])
			joined = joined && unicode.Is(unicode.Mn, in[i])
			continue
		}
		next := i + 1
		for next < len(in) && unicode.Is(unicode.Mn, in[next]) {
			next++
		}
		at := 0
		if joined && len(shapes) > 1 {
			at = 1
		}
		joined = len(shapes) == 4 && next < len(in) && len(forms()[string(in[next])]) > 1
		if joined {
			at += 2
		}
		out = append(out, shapes[at])
	}
	return string(out)
}
