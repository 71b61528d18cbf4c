package registry

import (
	"errors"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

func TestDecisionsPayForTheRecordAndNeverReadItsPolicy(t *testing.T) {
	b := newBench(t, 1, Limits{})
	s := state{b.Tx}
	o := &ownership{Pattern: "acme.*", Claim: "acme.*", Version: &machine.AppliedRule{Domain: "acme.*", Version: 1}}
	if err := errors.Join(s.save(keyClaims, 1), s.saveOwnership(o)); err != nil {
		t.Fatal(err)
	}
	var costs []int
	for _, policy := range []string{"p", strings.Repeat("\x01", 65536), ""} {
		if err := s.saveRecord(o.Pattern, storedRecord{Record: &authority.Record{Domain: o.Pattern, Policy: policy}}); err != nil {
			t.Fatal(err)
		}
		d, err1 := rosterView{s}.Governing("acme.x")
		whole, err2 := s.wholeRecord(o)
		if err := errors.Join(err1, err2); err != nil {
			t.Fatal(err)
		}
		if d.Record.Policy != "" || whole.Record.Policy != policy {
			t.Errorf("of %d bytes, a decision reads %d and a query %d", len(policy), len(d.Record.Policy), len(whole.Record.Policy))
		}
		costs = append(costs, d.Work)
	}
	if costs[0] == 0 || costs[0] != costs[1] {
		t.Errorf("the costs are %v", costs)
	}
}
