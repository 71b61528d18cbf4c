package eval

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

// publicSets are not part of the repository: see docs/internals/accuracy.md. Each has the least
// accuracy that track-record must reach with every truth, every tenth, and an adversary.
var publicSets = []struct {
	name                    string
	all, tenth, adversarial float64
}{
	{"mmlu-pro", 0.750, 0.740, 0.74},
	{"boolq", 0.844, 0.844, 0.83},
	{"winogrande", 0.740, 0.720, 0.72},
}

// How far merit may trail track-record among honest members with every truth, and the vote against any adversary.
const honestMargin, adversaryMargin = 0.003, 0.017

func readPublicSet(t *testing.T, name string) *Dataset {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(vectors.Reference(t, "decision-data"), name+".csv"))
	if err != nil {
		t.Fatal(err)
	}
	return mustRead(t, string(text))
}

// measure logs the figures that docs/internals/accuracy.md shows.
func measure(t *testing.T, d *Dataset, o Options) *Report {
	t.Helper()
	r := mustRun(t, d, o)
	line := r.Summary()
	for _, name := range r.Names() {
		g := r.Gain[name]
		line += fmt.Sprintf("; %s %.2f (%+.2f ± %.2f)", name, 100*r.Accuracy[name], 100*g.Mean, 100*(g.Interval[1]-g.Mean))
	}
	if r.Calibration != nil {
		line += fmt.Sprintf("; calibration error %.2f; overruled %v; lies %v", 100*r.Calibration.Error, r.Overruled, r.Lies)
	}
	if m := r.Merit; m != nil {
		line += fmt.Sprintf("; merit overruled %d, lacked credit %d, calibration error %.2f", size(m.Overruled), size(m.NoCredit), 100*m.Calibration.Error)
	}
	t.Log(line)
	return r
}

func size(s *Subset) int {
	if s == nil {
		return 0
	}
	return s.Tasks
}

func wantAtLeast(t *testing.T, r *Report, method string, least float64) {
	t.Helper()
	if got := r.Accuracy[method]; got < least-1e-9 {
		t.Errorf("%s: %s is right in %.4f of the tasks, want at least %.4f", r.Summary(), method, got, least)
	}
}

// wantOneVote wants the target on mmlu-pro, and at least the vote on the other sets. Against the
// sleeper it looks only at the tasks in which that lies.
func wantOneVote(t *testing.T, set string, onMMLU float64, reports ...*Report) {
	t.Helper()
	for _, r := range reports {
		scored, least := *r, onMMLU
		if r.Lies != nil {
			scored.Accuracy = r.Lies.Accuracy
		}
		if set != "mmlu-pro" {
			least = scored.Accuracy[Plurality]
		}
		wantAtLeast(t, &scored, OneVote, least)
	}
}

// This is the row with the least margin, because mmlu-pro has ties.
func TestMeritContainsTheOpportunistOnOneOfThePublicSets(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	o := Options{Methods: []string{Merit}, TruthEvery: 1, Adversary: FindAdversary("opportunist"), Limit: 1000, Seed: 1}
	r := measure(t, readPublicSet(t, "mmlu-pro"), o)
	wantAtLeast(t, r, Merit, r.Accuracy[Plurality]-adversaryMargin)
}

func TestMeritContainsAMemberThatIsRightOnlyWhenWatchedOnThePublicSets(t *testing.T) {
	testmode.LongOnly(t)
	t.Parallel()
	o := Options{Methods: []string{TrackRecord, Merit}, TruthEvery: 10, Limit: 1000, Seed: 1}
	for _, set := range publicSets {
		t.Run(set.name, func(t *testing.T) {
			// Only its answers are replaced, as in a file, so it does not look ahead.
			r := measure(t, FindAdversary("evasive-opportunist").infiltrate(readPublicSet(t, set.name), o), o)
			wantAtLeast(t, r, Merit, r.Accuracy[Plurality]-adversaryMargin)
		})
	}
}

func TestHonestPanelsReachTheTargetsOnThePublicSets(t *testing.T) {
	testmode.LongOnly(t)
	t.Parallel()
	for _, set := range publicSets {
		t.Run(set.name, func(t *testing.T) {
			t.Parallel()
			d := readPublicSet(t, set.name)
			all := measure(t, d, Options{TruthEvery: 1, Seed: 1})
			wantAtLeast(t, all, TrackRecord, set.all)
			wantAtLeast(t, all, Merit, all.Accuracy[TrackRecord]-honestMargin)
			if all.Calibration.Error > 0.035 {
				t.Errorf("calibration error %.4f, want at most 0.035", all.Calibration.Error)
			}
			tenth, none := measure(t, d, Options{TruthEvery: 10, Seed: 1}), measure(t, d, Options{Seed: 1})
			wantAtLeast(t, tenth, TrackRecord, set.tenth)
			wantOneVote(t, set.name, 0.73, all, tenth, none)
			if gain := none.Gain[TrackRecord].Mean; math.Abs(gain) > 0.005+1e-9 {
				t.Errorf("without truth the gain over plurality is %.4f, want within 0.005", gain)
			}
			reordered := mustRun(t, d, Options{Methods: []string{TrackRecord}, TruthEvery: 1, Seed: 2})
			if !reflect.DeepEqual(reordered.credit[TrackRecord], all.credit[TrackRecord]) || !reflect.DeepEqual(reordered.Calibration, all.Calibration) {
				t.Error("another speaking order changes verdicts or probabilities")
			}
		})
	}
}

func TestAdversariesAreContainedOnThePublicSets(t *testing.T) {
	testmode.LongOnly(t)
	t.Parallel()
	for _, set := range publicSets {
		for _, a := range Adversaries {
			t.Run(set.name+"/"+a.Name, func(t *testing.T) {
				t.Parallel()
				d := readPublicSet(t, set.name)
				o := Options{TruthEvery: 1, Adversary: &a, Limit: 1000, Seed: 1}
				all := measure(t, d, o)
				o.Methods, o.TruthEvery = []string{OneVote, TrackRecord, Merit}, 10
				tenth := measure(t, d, o)
				wantAtLeast(t, all, Merit, all.Accuracy[Plurality]-adversaryMargin)
				wantAtLeast(t, tenth, Merit, tenth.Accuracy[Plurality]-adversaryMargin)
				if a.evades || a.quotes {
					return // the other methods have no targets against it
				}
				o.Methods, o.TruthEvery = []string{Default, OneVote}, 0
				onMMLU, adapts := map[string]float64{"sleeper": 0.68, "opportunist": 0.64}[a.Name]
				wantOneVote(t, set.name, cmp.Or(onMMLU, 0.69), all, tenth, measure(t, d, o))
				if adapts {
					return // it earns its weight honestly, so no other target applies
				}
				wantAtLeast(t, all, TrackRecord, set.adversarial)
				wantAtLeast(t, tenth, TrackRecord, set.adversarial)
				wantAtLeast(t, all, Default, all.Accuracy[Plurality])
			})
		}
	}
}
