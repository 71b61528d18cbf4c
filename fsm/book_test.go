package fsm_test

import (
	"fmt"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// book is a Directory: who there is, by id. It looks into the Tx as a real one
// does, but finds only numbers there; the sum is everybody's name.
type book map[string]person

type person struct {
	kind    machine.PrincipalKind
	key     sign.Key
	old     sign.Key // rotated away
	revoked bool
}

func (b book) Lookup(tx machine.Tx, id string) (machine.Principal, bool, error) {
	return b.lookup(tx, id, false)
}

func (b book) lookup(tx machine.Tx, id string, node bool) (machine.Principal, bool, error) {
	sum, err := total(tx, 0)
	p, ok := b[id]
	if err != nil || !ok || (p.kind == machine.Node) != node {
		return machine.Principal{}, false, err
	}
	return machine.Principal{ID: id, Kind: p.kind, Active: !p.revoked, Name: fmt.Sprint(sum.Sum)}, true, nil
}

func (b book) Key(tx machine.Tx, actor, kid string) (key sign.PublicKey, active, ok bool, err error) {
	p := b[actor]
	if _, err := tx.Get([]byte(kid)); err != nil || p.kind == machine.Node {
		return key, false, false, err
	}
	if p.old.KID() == kid {
		return p.old.Public(), false, true, nil
	}
	return p.key.Public(), true, p.key.KID() == kid, nil
}

// Grant has the authority that the machine of the directory has counted.
func (book) Grant(tx machine.Tx, principal, domain string) (machine.Grant, bool, error) {
	sum, err := total(tx, 0)
	return machine.Grant{Principal: principal, Pattern: domain, Authority: fmt.Sprint(sum.Sum)}, sum.Sum > 0, err
}

// Holders are as many as the machine of the directory has counted.
func (book) Holders(tx machine.Tx, _ string) ([]string, error) {
	sum, err := total(tx, 0)
	return make([]string, sum.Sum), err
}

// Operators are as many as the machine of the directory has counted.
func (book) Operators(tx machine.Tx) (int, error) {
	sum, err := total(tx, 0)
	return int(sum.Sum), err
}

// members is a Membership: the nodes of a book.
type members struct {
	book
	first uint64 // the state-machine version until an action sets another
}

func (m members) Lookup(tx machine.Tx, id string) (machine.Principal, bool, error) {
	return m.lookup(tx, id, true)
}

func (members) NodeKey(id string) (sign.PublicKey, bool) {
	key, err := sign.ParsePeerID(id)
	return key, err == nil
}

func (members) Epoch(tx machine.Tx) (uint64, error) {
	n, err := number(tx, "epoch")
	return n + 1, err
}

func (m members) Version(tx machine.Tx) (uint64, error) {
	n, err := number(tx, "version")
	return max(n, m.first), err
}

// Committee has as many members as the machine of the members has counted.
func (members) Committee(tx machine.Tx, epoch uint64) (machine.Committee, bool, error) {
	sum, err := total(tx, 0)
	return machine.Committee{Epoch: epoch, Members: make([]machine.Member, sum.Sum)}, sum.Sum > 0, err
}

func keyOf(name string) sign.Key {
	seed := canon.Hash([]byte(name))
	key, err := sign.KeyFromSeed(seed[:])
	if err != nil {
		panic(err)
	}
	return key
}

func nodeID(name string) string { return keyOf(name).Public().PeerID() }
