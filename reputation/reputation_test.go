package reputation

import (
	"encoding/json"
	"math"
	"math/big"
	"testing"

	"pgregory.net/rapid"

	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
	"github.com/deliberd/deliberd/machine"
)

func anyRating(t *rapid.T, name string) Rating {
	return Rating(rapid.Int64Range(int64(MinRating), int64(MaxRating)).Draw(t, name))
}

func TestARatingNeverLeavesItsBounds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := anyRating(t, "r")
		e := rapid.Float64Range(0, 1).Draw(t, "e")
		s := rapid.SampledFrom([]float64{0, 0.5, 1}).Draw(t, "s")
		k := DomainK(rapid.IntRange(0, 1000).Draw(t, "n"))
		after, err := Update(r, k, s, e)
		if err != nil || after < MinRating || after > MaxRating {
			t.Fatalf("update: %d, %v", after, err)
		}
		after, err = Vindicate(r, k, e)
		if err != nil || after < r || after > MaxRating {
			t.Fatalf("vindicate: %d, %v", after, err)
		}
		after, err = Refute(r, k, e)
		if err != nil || after > r || after < MinRating {
			t.Fatalf("refute: %d, %v", after, err)
		}
	})
}

func TestExpectationDoesNotDependOnTheOrderOfOpponents(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		own := anyRating(t, "own")
		n := rapid.IntRange(1, 12).Draw(t, "n")
		var opponents []Rating
		for range n {
			opponents = append(opponents, anyRating(t, "opponent"))
		}
		shuffled := rapid.Permutation(opponents).Draw(t, "shuffled")
		if a, b := Expected(own, opponents), Expected(own, shuffled); a != b {
			t.Fatalf("%.17g and %.17g", a, b)
		}
	})
}

func TestExpectationAgainstAnEqualIsHalf(t *testing.T) {
	if e := Expected(InitialRating, []Rating{InitialRating, InitialRating}); e != 0.5 {
		t.Fatalf("expected %g", e)
	}
	if e := Expected(1700*Micro, nil); e != 0.5 {
		t.Fatalf("without opponents: %g", e)
	}
}

func TestARoundOfEqualStepsKeepsTheSumOfTwoRatings(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a := Rating(rapid.Int64Range(900*Micro, 2300*Micro).Draw(t, "a"))
		b := Rating(rapid.Int64Range(900*Micro, 2300*Micro).Draw(t, "b"))
		out, err := Settle([]Player{{ScoreWon, a, Standing{Rating: a}}, {ScoreRejected, b, Standing{Rating: b}}}, true)
		if err != nil {
			t.Fatal(err)
		}
		if out[0].K != GlobalK || out[0].After.Rounds != 1 {
			t.Fatalf("settlement %+v", out[0])
		}
		// each side rounds once
		if d := out[0].After.Rating + out[1].After.Rating - a - b; d < -1 || d > 1 {
			t.Fatalf("the sum moved by %d micro-points", d)
		}
		if out[0].After.Rating < a || out[1].After.Rating > b {
			t.Fatalf("the winner lost or the loser won: %+v", out)
		}
	})
}

// Authors play against all other authors, supporters of the winner against the
// authors he beat; all over ratings before the round, and the step is added to
// the present one.
func TestEverybodyIsMeasuredAgainstTheirOwnOpponents(t *testing.T) {
	const won, lost, too, sup, also = 1500 * Micro, 1300 * Micro, 1000 * Micro, 1100 * Micro, 2000 * Micro
	players := []Player{
		{ScoreSupported, sup, Standing{sup + 7*Micro, 0}},
		{ScoreWon, won, Standing{won - 50*Micro, 3}},
		{ScoreRejected, lost, Standing{lost, 40}},
		{ScoreSupported, also, Standing{also, 200}},
		{ScoreRejected, too, Standing{too, 1}},
	}
	out, err := Settle(players, false)
	if err != nil {
		t.Fatal(err)
	}
	for i, opponents := range [][]Rating{{lost, too}, {lost, too}, {won, too}, {lost, too}, {won, lost}} {
		p := players[i]
		e := Expected(p.Before, opponents)
		want, err := Update(p.Standing.Rating, DomainK(p.Standing.Rounds), p.Score, e)
		if err != nil {
			t.Fatal(err)
		}
		if got := out[i]; got.After != (Standing{want, p.Standing.Rounds + 1}) || got.Before != p.Standing || got.Expected != e {
			t.Errorf("player %d: %+v, want %d at E %g", i, got, want, e)
		}
	}
}

func TestWhoHasNoOpponentIsNotScored(t *testing.T) {
	alone := []Player{{ScoreWon, InitialRating, NewStanding()}, {ScoreSupported, 1500 * Micro, NewStanding()}}
	out, err := Settle(alone, false)
	if err != nil || out[0].After != out[0].Before || out[1].After != out[1].Before {
		t.Fatalf("%+v, %v", out, err)
	}
}

func TestExperienceLowersKFrom32To8(t *testing.T) {
	if k := DomainK(0); k != 32 {
		t.Errorf("K(0) = %g", k)
	}
	if k := DomainK(-5); k != 32 {
		t.Errorf("K(-5) = %g", k)
	}
	for n := range 500 {
		if DomainK(n+1) > DomainK(n) || DomainK(n) < 8 {
			t.Fatalf("K(%d) = %g, K(%d) = %g", n, DomainK(n), n+1, DomainK(n+1))
		}
	}
}

func TestRhoFallsWithMiscalibrationAndStaysInRange(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := anyRating(t, "r")
		var c Calibration
		for range rapid.IntRange(0, 60).Draw(t, "n") {
			if err := c.Record(rapid.Int64Range(0, certain).Draw(t, "p"), rapid.Bool().Draw(t, "o")); err != nil {
				t.Fatal(err)
			}
		}
		d := Discount{rapid.Float64Range(0.01, 10).Draw(t, "error"), rapid.Float64Range(0.01, 10).Draw(t, "over"), rapid.Int64Range(1, 1000).Draw(t, "samples")}
		rho := d.Rho(r, c)
		if rho < MinRho || rho > MaxRho || rho > Factor(r) && Factor(r) >= MinRho {
			t.Fatalf("rho %g of factor %g", rho, Factor(r))
		}
		n, other := rapid.Int64Range(1, 1000).Draw(t, "samples seen"), rapid.Float64Range(0, 1).Draw(t, "other")
		less := rapid.Float64Range(0, 0.99).Draw(t, "less")
		more := rapid.Float64Range(less+0.001, 1).Draw(t, "more")
		if d.Factor(more, other, n) >= d.Factor(less, other, n) || d.Factor(other, more, n) >= d.Factor(other, less, n) {
			t.Fatalf("%+v does not fall from %g to %g", d, less, more)
		}
	})
}

func TestCalibrationIsExactInAnyOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		type prediction struct {
			p  int64
			ok bool
		}
		all := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) prediction {
			return prediction{rapid.Int64Range(0, certain).Draw(t, "p"), rapid.Bool().Draw(t, "ok")}
		}), 1, 80).Draw(t, "all")
		var a, b Calibration
		brier := new(big.Int)
		for _, p := range all {
			if err := a.Record(p.p, p.ok); err != nil {
				t.Fatal(err)
			}
			miss := p.p
			if p.ok {
				miss = certain - p.p
			}
			brier.Add(brier, new(big.Int).Mul(big.NewInt(miss), big.NewInt(miss)))
		}
		for _, p := range rapid.Permutation(all).Draw(t, "shuffled") {
			_ = b.Record(p.p, p.ok)
		}
		if a != b {
			t.Fatal("the order of predictions matters")
		}
		whole := new(big.Int).Mul(big.NewInt(a.Brier), big.NewInt(brierUnits))
		if whole.Add(whole, big.NewInt(a.BrierRest)).Cmp(brier) != 0 {
			t.Fatalf("brier %v, want %v", whole, brier)
		}
		m := a.Metrics()
		if d := *m.ECE - *m.OverconfidenceIndex - *m.UnderconfidenceIndex; math.Abs(d) > 1e-15 {
			t.Fatalf("ece is not oci + uci: %g", d)
		}
	})
}

func TestAConfidenceOnABinsEdgeFallsIntoTheUpperBinAndOneIntoTheLast(t *testing.T) {
	for p, bin := range map[int64]int{0: 0, 99_999: 0, 100_000: 1, 300_000: 3, 700_000: 7, 999_999: 9, 1_000_000: 9} {
		var c Calibration
		if err := c.Record(p, true); err != nil || c.Bins[bin].N != 1 {
			t.Errorf("%d: %v %v", p, c.Bins, err)
		}
	}
}

func TestStateRoundTripsAsIntegers(t *testing.T) {
	c := Calibration{}
	_ = c.Record(370_001, true)
	_ = c.Record(990_000, false)
	text, err := json.Marshal(struct {
		S Standing
		C Calibration
	}{Standing{1_206_077_975, 7}, c})
	if err != nil {
		t.Fatal(err)
	}
	var back struct {
		S Standing
		C Calibration
	}
	if err := json.Unmarshal(text, &back); err != nil || back.C != c || back.S.Rating != 1_206_077_975 {
		t.Fatalf("%s gives %+v, %v", text, back, err)
	}
}

func TestBadNumbersAreRefusedByCode(t *testing.T) {
	nan := math.NaN()
	var c Calibration
	checks := map[string]error{
		"score above 1":        second(Update(InitialRating, 32, 1.5, 0.5)),
		"NaN score":            second(Update(InitialRating, 32, nan, 0.5)),
		"negative expectation": second(Update(InitialRating, 32, 1, -0.1)),
		"NaN K":                second(Update(InitialRating, nan, 1, 0.5)),
		"zero K":               second(Vindicate(InitialRating, 0, 0.5)),
		"bonus of no chance":   second(Vindicate(InitialRating, 32, nan)),
		"cost of no chance":    second(Refute(InitialRating, 32, -1)),
		"confidence above 1":   c.Record(1_000_001, true),
		"negative confidence":  c.Record(-1, true),
		"score in a round":     second(Settle([]Player{{Standing: NewStanding(), Score: 2}}, false)),
	}
	for name, err := range checks {
		if r, ok := machine.IsRefusal(err); !ok || r.Code != machine.CodeOutOfRange || r.Fix == "" {
			t.Errorf("%s: %v", name, err)
		}
	}
	if c != (Calibration{}) {
		t.Error("a refused call changed state")
	}
}

func second[T any](_ T, err error) error { return err }
