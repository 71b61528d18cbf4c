package deliberatic

import (
	"maps"
	"math"
	"slices"

	"github.com/deliberd/deliberd/reputation"
)

// Under version 2 rules the points of a round are a function of its stakes and of what has
// been reported. A report moves the difference that it makes, so the ratings end the same
// whether an outcome comes whole or in parts.

// findings is what has been reported of a round.
type findings struct {
	results  map[string]bool // by position: whether it was right
	dissents map[string]bool // by agent: whether its dissent was vindicated
}

func findingsOf(reports ...*Learned) findings {
	f := findings{map[string]bool{}, map[string]bool{}}
	for _, l := range reports {
		for _, r := range l.Results {
			f.results[r.Position] = r.Right
		}
		for _, id := range l.Refuted {
			f.dissents[id] = false
		}
		for _, id := range l.Vindicated {
			f.dissents[id] = true
		}
	}
	return f
}

// of says whether a seat was right, if that is known.
func (f findings) of(s seat) (right, known bool) {
	if right, known = f.dissents[s.Agent]; known {
		return right, true
	}
	right, known = f.results[s.Position]
	return right, known
}

// overturns reports whether what the verdict moved from a loser to a winner goes back.
func (f findings) overturns(winner, loser seat) bool {
	upheld, known := f.of(winner)
	right, _ := f.of(loser)
	return known && (!upheld || right) || f.dissents[loser.Agent]
}

// earned is what seat to takes from seat from by the findings, if anything. bonus says
// whether dissents count more than a match on this scale.
func (st *stakes) earned(sc *scale, f findings, from, to int, bonus bool) reputation.Rating {
	payer, payee := st.Seats[from], st.Seats[to]
	right, _ := f.of(payee)
	if !right || payer.Position == payee.Position || payer.Position == "" && payee.Position != st.Winner || payee.Position == "" && payer.Position != st.Winner {
		return 0
	}
	vindicated := f.dissents[payee.Agent]
	alsoRight, known := f.of(payer)
	// The winner's holders answer to a vindicated dissenter, unless both answers were right.
	answers := vindicated && payer.Position == st.Winner && !(alsoRight && f.results[payee.Position])
	if !answers && (!known || alsoRight) {
		return 0
	}
	share := sc.expected(from, to)
	if payer.Position == "" { // a refuted dissent costs no less than it could have earned
		share = max(share, 1-share)
	}
	if bonus && (vindicated || payer.Position == "") {
		share = float64(vindicationBonus * share)
	}
	return st.match(sc, from, to, share).points
}

// revise is what newer findings change: the verdict's transfers that go back, and those by the truth.
func (st *stakes) revise(sc *scale, before, after findings, bonus bool) (reversed, earned []transfer) {
	paid := map[[2]int]reputation.Rating{}
	for _, t := range st.provisional(sc) {
		winner, loser := st.Seats[t.to], st.Seats[t.from]
		switch {
		case before.overturns(winner, loser):
		case after.overturns(winner, loser):
			reversed = append(reversed, transfer{t.to, t.from, t.points})
		default:
			paid[[2]int{t.from, t.to}] = t.points
		}
	}
	for to := range st.Seats {
		for from := range st.Seats {
			advance := paid[[2]int{from, to}] // counts towards a win that proves right
			points := max(advance, st.earned(sc, after, from, to, bonus)) - max(advance, st.earned(sc, before, from, to, bonus))
			if points != 0 {
				earned = append(earned, transfer{from, to, points})
			}
		}
	}
	return reversed, earned
}

// heldPositions records the results of positions under version 2 rules. A position's holders
// are judged together, so it stays open if the reporter may not judge one of them.
func (t *lesson) heldPositions(truth map[string]bool, held map[string]holding) error {
	for _, position := range slices.Sorted(maps.Keys(truth)) {
		if t.state.Learned.knows(position) {
			continue
		}
		may, err := t.mayJudge(t.holdersOf(position, held)...)
		if err != nil {
			return err
		}
		if may {
			t.Results = append(t.Results, Result{position, truth[position]})
		}
	}
	return nil
}

// holdersOf lists who holds a position, ascending.
func (t *lesson) holdersOf(position string, held map[string]holding) []string {
	return slices.DeleteFunc(t.round.IDs(), func(id string) bool { return held[id].position != position })
}

// rescore writes what the report changes in the participants' records.
func (t *lesson) rescore(held map[string]holding) error {
	st := &stakes{}
	if _, err := t.load(key('S', t.round.ID), st); err != nil { // absent where nobody had an opponent, and under the literal rule
		return err
	}
	st.countSides()
	t.Work.Spend(len(st.Seats) * len(st.Seats))
	claims := t.claims(held)
	for i, domain := range t.scales() {
		records, changes := map[string]*Rating{}, map[string][]Change{}
		for _, p := range t.round.Participants {
			var err error
			if records[p.ID], _, err = t.rating(p.ID, domain); err != nil {
				return err
			}
		}
		if st.Scales != nil {
			changes = t.points(st, st.Scales[i], records)
		}
		for _, p := range t.round.Participants {
			all := changes[p.ID]
			if c, judged := claims[p.ID]; judged {
				all = append(all, c)
			}
			if err := t.change(p.ID, domain, records[p.ID], all...); err != nil {
				return err
			}
		}
	}
	return nil
}

// claims is the history entry of each holder whose answer the report judges.
func (t *lesson) claims(held map[string]holding) map[string]Change {
	out, news := map[string]Change{}, findingsOf(&t.Learned)
	for _, id := range t.round.IDs() {
		h := held[id]
		right, told := news.results[h.position]
		if !told {
			continue
		}
		c, stated := Change{Reason: ChangeWrongUnstated, Claim: true}, h.argument.Probability
		switch {
		case stated != nil && right:
			c.Reason = ChangeRight
		case stated != nil:
			c.Reason = ChangeWrong
		case right:
			c.Reason = ChangeRightUnstated
		}
		if stated != nil {
			c.Probability, t.Calibrated = millionths(*stated), append(t.Calibrated, id)
		}
		out[id] = c
	}
	return out
}

func millionths(p float64) int64 { return int64(math.RoundToEven(float64(p * 1e6))) }

// points lists, by agent, the changes of one scale's ratings: first what goes back, then what is earned.
func (t *lesson) points(st *stakes, sc *scale, records map[string]*Rating) map[string][]Change {
	news := findingsOf(&t.Learned)
	reversed, earned := st.revise(sc, findingsOf(t.state.Learned), findingsOf(t.state.Learned, &t.Learned), sc.Domain == t.ratedDomain())
	ratings := make([]reputation.Rating, len(st.Seats))
	for i, s := range st.Seats {
		ratings[i] = records[s.Agent].Standing.Rating
	}
	back := balances(withinBounds(reversed, ratings), len(ratings))
	for i := range ratings {
		ratings[i] += back[i]
	}
	out := map[string][]Change{}
	for i, step := range balances(withinBounds(earned, ratings), len(ratings)) {
		s := st.Seats[i]
		if back[i] != 0 {
			out[s.Agent] = append(out[s.Agent], Change{Reason: ChangeReversed, Step: int64(back[i])})
		}
		vindicated, settled := news.dissents[s.Agent]
		c := Change{Reason: ChangeOutcome, Step: int64(step), Claim: settled && s.Position == ""}
		switch {
		case vindicated:
			c.Reason = ChangeVindicated
		case c.Claim:
			c.Reason = ChangeRefuted
		case step == 0:
			continue
		}
		c.ExpectedNano = reputation.Settlement{Expected: st.meanExpected(sc, i)}.ExpectedNano()
		out[s.Agent] = append(out[s.Agent], c)
	}
	return out
}
