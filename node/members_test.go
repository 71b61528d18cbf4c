package node

import (
	"reflect"
	"testing"
	"time"

	"github.com/deliberd/deliberd/membership"
)

// Two processes under one identity would otherwise take turns telling where the
// node is, for as long as both run.
func TestANodeSaysEverMoreRarelyWhatIsContradicted(t *testing.T) {
	var told telling
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	count := func(d time.Duration) (n int) {
		for end := now.Add(d); now.Before(end); now = now.Add(100 * time.Millisecond) {
			if told.due(now) {
				n++
			}
		}
		return n
	}
	if n := count(time.Hour); n < 5 || n > 20 {
		t.Errorf("it spoke %d times in an hour", n)
	}
	now = now.Add(time.Hour)
	if !told.due(now) || told.due(now) || !told.due(now.Add(tellFirst)) {
		t.Error("after an hour of quiet it does not begin anew")
	}
}

func TestANewcomerKeepsTheAddressesThatItWasGiven(t *testing.T) {
	at := func(id string, addrs ...string) membership.Node { return membership.Node{Node: id, Addrs: addrs} }
	c := &peerSet{admit: map[string]bool{"a": true}, members: []membership.Node{at("a", "old")}}
	c.introduce(at("a", "new"))
	c.introduce(at("b", "only"))
	if !c.admit["b"] || !reflect.DeepEqual(c.members, []membership.Node{at("a", "old", "new"), at("b", "only")}) {
		t.Errorf("%+v", c)
	}
}
