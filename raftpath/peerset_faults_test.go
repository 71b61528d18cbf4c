package raftpath

import "testing"

// These tests check that f faulty peers reach no threshold.

func TestOnlyMoreThanFPeersRaiseAnAllowance(t *testing.T) {
	a := allowance{f: 1}
	for _, holder := range []string{"liar", "liar", "liar", "honest", "liar"} {
		a.reachedBy(holder)
	}
	if a.doublings != 1 {
		t.Errorf("the allowance has doubled %d times", a.doublings)
	}
}

func TestOnlyDistinctPresentVotersCountAsAccusers(t *testing.T) {
	var a accusers
	for _, peer := range []string{"a", "a", "an observer"} {
		if a.add(peer, []string{"a", "b", "c", "d"}) {
			t.Fatalf("%s makes more than f", peer)
		}
	}
	later := []string{"b", "c", "d", "e"}
	if a.add("b", later) {
		t.Error("a former voter counts")
	}
	if !a.add("c", later) {
		t.Error("two of four voters are not enough")
	}
}
