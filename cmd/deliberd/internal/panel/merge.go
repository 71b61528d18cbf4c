package panel

import (
	"cmp"
	"context"
	"maps"
	"slices"
)

// worthMerging reports whether two answers, first ones included, may mean the same.
func worthMerging(accounts []*Account) bool {
	texts := slices.Collect(maps.Keys(holders(accounts)))
	// A split first count may hide that a majority was talked out of its answer.
	if first := firstHolders(accounts); 2*mostHeads(first) <= len(answered(accounts)) {
		texts = slices.AppendSeq(texts, maps.Keys(first))
	}
	return slices.ContainsFunc(texts, func(x string) bool {
		return slices.ContainsFunc(texts, func(y string) bool { return x != y && mayMerge(x, y) })
	})
}

// mayMerge reports whether the models may count two answers as one. They must have read all of both.
func mayMerge(x, y string) bool { return shownWhole(x) && shownWhole(y) && !contradict(x, y) }

// merge counts the answers that a majority pairs under one of their wordings. First answers are
// compared too, so that a new wording is no change of mind.
func (p *Panel) merge(ctx context.Context, q Question, accounts []*Account) (merged [][]string) {
	p.tell("The answers differ: the models say which mean the same")
	uses := map[string]int{}
	for _, a := range accounts {
		uses[a.first] += 0 // listed, and preferred to no answer that is held
		uses[a.Answer]++
	}
	delete(uses, "")
	texts := preferred(uses)
	p.vote(ctx, q, accounts, onSameAnswers, func(*Account) []string { return texts })
	for _, group := range cliques(texts, func(x, y string) bool { return p.sameAnswer(accounts, x, y) }) {
		if len(group) > 1 {
			merged = append(merged, group)
		}
	}
	if !hasMajority(accounts) {
		p.rankWordings(ctx, q, accounts, merged, uses)
	}
	wording := map[string]string{}
	for _, group := range merged {
		for _, text := range group {
			wording[text] = group[0]
		}
	}
	recount(accounts, func(text string) string { return cmp.Or(wording[text], text) })
	return merged
}

// sameAnswer reports whether a majority pairs two answers, and not against the word of all who hold
// one of them: the others must not define a dissent away. A review of dissent needs their consent.
func (p *Panel) sameAnswer(accounts []*Account, x, y string) bool {
	held := holders(accounts)
	consents := func(a *Account) bool {
		return a.pairs(onSameAnswers, x, y) || !a.voted(onSameAnswers) && !p.rules.ReviewDissent
	}
	refused := func(text string) bool { return held[text] != nil && !slices.ContainsFunc(held[text], consents) }
	return mostPair(accounts, onSameAnswers, x, y) && mayMerge(x, y) && !refused(x) && !refused(y)
}

// mostPair reports whether more than half of the models that answered have paired two texts.
func mostPair(accounts []*Account, on, x, y string) bool {
	return 2*len(where(accounts, func(a *Account) bool { return a.pairs(on, x, y) })) > len(answered(accounts))
}

// cliques splits texts into groups in which every two are the same, keeping their order.
func cliques(texts []string, same func(x, y string) bool) (groups [][]string) {
	for _, text := range texts {
		i := slices.IndexFunc(groups, func(group []string) bool {
			return !slices.ContainsFunc(group, func(other string) bool { return !same(text, other) })
		})
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], text)
	}
	return groups
}

// rankWordings sorts each group, so that it begins with the wording that the models rank best among
// those that are held. Between equals it is the most used, and then the longest, which drops the least.
func (p *Panel) rankWordings(ctx context.Context, q Question, accounts []*Account, groups [][]string, uses map[string]int) {
	var texts []string
	for _, group := range groups {
		if held := slices.DeleteFunc(slices.Clone(group), func(text string) bool { return uses[text] == 0 }); len(held) > 1 {
			texts = append(texts, held...)
		}
	}
	if texts == nil {
		return
	}
	p.tell("The models rank the wordings that mean the same")
	p.vote(ctx, q, accounts, onWordings, func(*Account) []string { return texts })
	points := map[string]int{}
	for _, a := range accounts {
		for place, text := range slices.Concat(a.lists(onWordings)...) {
			points[text] += len(texts) - place
		}
	}
	for _, group := range groups {
		slices.SortStableFunc(group, func(x, y string) int { return cmp.Or(points[y]-points[x], uses[y]-uses[x], len(y)-len(x)) })
	}
}
