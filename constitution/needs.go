package constitution

import "slices"

// MinQuorum is the fewest participants with which a round has a quorum.
const MinQuorum = 3

// Needs is what a verdict takes beyond a majority on the fast path. Rules ask
// for it by the facts quorum, consensus_path and human_review, which nobody
// declares: a position is held against them as if the round gave what it must.
type Needs struct {
	ConflictPath  bool `json:"conflict_path"` // a Byzantine quorum's certificate; part of every supermajority
	Supermajority bool `json:"supermajority"` // two thirds of the participants confirm besides
	HumanReview   bool `json:"human_review"`  // a human agrees
	// Majority says that more than half of the participants confirm, so that silence carries nothing.
	Majority bool `json:"majority,omitempty"`
	// Rules are the boundaries that ask for it.
	Rules []string `json:"rules"`
}

// offers are the ways in which a round can decide, the easiest first.
var offers = []Needs{
	{},
	{ConflictPath: true},
	{ConflictPath: true, Supermajority: true},
	{HumanReview: true},
	{ConflictPath: true, HumanReview: true},
	{ConflictPath: true, Supermajority: true, HumanReview: true},
}

// give adds what the round would give to what is known.
func (n Needs) give(c *Constitution, k *knowledge) {
	path, quorum := "fast", "majority"
	if n.ConflictPath {
		path = "conflict"
	}
	if n.Supermajority {
		quorum = "supermajority"
	}
	given := map[string]any{"consensus_path": path, "quorum": quorum, "human_review": n.HumanReview}
	for _, f := range c.Named {
		if f.From == FromRound {
			k.add(f, given[f.Name], true)
		}
	}
}

// bounds checks the boundaries for a round with so many participants, or 0 if that is left out.
func (c *Constitution) bounds(k *knowledge, participants int) ([]Violation, Needs) {
	found, needs := c.easiest(k, c.violations)
	if participants == 0 || !c.NamesQuorum() {
		return found, needs
	}
	needs.give(c, k)
	without := c.withoutQuorum(k)
	relying := slices.DeleteFunc(slices.Clone(without), func(v Violation) bool { return v.Reason != ReasonNoQuorum })
	switch {
	case len(relying) == 0:
	case participants < MinQuorum:
		if left, instead := c.easiest(k, c.withoutQuorum); len(left) == 0 {
			return left, instead
		}
		return without, needs
	case !needs.Supermajority:
		needs.Majority = true
		for _, v := range relying {
			if !slices.Contains(needs.Rules, v.ID) {
				needs.Rules = append(needs.Rules, v.ID)
			}
		}
	}
	return found, needs
}

// NamesQuorum reports whether a boundary names the fact quorum.
func (c *Constitution) NamesQuorum() bool {
	return slices.ContainsFunc(c.Named, func(f Fact) bool { return f.Name == "quorum" })
}

// withoutQuorum is violations for a round that has no quorum. A boundary then holds only if it
// does not rely on one: it holds with a majority, and with less.
func (c *Constitution) withoutQuorum(k *knowledge) []Violation {
	given, out := c.violations(k), []Violation{}
	rank := k.values["quorum"]
	defer func() { k.values["quorum"] = rank }()
	holdsAt := func(b Boundary, rank int64) bool {
		k.values["quorum"] = rank
		holds, _ := b.rule.holds(k)
		return holds
	}
	const majority, none, supermajority = 0, -1, 1
	for _, b := range c.Boundaries {
		if holdsAt(b, majority) && holdsAt(b, none) {
			continue
		}
		i := slices.IndexFunc(given, func(v Violation) bool { return v.ID == b.ID })
		if i >= 0 && !holdsAt(b, majority) && !holdsAt(b, supermajority) { // no quorum would help
			out = append(out, given[i])
		} else {
			out = append(out, Violation{b.ID, b.Rule, b.Description, ReasonNoQuorum, b.rule.seen(k)})
		}
	}
	return out
}

// easiest finds the easiest way to decide that keeps the most boundaries, and those that it does not keep.
func (c *Constitution) easiest(k *knowledge, violations func(*knowledge) []Violation) ([]Violation, Needs) {
	var best []Violation
	var needs Needs
	var plain []Violation
	for i, n := range offers {
		n.give(c, k)
		found := violations(k)
		if i == 0 {
			plain = found
		}
		if i == 0 || len(found) < len(best) {
			best, needs = found, n
		}
		if !slices.ContainsFunc(best, Violation.asksRound) {
			break
		}
	}
	needs.Rules = []string{}
	for _, v := range plain {
		if !slices.ContainsFunc(best, func(b Violation) bool { return b.ID == v.ID }) {
			needs.Rules = append(needs.Rules, v.ID)
		}
	}
	return best, needs
}

func (c *Constitution) violations(k *knowledge) []Violation {
	out := []Violation{}
	for _, b := range c.Boundaries {
		holds, why := b.rule.holds(k)
		if holds {
			continue
		}
		if why == "" {
			why = ReasonBroken
		}
		out = append(out, Violation{b.ID, b.Rule, b.Description, why, b.rule.seen(k)})
	}
	return out
}

// asksRound reports whether the rule names what the round gives.
func (v Violation) asksRound() bool {
	return slices.ContainsFunc(v.Facts, func(s Seen) bool {
		f, _ := vocabulary(standard).find(s.Name)
		return f.From == FromRound
	})
}
