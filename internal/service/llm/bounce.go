package llm

import (
	"context"
	"strings"

	"github.com/deliberd/deliberd/bounce"
)

// Revise answers the prompt of a Bounce turn. The document must come back byte for byte, so
// it cannot be quoted: it is a message of its own, apart from the instructions. The reply is
// returned as it came, because the run's rules remove what surrounds the document.
func (c *Client) Revise(ctx context.Context, turn string) (string, error) {
	const divider = bounce.DocumentLine + "\n"
	instructions, document, _ := strings.Cut(turn, "\n"+divider)
	reply, err := c.chat(ctx, prompt{messages: []Message{System(instructions), User(divider + document)}})
	if err != nil {
		return "", err
	}
	if strings.HasSuffix(document, "\n") && !strings.HasSuffix(reply.Text, "\n") {
		reply.Text += "\n"
	}
	return reply.Text, nil
}
