//go:build byzantine

package virtual

import (
	"encoding/json"
	"errors"
	"path/filepath"
	"testing"
)

func TestEveryPlanSurvivesItsJSONAndTheSearchUsesEveryMoveAndFault(t *testing.T) {
	kinds := map[string]bool{}
	for seed := range uint64(300) {
		parent := Explore(seed)
		before := parent.String()
		plan := Vary(parent, seed+1)
		if refined := Refine(parent, 0, seed); refined.String() == before || len(refined.Episodes) < 2 {
			t.Fatalf("a plan is refined to\n%v", refined)
		}
		if parent.String() != before {
			t.Fatalf("a variation has changed its parent:\n%s\n%v", before, parent)
		}
		var read Plan
		text, err := json.Marshal(plan)
		if err = errors.Join(err, decodeStrictly(text, &read)); err != nil || read.String() != plan.String() {
			t.Fatalf("%v\nis read as\n%v\n%v", plan, read, err)
		}
		for _, e := range plan.Episodes {
			for _, m := range e.Moves {
				kinds[kindOf(m)] = true
			}
			for _, f := range e.Faults {
				kinds[kindOf(f.Fault)] = true
			}
		}
	}
	if len(kinds) != len(moveKinds)+len(faultKinds) {
		t.Errorf("the plans have only %v", kinds)
	}
}

// Each plan in testdata breaks a promise if one repair is taken out.
func TestStoredPlansBreakNoPromise(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.json")
	if len(files) == 0 {
		t.Fatal("there are no plans")
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			if plan := readPlan(t, file); *stored {
				play(t, plan, "")
			}
		})
	}
}
