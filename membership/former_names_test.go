package membership

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
)

func TestAVoterIsRemovedUnderTheFormerNamesWithTheSameChecks(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 4, 0, 0, 1, 2)
	do := func(actor, kind string, body any) string {
		t.Helper()
		if ends, _, err := EndsVoter(c.Tx, sign.Action{Actor: actor, Kind: kind, Body: canon.MustMarshal(body)}); err != nil || !ends {
			t.Errorf("%s: got %v, %v; want it known to end a voter", kind, ends, err)
		}
		return string(c.Must(actor, kind, body))
	}
	var r RemoveAnswer
	c.decode([]byte(do("op0", "cluster.remove", Remove{Node: nodeID(t, "node0")})), &r)
	if got, want := do("op1", "cluster.approve", Approve{Change: r.Change}), `"done":true,"needed":3,"operator":"op1","weight":3`; !strings.Contains(got, want) {
		t.Errorf("got %s, want %s in it", got, want)
	}
}
