package submit

import (
	"cmp"
	"slices"
)

// The voters time only one action of each node, so the senders share that slot fairly.

// turns chooses which waiting action a node passes to the voters next. Operators take turns, and
// so do the actors of each. Otherwise a leader could have its own agents queue actions at a node,
// order each just in time, and so keep back another's. The zero value is ready.
type turns struct {
	count  uint64
	served map[Sender]uint64 // the last turn of each actor, and without Actor of each operator
}

// pick returns the oldest action of whoever has had no turn for longest; nil if there is none.
func (t *turns) pick(due []*Waiter) *Waiter {
	if len(due) == 0 {
		return nil
	}
	operatorOf := func(w *Waiter) Sender { return Sender{Operator: w.sender.Operator} }
	next := slices.MinFunc(due, func(a, b *Waiter) int {
		return cmp.Or(
			cmp.Compare(t.served[operatorOf(a)], t.served[operatorOf(b)]),
			cmp.Compare(t.served[*a.sender], t.served[*b.sender]),
			a.queued.Compare(b.queued))
	})
	if t.served == nil || len(t.served) > maxServed {
		t.served = map[Sender]uint64{}
	}
	t.count++
	t.served[operatorOf(next)], t.served[*next.sender] = t.count, t.count
	return next
}

// maxServed bounds the senders whose last turn is remembered.
const maxServed = 4096

// Sender is who has signed an action, and who answers for them.
type Sender struct{ Operator, Actor string }
