package reputation

import "slices"

// Standing is an agent's rating in one domain, or globally.
type Standing struct {
	Rating Rating `json:"rating"` // micro-points
	Rounds int    `json:"rounds"` // rounds settled: the experience that lowers K
}

// NewStanding is where everybody starts.
func NewStanding() Standing { return Standing{Rating: InitialRating} }

// Player is one agent's part in a round that ended with a verdict.
type Player struct {
	// Score is ScoreWon or ScoreRejected for the author of a position, and
	// ScoreSupported for who supported the winner without a position.
	Score  float64
	Before Rating // when the round opened: expectations rest on it
	// Standing is the present one, to which the step is added: other rounds
	// may have ended since this one opened.
	Standing Standing
}

// Settlement is what a round makes of one agent's standing.
type Settlement struct {
	Before   Standing
	After    Standing // equal to Before for who had no opponent
	K        float64
	Expected float64 // E; a dissent record keeps it, see ExpectedNano
}

// ExpectedNano is E at 1e-9, the exact form for records.
func (s Settlement) ExpectedNano() int64 { return nano(s.Expected) }

// Settle scores everybody in a round at once, in the order given. The authors
// of positions play against all other authors, supporters against the authors
// of the rejected positions. global chooses K₀ instead of K_d. It errs as [Update].
func Settle(players []Player, global bool) ([]Settlement, error) {
	out := make([]Settlement, len(players))
	for i, p := range players {
		opponents := opponentsOf(players, i)
		s := Settlement{Before: p.Standing, After: p.Standing, K: p.Standing.K(global), Expected: Expected(p.Before, opponents)}
		r, err := Update(p.Standing.Rating, s.K, p.Score, s.Expected)
		if err != nil {
			return nil, err
		}
		if len(opponents) > 0 {
			s.After = Standing{Rating: r, Rounds: p.Standing.Rounds + 1}
		}
		out[i] = s
	}
	return out, nil
}

// opponentsOf lists the ratings that player i is measured against.
func opponentsOf(players []Player, i int) []Rating {
	var out []Rating
	for j, o := range players {
		if j != i && o.Score != ScoreSupported && (players[i].Score != ScoreSupported || o.Score == ScoreRejected) {
			out = append(out, o.Before)
		}
	}
	return out
}

func sortedRatings(rs []Rating) []Rating {
	if slices.IsSorted(rs) {
		return rs
	}
	rs = slices.Clone(rs)
	slices.Sort(rs)
	return rs
}
