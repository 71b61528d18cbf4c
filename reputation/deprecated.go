package reputation

import "github.com/deliberd/deliberd/machine"

// CodeAlreadyVindicated refuses a second bonus for one dissent.
//
// Deprecated: Only [Dissent.Vindicate] uses it; the cluster refuses with already_learned.
const CodeAlreadyVindicated = "already_vindicated"

// Dissent remembers a dissenter's expected score until the dissent turns out right.
//
// Deprecated: Keep [Settlement.ExpectedNano] and call [Vindicate].
type Dissent struct {
	Expected   int64 `json:"expected"` // in units of 1e-9
	Vindicated bool  `json:"vindicated"`
}

// Vindicate returns the rating with the dissenter's bonus. The second call refuses with already_vindicated.
//
// Deprecated: Use the function [Vindicate].
func (d *Dissent) Vindicate(r Rating, k float64) (Rating, error) {
	if d.Vindicated {
		return r, machine.Refuse(CodeAlreadyVindicated, "", "this dissent has had its bonus")
	}
	after, err := Vindicate(r, k, float64(d.Expected)/1e9)
	if err != nil {
		return r, err
	}
	d.Vindicated = true
	return after, nil
}

// Rho is the factor ρ of the graded semantics under the default discount.
//
// Deprecated: Use [Discount.Rho].
func Rho(r Rating, c Calibration) float64 {
	return UsualDiscount.Rho(r, c)
}

// RhoNano is [Rho] in units of 1e-9.
//
// Deprecated: Use [Discount.Rho].
func RhoNano(r Rating, c Calibration) int64 { return nano(Rho(r, c)) }

// RhoOf is ρ for a given discount factor in (0, 1].
//
// Deprecated: Use [Discount.Rho].
func RhoOf(r Rating, discount float64) float64 {
	return min(MaxRho, max(MinRho, float64(Factor(r)*discount)))
}
