package raftpath

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/transport"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestReadsTakeFewStreamsToAFollowerThatDoesNotAnswer(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 3, quick)
	c.underOneLeader(func(l *node, _ uint64) error {
		slow := c.followers()[0].path.running().t
		slow.Serial.Lock() // as during a slow write to its disk
		defer slow.Serial.Unlock()
		for range 40 {
			if err := l.path.ReadIndex(t.Context()); err != nil {
				return err
			}
		}
		live, _ := l.path.running().t.Streams()
		streams := 0
		for s := range live {
			if s.Peer() == string(slow.LocalAddr()) {
				streams++
			}
		}
		if streams > maxConfirming+transport.MaxPooled { // Raft's own heartbeat, append and pipeline
			return fmt.Errorf("%d streams wait for the follower", streams)
		}
		return nil
	})
}

func TestAReadWaitsForNoSilentFollowerOnceAFailingOneAnswersAgain(t *testing.T) {
	for _, c := range []struct {
		servers []raft.ServerID
		want    string
	}{
		{[]raft.ServerID{"good", "good2", "returning", "silent"}, code(nil)},
		{[]raft.ServerID{"good", "returning", "late", "slow"}, code(nil)},
		{[]raft.ServerID{"good", "good2", "down", "silent"}, code(wire.ErrStopped)},
		{[]raft.ServerID{"good", "down", "down2", "silent"}, CodeNotReady},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			var servers []raft.Server
			for _, id := range c.servers {
				servers = append(servers, raft.Server{ID: id})
			}
			var asked atomic.Int64
			err := askMajority(ctx, servers, func(s raft.Server) error {
				switch {
				case s.ID == "silent":
					<-t.Context().Done()
				case s.ID == "late": // fails when "returning" no longer does
					time.Sleep(3 * tasks.AgainMost)
				case s.ID == "slow":
					time.Sleep(4 * tasks.AgainMost)
					return nil
				case s.ID == "good", s.ID == "good2", s.ID == "returning" && asked.Add(1) > 2:
					return nil
				}
				return errDeposed
			})
			if time.Sleep(time.Second); code(err) != c.want { // until the last request has ended
				t.Errorf("%v: %v", c.servers, err)
			}
		})
	}
}
