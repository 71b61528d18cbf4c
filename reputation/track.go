package reputation

import (
	"math"

	"github.com/deliberd/deliberd/internal/base/detmath"
)

// Track is one weight of the track-record rule: an agent's overall weight, or its offset
// in a domain. The rule is online logistic regression with an adaptive step.
type Track struct {
	Weight   int64 `json:"weight_micro"`
	Errors   int64 `json:"errors_micro"` // sum of squared errors, which shortens the step
	Outcomes int   `json:"outcomes"`     // that it has learned from
}

// Constants of the track-record rule. Weights and errors are in millionths.
const (
	startWeight = Micro / 2
	maxWeight   = 3 * Micro / 2
	maxOffset   = Micro / 2
	maxErrors   = 99 * Micro // so that the step never becomes too short to follow a change
	weightStep  = 0.25
	offsetStep  = 0.1
	usualVoices = 5 // the panel size for which the constants were fitted
)

// NewTrack is the overall weight of an agent without outcomes. Its offsets start as the zero Track.
func NewTrack() Track { return Track{Weight: startWeight} }

// Voice is the weight of an agent's voice in a domain, in millionths: 0 to 1.5.
func Voice(overall, offset Track) int64 { return min(maxWeight, max(0, overall.Weight+offset.Weight)) }

// Learn returns an agent's overall weight and domain offset after an outcome. p is the
// probability that the verdict gave to the agent's answer.
func Learn(overall, offset Track, p float64, right bool) (Track, Track) {
	miss := -p
	if right {
		miss = 1 - p
	}
	return overall.step(miss, weightStep, 0, maxWeight), offset.step(miss, offsetStep, -maxOffset, maxOffset)
}

func (t Track) step(miss, rate float64, least, most int64) Track {
	t.Errors = min(maxErrors, t.Errors+int64(micro(float64(miss*miss))))
	change := micro(float64(rate*miss) / math.Sqrt(1+float64(t.Errors)/Micro))
	t.Weight = min(most, max(least, t.Weight+int64(change)))
	t.Outcomes++
	return t
}

// Chances returns the probability that each answer is right, from the summed voices for
// it, in millionths, and the number of voices. Unless the answers are exhaustive, some
// probability is left for those that nobody gave.
func Chances(sums []int64, voices int, exhaustive bool) []float64 {
	scale := math.Sqrt(usualVoices/float64(max(1, voices))) / Micro
	chances, total := make([]float64, len(sums)), 1.0
	if exhaustive {
		total = 0
	}
	for i, sum := range sums {
		chances[i] = detmath.Exp(float64(float64(sum) * scale))
		total += chances[i]
	}
	for i := range chances {
		chances[i] /= total
	}
	return chances
}
