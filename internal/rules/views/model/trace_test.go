package model

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	viewsim "github.com/deliberd/deliberd/internal/rules/views/sim"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/pbft/sim"
)

// record is the trace of the schedule that a campaign plays for a seed.
func record(pl *viewsim.Player, seed int64) (viewsim.Trace, bool) {
	sizes := viewsim.Sizes()
	return pl.Record(sim.NewPlan(seed, sim.Mix{Nodes: sizes[uint64(seed)%uint64(len(sizes))], Kinds: sim.Kinds()}))
}

var lineNumber = regexp.MustCompile(`line (\d+)\nfound`)

// check has Spin follow a trace. It returns the property that a step violates, and that step's index.
func check(t *testing.T, trace viewsim.Trace) (violated string, at int) {
	t.Helper()
	r := search{model: "trace", input: trace.String()}.must(t)
	if m := lineNumber.FindStringSubmatch(r.output); m != nil {
		line, _ := strconv.Atoi(m[1]) // the pattern has only digits
		return r.found, line - 1
	}
	if !strings.Contains(r.output, "line "+strconv.Itoa(len(trace)+1)+"\naccepted\n") {
		t.Fatalf("Spin has not read all %d steps:\n%s", len(trace), r.output)
	}
	return "", 0
}

func TestTracesOfTheMachineFollowTheRules(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	needSpin(t)
	pl, checked, steps := viewsim.NewPlayer(), 0, 0
	first := testmode.Seed(t) << 16
	for i := range testmode.Size[int64](200, 2000) {
		seed := first + i
		trace, fits := record(pl, seed)
		if !fits {
			continue
		}
		if violated, at := check(t, trace); violated != "" {
			t.Fatalf("seed %d violates %s with the last of these steps:\n%s", seed, violated, trace[:at+1])
		}
		checked, steps = checked+1, steps+len(trace)
	}
	t.Logf("%d traces with %d steps", checked, steps)
}

// In this schedule, one message both contradicts a reader's closing entry and gives it the last answer but its own.
func TestAReaderThatHasJustLeftItsViewMayCountItself(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	needSpin(t)
	trace, _ := record(viewsim.NewPlayer(), 117900885820860)
	settle := slices.IndexFunc(trace, func(s viewsim.Step) bool { return s.Kind == "settle" })
	if settle < 1 || trace[settle-1].Kind != "revoke" {
		t.Fatalf("the read does not end as its node leaves:\n%s", trace)
	}
	if violated, at := check(t, trace); violated != "" {
		t.Fatalf("the last of these steps violates %s:\n%s", violated, trace[:at+1])
	}
}

func TestMostSchedulesFitIntoATraceAndHaveEveryKindOfStep(t *testing.T) {
	t.Parallel()
	const seeds = 200
	pl, kinds, fitting := viewsim.NewPlayer(), map[string]bool{}, 0
	for seed := range int64(seeds) {
		trace, fits := record(pl, seed)
		if !fits {
			continue
		}
		fitting++
		for _, s := range trace {
			kinds[s.Kind] = true
		}
	}
	if fitting < seeds*9/10 {
		t.Errorf("only %d of %d schedules fit into the bounds of a trace", fitting, seeds)
	}
	for _, kind := range []string{"start", "final", "report", "adopt", "leave", "revoke", "enter", "answer", "settle"} {
		if !kinds[kind] {
			t.Errorf("no trace has a step %q", kind)
		}
	}
}

// A forgery changes a trace at a step of some kind. It returns nil if it does not apply there.
type forgery struct {
	kind   string
	change func(trace viewsim.Trace, at int) viewsim.Trace
}

// without removes the steps of some kinds before a step.
func without(kinds ...string) func(viewsim.Trace, int) viewsim.Trace {
	return func(trace viewsim.Trace, at int) viewsim.Trace {
		before := slices.DeleteFunc(slices.Clone(trace[:at]), func(s viewsim.Step) bool { return slices.Contains(kinds, s.Kind) })
		return append(before, trace[at])
	}
}

// twice repeats a step.
func twice(trace viewsim.Trace, at int) viewsim.Trace {
	return append(slices.Clone(trace[:at+1]), trace[at])
}

// afterReport has the node of a step report for the next view first.
func afterReport(trace viewsim.Trace, at int) viewsim.Trace {
	s := trace[at]
	if s.View != 1 {
		return nil
	}
	return append(slices.Clone(trace[:at]), viewsim.Step{Kind: "report", Node: s.Node, Other: 2}, s)
}

// ofGenesis has a step name the genesis in place of a certificate that its node has signed final for.
func ofGenesis(trace viewsim.Trace, at int) viewsim.Trace {
	s := trace[at]
	signed := func(o viewsim.Step) bool { return o.Kind == "store-final" && o.Node == s.Node }
	if s.Other != 2 || !slices.ContainsFunc(trace[:at], signed) {
		return nil
	}
	s.View, s.Head = 0, 0
	return append(slices.Clone(trace[:at]), s)
}

func TestForgedTracesAreRejectedAtTheForgedStep(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	needSpin(t)
	for name, f := range map[string]forgery{
		"a head is signed twice":          {"seen", twice},
		"a head is signed after a report": {"seen", afterReport},
		"a signature is sent unstored":    {"send-seen", without("store-seen")},
		"a checkpoint has no signatures":  {"finalize", without("store-final", "send-final")},
		"a report hides a certificate":    {"report", ofGenesis},
		"a start has no reports":          {"adopt", without("store-report", "send-report")},
		"a start is adopted twice":        {"adopt", twice},
		"an epoch is entered twice":       {"enter", twice},
		"a read ends without answers":     {"settle", without("answer")},
		"a step is none that the rules have": {"seen", func(trace viewsim.Trace, at int) viewsim.Trace {
			return append(slices.Clone(trace[:at]), viewsim.Step{Kind: "vote"})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			forged := forge(t, f)
			if violated, at := check(t, forged); violated != "FOLLOWS_THE_RULES" || at != len(forged)-1 {
				t.Errorf("step %d violates %q; want the last one to break the rules:\n%s", at, violated, forged)
			}
		})
	}
}

// forge applies a forgery to the first step of its kind, in the first schedule of four voters that allows it.
func forge(t *testing.T, f forgery) viewsim.Trace {
	t.Helper()
	pl := viewsim.NewPlayer()
	for seed := range int64(200) {
		trace, fits := pl.Record(sim.NewPlan(seed, sim.Mix{Nodes: 4, Kinds: sim.Kinds()}))
		at := slices.IndexFunc(trace, func(s viewsim.Step) bool { return s.Kind == f.kind })
		if !fits || at < 0 {
			continue
		}
		if forged := f.change(trace, at); forged != nil {
			return forged
		}
	}
	t.Fatalf("no schedule has a step %q to forge", f.kind)
	return nil
}
