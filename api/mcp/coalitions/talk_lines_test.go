package coalitions

import (
	"fmt"
	"testing"
)

func TestOnlyTheLatestLinesAreKept(t *testing.T) {
	t.Parallel()
	var read talk
	for i := range maxLines + 1 {
		read.add(lineOf(fmt.Appendf(nil, `{"type": "coalition.say", "payload": {"text": "line %d"}}`, i)))
	}
	read.add(lineOf([]byte(`{"type": "coalition.observe", "payload": {"source": "document", "content": "{}"}}`)))
	if len(read.Lines) != maxLines || read.Lines[0].Text != "line 1" {
		t.Errorf("the lines are %v", read.Lines)
	}
}
