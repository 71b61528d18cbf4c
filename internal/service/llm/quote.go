package llm

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/plainjson"
)

// Quote writes another participant's text for a prompt, as a JSON string on one line. The text
// cannot close the quotation, hide characters, or spell a tag or a chat template's control token.
// The prompt must still say that quoted text is data, and a model may still be persuaded by it.
func Quote(text string) string {
	return defused(string(canon.AppendText(nil, strings.ToValidUTF8(text, "\ufffd"))))
}

// QuoteJSON writes a value as JSON on one line, with all its strings as [Quote] writes them.
func QuoteJSON(value any) (string, error) {
	text, err := plainjson.Marshal(value)
	if err != nil {
		return "", err
	}
	return defused(string(text)), nil
}

// controlToken matches the start of <|im_start|>, </think>, [INST] and the like. In JSON it
// can occur only inside a string.
var controlToken = lazyregexp.New(`<[/|｜A-Za-z]|\[/?[A-Z_]{4,}\]`)

func defused(compactJSON string) string {
	var out strings.Builder
	for _, r := range controlToken.ReplaceAllStringFunc(compactJSON, func(token string) string { return fmt.Sprintf(`\u%04x%s`, token[0], token[1:]) }) {
		if unicode.IsPrint(r) {
			out.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&out, `\u%04x`, unit)
		}
	}
	return out.String()
}

// Excerpt is the start of a model's or a server's text as one printable line, for a log or an error.
func Excerpt(text string) string {
	const limit = 300
	line := []rune(strings.Join(strings.FieldsFunc(fmt.Sprintf("%.4096s", text), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }), " "))
	if len(line) > limit {
		return string(line[:limit]) + "…"
	}
	return string(line)
}
