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
	for _, step := range []func(context.Context) error{r.abandoned, r.stated, r.argued, r.confirmed, r.finished} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	view, err := settled(ctx, c, r.asker, r.round.ID)
	if err != nil {
		return err
	}
	r.result.decided(view)
	r.result.Proof, err = c.saveProof(ctx, r.asker, view, proofs)
	return err
}

func (r *recording) open(ctx context.Context, c *Cluster, body deliberatic.OpenBody) (err error) {
	if r.asker, err = c.Dial(c.Asker); err != nil {
		return err
	}
	if r.as, err = c.enroll(ctx, r.asker, r.panel.members, body.Domain); err != nil {
		return err
	}
	opened, _, err := client.Do(ctx, r.asker, deliberatic.KindOpen, body)
	if err != nil {
		return err
	}
	r.result.Round, r.positions, r.doubts = opened.Round, map[vote]string{}, r.panel.rules.possibleDoubts(r.accounts)
	view, err := client.Query(ctx, r.asker, deliberatic.QueryGet, deliberatic.RoundParams{Round: opened.Round})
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

// evidence is the same for every argument: what a model claims about itself gives it no weight.
func evidence() []deliberatic.Evidence {
	return []deliberatic.Evidence{{Type: "external", Value: new(1.0), Confidence: new(0.0)}}
}

func (r *recording) position(ctx context.Context, a *Account, v vote, probability *float64, text string) (string, error) {
	stated, _, err := client.Do(ctx, r.as[a.Agent], deliberatic.KindPosition, deliberatic.PositionBody{
		Round: r.round.ID, Answer: v.position(), Text: text, Probability: probability, Evidence: evidence()})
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
	id, err := r.position(ctx, a, vote{text: s.formal()}, s.Probability, text)
	if err == nil {
		_, _, err = client.Do(ctx, r.as[a.Agent], deliberatic.KindWithdraw, deliberatic.WithdrawBody{Round: r.round.ID, Argument: id})
	}
	if unconstitutional(err) {
		return nil
	}
	return err
}

// stated records each answer that has votes. Of the models that wrote it, the one with the highest
// reputation takes the position, by lot among equals. Its other voters support it.
func (r *recording) stated(ctx context.Context) error {
	lot := r.round.Rotation()
	rho := func(a *Account) float64 {
		if wrote := a.wroteSynthesis || a.vote() == (vote{text: a.Own}); !wrote {
			return -1
		}
		p, _ := r.round.Participant(a.Agent)
		return p.Rho
	}
	return each(slices.Collect(maps.Values(voters(r.accounts))), func(group []*Account) error {
		slices.SortFunc(group, func(a, b *Account) int {
			return cmp.Or(cmp.Compare(rho(b), rho(a)), slices.Index(lot, a.Agent)-slices.Index(lot, b.Agent))
		})
		author := group[0]
		id, err := r.position(ctx, author, author.vote(), author.claim(), author.transcript())
		if unconstitutional(err) {
			for _, a := range group {
				a.Own, a.Answer, a.backed, a.Backs, a.Failure = "", "", vote{}, false, r.panel.failure(err)
			}
			return nil
		}
		if err != nil {
			return err
		}
		r.mu.Lock()
		r.positions[author.vote()] = id
		r.mu.Unlock()
		return each(group[1:], func(a *Account) error {
			_, _, err := client.Do(ctx, r.as[a.Agent], deliberatic.KindSupport, deliberatic.ArgueBody{Round: r.round.ID,
				Target: id, Text: a.transcript(), Probability: a.claim(), Evidence: evidence()})
			return err
		})
	})
}

// claim is the probability that the model gave to the answer that it votes for, if it gave one.
func (a *Account) claim() *float64 {
	if a.backed != (vote{}) {
		return nil
	}
	return a.Last().Probability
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
				_, _, err = client.Do(ctx, r.as[a.Agent], deliberatic.KindChallenge, deliberatic.ArgueBody{Round: r.round.ID, Target: target, Text: c.Reason, Evidence: evidence()})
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
	if r.result.rank(standing.Ranking); len(r.result.Ranking) > 0 {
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
