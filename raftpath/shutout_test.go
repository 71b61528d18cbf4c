package raftpath

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/raftpath/guard"
)

// lagging is a Prover that says for how long a node has lacked certified entries.
type lagging struct {
	Prover
	lacking *atomic.Int64
}

func (l lagging) Lacking() time.Duration { return time.Duration(l.lacking.Load()) }

// shutOut has the leader show node 1 a later term, and waits until that node's Raft has no leader.
func (d *driven) shutOut(message func(term uint64) []byte) *node {
	leader, to := d.nodes[0], d.nodes[1]
	d.attest("before", d.nodes...)
	x := to.path.running()
	eventually(d.t, "the later term to be taken", func() bool { return leader.ask(to, message(x.r.CurrentTerm()+1000)) == nil })
	eventually(d.t, "Raft to have no leader", func() bool { return x.leader() == "" })
	return to
}

func laterHeartbeat(term uint64) []byte { return encodeAppend(&guard.Append{Term: term}) }

func TestAFollowerThatIsShutOutServesClients(t *testing.T) {
	for name, message := range map[string]func(uint64) []byte{
		"a heartbeat": laterHeartbeat,
		"a vote": func(term uint64) []byte {
			return encodeVote(&guard.Vote{Term: term, LastIndex: 1 << 40, LastTerm: term - 1})
		},
		"an offer, which only the guard sees": func(term uint64) []byte { return offer{term, anchor{1, 1, 0}}.encode() },
	} {
		t.Run(name, func(t *testing.T) {
			d := newFixed(t, 4, quick)
			leader, out := d.nodes[0], d.shutOut(message)
			eventually(t, "the follower to be ready", func() bool {
				s := out.path.Status()
				return s.CaughtUp && s.Leader == leader.id
			})
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			written := make(chan error, 1)
			go func() {
				_, _, err := out.path.Submit(ctx, []byte("forwarded"))
				written <- err
			}()
			eventually(t, "the forwarded action", func() bool { return leader.get("a/forwarded") != "" })
			d.attest("after", leader, d.nodes[2], d.nodes[3])
			if err := <-written; err != nil {
				t.Errorf("write: %v", err)
			}
			if err := out.path.ReadIndex(ctx); err != nil || out.get("a/after") == "" {
				t.Errorf("a read misses the last write: %v", err)
			}
			eventually(t, "the leader to count as silent", func() bool { return out.path.Observe().Unheard > 2*quick.Heartbeat })

			leader.kill()
			eventually(t, "the follower to miss the leader", func() bool { return out.path.Status().Leader == "" })
		})
	}
}

func TestAFollowerThatIsShutOutIsReadyAfterARestartUnlessItLacksEntries(t *testing.T) {
	var lacking atomic.Int64
	d := newFixed(t, 4, quick, func(c *Config) { c.Prover = lagging{c.Prover, &lacking} })
	out := d.shutOut(laterHeartbeat)
	out.kill()
	out.start()
	d.begin(d.fixedGroup(), out)
	eventually(t, "the follower to be ready", func() bool { return out.path.Status().CaughtUp })
	if lacking.Store(int64(time.Minute)); out.path.Status().CaughtUp {
		t.Error("it is ready without the certified entries")
	}
}
