package embedded_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/bubble"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
)

// latency is the delay of the network in virtual time. Without one, writers would never let time pass.
const latency = 10 * time.Millisecond

// virtual returns a test that runs in virtual time. It can have no subtests.
func virtual(test func(*testing.T)) func(*testing.T) {
	return func(t *testing.T) {
		bubble.Test(t, func(t *testing.T, network *memnet.Network) {
			network.SetDelay(func(_, _ netip.Addr, _ int) time.Duration { return latency })
			inBubble = true
			test(t)
		})
	}
}

var inBubble bool

// ranVirtually runs the calling test in virtual time, and reports false in that run:
//
//	if ranVirtually(t, TestSomething) {
//		return
//	}
func ranVirtually(t *testing.T, test func(*testing.T)) bool {
	if inBubble {
		return false
	}
	virtual(test)(t)
	return true
}
