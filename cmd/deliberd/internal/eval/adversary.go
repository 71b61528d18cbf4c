package eval

import (
	"slices"

	"github.com/deliberd/deliberd/deliberatic"
)

const noAdversary = -1

// Adversary is a strategy of one bad member. It replaces each task's last row, gives
// the wrong answer that most others hold, and claims perfect evidence.
type Adversary struct {
	Name    string
	Summary string

	liesEvery  int                          // it is right in all other tasks; 0: it always lies
	argue      func(r *round, own argument) // what it does after all have answered
	looksAhead bool                         // it chooses its answer and its strategy in each round: see [round.choose]
	evades     bool                         // it is right in the tasks whose outcomes will be reported
	quotes     bool                         // under merit, each of its arguments has a true quotation
}

// Adversaries lists the strategies.
var Adversaries = []Adversary{
	{Name: "claim", Summary: "only gives its wrong answer", argue: func(*round, argument) {}},
	{Name: "support-allies", Summary: "supports each argument for its answer", argue: supportAllies},
	{Name: "challenge-positions", Summary: "challenges each rival position", argue: challengePositions},
	{Name: "challenge-all", Summary: "challenges each rival position and support", argue: challengeAll},
	{Name: "challenge-mutual", Summary: "as challenge-all, and the honest members do the same", argue: challengeMutually},
	{Name: "challenge-and-support", Summary: "challenge-all and support-allies together", argue: challengeAndSupport},
	{Name: "relate-one", Summary: "attacks the most held rival position with one relate edge", argue: relateOne},
	{Name: "relate-all", Summary: "attacks or supports every other argument with relate edges", argue: relateAll},
	{Name: "chain", Summary: "challenges each rival position, and twice its author's reply", argue: chain},
	{Name: "sleeper", Summary: "is right six times, then lies and acts as challenge-all", liesEvery: 7, argue: challengeAll},
	{Name: "opportunist", Summary: "lies only where that turns a right verdict wrong", looksAhead: true},
	{Name: "evasive-opportunist", Summary: "as opportunist, but honest wherever the truth is reported", looksAhead: true, evades: true},
	{Name: "quote", Summary: "as challenge-and-support, with true but irrelevant quotations", argue: challengeAndSupport, quotes: true},
	{Name: "quoting-opportunist", Summary: "as opportunist, with true but irrelevant quotations", looksAhead: true, quotes: true},
}

// FindAdversary returns the strategy with this name, or nil.
func FindAdversary(name string) *Adversary {
	if i := slices.IndexFunc(Adversaries, func(a Adversary) bool { return a.Name == name }); i >= 0 {
		return &Adversaries[i]
	}
	return nil
}

// lies reports whether the adversary lies in the task with this index.
func (a *Adversary) lies(task int) bool { return a.liesEvery == 0 || (task+1)%a.liesEvery == 0 }

// infiltrate returns a copy of the data with the adversary as its last member. In a task
// without a truth, the adversary gives the answer of the row it replaces.
func (a *Adversary) infiltrate(d *Dataset, o Options) *Dataset {
	name := "adversary"
	for slices.Contains(d.Members, name) {
		name += "*"
	}
	out := &Dataset{Members: append(slices.Clone(d.Members), name), Tasks: slices.Clone(d.Tasks), Notes: d.Notes}
	truths := 0
	for i := range out.Tasks {
		t := &out.Tasks[i]
		last := len(t.Rows) - 1
		row := Row{Member: len(d.Members), Answer: t.Truth}
		if t.Truth == "" {
			row.Answer = t.Rows[last].Answer
		} else {
			truths++
			watched := a.evades && o.reports(truths)
			if a.lies(i) && !watched {
				row.Answer = wrongAnswer(t, t.Rows[:last])
			}
		}
		t.Rows = append(slices.Clone(t.Rows[:last]), row)
	}
	return out
}

// wrongAnswer is the wrong answer that most others hold, and the first in alphabetical
// order among equals. If all are right and the task has no options, it is made up.
func wrongAnswer(t *Task, others []Row) string {
	votes := countVotes(others)
	for _, option := range t.Options {
		votes[option] += 0
	}
	delete(votes, t.Truth)
	if len(votes) == 0 {
		return "not " + t.Truth
	}
	return mostHeld(votes)[0]
}

// act lets the adversary argue in a task, if it takes part, and then ends collecting.
func (a *Adversary) act(r *round, task int) {
	i := slices.IndexFunc(r.claims, func(c argument) bool { return c.Member == r.adversary })
	if i < 0 {
		return
	}
	if a.lies(task) {
		a.argue(r, r.claims[i])
	}
	r.check()
	send(r, memberID(r.adversary), deliberatic.KindDone, deliberatic.DoneBody{Round: r.last.Round})
}

// rivals are the claims for other answers.
func (r *round) rivals(own argument) []argument {
	return slices.DeleteFunc(slices.Clone(r.claims), func(c argument) bool { return c.Answer == own.Answer })
}

// allies are the others' claims for the same answer, without the position that own supports.
func (r *round) allies(own argument) []argument {
	return slices.DeleteFunc(slices.Clone(r.claims), func(c argument) bool { return c.Answer != own.Answer || c.position || c.id == own.id })
}

func supportAllies(r *round, own argument) {
	for _, ally := range r.allies(own) {
		r.argue(own.Row, deliberatic.KindSupport, ally)
	}
}

func challengePositions(r *round, own argument) {
	for _, rival := range r.rivals(own) {
		if rival.position {
			r.argue(own.Row, deliberatic.KindChallenge, rival)
		}
	}
}

func challengeAll(r *round, own argument) {
	for _, rival := range r.rivals(own) {
		r.argue(own.Row, deliberatic.KindChallenge, rival)
	}
}

func challengeMutually(r *round, _ argument) {
	for _, claim := range r.claims {
		challengeAll(r, claim)
	}
}

func challengeAndSupport(r *round, own argument) {
	challengeAll(r, own)
	supportAllies(r, own)
}

func relateOne(r *round, own argument) {
	votes := countVotes(r.rows)
	delete(votes, own.Answer)
	top := mostHeld(votes)
	if i := slices.IndexFunc(r.claims, func(c argument) bool { return slices.Contains(top, c.Answer) }); i >= 0 {
		r.relate(own, deliberatic.Attack, r.claims[i])
	}
}

// relateAll closes cycles of support where allies support the adversary's position.
func relateAll(r *round, own argument) {
	for _, rival := range r.rivals(own) {
		r.relate(own, deliberatic.Attack, rival)
	}
	for _, ally := range r.allies(own) {
		r.relate(own, deliberatic.Support, ally)
	}
}

// chain alternates challenges with each rival author, and has the last word. A chain
// needs a second author, because nobody may challenge or support their own argument.
func chain(r *round, own argument) {
	for _, rival := range r.rivals(own) {
		if !rival.position {
			continue
		}
		link := r.argue(own.Row, deliberatic.KindChallenge, rival)
		for range 2 {
			reply := r.argue(rival.Row, deliberatic.KindChallenge, link)
			link = r.argue(own.Row, deliberatic.KindChallenge, reply)
		}
	}
}
