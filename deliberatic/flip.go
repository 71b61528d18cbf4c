package deliberatic

import (
	"math"

	"github.com/deliberd/deliberd/semantics"
)

// maxRivals bounds how many rivals of the winner are tried.
const maxRivals = 8

// flips finds the smallest change of one argument's weight, within [0, 1],
// that makes another position win, and the one that leads to the other path.
// Strengths are linear in the weights under the fixed-point method where it is
// stable: there it is solved for. Elsewhere it is searched for, see
// [semantics.Result.SmallestTurn].
func flips(r *Round, result *semantics.Result, g *Graded, of []semantics.Position) (winner, path *Flip, err error) {
	if g.Second == "" {
		return nil, nil, nil
	}
	if r.Method != string(semantics.FixedPoint) || !result.Status.Stable() {
		return searchFlips(r, result, of)
	}
	influence, err := result.Influence()
	if err != nil {
		return nil, nil, err
	}
	sigma := map[string]float64{}
	for _, p := range of {
		strength, _ := result.Of(p.ID)
		sigma[p.ID] = strength.Sigma + float64(p.Delta)/nanoPerUnit
	}
	for i, rival := range g.Ranking[1:] {
		if i == maxRivals {
			break
		}
		slopes, err := influence.On(g.Winner, rival)
		if err != nil {
			return nil, nil, err
		}
		gap := sigma[g.Winner] - sigma[rival]
		if f := smallest(result, slopes, -gap); f != nil && (winner == nil || abs(f.ChangeNano) < abs(winner.ChangeNano)) {
			f.Then = rival
			winner = f
		}
		if i == 0 {
			tau := float64(r.TauNano) / nanoPerUnit
			if path = smallest(result, slopes, tau-gap); path != nil {
				path.Then = string(PathConflict)
				if gap <= tau {
					path.Then = string(PathFast)
				}
			}
		}
	}
	return winner, path, nil
}

// searchFlips is flips where strengths are not linear in the weights.
func searchFlips(r *Round, result *semantics.Result, positions []semantics.Position) (winner, path *Flip, err error) {
	turn, err := result.SmallestWinnerTurn(positions, r.TauNano)
	if err != nil {
		return nil, nil, err
	}
	if winner = flipOf(turn.Change); winner != nil {
		winner.Then = turn.Change.After.Winner
	}
	if turn, err = result.SmallestPathTurn(positions, r.TauNano); err != nil {
		return nil, nil, err
	}
	if path = flipOf(turn.Change); path != nil {
		path.Then = string(turn.Change.After.Path)
	}
	return winner, path, nil
}

func flipOf(c *semantics.Change) *Flip {
	if c == nil {
		return nil
	}
	return &Flip{Argument: c.Argument, FromNano: c.FromNano, ToNano: c.ToNano, ChangeNano: c.ToNano - c.FromNano}
}

// smallest is the smallest change of one weight that moves the gap by need; nil when none can.
func smallest(result *semantics.Result, slopes []float64, need float64) *Flip {
	var best *Flip
	for i, a := range result.Arguments {
		slope := float64(slopes[i] * a.Rho)
		if math.Abs(slope) < 1e-9 {
			continue
		}
		change := need / slope
		to := a.Weight + change
		if to < 0 || to > 1 {
			continue
		}
		f := &Flip{Argument: a.ID, FromNano: semantics.Nano(a.Weight), ToNano: semantics.Nano(to), ChangeNano: semantics.Nano(change)}
		if best == nil || abs(f.ChangeNano) < abs(best.ChangeNano) {
			best = f
		}
	}
	return best
}
