package llm

import (
	"context"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/machine"
)

// Inputs are what a model reads besides text.
type Inputs struct{ Images, Audio bool }

// ParseInputs reads a list such as "images,audio". It fails with bad_model.
func ParseInputs(list string) (in Inputs, err error) {
	for word := range strings.FieldsSeq(strings.ReplaceAll(strings.ToLower(list), ",", " ")) {
		switch word {
		case "text":
		case "images":
			in.Images = true
		case "audio":
			in.Audio = true
		default:
			return Inputs{}, machine.Refuse(CodeBadModel, "write it like images,audio", "%.40q is none of text, images and audio", word)
		}
	}
	return in, nil
}

// Inputs asks the server what the model reads. Only Ollama and llama.cpp say so; for other servers
// it is nothing. settled is false if asking again may help, as when the server is still starting.
func (c *Client) Inputs(ctx context.Context) (in Inputs, settled bool) {
	if c.err != nil || c.at.hosted() {
		return in, true
	}
	if c.isOllama(ctx) {
		var said struct{ Capabilities []string }
		failed := c.probe(ctx, "/api/show", fields{"model": c.name}, &said)
		return Inputs{slices.Contains(said.Capabilities, "vision"), slices.Contains(said.Capabilities, "audio")}, failed == nil
	}
	var said struct{ Modalities struct{ Vision, Audio bool } }
	failed := c.probe(ctx, "/props", nil, &said)
	return Inputs{said.Modalities.Vision, said.Modalities.Audio}, failed == nil || failed.code != CodeUnreachable && !failed.transient
}
