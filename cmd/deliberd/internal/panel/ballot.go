package panel

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/service/llm"
)

// Ballot is what a model says when it compares answers or findings. It names each by its [title].
type Ballot struct {
	On      string        `json:"on"`             // same_answers, wordings, ranking, whole_answer, synthesis or same_findings
	Same    [][]string    `json:"same,omitempty"` // groups that mean the same
	Ranking []string      `json:"ranking,omitempty"`
	Reasons string        `json:"reasons,omitempty"`
	Failure *client.Error `json:"failure,omitempty"` // why it does not count

	lists [][]string // the groups, or the ranking, as whole texts
}

// The subjects of ballots.
const (
	onSameAnswers  = "same_answers"
	onSameFindings = "same_findings"
	onWordings     = "wordings"     // a ranking of answers that mean the same
	onRanking      = "ranking"      // of the others' answers
	onSynthesis    = "synthesis"    // a ranking of one text, which accepts it or leaves it out
	onWholeAnswer  = "whole_answer" // the same for an answer that was ranked by its start
)

// ranks reports whether the ballot is a ranking, and not a list of groups.
func (b Ballot) ranks() bool { return !strings.HasPrefix(b.On, "same_") }

// control is shown among the texts of every ballot. Structured output makes any model name valid
// IDs, so this is how a ballot from one that has not understood is told from a judgment.
const control = "A blue kettle stands on the third shelf."

// vote has each model that holds an answer compare the texts that shown gives it. Every model reads
// them in an order of its own, so that a liking for the first does not add up.
func (p *Panel) vote(ctx context.Context, q Question, accounts []*Account, on string, shown func(*Account) []string) {
	r := reader{Question: q, redact: p.redact}
	p.hear(ctx, where(answered(accounts), func(a *Account) bool { return !a.silent }), func(a *Account) string {
		q, limit := q.seenBy(a), maxAnswer
		texts, b := shuffled(append(slices.Clip(shown(a)), control), a.Last().Answer+a.Reasons), Ballot{On: on}
		if on == onRanking { // its winner is then read whole
			limit = a.window.share(len(texts))
		}
		conversation, f := ranking(q, texts, limit), rankingForm(len(texts))
		if noun, ok := strings.CutPrefix(on, "same_"); ok {
			conversation, f = grouping(q, strings.TrimSuffix(noun, "s"), texts), groupingForm(len(texts))
		} else if on == onSynthesis || on == onWholeAnswer {
			conversation = checking(q, a.Last(), texts)
		}
		b.Failure = p.turn(ctx, a, conversation, f, func(reply string) error { return r.ballot(reply, texts, &b) })
		a.Ballots, a.silent = append(a.Ballots, b), b.Failure != nil && !aboutOneReply(b.Failure)
		return b.String()
	})
}

// ballot fills b from a reply about texts. It skips IDs that are unknown or repeated in one list.
func (r reader) ballot(reply string, texts []string, b *Ballot) error {
	object, err := llm.Object(reply)
	if err != nil {
		return err
	}
	f, field := fieldsOf(object), "same"
	if b.ranks() {
		field = onRanking
	}
	var lists []json.RawMessage
	if json.Unmarshal(f[field], &lists) != nil || lists == nil {
		return unreadable("the reply has no list %q", field)
	}
	if b.ranks() {
		err = b.rank(r.named(f[field], texts), len(lists))
	} else {
		if len(lists) > 0 && lists[0][0] != '[' { // a single group may come unnested
			lists = []json.RawMessage{f[field]}
		}
		var groups [][]string
		for _, list := range lists[:min(len(lists), len(texts))] {
			groups = append(groups, r.named(list, texts))
		}
		err = b.group(groups)
	}
	if err == nil {
		b.Reasons = abridge(r.prose(f), maxQuoted/2)
	}
	return err
}

// rank takes the texts that a ranking of so many items names. An empty ranking finds all wrong.
func (b *Ballot) rank(named []string, items int) error {
	switch {
	case named == nil && items > 0:
		return unreadable("the ranking has none of the ids")
	case slices.Index(named, control) == 0:
		return unreadable("it ranks first a text that does not answer the question")
	}
	named = slices.DeleteFunc(named, func(text string) bool { return text == control })
	b.Ranking, b.lists = titles(named), [][]string{named}
	return nil
}

// group takes the groups of two or more texts.
func (b *Ballot) group(groups [][]string) error {
	groups = slices.DeleteFunc(groups, func(group []string) bool { return len(group) < 2 })
	if slices.ContainsFunc(groups, func(group []string) bool { return slices.Contains(group, control) }) {
		return unreadable("it pairs texts that have nothing in common")
	}
	for _, group := range groups {
		b.Same, b.lists = append(b.Same, titles(group)), append(b.lists, group)
	}
	return nil
}

// named are the texts that a list names: by ID, by the text itself, or by the ID's number.
func (r reader) named(list json.RawMessage, texts []string) (out []string) {
	var items []json.RawMessage
	_ = json.Unmarshal(list, &items) // anything else names nothing
	for _, item := range items {
		name := r.text(item) + r.text(fieldsOf(item)["id"])
		i := indexOfID(name, len(texts))
		if i < 0 {
			i = slices.Index(texts, name)
			if number := indexOfID("#"+name, len(texts)); i < 0 {
				i = number
			} else if number >= 0 && number != i { // it could be either
				i = -1
			}
		}
		if i >= 0 && !slices.Contains(out, texts[i]) {
			out = append(out, texts[i])
		}
	}
	return out
}

// String says in one line what the ballot holds.
func (b Ballot) String() string {
	noun := strings.TrimPrefix(b.On, "same_")
	checked, checks := map[string]string{onSynthesis: "synthesis", onWholeAnswer: "whole answer"}[b.On]
	switch {
	case checks && b.Failure != nil:
		return "did not check the " + checked + ": " + b.Failure.Message
	case checks && b.Ranking == nil:
		return "rejects the " + checked
	case checks:
		return "accepts the " + checked + " " + quoted(b.Ranking, "")
	case b.Failure == nil && b.On == onWordings:
		return "ranks the wordings: " + cmp.Or(quoted(b.Ranking, " > "), "none")
	case b.Failure != nil && b.ranks():
		return "gave no ranking: " + b.Failure.Message
	case b.Failure != nil:
		return "did not compare the " + noun + ": " + b.Failure.Message
	case b.On == onRanking && b.Ranking == nil:
		return "finds all other answers wrong"
	case b.On == onRanking:
		return "ranks " + quoted(b.Ranking, " > ")
	case b.Same == nil:
		return "finds that all " + noun + " differ"
	}
	var groups []string
	for _, group := range b.Same {
		groups = append(groups, quoted(group, " = "))
	}
	return "finds the same meaning in " + strings.Join(groups, "; ")
}

// latest is the model's last ballot on a subject.
func (a *Account) latest(on string) (Ballot, bool) {
	for _, b := range slices.Backward(a.Ballots) {
		if b.On == on {
			return b, true
		}
	}
	return Ballot{}, false
}

// voted reports whether the model has a ballot on a subject that counts.
func (a *Account) voted(on string) bool {
	b, ok := a.latest(on)
	return ok && b.Failure == nil
}

// lists are those of the model's ballot on a subject; nil if it has none that counts.
func (a *Account) lists(on string) [][]string {
	b, _ := a.latest(on)
	return b.lists
}

// pairs reports whether the model has put two texts into one group.
func (a *Account) pairs(on, x, y string) bool {
	return slices.ContainsFunc(a.lists(on), func(same []string) bool { return slices.Contains(same, x) && slices.Contains(same, y) })
}
