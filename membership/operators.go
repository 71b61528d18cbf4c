package membership

import (
	"bytes"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// The bodies of the actions that change the operators, and the data of their events.
type (
	AddOperator    = roster.Add
	RetireOperator = roster.Retire
	RekeyOperator  = roster.Rekey
)

// AlsoExpelled is what an expulsion takes from other operators.
type AlsoExpelled = roster.Also

// OperatorKeys are an operator's current public keys.
type OperatorKeys = roster.Keys

// Codes of the refusals to change the operators.
const (
	CodeTooManyOperators = "too_many_operators"
	CodeOwnsVoters       = "owns_voters"        // an operator retires only after its last voter, or is expelled
	CodeOthersLoseVoters = "others_lose_voters" // an expulsion must name the operators whose voters it removes
)

const (
	changeAdd    = "add_operator"
	changeRetire = "retire_operator"
	changeRekey  = "rekey_operator"

	rekeyedEvent = "membership.operator_rekeyed"
)

// The actions that propose a change of the operators.
var (
	KindAddOperator = declareChange(changeAdd, "Add an operator; may need other operators' approval.", rule[AddOperator]{
		event:   "membership.operator_added",
		subject: func(b AddOperator) string { return b.ID },
		check:   (*step).checkAdd,
		apply:   (*step).addOperator,
	})
	KindRetireOperator = declareChange(changeRetire, "Retire an operator, or expel it with its voters; may need other operators' approval.", rule[RetireOperator]{
		event:    "membership.operator_retired",
		subject:  func(b RetireOperator) string { return b.ID },
		consent:  func(b RetireOperator) string { return b.Successor },
		annotate: func(b *RetireOperator, by []string) { b.Imposed = !slices.Contains(by, b.ID) },
		check:    (*step).checkRetire,
		apply:    (*step).retireOperator,
	})
	KindRekeyOperator = declareChange(changeRekey, "Replace an operator's lost or stolen key; may need other operators' approval.", rule[RekeyOperator]{
		event:    rekeyedEvent,
		subject:  func(b RekeyOperator) string { return b.ID },
		annotate: func(b *RekeyOperator, by []string) { b.Imposed = !slices.Contains(by, b.ID) },
		check:    (*step).checkRekey,
		apply:    (*step).rekeyOperator,
	})
)

func (s *step) registry() (roster.Registry, error) {
	if r := roster.RegistryOf(s.World); r != nil {
		return r, nil
	}
	return nil, machine.Refuse(machine.CodeUnknownKind, "assemble the state machine with package standard", "this state machine's registry cannot change operators")
}

func (s *step) checkAdd(b AddOperator) error {
	ids, err := s.operatorIDs()
	if err != nil {
		return err
	}
	if len(ids) >= MaxOperators {
		return machine.Refuse(CodeTooManyOperators, "retire an operator first", "there are %d operators, which is the limit", len(ids))
	}
	r, err := s.registry()
	if err != nil {
		return err
	}
	return r.CheckAdd(b)
}

func (s *step) addOperator(b AddOperator) error {
	key, err := sign.ParseX(b.Key)
	if err != nil {
		return err
	}
	return errors.Join(s.takeKey(key), s.withdrawRivals(b.Key), s.save(prefixOperator+b.ID, Operator{ID: b.ID, JWK: key.JWK()}))
}

func (s *step) rekeyOperator(b RekeyOperator) error {
	return errors.Join(s.withdrawRivals(b.Key), s.voidActsOf(b.ID))
}

// withdrawRivals withdraws the changes that would give the same key to another operator. The
// registry learns only after this action that the key is taken, so its checks could pass them.
func (s *step) withdrawRivals(x string) error {
	return s.withdrawChanges(func(c *changeRecord) bool {
		return (c.What == changeAdd || c.What == changeRekey) && bytes.Contains(c.Body, []byte(`"key":"`+x+`"`))
	})
}

func (s *step) checkRekey(b RekeyOperator) error {
	r, err := s.registry()
	if err != nil {
		return err
	}
	return r.CheckRekey(b)
}

// voidActsOf withdraws what an operator's key has left pending, since a thief may have signed
// it: unused invitations, proposals, approvals and rejections.
func (s *step) voidActsOf(id string) error {
	if err := s.withdrawInvitations(func(i *invitationRecord) bool { return i.By == id }); err != nil {
		return err
	}
	proposed, err := s.pendingWhere(func(c *changeRecord) bool { return c.proposedBy(id) })
	if err != nil {
		return err
	}
	for _, c := range proposed {
		if _, err := s.abandon(c, id); err != nil {
			return err
		}
	}
	answered, err := s.pendingWhere(func(c *changeRecord) bool { return c.answeredBy(id) })
	if err != nil {
		return err
	}
	for _, c := range answered {
		c.dropAnswer(id)
		if err := s.saveChange(c); err != nil {
			return err
		}
	}
	return nil
}

// operatorIDs lists the operators, ascending.
func (s state) operatorIDs() (ids []string, err error) {
	err = machine.Each(s.tx, prefixOperator, "", func(id string, _ []byte) (bool, error) {
		ids = append(ids, id)
		return true, nil
	})
	return ids, err
}

// operatorKeys lists the operators with the keys that the registry has for them, ascending.
func (s *step) operatorKeys() ([]OperatorKeys, error) {
	r := roster.RegistryOf(s.World)
	ids, err := s.operatorIDs()
	if err != nil || r == nil {
		return nil, err
	}
	var out []OperatorKeys
	for _, id := range ids {
		k, err := r.Keys(id)
		if err != nil {
			return nil, err
		}
		if k.Key != "" { // else this action adds it, and the registry has yet to react
			out = append(out, k)
		}
	}
	return out, nil
}

// isSpare reports whether x is an operator's spare key.
func (s *step) isSpare(operator, x string) (bool, error) {
	r := roster.RegistryOf(s.World)
	if r == nil {
		return false, nil
	}
	k, err := r.Keys(operator)
	return k.Spare == x, err
}

// Reserved reports whether a pending change would add an operator with this id. The registry
// gives it to no agent meanwhile, or any one operator could block the change.
func Reserved(tx machine.Tx, id string) (bool, error) {
	found, err := state{tx}.pendingWhere(func(c *changeRecord) bool { return c.What == changeAdd && c.Subject == id })
	return len(found) > 0, err
}
