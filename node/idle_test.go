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
	"github.com/deliberd/deliberd/node/internal/status"
)

// withSleepingNode calls f in virtual time, with a node that has just fallen asleep and the offset of its clock.
func withSleepingNode(t *testing.T, f func(s *solo, ahead *atomic.Int64)) {
	bubble.Test(t, func(t *testing.T, _ *memnet.Network) {
		s, ahead := founded(t), new(atomic.Int64)
		s.cfg.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
		s.start()
		s.Await(s.Node.parts.Idle.Asleep)
		f(s, ahead)
	})
}

func (s *solo) awaitWithin(limit time.Duration, what string, cond func() bool) {
	s.Helper()
	began := time.Now()
	s.Await(cond)
	if took := time.Since(began); took > limit {
		s.Errorf("%s took %v, want at most %v", what, took, limit)
	}
}

func TestASleepingNodeKeepsItsDeadlines(t *testing.T) {
	withSleepingNode(t, func(s *solo, ahead *atomic.Int64) {
		soon := s.Invite(membership.RoleObserver, 10500*time.Millisecond)
		s.Invite(membership.RoleObserver, time.Hour)
		s.Await(s.Node.parts.Idle.Asleep)
		size := s.Node.parts.Finality.Size()
		grown := func() bool { return s.Node.parts.Finality.Size() > size }
		s.awaitWithin(time.Until(time.UnixMilli(int64(soon.ExpiresMS)))+20*time.Millisecond, "a deadline", grown)

		s.Await(s.Node.parts.Idle.Asleep)
		size = s.Node.parts.Finality.Size()
		ahead.Store(int64(time.Hour))
		s.awaitWithin(1020*time.Millisecond, "a deadline that passed during a suspend", grown)
	})
}

func TestASleepingNodeIsHealthyAndWaitsForNoTimerToWrite(t *testing.T) {
	withSleepingNode(t, func(s *solo, _ *atomic.Int64) {
		time.Sleep(50 * time.Second)
		if st, err := s.As(s.Operator).Status(s.Ctx); err != nil || !st.Ready || len(st.Problems) > 0 || !s.Node.parts.Idle.Asleep() {
			s.Errorf("asleep: %v, with the status %+v, %v", s.Node.parts.Idle.Asleep(), st, err)
		}
		time.Sleep(5500 * time.Millisecond)
		began := time.Now()
		s.Must(s.Node.parts.Finality.Fresh(s.Ctx))
		s.Invite(membership.RoleObserver, time.Hour)
		if took := time.Since(began); took > time.Millisecond || s.Node.parts.Idle.Asleep() {
			s.Errorf("a read and a write took %v; asleep: %v", took, s.Node.parts.Idle.Asleep())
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
			if strings.HasSuffix(c.Path, status.ProbeFile) {
				<-hung
			}
			return do()
		})
		s.awaitWithin(s.Node.monitor.DiskPatience()*3/2, "noticing a disk that hangs", func() bool {
			time.Sleep(200 * time.Millisecond)
			code, _ := s.page("/readyz")
			return code == http.StatusServiceUnavailable
		})
	})
}

func TestASleepingNodeAdmitsAMemberAndThenStaysAwake(t *testing.T) {
	withSleepingNode(t, func(s *solo, _ *atomic.Int64) {
		invitation, cfg := s.Invite(membership.RoleVoter, time.Hour), s.stranger(s)
		s.Await(s.Node.parts.Idle.Asleep)
		s.Must(Join(s.Ctx, cfg, invitation))
		time.Sleep(20 * time.Second)
		if s.Node.parts.Idle.Asleep() {
			s.Error("the node sleeps while a member is absent")
		}
		second, err := Start(s.Ctx, cfg)
		s.Must(err)
		defer second.Close()
		s.Await(func() bool { return len(second.parts.Path.Status().Voters) == 2 })
		time.Sleep(10 * time.Second)
		if s.Node.parts.Idle.Asleep() || second.parts.Idle.Asleep() {
			s.Error("one of two voters sleeps")
		}
		s.Invite(membership.RoleObserver, time.Hour)
	})
}
