package eval

import "math"

// z95 is the standard normal quantile of a two-sided 95% interval.
const z95 = 1.959963984540054

// Interval is the lower and upper bound of a 95% confidence interval.
type Interval [2]float64

// Estimate is a mean with its 95% confidence interval.
type Estimate struct {
	Mean     float64  `json:"mean"`
	Interval Interval `json:"interval"`
}

func mean(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	return sum / float64(len(values))
}

// wilson is the Wilson score interval of a proportion p among n > 0 trials.
func wilson(p float64, n int) Interval {
	k := z95 * z95 / float64(n)
	center, half := (p+k/2)/(1+k), math.Sqrt(k*p*(1-p)+k*k/4)/(1+k)
	return Interval{max(0, min(p, center-half)), min(1, max(p, center+half))}
}

// pairedGain estimates the mean of a[i] - b[i] by the normal approximation. One pair
// says nothing about the variance, so its interval is the whole range.
func pairedGain(a, b []float64) Estimate {
	n, gain := float64(len(a)), mean(a)-mean(b)
	if n < 2 {
		return Estimate{gain, Interval{-1, 1}}
	}
	squares := 0.0
	for i := range a {
		deviation := a[i] - b[i] - gain
		squares += deviation * deviation
	}
	half := z95 * math.Sqrt(squares/(n-1)/n)
	return Estimate{gain, Interval{max(-1, gain-half), min(1, gain+half)}}
}

const calibrationBins = 10

// Calibration compares the verdicts' probabilities with how often they were right.
type Calibration struct {
	Error float64 `json:"error"` // expected calibration error: the bins' mean gap, weighted by size
	Brier float64 `json:"brier"` // mean squared error of the probabilities
	Bins  []Bin   `json:"bins"`  // those of ten equal bins that are not empty
}

// Bin holds the verdicts with a probability in [From, To). The last bin includes 1.
type Bin struct {
	From        float64 `json:"from"`
	To          float64 `json:"to"`
	Tasks       int     `json:"tasks"`
	Probability float64 `json:"probability"` // mean
	Accuracy    float64 `json:"accuracy"`
}

// calibrate takes each verdict's probability, and 1 or 0 for whether it was right.
// It returns nil if there are no verdicts.
func calibrate(probabilities, right []float64) *Calibration {
	if len(probabilities) == 0 {
		return nil
	}
	c, n := &Calibration{}, float64(len(probabilities))
	var sums [calibrationBins]Bin
	for i, p := range probabilities {
		b := &sums[min(int(p*calibrationBins), calibrationBins-1)]
		b.Tasks++
		b.Probability += p
		b.Accuracy += right[i]
		c.Brier += (p - right[i]) * (p - right[i]) / n
	}
	for i, b := range sums {
		if size := float64(b.Tasks); size > 0 {
			c.Error += math.Abs(b.Probability-b.Accuracy) / n
			c.Bins = append(c.Bins, Bin{float64(i) / calibrationBins, float64(i+1) / calibrationBins, b.Tasks, b.Probability / size, b.Accuracy / size})
		}
	}
	return c
}
