package decidecmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/sameanswer"
	"github.com/deliberd/deliberd/machine"
)

// roundWindow is the time for each phase of a round opened from the command
// line: language models think longer than the protocol's 30 s.
const roundWindow = 5 * time.Minute

func (a *app) roundCommand() *cobra.Command {
	return cli.Group("round", "Deliberatic: decide by the strength of positions, challenges and evidence",
		`  deliberd round open "Which pump?" --domain hydraulics --participants ada,bob,cyd --as ada
  deliberd round position ROUND --answer '"pump A"' --evidence type=performance,value=0.9,width=0.2 --as ada
  deliberd round explain ROUND --as ada
  deliberd round watch ROUND --as ada`,
		a.roundOpen(), a.roundPosition(), a.roundChallenge(), a.roundSupport(), a.roundRelate(), a.roundWithdraw(), a.roundEvidence(), a.roundDone(), a.roundDecline(),
		a.roundCheck(), a.roundMeasure(),
		a.roundResolve(), a.roundConfirm(), a.roundReview(), a.roundOutcome(), a.roundShow(), a.roundList(), a.roundWatch(), a.roundExplain())
}

// roundStands prints where a round stands after an action.
func (a *app) roundStands(r deliberatic.Answer) {
	weight := ""
	if r.Weight != nil {
		weight = cli.Nano(*r.Weight)
	}
	cli.Facts(a.Out, "round", r.Round, "argument", r.Argument, "weight", weight, "note", a.Typed(r.Note), "phase", string(r.Phase), "status", r.Status, "deadline", cli.Stamp(r.Deadline))
	if r.Verdict != nil {
		a.printVerdict(r.Verdict)
	}
}

// openFlags are the flags of round open that are not plain members of the body.
type openFlags struct {
	task, onRejected, rule                     string
	options, documents                         []string
	window, collect, confirm, evidence, review time.Duration
	tau, gammaPlus, gammaMinus, emptyWeight    string
	minimum                                    int
	reviewBelow                                string
}

func (a *app) roundOpen() *cobra.Command {
	var body deliberatic.OpenBody
	var f openFlags
	var cmd *cobra.Command
	cmd = cli.Does(a.App, deliberatic.KindOpen, "open TITLE",
		`  deliberd round open "Which pump?" --domain hydraulics --as ada
  deliberd round open "Is it safe?" --participants ada,bob,cyd --method merit --document change.diff --as kim
  deliberd round open "Ship it?" --participants ada,bob,cyd --option '"yes"' --option '"no"' --window 30s --as ada`,
		func(given []string) (deliberatic.OpenBody, error) {
			body.Title = given[0]
			if err := f.fill(a, &body); err != nil {
				return body, err
			}
			err := a.nameDocuments(cmd, &body, f.documents)
			return body, err
		}, a.roundStands)
	cmd.Long = `Open a round. Its participants are those named by --participants, or else all grant
holders in --domain, and they are fixed when the round opens.

Each phase has a time limit, 5 minutes by default, and ends early once all
participants have acted. For rounds opened through JSON-RPC or the Go SDK, the
default is 30 seconds.

A constitution's quorum block sets the defaults of --rule, --minimum and --tau, and
the shortest time limits. The flags can then only tighten it.`
	fl := cmd.Flags()
	fl.StringVar(&body.Question, "question", "", "full text of the question, or @FILE")
	fl.StringVar(&body.Domain, "domain", "", "domain of the round, such as risk.credit")
	fl.StringVar(&body.Workspace, "workspace", "", "PULSE workspace that the round's events name (default: default)")
	fl.StringSliceVar(&body.Participants, "participants", nil, "IDs of the participants (default: all grant holders in the domain)")
	fl.StringSliceVar(&body.Reviewers, "reviewers", nil, "humans who review the round if the winner is rejected (--on-rejected human), or if --review-below, --review-overruled or the constitution requires it")
	fl.StringSliceVar(&body.Evaluators, "evaluators", nil, "agents that may report the outcome, in addition to humans; with merit, each is asked to measure")
	fl.StringArrayVar(&f.documents, "document", nil, "with merit: a file that participants may quote; only its name and hash are sent (repeatable)")
	fl.StringVar(&body.Checker, "checker", "", "who looks for the quotations in the documents, and takes no part (default: you)")
	fl.StringVar(&f.task, "task", "", "task metadata that the constitution's rules can refer to: a JSON object or @FILE")
	fl.StringArrayVar(&f.options, "option", nil, "an allowed answer, as JSON or plain text (repeatable; default: any answer)")
	fl.StringVar(&f.rule, "rule", "", "share of participants that must confirm the winner: majority or supermajority (default majority)")
	fl.StringVar(&f.onRejected, "on-rejected", "", "what happens if the winner is rejected: no_verdict, or human for a review (default no_verdict)")
	fl.IntVar(&f.minimum, "minimum", 0, "minimum number of participants (default 3)")
	fl.StringVar(&f.tau, "tau", "", "threshold τ, 0 to 10: the round takes the fast path if the best position leads by more than this (default 0.15)")
	fl.StringVar(&f.gammaPlus, "gamma-plus", "", "factor by which a supporter's strength raises its target, between 0 and 1 (default 0.6)")
	fl.StringVar(&f.gammaMinus, "gamma-minus", "", "factor by which an attacker's strength lowers its target, between 0 and 1 (default 0.8)")
	fl.StringVar(&f.emptyWeight, "empty-weight", "", "weight of an argument without evidence, 0 to 1 (default 0)")
	fl.StringVar(&body.Method, "method", "", "merit (recommended) weighs track records and checked evidence; "+
		"specification follows the paper exactly; also track-record, fixed-point, quadratic-energy, rectified or "+
		"literal-jacobi (default: the constitution's, or fixed-point)")
	fl.StringVar((*string)(&body.Influence), "influence", "", "per-author: an author's arguments share one weight; per-argument: each has its own; one-vote: together they count at most one vote, for rounds in which a participant may be dishonest (default per-author)")
	fl.IntVar(&body.MinTurnout, "min-turnout", 0, "fewest participants that must submit an argument (default: no minimum)")
	fl.IntVar(&body.MinConfirmations, "min-confirmations", 0, "fewest participants that must confirm the winner, also on the conflict path (default: no minimum)")
	fl.StringVar(&f.reviewBelow, "review-below", "", "with merit or track-record: a human reviews a verdict whose probability is below this, such as 0.8 or 80%")
	fl.BoolVar(&body.ReviewOverruled, "review-overruled", false, "with merit or track-record: a human reviews a verdict that overrules the head count")
	fl.StringVar(&body.WeightMethod, "weight-method", "", "method that computes a weight from evidence: literal or discounted-gm (default literal)")
	fl.DurationVar(&f.window, "window", roundWindow, "time limit for each phase except human review")
	fl.DurationVar(&f.collect, "collect", 0, "time limit for positions and challenges (default: --window)")
	fl.DurationVar(&f.confirm, "confirm", 0, "time limit for confirmations (default: --window)")
	fl.DurationVar(&f.evidence, "evidence-window", 0, "time limit for further evidence on the conflict path (default: --window)")
	fl.DurationVar(&f.review, "review", 0, "time limit for human review (default 24h)")
	return cmd
}

// nameDocuments fills in the documents and their checker.
func (a *app) nameDocuments(cmd *cobra.Command, body *deliberatic.OpenBody, paths []string) error {
	files, err := a.readDocuments(paths)
	for _, file := range files {
		body.Documents = append(body.Documents, file.Document)
	}
	if files == nil || body.Checker != "" {
		return err
	}
	return a.Call(cmd, func(_ context.Context, c *client.Client) error {
		body.Checker = c.Me().ID
		if slices.Contains(body.Participants, body.Checker) {
			return cli.Usage("%s takes part, and so cannot check the quotations: name somebody else with --checker", body.Checker)
		}
		return nil
	})
}

func (f openFlags) fill(a *app, body *deliberatic.OpenBody) error {
	var err error
	if body.Question, err = a.TextValue("--question", body.Question); err != nil {
		return err
	}
	if f.task != "" {
		if body.Task, err = a.JSONValue("--task", f.task, false); err != nil {
			return err
		}
	}
	for _, text := range f.options {
		option, err := a.JSONValue("--option", text, true)
		if err != nil {
			return err
		}
		body.Options = append(body.Options, option)
	}
	body.Rule, body.OnRejected = deliberatic.Rule(f.rule), f.onRejected
	if f.minimum != 0 {
		body.Minimum = &f.minimum
	}
	for _, n := range []struct {
		flag, text string
		most       float64
		to         **float64
	}{{"--tau", f.tau, 10, &body.Tau}, {"--gamma-plus", f.gammaPlus, 1, &body.GammaPlus}, {"--gamma-minus", f.gammaMinus, 1, &body.GammaMinus}, {"--empty-weight", f.emptyWeight, 1, &body.EmptyWeight}} {
		if n.text == "" {
			continue
		}
		x, err := cli.NumberFlag(n.flag, n.text, n.most)
		if err != nil {
			return err
		}
		*n.to = &x
	}
	body.Windows = f.windows()
	if f.reviewBelow != "" {
		body.ReviewBelow, err = cli.ShareFlag("--review-below", f.reviewBelow)
	}
	return err
}

func (f openFlags) windows() deliberatic.Windows {
	ms := func(own, fallback time.Duration) int64 {
		d := cmp.Or(own, fallback)
		if d > 0 && d < time.Millisecond {
			return 1 // 0 would be the protocol's default
		}
		return d.Milliseconds()
	}
	return deliberatic.Windows{Collect: ms(f.collect, f.window), Confirm: ms(f.confirm, f.window), Evidence: ms(f.evidence, f.window), Review: ms(f.review, 0)}
}

func (a *app) roundPosition() *cobra.Command {
	var answer, text, facts, probability string
	var ev evidenceFlags
	var final, exact bool
	cmd := cli.Does(a.App, deliberatic.KindPosition, "position ROUND",
		`  deliberd round position 01JD0000000000000000000000 --answer '"pump A"' --text @why.md \
    --evidence type=performance,value=0.9,width=0.2 --probability 0.8 --as ada`,
		func(given []string) (body deliberatic.PositionBody, err error) {
			if answer == "" {
				return body, cli.Usage("a position needs --answer")
			}
			body.Round, body.Final = given[0], final
			if body.Answer, err = a.JSONValue("--answer", answer, true); err != nil {
				return body, err
			}
			if body.Text, err = a.TextValue("--text", text); err != nil {
				return body, err
			}
			if facts != "" {
				if body.Facts, err = a.JSONValue("--facts", facts, false); err != nil {
					return body, err
				}
			}
			if body.Probability, err = probabilityFlag(probability); err != nil {
				return body, err
			}
			body.Evidence, err = ev.items(false)
			return body, err
		}, a.roundStands,
		func(ctx context.Context, c *client.Client, body deliberatic.PositionBody) error {
			if exact {
				return nil
			}
			return sameanswer.Check(ctx, c, body, "add --exact")
		})
	f := cmd.Flags()
	f.BoolVar(&exact, "exact", false, "submit the answer even if another position differs from it only in spelling")
	f.StringVar(&answer, "answer", "", "your answer: JSON, plain text or @FILE (required)")
	f.StringVar(&text, "text", "", "your reasons: text or @FILE, at most 64 KiB")
	f.StringVar(&facts, "facts", "", "facts that the constitution's rules refer to: a JSON object or @FILE")
	f.StringVar(&probability, "probability", "", "your probability that the answer is correct, 0 to 1; scored later for calibration")
	f.BoolVar(&final, "final", false, "also declare that you have nothing more to add in this phase")
	ev.register(f)
	return cmd
}

// probabilityFlag is nil when the flag is not given.
func probabilityFlag(text string) (*float64, error) {
	if text == "" {
		return nil, nil
	}
	p, err := cli.ShareFlag("--probability", text)
	return &p, err
}

func (a *app) roundChallenge() *cobra.Command {
	return a.roundArgue(deliberatic.KindChallenge, "challenge")
}

func (a *app) roundSupport() *cobra.Command {
	return a.roundArgue(deliberatic.KindSupport, "support")
}

func (a *app) roundArgue(kind machine.ActionOf[deliberatic.ArgueBody, deliberatic.Answer], verb string) *cobra.Command {
	var text, probability string
	var ev evidenceFlags
	var final bool
	cmd := cli.Does(a.App, kind, verb+" ROUND TARGET",
		fmt.Sprintf("  deliberd round %s 01JD0000000000000000000000 01JD0000000000000000000001 --text \"because …\" \\\n"+
			"    --evidence type=historical,value=0.8,width=0.1 --as bob", verb),
		func(given []string) (body deliberatic.ArgueBody, err error) {
			body.Round, body.Target, body.Final = given[0], given[1], final
			if body.Text, err = a.TextValue("--text", text); err != nil {
				return body, err
			}
			if body.Probability, err = probabilityFlag(probability); err != nil {
				return body, err
			}
			body.Evidence, err = ev.items(false)
			return body, err
		}, a.roundStands)
	if kind == deliberatic.KindSupport {
		cmd.Flags().StringVar(&probability, "probability", "", "your probability that the supported position is correct, 0 to 1; scored later for calibration")
	}
	cmd.Flags().StringVar(&text, "text", "", "your reasons: text or @FILE, at most 64 KiB")
	cmd.Flags().BoolVar(&final, "final", false, "also declare that you have nothing more to add in this phase")
	ev.register(cmd.Flags())
	return cmd
}

func (a *app) roundRelate() *cobra.Command {
	var final bool
	cmd := cli.Does(a.App, deliberatic.KindRelate, "relate ROUND FROM attack|support TO",
		"  deliberd round relate 01JD0000000000000000000000 01JD0000000000000000000001 attack 01JD0000000000000000000002 --as ada",
		func(given []string) (deliberatic.RelateBody, error) {
			return deliberatic.RelateBody{Round: given[0], From: given[1], Relation: deliberatic.Relation(given[2]), To: given[3], Final: final}, nil
		}, a.roundStands)
	cmd.Flags().BoolVar(&final, "final", false, "also declare that you have nothing more to add in this phase")
	return cmd
}

func (a *app) roundWithdraw() *cobra.Command {
	var final bool
	cmd := cli.Does(a.App, deliberatic.KindWithdraw, "withdraw ROUND ARGUMENT",
		"  deliberd round withdraw 01JD0000000000000000000000 01JD0000000000000000000001 --as ada",
		func(given []string) (deliberatic.WithdrawBody, error) {
			return deliberatic.WithdrawBody{Round: given[0], Argument: given[1], Final: final}, nil
		}, a.roundStands)
	cmd.Long = `Withdraw one of your arguments during the collecting phase. It remains in the record,
marked as withdrawn, and no longer counts. You cannot withdraw an argument that
another participant supports.

After you withdraw a position, you may submit another. Anyone may submit the
withdrawn answer again, and its earlier challenges then apply to the new position.`
	cmd.Flags().BoolVar(&final, "final", false, "also declare that you have nothing more to add in this phase")
	return cmd
}

func (a *app) roundEvidence() *cobra.Command {
	var ev evidenceFlags
	var final bool
	cmd := cli.Does(a.App, deliberatic.KindEvidence, "evidence ROUND ARGUMENT",
		`  deliberd round evidence 01JD0000000000000000000000 01JD0000000000000000000001 \
    --type performance --value 0.9 --width 0.2 --samples 400 --as ada`,
		func(given []string) (deliberatic.EvidenceBody, error) {
			items, err := ev.items(true)
			return deliberatic.EvidenceBody{Round: given[0], Argument: given[1], Evidence: items, Final: final}, err
		}, a.roundStands)
	cmd.Flags().BoolVar(&final, "final", false, "also declare that you have nothing more to add in this phase")
	ev.register(cmd.Flags())
	return cmd
}
