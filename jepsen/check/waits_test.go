package check

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// request is one for an action, between two seconds of the run. Without a code it is acknowledged.
func request(action, node string, call, ret time.Duration, code string) history.Op {
	op := history.Op{ActionID: action, Node: node, Call: call * time.Second, Return: ret * time.Second, Code: code, Outcome: history.Unknown}
	if code == "" {
		op.Outcome = history.Acknowledged
	}
	return op
}

func TestEachAdmittedActionMeetsTheBoundWhileOthersAreAttested(t *testing.T) {
	type ops = []history.Op
	crash := history.Fault{Nodes: []string{"n2"}, Start: 12 * time.Second, End: 15 * time.Second}
	for name, c := range map[string]struct {
		ops   ops
		other []history.Fault
		late  bool
	}{
		"in time":                     {ops: ops{request("a", "n1", 6, 18, "")}},
		"late":                        {ops: ops{request("a", "n1", 6, 19, "")}, late: true},
		"never":                       {ops: ops{request("a", "n1", 6, 19, "timeout")}, late: true},
		"retries count from first":    {ops: ops{request("a", "n1", 6, 10, "timeout"), request("a", "n2", 10, 14, "busy"), request("a", "n1", 15, 19, "")}, late: true},
		"not admitted at first":       {ops: ops{request("a", "n1", 6, 10, "busy"), request("a", "n1", 10, 19, "")}},
		"the client pauses":           {ops: ops{request("a", "n1", 6, 10, "timeout"), request("a", "n1", 18, 19, "")}},
		"another node has responded":  {ops: ops{request("a", "n2", 6, 7, ""), request("a", "n1", 6, 19, "timeout")}},
		"at the attacker":             {ops: ops{request("a", "n3", 6, 19, "timeout")}},
		"after the attack":            {ops: ops{request("a", "n1", 20, 40, "")}},
		"during a crash":              {ops: ops{request("a", "n1", 6, 21, "")}, other: []history.Fault{crash}},
		"beyond a crash":              {ops: ops{request("a", "n1", 6, 22, "")}, other: []history.Fault{crash}, late: true},
		"a turn behind another":       {ops: ops{request("b", "n1", 5, 15, ""), request("a", "n1", 6, 22, "")}},
		"more than a turn behind":     {ops: ops{request("b", "n1", 5, 15, ""), request("a", "n1", 6, 24, "")}, late: true},
		"behind one that leaves soon": {ops: ops{request("b", "n1", 5, 7, ""), request("a", "n1", 6, 20, "")}, late: true},
		"behind another node's":       {ops: ops{request("b", "n2", 5, 15, ""), request("a", "n1", 6, 19, "")}, late: true},
	} {
		h := attacked()
		h.Demands.Wait, h.Demands.Turn = 12500*time.Millisecond, 4500*time.Millisecond
		h.Ops, h.Faults = append(h.Ops, c.ops...), append(h.Faults, c.other...)
		if v := verdictOf(h, "progress"); (v.Violations > 0) != c.late {
			t.Errorf("%s: %+v", name, v)
		}
	}
}
