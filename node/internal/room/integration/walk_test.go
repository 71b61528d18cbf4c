//go:build e2e

package integration

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

// meddle takes one random step, which the room may refuse.
func (p *person) meddle(random *rand.Rand) {
	v := p.view()
	job := func() string { return v.Needs[random.IntN(len(v.Needs))].ID }
	slot := v.Slots[random.IntN(len(v.Slots))].ID
	steps := []struct {
		path string
		body object
	}{
		{"room/job", object{"need_id": job(), "want": "take"}},
		{"room/job", object{"need_id": job(), "want": "refuse"}},
		{"room/job", object{"need_id": job(), "want": "swap", "for": job()}},
		{"room/brief", object{"question_id": "times", "value": []string{slot}}},
		{"room/times", object{"choose": slot}},
		{"room/times", object{"times": inDays(200+random.IntN(9), 210)}},
		{"room/release", object{"seat": "p3"}},
		{"room/rejoin", object{}},
		{"room/say", object{"text": "Again", "needs": []string{job()}}},
		{"room/done", object{"task_id": job()}},
	}
	step := steps[random.IntN(len(steps))]
	if len(v.Mine.Asks) > 0 && random.IntN(3) > 0 {
		step.path, step.body = "agent/answers", object{"interrupt_id": v.Mine.Asks[0].InterruptID, "consent": random.IntN(5) > 0}
	}
	if status, text := p.call(p.token, "/v1/"+step.path, step.body); status >= 500 {
		p.t.Fatalf("%v: %d %s", step, status, text)
	}
}

// oblige does what the room asks of a person, who can make every time and would do every job.
func (p *person) oblige(v room.View) {
	var slots []string
	for _, slot := range v.Slots {
		slots = append(slots, slot.ID)
	}
	switch refused := slices.IndexFunc(v.Needs, func(n room.Need) bool { return n.Assignee == "" && slices.Contains(n.Refusers, p.seat) }); {
	case len(v.Mine.Brief) == 0:
		p.call(p.token, "/v1/room/rejoin", object{})
	case v.Mine.Brief[0].Status == "open" || !slices.Contains(v.Mine.Brief[0].Answer, ','):
		p.call(p.token, "/v1/room/brief", object{"question_id": "times", "value": slots})
	case refused >= 0:
		p.call(p.token, "/v1/room/job", object{"need_id": v.Needs[refused].ID, "want": "any"})
	case v.Mine.Objects:
		p.call(p.token, "/v1/room/reconsider", object{})
	case len(v.Mine.Asks) > 0:
		p.call(p.token, "/v1/agent/answers", object{"interrupt_id": v.Mine.Asks[0].InterruptID, "consent": true})
	}
}

func TestAfterAnyStepsWillingPeopleReachAWholePlan(t *testing.T) {
	testmode.LongOnly(t) // the steps race with the room, so no seed repeats a run
	t.Parallel()
	for seed := range uint64(12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			var ahead atomic.Int64
			s := newSite(t, 1, func(c *node.Config) {
				c.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
			})
			all, random := s.dinner(3, inDays(190, 191), "car", "cake", "drinks", "music"), rand.New(rand.NewPCG(seed, uint64(testmode.Seed(t))))
			for _, p := range all {
				p.can("s1", "s2")
			}
			for range 4 {
				for range 12 {
					all[random.IntN(len(all))].meddle(random)
				}
				ahead.Add(int64(time.Hour)) // past the pause between ripples
				all[0].does("/v1/room/say", object{"text": "Enough"}, all...)
				all[0].until("a whole plan", func(v room.View) bool {
					for _, p := range all {
						p.oblige(p.view())
					}
					return v.Phase == room.Live && v.When.State == "set" && len(v.Awaited) == 0 && !slices.ContainsFunc(v.Needs, func(n room.Need) bool {
						return n.Assignee == "" || n.Status == "committed" && slices.Contains(n.Refusers, n.Assignee)
					})
				})
			}
		})
	}
}
