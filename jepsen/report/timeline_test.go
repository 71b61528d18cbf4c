package report

import (
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

func TestChartsPutEachThingAtItsTimeNodeAndValue(t *testing.T) {
	op := history.Op{Node: "n2", Call: 6500 * ms, Return: 6600 * ms, Outcome: history.Unknown}
	p := newPage(&Run{History: &history.History{
		Ops:     []history.Op{op, op},
		Samples: []history.Sample{{Node: "n10", Role: "leader"}, {Node: "n2", At: 13 * time.Second}},
		Exits:   []history.Exit{{Node: "n10", At: op.Call}},
		Faults:  []history.Fault{{Nodes: []string{"n2"}, End: op.Call}},
	}})
	const middle = (left + right) / 2
	only := func(f *figure, class, path string) {
		t.Helper()
		if got := slices.DeleteFunc(f.Shapes, func(s shape) bool { return s.Class != class }); len(got) != 1 || got[0].Path != path {
			t.Errorf("%s: %v, want %s", f.Name, got, path)
		}
	}
	only(p.Timeline(), "fault", box(left, 10, middle-left, 15))
	only(p.Timeline(), "exit", diamond(middle, 91))
	only(p.Latency(), "dots unknown", dot(middle, latencyBottom-(latencyBottom-plotTop)*3/5)) // three of five decades
	only(p.Terms(), "leader", box(left, 36, 16, 18))
	if labels := p.Rate().Labels; !slices.Contains(labels, label{"end", "20/s", left - 8, plotTop}) {
		t.Errorf("two operations in a tenth of a second: %v", labels)
	}
}
