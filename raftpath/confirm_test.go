package raftpath

import (
	"fmt"
	"testing"
)

func TestReadsTakeFewStreamsToAFollowerThatDoesNotAnswer(t *testing.T) {
	c := newCluster(t, 3, quick)
	c.underOneLeader(func(l *node, _ uint64) error {
		slow := c.followers()[0].path.running().t
		slow.serial.Lock() // as during a slow write to its disk
		defer slow.serial.Unlock()
		for range 40 {
			if err := l.path.ReadIndex(t.Context()); err != nil {
				return err
			}
		}
		own := l.path.running().t
		own.mu.Lock()
		defer own.mu.Unlock()
		streams := 0
		for s := range own.live {
			if s.Peer() == slow.self {
				streams++
			}
		}
		if streams > maxConfirming+maxPooled { // Raft's own heartbeat, append and pipeline
			return fmt.Errorf("%d streams wait for the follower", streams)
		}
		return nil
	})
}
