package gardener

import (
	"math/big"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// The objective scores of a plan. Lower is better in all of them.
const (
	TotalCost     = "total_cost"      // money, and minutes at minute_value
	TotalMinutes  = "total_minutes"   // of all offers taken
	MaxShareRatio = "max_share_ratio" // the highest share: hours carried per unit agreed
	TotalEffort   = "total_effort"    // low is 1, medium 2, high 3
)

var objectives = []string{TotalCost, TotalMinutes, MaxShareRatio, TotalEffort}

// How often a more even plan is looked for, and how long each time.
const (
	mostEvenings    = 20
	triesToBeEvener = 1000
)

// candidate is a way to give all tasks away, with its scores in the order of objectives.
type candidate struct {
	won    []*bid
	scores []*big.Rat
}

func (m *market) judge(won []*bid) candidate {
	c := candidate{won: won}
	for range objectives {
		c.scores = append(c.scores, new(big.Rat))
	}
	minutes := make([]int64, len(m.people))
	for _, b := range won {
		minutes[b.who] += b.minutes
		c.scores[0].Add(c.scores[0], b.cost)
		c.scores[1].Add(c.scores[1], big.NewRat(b.minutes, 1))
		c.scores[3].Add(c.scores[3], big.NewRat(b.effort, 1))
	}
	for _, b := range won {
		if share := m.ratio(b.who, minutes[b.who]); share.Cmp(c.scores[2]) > 0 {
			c.scores[2] = share
		}
	}
	return c
}

// covers reports whether no score of c is worse than that of d.
func (c candidate) covers(d candidate) bool {
	for i := range c.scores {
		if c.scores[i].Cmp(d.scores[i]) > 0 {
			return false
		}
	}
	return true
}

// plans are the auction's plan and those that are better in something than
// every other.
func (m *market) plans(r rule, auction []*bid) []coalition.Plan {
	all := []candidate{m.judge(auction)}
	even := all[0]
	for range mostEvenings {
		tighter := r
		tighter.below, tighter.tries = even.scores[2], triesToBeEvener
		won := m.run(tighter)
		if won == nil {
			break
		}
		even = m.judge(won)
	}
	all = append(all, even)
	for _, first := range []func(*bid) int64{func(b *bid) int64 { return b.minutes }, func(b *bid) int64 { return b.effort }} {
		other := r
		other.first = first
		if won := m.run(other); won != nil {
			all = append(all, m.judge(won))
		}
	}
	kept := all[:1:1]
	for i, c := range all[1:] {
		better := func(d candidate) bool { return d.covers(c) && !c.covers(d) }
		if !slices.ContainsFunc(all[:i+1], c.isLike) && !slices.ContainsFunc(all, better) {
			kept = append(kept, c)
		}
	}
	var plans []coalition.Plan
	for _, c := range kept {
		plans = append(plans, m.plan(c))
	}
	return plans
}

// isLike reports whether deciders could not tell two candidates apart: a plan
// names no offers, and equal scores are no choice.
func (c candidate) isLike(d candidate) bool {
	return c.covers(d) && d.covers(c) || slices.EqualFunc(c.won, d.won, func(a, b *bid) bool { return a.who == b.who })
}

func (m *market) plan(c candidate) coalition.Plan {
	p := coalition.Plan{ObjectiveScores: map[string]float64{}}
	for t, b := range c.won {
		p.Assignments = append(p.Assignments, coalition.Assignment{TaskID: m.tasks[t], Assignee: m.people[b.who].id})
	}
	for i, name := range objectives {
		score, _ := c.scores[i].Float64()
		p.ObjectiveScores[name] = min(score, canon.MaxInteger) // no envelope holds a higher whole number
	}
	return p
}
