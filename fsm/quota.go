package fsm

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/stored"
	"github.com/deliberd/deliberd/machine"
)

// Account is somebody's quota and what of it is used up.
type Account struct {
	ID    string
	Quota machine.Quota
	machine.Usage

	stored stored.Account // zero before version 5, and then left out of the encoding
	terms  stored.Terms
}

// usageBytes is the size of an encoded [machine.Usage].
const usageBytes = 24

func (a *Account) appendTo(out []byte) []byte {
	for _, n := range [...]int64{a.Actions, a.Bytes, a.Open} {
		out = binary.BigEndian.AppendUint64(out, uint64(n))
	}
	if a.stored == (stored.Account{}) {
		return out
	}
	for _, n := range a.stored.Fields() {
		out = binary.BigEndian.AppendUint64(out, uint64(*n))
	}
	return out
}

func accountKey(buffer []byte, id string) []byte { return append(append(buffer[:0], nsAccount), id...) }

// account reads one principal's account; nil for somebody unknown.
func (w world) account(id string) (*Account, error) {
	p, known, err := w.Principal(id)
	if err != nil || !known {
		return nil, err
	}
	return w.accountOf(id, p, nil)
}

// accountOf may use the memory of buffer.
func (w world) accountOf(id string, p machine.Principal, buffer []byte) (*Account, error) {
	raw, err := w.tx.Get(accountKey(buffer, id))
	if err != nil {
		return nil, err
	}
	a := &Account{ID: id, Quota: p.QuotaOf(), terms: stored.TermsOf(p)}
	if raw != nil {
		err = a.decode(raw)
	}
	return a, err
}

func (a *Account) decode(raw []byte) error {
	more := a.stored.Fields()
	if len(raw) != usageBytes && len(raw) != usageBytes+8*len(more) {
		return ucd.Errorf("local state is corrupt: the account of %q has %d bytes", a.ID, len(raw))
	}
	at := func(offset int) int64 { return int64(binary.BigEndian.Uint64(raw[offset:])) }
	a.Usage = machine.Usage{Actions: at(0), Bytes: at(8), Open: at(16)}
	for i := range (len(raw) - usageBytes) / 8 {
		*more[i] = at(usageBytes + 8*i)
	}
	return nil
}

// allAccounts reads every account, without its quota.
func allAccounts(tx machine.Tx) (all []*Account, err error) {
	err = tx.Range([]byte{nsAccount}, []byte{nsAccount + 1}, func(key, raw []byte) (bool, error) {
		a := &Account{ID: string(key[1:])}
		all = append(all, a)
		return true, a.decode(raw)
	})
	return all, err
}

// Accounts are those that an actor's next action will be charged to, as they
// stand in this state.
func (f *FSM) Accounts(tx machine.Tx, actor string) ([]Account, error) {
	l := newLedger(world{f, tx})
	accounts, err := l.of(actor)
	return copies(accounts), err
}

func copies(accounts []*Account) []Account {
	out := make([]Account, 0, len(accounts))
	for _, a := range accounts {
		out = append(out, *a)
	}
	return out
}

// OverQuota is the refusal of an action for which an account lacks room.
func OverQuota(account string, wait int64) *machine.Refusal {
	return machine.Refuse(machine.CodeOverQuota, "send the same action again after data.wait_ms; an operator can raise it with registry.quota",
		"the quota of %s is used up", account).With("account", account).With("wait_ms", wait).Passing()
}

// ledger holds the accounts that an entry touches, each read and written once.
// A quota changed by the entry holds from the next one on.
type ledger struct {
	w        world
	accounts map[string]*Account
	payers   map[string][]*Account
	buffer   []byte
	spare    []*Account // room for the lists of payers
	refunds  []byte     // what archiving this entry gives back, encoded
}

func newLedger(w world) ledger {
	return ledger{w: w, buffer: make([]byte, 0, 160), accounts: map[string]*Account{}, payers: map[string][]*Account{}}
}

// of lists the accounts that pay for somebody: his own and his operator's. A node
// pays for itself, a stranger not at all.
func (l *ledger) of(actor string) ([]*Account, error) {
	if known, ok := l.payers[actor]; ok {
		return known, nil
	}
	p, known, err := l.w.Principal(actor)
	if err != nil || !known {
		return nil, err // a stranger may be a member after his action
	}
	own := l.accounts[actor]
	if own == nil {
		if own, err = l.w.accountOf(actor, p, l.buffer); err != nil {
			return nil, err
		}
		l.accounts[actor] = own
	}
	if len(l.spare) < 2 {
		l.spare = make([]*Account, 2*len(l.accounts))
	}
	out := append(l.spare[:0:2], own)
	l.spare = l.spare[2:]
	if p.Kind != machine.Node && p.Operator != "" && p.Operator != actor {
		operator, err := l.operator(p.Operator)
		if err != nil {
			return nil, err
		}
		out = append(out, operator)
	}
	l.payers[actor] = out
	return out, nil
}

func (l *ledger) operator(id string) (*Account, error) {
	if a := l.accounts[id]; a != nil {
		return a, nil
	}
	a, err := l.w.account(id)
	if err != nil {
		return nil, err
	}
	if a == nil {
		return nil, ucd.Errorf("local state is corrupt: the operator %q is unknown", id)
	}
	l.accounts[id] = a
	return a, nil
}

// charge takes an action's cost from all that pay for it, or from none. Nobody pays for a stranger.
func (l *ledger) charge(it *prepared, now machine.Stamp) (charged bool, _ *machine.Refusal, _ error) {
	accounts, err := l.of(it.action().Actor)
	if err != nil {
		return false, nil, err
	}
	if refusal := cannotPay(accounts, it, now); refusal != nil {
		return false, refusal, nil
	}
	for _, a := range accounts {
		a.Charge(a.Quota, it.read.Size(), now)
	}
	return len(accounts) > 0, nil, nil
}

// cannotPay refuses an action that one of its sender's accounts cannot pay for.
func cannotPay(accounts []*Account, it *prepared, now machine.Stamp) *machine.Refusal {
	for _, a := range accounts {
		if refusal := a.lacksRoom(it.action().Kind, it.read.Size(), now); refusal != nil {
			return refusal
		}
	}
	if slices.ContainsFunc(accounts, (*Account).full) {
		return accounts[0].lacksReserve(it, now)
	}
	return nil
}

// lacksRoom refuses an action of so many bytes that the account cannot pay for. A batch of activity
// can wait, so it must leave half of the quota to the calls that cannot.
func (a *Account) lacksRoom(kind string, size int, now machine.Stamp) *machine.Refusal {
	const halfHour = 1_800_000 // ms
	after := a.Usage
	wait := after.Charge(a.Quota, size, now)
	if wait == 0 && kind == string(activity.KindLog) {
		wait = max(after.Actions, after.Bytes)/1000 - int64(now) - halfHour
	}
	if wait > 0 {
		return OverQuota(a.ID, wait)
	}
	return nil
}

// openWait is what a refusal says where nobody knows when something will end.
const openWait = 60_000

// room refuses events that begin more than somebody may keep open.
func (l *ledger) room(events []machine.Event) error {
	for i, e := range events {
		if e.Begins == "" || slices.ContainsFunc(events[i:], func(later machine.Event) bool { return later.Ends == e.Begins }) {
			continue // what ends at once takes no room
		}
		accounts, err := l.of(e.Begins)
		if err != nil {
			return err
		}
		for _, a := range accounts {
			if a.Open >= a.Quota.Open {
				r := OverQuota(a.ID, openWait).With("open", a.Open)
				r.Fix = "end some of what is open, or wait until it ends; an operator can raise the quota with registry.quota"
				return r
			}
		}
	}
	return nil
}

// count counts what an event begins and ends.
func (l *ledger) count(e machine.Event) error {
	if e.Begins == "" && e.Ends == "" {
		return nil
	}
	began, err := l.of(e.Begins)
	if err != nil {
		return err
	}
	ended, err := l.of(e.Ends)
	for _, a := range began {
		a.Open++
	}
	for _, a := range ended {
		a.Open = max(0, a.Open-1)
	}
	return err
}

// setAccountsBack moves the accounts with cluster time, so that each keeps the room that it had.
func setAccountsBack(tx machine.Tx, by machine.Stamp) error {
	accounts, err := allAccounts(tx)
	for _, a := range accounts {
		a.Actions, a.Bytes = a.Actions-int64(by)*1000, a.Bytes-int64(by)*1000
		a.stored.Second = max(0, a.stored.Second-int64(by)/1000)
		err = errors.Join(err, tx.Put(accountKey(nil, a.ID), a.appendTo(nil)))
	}
	return err
}

// write keeps what the entry has changed.
func (l *ledger) write(tx machine.Tx, seq uint64) (err error) {
	if len(l.refunds) > 0 {
		err = tx.Put(seqKey(nsRefunds, seq), l.refunds)
	}
	for id, a := range l.accounts { // order: each its own key
		key := accountKey(l.buffer, id)
		err = errors.Join(err, tx.Put(key, a.appendTo(key[len(key):])))
	}
	return err
}
