package registry

import (
	"errors"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// The owners of a claim choose how large it is, so each claim is checked on a budget of its own. Principals and
// grants are read once for all claims.

// A unit is one lookup of what has been read already.
const (
	checkBudget = 3_000_000 // of all claims together
	claimBudget = 1_500_000
	readCost    = 10 // and one more for each readBytes
	readBytes   = 16
)

var errOverBudget = errors.New("the check of a claim is over its budget")

// meteredTx charges reads to a budget.
type meteredTx struct {
	machine.Tx
	left int
}

func (m *meteredTx) spend(units int) error {
	m.left -= units
	if m.left < 0 {
		return errOverBudget
	}
	return nil
}

func (m *meteredTx) Get(k []byte) ([]byte, error) {
	v, err := m.Tx.Get(k)
	if err != nil {
		return nil, err
	}
	return v, m.spend(readCost + len(v)/readBytes)
}

func (m *meteredTx) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	if err := m.spend(readCost); err != nil {
		return err
	}
	return m.Tx.Range(from, to, func(k, v []byte) (bool, error) {
		if err := m.spend(1 + len(v)/readBytes); err != nil {
			return false, err
		}
		return f(k, v)
	})
}

// checkedWorld is the world in which the check convenes the panels of one record after the other.
type checkedWorld struct {
	machine.World
	authority.Directory
	tx     *meteredTx
	owners []string // of the present record

	principals map[string]machine.Principal
	holders    map[string]map[string][]string // by pattern and operator
	coverings  map[string][]string
	grants     map[[2]string]*machine.Grant // by pattern and holder; nil until it is read
}

func (s *step) checkedWorld() *checkedWorld {
	tx := &meteredTx{Tx: s.tx}
	return &checkedWorld{
		World: s.World, Directory: rosterView{state{tx}}, tx: tx,
		principals: map[string]machine.Principal{}, holders: map[string]map[string][]string{},
		coverings: map[string][]string{}, grants: map[[2]string]*machine.Grant{},
	}
}

// reading is a step whose reads are charged to this world's budget.
func (w *checkedWorld) reading(ctx machine.Ctx) *step {
	ctx.World = w
	return rosterView{state{w.tx}}.reading(ctx)
}

func (w *checkedWorld) Passkeys(id string) ([]authority.Passkey, error) {
	return rosterView{state{w.tx}}.Passkeys(id)
}

func (w *checkedWorld) Principal(id string) (_ machine.Principal, _ bool, err error) {
	p, known := w.principals[id]
	if !known {
		p, _, err = Lookup(w.tx, id)
		if err != nil {
			return p, false, err
		}
		w.principals[id] = p
	}
	return p, p.ID != "", w.tx.spend(1)
}

// Holders lists only the owners' principals, so that the grants of other operators are not paid for in each record.
func (w *checkedWorld) Holders(domain string) (ids []string, _ error) {
	w.coverings[domain] = coverings(domain)
	for _, pattern := range w.coverings[domain] {
		if err := w.readHolders(pattern); err != nil {
			return nil, err
		}
		for _, operator := range w.owners {
			ids = append(ids, w.holders[pattern][operator]...)
		}
	}
	return union(ids), w.tx.spend(len(ids))
}

func (w *checkedWorld) readHolders(pattern string) error {
	if w.holders[pattern] != nil {
		return nil
	}
	byOperator := map[string][]string{}
	err := machine.Each(w.tx, prefixHolder+pattern+"\x00", "", func(id string, _ []byte) (bool, error) {
		p, _, err := w.Principal(id)
		byOperator[p.Operator] = append(byOperator[p.Operator], id)
		w.grants[[2]string{pattern, id}] = nil
		return err == nil, err
	})
	if err == nil {
		w.holders[pattern] = byOperator
	}
	return err
}

// Grant answers for the domains that Holders has listed. It reads a grant once, however many of them it covers.
func (w *checkedWorld) Grant(id, domain string) (machine.Grant, bool, error) {
	for _, pattern := range w.coverings[domain] {
		key := [2]string{pattern, id}
		known, holds := w.grants[key]
		if known != nil {
			return *known, true, w.tx.spend(1)
		}
		if holds {
			g, ok, err := closestGrant(state{w.tx}, id, domain)
			if ok && err == nil {
				w.grants[key] = &g
			}
			return g, ok, err
		}
	}
	return machine.Grant{}, false, nil
}
