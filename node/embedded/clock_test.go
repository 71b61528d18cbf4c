//go:build e2e

package embedded_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

// steppedLab has voters whose clocks step together.
func steppedLab(t *testing.T, voters int) (*lab, *atomic.Int64) {
	ahead := new(atomic.Int64)
	return newLabOf(t, voters, quick, func(_ int, c *node.Config) {
		c.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	}), ahead
}

func (l *lab) propose(id string, timeout time.Duration) (client.Answer, error) {
	return l.as(embedded.OperatorID, l.urls[0]).Do(l.ctx, "agora.propose",
		object{"id": id, "action": object{}, "voters": []string{embedded.OperatorID}, "quorum": object{"type": "count", "value": 1}, "timeoutMs": timeout.Milliseconds()})
}

func (l *lab) awaitTimeout(id string) {
	l.Helper()
	l.await("the timeout of "+id, func() bool {
		var round object
		l.must(l.as(embedded.OperatorID, l.urls[0]).Query(l.ctx, "agora.get", object{"roundId": embedded.OperatorID + "/" + id}, &round))
		return strings.Contains(fmt.Sprint(round), "timed-out")
	})
}

func (l *lab) timeProblem(i int) (p api.Problem) {
	problems := l.status(l.Node(i)).Problems
	if at := slices.IndexFunc(problems, func(p api.Problem) bool { return p.Code == "cluster_time_ahead" }); at >= 0 {
		p = problems[at]
	}
	return p
}

func TestWritesAndDeadlinesWorkAgainAfterTheClocksWereAhead(t *testing.T) {
	for _, voters := range []int{1, 3, 4} {
		t.Run(fmt.Sprint(voters), virtual(func(t *testing.T) {
			l, ahead := steppedLab(t, voters)
			_, err := l.propose("asleep", 30*time.Minute)
			l.must(err)
			if voters > 1 { // it misses all of it, and has to take entries from the future afterwards
				l.must(l.Kill(voters - 1))
			}
			ahead.Store(int64(8 * time.Hour))
			l.awaitTimeout("asleep") // without a write, as after a suspend
			ahead.Store(0)

			var after client.Answer
			l.await("a write", func() bool {
				after, err = l.propose("after", time.Millisecond)
				return client.CodeOf(err) != machine.CodeIDTooOld
			})
			if l.must(err); time.Until(time.UnixMilli(int64(after.StampMS))) > 0 {
				t.Errorf("the write is dated %d", after.StampMS)
			}
			l.awaitTimeout("after")
			l.awaitTimeout("asleep")
			if voters > 1 {
				l.must(l.Revive(l.ctx, voters-1))
				l.agree(l.living()...)
				l.must(l.WaitReady(l.ctx))
				l.must(l.Kill(1))
				_, err = l.propose("with-the-last", time.Hour)
				l.must(err)
			}
			_, err = l.as(embedded.OperatorID, l.urls[0]).Prove(l.ctx, api.Wanted{Type: "agora.proposed", Subject: embedded.OperatorID + "/after", SinceMS: after.StampMS})
			if l.check(err); l.timeProblem(0).Code != "" {
				t.Error("the problem stays")
			}
		}))
	}
}
