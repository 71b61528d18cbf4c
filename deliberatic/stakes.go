package deliberatic

import (
	"math"

	"github.com/deliberd/deliberd/reputation"
)

// Under version 2 rules a round moves rating points only from one participant to another.
// Each pair on different sides plays one Elo match (§6.1) with the mean of their K. The
// matches are divided by the size of the larger side, so that a lone participant moves by
// the specification's K·(S − E), with E the mean over its opponents.

// vindicationBonus is how much more than a match a dissent moves a rating (§6.1).
const vindicationBonus = 1.5

// stakes is what a round's end fixes for scoring it, then and when outcomes are reported.
type stakes struct {
	Winner string   `json:"winner,omitempty"` // position; empty without a verdict
	Seats  []seat   `json:"seats"`            // holders, then other dissenters, each ascending by agent
	Scales []*scale `json:"scales"`           // the round's domain, then the global ratings

	sides   map[string]int // seats by position
	holders int
}

// seat is a participant that the round scores.
type seat struct {
	Agent    string `json:"agent"`
	Position string `json:"position,omitempty"` // that it holds; empty for a dissenter that holds none
}

// scale is the ratings of one domain, or the global ones, with an entry for each seat.
type scale struct {
	Domain  string                `json:"domain,omitempty"`
	Opening []reputation.Rating   `json:"opening"` // expectations rest on these
	Ending  []reputation.Standing `json:"ending"`  // K and the bounds of the verdict's move rest on these
	Credit  []int64               `json:"credit"`  // millionths: see Claims.credit
}

// transfer moves micro-points between two seats.
type transfer struct {
	from, to int
	points   reputation.Rating
}

func (st *stakes) countSides() {
	st.sides, st.holders = map[string]int{}, 0
	for _, s := range st.Seats {
		st.sides[s.Position]++
		if s.Position != "" {
			st.holders++
		}
	}
}

// expected is E of seat i against seat j.
func (sc *scale) expected(i, j int) float64 {
	return reputation.Expected(sc.Opening[i], sc.Opening[j:j+1])
}

// match is what seat to takes from seat from: share of their K, divided by the larger side.
func (st *stakes) match(sc *scale, from, to int, share float64) transfer {
	own := st.sides[st.Seats[to].Position]
	others := st.holders - own
	if st.Seats[from].Position == "" || st.Seats[to].Position == "" {
		own, others = st.sides[""], st.sides[st.Winner]
	}
	k := (sc.Ending[from].K(sc.Domain == "") + sc.Ending[to].K(sc.Domain == "")) / 2
	points := float64(k*share) / float64(max(own, others))
	return transfer{from, to, reputation.Rating(math.RoundToEven(float64(points * reputation.Micro)))}
}

// provisional is what the verdict moves from the holders of other answers to the winner's.
func (st *stakes) provisional(sc *scale) []transfer {
	var all []transfer
	for to, winner := range st.Seats[:st.holders] {
		for from, loser := range st.Seats[:st.holders] {
			if winner.Position == st.Winner && loser.Position != st.Winner {
				credit := float64(sc.Credit[to]) / reputation.Micro
				all = append(all, st.match(sc, from, to, float64(credit*sc.expected(from, to))))
			}
		}
	}
	ratings := make([]reputation.Rating, len(sc.Ending))
	for i, s := range sc.Ending {
		ratings[i] = s.Rating
	}
	return withinBounds(all, ratings)
}

// withinBounds reduces transfers in proportion, so that no seat pays more than it has above
// the lowest rating or gets more than fits below the highest. A negative transfer is turned round.
func withinBounds(all []transfer, ratings []reputation.Rating) []transfer {
	pays, gets := make([]reputation.Rating, len(ratings)), make([]reputation.Rating, len(ratings))
	for i, t := range all {
		if t.points < 0 {
			t = transfer{t.to, t.from, -t.points}
			all[i] = t
		}
		pays[t.from] += t.points
		gets[t.to] += t.points
	}
	for i, t := range all {
		if room := ratings[t.from] - reputation.MinRating; pays[t.from] > room {
			all[i].points = t.points * room / pays[t.from]
		}
		if room := reputation.MaxRating - ratings[t.to]; gets[t.to] > room {
			all[i].points = min(all[i].points, t.points*room/gets[t.to])
		}
	}
	return all
}

// balances is what transfers add to each of n seats. The sum is 0.
func balances(all []transfer, n int) []reputation.Rating {
	out := make([]reputation.Rating, n)
	for _, t := range all {
		out[t.from] -= t.points
		out[t.to] += t.points
	}
	return out
}

// judgeHolders is judge under version 2 rules. It stores the stakes, with or without a verdict.
func (s *step) judgeHolders(v *Verdict, args []*Argument) ([]*ledger, error) {
	held, st := holders(args), &stakes{Winner: v.Winner}
	for _, id := range s.round.IDs() {
		if h, holds := held[id]; holds {
			st.Seats = append(st.Seats, seat{id, h.position})
		}
	}
	votes, err := s.lastVotes()
	if err != nil {
		return nil, err
	}
	v.Dissents = dissenters(s.round, v, args, votes)
	for _, d := range v.Dissents {
		if d.Position == "" {
			st.Seats = append(st.Seats, seat{Agent: d.Agent})
		}
	}
	if st.countSides(); len(st.sides) < 2 {
		return nil, nil // nobody has an opponent
	}
	s.Work.Spend(len(st.Seats) * len(st.Seats) / 4)
	var ledgers []*ledger
	for _, domain := range s.scales() {
		sc, records, err := s.scaleOf(domain, st.Seats)
		if err != nil {
			return nil, err
		}
		st.Scales = append(st.Scales, sc)
		if v.Winner != "" && st.sides[v.Winner] < st.holders {
			ledgers = append(ledgers, st.ledger(sc, records))
		}
	}
	st.expectOf(v.Dissents)
	return ledgers, s.save(key('S', s.round.ID), st)
}

// scaleOf reads where the seats stand in a domain.
func (s *step) scaleOf(domain string, seats []seat) (sc *scale, records []*Rating, err error) {
	sc = &scale{Domain: domain}
	for _, seat := range seats {
		r, _, err := s.rating(seat.Agent, domain)
		if err != nil {
			return nil, nil, err
		}
		global := r
		if domain != "" {
			if global, _, err = s.rating(seat.Agent, ""); err != nil {
				return nil, nil, err
			}
		}
		records = append(records, r)
		sc.Opening, sc.Ending = append(sc.Opening, s.before(seat.Agent, domain)), append(sc.Ending, r.Standing)
		sc.Credit = append(sc.Credit, min(r.Claims.credit(), global.Claims.credit()))
	}
	return sc, records, nil
}

// ledger is the verdict's move of the holders' ratings.
func (st *stakes) ledger(sc *scale, records []*Rating) *ledger {
	l := &ledger{domain: sc.Domain, records: records}
	steps := balances(st.provisional(sc), len(st.Seats))
	for i, s := range st.Seats[:st.holders] {
		score, now := reputation.ScoreRejected, sc.Ending[i]
		if s.Position == st.Winner {
			score = reputation.ScoreWon
		}
		l.parts = append(l.parts, part{s.Agent, score})
		l.moves = append(l.moves, reputation.Settlement{Before: now, After: reputation.Standing{Rating: now.Rating + steps[i], Rounds: now.Rounds + 1}, Expected: st.meanExpected(sc, i)})
	}
	return l
}

// meanExpected is E of a seat: against the holders of other answers or, if it holds none, of the winner.
func (st *stakes) meanExpected(sc *scale, i int) float64 {
	own := st.Seats[i].Position
	var opponents []reputation.Rating
	for j, s := range st.Seats[:st.holders] {
		if s.Position != own && (own != "" || s.Position == st.Winner) {
			opponents = append(opponents, sc.Opening[j])
		}
	}
	return reputation.Expected(sc.Opening[i], opponents)
}

// expectOf gives each dissent its E in the round's domain.
func (st *stakes) expectOf(dissents []Dissent) {
	for i, s := range st.Seats {
		for j := range dissents {
			if dissents[j].Agent == s.Agent {
				dissents[j].ExpectedNano = reputation.Settlement{Expected: st.meanExpected(st.Scales[0], i)}.ExpectedNano()
			}
		}
	}
}
