package eval

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/simrand"
	"github.com/deliberd/deliberd/machine"
)

// generate writes tasks with four options. Each agent is right in so many of 1,000 tasks.
func generate(tasks int, skills ...int) string {
	var out strings.Builder
	out.WriteString("task,domain,agent,answer,confidence,truth\n")
	random := simrand.Source(7)
	for task := range tasks {
		truth := random.Below(4)
		for agent, skill := range skills {
			answer := truth
			if !random.Chance(skill) {
				answer = (truth + 1 + random.Below(3)) % 4
			}
			fmt.Fprintf(&out, "%d,quiz,agent %d,%c,0.%d,%c\n", task, agent, 'A'+answer, 60+random.Below(40), 'A'+truth)
		}
	}
	return out.String()
}

func mustRead(t testing.TB, text string) *Dataset {
	t.Helper()
	d, err := Read("answers.csv", strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func mustRun(t testing.TB, d *Dataset, o Options) *Report {
	t.Helper()
	r, err := Run(t.Context(), d, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func wantAccuracy(t *testing.T, r *Report, want map[string]float64) {
	t.Helper()
	if !reflect.DeepEqual(r.Accuracy, want) {
		t.Errorf("accuracy %v, want %v", r.Accuracy, want)
	}
}

func TestTrackRecordLearnsWhomToTrustOnlyFromTheTruth(t *testing.T) {
	t.Parallel()
	d := mustRead(t, generate(80, 1000, 300, 300))
	told, untold := mustRun(t, d, Options{TruthEvery: 1}), mustRun(t, d, Options{Methods: []string{TrackRecord}})
	if gain := told.Gain[TrackRecord]; gain.Interval[0] <= 0 || told.Accuracy[TrackRecord] < 0.95 || told.Outcomes != 80 {
		t.Errorf("with truth: accuracy %v, gain %v, %d outcomes; want a clear gain", told.Accuracy, gain, told.Outcomes)
	}
	if o := told.Overruled; o == nil || o.Accuracy[Plurality] != 0 || o.Accuracy[TrackRecord] != 1 {
		t.Errorf("overruled %+v, want only wrong votes to be overruled", o)
	}
	if untold.Overruled != nil || untold.Outcomes != 0 {
		t.Errorf("without truth: overruled %+v after %d outcomes, want none", untold.Overruled, untold.Outcomes)
	}
	if best := told.Members[0]; best.Name != "agent 0" || best.Right != 80 || best.Rating[Default] <= told.Members[1].Rating[Default] {
		t.Errorf("members %+v, want agent 0 first and rated highest", told.Members)
	}
}

func TestTrackRecordDoesNotDependOnTheSpeakingOrder(t *testing.T) {
	t.Parallel()
	d := mustRead(t, generate(25, 500, 500, 500, 500))
	first, again, other := mustRun(t, d, Options{TruthEvery: 5}), mustRun(t, d, Options{TruthEvery: 5}), mustRun(t, d, Options{TruthEvery: 5, Seed: 9})
	if !reflect.DeepEqual(first, again) {
		t.Error("the same seed gives another report")
	}
	if !slices.Equal(first.credit[TrackRecord], other.credit[TrackRecord]) || !reflect.DeepEqual(first.Calibration, other.Calibration) {
		t.Error("another seed changes track-record's verdicts or probabilities")
	}
	d.Tasks = d.Tasks[:2]
	if reflect.DeepEqual(playAll(t, d, Options{}, Default).driver.rounds.values, playAll(t, d, Options{Seed: 9}, Default).driver.rounds.values) {
		t.Error("another seed gives the same speaking order")
	}
	if first.ConflictPath[TrackRecord] == 0 {
		t.Error("no round needed a certificate")
	}
}

func TestGapsInTheDataAreScoredAsDocumented(t *testing.T) {
	t.Parallel()
	d := mustRead(t, `task,domain,agent,answer,confidence,truth
alone,a b,operator,x,0,x
nobody answers,,operator,,,x
nobody answers,,é/€ 1,,,x
no truth,a/b,operator,x,,
nobody is right,a b,operator,y,,x
nobody is right,a b,é/€ 1,z,1,x
one is silent,a/b,operator,,,x
one is silent,a/b,é/€ 1,x,,x
again,a/b,é/€ 1,x,,x
`)
	r := mustRun(t, d, Options{TruthEvery: 1})
	wantAccuracy(t, r, map[string]float64{Plurality: 0.6, BestMember: 0.4, Default: 0.6, OneVote: 0.6, TrackRecord: 0.6, Merit: 0.6})
	if r.Tasks != 6 || r.Scored != 5 || r.Outcomes != 4 {
		t.Errorf("%s; want 6, 5 and 4", r.Summary())
	}
	if m := r.Members[0]; m.Name != "é/€ 1" || m.Answered != 3 || m.Accuracy != 2.0/3 {
		t.Errorf("the best member is %+v, want 2 right of 3", m)
	}
}

func TestATiedVoteSharesTheCredit(t *testing.T) {
	t.Parallel()
	task := Task{Rows: []Row{{Answer: "a"}, {Answer: "b"}, {Answer: "b"}, {Answer: "c"}, {Answer: "c"}, {}, {}, {}}}
	for truth, want := range map[string]float64{"a": 0, "b": 0.5, "c": 0.5, "d": 0} {
		if task.Truth = truth; task.plurality() != want {
			t.Errorf("credit %v if %s is true, want %v", task.plurality(), truth, want)
		}
	}
}

func TestConfidenceIsTheEvidenceAndTheStatedProbability(t *testing.T) {
	t.Parallel()
	d := mustRead(t, "task,agent,answer,confidence,truth\n1,ada,x,0.1,y\n1,bob,x,0.1,y\n1,cid,y,0.9,y\n")
	p := playAll(t, d, Options{TruthEvery: 1}, Default)
	if !p.results[0].right {
		t.Error("two members at 0.1 outweigh one at 0.9")
	}
	for member := range d.Members {
		if record, err := p.driver.reputation(member); err != nil || record.Calibration.Brier == nil || *record.Calibration.Brier > 0.011 {
			t.Errorf("member %d has the calibration %+v (%v), want a Brier score of 0.01", member, record.Calibration, err)
		}
	}
}

func TestDomainsKeepSeparateTrackRecords(t *testing.T) {
	t.Parallel()
	text := "task,domain,agent,answer,truth\n"
	for i := range 12 {
		text += fmt.Sprintf("a%d,a b,ada,x,x\na%[1]d,a b,bob,y,x\nb%[1]d,a/b,ada,x,y\nb%[1]d,a/b,bob,y,y\n", i)
	}
	credit := mustRun(t, mustRead(t, text), Options{Methods: []string{TrackRecord}, TruthEvery: 1}).credit[TrackRecord]
	if slices.Contains(credit[12:], 0) {
		t.Errorf("credit %v, want each domain's expert to win in the end", credit)
	}
}

func TestLimitAndTruthEveryCountTasks(t *testing.T) {
	t.Parallel()
	var calls []int
	r := mustRun(t, mustRead(t, generate(20, 800)), Options{Limit: 8, TruthEvery: 3, Progress: func(done, total int) { calls = append(calls, total-done) }})
	if r.Tasks != 8 || r.Outcomes != 2 || len(calls) != 32 || calls[31] != 0 {
		t.Errorf("%s, rounds left %v; want 8 tasks, 2 outcomes and 32 rounds", r.Summary(), calls)
	}
}

func TestARunEndsWithoutTruthOrWhenItIsCanceled(t *testing.T) {
	t.Parallel()
	d := mustRead(t, "task,agent,answer,truth\n1,ada,x,\n2,ada,x,x\n")
	if _, err := Run(t.Context(), d, Options{Limit: 1}); !errors.Is(err, &machine.Refusal{Code: CodeNoTruth}) {
		t.Errorf("got %v, want %s", err, CodeNoTruth)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if _, err := Run(ctx, d, Options{Methods: []string{Default}, Progress: func(int, int) { cancel() }}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the cancellation", err)
	}
}

// playAll replays the tasks without forgetting their rounds.
func playAll(t *testing.T, d *Dataset, o Options, method string) *replay {
	t.Helper()
	p, err := newReplay(d, o, method)
	for i := 0; err == nil && i < len(d.Tasks); i++ {
		_, err = p.play(i)
	}
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestForgettingEndedRoundsBoundsTheStateAndChangesNoResult(t *testing.T) {
	t.Parallel()
	d, o := mustRead(t, generate(30, 700, 600, 500)), Options{TruthEvery: 2}
	for _, method := range []string{Default, TrackRecord, Merit} {
		whole := playAll(t, d, o, method)
		pruned, err := newReplay(d, o, method)
		if err == nil {
			err = pruned.run(t.Context(), func() {})
		}
		if err != nil || !reflect.DeepEqual(pruned.results, whole.results) {
			t.Fatalf("%s: forgetting changes the verdicts (%v)", method, err)
		}
		for key, value := range pruned.driver.rounds.values {
			if !slices.Equal(value, whole.driver.rounds.values[key]) {
				t.Errorf("%s: forgetting changes the record %q", method, key)
			}
		}
		if kept := pruned.driver.rounds.keys.Len(); kept >= len(d.Tasks) {
			t.Errorf("%s: %d records are kept of %d rounds", method, kept, len(d.Tasks))
		}
	}
}

// BenchmarkReplay plays rounds of five members on one goroutine, with every truth reported.
func BenchmarkReplay(b *testing.B) {
	const tasks = 500
	d := mustRead(b, generate(tasks, 750, 700, 650, 600, 550))
	for _, method := range []string{Default, TrackRecord} {
		b.Run(method, func(b *testing.B) {
			for b.Loop() {
				mustRun(b, d, Options{Methods: []string{method}, TruthEvery: 1})
			}
			b.ReportMetric(float64(b.N*tasks)/b.Elapsed().Seconds(), "rounds/s")
		})
	}
}

func TestOptionsReachTheRound(t *testing.T) {
	t.Parallel()
	d := mustRead(t, table("TF"))
	d.Tasks[0].Options = []string{"f", "t"}
	// Both options are held with equal weight, so no probability is left for a third answer.
	if p := playAll(t, d, Options{}, TrackRecord).results[0].forecast.Probability; p != 0.5 {
		t.Errorf("probability %v, want 0.5", p)
	}
}
