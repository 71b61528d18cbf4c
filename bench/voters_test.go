package bench

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
)

var errUnsteady = machine.Refuse(CodeUnsteady, "", "no steady leader")

func sizeTallies() [][]tally {
	one := func(name string) tally {
		return tally{name: name, latencies: series{time.Millisecond}, elapsed: time.Millisecond, cpu: time.Millisecond}
	}
	both := []tally{one(subjectName), one(attestedName)}
	return [][]tally{both, both}
}

func TestAnUnsteadySizeIsGivenUpAndTheOthersAreReported(t *testing.T) {
	r := sample(1)
	r.Options.Voters = "4,31,7"
	var tried []int
	for restart := range 3 {
		must(t, r.addSizes(func(voters int) ([][]tally, error) {
			tried = append(tried, voters)
			if voters == 31 && restart == 1 {
				return nil, errUnsteady
			}
			return sizeTallies(), nil
		}))
	}
	if want := []int{4, 31, 7, 4, 31, 7, 4, 7}; !slices.Equal(tried, want) {
		t.Errorf("the sizes %v were tried, want %v", tried, want)
	}
	if got := r.voterCPU(7).Values; len(got) != 3 {
		t.Errorf("7 voters have the values %v, want three", got)
	}
	if slices.ContainsFunc(r.targets(), func(t Target) bool { return strings.Contains(t.Name, "31 voters") }) {
		t.Error("the target for 31 voters is still reported")
	}
	wantText(t, r.Tables(), "| 7      |", "no figures for 31 voters, which may be too many for this machine: no steady leader.")
}

func TestOnlyALargeSizeThatIsUnsteadyIsGivenUp(t *testing.T) {
	for sizes, failure := range map[string]error{"4": errUnsteady, "31": machine.Refuse(machine.CodeMalformed, "", "a write is wrong")} {
		r := newReport(Options{Voters: sizes})
		if err := r.addSizes(func(int) ([][]tally, error) { return nil, failure }); !errors.Is(err, failure) {
			t.Errorf("%s voters: got %v, want %v", sizes, err, failure)
		}
	}
}
