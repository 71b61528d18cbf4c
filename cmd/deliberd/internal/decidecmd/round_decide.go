package decidecmd

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) roundDone() *cobra.Command {
	return cli.Does(a.App, deliberatic.KindDone, "done ROUND", "  deliberd round done 01JD0000000000000000000000 --as ada",
		func(given []string) (deliberatic.DoneBody, error) { return deliberatic.DoneBody{Round: given[0]}, nil }, a.roundStands)
}

func (a *app) roundDecline() *cobra.Command {
	var reason string
	cmd := cli.Does(a.App, deliberatic.KindDecline, "decline ROUND", `  deliberd round decline 01JD0000000000000000000000 --reason "no access to the test data" --as cyd`,
		func(given []string) (deliberatic.DeclineBody, error) {
			if strings.TrimSpace(reason) == "" {
				return deliberatic.DeclineBody{}, cli.Usage("say why you cannot answer with --reason")
			}
			return deliberatic.DeclineBody{Round: given[0], Reason: reason}, nil
		}, a.roundStands)
	cmd.Long = `Say that you cannot answer in a round. No phase waits for you any more, and the verdict
shows your reason. What you have submitted still counts, and you may still act while a
phase is open.`
	cmd.Flags().StringVar(&reason, "reason", "", "why you cannot answer, in one line")
	return cmd
}

func (a *app) roundResolve() *cobra.Command {
	return cli.Does(a.App, deliberatic.KindResolve, "resolve ROUND", "  deliberd round resolve 01JD0000000000000000000000 --as cyd",
		func(given []string) (deliberatic.ResolveBody, error) {
			return deliberatic.ResolveBody{Round: given[0]}, nil
		}, a.roundStands)
}

func (a *app) roundConfirm() *cobra.Command {
	var winner string
	var reject bool
	var standing, answers []string
	var life time.Duration
	var call seen
	var cmd *cobra.Command
	cmd = cli.Does(a.App, deliberatic.KindConfirm, "confirm ROUND", `  deliberd round confirm 01JD0000000000000000000000 --as bob
  deliberd round confirm 01JD0000000000000000000000 --reject --as bob
  deliberd round confirm 01JD0000000000000000000000 --answer '"pump A"' --for 10m --as bob`,
		func(given []string) (deliberatic.ConfirmBody, error) {
			body := deliberatic.ConfirmBody{Round: given[0], CallSHA256: call.call, ContentSHA256: call.content}
			if len(standing)+len(answers) == 0 {
				accept := !reject
				body.Answer = call.allowing(accept)
				if body.Winner, body.Accept = winner, &accept; winner != "" {
					return body, nil
				}
				return body, a.nameWinner(cmd, &body)
			}
			if winner != "" || reject {
				return body, cli.Usage("--standing and --answer exclude --winner and --reject")
			}
			body.Standing = &deliberatic.StandingBody{Winners: standing, Expires: machine.Stamp(time.Now().Add(life).UnixMilli())}
			for _, text := range answers {
				answer, err := a.JSONValue("--answer", text, true)
				if err != nil {
					return body, err
				}
				body.Standing.Answers = append(body.Standing.Answers, answer)
			}
			return body, nil
		}, a.roundStands)
	cmd.Long = `Confirm or reject the proposed winner. Without --winner, the confirmation applies to
the winner and outcome that the round currently shows.

During the collecting phase, --standing (position IDs) or --answer confirms in
advance. That confirmation counts as soon as one of them is the clear winner.`
	f := cmd.Flags()
	f.StringVar(&winner, "winner", "", "ID of the position to confirm or reject (default: the proposed winner)")
	f.BoolVar(&reject, "reject", false, "reject the winner instead of confirming it")
	f.StringSliceVar(&standing, "standing", nil, "IDs of positions to confirm in advance")
	f.StringArrayVar(&answers, "answer", nil, "an answer to confirm in advance, as JSON or plain text (repeatable)")
	f.DurationVar(&life, "for", 10*time.Minute, "how long a confirmation given in advance is valid")
	return a.seenFlag(cmd, &call, allowingHelp)
}

// nameWinner fills in the winner that the round proposes, bound to its outcome.
func (a *app) nameWinner(cmd *cobra.Command, body *deliberatic.ConfirmBody) error {
	return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		v, err := client.Query(ctx, c, deliberatic.QueryGet, deliberatic.RoundParams{Round: body.Round})
		if err != nil {
			return err
		}
		if v.State == nil || v.State.Outcome == nil {
			return machine.Refuse("no_winner_yet", "wait until collecting ends, or leave a standing confirmation with --standing or --answer", "the round %s proposes no winner yet", body.Round)
		}
		body.Winner, body.OutcomeHash = v.State.Outcome.Winner, v.State.Outcome.Hash
		return nil
	})
}

func (a *app) roundReview() *cobra.Command {
	var winner, reason string
	var none bool
	var call seen
	cmd := cli.Does(a.App, deliberatic.KindReview, "review ROUND",
		`  deliberd round review 01JD0000000000000000000000 --winner 01JD0000000000000000000001 --reason "checked on site" --as grace`,
		func(given []string) (deliberatic.ReviewBody, error) {
			if none == (winner != "") {
				return deliberatic.ReviewBody{}, cli.Usage("say which position wins with --winner, or that the round ends without a verdict with --none")
			}
			return deliberatic.ReviewBody{Round: given[0], Winner: winner, Reason: reason,
				CallSHA256: call.call, ContentSHA256: call.content, Answer: call.allowing(winner != "")}, nil
		}, a.roundStands)
	cmd.Flags().StringVar(&winner, "winner", "", "ID of the winning position")
	cmd.Flags().BoolVar(&none, "none", false, "end the round without a verdict")
	cmd.Flags().StringVar(&reason, "reason", "", "reason for the decision")
	return a.seenFlag(cmd, &call, allowingHelp)
}

func (a *app) roundOutcome() *cobra.Command {
	var answer, source, reference string
	var vindicated, results []string
	var unstated bool
	cmd := cli.Does(a.App, deliberatic.KindOutcome, "outcome ROUND",
		`  deliberd round outcome 01JD0000000000000000000000 --answer '"pump B"' --as grace
  deliberd round outcome 01JD0000000000000000000000 --result 01JD0000000000000000000001=wrong --source tool --reference https://ci.example/run/7 --as ci`,
		func(given []string) (body deliberatic.OutcomeBody, err error) {
			body.Round, body.Vindicated, body.Source, body.Reference, body.Unstated = given[0], vindicated, deliberatic.Source(source), reference, unstated
			for _, text := range results {
				position, word, _ := strings.Cut(text, "=")
				if word = input.Fold(word, "right", "wrong"); word != "right" && word != "wrong" {
					return body, cli.Usage("--result is %q; write POSITION=right or POSITION=wrong", text)
				}
				body.Results = append(body.Results, deliberatic.Result{Position: strings.TrimSpace(position), Right: word == "right"})
			}
			if answer != "" {
				body.Answer, err = a.JSONValue("--answer", answer, true)
			}
			return body, err
		}, a.roundStands)
	cmd.Long = `Report which answer proved correct, to update ratings and calibration. Each position
and each dissent is settled once, by the first report that covers it.

Reviewers and humans with a grant in the domain may report, and so may the operators
of the opener and of the participants; in a claimed domain, its owners instead. So may
agents that the round names as evaluators or that hold the grant "evaluation.DOMAIN".
The round's participants may not.`
	f := cmd.Flags()
	f.StringVar(&answer, "answer", "", "the correct answer, as JSON or plain text")
	f.BoolVar(&unstated, "unstated", false, "no position gave that answer, so all positions were wrong")
	f.StringSliceVar(&results, "result", nil, "result of one position, instead of --answer: POSITION=right or POSITION=wrong")
	f.StringSliceVar(&vindicated, "vindicated", nil, "IDs of dissenters who proved correct")
	f.StringVar(&source, "source", "", "how the outcome was established: tool, evaluation or adjudication (default adjudication)")
	f.StringVar(&reference, "reference", "", "supporting reference, such as the URL of a report; required for tool and evaluation")
	return cmd
}
