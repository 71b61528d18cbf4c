package llm

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// maxCandidates bounds the work on a reply that is full of braces.
const maxCandidates = 256

var (
	landmark   = lazyregexp.New(thinkOpen + `|` + thinkClose + `|\{\s*("|'\w+'\s*:)`)
	fenceStart = lazyregexp.New("(```|~~~)[ \t]*(?i:json[c5]?)?\\s*$")
	fenceEnd   = lazyregexp.New("^\\s*(```|~~~)")
	percentage = lazyregexp.New(`^\d+(\.\d+)? ?%`)
)

func unreadable(format string, args ...any) error {
	return machine.Refuse(CodeUnreadable, "reply with exactly one JSON object", format, args...)
}

// Object finds the JSON object in a reply: the only one in a code fence, or else the only
// one at all. Prose and <think> blocks are skipped. Trailing commas, line breaks in strings
// and unquoted percentages are repaired. A reply with no object, with different ones, or with
// one only inside unfinished reasoning fails with unreadable_reply, which names the cause.
func Object(text string) (json.RawMessage, error) {
	found, err := candidates(text)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(found, func(c candidate) bool { return c.fenced }) {
		found = slices.DeleteFunc(found, func(c candidate) bool { return !c.fenced })
	}
	for _, c := range found {
		if c.err != nil {
			return nil, unreadable("the reply's JSON object is invalid: %v", c.err)
		}
		if !sameJSON(c.object, found[0].object) {
			return nil, unreadable("the reply holds %d JSON objects that differ", len(found))
		}
	}
	return found[0].object, nil
}

func sameJSON(a, b []byte) bool {
	if bytes.Equal(a, b) {
		return true
	}
	x, errX := canon.Canonicalize(a)
	y, errY := canon.Canonicalize(b)
	return errX == nil && errY == nil && bytes.Equal(x, y)
}

// candidate is a part of a reply that begins like a JSON object.
type candidate struct {
	object json.RawMessage
	err    error
	fenced bool
}

// candidates lists the top-level objects outside reasoning; at least one, or an error.
// Tags inside a valid object's strings are text.
func candidates(text string) (found []candidate, _ error) {
	none := "the reply holds no JSON object"
	for seen := 0; ; seen++ {
		at := landmark.FindStringIndex(text)
		if at == nil {
			break
		}
		if seen == maxCandidates {
			return nil, unreadable("the reply holds more than %d JSON objects or tags", maxCandidates)
		}
		before, rest := text[max(0, at[0]-64):at[0]], text[at[0]:]
		switch {
		case rest[0] == '{':
			var c candidate
			c, text = readCandidate(rest)
			c.fenced = fenceStart.MatchString(before) && (c.err != nil || strings.TrimSpace(text) == "" || fenceEnd.MatchString(text))
			found = append(found, c)
		case thinkEnd.MatchString(text[at[0]:at[1]]): // the chat template opened the block, so all before was reasoning
			found, text = nil, text[at[1]:]
		default:
			if end := thinkEnd.FindStringIndex(rest); end != nil {
				text = rest[end[1]:]
			} else {
				text, none = "", "the reply ends inside its reasoning, before any answer"
			}
		}
	}
	if len(found) == 0 {
		return nil, unreadable("%s", none)
	}
	return found, nil
}

// readCandidate reads the object at the start of text, and returns the text after it.
func readCandidate(text string) (c candidate, rest string) {
	object, length := repaired(text)
	if object == nil {
		c.err = errors.New("it is not closed")
	} else if c.err = canon.Check(object); c.err == nil {
		return candidate{object: object}, text[length:]
	}
	if end := thinkEnd.FindStringIndex(text[:length]); end != nil { // a draft that broke off
		length = end[0]
	}
	return c, text[length:]
}

// repaired copies text up to the brace that closes its first, and repairs the mistakes that
// have one meaning. It returns the length read, and nil if the brace is not closed.
func repaired(text string) (object []byte, length int) {
	depth, inString := 0, false
	for i := 0; i < len(text); i++ {
		b := text[i]
		switch {
		case inString && b == '\\' && i+1 < len(text):
			object = append(object, b)
			i++
			b = text[i]
		case inString && (b == '\n' || b == '\r' || b == '\t'):
			object = fmt.Appendf(object, `\u%04x`, b)
			continue
		case b == '"':
			inString = !inString
		case inString:
		case b == '{' || b == '[':
			depth++
		case b == '}' || b == ']':
			depth--
			if trimmed := bytes.TrimRight(object, " \t\r\n"); bytes.HasSuffix(trimmed, []byte(",")) {
				object = trimmed[:len(trimmed)-1]
			}
		case b >= '0' && b <= '9' && strings.IndexByte(": ", text[i-1]) >= 0:
			if share := percentage.FindString(text[i:min(len(text), i+32)]); share != "" {
				object = append(object, `"`+share+`"`...)
				i += len(share) - 1
				continue
			}
		}
		if object = append(object, b); depth == 0 {
			return object, i + 1
		}
	}
	return nil, len(text)
}
