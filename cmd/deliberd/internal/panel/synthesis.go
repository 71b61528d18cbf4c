package panel

import (
	"context"
	"maps"
	"slices"
)

// Synthesis is a text that one model wrote from all the answers, after none of them had won. It is
// nobody's own answer.
type Synthesis struct {
	Text       string   `json:"text"`
	By         string   `json:"by"`
	AcceptedBy []string `json:"accepted_by"` // the other models that have read and accepted it
	Accepted   bool     `json:"accepted"`    // with its writer they are a majority, and vote for it
}

// maxDrafts lets a second model write, so that no single one can deny the panel a synthesis.
const maxDrafts = 2

// deadlocked reports whether the ranking has no winner, or several answers have the most votes.
func deadlocked(accounts []*Account, c choice) bool {
	most, leaders := 0, 0
	for _, group := range voters(accounts) {
		if len(group) > most {
			most, leaders = len(group), 0
		}
		if len(group) == most {
			leaders++
		}
	}
	return c.tied != nil || leaders > 1
}

// synthesize has one model combine the answers. Its text counts only if a majority accepts it,
// because one model must not decide alone.
func (p *Panel) synthesize(ctx context.Context, q Question, accounts []*Account, c *choice) {
	held := holders(accounts)
	answers := shuffled(slices.Collect(maps.Keys(held)), q.Text)
	var writers []*Account
	for _, answer := range answers {
		writers = append(writers, where(held[answer], func(a *Account) bool { return !a.silent })...)
	}
	if 2*len(writers) <= len(answered(accounts)) { // too few still reply to accept one
		return
	}
	for _, writer := range writers[:min(len(writers), maxDrafts)] {
		p.tell("No answer has won: %s writes a synthesis, and the others check it", writer.Model)
		p.hear(ctx, []*Account{writer}, func(a *Account) string { return p.draft(ctx, q, a, accounts) })
		if writer.Draft == nil {
			continue
		}
		text := writer.Draft.Answer
		accepting := p.accepting(ctx, q, where(accounts, func(a *Account) bool { return a != writer }), onSynthesis, text)
		c.synthesis = &Synthesis{Text: text, By: writer.Model, AcceptedBy: append([]string{}, labels(accepting)...)}
		if 2*(len(accepting)+1) <= len(answered(accounts)) {
			continue
		}
		c.by, c.tied, c.synthesis.Accepted = BySynthesis, nil, true
		for _, a := range accounts {
			a.Backs, a.backed = false, vote{}
		}
		for _, a := range append(accepting, writer) {
			a.backed = vote{text, true}
		}
		writer.wroteSynthesis = true
		return
	}
}

// draft asks a model for a synthesis, and returns the news.
func (p *Panel) draft(ctx context.Context, q Question, a *Account, accounts []*Account) string {
	var said []Statement
	for _, other := range answered(accounts) {
		said = append(said, other.Last())
	}
	var s Statement
	r := reader{Question: q, redact: p.redact}
	failure := p.turn(ctx, a, combining(q, said), synthesisForm(q), func(reply string) (err error) {
		s, err = r.read(reply)
		return err
	})
	switch {
	case failure != nil:
		return "wrote no synthesis: " + failure.Message
	case s.Answer == "" || unsure(s.Answer):
		return "wrote no synthesis"
	case len(p.assess(q, a, s).Violations) > 0:
		return "wrote a synthesis that the constitution rejects"
	}
	a.Draft = &Statement{Answer: s.Answer, Reasons: s.Reasons, Facts: s.Facts}
	return "wrote a synthesis"
}

// accepting has the models read all of a text, and returns those that accept it.
func (p *Panel) accepting(ctx context.Context, q Question, readers []*Account, on, text string) []*Account {
	p.vote(ctx, q, readers, on, func(*Account) []string { return []string{text} })
	return where(answered(readers), func(a *Account) bool {
		return !a.silent && slices.Contains(slices.Concat(a.lists(on)...), text)
	})
}
