package bounce

import (
	"iter"
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
)

// Bounds of texts, in bytes.
const (
	MaxDocument = 1 << 20
	MaxOutput   = MaxDocument + 256<<10 // a document with a summary or a report
	maxQuoted   = 200                   // of a heading or a reason that is repeated in a result
)

// Codes of refusals. See package machine for the shared ones.
const (
	CodeEmptyDocument     = "empty_document"
	CodeDocumentTooLarge  = "document_too_large"
	CodeNotText           = "not_text"
	CodeInvalidBudget     = "invalid_budget" // passes or retries
	CodeInvalidAgents     = "invalid_agents"
	CodeInvalidMarker     = "invalid_marker"
	CodeInvalidLens       = "invalid_lens"
	CodeRunFinished       = "run_finished"
	CodeInvalidState      = "invalid_state"
	CodeUnsupportedSchema = "unsupported_schema"
)

// CheckDocument refuses what cannot be bounced, with document_too_large, not_text or empty_document.
func CheckDocument(text string) error {
	switch {
	case len(text) > MaxDocument:
		return machine.Refuse(CodeDocumentTooLarge, "split it and bounce each part", "the document has more than %d bytes", MaxDocument)
	case !isText(text):
		return machine.Refuse(CodeNotText, "convert it to plain text or Markdown in UTF-8", "the document is not UTF-8 text")
	case countWords(text) == 0:
		return machine.Refuse(CodeEmptyDocument, "write a first draft for the agents to work on", "the document is empty")
	}
	return nil
}

func isText(s string) bool { return utf8.ValidString(s) && !strings.Contains(s, "\x00") }

const byteOrderMark = "\ufeff"

// countWords counts what white space separates.
func countWords(s string) (n int) {
	for range ucd.FieldsSeq(strings.TrimPrefix(s, byteOrderMark)) {
		n++
	}
	return n
}

// tokens are the runs of letters and digits of s, in lower case.
func tokens(s string) []string {
	return strings.FieldsFunc(ucd.ToLower(s), func(r rune) bool { return !ucd.IsLetter(r) && !ucd.IsDigit(r) })
}

// squeeze reduces all white space to single blanks.
func squeeze(s string) string { return strings.Join(ucd.Fields(s), " ") }

// clip shortens s to at most n bytes of valid UTF-8.
func clip(s string, n int) string { return strings.ToValidUTF8(s[:min(n, len(s))], "") }

// line is a line of a document without its end, which is LF, CRLF or CR.
type line struct {
	text           string
	number, offset int
	fence          int // number of the line that opened the code fence this line belongs to, or 0
	closes         bool
}

func lines(document string) iter.Seq[line] {
	return func(yield func(line) bool) {
		var l line
		var opening string
		for rest := strings.TrimPrefix(document, byteOrderMark); rest != ""; {
			if l.closes {
				l.fence, l.closes = 0, false
			}
			end := strings.IndexAny(rest, "\r\n")
			if end < 0 {
				end = len(rest)
			}
			l.text, l.number, l.offset = rest[:end], l.number+1, len(document)-len(rest)
			rest = strings.TrimPrefix(strings.TrimPrefix(rest[end:], "\r"), "\n")
			if run, info := fenceOf(l.text); l.fence != 0 {
				l.closes = strings.HasPrefix(run, opening) && info == ""
			} else if run != "" {
				l.fence, opening = l.number, run
			}
			if !yield(l) {
				return
			}
		}
	}
}

// unindent removes the up to three blanks that Markdown allows before a fence or a heading.
func unindent(s string) string {
	for range 3 {
		s = strings.TrimPrefix(s, " ")
	}
	return s
}

// fenceOf returns the backticks or tildes of a fence line, and its info string.
func fenceOf(s string) (run, info string) {
	s = unindent(s)
	if !strings.HasPrefix(s, "```") && !strings.HasPrefix(s, "~~~") {
		return "", ""
	}
	info = strings.TrimLeft(s, s[:1])
	if s[0] == '`' && strings.Contains(info, "`") { // inline code
		return "", ""
	}
	return s[:len(s)-len(info)], ucd.TrimSpace(info)
}

// headingOf returns the level and title of a Markdown heading, and level 0 for any other line.
func headingOf(s string) (level int, title string) {
	s = unindent(s)
	title = strings.TrimLeft(s, "#")
	level = len(s) - len(title)
	if level == 0 || level > 6 || title != "" && title[0] != ' ' && title[0] != '\t' {
		return 0, ""
	}
	return level, ucd.TrimSpace(title)
}

// maskCode overwrites the inline code of a line with backticks. As in CommonMark, a span
// ends at the next run of as many backticks as began it.
func maskCode(s string) string {
	if !strings.Contains(s, "`") {
		return s
	}
	type run struct{ start, next int }
	var runs []run
	latest := map[int]int{} // by length
	for i := 0; i < len(s); i++ {
		if n := len(s[i:]) - len(strings.TrimLeft(s[i:], "`")); n > 0 {
			if before, ok := latest[n]; ok {
				runs[before].next = len(runs)
			}
			latest[n] = len(runs)
			runs = append(runs, run{start: i})
			i += n
		}
	}
	masked := []byte(s)
	for i := 0; i < len(runs); i++ {
		if next := runs[i].next; next != 0 {
			for at := runs[i].start; at < runs[next].start; at++ {
				masked[at] = '`'
			}
			i = next
		}
	}
	return string(masked)
}

// Headings of what an agent may append to the document.
const (
	summaryHeading = "## HUMAN SUMMARY"
	reportHeading  = "## ADJUDICATION REPORT"
)

// cutAppendix splits an output at its last line that is the heading. Nothing is cut
// unless the output has more such lines than the input: those are the document's own.
func cutAppendix(input, output, heading string) (document, appendix string) {
	found := findHeading(output, heading)
	if len(found) <= len(findHeading(input, heading)) {
		return output, ""
	}
	at := found[len(found)-1]
	return output[:at], output[at+len(heading):]
}

// findHeading returns the offsets of the lines that are the heading, except in closed fences.
func findHeading(text, heading string) (offsets []int) {
	outside := 0
	for l := range lines(text) {
		if strings.TrimRight(l.text, " \t") == heading {
			offsets = append(offsets, l.offset)
		}
		if l.fence == 0 {
			outside = len(offsets)
		} else if l.closes {
			offsets = offsets[:outside]
		}
	}
	return offsets
}
