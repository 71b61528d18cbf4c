//go:build byzantine

package virtual

import (
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

// due checks that what falls due in the attested state, such as the end of a round's window, is settled in time.
type due struct {
	at      time.Time     // of the earliest; zero: nothing will fall due
	known   time.Time     // since when that is attested
	overdue time.Duration // in the time that counts
}

// read takes the latest final state of an honest voter.
func (d *due) read(f *fsm.FSM, tx machine.Tx) error {
	next, ok, err := f.Next(tx)
	if at := time.UnixMilli(int64(next)); !ok {
		d.at = time.Time{}
	} else if !at.Equal(d.at) {
		d.at, d.known = at, time.Now()
	}
	return err
}

func (d *due) check(c *checks) {
	if d.overdue = 0; d.at.IsZero() {
		return
	}
	d.overdue = min(time.Since(d.at)-rightClock, time.Since(d.known), time.Since(c.timely))
	if c.result.Overdue = max(c.result.Overdue, d.overdue); d.overdue > c.bound() {
		c.violated(Deadlines, "a deadline of the state has been due for %v; the bound is %v", d.overdue, c.bound())
	}
}
