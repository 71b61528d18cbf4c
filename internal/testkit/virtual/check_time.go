//go:build byzantine

package virtual

import (
	"crypto/sha256"
	"slices"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
)

// waits checks that every action of an honest agent meets its bound. The wait counts from the
// last moment at which more than f voters were faulty, or the agent's own node.
type waits struct {
	open     []*wait
	answered []*wait // decided, and the node's response has not been compared yet
}

type wait struct {
	*request
	since time.Time
	seq   uint64 // of its attested response
}

func (w *waits) longest() (d time.Duration) {
	for _, o := range w.open {
		d = max(d, time.Since(o.since))
	}
	return d
}

func (w *waits) collect(c *checks) {
	for len(c.clients.sent) > 0 {
		r := <-c.clients.sent
		w.open = append(w.open, &wait{request: r, since: r.sent})
	}
}

func (w *waits) check(c *checks) {
	w.collect(c)
	now := time.Now()
	w.open = slices.DeleteFunc(w.open, func(o *wait) bool { return o.via.removed.Load() })
	for _, o := range w.open {
		if c.health.faultySince(o.via, now) {
			o.since = now
		} else if c.timely.After(o.since) {
			o.since = c.timely
		}
		waited, bound := now.Sub(o.since), c.bound()+time.Duration(o.ahead)*(sharing+c.deadline)
		if c.result.Wait = max(c.result.Wait, waited); waited > bound {
			c.violated(Timeliness, "%s %s has waited %v at %v, behind %d others; the bound is %v", o.Kind, o.ID, waited, o.via, o.ahead, bound)
		}
		if seq := o.answer.Load(); seq != 0 {
			c.violated(Agreement, "%v says that %s is attested in entry %d, and no honest voter has that", o.via, o.ID, seq)
		}
	}
	w.answered = slices.DeleteFunc(w.answered, func(o *wait) bool {
		seq := o.answer.Load()
		if seq != 0 && seq != o.seq {
			c.violated(Agreement, "%v says that %s is in entry %d, and it is in entry %d", o.via, o.ID, seq, o.seq)
		}
		c.served[o.via] = max(c.served[o.via], seq)
		return seq != 0 || now.Sub(o.since) > 5*time.Minute
	})
}

// decide ends the waits whose responses a final state has kept.
func (w *waits) decide(c *checks, tx machine.Tx) (err error) {
	w.collect(c)
	w.open = slices.DeleteFunc(w.open, func(o *wait) bool {
		_, seq, missing := fsm.ProveAnswer(tx, o.Actor, o.ID)
		if _, refused := machine.IsRefusal(missing); missing != nil {
			if !refused {
				err = missing
			}
			return false
		}
		o.seq, w.answered = seq, append(w.answered, o)
		close(o.done)
		c.result.Actions++
		return true
	})
	return err
}

// stamps checks the cluster time of each attested entry against the honest voters' clocks.
type stamps struct {
	latest   time.Time              // that any honest clock has shown
	earliest time.Time              // that one shows now
	arrivals map[[32]byte]time.Time // earliest, when an honest voter first applied each entry
	lastAge  time.Duration          // of the last attested entry
}

func (s *stamps) readClocks(c *checks) {
	s.earliest = time.Time{}
	for _, v := range c.honest() {
		now := v.now()
		if now.After(s.latest) {
			s.latest = now
		}
		if s.earliest.IsZero() || now.Before(s.earliest) {
			s.earliest = now
		}
	}
}

// noteArrivals looks at the entries that an honest voter has applied and not attested.
func (s *stamps) noteArrivals(parts node.Parts) {
	if s.arrivals == nil {
		s.arrivals = map[[32]byte]time.Time{}
	}
	for seq, final := parts.Path.Positions(); seq > final; seq-- {
		text, _ := parts.Store.Record(seq) // it is in memory
		hash := sha256.Sum256(text)
		if _, known := s.arrivals[hash]; known {
			return
		}
		s.arrivals[hash] = s.earliest
	}
}

func (s *stamps) check(c *checks, seq uint64, stamp machine.Stamp) {
	at := time.UnixMilli(int64(stamp))
	arrived, known := s.arrivals[sha256.Sum256(c.ledger.entries[seq-1].text)]
	if !known { // within this step
		arrived = s.earliest
	}
	s.lastAge = s.earliest.Sub(at)
	if ahead := at.Sub(s.latest); ahead > maxSkew {
		c.violated(Timestamps, "entry %d is dated %v ahead of every honest clock", seq, ahead)
	}
	if age := arrived.Sub(at); age > maxSkew+patience+step {
		c.violated(Timestamps, "entry %d was %v old when the first honest voter applied it", seq, age)
	}
	age, bound := min(s.lastAge, time.Since(c.timely)), maxSkew+patience+c.bound()
	if c.result.Age = max(c.result.Age, age); age > bound {
		c.violated(Timestamps, "entry %d is %v old when it is attested; the bound is %v", seq, s.lastAge, bound)
	}
}
