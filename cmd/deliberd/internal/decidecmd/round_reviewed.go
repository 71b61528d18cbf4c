package decidecmd

// A verdict names its reviewer, but only the review's event has the reason.

import (
	"context"
	"encoding/json"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
)

// reviewFacts says who reviewed an ended round, and why. It leaves out what the node does not tell in time.
func (a *app) reviewFacts(round string) []string {
	if _, err := ulid.ParseStrict(round); err != nil { // the id comes from the node's response
		return nil
	}
	c, err := a.Dial(false)
	if err != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), min(a.Timeout, forwardWait))
	defer cancel()
	v, err := client.Query(ctx, c, deliberatic.QueryGet, deliberatic.RoundParams{Round: round})
	if err != nil || v.Verdict == nil || v.Verdict.Reviewer == "" {
		return nil
	}
	facts := []string{"reviewer", v.Verdict.Reviewer}
	var event struct{ Data deliberatic.Reviewed }
	p, err := c.Prove(ctx, api.Wanted{Type: "deliberatic.reviewed", Subject: round, SinceMS: v.Verdict.DecidedAt})
	if err != nil || json.Unmarshal(p.Leaf.Text, &event) != nil {
		return facts
	}
	return append(facts, "reviewer's reason", cli.Line(event.Data.Reason, 1000))
}
