package decidecmd

import (
	"context"
	"strings"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// findEnd makes want name the event that ended an Agora round, an ACP proposal or a Deliberatic round.
func findEnd(ctx context.Context, c *client.Client, id string, want *api.Wanted) (err error) {
	want.Subject = id
	if strings.Contains(id, "/") {
		want.Type, want.SinceMS, err = agoraEnd(ctx, c, id)
	} else if want.Type, want.SinceMS, err = acpEnd(ctx, c, id); client.CodeOf(err) == machine.CodeNotFound {
		want.Type, want.SinceMS, err = deliberaticEnd(ctx, c, id)
	}
	if err == nil && want.Type == "" {
		err = machine.Refuse("undecided", "try again when it has ended", "%s is not decided yet", id)
	}
	return err
}

// agoraEnd, acpEnd and deliberaticEnd return the type and the time of the last event. The type
// is empty for a decision that has not ended.

func agoraEnd(ctx context.Context, c *client.Client, id string) (string, machine.Stamp, error) {
	v, err := client.Query(ctx, c, agora.QueryGet, agora.GetParams{RoundID: id})
	if err != nil || v.Resolution == nil {
		return "", 0, err
	}
	return "agora.resolved", machine.Stamp(v.Resolution.ResolvedAt), nil
}

func acpEnd(ctx context.Context, c *client.Client, id string) (string, machine.Stamp, error) {
	v, err := client.Query(ctx, c, acp.QueryGet, acp.GetParams{ProposalID: id})
	if err != nil || v.Resolution == nil || v.Status == acp.Escalated {
		return "", 0, err
	}
	return "acp.decided", v.Resolution.DecidedAt.Stamp(), nil
}

func deliberaticEnd(ctx context.Context, c *client.Client, id string) (string, machine.Stamp, error) {
	v, err := client.Query(ctx, c, deliberatic.QueryGet, deliberatic.RoundParams{Round: id})
	if err != nil || v.Verdict == nil {
		return "", 0, err
	}
	return deliberatic.DecidedEvent, v.Verdict.DecidedAt, nil
}
