package membership

import (
	"bytes"
	"slices"
	"testing"
)

func TestTheNonceNamesTheFirstVersion(t *testing.T) {
	for nonce, want := range map[string]uint64{
		Nonce(2, bytes.Repeat([]byte{0xff}, 32)):     2,
		Nonce(12, make([]byte, 16)):                  12,
		"AAAAAAAAAAAAAAAAAAAAAA":                     1,
		"2_AAAAAAAAAAAAAAAAAAAAAA":                   1,
		"fsm-version-0_AAAAAAAAAAAAAAAAAAAAAA":       1,
		"fsm-version-0000000002":                     1,
		"fsm-version-99999999999_AAAAAAAAAAAAAAAAAA": 1,
	} {
		if got := (Genesis{Nonce: nonce}).FSMVersion(); got != want || !noncePattern.MatchString(nonce) {
			t.Errorf("nonce %s: got version %d, want %d and a valid nonce", nonce, got, want)
		}
	}
}

func TestVersionOneEndsWhenTheLastMemberRunsANewBuild(t *testing.T) {
	c := newCluster(t, 2, 0, 0, 1, 1).at(FSMVersion1)
	observer := nodeID(t, "observer")
	if err := (state{c.Tx}).saveNode(&Node{Node: observer, Operator: "op0", Role: RoleObserver}); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"node0", "node1", "node2", "node3"} {
		c.speaks(nodeID(t, name), 3)
	}
	if c.upgrade("op0", 2); c.version() != 1 {
		t.Fatalf("got version %d while the observer runs a released build, want 1", c.version())
	}
	if err := (state{c.Tx}).saveNode(&Node{Node: observer, Operator: "op0", Role: RoleObserver, Speaks: 2}); err != nil {
		t.Fatal(err)
	}
	before := len(c.Events)
	c.speaks(nodeID(t, "node0"), 3)
	c.speaks(nodeID(t, "node1"), 3)
	want := []string{"membership.announced", "membership.upgraded", "membership.announced"}
	if got := c.events(before); c.version() != 2 || !slices.Equal(got, want) {
		t.Fatalf("got version %d after %q, want 2 after %q", c.version(), got, want)
	}
	var list ChangesAnswer
	if err := c.Query(QueryChanges, "op0", None{}, &list); err != nil || len(list.Changes) != 0 {
		t.Fatalf("got %+v, %v; want the request for version 2 to be gone", list, err)
	}
}
