package llm

import (
	"context"
	"strings"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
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
	if !strings.Contains(instructions, "\nThe task: ") && unrelated(text, document) { // a task may be to rewrite or translate
		return "", c.refusal(&failure{code: CodeBadReply, message: "it is another text, not a revision of the document", fix: "use a stronger model; to allow a rewrite, ask for it with --task"})
	}
	if strings.HasSuffix(document, "\n") && !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	return text, nil
}

var noteMarker = lazyregexp.New(`\[[A-Z_-]+\]`)

// unrelated reports whether a reply has kept almost nothing of a document's paragraphs without notes. A weak model
// writes such a text, and the run would end with it as agreed. The run's own rules judge a reply that is short.
func unrelated(reply, document string) bool {
	const piece, fewestPieces = 10, 40 // bytes; too little text allows no judgment
	squeezed := func(text string) string { return strings.ToLower(strings.Join(strings.Fields(text), " ")) }
	pieces := map[string]bool{}
	for text := squeezed(reply); len(text) >= piece; text = text[1:] {
		pieces[text[:piece]] = true
	}
	all, kept := 0, 0
	for paragraph := range strings.SplitSeq(document, "\n\n") {
		if noteMarker.MatchString(paragraph) {
			continue
		}
		for text := squeezed(paragraph); len(text) >= piece; text = text[1:] {
			if all++; pieces[text[:piece]] {
				kept++
			}
		}
	}
	if all < fewestPieces || len(reply) < len(document)/2 {
		return false
	}
	growth := min(max(len(reply)/len(document), 1), 4) // a longer reply repeats more phrases by chance
	return kept < growth*all/20
}
