package api

import (
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

func TestWhoeverTakesLongestMakesRoom(t *testing.T) {
	b := NewBudget(100)
	var cut []string
	open := func(name string) *Share { return b.Open(func() { cut = append(cut, name) }) }
	idle, slow, next := open("idle"), open("slow"), open("next")
	if !slow.Grow(60) || !next.Grow(40) || len(cut) != 0 {
		t.Fatalf("what fits was refused, or cut %v", cut)
	}
	fresh := open("fresh")
	if !fresh.Grow(10) || len(cut) != 1 || cut[0] != "slow" {
		t.Fatalf("cut %v, want the one that has held something for longest", cut)
	}
	if slow.Grow(1) {
		t.Error("a share goes on after its cut")
	}
	if !fresh.Grow(50) || len(cut) != 1 {
		t.Errorf("the cut gave nothing back: %v", cut)
	}
	if fresh.Grow(41) {
		t.Error("more than everything")
	}
	if len(cut) != 2 || cut[1] != "next" {
		t.Errorf("cut %v", cut)
	}
	if !idle.Grow(40) {
		t.Error("who held nothing was cut off")
	}
	idle.Close()
	idle.Close()
	fresh.Close()
	slow.Close()
	if last := open("last"); !last.Grow(100) {
		t.Error("the budget shrinks")
	}
}

// A share that stays open is cut later, when its connection carries another call.
func TestABodyThatHasArrivedHoldsNothing(t *testing.T) {
	b := NewBudget(100)
	for _, text := range []string{"short", "longer than is taken"} {
		_, _, _ = b.ReadBody(httptest.NewRecorder(), httptest.NewRequest("POST", "/", strings.NewReader(text)), 10)
		if b.left != 100 || b.open.Len() != 0 {
			t.Errorf("%q: %d bytes are left, %d shares are open", text, b.left, b.open.Len())
		}
	}
}

func TestABudgetIsWholeAfterManyShares(t *testing.T) {
	b := NewBudget(1000)
	var cuts atomic.Int64
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for range 500 {
				s := b.Open(func() { cuts.Add(1) })
				for range 5 {
					s.Grow(90)
				}
				s.Close()
			}
		})
	}
	wg.Wait()
	if b.left != 1000 || b.open.Len() != 0 {
		t.Errorf("%d bytes left of 1000, %d shares open after %d cuts", b.left, b.open.Len(), cuts.Load())
	}
}

func TestTheAccountThatHoldsMostMakesRoom(t *testing.T) {
	t.Parallel()
	b := NewBudget(100)
	var cut []string
	take := func(name string, bytes int64, account ...string) bool {
		return b.For(account...).Open(func() { cut = append(cut, name) }).Grow(bytes)
	}
	take("oldest", 20, "mcp", "ada")
	take("modest", 15, "rpc", "bob")
	for _, name := range []string{"flood 1", "flood 2", "flood 3", "flood 4", "flood 5", "flood 6", "flood 7"} {
		take(name, 10, "rpc", "eve")
	}
	if !take("new", 10, "a2a", "cy") || strings.Join(cut, ",") != "flood 1,flood 2" {
		t.Errorf("cut %v, want the oldest two shares of the largest caller at the largest interface", cut)
	}
	if take("huge", 90, "acp", "eve") || len(cut) != 2 {
		t.Errorf("a share larger than all others together was admitted, or cut %v", cut)
	}
}
