package panel

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/service/modelargument"
	"github.com/deliberd/deliberd/internal/service/quotation"
	"github.com/deliberd/deliberd/machine"
)

// MaxContext bounds all documents of a question together, in bytes: about 128,000 tokens.
const MaxContext = 512 << 10

// Question is what a panel is asked.
type Question struct {
	Text    string
	Options []string // the allowed answers; none: any
	Type    AnswerType
	Context []Document
	Require []string        // the verdicts for which [Result.Err] is nil; none: any
	Task    json.RawMessage // an object with the facts that a constitution reads as task.NAME; may be nil

	facts    modelargument.Facts  // that each answer has to come with
	files    []quotation.Document // the context as it was read
	shown    []quotation.Document // the context as a reply can repeat it, without API keys and control characters
	measured *Measurement
	place    int // of the member that reads it
}

// open reports whether different answers may mean the same.
func (q Question) open() bool { return q.Options == nil && q.Type == "" }

// hasMaterial reports whether there is something in which a model could find problems.
func (q Question) hasMaterial() bool { return q.Context != nil || strings.Contains(q.Text, "\n") }

// maxOption bounds an option, in bytes.
const maxOption = 500

// Document is a text that the models read. The round records only its name, size and hash.
type Document struct {
	Name string `json:"name"`
	Text string `json:"text"`
	Raw  []byte `json:"-"` // the bytes of its file; nil: those of Text
}

// checked is the question as it is sent and recorded, with API keys removed.
func (q Question) checked(redact func(string) string) (Question, error) {
	out := Question{Text: redact(printable(q.Text)), Type: q.Type}
	if q.Type == "text" {
		out.Type = ""
	}
	switch {
	case out.Type != "" && q.Type != Number && q.Type != Set:
		return out, machine.Refuse(CodeBadQuestion, "use text, number or set", "there is no answer type %.40q", q.Type)
	case oneLine(out.Text) == "":
		return out, machine.Refuse(CodeBadQuestion, `write it in quotes: deliberd ask "Which region?" …`, "the question is empty")
	case len(out.Text) > deliberatic.MaxText:
		return out, machine.Refuse(CodeBadQuestion, "put the material into a file, and name it with --context", "the question is longer than %d bytes", deliberatic.MaxText)
	case len(q.Options) == 1 || len(q.Options) > 64:
		return out, machine.Refuse(CodeBadQuestion, "repeat --option for each allowed answer, or leave it out", "a question has 2 to 64 options or none, and this one has %d", len(q.Options))
	}
	for _, option := range q.Options {
		option = redact(printable(option))
		if option == "" || len(option) > maxOption {
			return out, machine.Refuse(CodeBadQuestion, "describe long options in the question, and name them briefly", "an option is empty or longer than %d bytes", maxOption)
		}
		if _, ok := out.Type.normal(option); !ok {
			return out, machine.Refuse(CodeBadQuestion, "write it without a unit, or leave out --answer-type", "the option %q is not a number", option)
		}
		if same, ok := out.Type.match(option, out.Options); ok && out.Type.key(same) == out.Type.key(option) {
			return out, machine.Refuse(CodeBadQuestion, "leave one out, or describe them in the question and name them A and B", "the options %q and %q differ at most in spelling", same, option)
		}
		out.Options = append(out.Options, option)
	}
	for _, wanted := range q.Require {
		wanted = printable(wanted)
		_, offered := out.Type.match(wanted, out.Options)
		if _, typed := out.Type.normal(wanted); wanted == "" || !typed || !offered && out.Options != nil {
			return out, machine.Refuse(CodeBadQuestion, "give --require one of the options, or an answer of the --answer-type", "no verdict can be %.60q", wanted)
		}
		out.Require = append(out.Require, wanted)
	}
	size := 0
	for _, d := range q.Context {
		size += len(d.Text)
	}
	if size > MaxContext || len(q.Context) > 64 {
		return out, machine.Refuse(CodeBadQuestion, "give only the parts that matter", "the context has %d bytes in %d files; the limits are %d and 64", size, len(q.Context), MaxContext)
	}
	for _, d := range q.Context {
		out.addDocument(d, redact)
	}
	if q.Task != nil {
		out.Task = json.RawMessage(redact(string(q.Task)))
	}
	return out, checkTask(out.Task)
}

// addDocument gives a document a name of its own, by which quotations refer to it.
func (q *Question) addDocument(d Document, redact func(string) string) {
	base := cmp.Or(cut(oneLine(redact(printable(d.Name))), 200), "text")
	name, text := base, redact(d.Text)
	for n := 2; slices.ContainsFunc(q.Context, func(other Document) bool { return other.Name == name }); n++ {
		name = fmt.Sprintf("%s (%d)", base, n)
	}
	if d.Raw == nil {
		d.Raw = []byte(d.Text)
	}
	q.Context = append(q.Context, Document{Name: name, Text: text})
	q.files = append(q.files, quotation.NewDocument(name, d.Raw))
	q.shown = append(q.shown, quotation.NewDocument(name, []byte(printable(text))))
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

// abridge shortens a text to at most limit bytes, the last of which say how much is missing.
func abridge(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	kept := strings.ToValidUTF8(text[:max(0, limit-40)], "")
	return fmt.Sprintf("%s… [%d more bytes left out]", kept, len(text)-len(kept))
}
