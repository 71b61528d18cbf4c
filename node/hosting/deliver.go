package hosting

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/internal/sys/sleep"
)

const (
	mostVisits   = 256                   // at a time
	mostEach     = 16                    // of them in one Coalition
	mostFailures = 8                     // in a row, then the agent is unreachable: after about two minutes
	deliverPause = 50 * time.Millisecond // between rounds, at least
	surveyEvery  = time.Minute           // all Coalitions are looked at so often, whatever was reported
)

// courier takes events to the members' agents that have an endpoint. It visits
// each by itself, so that a slow one keeps nobody else waiting.
type courier struct {
	s       *Service
	client  *http.Client
	retry   time.Duration     // after a first failure; it doubles up to 64 times that
	visits  map[seatID]*visit // under way, or to be repeated
	away    int               // of them are under way
	back    chan arrival
	cursors []host.Cursor // to be noted in the state

	behind   map[string]bool // Coalitions in which an agent may lack an event
	surveyed time.Time       // zero while this node does not lead
}

type seatID struct{ coalition, participant string }

type visit struct {
	away     bool
	failures int
	next     time.Time // not before
}

type arrival struct {
	queue   host.Queue
	through uint64
	err     error
}

// Deliver sends members' agents what they have not acknowledged, at least once and
// in order, while this node leads. It returns when ctx ends.
func (s *Service) Deliver(ctx context.Context) { s.newCourier().run(ctx) }

func (s *Service) newCourier() *courier {
	return &courier{s: s, client: pushClient(s.cfg.Private), retry: time.Second, visits: map[seatID]*visit{}, behind: map[string]bool{}, back: make(chan arrival, mostVisits)}
}

func (c *courier) run(ctx context.Context) {
	defer c.client.CloseIdleConnections()
	again, stop := idle.Ticker(ctx, time.Second)
	defer stop()
	for ctx.Err() == nil {
		grown := c.s.growth()
		err := c.note(ctx)
		began := time.Now()
		if err == nil {
			err = c.look(ctx)
		}
		if err != nil && ctx.Err() == nil {
			c.s.cfg.Log.Info("events for members' agents wait", "err", err)
		}
		if err != nil || len(c.behind) > 0 {
			idle.Wake(ctx)
		}
		// However many Coalitions there are, looking for work takes 5% of the time.
		_ = sleep.For(ctx, max(deliverPause, 19*time.Since(began)))
		select {
		case <-ctx.Done():
		case <-grown:
		case <-again:
		case a := <-c.back:
			c.returned(a)
		}
	}
	for ; c.away > 0; c.away-- {
		<-c.back
	}
}

// note tells the state who has got how far.
func (c *courier) note(ctx context.Context) error {
	for len(c.back) > 0 {
		c.returned(<-c.back)
	}
	if !c.s.cfg.Leads() {
		c.cursors = nil // the leader finds out for itself
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, pushTime)
	defer cancel()
	for len(c.cursors) > 0 {
		some := c.cursors[:min(len(c.cursors), 256)]
		if _, err := act(ctx, c.s, host.KindDelivered, host.Delivered{Cursors: some}); err != nil {
			return err
		}
		c.cursors = c.cursors[len(some):]
	}
	return nil
}

// look finds who is behind, and sends out for them.
func (c *courier) look(ctx context.Context) error {
	if c.s.takeGrown(c.behind); !c.s.cfg.Leads() {
		clear(c.behind)
		c.s.waiting.Clear()
		c.surveyed = time.Time{}
		return nil
	}
	if !c.s.cfg.ReportsChanges || time.Since(c.surveyed) > surveyEvery {
		if err := c.survey(); err != nil {
			return err
		}
	}
	for ids := range slices.Chunk(slices.Sorted(maps.Keys(c.behind)), 100) {
		queues := make([][]host.Queue, len(ids))
		err := c.s.cfg.Read(func(r host.Reader) (err error) {
			for i := 0; i < len(ids) && err == nil; i++ {
				queues[i], err = r.Undelivered(ids[i], c.s.cfg.Node)
			}
			return err
		})
		if err != nil {
			return err
		}
		for i, q := range queues {
			if c.send(ctx, q); len(q) == 0 {
				delete(c.behind, ids[i])
			}
		}
	}
	return nil
}

// survey takes all open Coalitions, and only those, to be behind.
func (c *courier) survey() error {
	open := map[string]bool{}
	for after, more := "", true; more; more = after != "" {
		err := c.s.cfg.Read(func(r host.Reader) (err error) {
			var ids []string
			ids, after, err = r.Open(after, 1000)
			for _, id := range ids {
				open[id] = true
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	c.behind, c.surveyed = open, time.Now()
	for seat := range c.s.waiting.Range { // an agent that has gone away never hears of the dissolution
		if !open[seat.(seatID).coalition] {
			c.s.waiting.Delete(seat)
		}
	}
	maps.DeleteFunc(c.visits, func(_ seatID, v *visit) bool { // of Coalitions that are over
		return !v.away && time.Since(v.next) > time.Hour
	})
	return nil
}

// send visits the agents of one Coalition.
func (c *courier) send(ctx context.Context, queues []host.Queue) {
	here := 0
	for _, q := range queues {
		if v := c.visits[seatID{q.Seat.Coalition, q.Seat.Participant}]; v != nil && v.away {
			here++
		}
	}
	for _, q := range queues {
		id := seatID{q.Seat.Coalition, q.Seat.Participant}
		v := c.visits[id]
		switch {
		case v != nil && (v.away || time.Now().Before(v.next)):
		case q.Next == nil: // nothing up to there is for it
			c.cursors = append(c.cursors, host.Cursor{Coalition: id.coalition, Participant: id.participant, Seq: q.Through})
		case here < mostEach && c.away < mostVisits:
			if v == nil {
				v = &visit{}
				c.visits[id] = v
			}
			here++
			c.away++
			v.away = true
			go func() {
				through, err := c.s.push(ctx, c.client, q.Seat, q.After)
				c.back <- arrival{q, through, err}
			}()
		}
	}
}

// returned notes how a visit went.
func (c *courier) returned(a arrival) {
	id := seatID{a.queue.Seat.Coalition, a.queue.Seat.Participant}
	v := c.visits[id]
	v.away = false
	c.away--
	cursor := host.Cursor{Coalition: id.coalition, Participant: id.participant, Seq: a.through}
	if a.through > a.queue.After {
		v.failures = 0
	}
	if a.err != nil {
		v.failures++
		v.next = time.Now().Add(outbound.Pause(c.retry, v.failures, 6))
		c.s.cfg.Log.Debug("an agent has not taken an event", "coalition", id.coalition, "participant", id.participant, "failures", v.failures, "err", a.err)
		cursor.Unreachable = v.failures >= mostFailures
	}
	if a.err == nil || cursor.Unreachable {
		delete(c.visits, id)
	}
	if a.through > a.queue.After || cursor.Unreachable {
		c.cursors = append(c.cursors, cursor)
	}
}
