package report

import (
	"slices"
	"strings"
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

// busy is a run of 13 s, so that a tenth of a second is one bucket and 8 units wide.
func busy() *page {
	op := func(node string, call, took time.Duration, outcome history.Outcome) history.Op {
		return history.Op{Node: node, Call: call * ms, Return: (call + took) * ms, Outcome: outcome}
	}
	sample := func(at time.Duration, role string, ready bool, term uint64) history.Sample {
		return history.Sample{Node: "n1", At: at * ms, Role: role, Ready: ready, Term: term}
	}
	return newPage(&Run{History: &history.History{
		Ops: []history.Op{op("n1", 0, 10, history.Acknowledged), op("n1", 0, 1, history.Refused), op("n2", 100, 1, history.Acknowledged)},
		Samples: []history.Sample{sample(0, "follower", false, 7), sample(1000, "follower", true, 7), sample(2000, "leader", true, 7),
			sample(3000, "leader", false, 7), sample(4000, "follower", false, 8), sample(4100, "follower", true, 9)},
		Faults:    []history.Fault{{Nemesis: "kill", Nodes: []string{"n2"}, End: 1000 * ms}, {Nemesis: "ring", Nodes: []string{"n2"}, Start: 500 * ms, End: 1000 * ms}},
		Instances: []history.Instance{{Decided: true}, {Decided: true}, {At: 1000 * ms, View: 9}},
		Recovery:  &history.Recovery{Healed: 1000 * ms, Converged: 13000 * ms},
	}})
}

func TestChartsDrawEachOutcomeRoleAndViewInItsOwnClass(t *testing.T) {
	p := busy()
	for _, c := range []struct {
		figure      *figure
		class, want string
	}{
		{p.Timeline(), "acknowledged", box(left, 29.5, 7, 16.5) + box(left+8, 109.5, 7, 16.5)},
		{p.Timeline(), "fault", box(left, 56, 80, 15) + box(left+40, 73, 40, 15)},
		{p.Rate(), "refused", box(left, plotTop, 7, 80)},
		{p.Rate(), "band", box(left, 0, 80, 170) + box(left+40, 0, 40, 170)},
		{p.Rate(), "healed", line(left+80, 0, left+80, 170)},
		{p.Latency(), "dots refused", dot(left, latencyY(ms))},
		{p.Latency(), "median", line(left+4, latencyY(10*ms), left+12, latencyY(ms))},
		{p.Terms(), "follower", box(left+80, plotTop, 80, 18) + box(left+328, plotTop, 16, 18)},
		{p.Terms(), "leader", box(left+160, plotTop, 160, 18)},
		{p.Views().Figure, "point decided", dot(left, 76)},
		{p.Views().Figure, "point undecided", dot(left+80, plotTop)},
	} {
		var got strings.Builder
		for _, s := range c.figure.Shapes {
			if s.Class == c.class {
				got.WriteString(s.Path)
			}
		}
		if got.String() != c.want {
			t.Errorf("%s, %s: %s, want %s", c.figure.Name, c.class, &got, c.want)
		}
	}
	if v := p.Views(); v.Changed != 1 || v.Undecided != 1 {
		t.Errorf("%d changed, %d undecided", v.Changed, v.Undecided)
	}
}

func TestChartsLabelTheirAxesFaultsAndTermsWithinTheirHeight(t *testing.T) {
	const times = ",0 s,1 s,2 s,3 s,4 s,5 s,6 s,7 s,8 s,9 s,10 s,11 s,12 s,13 s"
	p := busy()
	for want, f := range map[string]*figure{
		"n1,kill,ring,n2":                   p.Timeline(),
		"0.1 ms,1 ms,10 ms,100 ms,1 s,10 s": p.Latency(),
		"n1,7,9,n2":                         p.Terms(), // term 8 has no room
		"view 0,view 1,view 2,higher":       p.Views().Figure,
	} {
		var seen []string
		for _, l := range f.Labels {
			if float64(l.Y) < f.Height {
				seen = append(seen, l.Text)
			}
		}
		if strings.Join(seen, ",") != want+times {
			t.Errorf("%s: %q", f.Name, seen)
		}
	}
}

func TestFaultsThatFitNoRowShareOneBelowWithoutTheirNames(t *testing.T) {
	p, f := newPage(&Run{History: &history.History{Faults: slices.Repeat([]history.Fault{{Nodes: []string{"n1"}}}, 8)}}), newFigure("")
	if bottom := p.faultBars(f, "n1", 0); bottom != 7*17 || len(f.Shapes) != 8 || len(f.Labels) != 6 {
		t.Error(bottom, f)
	}
}

func TestAxesStepByOneTwoOrFive(t *testing.T) {
	for v, want := range map[float64]float64{0: 1, 2: 2, 2.1: 5, 51: 100} {
		if got := roundUp(v); got != want {
			t.Errorf("%v: %v", v, got)
		}
	}
}
