package nemesis

import (
	"context"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/jepsen/cluster"
)

var clockFaults = []Nemesis{
	{Name: "clock-skew", Summary: "A node's wall clock jumps ahead or back, by 3 s to a day.", Needs: cluster.Clocks, traits: usesClock, inject: shiftClock(false)},
	{Name: "clock-strobe", Summary: "A node's wall clock jumps there and back several times a second.", Needs: cluster.Clocks, traits: usesClock, inject: shiftClock(true)},
}

// offsets in seconds lie on both sides of the five that nodes allow each other, and of the windows for ids and tokens.
var offsets = []int32{3, 4, 7, 30, 300, 7200, 86400}

func shiftClock(strobe bool) func(*injection) (string, error) {
	return func(in *injection) (string, error) {
		offset := offsets[in.random.IntN(len(offsets))] * (1 - 2*in.random.Int32N(2))
		period, shown, pid := in.millis(20, 200), false, 0
		in.repeat(period, func(ctx context.Context) {
			if now := in.node.PID(); (strobe || now != pid) && in.node.ShiftClock(offset) {
				pid = now // after a restart it is shifted again
			}
			shown = shown || in.clockShows(ctx, time.Duration(offset)*time.Second)
			if strobe {
				cluster.Sleep(ctx, period)
				in.node.ShiftClock(0)
			}
		})
		if !in.node.ShiftClock(0) {
			in.node.Kill()() // a new process has the machine's clock
		}
		return seen(shown, "its answers were dated %+d s", offset), nil
	}
}

// clockShows reports whether the Date of the node's HTTP answer is off by so much.
func (in *injection) clockShows(ctx context.Context, offset time.Duration) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodHead, in.node.URL, nil)
	if err != nil {
		return false
	}
	answer, err := in.HTTP.Do(request)
	if err != nil {
		return false
	}
	defer answer.Body.Close()
	date, err := http.ParseTime(answer.Header.Get("Date"))
	return err == nil && (time.Until(date)-offset).Abs() < 1500*time.Millisecond
}
