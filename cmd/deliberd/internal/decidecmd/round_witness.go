package decidecmd

// The checker and the evaluators of a merit round take no part in it. These commands sign what they have found.

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/quotation"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) roundMeasure() *cobra.Command {
	var body deliberatic.MeasureBody
	var value, width float64
	cmd := cli.Does(a.App, deliberatic.KindMeasure, "measure ROUND [ANSWER]",
		`  deliberd round measure 01JD0000000000000000000000 no --text "2 tests fail" --source https://ci.example/run/7 --as ci`,
		func(given []string) (_ deliberatic.MeasureBody, err error) {
			body.Round = given[0]
			body.Text, err = a.TextValue("--text", body.Text)
			if err != nil || len(given) == 1 {
				return body, err
			}
			if given[1] == "" { // a script's variable may be unset, and an evaluator measures only once
				return body, cli.Usage("ANSWER is empty; leave it out if the result is inconclusive")
			}
			body.Value, body.Confidence = &value, &width
			body.Answer, err = a.JSONValue("ANSWER", given[1], true)
			return body, err
		}, a.roundStands)
	cmd.Long = `Sign which answer a test or another measurement supports, as one of a merit round's
--evaluators. Each evaluator measures once. Leave out ANSWER if the result is
inconclusive, so that the round does not wait for you.`
	f := cmd.Flags()
	flags.Share(f, &value, "value", 1, "how strongly the result supports the answer, 0 to 1")
	flags.Share(f, &width, "width", 0, widthHelp)
	f.StringVar(&body.Source, "source", "", "URI of the report")
	f.StringVar(&body.Text, "text", "", "what was measured: text or @FILE, at most 4 KiB")
	return cmd
}

func (a *app) roundCheck() *cobra.Command {
	var watch bool
	cmd := cli.Calls(string(deliberatic.KindCheck), "check ROUND FILE...",
		"  deliberd round check 01JD0000000000000000000000 change.diff --watch --as kim",
		func(cmd *cobra.Command, given []string) error {
			files, err := a.readDocuments(given[1:])
			if err != nil {
				return err
			}
			c, err := a.DialToWrite()
			if err != nil {
				return err
			}
			run := &checking{app: a, client: c, files: files, checked: checked{Round: given[0], Findings: []deliberatic.Finding{}}}
			err = run.once(cmd.Context())
			if err == nil && watch {
				err = run.follow(cmd.Context())
			}
			if err != nil {
				return err
			}
			return a.Show(run.checked, run.print)
		})
	cmd.Args = func(cmd *cobra.Command, given []string) error {
		return cli.Args("ROUND", "FILE")(cmd, given[:min(len(given), 2)])
	}
	cmd.Long = `Look for a round's unchecked quotations in its documents, and sign the findings as its
checker. Differences in white space do not matter. Each FILE must have the hash of one
of the round's documents, and is not sent to the cluster.`
	cmd.Flags().BoolVar(&watch, "watch", false, "keep checking until the round takes no more evidence")
	return cmd
}

// checked is the result of round check.
type checked struct {
	Round     string                `json:"round"`
	Phase     deliberatic.Phase     `json:"phase"`
	Findings  []deliberatic.Finding `json:"findings"`
	Unchecked int                   `json:"unchecked"` // their documents were not given, or it is too late
}

func (c checked) print(w io.Writer) {
	cli.Facts(w, "round", c.Round, "signed", cli.Counted(len(c.Findings), "finding"),
		"left unchecked", cli.Yes(c.Unchecked > 0, cli.Counted(c.Unchecked, "quotation")), "phase", string(c.Phase))
}

func (c checked) takesEvidence() bool {
	return c.Phase == deliberatic.PhaseCollecting || c.Phase == deliberatic.PhasePrepare
}

// over is false on the fast path, which can still lead to the conflict path.
func (c checked) over() bool { return !c.takesEvidence() && c.Phase != deliberatic.PhaseFast }

// checking is one run of round check.
type checking struct {
	checked
	app    *app
	client *client.Client
	files  []quotation.Document
}

// follow checks again after each event of the round.
func (c *checking) follow(ctx context.Context) error {
	if c.over() {
		return nil
	}
	for _, err := range c.client.EventsOf(ctx, c.Round, 0) {
		if err == nil {
			err = c.once(ctx)
		}
		switch client.CodeOf(err) {
		case deliberatic.CodeWrongPhase, deliberatic.CodeRoundClosed:
			continue // the phase has just ended, so another event follows
		}
		if err != nil || c.over() {
			return err
		}
	}
	return ctx.Err()
}

// once signs the findings that are due. It need not trust the node that it reads: a finding names its text and its
// document by a hash, so the cluster refuses one about a made-up quotation.
func (c *checking) once(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, c.app.Timeout)
	defer cancel()
	quotations, err := c.read(ctx)
	if err != nil {
		return err
	}
	c.Unchecked = 0
	body, lines := deliberatic.CheckBody{Round: c.Round}, []string{}
	for _, q := range quotations {
		if q.Status != deliberatic.ItemUnchecked {
			continue
		}
		finding, given := quotation.Check(q, c.files)
		if !given || !c.takesEvidence() {
			c.Unchecked++
			continue
		}
		body.Findings = append(body.Findings, finding)
		lines = append(lines, cli.Yes(!finding.Found, "not ")+"found", fmt.Sprintf("%s: %s", q.Author, cli.Line(q.Text, 100)))
	}
	if body.Findings == nil {
		return nil
	}
	answer, _, err := client.Do(ctx, c.client, deliberatic.KindCheck, body)
	if err != nil {
		return err
	}
	c.Phase, c.Findings = answer.Phase, append(c.Findings, body.Findings...)
	if !c.app.JSON {
		cli.Facts(c.app.Out, lines...)
	}
	return nil
}

// read refuses another principal at once, rather than when the first quotation comes.
func (c *checking) read(ctx context.Context) ([]deliberatic.Quotation, error) {
	v, err := client.Query(ctx, c.client, deliberatic.QueryGet, deliberatic.RoundParams{Round: c.Round})
	if err != nil {
		return nil, err
	}
	if v.Round == nil || v.State == nil || v.Round.Checker != c.client.Me().ID {
		return nil, machine.Refuse(machine.CodeNotAuthorized, "name the checker with --as; deliberatic.get shows it",
			"%s is not the checker of round %s", c.client.Me().ID, c.Round)
	}
	c.Phase = v.State.Phase
	return quotationsOf(v.Round, v.Arguments, c.files)
}
