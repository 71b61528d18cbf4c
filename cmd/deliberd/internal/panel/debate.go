package panel

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/spelling"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/modelargument"
)

// Account is one model's part in a round.
type Account struct {
	Model      string        `json:"model"` // the member's label
	Agent      string        `json:"agent"`
	Own        string        `json:"answer,omitempty"`     // its last answer as written, or the option, number or set that it gave
	Answer     string        `json:"counted_as,omitempty"` // the wording under which that answer counts; empty: it has none
	Reasons    string        `json:"reasons,omitempty"`
	Changed    bool          `json:"changed"`             // its first answer was another
	Dissents   bool          `json:"dissents"`            // there is a verdict, and it holds another answer
	Backs      bool          `json:"backs,omitempty"`     // it preferred the winner to the other answers besides its own
	Statements []Statement   `json:"statements"`          // the independent one first
	Ballots    []Ballot      `json:"ballots,omitempty"`   // on the others' answers and findings
	Draft      *Statement    `json:"synthesis,omitempty"` // the synthesis that it wrote, accepted or not
	Unusable   []Unusable    `json:"unusable_replies,omitempty"`
	Failure    *client.Error `json:"failure,omitempty"` // why it left the debate, or has no answer
	Tokens     llm.Usage     `json:"tokens"`

	Quotations []modelargument.Quotation `json:"quotations,omitempty"` // all that it gave for its last answer

	member  *Member
	first   string          // the wording under which its first answer counts
	backed  vote            // the winner of the ranking, or the synthesis, if it votes for that
	parting []string        // the findings of the reply with which it declined
	rare    map[string]bool // its findings that only a minority made
	silent  bool            // its server or command has failed, so it is asked nothing more

	wroteSynthesis bool // that a majority has accepted
	followed       bool // it has replied in the requested form
	window         window
}

// Last is the model's latest statement. It must have one.
func (a *Account) Last() Statement { return a.Statements[len(a.Statements)-1] }

// holds reports whether the model's last statement counts.
func (a *Account) holds() bool {
	return len(a.Statements) > 0 && (a.Failure == nil || a.Failure.Code != CodeDeclined)
}

// vote is what the model votes for in the round; zero if it has no answer.
func (a *Account) vote() vote { return cmp.Or(a.backed, vote{text: a.Answer}) }

// debate collects independent answers, and then lets the models read each other while they
// disagree and something new is said. It fails only when ctx ends.
func (p *Panel) debate(ctx context.Context, q Question) ([]*Account, error) {
	var accounts []*Account
	for _, m := range p.members {
		accounts = append(accounts, &Account{Model: m.Label, Agent: m.Agent, Statements: []Statement{}, member: m})
	}
	if n := distinctModels(accounts); n < len(accounts) {
		p.tell("Asking %s, %s: a model that is named twice votes twice", count(len(accounts), "seat"), count(n, "model"))
	} else {
		p.tell("Asking %s", count(n, "model"))
	}
	r := reader{Question: q, redact: p.redact}
	stopped := p.firstAnswers(ctx, r, accounts)
	// "I don't know" is an answer only if no model has another: it may be a translation.
	if q.open() && slices.ContainsFunc(accounts, func(a *Account) bool { return len(a.Statements) > 0 && !unsure(a.Last().Answer) }) {
		for _, a := range where(accounts, func(a *Account) bool { return len(a.Statements) > 0 && unsure(a.Last().Answer) }) {
			a.decline(a.Last())
			a.Statements = a.Statements[:0]
		}
	}
	unify(q, accounts)
	for n := 1; n <= p.rules.Debate && !stopped && ctx.Err() == nil && !p.rules.tooFew(accounts) && worthDebating(accounts, n); n++ {
		p.tell("Debate %d of at most %d: the models read each other's answers", n, p.rules.Debate)
		before := map[*Account]Statement{}
		for _, a := range answered(accounts) {
			before[a] = a.Last()
		}
		r.rivals = shuffled(slices.Collect(maps.Keys(holders(accounts))), "")
		p.hear(ctx, where(accounts, func(a *Account) bool { return a.Failure == nil }), func(a *Account) string {
			others := maps.Clone(before)
			delete(others, a)
			return p.state(ctx, a, r, exchange(q.seenBy(a), r.rivals, before[a], slices.Collect(maps.Values(others))))
		})
		unify(q, accounts)
	}
	return accounts, ctx.Err()
}

// worthDebating reports whether the nth exchange could change a verdict.
func worthDebating(accounts []*Account, n int) bool {
	news := slices.ContainsFunc(accounts, func(a *Account) bool { return len(a.Statements) == n && a.saidNews() })
	return news && len(holders(accounts)) > 1
}

// saidNews reports whether the model's last statement has an answer or a challenge that it has not made before.
func (a *Account) saidNews() bool {
	last, earlier := a.Last(), a.Statements[:len(a.Statements)-1]
	fresh, known := slices.Clone(last.Challenges), false
	for i, s := range earlier {
		// A return to an answer that was given up is news only with other reasons.
		known = known || s.counted == last.counted && (i == len(earlier)-1 || s.Reasons == last.Reasons)
		for _, old := range s.Challenges {
			fresh = slices.DeleteFunc(fresh, func(c Challenge) bool {
				return c.counted == old.counted && spelling.Key(c.Reason) == spelling.Key(old.Reason)
			})
		}
	}
	return !known || len(fresh) > 0
}

func where(accounts []*Account, keep func(*Account) bool) []*Account {
	return slices.DeleteFunc(slices.Clone(accounts), func(a *Account) bool { return !keep(a) })
}

func answered(accounts []*Account) []*Account {
	return where(accounts, func(a *Account) bool { return a.Answer != "" })
}

// groupBy leaves out the accounts whose answer is empty.
func groupBy(accounts []*Account, answer func(*Account) string) map[string][]*Account {
	by := map[string][]*Account{}
	for _, a := range accounts {
		by[answer(a)] = append(by[answer(a)], a)
	}
	delete(by, "")
	return by
}

// holders groups the models by the answer that they hold as their own.
func holders(accounts []*Account) map[string][]*Account {
	return groupBy(accounts, func(a *Account) string { return a.Answer })
}

// voters groups the models by what they vote for.
func voters(accounts []*Account) map[vote][]*Account {
	by := map[vote][]*Account{}
	for _, a := range answered(accounts) {
		by[a.vote()] = append(by[a.vote()], a)
	}
	return by
}

func distinctModels(accounts []*Account) int {
	return len(groupBy(accounts, func(a *Account) string { return a.member.model }))
}

// statement is a [Panel.turn] for a statement.
func (p *Panel) statement(ctx context.Context, a *Account, r reader, conversation []llm.Message) (Statement, *client.Error) {
	var s Statement
	failure := p.turn(ctx, a, conversation, statementForm(r.seenBy(a), r.rivals), func(reply string) (err error) {
		s, err = r.read(reply)
		s.reply = abridge(r.clean(reply), maxReasons)
		return err
	})
	return r.withFactsOf(r.own, s), failure
}

// state gets one statement from a model, or notes why there is none. It returns the news.
func (p *Panel) state(ctx context.Context, a *Account, r reader, conversation []llm.Message) string {
	var s Statement
	if a.Answer != "" {
		r.own = a.Last()
	}
	s, a.Failure = p.statement(ctx, a, r, conversation)
	if a.Failure == nil {
		s = p.corrected(ctx, a, r, conversation, s)
	}
	a.silent = a.Failure != nil && !aboutOneReply(a.Failure)
	a.followed = a.followed || a.Failure == nil && !s.prose
	if a.Failure != nil && len(a.Statements) == 0 {
		if prose, ok := a.takeProse(r); ok {
			s, a.Failure = prose, nil
		}
	}
	switch {
	case a.Failure != nil:
		return "failed: " + a.Failure.Message
	case s.Answer == "", r.open() && r.rivals != nil && unsure(s.Answer):
		a.decline(s)
		return "declines"
	}
	verb := "changes to"
	if a.Statements = append(a.Statements, s); len(a.Statements) == 1 {
		verb = "answers"
	} else if r.key(s.formal()) == r.key(a.Own) {
		verb = "keeps"
	}
	news := fmt.Sprintf("%s %q", verb, cut(s.Answer, 80))
	for _, c := range s.Challenges {
		news += fmt.Sprintf(", challenges %q", cut(c.Answer, 40))
	}
	return news
}

// takeProse removes from the unusable replies the latest that answers in plain prose, and returns it.
func (a *Account) takeProse(r reader) (Statement, bool) {
	for _, u := range slices.Backward(a.Unusable) {
		if prose, ok := r.plain(u.complete); ok {
			a.Unusable = slices.DeleteFunc(a.Unusable, func(other Unusable) bool { return other.Text == u.Text })
			return prose, true
		}
	}
	return Statement{}, false
}

// dropUnbackedProse takes the answer from each model that never replied in the requested form, unless one that
// did holds it or finds that it means the same as its own. Such a text may be a provider's notice.
func (p *Panel) dropUnbackedProse(accounts []*Account) {
	formal := where(accounts, func(a *Account) bool { return a.followed || a.voted(onSameAnswers) })
	for _, a := range answered(accounts) {
		backs := func(b *Account) bool { return b.Answer == a.Answer || b.pairs(onSameAnswers, a.Answer, b.Answer) }
		if len(formal) == 0 || slices.ContainsFunc(formal, backs) {
			continue
		}
		a.Failure = p.failure(unreadable("it is not in the requested form, and no model that kept to the form agrees"))
		a.Unusable = slices.Insert(a.Unusable, 0, Unusable{Text: a.Last().Answer, Problem: a.Failure.Message})
		a.Statements, a.Own, a.Answer, a.first, a.Changed = a.Statements[:0], "", "", "", false
		p.tell("  the reply of %s does not count: %s", a.Model, a.Failure.Message)
	}
}

// decline ends a model's part. It holds no answer any more.
func (a *Account) decline(s Statement) {
	a.Failure = &client.Error{Code: CodeDeclined, Message: "it gives no answer", Fix: "give the models more information with --context"}
	a.Own, a.Answer, a.Reasons, a.parting = "", "", s.declined().Reasons, s.Findings
}

// aboutOneReply reports whether a model that failed so may well answer another prompt.
func aboutOneReply(e *client.Error) bool {
	return slices.Contains([]string{llm.CodeUnreadable, llm.CodeTruncated, llm.CodeBadReply, llm.CodeRejected, llm.CodePromptTooLong}, e.Code)
}

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
