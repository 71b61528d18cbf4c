package panel

import (
	"context"
	"math"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/reputation"
)

// A panel need not wait for its slowest model once the others have agreed and cannot be outvoted.

// foresee keeps the round with the models' weights, if nothing but the votes can decide it.
func (p *Panel) foresee(ctx context.Context, me *client.Client, q Question, round *deliberatic.Round) error {
	r := p.rules
	if !r.StopEarly && r.Debate > 0 {
		return nil
	}
	if !ByVoices(r.Method) || r.reviews() || r.Measure != "" || p.terms.law != nil || q.Task != nil {
		if r.StopEarly {
			p.tell("--stop-early has no effect: under these rules any model's answer may change the result")
		}
		return nil
	}
	for _, id := range p.agents() {
		s, err := standingOf(ctx, me, id, r.Domain)
		if err != nil {
			return err
		}
		voice := int64(math.Round(s.Weight * reputation.Micro))
		round.Participants = append(round.Participants, deliberatic.Participant{ID: id, VoiceMicro: voice})
	}
	round.Credit.Available, p.foreseen = true, round
	return nil
}

// unbeatable reports whether these agents win even if all others agree on another answer, and quote for it.
func (p *Panel) unbeatable(agreed []string) bool {
	if p.foreseen == nil || len(agreed) < p.rules.quorum(len(p.members)) {
		return false
	}
	var args []*deliberatic.Argument
	positions := map[bool]string{}
	for _, id := range p.agents() {
		agrees := slices.Contains(agreed, id)
		a := &deliberatic.Argument{ID: id, Author: id, Kind: deliberatic.SupportKind, Target: positions[agrees]}
		if a.Target == "" {
			a.Kind, a.AnswerHash, positions[agrees] = deliberatic.PositionKind, id, id
		}
		if !agrees && p.foreseen.Documents != nil {
			a.Findings = []deliberatic.SignedFinding{{Finding: deliberatic.Finding{Argument: id, Found: true}}}
		}
		args = append(args, a)
	}
	graded, _, err := deliberatic.Grade(p.foreseen, args)
	return err == nil && graded.Winner == positions[true]
}

// firstAnswers collects the independent answers. It reports whether [Rules.StopEarly] ends the debate with them.
func (p *Panel) firstAnswers(ctx context.Context, r reader, accounts []*Account) (stopped bool) {
	awaited, stop := context.WithCancel(ctx)
	defer stop()
	var mu sync.Mutex
	agreed, waiting, settled := map[string][]string{}, len(accounts), false
	p.hear(ctx, accounts, func(a *Account) string {
		news := p.state(awaited, a, r, opening(r.seenBy(a)))
		mu.Lock()
		defer mu.Unlock()
		waiting--
		if settled || !a.holds() || !a.followed || unsure(a.Last().Answer) || slices.ContainsFunc(a.Last().Quotations, isFalse) {
			return news
		}
		key := r.key(a.Last().formal())
		agreed[key] = append(agreed[key], a.Agent)
		settled = p.unbeatable(agreed[key])
		if settled && p.rules.StopEarly {
			stop()
		} else if settled && waiting > 0 {
			news += "; the rest cannot outvote that, and --stop-early would not wait for them"
		}
		return news
	})
	return settled && p.rules.StopEarly
}
