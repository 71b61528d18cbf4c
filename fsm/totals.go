// A charge counts towards a total until its entry is archived. The charge for opening a decision moves to the entry
// that ends it, because the decision stays in the state until then.

package fsm

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/stored"
	"github.com/deliberd/deliberd/machine"
)

// refund is a charge that archiving will give back.
type refund struct {
	who string
	stored.Charge
}

func (f refund) appendTo(out []byte) []byte {
	for _, n := range [...]int64{f.Own, f.All, int64(len(f.who))} {
		out = binary.AppendUvarint(out, uint64(n))
	}
	return append(out, f.who...)
}

var errRefund = errors.New("local state is corrupt: a refund is cut short")

// cutRefund decodes the first of some refunds.
func cutRefund(raw []byte) (f refund, rest []byte, err error) {
	var numbers [3]uint64
	for i := range numbers {
		n, size := binary.Uvarint(raw)
		if size <= 0 {
			return f, nil, errRefund
		}
		numbers[i], raw = n, raw[size:]
	}
	length := numbers[2]
	if length > uint64(len(raw)) {
		return f, nil, errRefund
	}
	return refund{string(raw[:length]), stored.Charge{Own: int64(numbers[0]), All: int64(numbers[1])}}, raw[length:], nil
}

func openingKey(e machine.Event) []byte {
	return []byte(string(nsOpening) + archive.Protocol(e.Type) + "." + e.Subject)
}

// keepOpening notes who has opened an event's decision, and at what charge.
func (r *run) keepOpening(e machine.Event, bytes int64) error {
	return r.top.Put(openingKey(e), refund{e.Begins, stored.Charge{Own: bytes, All: bytes}}.appendTo(nil))
}

// opening is zero unless the event is about an open decision whose opening was charged.
func (r *run) opening(e machine.Event) (refund, error) {
	raw, err := r.top.Get(openingKey(e))
	if raw == nil || err != nil {
		return refund{}, err
	}
	f, _, err := cutRefund(raw)
	return f, err
}

// releaseOpenings moves the charges for opening the decisions that have ended to this entry.
func (r *run) releaseOpenings(events []billedEvent) error {
	for _, e := range events {
		if e.Ends == "" {
			continue
		}
		f, err := r.opening(e.Event)
		if f.who != "" {
			r.ledger.refundLater(f.who, f.Charge)
			err = r.top.Delete(openingKey(e.Event))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// refundLater gives a charge back when this entry is archived.
func (l *ledger) refundLater(who string, c stored.Charge) {
	l.refunds = refund{who, c}.appendTo(l.refunds)
}

// follow applies the events that change a total.
func (l *ledger) follow(e machine.Event) error {
	switch data := e.Data.(type) {
	case *archive.Archived:
		return l.refundUpTo(data.LastSeq)
	case stored.Limit:
		accounts, err := l.of(data.Principal)
		if len(accounts) > 0 {
			accounts[0].stored.Total = data.Total
		}
		return err
	}
	return nil
}

// refundUpTo gives back the charges of the entries up to seq.
func (l *ledger) refundUpTo(seq uint64) error {
	var keys [][]byte
	var refunds []byte
	err := l.w.tx.Range(seqKey(nsRefunds, 0), seqKey(nsRefunds, seq+1), func(key, raw []byte) (bool, error) {
		keys, refunds = append(keys, bytes.Clone(key)), append(refunds, raw...)
		return true, nil
	})
	for _, key := range keys {
		err = errors.Join(err, l.w.tx.Delete(key))
	}
	if err != nil {
		return err
	}
	for len(refunds) > 0 {
		f, rest, err := cutRefund(refunds)
		if err != nil {
			return err
		}
		accounts, err := l.of(f.who)
		if err != nil {
			return err
		}
		for _, a := range accounts {
			a.stored.GiveBack(f.Charge)
		}
		refunds = rest
	}
	return nil
}

var _ stored.Books = world{}

// Stored implements [stored.Books].
func (w world) Stored(id string) (stored.Account, error) {
	a, err := w.account(id)
	if a == nil {
		return stored.Account{}, err
	}
	return a.stored, err
}

// Largest implements [stored.Books].
func (w world) Largest(limit int) (ids []string, err error) {
	accounts, err := allAccounts(w.tx)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(accounts, func(a, b *Account) int { return cmp.Compare(b.stored.All.Held, a.stored.All.Held) })
	for _, a := range accounts[:min(limit, len(accounts))] {
		_, known, err := w.Principal(a.ID) // the account can be a node's from before a restore
		if err != nil {
			return nil, err
		}
		if known && a.stored.All.Held > 0 {
			ids = append(ids, a.ID)
		}
	}
	return ids, nil
}
