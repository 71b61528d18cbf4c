// Package reputation keeps how strong and how well calibrated an agent is:
// Deliberatic §6. It is pure; every value is exact integers, fit to be stored
// as JSON and hashed, and every update gives the same integers on every
// machine.
//
// A rating follows Elo (rating.go): it moves by K·(S − E), where S is 1 for
// the winning position, 0.5 for supporting the winner and 0 for a rejected
// one. E is the mean, over the opponents of the round, of the pairwise
// expectations 1/(1 + 10^((opponent − own)/400)); all ratings are those before
// the round, so the order of updates does not matter. K falls from 32 to 8
// with experience in the domain; the global rating always moves with K = 8.
// [Settle] scores a round.
//
// # Dissent
//
// Standing against a verdict moves nothing until somebody tells the outcome
// (dissent.go). If the dissent was right it earns the 1.5·K·(1 − E) of §6.1.
// The seed names no price for one that was wrong, so that opposing everything
// could only gain. Here it costs 1.5·K·max(E, 1 − E): among equals, in one's
// first round, 24 points either way. Where a share p of the verdicts turns out
// wrong, dissenting at random moves a rating by 1.5·K·(1 − E)·(2p − 1) points
// a time or less, which is no gain up to p = ½; whoever is right in more than
// half of his dissents gains. Simulated over a thousand rounds among equals
// with 30% of the verdicts wrong, from 1200 points: opposing everything leads
// to about 840, dissenting on a hunch that is right 8 times in 10 to about
// 1290, 9 times in 10 to about 1435.
//
// The author of a rejected position has paid K·E for it at the verdict and
// pays nothing more.
//
// # Weight
//
// Calibration compares stated probabilities with outcomes in ten bins. [Discount]
// turns rating and calibration into the factor ρ of the graded semantics,
// 0.5 to 2.
//
// [Settle], [Vindicate] and [Refute] are the rules of rounds under state-machine
// version 1, where ratings sink together when rounds reject several positions. Later
// rounds conserve points: package deliberatic scores them with this package's E and K,
// as docs/reference/reputation.md describes.
package reputation
