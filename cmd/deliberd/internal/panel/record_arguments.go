package panel

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/modelargument"
)

// The models have finished their debate before the round opens. These steps sign what they said as its arguments.

// evidence is a model's opinion, which is the same for all, and its quotations.
func (r *recording) evidence(kind deliberatic.ArgumentKind, quoted []modelargument.Quotation) []deliberatic.Evidence {
	opinion := modelargument.Opinion(r.panel.terms.version)
	switch method := r.panel.rules.Method; {
	case method == deliberatic.Specification:
		opinion = modelargument.WeightedOpinion(kind)
	case !ByVoices(method) && r.round.EmptyWeight == 0: // only a value can give it the weight 1 here
		opinion.Value, opinion.Confidence = new(1.0), new(0.0)
	}
	return append([]deliberatic.Evidence{opinion}, modelargument.Quotations(r.round, quoted)...)
}

func (r *recording) position(ctx context.Context, a *Account, v vote, s Statement, text string) (string, error) {
	stated, _, err := client.Do(ctx, r.as[a.Agent], deliberatic.KindPosition, deliberatic.PositionBody{
		Round: r.round.ID, Answer: v.position(), Text: text, Probability: s.Probability, Facts: s.Facts,
		Evidence: r.evidence(deliberatic.PositionKind, s.Quotations)})
	return stated.Argument, err
}

// unconstitutional reports that the cluster's constitution has refused a position.
func unconstitutional(err error) bool {
	return client.CodeOf(err) == constitution.CodeViolated
}

// abandoned records each answer for which its writer does not vote, as a withdrawn position: a
// first answer that was given up, and a last one whose vote went to another text. An answer has one
// position at a time, so they take turns.
func (r *recording) abandoned(ctx context.Context) error {
	for _, a := range r.accounts {
		if a.Changed {
			first := a.Statements[0]
			text := abridge(first.Reasons, maxQuoted/2) // the transcript has all
			if a.Answer == "" {
				text = a.transcript()
			}
			if err := r.withdrawn(ctx, a, first, text); err != nil {
				return err
			}
		}
		if a.backed != (vote{}) {
			if err := r.withdrawn(ctx, a, a.Last(), keptNote); err != nil {
				return err
			}
		}
	}
	return nil
}

// keptNote is the text of a position that a model withdraws only because it has one vote.
const keptNote = "This remains the model's own answer. It is withdrawn only so that its vote can go to another text."

func (r *recording) withdrawn(ctx context.Context, a *Account, s Statement, text string) error {
	id, err := r.position(ctx, a, vote{text: s.formal()}, s, text)
	if err == nil {
		_, _, err = client.Do(ctx, r.as[a.Agent], deliberatic.KindWithdraw, deliberatic.WithdrawBody{Round: r.round.ID, Argument: id})
	}
	if unconstitutional(err) {
		return nil
	}
	return err
}

// stated records each answer that has votes, as one model's position and the others' support. A model whose
// position the constitution rejects loses its vote, and the next one tries with its own facts.
func (r *recording) stated(ctx context.Context) error {
	return each(slices.Collect(maps.Values(voters(r.accounts))), func(group []*Account) (err error) {
		r.sortAuthors(group)
		for i, a := range group {
			var id string
			if i == 0 || a.mayAuthor() {
				id, err = r.position(ctx, a, a.vote(), a.claim(), a.transcript())
			}
			if err == nil {
				return r.supported(ctx, a.vote(), id, group[i+1:])
			}
			if !unconstitutional(err) {
				return err
			}
			a.Own, a.Answer, a.backed, a.Backs, a.Failure = "", "", vote{}, false, r.panel.failure(err)
		}
		return nil
	})
}

// mayAuthor reports whether the model's facts are about the text that it votes for.
func (a *Account) mayAuthor() bool { return a.wroteSynthesis || a.backed == vote{} }

// sortAuthors orders the voters for one answer. A support has no facts, so those whose facts the constitution
// objects to most come first. Then come those that wrote the wording, by reputation, and by lot among equals.
// A model that only lacks the grant to state a position comes after those that have it, and so supports theirs.
func (r *recording) sortAuthors(group []*Account) {
	rank := map[*Account]int{}
	for _, a := range group {
		report := r.panel.assess(r.result.question, a, a.claim())
		wrote := a.wroteSynthesis || a.vote() == vote{text: a.Own}
		broken := slices.ContainsFunc(report.Violations, r.result.question.namesStatedFact)
		for _, first := range []bool{a.mayAuthor(), broken, len(report.Violations) == 0, report.Needs.HumanReview,
			report.Needs.Supermajority, len(report.Needs.Rules) > 0, wrote} {
			rank[a] *= 2
			if first {
				rank[a]++
			}
		}
	}
	lot := r.round.Rotation()
	slices.SortFunc(group, func(a, b *Account) int {
		x, _ := r.round.Participant(a.Agent)
		y, _ := r.round.Participant(b.Agent)
		return cmp.Or(rank[b]-rank[a], cmp.Compare(y.Rho, x.Rho), slices.Index(lot, a.Agent)-slices.Index(lot, b.Agent))
	})
}

func (r *recording) supported(ctx context.Context, v vote, position string, by []*Account) error {
	r.mu.Lock()
	r.positions[v] = position
	r.mu.Unlock()
	return each(by, func(a *Account) error {
		_, _, err := client.Do(ctx, r.as[a.Agent], deliberatic.KindSupport, deliberatic.ArgueBody{
			Round: r.round.ID, Target: position, Text: a.transcript(), Probability: a.claim().Probability,
			Evidence: r.evidence(deliberatic.SupportKind, a.Quotations)})
		return err
	})
}

// claim has the probability, the facts and the quotations that go with the model's vote.
func (a *Account) claim() (s Statement) {
	if a.wroteSynthesis {
		s = *a.Draft
	} else if a.mayAuthor() {
		s = a.Last()
	}
	s.Quotations = a.Quotations
	return s
}

// Objections are the model's latest challenges to each answer but the one it holds in the end.
func (a *Account) Objections() (out []Challenge) {
	for _, s := range slices.Backward(a.Statements) {
		for _, c := range s.Challenges {
			if c.counted != a.Answer && !slices.ContainsFunc(out, func(later Challenge) bool { return later.counted == c.counted }) {
				out = append(out, c)
			}
		}
	}
	return out
}

// argued records the challenges to answers that are still held.
func (r *recording) argued(ctx context.Context) error {
	return each(answered(r.accounts), func(a *Account) error {
		return each(a.Objections(), func(c Challenge) (err error) {
			if target, held := r.positions[vote{text: c.counted}]; held {
				_, _, err = client.Do(ctx, r.as[a.Agent], deliberatic.KindChallenge, deliberatic.ArgueBody{
					Round: r.round.ID, Target: target, Text: c.Reason, Evidence: r.evidence(deliberatic.ChallengeKind, nil)})
			}
			return err
		})
	})
}
