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
	refused int   // bytes of the shortest prompt that was too long
	refusal error // nil if none was
}

// chat does not send a prompt that is at least as long as one that was refused.
func (w *window) chat(ctx context.Context, s speaker, prompt []llm.Message, schema json.RawMessage) (llm.Reply, error) {
	size := 0
	for _, m := range prompt {
		size += len(m.Content)
	}
	if w.refusal != nil && size >= w.refused {
		return llm.Reply{}, w.refusal
	}
	reply, err := s.ChatAs(ctx, prompt, schema)
	if e, ok := client.AsError(err); ok && e.Code == llm.CodePromptTooLong {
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
