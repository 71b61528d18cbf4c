package input

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// These functions undo what mail and tools do to the layout of signed files.
// None changes content, so a changed file still fails verification.

// Unwrapped is JSON that was written on one line, without the line breaks that mail
// has put into its strings and numbers. Valid JSON only loses its outer white space.
func (f File) Unwrapped() []byte {
	text := bytes.TrimSpace(f.Text)
	if bytes.Contains(text, []byte("\n")) && !json.Valid(text) {
		if joined := bytes.ReplaceAll(text, []byte("\n"), nil); json.Valid(joined) {
			return joined
		}
	}
	return text
}

// Canonical is [File.Unwrapped] in the form of RFC 8785, for a file that a tool such
// as jq has reformatted. What has no such form, or has two readings, stays as it is.
func (f File) Canonical() []byte {
	text := f.Unwrapped()
	if !json.Valid(text) {
		return text
	}
	return appendCanonical(nil, text, maxDescent)
}

// maxDescent is how many levels of a document may exceed the limits of package canon.
const maxDescent = 8

func appendCanonical(out, value []byte, descent int) []byte {
	if canon.CheckCanonical(value) == nil {
		return append(out, value...)
	}
	if plain, err := canon.CanonicalizeIntegers(value); err == nil {
		return append(out, plain...)
	}
	end := map[byte]byte{'{': '}', '[': ']'}[value[0]]
	if end == 0 || descent == 0 {
		return append(out, value...)
	}
	out = append(out, value[0])
	for w, first := canon.Walk(value), true; w.Next(end); first = false {
		if !first {
			out = append(out, ',')
		}
		if end == '}' { // fields keep their order, and repeated ones stay
			out = append(canon.AppendText(out, string(w.Name())), ':')
		}
		out = appendCanonical(out, w.Value(), descent-1)
	}
	return append(out, end)
}

// WithWholeLinks is the text with the lines joined over which mail has wrapped a link:
// lines without blanks that each follow a full line of the first one's width.
func (f File) WithWholeLinks() string {
	const leastWidth, mostWidth = 60, 100
	var text strings.Builder
	width, full := 0, false
	for line := range strings.SplitSeq(string(f.Text), "\n") {
		line = strings.TrimRight(line, " \t")
		link, _, _ := strings.Cut(line, `"`) // a command goes on after its quoted link
		if !full || line == "" || strings.ContainsAny(link, " \t") || strings.Contains(line, "://") {
			text.WriteByte('\n')
			if width = 0; strings.Contains(line, "://") && len(line) >= leastWidth && len(line) <= mostWidth {
				width = len(line)
			}
		}
		text.WriteString(line)
		full = width > 0 && len(line) == width
	}
	return text.String()[1:]
}

// Checkpoint is the text of a signed checkpoint (C2SP), with the signature lines
// joined that mail has wrapped.
func (f File) Checkpoint() string {
	const dash = "— "
	body, signatures, signed := strings.Cut(string(f.Lines()), "\n"+dash)
	if !signed {
		return body
	}
	var text strings.Builder
	text.WriteString(body + "\n")
	for signature := range strings.SplitSeq(signatures, "\n"+dash) {
		if words := strings.Fields(signature); len(words) > 1 {
			signature = words[0] + " " + strings.Join(words[1:], "")
		}
		text.WriteString(dash + signature + "\n")
	}
	return text.String()
}
