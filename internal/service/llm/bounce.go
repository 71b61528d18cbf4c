package llm

import (
	"context"
	"strings"

	"github.com/deliberd/deliberd/bounce"
)

// Revise answers the prompt of a Bounce turn. The document must come back byte for byte, so
// it cannot be quoted: it is a message of its own, apart from the instructions. Only reasoning is
// removed from the reply, because the run's rules remove all else that surrounds the document.
func (c *Client) Revise(ctx context.Context, turn string) (string, error) {
	const divider = bounce.DocumentLine + "\n"
	instructions, document, _ := strings.Cut(turn, "\n"+divider)
	reply, err := c.chat(ctx, prompt{messages: []Message{System(instructions), User(divider + document)}, echo: len(document)})
	if err != nil {
		return "", err
	}
	text := afterReasoning(reply.Text, document)
	if strings.TrimSpace(text) == "" {
		return "", c.refusal(&failure{code: CodeBadReply, message: "the reply holds only reasoning", fix: "try again, or use another model"})
	}
	if strings.HasSuffix(document, "\n") && !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	return text, nil
}
