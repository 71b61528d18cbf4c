package panel

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// Lesson is what a reported outcome has changed.
type Lesson struct {
	Round   string   `json:"round"`
	Answer  string   `json:"answer"`  // the first of Answers
	Answers []string `json:"answers"` // the right ones, as the round spells them
	Verdict *string  `json:"verdict"` // null if the round had none
	Moves   []Move   `json:"models"`
	Proof   *Proof   `json:"proof"` // saved again, now with the outcome
}

// Move is a model's standing before and after an outcome.
type Move struct {
	Answer string   `json:"answer,omitempty"` // that it voted for
	Right  bool     `json:"right"`
	Judged bool     `json:"judged"` // by this report
	Before Standing `json:"before"`
	After  Standing `json:"after"`
}

// Outcome is what proved right in a round.
type Outcome struct {
	Answers []string // at least one, each as [named] reads it
	// Unstated allows an answer that no model gave and that is no option. Without it, a typing
	// error would find all models wrong for good.
	Unstated bool
	Exact    bool // the same number or items in another notation are wrong
}

// Report tells the cluster which answers of a round proved right.
func Report(ctx context.Context, at Venue, round string, o Outcome, proofs string) (l Lesson, err error) {
	err = asAsker(ctx, at, func(ctx context.Context, c *Cluster, me *client.Client) error {
		round, err := shortid.Round(ctx, me, round)
		if err != nil {
			return err
		}
		view, err := client.Query(ctx, me, deliberatic.QueryGet, deliberatic.RoundParams{Round: round})
		if err != nil {
			return err
		}
		right, err := o.rightAnswers(view)
		if err != nil {
			return err
		}
		body, results, err := o.judge(view, right)
		if err != nil {
			return err
		}
		l = Lesson{Round: round, Answer: answerText(right[0]), Verdict: decisionOf(view).Answer}
		for _, answer := range right {
			l.Answers = append(l.Answers, answerText(answer))
		}
		for _, id := range view.Round.IDs() {
			var m Move
			if m.Before, err = standingOf(ctx, me, id, view.Round.Domain); err != nil {
				return err
			}
			if p := heldBy(view, id); p != nil {
				m.Answer, m.Judged = answerText(p.Answer), slices.ContainsFunc(results, func(r deliberatic.Result) bool { return r.Position == p.ID })
				m.Right = slices.Contains(l.Answers, m.Answer)
			}
			l.Moves = append(l.Moves, m)
		}
		if _, _, err := client.Do(ctx, me, deliberatic.KindOutcome, body); err != nil {
			return err
		}
		for i, m := range l.Moves {
			if l.Moves[i].After, err = standingOf(ctx, me, m.Before.Agent, view.Round.Domain); err != nil {
				return err
			}
		}
		l.Proof, err = c.saveProof(ctx, me, view, proofs)
		return err
	})
	return l, err
}

// rightAnswers are the outcome's answers as the round has them.
func (o Outcome) rightAnswers(view deliberatic.View) (right []json.RawMessage, _ error) {
	if l := view.State.Learned; l != nil && l.Answer != nil {
		return nil, machine.Refuse(deliberatic.CodeAlreadyLearned, "nothing more is needed; an outcome cannot be changed", "the outcome of round %s has been reported: %.200q", view.Round.ID, answerText(l.Answer))
	}
	known := view.Round.Options
	if known == nil {
		known = answersOf(view.Arguments)
	}
	for _, text := range o.Answers {
		if text = printable(text); text == "" {
			return nil, machine.Refuse(machine.CodeMalformed, "give the answer that proved right", "the answer is empty")
		}
		answer, err := named(view, text, known)
		switch {
		case err != nil:
			return nil, err
		case answer != nil:
		case view.Round.Options != nil:
			return nil, machine.Refuse(deliberatic.CodeUnknownOption, "give one of "+listed(known), "%q is none of the round's options", text)
		case o.Unstated:
			answer = vote{text: text}.position()
		default:
			fix := "write it as a model did, or add --unstated if all were wrong"
			if alike := slices.DeleteFunc(slices.Clone(known), func(answer json.RawMessage) bool { return !mayBeEqual(text, answerText(answer)) }); len(alike) > 0 {
				fix = "write " + listed(alike) + " if that is what you mean, or add --unstated and --exact if all were wrong"
			}
			return nil, machine.Refuse(deliberatic.CodeUnstated, fix, "no model answered %q; the answers were %s", text, listed(known))
		}
		right = append(right, answer)
	}
	return right, nil
}

// judge finds each position right or wrong, except those that were judged before, and those that
// may be a right answer in another notation. It returns the report for the cluster.
func (o Outcome) judge(view deliberatic.View, right []json.RawMessage) (deliberatic.OutcomeBody, []deliberatic.Result, error) {
	var results, earlier []deliberatic.Result
	if l := view.State.Learned; l != nil {
		earlier = l.Results
	}
	for _, p := range positions(view) {
		isRight := slices.ContainsFunc(right, func(answer json.RawMessage) bool { return bytes.Equal(answer, p.Answer) })
		alike := slices.ContainsFunc(right, func(answer json.RawMessage) bool { return mayBeEqual(answerText(answer), answerText(p.Answer)) })
		if i := slices.IndexFunc(earlier, func(r deliberatic.Result) bool { return r.Position == p.ID }); i >= 0 {
			if isRight && !earlier[i].Right {
				return deliberatic.OutcomeBody{}, nil, machine.Refuse(deliberatic.CodeAlreadyLearned, "nothing more is needed; an outcome cannot be changed", "%.60q has been reported as wrong", answerText(p.Answer))
			}
		} else if isRight || !alike || o.Exact || view.Round.Options != nil {
			results = append(results, deliberatic.Result{Position: p.ID, Right: isRight})
		}
	}
	body := deliberatic.OutcomeBody{Round: view.Round.ID}
	wins := slices.DeleteFunc(slices.Clone(results), func(r deliberatic.Result) bool { return !r.Right })
	switch {
	case len(results) == len(positions(view)) && (len(right) == 1 || len(wins) == 0):
		body.Answer, body.Unstated = right[0], len(wins) == 0
	case results == nil:
		return body, nil, machine.Refuse(deliberatic.CodeAlreadyLearned, "name an answer that has not been judged, or add --exact to find it wrong", "this tells nothing new of round %s", body.Round)
	default:
		body.Results = results
	}
	return body, results, nil
}

// Review decides a round that awaits a human: for one of its answers in any spelling, or with
// nil for none.
func Review(ctx context.Context, at Venue, round string, answer *string, reason, proofs string) (d Decision, err error) {
	err = asAsker(ctx, at, func(ctx context.Context, c *Cluster, me *client.Client) error {
		round, err := shortid.Round(ctx, me, round)
		if err != nil {
			return err
		}
		view, err := client.Query(ctx, me, deliberatic.QueryGet, deliberatic.RoundParams{Round: round})
		if err != nil {
			return err
		}
		body := deliberatic.ReviewBody{Round: round, Reason: reason}
		if answer != nil {
			held := positions(view)
			chosen, err := named(view, printable(*answer), answersOf(held))
			if err != nil {
				return err
			}
			i := slices.IndexFunc(held, func(p deliberatic.ArgumentRecord) bool { return bytes.Equal(p.Answer, chosen) })
			if i < 0 {
				return machine.Refuse(deliberatic.CodeMissingArgument, "choose one of "+listed(answersOf(held))+", or use --reject", "no model holds %q", *answer)
			}
			body.Winner = held[i].ID
		}
		if _, _, err := client.Do(ctx, me, deliberatic.KindReview, body); err != nil {
			return err
		}
		if view, err = settled(ctx, c, me, round); err != nil {
			return err
		}
		d = decisionOf(view)
		d.Proof, err = c.saveProof(ctx, me, view, proofs)
		return err
	})
	return d, err
}

// unreported lists an account's latest rounds for whose outcomes the inbox asks. The user of a private cluster never
// sees that inbox. It is only advice, so an error must not cost the verdict.
func unreported(ctx context.Context, me *client.Client, account deliberatic.Credit) (rounds []string) {
	const most = 5
	asks, _, _ := me.Inbox(ctx, 0, "")
	for _, ask := range slices.Backward(asks) {
		if ask.Kind != string(deliberatic.KindOutcome) || len(rounds) == most {
			continue
		}
		view, err := client.Query(ctx, me, deliberatic.QueryGet, deliberatic.RoundParams{Round: ask.Subject})
		if err == nil && view.Round.Credit.Claim == account.Claim && view.Round.Credit.Operator == account.Operator {
			rounds = append(rounds, ask.Subject)
		}
	}
	slices.Reverse(rounds)
	return rounds
}
