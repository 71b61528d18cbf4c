package panel

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// Panel is a set of models that decide together.
type Panel struct {
	members  []*Member
	rules    Rules
	terms    terms              // of the venue in which it sits for one question
	foreseen *deliberatic.Round // see [Panel.foresee]

	mu       sync.Mutex
	progress io.Writer
}

// New seats a panel without contacting anything. It writes its progress as lines of text.
func New(c Config, getenv func(string) string, progress io.Writer) (*Panel, error) {
	p := &Panel{rules: c.Rules, progress: progress}
	switch {
	case c.Debate < 0 || c.Debate > MaxDebate:
		return nil, machine.Refuse(CodeBadPanel, "use 0 for independent answers alone", "debate is %d, not 0 to %d", c.Debate, MaxDebate)
	case c.Timeout <= 0 || c.Timeout > 24*time.Hour:
		return nil, machine.Refuse(CodeBadPanel, "use a duration such as 90s or 5m", "the models' time limit is %s", c.Timeout)
	case c.MinAnswers < 0 || c.MinAnswers > len(c.Seats):
		return nil, machine.Refuse(CodeBadPanel, "require at most as many answers as there are seats", "min_answers is %d, and the panel has %s", c.MinAnswers, count(len(c.Seats), "seat"))
	case !(c.ReviewBelow >= 0 && c.ReviewBelow <= 1):
		return nil, machine.Refuse(CodeBadPanel, "use a probability such as 0.8", "the threshold for a review is %g, not 0 to 1", c.ReviewBelow)
	}
	var err error
	p.members, err = seat(c, getenv, func(m *Member, err error, wait time.Duration) {
		p.tell("  %s: %s; trying again in %s", m.Label, p.failure(err).Message, wait.Round(10*time.Millisecond))
	})
	for _, m := range p.members {
		m.place = slices.Index(p.agents(), m.Agent)
	}
	return p, err
}

// With is the panel with the same members, and with an influence or a synthesis where one is given.
func (p *Panel) With(influence deliberatic.Influence, synthesize bool) *Panel {
	rules := p.rules
	if influence != "" {
		rules = rules.WithInfluence(influence)
	}
	rules.Synthesize = rules.Synthesize || synthesize
	return &Panel{members: p.members, rules: rules, progress: p.progress}
}

func (p *Panel) tell(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprintf(p.progress, format+"\n", args...)
}

// redact masks the API keys of all members.
func (p *Panel) redact(text string) string {
	for _, m := range p.members {
		text = m.speaker.Redact(text)
	}
	return text
}

// Ask has the models debate, records the round, and saves its proof in the directory proofs.
// A round without a verdict is no error here: see [Result.Err]. If the debate is interrupted or
// the recording fails, the error comes with a result that holds what the models said.
//
// Canceling ctx ends the debate and leaves no round. A recording that has begun is completed.
func (p *Panel) Ask(ctx context.Context, q Question, at Venue, proofs string) (*Result, error) {
	q, err := q.checked(p.redact)
	if err != nil {
		return nil, err
	}
	if err := p.check(q); err != nil {
		return nil, err
	}
	p, err = p.prepare(ctx, q, at)
	if err != nil {
		return nil, err
	}
	q.facts = p.terms.law.FactsFrom(constitution.FromPosition)
	if err := makeDir(proofs, "--proofs"); err != nil {
		return nil, err
	}
	defer interrupt.CleansUp("ending the debate, or recording it")()
	q.measured = p.measure(ctx, q)
	var chosen choice
	accounts, err := p.debate(ctx, q)
	if err == nil {
		chosen, err = p.choose(ctx, q, accounts)
	}
	if err != nil {
		return newResult(p.rules, accounts, choice{}), err
	}
	result := newResult(p.rules, accounts, chosen)
	result.question, result.Measurement = q, q.measured
	return result, at.Use(ctx, func(c *Cluster) error {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*c.Patience)
		defer cancel()
		r := &recording{panel: p, accounts: accounts, result: result}
		return r.run(ctx, c, p.openBody(q, accounts, chosen), proofs)
	})
}

func (p *Panel) agents() []string {
	var ids []string
	for _, m := range p.members {
		ids = append(ids, m.Agent)
	}
	slices.Sort(ids)
	return ids
}
