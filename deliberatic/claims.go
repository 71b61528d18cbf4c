package deliberatic

import (
	"math"

	"github.com/deliberd/deliberd/reputation"
)

// Claims counts an agent's answers and dissents whose outcome has been reported, in rounds
// under version 2 rules.
type Claims struct {
	Right int64 `json:"right"`
	Wrong int64 `json:"wrong"`
	// Of these, the answers that were held without a stated probability.
	UnstatedRight int64 `json:"unstated_right"`
	UnstatedWrong int64 `json:"unstated_wrong"`
}

func (c *Claims) count(reason ChangeReason) {
	switch reason {
	case ChangeRight, ChangeVindicated:
		c.Right++
	case ChangeWrong, ChangeRefuted:
		c.Wrong++
	case ChangeRightUnstated:
		c.Right++
		c.UnstatedRight++
	case ChangeWrongUnstated:
		c.Wrong++
		c.UnstatedWrong++
	}
}

// credit is how much of a win the agent gets before an outcome confirms it, in millionths:
// all of it until a claim proves wrong, then about the square of its share of right claims.
// An agent that wins by force therefore cannot live on the rounds that nobody checks.
func (c Claims) credit() int64 {
	share := reputation.Micro * (c.Right + 1) / (c.Right + c.Wrong + 1)
	return share * share / reputation.Micro
}

// rho is ρ of a record (§6.2). It takes the lowest of three calibration discounts, so that
// neither an omitted probability nor a trivially low one escapes it.
func (r *Rating) rho(d reputation.Discount) float64 {
	c := r.Claims
	if c == (Claims{}) {
		return d.Rho(r.Standing.Rating, r.Calibration)
	}
	var miss, over float64 // sums over the stated probabilities
	stated := r.Calibration.Metrics()
	if stated.N > 0 {
		miss, over = float64(*stated.ECE*float64(stated.N)), float64(*stated.OverconfidenceIndex*float64(stated.N))
	}
	unstated, wrong := float64(c.UnstatedRight+c.UnstatedWrong), float64(c.UnstatedWrong)
	n := stated.N + c.UnstatedRight + c.UnstatedWrong
	discount := func(miss, over float64) float64 { return d.Factor(miss/float64(max(n, 1)), over/float64(max(n, 1)), n) }
	// An omitted probability counts as certainty.
	certain := discount(miss+wrong, over+wrong)
	// It is also charged what chance can cost an honest one: an error of 2/√n, at most 1/2.
	unlucky := discount(miss+min(unstated/2, float64(2*math.Sqrt(unstated))), over)
	// Making a claim at all counts as giving it even odds.
	short := max(0, 0.5-float64(c.Right)/float64(c.Right+c.Wrong))
	even := d.Factor(short, short, c.Right+c.Wrong)
	return min(reputation.MaxRho, max(reputation.MinRho, float64(reputation.Factor(r.Standing.Rating)*min(certain, unlucky, even))))
}
