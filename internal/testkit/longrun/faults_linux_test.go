package longrun

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/jepsen/cluster"
)

type fault struct {
	name     string
	restarts bool
	inject   func(*cluster.Node) (heal func())
}

var pause = fault{"pause", false, (*cluster.Node).Pause}

// outage is long enough for the voters to replace a leader.
const outage = 8 * time.Second

// spare picks every other node in the order in which they lead, so a spared leader's successor may be restarted.
func spare(nodes []*cluster.Node) []string {
	slices.SortFunc(nodes, func(a, b *cluster.Node) int { return strings.Compare(a.ID, b.ID) })
	return []string{nodes[0].Name, nodes[2].Name}
}

// injectFaults hits the leader and then a follower with each fault, in an order that the seed shuffles.
func (r *run) injectFaults(ctx context.Context) {
	random := rand.New(rand.NewPCG(r.Seed, 0))
	faults := []fault{pause, {"kill -9", true, (*cluster.Node).Kill}, {"restart", true, (*cluster.Node).Stop}}
	every(ctx, period(), func(turn int) {
		// The delay keeps faults out of step with the load and the backups.
		if sleep.For(ctx, time.Duration(random.Int64N(int64(period()/3)))) != nil {
			return
		}
		if turn%(2*len(faults)) == 0 {
			random.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
		}
		f := faults[turn/2%len(faults)]
		exempt := func(n *cluster.Node) bool { return f.restarts && slices.Contains(r.spared, n.Name) }
		leader := r.awaitLeader()
		if turn%2 == 1 {
			followers := slices.DeleteFunc(r.All(), func(n *cluster.Node) bool { return n == leader || exempt(n) })
			r.hit(f, "follower", followers[random.IntN(len(followers))])
			return
		}
		for leader != nil && exempt(leader) && ctx.Err() == nil {
			r.hit(pause, "leader", leader)
			leader = r.awaitLeader()
		}
		if leader != nil && !exempt(leader) {
			r.hit(f, "leader", leader)
		}
	})
}

func (r *run) hit(f fault, role string, n *cluster.Node) {
	r.note("%s: the %s %s", f.name, role, n.Name)
	heal := f.inject(n)
	time.Sleep(outage)
	heal()
}

// awaitLeader waits until all nodes are ready and have caught up. If they do not, it fails the test and returns nil.
func (r *run) awaitLeader() (leader *cluster.Node) {
	ctx, cancel := context.WithTimeout(r.t.Context(), patience)
	defer cancel()
	err := r.AwaitLevel(ctx, r.LongestLog(ctx))
	for err == nil {
		if leader = r.Leader(); leader != nil {
			return leader
		}
		err = sleep.For(ctx, time.Second)
	}
	r.t.Errorf("the cluster has not recovered: %v", err)
	return nil
}
