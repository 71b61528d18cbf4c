// No read outlives its caller.

package core

import (
	"context"
	"errors"
	"testing"

	"github.com/deliberd/deliberd/machine/machinetest"
)

func TestAReadEndsWithItsCaller(t *testing.T) {
	ctx, gone := context.WithCancel(context.Background())
	tx := &endingTx{machinetest.Mem{"a": {1}, "b": {2}, "c": {3}}, ctx}
	if v, err := tx.Get([]byte("a")); err != nil || len(v) != 1 {
		t.Fatalf("%v, %v", v, err)
	}
	visited := 0
	err := tx.Range(nil, nil, func([]byte, []byte) (bool, error) {
		visited++
		gone()
		return true, nil
	})
	if visited != 1 || !errors.Is(err, context.Canceled) {
		t.Fatalf("visited %d keys, %v", visited, err)
	}
	if _, err := tx.Get([]byte("a")); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
}
