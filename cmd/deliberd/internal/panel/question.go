package panel

import (
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/spelling"
	"github.com/deliberd/deliberd/machine"
)

// MaxContext bounds all documents of a question together, in bytes: about 128,000 tokens.
const MaxContext = 512 << 10

// Question is what a panel is asked.
type Question struct {
	Text    string
	Options []string // the allowed answers; none: any
	Context []Document
}

// Document is a text that the models read. The round records only its name, size and hash.
type Document struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// checked is the question as it is sent and recorded, with API keys removed.
func (q Question) checked(redact func(string) string) (Question, error) {
	out := Question{Text: redact(printable(q.Text))}
	switch {
	case oneLine(out.Text) == "":
		return out, machine.Refuse(CodeBadQuestion, `write it in quotes: deliberd ask "Which region?" …`, "the question is empty")
	case len(out.Text) > deliberatic.MaxText:
		return out, machine.Refuse(CodeBadQuestion, "put the material into a file, and name it with --context", "the question is longer than %d bytes", deliberatic.MaxText)
	case len(q.Options) == 1 || len(q.Options) > 64:
		return out, machine.Refuse(CodeBadQuestion, "repeat --option for each allowed answer, or leave it out", "a question has 2 to 64 options or none, and this one has %d", len(q.Options))
	}
	for _, option := range q.Options {
		option = redact(printable(option))
		if option == "" || len(option) > maxAnswer {
			return out, machine.Refuse(CodeBadQuestion, "describe long options in the question, and name them briefly", "an option is empty or longer than %d bytes", maxAnswer)
		}
		if same, ok := match(option, out.Options); ok {
			return out, machine.Refuse(CodeBadQuestion, "leave one out, or describe them in the question and name them A and B", "the options %q and %q differ at most in spelling", same, option)
		}
		out.Options = append(out.Options, option)
	}
	size := 0
	for _, d := range q.Context {
		out.Context, size = append(out.Context, Document{redact(printable(d.Name)), redact(d.Text)}), size+len(d.Text)
	}
	if size > MaxContext || len(q.Context) > 64 {
		return out, machine.Refuse(CodeBadQuestion, "give only the parts that matter", "the context has %d bytes in %d files; the limits are %d and 64", size, len(q.Context), MaxContext)
	}
	return out, nil
}

// match finds the one among answers that differs from text at most in spelling.
func match(text string, answers []string) (string, bool) {
	key := spelling.Key(text)
	for _, answer := range answers {
		if spelling.Key(answer) == key {
			return answer, true
		}
	}
	return "", false
}

var escapeSequence = lazyregexp.New(`\x1b(\[[0-?]*[ -/]*[@-~]|\][^\a\x1b]*(\a|\x1b\\))`)

// printable removes what could move a terminal's cursor or hide text, and outer white space.
// Line feeds, tabs and the joiners that some scripts need remain.
func printable(text string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) && !strings.ContainsRune("\n\t\u200c\u200d", r) {
			return -1
		}
		return r
	}, escapeSequence.ReplaceAllString(text, "")))
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// cut shortens a text to about limit bytes.
func cut(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}
