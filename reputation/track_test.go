package reputation_test

import (
	"math"
	"testing"

	"github.com/deliberd/deliberd/reputation"
)

func TestTracksStayWithinTheirBoundsAndKeepLearning(t *testing.T) {
	t.Parallel()
	overall, offset := reputation.NewTrack(), reputation.Track{}
	for _, c := range []struct {
		p                      float64
		right                  bool
		overall, offset, voice int64
	}{{0, true, 1_500_000, 500_000, 1_500_000}, {1, false, 0, -500_000, 0}} {
		for range 200 {
			overall, offset = reputation.Learn(overall, offset, c.p, c.right)
		}
		if overall.Weight != c.overall || offset.Weight != c.offset || reputation.Voice(overall, offset) != c.voice {
			t.Errorf("%+v and %+v, want %+v", overall, offset, c)
		}
	}
	if next, _ := reputation.Learn(overall, offset, 0, true); next.Weight != 25_000 || next.Outcomes != 401 {
		t.Errorf("after 400 surprises the step is %+v", next)
	}
}

func TestChancesOfTheLargestPanelAreFinite(t *testing.T) {
	t.Parallel()
	if p := reputation.Chances([]int64{255 * 1_500_000, 0}, 256, false); math.Abs(p[0]-1) > 1e-9 || p[1] <= 0 {
		t.Error(p)
	}
}
