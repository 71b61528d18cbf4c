package jepsen

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/nemesis"
	"github.com/deliberd/deliberd/jepsen/report"
	"github.com/deliberd/deliberd/machine"
)

func generated(t testing.TB, seed uint64, m Mix) Schedule {
	t.Helper()
	s := DefaultSchedule()
	s.Seed, s.Nodes, s.Duration = seed, 7, 5*time.Minute
	s, err := Generate(s, m)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func has(s Schedule, name string) bool {
	return slices.ContainsFunc(s.Faults, func(f nemesis.Fault) bool { return f.Nemesis == name })
}

func TestASeedFixesAScheduleThatSurvivesItsFile(t *testing.T) {
	s := generated(t, 1, Mix{Overlap: 3})
	read, err := ParseSchedule(s.Encode())
	if err != nil || !reflect.DeepEqual(read, generated(t, 1, Mix{Overlap: 3})) || slices.Equal(s.Faults, generated(t, 2, Mix{Overlap: 3}).Faults) {
		t.Errorf("%v\n%s", err, s.Encode())
	}
}

func TestGeneratedFaultsAreAllOfTheMixAndOverlapAsFarAsAsked(t *testing.T) {
	for overlap := 1; overlap <= maxOverlap; overlap++ {
		s, most := generated(t, 3, Mix{Overlap: overlap, Nemeses: []string{"partition", "kill"}, Targets: []string{"n2"}}), 0
		for _, n := range nemesis.Nemeses {
			if has(s, n.Name) != (n.Group == "partition" || n.Name == "kill") {
				t.Errorf("has %s: %v", n.Name, has(s, n.Name))
			}
		}
		for _, f := range s.Faults {
			most = max(most, len(slices.DeleteFunc(slices.Clone(s.Faults), func(g nemesis.Fault) bool { return g.At > f.At || g.At+g.For < f.At })))
			if f.Target != "n2" || f.At >= s.Duration {
				t.Errorf("%+v", f)
			}
		}
		if most != overlap {
			t.Errorf("%d faults at a time, want %d", most, overlap)
		}
	}
}

func TestAnAttackLastsToTheEndOfItsRun(t *testing.T) {
	progress := map[int]time.Duration{1: 10 * time.Second, 2: 20500 * time.Millisecond}
	wait := map[int]time.Duration{1: 12500 * time.Millisecond, 2: 20500 * time.Millisecond}
	for from, voters := range map[string]int{"leader": 1, "follower": 1, "pair": 2} {
		s, err := AttackSchedule("fork", from, 20*time.Second)
		if err != nil || len(s.Faults) != voters || s.Nodes != 3*voters+1 || s.Operators != s.Nodes || s.Progress != progress[voters] || s.demands().Wait != wait[voters] {
			t.Errorf("%s: %v\n%s", from, err, s.Encode())
		}
		for _, f := range s.Faults {
			if f.At+f.For != s.Duration {
				t.Errorf("%s: %+v in a run of %v", from, f, s.Duration)
			}
		}
	}
	for _, bad := range [][2]string{{"kill", "leader"}, {"fork", "all"}} {
		if _, err := AttackSchedule(bad[0], bad[1], time.Minute); err == nil {
			t.Errorf("%s from %s is accepted", bad[0], bad[1])
		}
	}
}

func TestTenSeedsGiveTheAdversaryEveryRoleAndSchedulesThatSurviveTheirFiles(t *testing.T) {
	roles := map[string]bool{}
	for seed := range uint64(10) {
		s, err := AdversarySchedule(seed, time.Minute)
		again, failed := ParseSchedule(s.Encode())
		if err != nil || failed != nil || again.Limits != adversaryLimits || !slices.Equal(again.Faults, s.Faults) {
			t.Errorf("%v, %v:\n%s", err, failed, s.Encode())
		}
		roles[s.Faults[0].Nemesis+s.Faults[0].Target] = true
	}
	if len(roles) != 6 {
		t.Errorf("the roles are %v", roles)
	}
}

func TestASoakComesToEverySizeWorkloadAndNemesis(t *testing.T) {
	base, seen := DefaultSchedule(), map[any]bool{}
	fewest := len(base.Workloads)
	for base.Seed = range 100 {
		s, m, err := Rotate(base, Mix{})
		if filled, failed := Generate(s, m); err != nil || failed != nil || len(filled.Faults) == 0 {
			t.Fatal(m, err, failed)
		}
		seen[s.Nodes], fewest = true, min(fewest, len(s.Workloads))
		for _, name := range slices.Concat(s.Workloads, m.Nemeses) {
			seen[name] = true
		}
	}
	if len(seen) != 5+len(base.Workloads)+len(nemesis.Nemeses) || fewest != 2 {
		t.Errorf("%v, with at least %d workloads", seen, fewest)
	}
}

var badSchedules = map[string]string{
	"":                 "no schedule",
	"node: 4":          `unknown key "node"`,
	"nodes: 2":         "nodes is 2",
	"nodes: 8":         "nodes is 8",
	"operators: 5":     "operators is 5",
	"throughput: .nan": "not a number",
	"throughput: 0.5":  "progress bound",
	"{operators: 2, faults: [{nemesis: join}]}": "one operator",
	"clients: 1":                  "clients is 1",
	"workloads: []":               "workloads is 0",
	"workloads: [bank]":           `no workload "bank"`,
	"duration: 30":                "no schedule",
	"duration: 1h":                "duration is 1h",
	"election: 0s":                "election is 0s",
	"faults: [{nemesis: meteor}]": `no nemesis "meteor"`,
	"faults: [{nemesis: kill, target: boss}]":            `no target "boss"`,
	"faults: [{nemesis: kill, for: -1s}]":                "for of fault 1",
	"faults: [{nemesis: kill, at: 2s}, {nemesis: kill}]": "at of fault 2",
}

func TestBadSchedulesAreRefusedWithWhatIsWrong(t *testing.T) {
	for text, want := range badSchedules {
		_, err := ParseSchedule([]byte(text))
		if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeBadSchedule || !strings.Contains(r.Message, want) || r.Fix == "" {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestTheKeptSchedulesAreValidAndTheMatrixHasEveryNemesis(t *testing.T) {
	files, _ := filepath.Glob("schedules/*/*.yaml")
	var matrix Schedule
	for _, file := range files {
		text, _ := os.ReadFile(file)
		s, err := ParseSchedule(text)
		if err != nil {
			t.Errorf("%s: %v", file, err)
		}
		if filepath.Dir(file) == "schedules/matrix" {
			matrix.Faults = append(matrix.Faults, s.Faults...)
		}
	}
	for _, n := range nemesis.Nemeses {
		if !has(matrix, n.Name) {
			t.Errorf("the matrix lacks %s", n.Name)
		}
	}
}

func TestOnlyAnAttackThatEndsAStrictScheduleIsProlonged(t *testing.T) {
	for text, want := range map[string][]bool{
		"{strict: true, faults: [{nemesis: silence}, {nemesis: equivocate}]}": {false, true},
		"{strict: true, faults: [{nemesis: equivocate}, {nemesis: kill}]}":    {false, false},
		"{faults: [{nemesis: kill}, {nemesis: equivocate}]}":                  {false, false},
	} {
		s, err := ParseSchedule([]byte(text))
		if err != nil || s.prolongs(0) != want[0] || s.prolongs(1) != want[1] {
			t.Errorf("%s: %v, want %v", text, err, want)
		}
	}
}

func FuzzParseSchedule(f *testing.F) {
	f.Add([]byte("seed: 3\nfaults: [{at: 1s, for: 2s, nemesis: kill, target: n1, seed: 4}]"))
	for text := range badSchedules {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		if s, err := ParseSchedule(text); err == nil {
			if again, err := ParseSchedule(s.Encode()); err != nil || !bytes.Equal(again.Encode(), s.Encode()) {
				t.Errorf("%v\n%s", err, s.Encode())
			}
		}
	})
}

func TestShrinkKeepsJustWhatTheFailureNeeds(t *testing.T) {
	runs := 0
	s, err := Shrink(generated(t, 1, Mix{Overlap: 2}), func(s Schedule) (bool, error) {
		runs++
		return has(s, "pause") && has(s, "ring") && slices.Contains(s.Workloads, "agora") && s.Clients >= 3 && s.Nodes >= 5, s.Check()
	})
	if err != nil || len(s.Faults) != 2 || len(s.Workloads) != 1 || s.Clients != 4 || s.Nodes != 5 || s.Duration > 15*time.Second || runs > 80 {
		t.Errorf("%v after %d runs:\n%s", err, runs, s.Encode())
	}
}

func TestShrinkStopsAtAnErrorWithTheSmallestSoFar(t *testing.T) {
	s, err := Shrink(generated(t, 1, Mix{Overlap: 1}), func(s Schedule) (bool, error) {
		if s.Nodes < 7 {
			return false, os.ErrClosed
		}
		return true, nil
	})
	if !errors.Is(err, os.ErrClosed) || s.Nodes != 7 || len(s.Faults) != 0 {
		t.Errorf("%v\n%s", err, s.Encode())
	}
}

func TestShrinkingClosesGapsAndKeepsOverlaps(t *testing.T) {
	s, _ := ParseSchedule([]byte("faults: [{nemesis: kill, at: 9s, for: 3s}, {nemesis: ring, at: 10s, for: 1s}, {nemesis: eio, at: 25s}]"))
	packed := slices.Collect(lessTime(s))[0]
	if got := fmt.Sprint(packed.Faults[0].At, packed.Faults[1].At, packed.Faults[2].At, packed.Duration); got != "2s 3s 7s 9s" {
		t.Error(got)
	}
}

func TestTotalsNameTheRunsThatFailed(t *testing.T) {
	var totals Totals
	for dir, took := range map[string]time.Duration{"slow": 9, "quick": 1} {
		totals.Add(report.Judge(&history.History{Recovery: &history.Recovery{Converged: took, Bound: 5}, Ops: []history.Op{{Outcome: history.Acknowledged}, {}},
			Faults: []history.Fault{{Nemesis: "kill", Effect: "ended"}, {Nemesis: "ring"}, {Nemesis: "eio", Skipped: "no seccomp"}}}, ""), dir)
	}
	want := Totals{Runs: 2, Failed: []string{"slow"}, Operations: 4, Acknowledged: 2, Faults: 4, Effects: map[string]int{"kill": 2}, Recoveries: []time.Duration{1, 9}}
	if !reflect.DeepEqual(totals, want) {
		t.Errorf("%+v", totals)
	}
}

func TestARunDoesNotOverwriteAnother(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := Harness{}.Run(ctx, DefaultSchedule(), filepath.Dir(t.TempDir()))
	if r, ok := machine.IsRefusal(err); !ok || r.Code != machine.CodeAlreadyExists {
		t.Error(err)
	}
}

func TestNothingIsGeneratedFromABadMixOrSchedule(t *testing.T) {
	for want, m := range map[string]Mix{`no nemesis "meteor"`: {Nemeses: []string{"kill", "meteor"}}, `no target "boss"`: {Targets: []string{"boss"}}, "overlap is 6": {Overlap: 6}} {
		if _, err := Generate(DefaultSchedule(), m); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%+v: %v", m, err)
		}
	}
	if _, _, err := Rotate(Schedule{}, Mix{}); err == nil {
		t.Error("an empty schedule is rotated")
	}
}

func TestPrimariesAreTargetsOnlyWhereRoundsAreContested(t *testing.T) {
	for name, want := range map[string]bool{"deliberatic": true, "acp": false} {
		if got := (Mix{}).targets(Schedule{Workloads: []string{name}}); slices.Contains(got, "primary") != want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestEachNemesisComesOnceBeforeAnyComesAgainInAnotherOrder(t *testing.T) {
	names, orders := []string{"kill", "pause", "ring"}, map[string]bool{}
	for faults := range slices.Chunk(generated(t, 1, Mix{Overlap: 1, Nemeses: names}).Faults[:30], 3) {
		order := []string{faults[0].Nemesis, faults[1].Nemesis, faults[2].Nemesis}
		orders[fmt.Sprint(order)] = true
		if slices.Sort(order); !slices.Equal(order, names) {
			t.Error(faults)
		}
	}
	if len(orders) == 1 {
		t.Error("always", orders)
	}
}

func TestGeneratingReplacesTheFaultsAndBeginsNoneAtTheEnd(t *testing.T) {
	m := Mix{Overlap: 1, Nemeses: []string{"kill"}}
	s := generated(t, 1, m)
	s.Duration = s.Faults[3].At
	if got, err := Generate(s, m); err != nil || !slices.Equal(got.Faults, s.Faults[:3]) || bytes.Count(got.Encode(), []byte("- {at: ")) != 3 {
		t.Errorf("%v\n%s", err, got.Encode())
	}
}

func TestAFailureThatNeedsALateFaultKeepsItAndLosesTheTimeAfter(t *testing.T) {
	s, _ := ParseSchedule([]byte("{duration: 40s, faults: [{nemesis: kill, at: 9s}]}"))
	s, err := Shrink(s, func(s Schedule) (bool, error) {
		return has(s, "kill") && s.Faults[0].At == 9*time.Second && s.Duration > 9*time.Second, nil
	})
	if err != nil || s.Faults[0].At != 9*time.Second || s.Duration != 10*time.Second {
		t.Errorf("%v\n%s", err, s.Encode())
	}
}

func TestAFaultHasATargetOnlyIfItsNemesisTakesOne(t *testing.T) {
	for _, f := range generated(t, 1, Mix{Overlap: 2}).Faults {
		if n, _ := nemesis.Find(f.Nemesis); n.Targeted() != (f.Target != "") {
			t.Errorf("%+v", f)
		}
	}
}

func TestTheShortestRunHasAFault(t *testing.T) {
	s := DefaultSchedule()
	for s.Duration = time.Second; s.Seed < 20; s.Seed++ {
		if got, err := Generate(s, Mix{Overlap: 1}); err != nil || len(got.Faults) == 0 {
			t.Fatalf("seed %d: %v, %v", s.Seed, got.Faults, err)
		}
	}
}
