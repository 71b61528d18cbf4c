package panel

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/llm"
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
		count.Unreported = unreported(ctx, r.asker, r.round.Credit)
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
