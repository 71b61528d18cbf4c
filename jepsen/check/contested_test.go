package check

import (
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/jepsen/history"
)

// certifiedUnderAttack is a strict run with a crash, and then an attack by n4 during which one round is decided.
// Its certificate is verified after the attack.
func certifiedUnderAttack() *history.History {
	won := history.Standing{Outcome: "won"}
	return &history.History{
		Demands: history.Demands{Strict: true},
		Faults: []history.Fault{
			{Nodes: []string{"n1"}, Start: 1, End: 2, Effect: "restarted"},
			{Nodes: []string{"n4"}, Start: 10, End: 20, Effect: "carried out", Faulty: true},
		},
		Ops: []history.Op{
			{Node: "n1", Method: "deliberatic.open", Key: "round", Call: 11, Return: 12},
			{Node: "n1", Method: "deliberatic.get", Key: "round", Return: 19, Standing: won},
			{Node: "n2", Method: "deliberatic.export", Key: "round", Return: 25, Standing: won, Certified: true},
		},
		Recovery: &history.Recovery{},
	}
}

func TestARoundIsUnderAttackOnlyIfItBeginsAndEndsDuringOne(t *testing.T) {
	for name, c := range map[string]struct {
		change                 func(*history.History)
		certified, underAttack int
	}{
		"within the attack":        {func(*history.History) {}, 1, 1},
		"verified twice":           {func(h *history.History) { h.Ops = append(h.Ops, h.Ops[2]) }, 1, 1},
		"opened before it":         {func(h *history.History) { h.Ops[0].Call = 9 }, 1, 0},
		"decided after it":         {func(h *history.History) { h.Ops[1].Return = 21 }, 1, 0},
		"an attack without effect": {func(h *history.History) { h.Faults[1].Effect = "" }, 1, 0},
		"during a mere crash":      {func(h *history.History) { h.Faults[1].Faulty = false }, 1, 0},
		"exported by the attacker": {func(h *history.History) { h.Ops[2].Node = "n4" }, 0, 0},
	} {
		h := certifiedUnderAttack()
		c.change(h)
		if got := MeasureContested(h); got.Certified != c.certified || got.UnderAttack != c.underAttack {
			t.Errorf("%s: got %+v, want %d and %d", name, got, c.certified, c.underAttack)
		}
	}
}

func TestOnlyCorrectNodesExposeAnEquivocator(t *testing.T) {
	h := certifiedUnderAttack()
	for _, node := range []string{"n3", "n1", "n3", "n4"} {
		h.Samples = append(h.Samples, history.Sample{Node: node, Guilty: []string{"n4"}})
	}
	if got, want := MeasureContested(h).Exposed, (map[string][]string{"n4": {"n1", "n3"}}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
