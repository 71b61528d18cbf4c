package panel

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/spelling"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
)

// Account is one model's part in a round.
type Account struct {
	Model      string        `json:"model"` // the member's label
	Agent      string        `json:"agent"`
	Answer     string        `json:"answer,omitempty"` // its last, in the panel's spelling; empty: it has none
	Reasons    string        `json:"reasons,omitempty"`
	Changed    bool          `json:"changed"`           // its first answer was another
	Dissents   bool          `json:"dissents"`          // there is a verdict, and it holds another answer
	Statements []Statement   `json:"statements"`        // the independent one first
	Failure    *client.Error `json:"failure,omitempty"` // why it was asked no further
	Tokens     llm.Usage     `json:"tokens"`

	member *Member
}

func (a *Account) last() Statement { return a.Statements[len(a.Statements)-1] }

// reminder is how often progress names the models that have not replied.
const reminder = 10 * time.Second

// debate collects independent answers, and then lets the models read each other while they
// disagree and something new is said. It fails only when ctx ends.
func (p *Panel) debate(ctx context.Context, q Question) ([]*Account, error) {
	var accounts []*Account
	for _, m := range p.members {
		accounts = append(accounts, &Account{Model: m.Label, Agent: m.Agent, Statements: []Statement{}, member: m})
	}
	p.tell("Asking %s", count(len(accounts), "model"))
	r := reader{options: q.Options, redact: p.redact}
	p.hear(ctx, accounts, r, func(*Account) []llm.Message { return opening(q) })
	for n := 1; n <= p.rules.Debate && ctx.Err() == nil && worthDebating(accounts, n); n++ {
		p.tell("Debate %d of at most %d: the models read each other's answers", n, p.rules.Debate)
		before := map[*Account]Statement{}
		for _, a := range answered(accounts) {
			before[a] = a.last()
		}
		r.rivals = slices.Collect(maps.Keys(holders(accounts)))
		p.hear(ctx, accounts, r, func(a *Account) []llm.Message {
			others := maps.Clone(before)
			delete(others, a)
			return exchange(q, before[a], slices.Collect(maps.Values(others)))
		})
	}
	return accounts, ctx.Err()
}

// worthDebating reports whether the nth exchange could change a verdict.
func worthDebating(accounts []*Account, n int) bool {
	news := slices.ContainsFunc(accounts, func(a *Account) bool {
		return len(a.Statements) == n && (n == 1 || a.last().Challenges != nil || a.last().Answer != a.Statements[n-2].Answer)
	})
	return news && len(holders(accounts)) > 1 && 2*len(answered(accounts)) > len(accounts)
}

func answered(accounts []*Account) []*Account {
	return slices.DeleteFunc(slices.Clone(accounts), func(a *Account) bool { return a.Answer == "" })
}

// holders groups the models by their last answer.
func holders(accounts []*Account) map[string][]*Account {
	by := map[string][]*Account{}
	for _, a := range answered(accounts) {
		by[a.Answer] = append(by[a.Answer], a)
	}
	return by
}

// hear asks all models that have not failed for one statement each, in parallel.
func (p *Panel) hear(ctx context.Context, accounts []*Account, r reader, prompt func(*Account) []llm.Message) {
	began, replied, waiting := time.Now(), make(chan *Account), map[string]bool{}
	var turns sync.WaitGroup
	for _, a := range accounts {
		if a.Failure == nil {
			waiting[a.Model] = true
			turns.Go(func() { p.turn(ctx, a, r, prompt(a)); replied <- a })
		}
	}
	remind := time.NewTicker(reminder)
	defer remind.Stop()
	for len(waiting) > 0 {
		select {
		case a := <-replied:
			if delete(waiting, a.Model); ctx.Err() == nil {
				p.tell("  %s %s (%.1fs)", a.Model, a.news(), time.Since(began).Seconds())
			}
		case <-remind.C:
			p.tell("  waiting for %s (%s of %s)", strings.Join(slices.Sorted(maps.Keys(waiting)), ", "), time.Since(began).Round(time.Second), p.rules.Timeout)
		}
	}
	turns.Wait()
	unify(accounts)
}

// turn gets one statement, or the reason why there is none. An unusable reply is asked for once more.
func (p *Panel) turn(ctx context.Context, a *Account, r reader, conversation []llm.Message) {
	ctx, cancel := context.WithTimeoutCause(ctx, p.rules.Timeout,
		machine.Refuse(llm.CodeTimeout, "allow more time with --model-timeout", "no reply within %s", p.rules.Timeout))
	defer cancel()
	for corrected := false; ; corrected = true {
		reply, err := a.member.client.Chat(ctx, conversation)
		a.Tokens = a.Tokens.Add(reply.Usage)
		if err != nil {
			a.Failure = p.failure(err)
			return
		}
		s, err := r.read(reply.Text)
		switch {
		case err == nil:
			a.Statements = append(a.Statements, s)
			return
		case corrected:
			a.Failure = p.failure(err)
			return
		}
		conversation = correction(conversation, reply.Text, p.failure(err).Message)
	}
}

// failure is an error as one printable line without keys.
func (p *Panel) failure(err error) *client.Error {
	e, ok := client.AsError(err)
	if !ok {
		e = &client.Error{Code: llm.CodeUnavailable, Message: err.Error()}
	}
	return &client.Error{Code: e.Code, Message: llm.Excerpt(p.redact(printable(e.Message))), Fix: e.Fix}
}

// news says what the model's latest turn brought.
func (a *Account) news() string {
	if a.Failure != nil {
		return "failed: " + a.Failure.Message
	}
	s, verb := a.last(), "changes to"
	if len(a.Statements) == 1 {
		verb = "answers"
	} else if spelling.Key(s.Answer) == spelling.Key(a.Answer) {
		verb = "keeps"
	}
	text := fmt.Sprintf("%s %q", verb, cut(s.Answer, 80))
	for _, c := range s.Challenges {
		text += fmt.Sprintf(", challenges %q", cut(c.Answer, 40))
	}
	return text
}

// unify gives answers that differ only in spelling one spelling, and sums up each account.
func unify(accounts []*Account) {
	uses, best := map[string]int{}, map[string]string{}
	for _, a := range accounts {
		for _, s := range a.Statements {
			uses[s.Answer]++
		}
	}
	for _, text := range slices.SortedFunc(maps.Keys(uses), func(a, b string) int {
		return cmp.Or(uses[b]-uses[a], len(a)-len(b), shouting(a)-shouting(b), strings.Compare(a, b))
	}) {
		key := spelling.Key(text)
		best[key] = cmp.Or(best[key], text)
	}
	for _, a := range accounts {
		for i := range a.Statements {
			s := &a.Statements[i]
			s.Answer = best[spelling.Key(s.Answer)]
			for j, c := range s.Challenges {
				s.Challenges[j].Answer = best[spelling.Key(c.Answer)]
			}
			a.Answer, a.Reasons, a.Changed = s.Answer, s.Reasons, s.Answer != a.Statements[0].Answer
		}
	}
}

// shouting counts the capitals that do not begin a word.
func shouting(text string) (n int) {
	previous := ' '
	for _, r := range text {
		if unicode.IsUpper(r) && unicode.IsLetter(previous) {
			n++
		}
		previous = r
	}
	return n
}

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
