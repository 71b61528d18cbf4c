package apply

import (
	"context"
	"errors"
	"testing"
)

// These tests check that a wait for a position leaves nothing behind.

func TestWhoGivesUpWaitingIsForgotten(t *testing.T) {
	var p tracker
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := p.Wait(ctx, 0, 5); !errors.Is(err, context.Canceled) || len(p.waits) != 0 {
		t.Errorf("%v, %d wait", err, len(p.waits))
	}
	p.setFinal(5)
	if err := p.Wait(ctx, 0, 5); err != nil {
		t.Errorf("what is there need not be waited for: %v", err)
	}
}
