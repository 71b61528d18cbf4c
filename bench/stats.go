package bench

import (
	"math"
	"slices"
	"time"
)

// series is the latencies of one operation in one restart.
type series []time.Duration

// percentile is by nearest rank, in microseconds; p is 1 to 100.
func (s series) percentile(p int) float64 {
	return micros(slices.Sorted(slices.Values(s))[(len(s)*p+99)/100-1])
}

func micros(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// Estimate sums up one figure over the restarts.
type Estimate struct {
	Median float64 `json:"median"`
	// Interval is the low and high end of a confidence interval of at least 95% for
	// the median; nil with fewer than six values, which allow none.
	Interval []float64 `json:"interval,omitempty"`
	Values   []float64 `json:"values"` // one a restart
}

// add leaves out the quotient of a time too short for the system's clock.
func (e *Estimate) add(v float64) {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return
	}
	e.Values = append(e.Values, v)
	e.Median, e.Interval = median(e.Values), interval(e.Values)
}

// scaled is e in another unit.
func (e Estimate) scaled(factor float64) (out Estimate) {
	for _, v := range e.Values {
		out.add(v * factor)
	}
	return out
}

// over divides e by another estimate, restart by restart.
func (e Estimate) over(other Estimate) (out Estimate) {
	for i, v := range e.Values[:min(len(e.Values), len(other.Values))] {
		out.add(v / other.Values[i])
	}
	return out
}

// interval is that of the sign test, which assumes no distribution: the true median is
// below sorted[k] as often as n coins show at most k heads.
func interval(values []float64) (ends []float64) {
	sorted, n := slices.Sorted(slices.Values(values)), len(values)
	exactly := math.Ldexp(1, -n)
	for k, atMost := 0, exactly; atMost <= 0.025; k++ {
		ends = []float64{sorted[k], sorted[n-1-k]}
		exactly *= float64(n-k) / float64(k+1)
		atMost += exactly
	}
	return ends
}
