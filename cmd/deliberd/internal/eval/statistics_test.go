package eval

import (
	"fmt"
	"testing"
)

func TestIntervalsAndCalibrationMatchWorkedExamples(t *testing.T) {
	t.Parallel()
	c := calibrate([]float64{0.5, 0.58, 0.9, 1}, []float64{1, 1, 1, 0})
	for _, example := range []struct {
		got  any
		want string
	}{
		{wilson(0.5, 100), "[0.4038 0.5962]"},
		{wilson(0, 10), "[0.0000 0.2775]"},
		{wilson(1, 10), "[0.7225 1.0000]"},
		{pairedGain([]float64{1, 1, 0, 1}, []float64{0, 1, 0, 1}), "{0.2500 [-0.2400 0.7400]}"},
		{pairedGain([]float64{1}, []float64{0.5}), "{0.5000 [-1.0000 1.0000]}"},
		{[]float64{c.Error, c.Brier}, "[0.4550 0.3591]"},
		{[]float64{c.Bins[0].From, c.Bins[0].Probability, c.Bins[0].Accuracy, c.Bins[1].To, c.Bins[1].Accuracy}, "[0.5000 0.5400 1.0000 1.0000 0.5000]"},
	} {
		if got := fmt.Sprintf("%.4f", example.got); got != example.want {
			t.Errorf("got %s, want %s", got, example.want)
		}
	}
}
