package main

import (
	"context"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/canon"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) bounceAdopt() *cobra.Command {
	b := acp.SubmitBody{Type: acp.ProposalType}
	var weighted string
	var unanimous bool
	var in time.Duration
	c := &cobra.Command{
		Use:   "adopt RUN",
		Short: "Propose in ACP to adopt the final document of a run in the cluster",
		Long: `Submit an ACP proposal that requires the run and the hash of its final document.
The proposal's lineage shows the run. It does not contain the text: its readers
learn the run's id, starter, outcome and hash, also if the run is private.`,
		Example: "  deliberd bounce adopt " + exampleRun + " --domain legal.contracts --quorum 2 --as ada",
		Args:    args("RUN"),
		RunE: func(cmd *cobra.Command, given []string) (err error) {
			if b.QuorumPolicy, err = quorumPolicy(weighted, unanimous); err != nil {
				return err
			}
			if b.Domain == "" || (b.QuorumPolicy == nil) == (b.Quorum == 0) {
				return usage("bounce adopt needs --domain and one of --quorum, --weighted and --unanimous")
			}
			b.ExpiresInMS = in.Milliseconds()
			return a.call(cmd, func(ctx context.Context, c *client.Client) error { return a.proposeAdoption(ctx, c, given[0], b) })
		},
	}
	f := c.Flags()
	f.StringVar(&b.Domain, "domain", "", "domain whose grant holders decide")
	f.Uint64Var(&b.Quorum, "quorum", 0, "responses that decide")
	f.StringVar(&weighted, "weighted", "", "summed weight that decides, instead of a count")
	f.BoolVar(&unanimous, "unanimous", false, "all grant holders of the domain must respond")
	f.DurationVar(&in, "expires-in", 0, "time to respond, such as 48h")
	f.Uint64Var(&b.Classification, "classification", 0, "clearance that readers need; 0 is public")
	return c
}

func (a *app) proposeAdoption(ctx context.Context, c *client.Client, run string, b acp.SubmitBody) error {
	v, err := client.Query(ctx, c, bounce.QueryGet, bounce.GetParams{Run: run})
	switch {
	case err != nil:
		return err
	case v.Outcome == "":
		return machine.Refuse("run_not_finished", "wait for its end with `deliberd bounce export`", "there is no final document yet: the run waits for %s", turnText(v.Status))
	case !v.Outcome.Succeeded():
		return bounceFailure(v.Outcome, v.Reason)
	}
	b.Payload = canon.MustMarshal(map[string]string{"action": "adopt_document", "run": run, "document_sha256": v.DocumentSHA256})
	b.Requires = []acp.Requirement{{Protocol: acp.Bounce, ID: run, DocumentSHA256: v.DocumentSHA256}}
	result, answer, err := client.Do(ctx, c, acp.KindSubmit, b)
	if err != nil {
		return err
	}
	return a.show(answer, func(io.Writer) { a.acpStands(result) })
}
