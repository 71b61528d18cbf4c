package node

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/testkit/bubble"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
	"github.com/deliberd/deliberd/membership"
)

// withSleepingNode calls f in virtual time, with a node that has just fallen asleep and the offset of its clock.
func withSleepingNode(t *testing.T, f func(s *solo, ahead *atomic.Int64)) {
	bubble.Test(t, func(t *testing.T, _ *memnet.Network) {
		s, ahead := founded(t), new(atomic.Int64)
		s.cfg.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
		s.start()
		await(s, s.node.idle.Asleep)
		f(s, ahead)
	})
}

func (s *solo) awaitWithin(limit time.Duration, what string, cond func() bool) {
	s.Helper()
	began := time.Now()
	await(s, cond)
	if took := time.Since(began); took > limit {
		s.Errorf("%s took %v, want at most %v", what, took, limit)
	}
}

func TestASleepingNodeKeepsItsDeadlines(t *testing.T) {
	withSleepingNode(t, func(s *solo, ahead *atomic.Int64) {
		soon := s.invite(membership.RoleObserver, 10500*time.Millisecond)
		s.invite(membership.RoleObserver, time.Hour)
		await(s, s.node.idle.Asleep)
		size := s.node.finality.Size()
		grown := func() bool { return s.node.finality.Size() > size }
		s.awaitWithin(time.Until(time.UnixMilli(int64(soon.ExpiresMS)))+20*time.Millisecond, "a deadline", grown)

		await(s, s.node.idle.Asleep)
		size = s.node.finality.Size()
		ahead.Store(int64(time.Hour))
		s.awaitWithin(1020*time.Millisecond, "a deadline that passed during a suspend", grown)
	})
}

func TestASleepingNodeIsHealthyAndWaitsForNoTimerToWrite(t *testing.T) {
	withSleepingNode(t, func(s *solo, _ *atomic.Int64) {
		time.Sleep(50 * time.Second)
		if st, err := s.as(s.operator).Status(s.ctx); err != nil || !st.Ready || len(st.Problems) > 0 || !s.node.idle.Asleep() {
			s.Errorf("asleep: %v, with the status %+v, %v", s.node.idle.Asleep(), st, err)
		}
		time.Sleep(5500 * time.Millisecond)
		began := time.Now()
		s.must(s.node.finality.Fresh(s.ctx))
		s.invite(membership.RoleObserver, time.Hour)
		if took := time.Since(began); took > time.Millisecond || s.node.idle.Asleep() {
			s.Errorf("a read and a write took %v; asleep: %v", took, s.node.idle.Asleep())
		}
	})
}

func TestASleepingNodeProbesItsDiskWhileItIsWatched(t *testing.T) {
	withSleepingNode(t, func(s *solo, _ *atomic.Int64) {
		time.Sleep(time.Second)
		hung := make(chan struct{})
		defer disk.Watch(nil)
		defer close(hung)
		disk.Watch(func(c disk.Change, do func() error) error {
			if strings.HasSuffix(c.Path, probeFile) {
				<-hung
			}
			return do()
		})
		s.awaitWithin(s.node.diskPatience()*3/2, "noticing a disk that hangs", func() bool {
			time.Sleep(200 * time.Millisecond)
			code, _ := s.page("/readyz")
			return code == http.StatusServiceUnavailable
		})
	})
}

func TestASleepingNodeAdmitsAMemberAndThenStaysAwake(t *testing.T) {
	withSleepingNode(t, func(s *solo, _ *atomic.Int64) {
		invitation, cfg := s.invite(membership.RoleVoter, time.Hour), s.stranger(s)
		await(s, s.node.idle.Asleep)
		s.must(Join(s.ctx, cfg, invitation))
		time.Sleep(20 * time.Second)
		if s.node.idle.Asleep() {
			s.Error("the node sleeps while a member is absent")
		}
		second, err := Start(s.ctx, cfg)
		s.must(err)
		defer second.Close()
		await(s, func() bool { return len(second.path.Status().Voters) == 2 })
		time.Sleep(10 * time.Second)
		if s.node.idle.Asleep() || second.idle.Asleep() {
			s.Error("one of two voters sleeps")
		}
		s.invite(membership.RoleObserver, time.Hour)
	})
}
