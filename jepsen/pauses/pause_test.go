//go:build e2e && unix

package pauses

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

var (
	flagPauses  = flag.Int("pauses", 0, "pauses of the leader; 0: 3, or 15 with DELIBERD_LONG=1")
	flagNodes   = flag.Int("nodes", 3, "node processes")
	flagClients = flag.Int("clients", 6, "clients per node")
	flagControl = flag.Duration("control", 0, "how long to look for a divergence with raft's fast path exposed; 0: not at all")
	flagDir     = flag.String("dir", "", "folder for the nodes' data; empty: in memory where there is /dev/shm")
)

func TestMain(m *testing.M) {
	if os.Getenv(nodeEnv) != "" {
		if err := RunNode(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, "node:", err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	goleak.VerifyTestMain(m)
}

func startTest(t *testing.T, fastPath bool) *Cluster {
	t.Helper()
	base := *flagDir
	if base == "" {
		if _, err := os.Stat("/dev/shm"); err == nil {
			base = "/dev/shm"
		}
	}
	dir, err := os.MkdirTemp(base, "jepsen")
	if err != nil {
		t.Fatal(err)
	}
	var ports []int
	for range *flagNodes {
		ports = append(ports, freeport.Find(t))
	}
	c, err := StartCluster(dir, ports, *flagClients, fastPath)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		c.Kill()
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	return c
}

// pauses stops the leader again and again until done says so, and compares
// all nodes after each pause.
func pauses(t *testing.T, c *Cluster, done func(pauses int) bool) (n int, err error) {
	t.Helper()
	draw := rand.New(rand.NewPCG(uint64(testmode.Seed(t)), 0))
	between := func(from, to int) time.Duration { return time.Duration(from+draw.IntN(to-from)) * time.Millisecond }
	a, led := NewAgreement(len(c.Nodes)), time.Now()
	for n = 0; !done(n); {
		time.Sleep(between(200, 300)) // load under this leader
		leader := c.Leader()
		if leader == nil {
			if time.Since(led) > time.Minute {
				return n, errors.New("nobody has led for a minute")
			}
			continue
		}
		led = time.Now()
		if err := leader.Pause(); err != nil {
			return n, err
		}
		time.Sleep(between(350, 600)) // another takes over
		if err := leader.Resume(); err != nil {
			return n, err
		}
		n++
		time.Sleep(150 * time.Millisecond)
		if err := compare(c, a); err != nil {
			return n, err
		}
		if n%25 == 0 {
			t.Logf("%d pauses, entry %d", n, a.Next(0)-1)
		}
	}
	return n, nil
}

func compare(c *Cluster, a *Agreement) error {
	for _, p := range c.Nodes {
		var entries []Applied
		switch err := p.Ask(fmt.Sprint("dump ", a.Next(p.Index)), &entries, 3*time.Second); {
		case errors.Is(err, ErrSilent): // the next comparison has it all
		case err != nil:
			return err
		default:
			if err := a.Show(p.Index, entries); err != nil {
				return err
			}
		}
	}
	return attest(c, a)
}

// attest tells each node which of the entries that it has shown a majority has shown too.
func attest(c *Cluster, a *Agreement) error {
	common := slices.Sorted(slices.Values(a.next))[(len(c.Nodes)-1)/2]
	for _, p := range c.Nodes {
		var none any
		err := p.Ask(fmt.Sprint("final ", min(common, a.Next(p.Index))-1), &none, 3*time.Second)
		if err != nil && !errors.Is(err, ErrSilent) {
			return err
		}
	}
	return nil
}

func TestLeaderPausesCauseNoDivergence(t *testing.T) {
	c := startTest(t, false)
	await(t, c, "load at every node", func(all []State) bool {
		return !slices.ContainsFunc(all, func(s State) bool { return s.Acked == 0 })
	})
	n, err := pauses(t, c, func(n int) bool { return n >= cmp.Or(*flagPauses, testmode.Size(3, 15)) })
	if err != nil {
		t.Fatalf("after %d pauses: %v", n, err)
	}
	t.Logf("%d pauses, %d acknowledged writes", n, settle(t, c))
}

// patience bounds every wait for the processes.
const patience = 3 * time.Minute

// await waits for something that the nodes' states show.
func await(t *testing.T, c *Cluster, what string, shown func([]State) bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		all := make([]State, len(c.Nodes))
		for i, p := range c.Nodes {
			if err := p.Ask("state", &all[i], patience); err != nil {
				t.Fatal(err)
			}
			if all[i].Fatal != "" {
				t.Fatalf("node %d has stopped: %s", p.Index, all[i].Fatal)
			}
		}
		if shown(all) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("no %s: %+v", what, all)
		}
	}
}

// settle stops the load, waits until the nodes are level and checks that
// every acknowledged write is in every state with the answer it got.
func settle(t *testing.T, c *Cluster) (acked int) {
	t.Helper()
	for _, p := range c.Nodes {
		var none any
		if err := p.Ask("quiet", &none, patience); err != nil {
			t.Fatal(err)
		}
	}
	await(t, c, "common index", func(all []State) bool {
		return !slices.ContainsFunc(all, func(s State) bool { return s.Index != all[0].Index })
	})
	for _, p := range c.Nodes {
		var writes map[string]string
		if err := p.Ask("acked", &writes, patience); err != nil {
			t.Fatal(err)
		}
		if len(writes) == 0 {
			t.Fatalf("node %d acknowledged nothing: there was no load", p.Index)
		}
		acked += len(writes)
		for _, q := range c.Nodes {
			var state map[string]string
			if err := q.Ask("get", &state, patience); err != nil {
				t.Fatal(err)
			}
			for action, answer := range writes {
				if state[action] != answer {
					t.Fatalf("node %d acknowledged %q with %q, node %d holds %q", p.Index, action, answer, q.Index, state[action])
				}
			}
		}
	}
	return acked
}

func TestWithTheFastPathADivergenceIsFound(t *testing.T) {
	if *flagControl == 0 {
		t.Skip("takes minutes: run it with -control 5m")
	}
	began := time.Now()
	var found *Divergence
	for time.Since(began) < *flagControl {
		c := startTest(t, true)
		n, err := pauses(t, c, func(int) bool { return time.Since(began) > *flagControl })
		c.Kill()
		if errors.As(err, &found) {
			t.Logf("found after %v, %d pauses: %v", time.Since(began).Round(time.Second), n, found)
			return
		}
		if err != nil {
			t.Logf("after %d pauses: %v; starting over", n, err)
		}
	}
	t.Fatalf("no divergence in %v: the harness would not see one", *flagControl)
}
