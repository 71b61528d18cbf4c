package registry

import (
	"errors"
	"slices"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// retired is the data of registry.retired.
type retired struct {
	roster.Retire
	Principals int `json:"principals"` // agents and humans that were handed over or revoked
}

// RosterView is this state as membership reads it before it changes the operators.
type RosterView = roster.Registry

// Roster makes that view of the machine's keys.
func Roster(tx machine.Tx) RosterView { return rosterView{state{tx}} }

type rosterView struct{ state }

// Keys implements [roster.Registry]. Who is no active operator has none.
func (v rosterView) Keys(operator string) (roster.Keys, error) {
	out := roster.Keys{ID: operator}
	p, err := v.principal(operator)
	if err != nil || p == nil || p.Kind != machine.Operator || p.KID == "" {
		return out, err
	}
	if out.Key, err = v.xOf(p.KID); err != nil {
		return out, err
	}
	live, err := v.secondaryKeys(operator)
	if i := slices.IndexFunc(live, isSpare); err == nil && i >= 0 {
		out.Spare, err = v.xOf(live[i].KID)
	}
	return out, err
}

func (s state) xOf(kid string) (string, error) {
	k, err := s.knownKey(kid)
	if err != nil {
		return "", err
	}
	return k.X, nil
}

// CheckAdd implements [roster.Registry].
func (v rosterView) CheckAdd(b roster.Add) error {
	err := v.checkFreeID(b.ID)
	if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeAlreadyExists {
		r.Fix = "ids are never freed: use one that begins with " + scopeMark + ", such as " + scopeMark + b.ID + ", which from state-machine version 4 only a quorum can give out"
	}
	if err != nil {
		return err
	}
	return v.checkFreeX(b.Key)
}

// CheckRekey implements [roster.Registry].
func (v rosterView) CheckRekey(b roster.Rekey) error {
	if err := v.checkServing(b.ID); err != nil {
		return err
	}
	return v.checkFreeX(b.Key)
}

// CheckRetire implements [roster.Registry].
func (v rosterView) CheckRetire(b roster.Retire) error {
	if err := v.checkServing(b.ID); err != nil || b.Successor == "" {
		return err
	}
	if b.Successor == b.ID {
		return machine.Refuse(machine.CodeMalformed, "name another operator as the successor", "%s cannot succeed itself", b.ID)
	}
	if err := v.checkServing(b.Successor); err != nil {
		return err
	}
	limit, err1 := v.number(keyLimit)
	own, err2 := v.number(prefixCount + b.Successor)
	more, err3 := v.number(prefixCount + b.ID)
	if err := errors.Join(err1, err2, err3); err != nil || limit == 0 || own+more <= limit {
		return err
	}
	return machine.Refuse(CodeElectorateLimit, "revoke principals first, or name another successor or none",
		"%s would manage %d principals, and the genesis allows %d", b.Successor, own+more, limit).With("limit", limit)
}

// checkServing refuses anybody but an operator that has not retired.
func (s state) checkServing(id string) error {
	p, err := s.principal(id)
	switch {
	case err != nil:
		return err
	case p == nil || p.Kind != machine.Operator:
		return machine.Refuse(machine.CodeNotFound, "membership.operators lists them", "%s is not an operator", id)
	case p.Revoked != nil:
		return machine.Refuse(machine.CodeRevoked, "a retired operator never returns: add it under a new id", "%s has retired", id)
	}
	return nil
}

func (s state) checkFreeX(x string) error {
	key, err := sign.ParseX(x)
	if err != nil {
		return machine.Refuse(CodeBadKey, "copy the key again, as deliberd operator new printed it", "key: %v", err)
	}
	return s.checkFreeKey(key)
}

// React implements [machine.Machine]: the registry follows membership's changes of the operators, and its claims.
func (Machine) React(tx machine.Tx, ctx machine.Ctx, e machine.Event) ([]machine.Event, error) {
	var follow func(*step) error
	switch b := e.Data.(type) {
	case roster.Add:
		follow = func(s *step) error { return s.addOperator(b) }
	case roster.Retire:
		follow = func(s *step) error { return errors.Join(s.retireOperator(b), s.passDomains(b)) }
	case roster.Rekey:
		follow = func(s *step) error { return errors.Join(s.rekeyOperator(b), s.rekeyOwner(b)) }
	case roster.Quota:
		follow = func(s *step) error { return s.followQuota(b) }
	case authority.Claim:
		follow = func(s *step) error { return s.claim(b) }
	default:
		return nil, nil
	}
	s := &step{state: state{tx}, Step: &machine.Step{Tx: tx, Ctx: ctx}}
	err := follow(s)
	return s.Events, err
}

func (s *step) addOperator(b roster.Add) error {
	key, err := sign.ParseX(b.Key)
	if err != nil {
		return err
	}
	p := &principalRecord{ID: b.ID, Kind: machine.Operator, Operator: b.ID, Name: b.Name, Since: s.Now}
	if err := s.takeKey(p, key, s.installed(key.KID(), p.ID), s.Now, s.Seq); err != nil {
		return err
	}
	s.Emit("registry.registered", p.ID, Registered{ID: p.ID, KID: p.KID, Kind: p.Kind, Name: p.Name, Operator: p.ID})
	return s.countOperators(+1)
}

func (s state) countOperators(add int) error {
	n, err := s.number(keyOperators)
	if err != nil {
		return err
	}
	return s.tx.Put([]byte(keyOperators), strconv.AppendInt(nil, int64(n+add), 10))
}

// rekeyOperator ends the secondary keys first: after a restore the new key may be one of them.
func (s *step) rekeyOperator(b roster.Rekey) error {
	key, err := sign.ParseX(b.Key)
	if err != nil {
		return err
	}
	p, err := s.registered(b.ID)
	if err != nil {
		return err
	}
	if p.KID == key.KID() { // a restore: only the spare key has changed since the backup
		return s.revokeSecondary(p.ID, isSpare)
	}
	spare, err := s.key(key.KID()) // a restore by the spare key is the operator's own rotation
	if err != nil {
		return err
	}
	from := s.installed(key.KID(), p.ID)
	if spare != nil && spare.Principal == p.ID && spare.Status == KeySpare {
		from, err = s.inherited(p.KID)
	} else {
		err = s.noteDistrust(ending{of: p, planned: spare != nil})
	}
	if err != nil {
		return err
	}
	affected, err := s.effects(ending{of: p, planned: spare != nil})
	if err != nil {
		return err
	}
	if err := errors.Join(s.endDescendants(affected), s.dropWishesOf(p.ID)); err != nil {
		return err
	}
	s.Emit("registry.rotated", p.ID, Rotated{ID: p.ID, KID: key.KID(), Previous: p.KID})
	return s.takeKey(p, key, from, s.Now, s.Seq)
}

func (s *step) retireOperator(b roster.Retire) error {
	p, err := s.registered(b.ID)
	if err != nil {
		return err
	}
	affected, err := s.effects(ending{of: p})
	if err != nil {
		return err
	}
	managed, err := s.handOver(b)
	if err != nil {
		return err
	}
	err = errors.Join(s.noteDistrust(ending{of: p}), s.endDescendants(affected), s.endKey(p.KID, KeyRevoked, s.Now))
	if err != nil {
		return err
	}
	p.KID = ""
	s.Emit("registry.retired", p.ID, retired{b, managed})
	return errors.Join(s.endPrincipal(p, "retired"), s.countOperators(-1), s.dropWishesOf(p.ID), s.tx.Delete([]byte(prefixWish+p.ID)))
}

// handOver gives an operator's active agents and humans to its successor, or revokes them.
// They get no event each: their number is not bounded, and must not prevent a retirement.
func (s *step) handOver(b roster.Retire) (int, error) {
	managed, err := s.managedBy(b.ID)
	for i := 0; err == nil && i < len(managed); i++ {
		if p := managed[i]; b.Successor == "" {
			err = s.endPrincipal(p, "its operator has retired")
		} else {
			p.Operator = b.Successor
			err = s.savePrincipal(p)
		}
	}
	if err == nil && b.Successor != "" {
		err = s.count(b.Successor, len(managed))
	}
	return len(managed), errors.Join(err, s.tx.Delete([]byte(prefixCount+b.ID)))
}

// dropWishesOf takes an operator's votes out of the pending changes of quotas.
func (s state) dropWishesOf(operator string) error {
	var ids []string
	var wishes []*wish
	err := machine.EachRecord(s.tx, prefixWish, "", func(id string, w *wish) (bool, error) {
		if i := slices.Index(w.By, operator); i >= 0 {
			w.By = slices.Delete(w.By, i, i+1)
			ids, wishes = append(ids, id), append(wishes, w)
		}
		return true, nil
	})
	for i := 0; err == nil && i < len(ids); i++ {
		if len(wishes[i].By) == 0 {
			err = s.tx.Delete([]byte(prefixWish + ids[i]))
		} else {
			err = s.save(prefixWish+ids[i], wishes[i])
		}
	}
	return err
}
