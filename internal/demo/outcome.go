package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
)

// reportOutcome has the operator report the right answer of the last round, and tells what the
// cluster makes of that: which dissents are vindicated, and how the ratings change.
func (s *stage) reportOutcome(ctx context.Context, answer string) error {
	round := &s.report.Rounds[len(s.report.Rounds)-1]
	atVerdict, err := s.reputations(ctx)
	if err != nil {
		return err
	}
	operator, err := client.New(s.urls, client.As(s.cluster.Operator()), client.WithPatience(time.Minute))
	if err != nil {
		return err
	}
	if _, err := operator.Do(ctx, string(deliberatic.KindOutcome), object{"round": round.RoundID, "answer": answer}); err != nil {
		return fmt.Errorf("report the outcome: %w", err)
	}
	var view deliberatic.View
	agree, err := s.everywhere(ctx, operator.Me(), "deliberatic.get", object{"round": round.RoundID}, &view)
	if err != nil {
		return err
	}
	learned := view.State.Learned
	if learned == nil {
		return fmt.Errorf("round %s has no outcome", round.RoundID)
	}
	now, err := s.reputations(ctx)
	if err != nil {
		return err
	}
	o := &OutcomeReport{Answer: learned.Answer, ReportedBy: learned.By, Vindicated: learned.Vindicated, NodesAgree: agree}
	for _, p := range view.Round.Participants {
		if held := heldAnswer(view, p.ID); held != nil {
			o.Ratings = append(o.Ratings, RatingReport{
				Agent: p.ID, Held: held, Before: float64(p.DomainMicro) / 1e6, AtVerdict: atVerdict[p.ID].Rating,
				After: now[p.ID].Rating, RhoBefore: p.Rho, RhoAfter: now[p.ID].Rho,
			})
		}
	}
	round.Outcome = o
	s.tellOutcome(round)
	return nil
}

// reputations reads the participants' standing in the demo's domain.
func (s *stage) reputations(ctx context.Context) (map[string]deliberatic.Reputation, error) {
	all := map[string]deliberatic.Reputation{}
	for _, agent := range participants {
		params := deliberatic.ReputationParams{Agent: agent, Domain: domain}
		r, err := client.Query(ctx, s.clients["eve"], deliberatic.QueryReputation, params)
		if err != nil {
			return nil, fmt.Errorf("read the reputation of %s: %w", agent, err)
		}
		all[agent] = r
	}
	return all, nil
}

// heldAnswer is the answer that an agent has stated or supported, or nil. No agent of the demo backs two.
func heldAnswer(view deliberatic.View, agent string) json.RawMessage {
	for _, a := range view.Arguments {
		switch {
		case a.Author != agent:
		case a.Kind == deliberatic.PositionKind:
			return a.Answer
		case a.Kind == deliberatic.SupportKind:
			return answerOf(view, a.Target)
		}
	}
	return nil
}

func (s *stage) tellOutcome(round *RoundReport) {
	o := round.Outcome
	s.say("\nLater, the outcome is known, and reputations follow it")
	s.say("  %s reports that %s was right; the verdict was %s", o.ReportedBy, o.Answer, round.Answer)
	for _, r := range o.Ratings {
		if slices.Contains(o.Vindicated, r.Agent) {
			s.say("  %s dissented with %s: that dissent is vindicated", r.Agent, r.Held)
		}
	}
	s.say("    agent  held     Elo before  at the verdict     now  ρ before    now")
	for _, r := range o.Ratings {
		s.say("    %-5s  %-7s  %10.1f  %14.1f  %6.1f  %8.3f  %5.3f",
			r.Agent, r.Held, r.Before, r.AtVerdict, r.After, r.RhoBefore, r.RhoAfter)
	}
	s.say("  the next round uses the new ρ: it follows the rating, and is lowered for confident wrong answers")
	s.say("  all nodes agree: %v", o.NodesAgree)
}
