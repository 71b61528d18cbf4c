package raftpath

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestAStreamIsEitherInUseOrIdle(t *testing.T) {
	c := newCluster(t, 3, quick)
	x := c.leader().path.running().t
	eventually(t, "idle streams", func() bool {
		live, pooled := x.Streams()
		idle := 0
		for _, streams := range pooled {
			for _, s := range streams {
				if idle++; live[s] {
					t.Fatal("an idle stream counts as in use")
				}
			}
		}
		return idle > 0
	})
}

func TestEntriesWaitForAFollowerThatIsDown(t *testing.T) {
	testmode.E2E(t)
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

func TestAnAppendIsRepeatedWhileTheFollowerHasNoRoom(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, patient)
	var refusals atomic.Int64
	full := d.capture(func(frame []byte) []byte {
		if m, err := wire.DecodeAppend(frame[1 : len(frame)-len(wire.Tag{})]); err == nil && m.Prev == 99 &&
			refusals.Add(1) <= 3 {
			return wire.RefusalReply(errWindowFull)
		}
		return wire.EncodeAppendReply(&raft.AppendEntriesResponse{Term: 2, Success: true})
	})
	var reply raft.AppendEntriesResponse
	eventually(t, "a stream to the new handler", func() bool { // idle streams end at the old one
		err := d.nodes[0].path.running().t.AppendEntries(raft.ServerID(full.id), "", &raft.AppendEntriesRequest{Term: 2, PrevLogEntry: 99, PrevLogTerm: 2}, &reply)
		if code(err) == machine.CodeBusy {
			t.Fatal("Raft sees the refusal")
		}
		return err == nil
	})
	if !reply.Success || refusals.Load() < 4 {
		t.Errorf("%+v after %d attempts", reply, refusals.Load())
	}
}
