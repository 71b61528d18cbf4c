package membership

import (
	"slices"
	"strings"
	"testing"
)

// at puts a cluster at a state-machine version.
func (c cluster) at(version uint64) cluster {
	c.t.Helper()
	c.Version = version
	if err := (state{c.Tx}).putUint(keyVersion, version); err != nil {
		c.t.Fatal(err)
	}
	return c
}

// removeBy has operators remove node3 in turn; "op1!" asks for unsigned. It returns the last one's standing.
func (c cluster) removeBy(turns ...string) (a ApprovedData) {
	c.t.Helper()
	var r RemoveAnswer
	for i, turn := range turns {
		operator, unsigned := strings.CutSuffix(turn, "!")
		if i == 0 {
			c.decode(c.Must(operator, KindRemove, Remove{Node: nodeID(c.t, "node3"), Unsigned: unsigned}), &r)
			a.Done = r.Done
			continue
		}
		a = ApprovedData{}
		c.decode(c.Must(operator, KindApprove, Approve{Change: r.Change, Unsigned: unsigned}), &a)
	}
	a.Change = r.Change
	return a
}

func (c cluster) endsUnsigned(epoch uint64) bool {
	c.t.Helper()
	unsigned, recorded, err := EndsUnsigned(c.Tx, epoch)
	if err != nil || recorded != (c.Version >= 4) {
		c.t.Fatalf("recorded: %v, %v", recorded, err)
	}
	return unsigned
}

func TestARemovalMayStayUnsignedOnlyIfAQuorumHasAskedForThat(t *testing.T) {
	for turns, want := range map[string]struct{ done, unsigned bool }{
		"op0 op1 op2":             {true, false},
		"op0! op1! op2!":          {true, true},
		"op0! op1! op2":           {true, false},
		"op0 op1 op2!":            {false, false},
		"op0 op1 op2! op2":        {true, false},
		"op0 op1 op2! op3":        {true, false},
		"op0 op1 op2! op0! op1!":  {true, true},
		"op0! op1! op0 op2!":      {false, false},
		"op0! op1! op0 op2! op3!": {true, true},
	} {
		c := newCluster(t, 4, 0, 1, 2, 3)
		a := c.removeBy(strings.Fields(turns)...)
		if a.Done != want.done || (c.epoch() == 2) != want.done || c.endsUnsigned(1) != want.unsigned || c.endsUnsigned(2) {
			t.Errorf("%s: %+v in epoch %d, unsigned: %v", turns, a, c.epoch(), c.endsUnsigned(1))
		}
	}
}

func TestAnOperatorThatOwnsAQuorumRemovesUnsignedAlone(t *testing.T) {
	c := newCluster(t, 2, 0, 0, 0, 1)
	if a := c.removeBy("op0!"); !a.Done || !c.endsUnsigned(1) {
		t.Errorf("%+v", a)
	}
}

func TestARemovalThatWaitsForUnsignedApprovalsSaysWhoseAndIsNotResumed(t *testing.T) {
	c := newCluster(t, 4, 0, 1, 2, 3)
	a := c.removeBy("op0", "op1", "op2!")
	if !slices.Equal(a.Awaits, []string{"op0", "op1", "op3"}) {
		t.Errorf("it awaits %v", a.Awaits)
	}
	c.Refused(CodeAlreadyApproved, "op2", KindApprove, Approve{Change: a.Change, Unsigned: true})
	if c.speaks(nodeID(t, "node0"), 4); c.epoch() != 1 {
		t.Error("an announcement has completed it")
	}
}

func TestRemovingAnObserverUnsignedDoesNotConcernTheEpoch(t *testing.T) {
	c := newCluster(t, 4, 0, 1, 2, 3)
	c.Must("op0", KindRemove, Remove{Node: c.join("op0", "observer", RoleObserver), Unsigned: true})
	if a := c.removeBy("op1", "op2", "op3"); !a.Done || c.endsUnsigned(1) {
		t.Errorf("%+v", a)
	}
}

func TestVersion3DoesNotLookAtUnsigned(t *testing.T) {
	c := newCluster(t, 4, 0, 1, 2, 3).at(3)
	a := c.removeBy("op0!", "op1")
	c.Refused(CodeAlreadyApproved, "op1", KindApprove, Approve{Change: a.Change, Unsigned: true})
	unmarked := func() {
		for key, value := range c.Tx {
			if strings.HasPrefix(key, prefixChangeID) || strings.Contains(string(value), "unsigned") {
				t.Errorf("the state has %s: %s", key, value)
			}
		}
	}
	unmarked()
	c.Must("op2", KindApprove, Approve{Change: a.Change, Unsigned: true})
	if unmarked(); c.epoch() != 2 || c.endsUnsigned(1) {
		t.Errorf("in epoch %d", c.epoch())
	}
}
