//go:build byzantine

package virtual

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/bubble"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
)

var (
	seed      = flag.Uint64("seed", 1, "the seed of TestSeed")
	explore   = flag.Bool("explore", false, "have TestSeed draw from all moves and faults, or vary the plan of -plan")
	refine    = flag.Int("refine", -1, "have TestSeed try neighbours of this episode of -plan, counted from 0")
	planFile  = flag.String("plan", "", "a stored plan for TestSeed")
	stored    = flag.Bool("stored", false, "play the stored plans, instead of only reading them")
	showTrace = flag.Bool("trace", false, "print the plan and the trace of a run that passes, too")
)

// TestSeed is what the command in the directory seeds runs. That reads the line with the result.
func TestSeed(t *testing.T) {
	bubble.Test(t, func(t *testing.T, network *memnet.Network) {
		plan := chosenPlan(t)
		result := Run(t, network, plan)
		line, err := json.Marshal(struct {
			Result
			Voters int
			Plan   Plan
		}{result, plan.Voters, plan})
		if err != nil {
			t.Fatal(err)
		}
		fmt.Printf("result: %s\n", line)
		want(t, plan, result, "")
	})
}

func chosenPlan(t *testing.T) Plan {
	switch {
	case *refine >= 0:
		return Refine(readPlan(t, *planFile), *refine, *seed)
	case *planFile != "" && *explore:
		return Vary(readPlan(t, *planFile), *seed)
	case *planFile != "":
		return readPlan(t, *planFile)
	case *explore:
		return Explore(*seed)
	}
	return Generate(*seed)
}

func readPlan(t *testing.T, file string) (plan Plan) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err = errors.Join(err, decodeStrictly(text, &plan)); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return plan
}

// want fails a test unless the run has broken that promise, or none if it is empty.
func want(t *testing.T, plan Plan, result Result, broken Promise) {
	t.Helper()
	var got Promise
	if result.Violation != nil {
		got = result.Violation.Promise
	}
	if got != broken || *showTrace {
		t.Logf("\n%v\n%s", plan, result.Trace)
	}
	if got != broken {
		t.Errorf("the violation is %v, want %q", result.Violation, broken)
	}
}
