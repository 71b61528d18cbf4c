//go:build e2e

package rolling_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/machine"
)

var (
	overloadTime = flag.Duration("overload", 25*time.Second, "how long BenchmarkOverload runs 1,000 clients")
	busyLoops    = flag.Int("busy-loops", 0, "in BenchmarkOverload, confine the nodes to one core, with so many busy loops")
)

// BenchmarkOverload sends proposals of 20 kB to four processes: from 50 clients, from 1,000, and from
// 50 again. It logs the outcomes of each phase, and reports the overloaded rate as a share of the other.
//
//	go test -tags e2e -run '^$' -bench Overload/current -benchtime 1x -v . -busy-loops 10
func BenchmarkOverload(b *testing.B) {
	for name, program := range map[string]func(testing.TB) build{"current": buildCurrent, "release": buildRelease} {
		b.Run(name, func(b *testing.B) {
			program := program(b)
			c := found(b.Context(), b, program, program)
			for _, id := range append([]string{operator}, session.Agents...) {
				c.Do(operator, "registry.quota", object{"principal": id, "quota": machine.Quota{Actions: 1e9, Bytes: 1e12, Open: 1e9}})
			}
			if *busyLoops > 0 {
				c.starve(*busyLoops)
			}
			for b.Loop() {
				before, overloaded, after := c.flood(50, *overloadTime/3), c.flood(1000, *overloadTime), c.flood(50, *overloadTime/3)
				b.ReportMetric(100*overloaded/max(before, after), "%-of-peak")
			}
			resets, peak := 0.0, 0.0
			for _, p := range c.running() {
				s, err := p.client.Status(c.Ctx)
				c.must(err)
				if r := s.Attested.LastReset; r != nil {
					b.Logf("the last reset at %s was for %s", p, r.Ground)
				}
				resets, peak = max(resets, float64(s.Attested.Resets)), max(peak, c.peakMiB(p))
			}
			b.ReportMetric(resets, "resets")
			b.ReportMetric(peak, "peak-resident-MiB")
		})
	}
}

// starve moves the nodes to the first core, and starts busy loops there. The clients stay where
// they are: starved with the nodes, 1,000 of them would need most of the run to sign one write each.
func (c *cluster) starve(loops int) {
	for _, p := range c.running() {
		harness.MustOutput(c.t, exec.Command("taskset", "--all-tasks", "--pid", "1", fmt.Sprint(p.PID())))
	}
	for range loops {
		loop := exec.CommandContext(c.Ctx, "taskset", "1", "sh", "-c", "while :; do :; done")
		c.must(loop.Start())
		c.t.Cleanup(func() { _ = loop.Wait() }) // killed when the context ends
	}
}

// flood has Go clients write for a while, each to one node, and returns the accepted writes per second.
// Half way through, an operator changes a grant.
func (c *cluster) flood(clients int, length time.Duration) float64 {
	ctx, cancel := context.WithTimeout(c.Ctx, length)
	defer cancel()
	var (
		all      sync.WaitGroup
		mu       sync.Mutex
		outcomes = map[string]int{}
		body     = object{"type": "proposal", "domain": "ops.load", "quorum": 2, "payload": object{"text": strings.Repeat("x", 20_000)}}
	)
	cpu := c.cpuSeconds()
	for i := range clients {
		at := c.clientAt(c.URLs[i%voters:][:1], session.Agents[i%len(session.Agents)])
		all.Go(func() {
			for {
				_, err := at.Do(ctx, "acp.submit", body)
				if ctx.Err() != nil {
					return
				}
				outcome := "accepted"
				if err != nil {
					outcome = client.CodeOf(err)
				}
				mu.Lock()
				outcomes[outcome]++
				mu.Unlock()
			}
		})
	}
	time.Sleep(length / 2)
	began := time.Now()
	_, err := c.clientAt(c.URLs, operator).Do(c.Ctx, "registry.grant", object{"principal": session.Agents[0], "pattern": "load", "authority": "0.5", "trust": "0.5"})
	took := time.Since(began)
	all.Wait()
	rate := float64(outcomes["accepted"]) / length.Seconds()
	c.t.Logf("%d clients: %.0f writes a second on %.2f cores, %v; the operator's took %v (error: %v)",
		clients, rate, (c.cpuSeconds()-cpu)/length.Seconds(), outcomes, took.Round(time.Millisecond), err)
	return rate
}

// cpuSeconds is the processor time that the nodes have used. It shows what else the machine was doing.
func (c *cluster) cpuSeconds() (seconds float64) {
	for _, p := range c.running() {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.PID()))
		c.must(err)
		var user, system float64 // in ticks of 10 ms
		_, err = fmt.Sscan(strings.Join(strings.Fields(string(stat))[13:15], " "), &user, &system)
		c.must(err)
		seconds += (user + system) / 100
	}
	return seconds
}

func (c *cluster) peakMiB(p *process) float64 {
	var kiB float64
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.PID()))
	c.must(err)
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	_, err = fmt.Sscan(rest, &kiB)
	c.must(err)
	return kiB / 1024
}
