package raftpath

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
)

func TestAStreamIsEitherInUseOrIdle(t *testing.T) {
	c := newCluster(t, 3, quick)
	x := c.leader().path.running().t
	eventually(t, "idle streams", func() bool {
		x.mu.Lock()
		defer x.mu.Unlock()
		idle := 0
		for _, streams := range x.pool {
			for _, s := range streams {
				if idle++; x.live[s] {
					t.Fatal("an idle stream counts as in use")
				}
			}
		}
		return idle > 0
	})
}

func TestEntriesWaitForAFollowerThatIsDown(t *testing.T) {
	c := newCluster(t, 3, quick)
	c.leader().submit("one")
	c.underOneLeader(func(l *node, term uint64) error {
		x, away := l.path.running().t, c.followers()[0]
		send := func(to string, term, prev uint64) error {
			return x.AppendEntries(raft.ServerID(to), "", &raft.AppendEntriesRequest{Term: term, PrevLogEntry: prev, PrevLogTerm: prev}, new(raft.AppendEntriesResponse))
		}
		away.kill()
		eventually(t, "the connection's end", func() bool { return !slices.Contains(l.host.Connected(), away.id) })
		sent := make(chan error, 1)
		go func() { sent <- send(away.id, term, 1) }()
		if send(away.id, term, 0) == nil || send(away.id, term+100, 1) == nil || send("no voter", term, 1) == nil {
			t.Error("a message has arrived where nobody is")
		}
		l.submit(fmt.Sprint("meanwhile in term ", term))
		early := len(sent) > 0
		away.start()
		if err := <-sent; early {
			return fmt.Errorf("it gave up while the follower was down: %w", err)
		}
		return nil
	})
}
