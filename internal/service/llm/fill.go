package llm

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// Fill asks for a JSON object, with any media, and gives it to take, which returns what is wrong
// with it or "". The model is told of a mistake once; a second fails with unreadable_reply.
func (c *Client) Fill(ctx context.Context, messages []Message, media []Media, take func(json.RawMessage) (wrong string)) error {
	for attempt := 1; ; attempt++ {
		reply, err := c.chat(ctx, prompt{messages: messages, media: media, json: true})
		if err != nil {
			return err
		}
		var wrong string
		object, err := Object(reply.Text)
		if r, ok := machine.IsRefusal(err); ok {
			wrong = r.Message
		} else if wrong = take(object); wrong == "" {
			return nil
		}
		if attempt == 2 {
			return machine.Refuse(CodeUnreadable, "try again, or use a stronger model", "the reply of %s cannot be used: %s", c, Excerpt(wrong))
		}
		messages = append(slices.Clip(messages), Assistant(reply.Text), User("That reply cannot be used: "+Quote(wrong)+". Reply again with one JSON object."))
	}
}
