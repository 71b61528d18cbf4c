package keyed

import (
	"slices"
	"testing"
)

func TestOnlyGetAndAddCountAsUses(t *testing.T) {
	c := NewLRU[string, int](3)
	for i, key := range []string{"a", "b", "c"} {
		c.Add(key, i+1)
	}
	got, _ := c.Get("a")
	peeked, _ := c.Peek("b")
	previous, found := c.PeekOrAdd("b", 9)
	if got != 1 || peeked != 2 || previous != 2 || !found || !c.Contains("b") {
		t.Errorf("got %d, %d, %d, %t", got, peeked, previous, found)
	}
	if _, found := c.PeekOrAdd("d", 4); found || !slices.Equal(c.Keys(), []string{"c", "a", "d"}) {
		t.Errorf("the keys are %v", c.Keys())
	}
	if value, ok := c.Get("b"); ok || value != 0 {
		t.Errorf("an evicted key has the value %d", value)
	}
	if c.RemoveOldest() != 3 || !c.Remove("a") || c.Remove("a") || c.Len() != 1 {
		t.Errorf("the keys after removals are %v", c.Keys())
	}
}

func TestAMapMayChangeWhileItsKeysAreRead(t *testing.T) {
	var m Map[int, string]
	m.Delete(1)
	m.Store(1, "a")
	for _, key := range m.Keys() {
		m.Delete(key)
		m.Store(key+1, "b")
	}
	if value, ok := m.Load(2); !ok || value != "b" || len(m.Keys()) != 1 {
		t.Errorf("the map has %q, and the keys %v", value, m.Keys())
	}
}
