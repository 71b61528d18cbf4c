package store

import (
	"fmt"
	"testing"
)

func TestAFilterPassesAllOfItsKeysAndFewOthers(t *testing.T) {
	t.Parallel()
	const keys = 10_000
	f, others := new(keyFilter), 0
	for i := range keys {
		f.add(fmt.Sprint(i))
	}
	for i := range keys {
		if !f.mayHold(fmt.Sprint(i)) {
			t.Fatalf("key %d is lost", i)
		}
		if f.mayHold(fmt.Sprint(keys + i)) {
			others++
		}
	}
	if others > keys/10 { // 4% are expected
		t.Errorf("%d of %d other keys pass", others, keys)
	}
}
