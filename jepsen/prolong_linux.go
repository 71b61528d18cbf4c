package jepsen

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/jepsen/check"
	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/nemesis"
)

// prolongs reports whether a schedule's fault is an attack that ends a strict run. How many
// rounds fit into a given time depends on the machine's load, so such an attack waits for one.
func (s Schedule) prolongs(i int) bool {
	n, _ := nemesis.Find(s.Faults[i].Nemesis)
	return s.Strict && i == len(s.Faults)-1 && n.Group == "hostile"
}

// injectProlonged keeps an attack up for its time, and then until a round has been certified
// under it, but for no longer than extra.
func injectProlonged(ctx context.Context, c *cluster.Cluster, j *nemesis.Injector, f nemesis.Fault, extra time.Duration) (history.Fault, error) {
	attacking, end := context.WithCancel(ctx) // the injector heals a fault when its context ends
	var watching sync.WaitGroup
	defer watching.Wait()
	defer end()
	watching.Go(func() {
		defer end()
		awaitCertified(attacking, c, f.For)
	})
	longer := f
	longer.For += extra
	return j.Inject(attacking, longer)
}

// awaitCertified waits for a node to become faulty, for the given time, and for a round that has
// been certified since. It returns early when ctx ends.
func awaitCertified(ctx context.Context, c *cluster.Cluster, atLeast time.Duration) {
	attack := history.Fault{Faulty: true, Effect: "under way"} // the history gets its own when it ends
	for attack.Nodes == nil && cluster.Sleep(ctx, 50*time.Millisecond) {
		for _, n := range c.Members() {
			if c.Faulty(n.Name) {
				attack.Nodes = append(attack.Nodes, n.Name)
			}
		}
	}
	attack.Start = c.Recorder.Now()
	for pause := atLeast; cluster.Sleep(ctx, pause); pause = 500 * time.Millisecond {
		attack.End = c.Recorder.Now()
		soFar := history.History{Faults: []history.Fault{attack}}
		c.Recorder.With(func(h *history.History) { soFar.Ops = slices.Clone(h.Ops) })
		if check.MeasureContested(&soFar).UnderAttack > 0 {
			return
		}
	}
}
