package moves

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/scratch"
	"github.com/deliberd/deliberd/machine"
)

// slowWorld spends half an allowance on every action, and answers it with err.
type slowWorld struct {
	machine.World
	err error
}

func (w slowWorld) Judge(string, string) (scratch.Judge, error) { return w, nil }

func (slowWorld) IsTrial() bool { return false }

func (w slowWorld) Try(string, any) (scratch.Effect, error) {
	return scratch.Effect{Work: allowance / 2}, w.err
}

func TestAFloodOfOneKindIsCutShortAndHidesNoOther(t *testing.T) {
	flood := slices.Repeat([]Candidate{Of("support", Fields{})}, 100)
	list, err := Accepted(&machine.Step{Ctx: machine.Ctx{Version: feature.Latest, World: slowWorld{}}}, "", append(flood, Of("vote", Fields{}))...)
	if err != nil || !list.Partial || len(list.Moves) != 3 || list.Moves[2].Kind != "vote" {
		t.Errorf("got %+v, %v", list, err)
	}
}

func TestAnInterruptedSearchDoesNotPassForHavingNoMoves(t *testing.T) {
	step := &machine.Step{Ctx: machine.Ctx{Version: feature.Latest, World: slowWorld{err: context.Canceled}}}
	if list, err := Accepted(step, "", Of("vote", Fields{})); !errors.Is(err, context.Canceled) {
		t.Errorf("got %+v, %v", list, err)
	}
}
