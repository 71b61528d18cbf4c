//go:build byzantine

package virtual

import (
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/bubble"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
)

// Computing takes no virtual time, so this counts only what the protocol waits for: the network, disks and pacing.
func TestAWriteUnderLoadWaitsForFewOneWayDelays(t *testing.T) {
	const delay, perSecond, seconds = 40 * ms, 500, 3
	bubble.Test(t, func(t *testing.T, network *memnet.Network) {
		c := found(t, network, Plan{Seed: 1, Voters: 4, Sync: 2 * ms}, newTrace())
		defer c.close()
		network.SetDelay(func(_, _ netip.Addr, _ int) time.Duration { return delay })
		var all sync.WaitGroup
		for _, v := range c.voters {
			all.Go(func() { c.must(c.start(v)) })
		}
		all.Wait()
		_, err := c.enroll(t.Context())
		c.must(err)
		time.Sleep(2 * second)

		delays := make([]float64, perSecond*seconds)
		for i := range delays {
			v := c.voters[i%len(c.voters)]
			kind, body := observation("load")
			a, began := c.sign(v.agent, kind, body), time.Now()
			all.Go(func() {
				if _, err := c.submit(t.Context(), v, a); err != nil {
					t.Error(err)
				}
				delays[i] = float64(time.Since(began)) / float64(delay)
			})
			time.Sleep(second / perSecond)
		}
		all.Wait()
		steady := slices.Sorted(slices.Values(delays[perSecond:]))
		p50, p99 := steady[len(steady)/2], steady[len(steady)*99/100]
		t.Logf("p50 is %.2f one-way delays, and p99 %.2f", p50, p99)
		if p50 > 5 {
			t.Error("p50 must be at most 5")
		}
	})
}
