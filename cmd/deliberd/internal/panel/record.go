package panel

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/modelargument"
	"github.com/deliberd/deliberd/internal/service/quotation"
	"github.com/deliberd/deliberd/machine"
)

// openBody describes the round. Everything is said while it collects, so the later phases get
// no time. Confirmations are signed only after all arguments, and one is required: a
// recording that is cut short ends without a verdict, and so does a tie.
func (p *Panel) openBody(q Question, accounts []*Account, c choice) deliberatic.OpenBody {
	doubts := p.rules.possibleDoubts(accounts)
	b := deliberatic.OpenBody{
		Title: cut(llm.Excerpt(q.Text), 250), Question: q.Text, Domain: p.rules.Domain, Participants: p.agents(), Minimum: new(1),
		Method: p.rules.Method, Influence: p.rules.Influence, ReviewBelow: p.rules.ReviewBelow, ReviewOverruled: p.rules.ReviewOverruled,
		MinTurnout: p.rules.quorum(len(p.members)), MinConfirmations: 1, Task: taskOf(q, accounts, c, doubts),
		Windows: deliberatic.Windows{Collect: (5 * time.Minute).Milliseconds(), Confirm: 1, Evidence: 1},
	}
	for _, option := range q.Options {
		b.Options = append(b.Options, canon.MustMarshal(option))
	}
	if doubts != nil {
		b.OnRejected = deliberatic.EndHuman
	}
	if p.rules.Measure != "" {
		b.Evaluators = []string{p.terms.evaluator()}
	}
	if b.Method == deliberatic.Merit {
		for _, d := range q.files {
			b.Documents, b.Checker = append(b.Documents, d.Document), p.terms.asker
		}
	}
	// Where the opener may say so, all opinions weigh 1 without claiming any evidence.
	weighted := b
	weighted.EmptyWeight = new(1.0)
	if _, err := weighted.Under(p.terms.version, p.terms.law); err == nil && !ByVoices(b.Method) {
		return weighted
	}
	return b
}

// recording signs for each model what it said, in one round.
type recording struct {
	panel    *Panel
	accounts []*Account
	result   *Result

	asker  *client.Client
	as     map[string]*client.Client // by agent
	round  *deliberatic.Round
	doubts []string // see [Rules.possibleDoubts]

	mu        sync.Mutex
	positions map[vote]string // their IDs
}

func (r *recording) run(ctx context.Context, c *Cluster, body deliberatic.OpenBody, proofs string) error {
	if err := r.open(ctx, c, body); err != nil {
		return err
	}
	steps := []func(context.Context) error{
		r.abandoned, r.stated, r.argued, r.checked, r.measured, r.confirmed, r.finished, r.hurried,
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	view, err := settled(ctx, c, r.asker, r.round.ID)
	if err != nil {
		return err
	}
	r.result.decided(view)
	if count := r.result.HeadCount; count != nil && count.Credit == deliberatic.CreditLacking {
		count.Unreported = unreported(ctx, r.asker)
	}
	r.result.Proof, err = c.saveProof(ctx, r.asker, view, proofs)
	return err
}

func (r *recording) open(ctx context.Context, c *Cluster, body deliberatic.OpenBody) (err error) {
	if r.asker, err = c.Dial(c.Asker); err != nil {
		return err
	}
	if r.as, err = c.enroll(ctx, r.asker, r.panel.agents(), body.Evaluators, body.Domain); err != nil {
		return err
	}
	opened, _, err := client.Do(ctx, r.asker, deliberatic.KindOpen, body)
	if err != nil {
		return err
	}
	r.result.Round, r.positions, r.doubts = opened.Round, map[vote]string{}, r.panel.rules.possibleDoubts(r.accounts)
	view, err := r.view(ctx)
	r.round = view.Round
	return err
}

// each runs do for all items at once, so that their actions share log entries.
func each[T any](items []T, do func(T) error) error {
	var all errgroup.Group
	for _, item := range items {
		all.Go(func() error { return do(item) })
	}
	return all.Wait()
}

// evidence is a model's opinion, which is the same for all, and its quotations.
func (r *recording) evidence(kind deliberatic.ArgumentKind, quoted []modelargument.Quotation) []deliberatic.Evidence {
	opinion := modelargument.Opinion(r.panel.terms.version)
	if method := r.panel.rules.Method; method == deliberatic.Specification || !ByVoices(method) && r.round.EmptyWeight == 0 {
		opinion = modelargument.WeightedOpinion(kind)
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
		slices.SortFunc(group, r.authorOrder)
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

// authorOrder orders the voters for one answer. A support has no facts, so those whose facts the constitution
// objects to most come first. Then come those that wrote the wording, by reputation, and by lot among equals.
func (r *recording) authorOrder(a, b *Account) int {
	rank := func(a *Account) (rank int) {
		report := r.panel.assess(r.result.question, a.claim())
		wrote := a.wroteSynthesis || a.vote() == vote{text: a.Own}
		for _, first := range []bool{a.mayAuthor(), len(report.Violations) > 0, report.Needs.HumanReview,
			report.Needs.Supermajority, len(report.Needs.Rules) > 0, wrote} {
			rank *= 2
			if first {
				rank++
			}
		}
		return rank
	}
	x, _ := r.round.Participant(a.Agent)
	y, _ := r.round.Participant(b.Agent)
	lot := r.round.Rotation()
	return cmp.Or(rank(b)-rank(a), cmp.Compare(y.Rho, x.Rho), slices.Index(lot, a.Agent)-slices.Index(lot, b.Agent))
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

// checked has the asker sign whether each quotation is in its document.
func (r *recording) checked(ctx context.Context) error {
	if r.round.Checker == "" {
		return nil
	}
	view, err := r.view(ctx)
	body := deliberatic.CheckBody{Round: r.round.ID}
	for _, a := range view.Arguments {
		for _, q := range r.round.Quotations(&a.Argument) {
			finding, _ := quotation.Check(q, r.result.question.files) // the round has no other documents
			body.Findings = append(body.Findings, finding)
		}
	}
	if body.Findings != nil {
		_, _, err = client.Do(ctx, r.asker, deliberatic.KindCheck, body)
	}
	return err
}

func (r *recording) view(ctx context.Context) (deliberatic.View, error) {
	return client.Query(ctx, r.asker, deliberatic.QueryGet, deliberatic.RoundParams{Round: r.result.Round})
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

// confirmed has each model confirm its own answer in advance, or the synthesis that it accepted. To
// prefer an answer in a ranking is not to confirm it. Nobody confirms in a tie, because the round would
// draw lots, or if a human is to decide.
func (r *recording) confirmed(ctx context.Context) error {
	standing, err := client.Query(ctx, r.asker, deliberatic.QueryExplain, deliberatic.RoundParams{Round: r.round.ID})
	if err != nil {
		return err
	}
	r.result.countHeads(standing.HeadCount, standing.Ranking, r.round.Credit)
	r.result.rank(standing.Ranking)
	if len(r.result.Ranking) > 0 {
		r.result.first = firstForecast(r.round, r.accounts, r.result.Ranking[0].Answer)
		r.result.doubt = r.panel.rules.doubt(r.doubts, r.result.first)
	}
	if r.result.Tied != nil || r.result.doubt != "" {
		return nil
	}
	expires := r.round.OpenedAt + machine.Stamp(time.Hour.Milliseconds())
	return each(where(answered(r.accounts), func(a *Account) bool { return !a.Backs }), func(a *Account) error {
		own := &deliberatic.StandingBody{Answers: []json.RawMessage{a.vote().position()}, Expires: expires}
		_, _, err := client.Do(ctx, r.as[a.Agent], deliberatic.KindConfirm, deliberatic.ConfirmBody{Round: r.round.ID, Standing: own})
		return err
	})
}

// finished ends the collecting phase: a model that failed declines, and any other is done.
func (r *recording) finished(ctx context.Context) error {
	return each(r.accounts, func(a *Account) (err error) {
		if a.Failure != nil {
			_, _, err = client.Do(ctx, r.as[a.Agent], deliberatic.KindDecline, deliberatic.DeclineBody{Round: r.round.ID, Reason: a.declineReason()})
		} else {
			_, _, err = client.Do(ctx, r.as[a.Agent], deliberatic.KindDone, deliberatic.DoneBody{Round: r.round.ID})
		}
		return err
	})
}

// hurried ends the later phases where a quorum block gives them time. The models that do not confirm the
// leading answer decline, and the others are done with the evidence.
func (r *recording) hurried(ctx context.Context) error {
	if r.round.Quorum == nil {
		return nil
	}
	view, err := r.view(ctx)
	if err != nil || view.State.Outcome == nil || view.State.Phase.Ended() {
		return err
	}
	withheld := r.result.Tied != nil || r.result.doubt != ""
	confirms := func(a *Account) bool {
		return !withheld && !a.Backs && r.positions[a.vote()] == view.State.Outcome.Winner
	}
	// The round refuses these once it has moved on, and without them it ends with its windows.
	_ = each(where(r.accounts, func(a *Account) bool { return a.Failure == nil && !confirms(a) }), func(a *Account) error {
		body := deliberatic.DeclineBody{Round: r.round.ID, Reason: "it does not confirm the leading answer"}
		_, _, err := client.Do(ctx, r.as[a.Agent], deliberatic.KindDecline, body)
		return err
	})
	_ = each(where(r.accounts, confirms), func(a *Account) error {
		_, _, err := client.Do(ctx, r.as[a.Agent], deliberatic.KindDone, deliberatic.DoneBody{Round: r.round.ID})
		return err
	})
	return nil
}

// settled waits until a round has ended or needs a human.
func settled(ctx context.Context, c *Cluster, me *client.Client, round string) (view deliberatic.View, err error) {
	err = poll(ctx, c.Patience, func(ctx context.Context) (bool, error) {
		view, err = client.Query(ctx, me, deliberatic.QueryGet, deliberatic.RoundParams{Round: round})
		return err == nil && (view.State.Phase.Ended() || view.State.Phase == deliberatic.PhaseReview), err
	})
	if err != nil {
		err = fmt.Errorf("round %s has not ended: %w", round, err)
	}
	return view, err
}
