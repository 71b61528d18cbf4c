package toolcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
)

func (a *app) askOutcome(f *venueFlags) *cobra.Command {
	var o panel.Outcome
	cmd := &cobra.Command{
		Use:   "outcome ROUND ANSWER...",
		Short: "Report which answer turned out right, so that later verdicts learn from it",
		Long: `Report which answers turned out right, in any spelling. Models that held one gain
weight, and the others lose some. Each answer is judged once, also in a round without
a verdict. The same number or list in another notation is not judged until you name
it too, or add --exact.

Name a long answer by its beginning and three dots, or as @MODEL. Put -- before an
answer that begins with a minus sign.`,
		Example: "  deliberd ask outcome 01JD0000000000000000000000 paris\n  deliberd ask outcome 01JD0000000000000000000000 Lyon --unstated\n  deliberd ask outcome 01JD0000000000000000000000 \"Good morning...\" \"Good day...\"",
		Args: func(cmd *cobra.Command, given []string) error {
			return cli.Args("ROUND", "ANSWER")(cmd, given[:min(len(given), 2)])
		},
		RunE: func(cmd *cobra.Command, given []string) error {
			at, proofs, err := a.venue(cmd, f)
			if err != nil {
				return err
			}
			o.Answers = given[1:]
			lesson, err := panel.Report(cmd.Context(), at, given[0], o, proofs)
			if err != nil {
				return a.orLocally(err)
			}
			return a.Show(lesson, func(w io.Writer) { printLesson(w, lesson) })
		},
	}
	cmd.Flags().BoolVar(&o.Unstated, "unstated", false, "confirm that no model gave this answer, so that all were wrong")
	cmd.Flags().BoolVar(&o.Exact, "exact", false, "find other notations of the same number or list wrong, such as 3.1 for the version 3.10")
	return cmd
}

func printLesson(w io.Writer, l panel.Lesson) {
	judged := cli.Yes(l.Verdict == nil, " The round had no verdict.")
	var rows [][]string
	for _, m := range l.Moves {
		was := cli.Yes(m.Answer != "", "not judged")
		if m.Right {
			was = "right"
		} else if m.Judged {
			was = "wrong"
		}
		if l.Verdict != nil && *l.Verdict == m.Answer && (m.Right || m.Judged) {
			judged = " The verdict " + cli.Yes(!m.Right, excerpt(m.Answer)+" ") + "was " + was + "."
		}
		rows = append(rows, []string{m.After.Agent, cli.Line(m.Answer, 40), was, moved("%.3f", m.Before.Weight, m.After.Weight), moved("%.1f", m.Before.Rating, m.After.Rating)})
	}
	fmt.Fprintf(w, "Outcome: %s.%s\n\n", excerpts(l.Answers, ", "), judged)
	cli.Table(w, "", []string{"MODEL", "VOTED FOR", "WAS", "WEIGHT", "RATING"}, rows)
	if slices.ContainsFunc(l.Moves, func(m panel.Move) bool { return m.Answer != "" && !m.Judged && !m.Right }) {
		fmt.Fprintln(w, "\nAn answer that is not judged was reported before, or may be the same in another notation.\nTo judge it, repeat the command with that answer too, or with --exact.")
	}
}

func moved(format string, before, after float64) string {
	from, to := fmt.Sprintf(format, before), fmt.Sprintf(format, after)
	return from + cli.Yes(to != from, " → "+to)
}

func (a *app) askReview(f *venueFlags) *cobra.Command {
	var reason string
	var reject bool
	cmd := &cobra.Command{
		Use:   "review ROUND [ANSWER]",
		Short: "Decide a round that was left to a human",
		Long: `Decide a round that --review-below, --review-overruled or --review-dissent left to a
human: choose one of the models' answers, or reject them all. Name a long answer by its
beginning and three dots, or as @MODEL. After a day the round ends without a verdict.`,
		Example: "  deliberd ask review 01JD0000000000000000000000 yes\n  deliberd ask review 01JD0000000000000000000000 --reject --reason \"needs a test\"",
		Args:    cli.Maybe("ROUND", "ANSWER"),
		RunE: func(cmd *cobra.Command, given []string) error {
			var answer *string
			if reject == (len(given) == 2) {
				return cli.Usage("give either an answer or --reject")
			} else if !reject {
				answer = &given[1]
			}
			at, proofs, err := a.venue(cmd, f)
			if err != nil {
				return err
			}
			d, err := panel.Review(cmd.Context(), at, given[0], answer, reason, proofs)
			if err != nil {
				return a.orLocally(err)
			}
			return a.Show(d, func(w io.Writer) {
				if d.Answer != nil {
					fmt.Fprintln(w, verdictLine(d))
				} else {
					fmt.Fprintln(w, "No verdict:", strings.ReplaceAll(d.Reason, "_", " "))
				}
				printClosing(w, d, nextCommand(cmd, d))
			})
		},
	}
	cmd.Flags().BoolVar(&reject, "reject", false, "end the round without a verdict")
	cmd.Flags().StringVar(&reason, "reason", "", "your reasons, for the record")
	return cmd
}

func (a *app) askStanding(f *venueFlags) *cobra.Command {
	var domain string
	cmd := &cobra.Command{
		Use:   "standing",
		Short: "Show the weight and rating of each model that has been asked",
		Long: `Show the record of each model that has been asked. The weight is that of its voice
under track-record: it starts at 0.5, and only reported outcomes move it, between 0
and 1.5. The rating (Elo) also follows verdicts, and counts under the other methods.`,
		Example: "  deliberd ask standing\n  deliberd ask standing --domain code.review",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			at, _, err := a.venue(cmd, f)
			if err != nil {
				return err
			}
			all, err := panel.Standings(cmd.Context(), at, domain)
			if err != nil {
				return a.orLocally(err)
			}
			return a.Show(map[string]any{"models": all}, func(w io.Writer) {
				var rows [][]string
				for _, s := range all {
					rows = append(rows, []string{s.Agent, fmt.Sprintf("%.3f", s.Weight), cli.Number(s.Outcomes), fmt.Sprintf("%.1f", s.Rating), cli.Number(s.Rounds)})
				}
				cli.Table(w, "no model has been asked", []string{"MODEL", "WEIGHT", "OUTCOMES", "RATING", "ROUNDS"}, rows)
			})
		},
	}
	cmd.Flags().StringVar(&domain, "domain", "", "show the records in this domain (default: those of questions without one)")
	return cmd
}
