package member

import (
	"testing"

	"github.com/deliberd/deliberd/coalition"
)

func TestAVaultKnowsASubjectInAnotherSpelling(t *testing.T) {
	t.Parallel()
	v := &Vault{Can: []string{"Cook ", "C++", ""}, Costs: map[string]coalition.Cost{"Drive": {Minutes: 1}, "drive": {Minutes: 2}, "Shop": {Minutes: 3}}}
	for subject, want := range map[string]string{"cook": "yes", "c": "no", "cooking": "no", " ": "no"} {
		if got := v.answer(coalition.Query{Kind: "feasible", Subject: subject}, nil); got.Word != want {
			t.Errorf("%q: %+v", subject, got)
		}
	}
	for subject, want := range map[string]uint64{"drive": 2, "shop": 3} {
		if got := v.answer(coalition.Query{Kind: "cost", Subject: subject}, nil); got.Cost == nil || got.Cost.Minutes != want {
			t.Errorf("%q: %+v", subject, got)
		}
	}
}
