package peerset

import "testing"

// These tests check that f faulty peers reach no threshold.

func TestOnlyMoreThanFPeersRaiseAnAllowance(t *testing.T) {
	a := Allowance{F: 1}
	for _, holder := range []string{"liar", "liar", "liar", "honest", "liar"} {
		a.ReachedBy(holder)
	}
	if a.Doublings != 1 {
		t.Errorf("the allowance has doubled %d times", a.Doublings)
	}
}

func TestOnlyDistinctPresentVotersCountAsAccusers(t *testing.T) {
	var a Accusers
	for _, peer := range []string{"a", "a", "an observer"} {
		if a.Add(peer, []string{"a", "b", "c", "d"}) {
			t.Fatalf("%s makes more than f", peer)
		}
	}
	later := []string{"b", "c", "d", "e"}
	if a.Add("b", later) {
		t.Error("a former voter counts")
	}
	if !a.Add("c", later) {
		t.Error("two of four voters are not enough")
	}
}
