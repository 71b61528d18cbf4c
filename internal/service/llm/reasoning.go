package llm

import (
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// The marks around the reasoning that models write into a reply's text.
const (
	thinkName  = `(?i:(?:seed:|mm:)?think|thinking|thoughts?|reasoning)`
	thinkOpen  = `(?:<` + thinkName + `>|\[THINK\]|◁think▷|<\|channel>thought|<\|begin_of_thought\|>|<\|START_THINKING\|>)`
	thinkClose = `(?:</` + thinkName + `>|\[/THINK\]|◁/think▷|<channel\|>|<\|end_of_thought\|>|<\|END_THINKING\|>)`
)

var (
	thinkMark = lazyregexp.New(thinkOpen + `|` + thinkClose)
	thinkEnd  = lazyregexp.New(thinkClose)
)

// Prose is a reply without its reasoning blocks and the white space around it.
// It is empty if the reply ends inside a block.
func Prose(reply string) string {
	var prose strings.Builder
	for {
		at := thinkMark.FindStringIndex(reply)
		if at == nil {
			return strings.TrimSpace(prose.String() + reply)
		}
		end := thinkEnd.FindStringIndex(reply[at[0]:])
		switch {
		case end == nil:
			return ""
		case end[0] == 0: // the chat template opened the block, so all before was reasoning
			prose.Reset()
		default:
			prose.WriteString(reply[:at[0]])
		}
		reply = reply[at[0]+end[1]:]
	}
}

// afterReasoning is a reply without the reasoning before a document. A document may have such marks
// of its own, which stay. The result is empty if the reasoning does not end.
func afterReasoning(reply, document string) string {
	for {
		text := strings.TrimSpace(reply)
		first, end := thinkMark.FindStringIndex(text), thinkEnd.FindStringIndex(reply)
		if first == nil {
			return reply
		}
		mark := text[first[0]:first[1]]
		added := strings.Count(reply, mark) > strings.Count(document, mark)
		opened := first[0] == 0 && (added || !strings.HasPrefix(strings.TrimSpace(document), mark))
		// A chat template may have opened the block. Then its end is at the end of a line.
		closed := thinkEnd.MatchString(mark) && !strings.Contains(document, mark) && strings.IndexAny(text[first[1]:]+"\n", "\r\n") == 0
		switch {
		case !opened && !closed:
			return reply
		case end == nil:
			return ""
		}
		reply = strings.TrimLeft(reply[end[1]:], "\r\n")
	}
}
