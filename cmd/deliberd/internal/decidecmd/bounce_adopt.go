package decidecmd

import (
	"context"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) bounceAdopt() *cobra.Command {
	b := acp.SubmitBody{Type: acp.ProposalType}
	var weighted string
	var unanimous bool
	var in time.Duration
	c := &cobra.Command{
		Use:   "adopt RUN",
		Short: "Propose through ACP to adopt the final document of a cluster run",
		Long: `Submit an ACP proposal that requires the run to have ended with its final
document's hash. The run appears in the proposal's lineage.

The proposal does not contain the document. Its readers learn the run's ID,
starter, outcome and document hash, even if the run is private.`,
		Example: "  deliberd bounce adopt " + exampleRun + " --domain legal.contracts --quorum 2 --as ada",
		Args:    cli.Args("RUN"),
		RunE: func(cmd *cobra.Command, given []string) (err error) {
			if b.QuorumPolicy, err = quorumPolicy(weighted, unanimous); err != nil {
				return err
			}
			if b.Domain == "" || (b.QuorumPolicy == nil) == (b.Quorum == 0) {
				return cli.Usage("bounce adopt needs --domain and one of --quorum, --weighted and --unanimous")
			}
			b.ExpiresInMS = in.Milliseconds()
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error { return a.proposeAdoption(ctx, c, given[0], b) })
		},
	}
	f := c.Flags()
	f.StringVar(&b.Domain, "domain", "", "domain whose grant holders decide (required)")
	f.Uint64Var(&b.Quorum, "quorum", 0, "number of responses that resolves the proposal")
	f.StringVar(&weighted, "weighted", "", "total response weight that resolves the proposal, instead of --quorum")
	f.BoolVar(&unanimous, "unanimous", false, "require a response from every grant holder in the domain, instead of --quorum")
	f.DurationVar(&in, "expires-in", 0, "time until the proposal expires, such as 48h (default: no expiry)")
	f.Uint64Var(&b.Classification, "classification", 0, "clearance level needed to read and respond (default 0, public)")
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
	return a.Show(answer, func(io.Writer) { a.acpStands(result) })
}
