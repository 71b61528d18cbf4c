package decidecmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/proof/evidence"
)

func (a *app) roundShow() *cobra.Command {
	return asksWithReview(a, deliberatic.QueryGet, "show", reviewReader.ofView, a.printRound)
}

func (a *app) printRound(v deliberatic.View, r review) {
	a.printStanding(&v)
	if v.Verdict != nil {
		a.printVerdict(v.Verdict)
		r.print(a.Out)
		cli.Facts(a.Out, "call", a.callResult(v.Round.Task, v.Round.Opener, v.Round.ID))
	}
	if l := v.State.Learned; l != nil {
		by := make([]string, len(l.Told))
		for i, t := range l.Told {
			by[i] = fmt.Sprintf("%s (%s)", t.By, strings.TrimSuffix(string(t.Source)+": "+t.Reference, ": "))
		}
		cli.Facts(a.Out, "turned out right", cli.Line(string(l.Answer), 100), "told by", strings.Join(by, ", "), "dissents that were right", strings.Join(l.Vindicated, ", "), "dissents that were wrong", strings.Join(l.Refuted, ", "))
	}
}

// printStanding is a round but for its verdict.
func (a *app) printStanding(v *deliberatic.View) {
	r, st := v.Round, v.State
	options := make([]string, len(r.Options))
	for i, option := range r.Options {
		options[i] = cli.Line(string(option), 40)
	}
	law := ""
	if r.Constitution != nil {
		law = fmt.Sprintf("version %d", r.Constitution.Version)
	}
	cli.Facts(a.Out, "round", r.ID, "title", r.Title, "question", cli.Line(r.Question, 400), "task", string(r.Task), "options", strings.Join(options, ", "), "domain", r.Domain, "workspace", r.Workspace,
		"rated in", st.TaskDomain, "Elo rule", r.Elo,
		"opened by", r.Opener, "participants", strings.Join(r.IDs(), ", "), "rule", string(r.Rule), "influence", cli.Yes(r.Influence == deliberatic.OneVote, string(r.Influence)),
		"method", cli.Yes(sumsVoices(r.Method), r.Method), "checker", r.Checker, "constitution", law, "τ", cli.Nano(r.TauNano),
		"phase", string(st.Phase), "deadline", cli.Stamp(st.Deadline), "moderator", v.Moderator, "waiting for", strings.Join(v.Waiting, ", "))
	cli.Facts(a.Out, documentFacts(r.Documents)...)
	var rows [][]string
	for _, arg := range v.Arguments {
		what := cli.Line(string(arg.Answer), 40)
		if what == "" {
			what = cli.Line(arg.Text, 40)
		}
		rows = append(rows, []string{arg.ID, string(arg.Kind) + cli.Yes(arg.Withdrawn != 0, ", withdrawn"), arg.Author, arg.Target, cli.Number(len(arg.Evidence)), what})
	}
	cli.Table(a.Out, "no arguments", []string{"ARGUMENT", "KIND", "AUTHOR", "TARGET", "EVIDENCE", "SAYS"}, rows)
	printItems(a.Out, evidence.Items(r, v.Arguments...), r.Measurements)
	if v.Verdict == nil && st.Outcome != nil {
		fmt.Fprintf(a.Out, "proposed: %s, gap %s against τ %s\n", st.Outcome.Winner, gap(st.Outcome.GapNano), cli.Nano(r.TauNano))
		cli.Facts(a.Out, "probability", forecastText(st.Outcome.Forecast), "review because of", st.Reason)
		cli.Facts(a.Out, headCountFacts(st.Outcome.HeadCount, nil)...)
	}
	for _, m := range v.Members {
		if v.Verdict == nil && m.Declined != "" {
			cli.Facts(a.Out, "declined", m.Agent+": "+cli.Line(m.Declined, 200))
		}
	}
}

func gap(n *int64) string {
	if n == nil {
		return "none"
	}
	return cli.Nano(*n)
}

func (a *app) printVerdict(v *deliberatic.Verdict) {
	var rows [][]string
	for _, s := range v.Strengths {
		rows = append(rows, []string{s.Position, s.Author, cli.Nano(s.SigmaNano), cli.Yes(s.Position == v.Winner, "winner")})
	}
	cli.Table(a.Out, "no positions", []string{"POSITION", "AUTHOR", "σ", "RESULT"}, rows)
	pairs := []string{"status", string(v.Status), "reason", v.Reason, "winner", v.Winner, "answer", cli.Line(string(v.Answer), 100), "path", string(v.Path), "why", string(v.Why),
		"gap", gap(v.GapNano) + " against τ " + cli.Nano(v.TauNano)}
	pairs = append(pairs, headCountFacts(v.HeadCount, v.Strengths)...)
	pairs = append(append(pairs, "probability", forecastText(v.Forecast)), turnoutFacts(v)...)
	if c := v.Certificate; c != nil {
		tolerance := fmt.Sprintf("tolerates %d faulty", c.Tolerance)
		if c.Tolerance == 0 {
			tolerance = "tolerates no faulty voter: that takes 4 or more"
		}
		pairs = append(pairs, "certificate", fmt.Sprintf("view %d, %d of %d voters, %s", c.View, c.Signers, c.Voters, tolerance))
	}
	cli.Facts(a.Out, append(pairs, "evidence root", v.EvidenceRoot, "decided", cli.Stamp(v.DecidedAt))...)
}

// passedOver reports whether a reviewer chose another position than the leading one, on which the participants voted.
func passedOver(v *deliberatic.Verdict) bool {
	return v.Winner != "" && len(v.Strengths) > 0 && v.Strengths[0].Position != v.Winner
}

// turnoutFacts says who took part in a verdict, confirmed it, declined, kept silent and was shut out.
func turnoutFacts(v *deliberatic.Verdict) (pairs []string) {
	t := v.Turnout
	if t != nil {
		pairs = append(pairs, "took part", fmt.Sprintf("%d of %d", t.TookPart, t.Participants))
	}
	if c := v.Count; c != nil && passedOver(v) {
		pairs = append(pairs, "confirmed", fmt.Sprintf("0 of %d, 0 rejected", c.Participants),
			"passed over", fmt.Sprintf("the leading answer, with %d for it and %d against", c.Accepts, c.Rejects))
	} else if c != nil {
		pairs = append(pairs, "confirmed", fmt.Sprintf("%d of %d, %d rejected", c.Accepts, c.Participants, c.Rejects))
	}
	if t == nil {
		return pairs
	}
	for _, d := range t.Declined {
		pairs = append(pairs, "declined", d.Agent+": "+cli.Line(d.Reason, 200))
	}
	return append(pairs, "silent", strings.Join(t.Silent, ", "), "shut out", strings.Join(v.ShutOut, ", "))
}

func forecastText(f *deliberatic.Forecast) string {
	if f == nil {
		return ""
	}
	return fmt.Sprintf("%.1f%% that it is right, from %d reported outcome%s%s", 100*f.Probability, f.Outcomes, cli.Yes(f.Outcomes != 1, "s"), cli.Yes(f.Overrules, "; overrules the head count"))
}

func (a *app) roundList() *cobra.Command {
	var p deliberatic.ListParams
	cmd := cli.Asks(a.App, deliberatic.QueryList, "list", "  deliberd round list --phase collecting --as ada",
		func([]string) (deliberatic.ListParams, error) { return p, nil },
		func(page deliberatic.List) {
			var rows [][]string
			for _, r := range page.Rounds {
				rows = append(rows, []string{r.Round, string(r.Phase), r.Domain, cli.Number(r.Positions), cli.Until(r.Deadline), string(r.Path), cli.Line(r.Title, 50)})
			}
			cli.Table(a.Out, "no rounds", []string{"ROUND", "PHASE", "DOMAIN", "POSITIONS", "DEADLINE", "PATH", "TITLE"}, rows)
			cli.More(a.Out, page.Next)
		})
	cmd.Flags().StringVar((*string)(&p.Phase), "phase", "", "filter by phase: collecting, fast, prepare, revote, frozen, certified, review, verdict or no_verdict")
	cmd.Flags().StringVar(&p.Domain, "domain", "", "filter by domain")
	cmd.Flags().StringVar(&p.Workspace, "workspace", "", "filter by PULSE workspace")
	cli.SearchFlags(cmd, &p.Newest, &p.Text)
	cli.PageFlags(cmd, &p.After, &p.Limit)
	return cmd
}

// EndedEvent is the last thing that happens to a round's question.
const EndedEvent = "deliberatic.decided"

func (a *app) roundWatch() *cobra.Command {
	return &cobra.Command{
		Use:   "watch ROUND",
		Short: "Print a round's events until it ends",
		Long: `Print a round's current state and past events, then each new event until the round
ends. Events are shown with their log index. With --json, print only the events, one
per line.`,
		Example: "  deliberd round watch 01JD0000000000000000000000 --as ada",
		Args:    cli.Args("ROUND"),
		RunE: func(cmd *cobra.Command, given []string) error {
			c, err := a.Dial(false)
			if err != nil {
				return err
			}
			return a.watch(cmd.Context(), c, given[0])
		},
	}
}

// watch prints where the round stands and all its events, past and coming, up
// to the one that ends it.
func (a *app) watch(ctx context.Context, c *client.Client, round string) error {
	v, err := client.Query(ctx, c, deliberatic.QueryGet, deliberatic.RoundParams{Round: round})
	if err != nil {
		return err
	}
	if !a.JSON {
		a.printStanding(&v) // the verdict comes last
	}
	for rec, err := range roundEvents(ctx, c, round, v.Verdict) {
		if err != nil {
			return err
		}
		if !strings.HasPrefix(rec.Type, deliberatic.Name+".") {
			continue
		}
		if err := a.Show(rec, func(w io.Writer) {
			fmt.Fprintf(w, "%s  %d  %s  %s\n", cli.Stamp(rec.StampMS), rec.Index, rec.Type, cli.Line(string(rec.Data), 120))
		}); err != nil {
			return err
		}
		if rec.Type == EndedEvent {
			break
		}
	}
	if ctx.Err() != nil || a.JSON {
		return nil // interrupted, as wanted; or all has been printed
	}
	if v, err = client.Query(ctx, c, deliberatic.QueryGet, deliberatic.RoundParams{Round: round}); err != nil {
		return err
	}
	if v.Verdict != nil {
		a.printVerdict(v.Verdict)
	}
	return nil
}

// roundEvents streams a round's events. If its last event is archived, the stream would never
// bring it, so that event alone is read from its proof.
func roundEvents(ctx context.Context, c *client.Client, round string, verdict *deliberatic.Verdict) iter.Seq2[client.Record, error] {
	stream := c.EventsOf(ctx, round, 0)
	if verdict == nil {
		return stream
	}
	var last client.Record
	p, err := c.Prove(ctx, api.Wanted{Type: EndedEvent, Subject: round, SinceMS: verdict.DecidedAt})
	if err != nil || json.Unmarshal(p.Leaf.Text, &last) != nil {
		return stream
	}
	last.Finality = api.Attested
	for rec, err := range c.Events(ctx, last.Index-1, false) {
		if err != nil || rec.Type != fsm.ArchivedRecord {
			break
		}
		return func(yield func(client.Record, error) bool) { yield(last, nil) }
	}
	return stream
}

func (a *app) roundExplain() *cobra.Command {
	cmd := asksWithReview(a, deliberatic.QueryExplain, "explain", reviewReader.ofExplanation,
		func(e deliberatic.Explanation, r review) { printExplanation(a.Out, &e, r) })
	cmd.Long = `Explain a round's result. The output shows:

  - each argument's weight w, reputation factor ρ and strength σ
  - how much each attack or support contributes to σ
  - who raised or lowered each position and by how much, directly or indirectly
  - the gap between the two best positions, the threshold τ, and the path taken
  - which weights an author's arguments share, and which cross-references do not count
  - whether each item of evidence is checked, unchecked or false, and who says so
  - under merit: the voice u in place of ρ, the measurements, the head count and the credit
  - who has not acted yet
  - the smallest change to one weight that would make another position win

That change is solved for exactly with the fixed-point method, and found by search
with the others, except merit and track-record, which show none.
"deliberd semantics FILE" does the same offline.`
	return cmd
}
