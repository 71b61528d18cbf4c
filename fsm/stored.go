// Stored bytes are measured at the transaction and charged after applying, so no kind of action has to declare a cost.

package fsm

import (
	"cmp"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/remedy"
	"github.com/deliberd/deliberd/internal/rules/stored"
	"github.com/deliberd/deliberd/machine"
)

const (
	// actionOverhead pays for an entry's own leaf, for the bookkeeping, and in advance for the short event with
	// which something other than a decision expires, such as a key.
	actionOverhead = 2 << 10
	// leafOverhead is a leaf's key, its fixed fields and its two nodes of the tree.
	leafOverhead = 320
	// smallValue is the size up to which a value counts as new, which saves looking up most keys.
	smallValue = 128
)

// growth is at least the bytes that the pending writes add to the base. Deletions earn nothing.
func (o *overlay) growth() (int64, error) {
	sum := 0
	for k, v := range o.writes { // order: a sum
		if v == nil {
			continue
		}
		added := len(k) + len(v)
		if len(v) > smallValue {
			old, err := o.base.Get([]byte(k))
			if err != nil {
				return 0, err
			}
			if old != nil {
				added = max(0, len(v)-len(old))
			}
		}
		sum += added
	}
	return int64(sum), nil
}

// leafSize is what an event with this encoded data stores.
func leafSize(e machine.Event, data []byte) int64 {
	size := leafOverhead + len(e.Type) + len(e.Subject) + len(data)
	for _, id := range e.To {
		size += len(id) + len(`"",`)
	}
	return int64(size)
}

// bill is what the present action or deadline has stored.
type bill struct {
	bytes  int64
	events []billedEvent
}

type billedEvent struct {
	machine.Event
	bytes int64
}

// takeBill begins a new bill. The old one holds until the next event.
func (r *run) takeBill() bill {
	b := r.bill
	r.bill = bill{events: b.events[:0]}
	return b
}

// settle makes the writes of an action or a deadline part of the entry, and of the bill.
func (r *run) settle() error {
	defer r.tx.settle()
	if r.version < feature.StoredQuotas {
		return nil
	}
	bytes, err := r.tx.growth()
	r.bill.bytes += bytes
	return err
}

// chargeAction charges the bill to an action's sender. Beyond the action's share, the end of a decision is charged
// to its opener, who chose the audience.
func (r *run) chargeAction(it *prepared) error {
	b, a := r.takeBill(), it.action()
	if r.version < feature.StoredQuotas {
		return nil
	}
	all := b.bytes + actionOverhead
	c := stored.Charge{Own: min(all, stored.Share(it.read.Size())), All: all}
	opening := slices.IndexFunc(b.events, func(e billedEvent) bool { return e.Begins == a.Actor })
	switch {
	case opening >= 0:
		c.Own = all
	case slices.ContainsFunc(b.events, func(e billedEvent) bool { return e.Ends != "" }):
		c.All = c.Own
	}
	if err := r.chargeOpeners(b.events, all-c.All); err != nil {
		return err
	}
	if remedy.Is(a.Kind) {
		if err := r.ledger.useReserve(a.Actor, c.Own, r.head.Stamp); err != nil {
			return err
		}
	}
	if err := r.ledger.store(a.Actor, c, r.head.Stamp); err != nil {
		return err
	}
	switch {
	case !movable(a.Kind):
	case opening >= 0 && !slices.ContainsFunc(b.events[opening:], b.events[opening].endedBy):
		return r.keepOpening(b.events[opening].Event, all)
	default:
		r.ledger.refundLater(a.Actor, c)
	}
	return nil
}

func (e billedEvent) endedBy(later billedEvent) bool {
	return later.Ends != "" && later.Subject == e.Subject
}

// chargeTime charges a bill that no action has caused.
func (r *run) chargeTime() error {
	b := r.takeBill()
	return r.chargeOpeners(b.events, b.bytes)
}

// chargeOpeners divides bytes among the openers of the events' decisions, by the sizes of those events.
func (r *run) chargeOpeners(events []billedEvent, bytes int64) error {
	if bytes == 0 {
		return r.releaseOpenings(events)
	}
	weights, sum := map[string]int64{}, int64(0)
	for _, e := range events {
		opened, err := r.opening(e.Event)
		if err != nil {
			return err
		}
		if opener := cmp.Or(e.Ends, opened.who); opener != "" {
			weights[opener] += e.bytes
			sum += e.bytes
		}
	}
	for _, opener := range slices.Sorted(maps.Keys(weights)) {
		c := stored.Charge{All: (bytes*weights[opener] + sum - 1) / sum}
		if err := r.ledger.store(opener, c, r.head.Stamp); err != nil {
			return err
		}
		r.ledger.refundLater(opener, c)
	}
	return r.releaseOpenings(events)
}

// store charges all that pay for somebody.
func (l *ledger) store(who string, c stored.Charge, now machine.Stamp) error {
	accounts, err := l.of(who)
	for _, a := range accounts {
		a.stored = a.stored.At(now, a.terms)
		a.stored.Add(c)
	}
	return err
}
