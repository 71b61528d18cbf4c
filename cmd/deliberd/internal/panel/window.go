package panel

import (
	"context"
	"encoding/json"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/service/llm"
)

// window is what a model's replies have shown of how much it can read. Every step after the first
// quotes all answers, so a model that one step overflows would refuse the next ones too.
type window struct {
	read    int   // bytes of the longest prompt that it has answered
	refused int   // bytes of the shortest that was too long
	refusal error // nil if none was
}

// chat does not send a prompt that is nearer in size to one that was too long than to one that was read.
func (w *window) chat(ctx context.Context, s speaker, prompt []llm.Message, schema json.RawMessage) (llm.Reply, error) {
	size := 0
	for _, m := range prompt {
		size += len(m.Content)
	}
	if w.refusal != nil && size > (w.read+w.refused)/2 {
		return llm.Reply{}, w.refusal
	}
	reply, err := s.ChatAs(ctx, prompt, schema)
	if err == nil {
		w.read = max(w.read, size)
	} else if e, ok := client.AsError(err); ok && e.Code == llm.CodePromptTooLong {
		w.refused, w.refusal = size, err
	}
	return reply, err
}

// share is how many bytes of each of n answers the model is shown in a ranking.
func (w *window) share(n int) int {
	if w.refusal == nil {
		return maxAnswer
	}
	return min(maxAnswer, max(200, w.refused/4/n))
}
