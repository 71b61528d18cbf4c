// Stored bytes are measured at the transaction and charged after applying, so no kind of action has to declare a cost.

package fsm

import (
	"errors"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/archive"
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
	bytes   int64
	records int64 // the part of bytes that the machines have written
	events  []machine.Event
	sizes   []int64 // of the events' leaves
}

func (b *bill) add(e machine.Event, size int64) {
	b.bytes += size
	b.events, b.sizes = append(b.events, e), append(b.sizes, size)
}

func begins(e machine.Event) bool { return e.Begins != "" }
func ends(e machine.Event) bool   { return e.Ends != "" }
func stays(e machine.Event) bool  { return !movable(e.Type) }

// takeBill begins a new bill. The old one holds until the next event.
func (r *run) takeBill() bill {
	b := r.bill
	r.bill = bill{events: b.events[:0], sizes: b.sizes[:0]}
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
	r.bill.records += bytes
	return err
}

// split finds the open decision that an action is part of, if any, and how much of its size it passes on. What is
// beyond its share is for the opener, who chose the audience. An end needs no bound, because it happens once.
func (r *run) split(it *prepared, events []machine.Event, size int64) (d decision, passed int64, err error) {
	for _, e := range events {
		if err == nil && d.opener == "" && archive.Protocol(e.Type) == archive.Protocol(it.action().Kind) {
			d, err = r.decisionOf(e)
		}
	}
	excess := size - stored.Share(it.read.Size())
	switch {
	case err != nil, excess <= 0, slices.ContainsFunc(events, begins):
		return d, 0, err
	case slices.ContainsFunc(events, ends):
		return d, excess, nil
	case d.opener == "":
		return d, 0, nil
	}
	before, err := r.held(d, it.action().Actor)
	return d, min(excess, max(0, stored.MaxPassed-before.passed)), err
}

// chargeAction charges the bill to an action's sender, and to the openers what it passes on.
func (r *run) chargeAction(it *prepared) error {
	b, actor := r.takeBill(), it.action().Actor
	if r.version < feature.StoredQuotas {
		return nil
	}
	if err := r.keepOpeners(b.events); err != nil {
		return err
	}
	size := b.bytes + actionOverhead
	d, passed, err := r.split(it, b.events, size)
	if err != nil {
		return err
	}
	accounts, err := r.ledger.of(actor)
	if err != nil {
		return err
	}
	own := size - passed
	if needsReserve(accounts, own > stored.Share(it.read.Size()), r.head.Stamp) {
		sender := accounts[0]
		sender.stored = sender.stored.At(r.head.Stamp, sender.terms)
		drawn := drawnBy(&sender.stored, it)
		*drawn += own
		if !slices.ContainsFunc(b.events, ends) {
			*drawn += passed
		}
	}
	back := refund{who: actor, bytes: own, passed: passed}
	switch {
	case d.opener != "":
	case slices.ContainsFunc(b.events, stays):
		back.bytes = 0
	default: // nothing says that these records will ever leave
		back.bytes = max(0, own-b.records)
	}
	return errors.Join(r.store(own, d, back), r.chargeOpeners(b, passed), r.release(b.events))
}

// chargeTime charges a bill that no action has caused.
func (r *run) chargeTime() error {
	b := r.takeBill()
	return errors.Join(r.chargeOpeners(b, b.bytes), r.release(b.events))
}

// chargeOpeners divides bytes among the openers of a bill's decisions, by the sizes of their events.
func (r *run) chargeOpeners(b bill, bytes int64) (err error) {
	if bytes == 0 {
		return nil
	}
	decisions, sum := make([]decision, len(b.events)), int64(0)
	for i, e := range b.events {
		decisions[i], err = r.decisionOf(e)
		if err != nil {
			return err
		}
		if decisions[i].opener != "" {
			sum += b.sizes[i]
		}
	}
	for i, d := range decisions {
		if d.opener != "" {
			part := (bytes*b.sizes[i] + sum - 1) / sum
			err = errors.Join(err, r.store(part, d, refund{who: d.opener, bytes: part}))
		}
	}
	return err
}

// store charges all that pay for back.who. Each gets a refund of its own, because a principal can change operators.
func (r *run) store(bytes int64, d decision, back refund) error {
	accounts, err := r.ledger.of(back.who)
	for _, a := range accounts {
		a.stored = a.stored.At(r.head.Stamp, a.terms)
		a.stored.Recent += bytes
		a.stored.Held += bytes
		back.who = a.ID
		err = errors.Join(err, r.refundLater(d, back))
		back.passed = 0 // it counts for the sender alone
	}
	return err
}
