package decidecmd

// A verdict names its reviewer, but only the review's action and event have the reason.

import (
	"context"
	"encoding/json"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/plainjson"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof/evidence"
)

// review is zero for a round that nobody has reviewed.
type review struct {
	reviewer, reason string
	passedOver       bool
}

func (r review) print(w io.Writer) {
	cli.Facts(w, "reviewer", r.reviewer, "reviewer's reason", cli.Line(r.reason, 1000))
}

// addTo adds the reason to a query's result, and keeps the fields that this release does not know.
func (r review) addTo(result json.RawMessage) any {
	var fields map[string]json.RawMessage
	if r.reason == "" || json.Unmarshal(result, &fields) != nil {
		return result
	}
	fields["review_reason"], _ = plainjson.Marshal(r.reason) // a string always encodes
	return fields
}

// asksWithReview is [cli.Asks] for a query about one round, whose review is shown with the result.
func asksWithReview[R any](a *app, query machine.QueryOf[deliberatic.RoundParams, R], verb string,
	reviewOf func(reviewReader, context.Context, R) review, text func(R, review)) *cobra.Command {
	example := "  deliberd round " + verb + " 01JD0000000000000000000000 --as ada"
	return cli.StaleFlag(cli.Calls(string(query), verb+" ROUND", example, func(cmd *cobra.Command, given []string) error {
		params, options := deliberatic.RoundParams{Round: given[0]}, cli.Stale(cmd)
		return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
			var raw json.RawMessage
			if err := c.Query(ctx, string(query), params, &raw, options...); err != nil {
				return a.OrStale(cmd, err)
			}
			var result R
			if err := json.Unmarshal(raw, &result); err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(ctx, forwardWait)
			defer cancel()
			r := reviewOf(reviewReader{c, params, options}, ctx, result)
			return a.Show(r.addTo(raw), func(io.Writer) { text(result, r) })
		})
	}))
}

// reviewReader reads the review of the requested round. It leaves out what the node does not tell in time.
type reviewReader struct {
	client  *client.Client
	params  deliberatic.RoundParams
	options []client.ReadOption
}

func (r reviewReader) ofView(ctx context.Context, view deliberatic.View) review {
	v := view.Verdict
	if v == nil || v.Reviewer == "" {
		return review{}
	}
	found := review{reviewer: v.Reviewer, passedOver: passedOver(v)}
	var event struct{ Data deliberatic.Reviewed }
	p, err := r.client.Prove(ctx, api.Wanted{Type: "deliberatic.reviewed", Subject: r.params.Round, SinceMS: v.DecidedAt})
	if err == nil && json.Unmarshal(p.Leaf.Text, &event) == nil {
		found.reason = event.Data.Reason
	}
	return found
}

// ofExplanation needs a second query, because an explanation has no verdict.
func (r reviewReader) ofExplanation(ctx context.Context, e deliberatic.Explanation) review {
	if !e.Phase.Ended() {
		return review{}
	}
	view, err := client.Query(ctx, r.client, deliberatic.QueryGet, r.params, r.options...)
	if err != nil {
		return review{}
	}
	return r.ofView(ctx, view)
}

func signedReviewReason(r *evidence.Report) string {
	for _, a := range r.Signed {
		var body deliberatic.ReviewBody
		if a.Kind == string(deliberatic.KindReview) && json.Unmarshal(a.Body, &body) == nil {
			return body.Reason
		}
	}
	return ""
}
