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
