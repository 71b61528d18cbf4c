package protocols

import (
	"context"
	"encoding/json"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/sameanswer"
)

// insistence is what the tool for positions takes besides the body.
type insistence struct {
	Exact bool `json:"exact,omitempty" doc:"Submit the answer even if another position differs from it only in spelling."`
}

// checkSpelling refuses a position that differs from another only in spelling, unless the
// caller insists. It returns the arguments without that insistence.
func (a action) checkSpelling(ctx context.Context, c *client.Client, arguments json.RawMessage) (json.RawMessage, error) {
	var given insistence
	fields, err := merge(arguments)
	if a.kind.Name != string(deliberatic.KindPosition) || err != nil || json.Unmarshal(arguments, &given) != nil {
		return arguments, nil // the body's own check says what is wrong
	}
	delete(fields, "exact")
	if arguments, err = json.Marshal(fields); err != nil || given.Exact {
		return arguments, err
	}
	position, err := a.kind.Decode(arguments)
	if err != nil {
		return nil, err
	}
	return arguments, sameanswer.Check(ctx, c, position.(deliberatic.PositionBody), `set "exact" to true`)
}
