// A charge counts towards a total until its entry is archived. The charges within a decision move to the entry that
// ends it, because the decision stays in the state until then.

package fsm

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/stored"
	"github.com/deliberd/deliberd/machine"
)

// refund is a charge that archiving will give back.
type refund struct {
	who    string // an account
	bytes  int64
	passed int64 // what it has passed on to the opener
}

func (f refund) appendTo(out []byte) []byte {
	for _, n := range [...]int64{f.bytes, f.passed, int64(len(f.who))} {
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
	return refund{string(raw[:length]), int64(numbers[0]), int64(numbers[1])}, raw[length:], nil
}

// decision is what an event is about. It has no opener unless it is open, or ends in the present bill.
type decision struct{ key, opener string }

// decisionKey has a fixed length, so that none is a prefix of another.
func decisionKey(e machine.Event) string {
	hash := sha256.Sum256([]byte(archive.Protocol(e.Type) + "." + e.Subject))
	return string(nsOpening) + string(hash[:])
}

// keepOpeners notes who has opened the decisions that begin.
func (r *run) keepOpeners(events []machine.Event) (err error) {
	for _, e := range events {
		if begins(e) {
			err = errors.Join(err, r.top.Put([]byte(decisionKey(e)), []byte(e.Begins)))
		}
	}
	return err
}

func (r *run) decisionOf(e machine.Event) (decision, error) {
	key := decisionKey(e)
	opener, err := r.top.Get([]byte(key))
	return decision{key, cmp.Or(e.Ends, string(opener))}, err
}

// held is an account's refund that waits for the end of a decision.
func (r *run) held(d decision, who string) (refund, error) {
	raw, err := r.top.Get([]byte(d.key + who))
	if raw == nil || err != nil {
		return refund{}, err
	}
	f, _, err := cutRefund(raw)
	return f, err
}

// refundLater gives a charge back when its decision is archived, or this entry if it has none.
func (r *run) refundLater(d decision, f refund) error {
	if d.opener == "" {
		if f.bytes > 0 {
			r.ledger.refunds = f.appendTo(r.ledger.refunds)
		}
		return nil
	}
	before, err := r.held(d, f.who)
	f.bytes += before.bytes
	f.passed += before.passed
	return errors.Join(err, r.top.Put([]byte(d.key+f.who), f.appendTo(nil)))
}

// release moves the refunds of the decisions that have ended to this entry.
func (r *run) release(events []machine.Event) error {
	for _, e := range events {
		if !ends(e) {
			continue
		}
		key := decisionKey(e)
		refunds, err := takeRefunds(r.top, []byte(key+"\x00"), []byte(key+"\xff"))
		if err := errors.Join(err, r.top.Delete([]byte(key))); err != nil {
			return err
		}
		r.ledger.refunds = append(r.ledger.refunds, refunds...)
	}
	return nil
}

// takeRefunds deletes a range of keys and joins their values.
func takeRefunds(tx machine.Tx, from, to []byte) (refunds []byte, err error) {
	var keys [][]byte
	err = tx.Range(from, to, func(key, raw []byte) (bool, error) {
		keys, refunds = append(keys, bytes.Clone(key)), append(refunds, raw...)
		return true, nil
	})
	for _, key := range keys {
		err = errors.Join(err, tx.Delete(key))
	}
	return refunds, err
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
	refunds, err := takeRefunds(l.w.tx, seqKey(nsRefunds, 0), seqKey(nsRefunds, seq+1))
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
		if len(accounts) > 0 {
			accounts[0].stored.Held = max(0, accounts[0].stored.Held-f.bytes)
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
	slices.SortStableFunc(accounts, func(a, b *Account) int { return cmp.Compare(b.stored.Held, a.stored.Held) })
	for _, a := range accounts[:min(limit, len(accounts))] {
		_, known, err := w.Principal(a.ID) // the account can be a node's from before a restore
		if err != nil {
			return nil, err
		}
		if known && a.stored.Held > 0 {
			ids = append(ids, a.ID)
		}
	}
	return ids, nil
}
