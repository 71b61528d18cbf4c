package panel

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/service/sameanswer"
)

// How the leading answer was chosen.
const (
	ByMajority  = "majority"  // of the models that answered
	ByMerging   = "merged"    // a majority, once answers that mean the same count as one
	ByRanking   = "ranked"    // the models ranked each other's answers
	ByPlurality = "plurality" // the most models, and no majority
	BySynthesis = "synthesis" // no answer won, and a majority accepted a text that combines them
	ByEvidence  = "evidence"  // the most models, once those with only false quotations are left out
	ByWeight    = "weight"    // as many models or more hold another answer
)

// choice is what the models have settled among themselves, before the round weighs their votes.
type choice struct {
	by        string
	tied      []string   // if the ranking has no winner
	merged    [][]string // wordings that count as one, the panel's first
	minority  []Finding
	synthesis *Synthesis // the last that was written
}

// Finding is something that some of the models found.
type Finding struct {
	Text   string   `json:"text"`
	Models []string `json:"models"`
}

// choose merges the answers to an open question, ranks or combines them if none has a majority, and sorts the findings.
func (p *Panel) choose(ctx context.Context, q Question, accounts []*Account) (c choice, _ error) {
	c.by = ByMajority
	split := !hasMajority(accounts)
	if q.open() && !p.rules.tooFew(accounts) && worthMerging(accounts) {
		c.merged = p.merge(ctx, q, accounts)
	}
	if split && c.merged != nil {
		c.by = ByMerging
	}
	p.dropUnbackedProse(accounts)
	if !hasMajority(accounts) {
		c.by = ByPlurality
		// A ranking or a synthesis could take the votes away from a measured answer.
		compares := q.open() && !p.rules.tooFew(accounts) && q.measuredHolders(accounts) == nil
		// Between two answers each model could only pick the other. A reviewer needs all answers held.
		if compares && len(holders(accounts)) > 2 && !p.rules.ReviewDissent {
			p.rankAnswers(ctx, q, accounts, &c)
		}
		if compares && p.rules.Synthesize && !p.rules.ReviewDissent && deadlocked(accounts, c) {
			p.synthesize(ctx, q, accounts, &c)
		}
	}
	c.minority = p.minorityFindings(ctx, q, accounts)
	return c, ctx.Err()
}

func hasMajority(accounts []*Account) bool {
	return 2*mostHeads(holders(accounts)) > len(answered(accounts))
}

func mostHeads(groups map[string][]*Account) (most int) {
	for _, group := range groups {
		most = max(most, len(group))
	}
	return most
}

// rankAnswers has each model rank the other answers that it does not find wrong. An answer scores
// its holders and the models that rank it first; the places in all rankings break a tie. Those who ranked
// the winner first then vote for it, and keep their own answers.
func (p *Panel) rankAnswers(ctx context.Context, q Question, accounts []*Account, c *choice) {
	p.tell("Still no majority: each model ranks the others' answers")
	held := holders(accounts)
	// Votes that moved to an answer which the constitution rejects would be lost with it.
	lawful := func(a *Account) bool { return len(p.assess(q, a, a.Last()).Violations) == 0 }
	maps.DeleteFunc(held, func(_ string, group []*Account) bool { return !slices.ContainsFunc(group, lawful) })
	if len(held) < 2 {
		return
	}
	answers := slices.Sorted(maps.Keys(held))
	p.vote(ctx, q, accounts, onRanking, func(a *Account) []string {
		return slices.DeleteFunc(slices.Clone(answers), func(answer string) bool { return answer == a.Answer })
	})
	judges := where(accounts, func(a *Account) bool { return a.lists(onRanking) != nil })
	if 2*len(judges) <= len(answered(accounts)) {
		if mostHeads(held) == 1 { // weights alone would let one model decide
			c.tied = answers
		}
		return
	}
	ranked := map[*Account][]string{}
	for _, a := range judges {
		ranked[a] = slices.DeleteFunc(slices.Clone(a.lists(onRanking)[0]), func(answer string) bool { return contradict(answer, a.Answer) })
	}
	leaders, picked := tally(held, ranked)
	shown := maxAnswer
	for _, a := range judges {
		shown = min(shown, a.window.share(len(answers)))
	}
	for read := map[string]bool{}; len(leaders) == 1 && len(leaders[0]) > shown && !read[leaders[0]]; {
		read[leaders[0]] = true
		p.readWhole(ctx, q, judges, ranked, leaders[0])
		leaders, picked = tally(held, ranked)
	}
	if picked[leaders[0]] != nil {
		c.by = ByRanking
	}
	if len(leaders) > 1 {
		c.tied = leaders
		return
	}
	for _, a := range picked[leaders[0]] {
		a.Backs, a.backed = true, vote{text: leaders[0]}
	}
}

// tally finds the answers that lead in the models' rankings, and who ranks each answer first.
func tally(held map[string][]*Account, ranked map[*Account][]string) (leaders []string, picked map[string][]*Account) {
	answers := slices.Sorted(maps.Keys(held))
	picked, points := map[string][]*Account{}, map[string]int{}
	for a, accepted := range ranked {
		for place, answer := range append([]string{a.Answer}, accepted...) {
			if points[answer] += len(answers) - place; place == 1 {
				picked[answer] = append(picked[answer], a)
			}
		}
	}
	order := func(x, y string) int {
		return cmp.Or(len(held[x])+len(picked[x])-len(held[y])-len(picked[y]), points[x]-points[y])
	}
	best := slices.MaxFunc(answers, order)
	return slices.DeleteFunc(answers, func(answer string) bool { return order(answer, best) < 0 }), picked
}

// readWhole has the models that ranked an answer by its start read all of it. It stays only in the
// rankings of those that then accept it.
func (p *Panel) readWhole(ctx context.Context, q Question, judges []*Account, ranked map[*Account][]string, answer string) {
	readers := where(judges, func(a *Account) bool { return slices.Contains(ranked[a], answer) })
	if len(readers) == 0 {
		return
	}
	p.tell("The leading answer was shown only in part: the models that ranked it read all of it")
	accepting := p.accepting(ctx, q, readers, onWholeAnswer, answer)
	for _, a := range readers {
		if !slices.Contains(accepting, a) {
			ranked[a] = slices.DeleteFunc(ranked[a], func(text string) bool { return text == answer })
		}
	}
}

// maxCompared bounds the findings that the models compare. More are compared by spelling alone.
const maxCompared = 64

// minorityFindings are those that at most half of the models made, in any words.
func (p *Panel) minorityFindings(ctx context.Context, q Question, accounts []*Account) (minority []Finding) {
	var texts []string
	finders, wording, own := map[string][]*Account{}, map[string]string{}, map[*Account]map[string]string{}
	spoke := where(accounts, func(a *Account) bool { return len(a.Statements) > 0 || a.parting != nil })
	for _, a := range spoke {
		own[a], a.rare = map[string]string{}, map[string]bool{}
		for _, text := range a.Findings() {
			key := sameanswer.Key(text)
			if wording[key] == "" {
				wording[key], texts = text, append(texts, text)
			}
			finders[wording[key]], own[a][wording[key]] = append(finders[wording[key]], a), text
		}
	}
	groups := slices.Collect(slices.Chunk(texts, 1))
	rare := slices.ContainsFunc(texts, func(text string) bool { return 2*len(finders[text]) <= len(spoke) })
	if finding := where(spoke, func(a *Account) bool { return a.Findings() != nil }); rare && 2*len(finding) > len(spoke) && len(texts) <= maxCompared && !p.rules.tooFew(accounts) {
		p.tell("The models say which findings mean the same")
		p.vote(ctx, q, accounts, onSameFindings, func(*Account) []string { return texts })
		groups = cliques(texts, func(x, y string) bool {
			return max(len(x), len(y)) <= maxFinding && mostPair(accounts, onSameFindings, x, y) && !contradict(x, y)
		})
	}
	for _, group := range groups {
		all := where(spoke, func(a *Account) bool {
			return slices.ContainsFunc(group, func(text string) bool { return slices.Contains(finders[text], a) })
		})
		for _, text := range group {
			if 2*len(all) > len(spoke) {
				break
			}
			minority = append(minority, Finding{text, labels(finders[text])})
			for _, a := range finders[text] {
				a.rare[own[a][text]] = true
			}
		}
	}
	return minority
}

// Findings are those of all the model's statements, each once.
func (a *Account) Findings() (all []string) {
	seen := map[string]bool{}
	for _, s := range append(slices.Clip(a.Statements), Statement{Findings: a.parting}) {
		for _, text := range s.Findings {
			if key := sameanswer.Key(text); !seen[key] {
				all, seen[key] = append(all, text), true
			}
		}
	}
	return all
}

func labels(accounts []*Account) (out []string) {
	for _, a := range accounts {
		out = append(out, a.Model)
	}
	return out
}
