package peerwork

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

var start = time.UnixMilli(1)

func TestAPeerGetsItsRateAndLeavesThatOfOthers(t *testing.T) {
	var b Budgets
	k, passed := Kind{"test", 1000, time.Second / 2}, 0
	for ms := range 3000 {
		for b.Spend(k, "flooder", 1, start.Add(time.Duration(ms)*time.Millisecond)) {
			passed++
		}
	}
	if passed < 3490 || passed > 3500 {
		t.Errorf("%d units passed in three seconds", passed)
	}
	now := start.Add(2999 * time.Millisecond)
	if !b.Spend(k, "honest", 1, now) || !b.Spend(Exceptions, "flooder", 1, now) {
		t.Error("the flood has used up another peer's budget, or another kind")
	}
}

func TestALargeMessagePassesAndIsPaidForInFull(t *testing.T) {
	var b Budgets
	k := Kind{"test", 100, time.Second}
	if !b.Spend(k, "peer", 350, start) {
		t.Fatal("it can never pass")
	}
	b.Charge(k, "peer", 50, start)
	if b.Spend(k, "peer", 1, start.Add(2900*time.Millisecond)) || !b.Spend(k, "peer", 1, start.Add(3100*time.Millisecond)) {
		t.Error("the debt of 300 does not last three seconds")
	}
}

func TestTheDocsGiveEveryRate(t *testing.T) {
	page, err := os.ReadFile("../../../docs/internals/peers.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range []Kind{VoteChecks, Statements, Exceptions} {
		if want := fmt.Sprintf("| %s | %d | %d |", k.Name, k.PerSecond, k.burst()); !strings.Contains(string(page), want) {
			t.Errorf("the page lacks the row %s", want)
		}
	}
}
