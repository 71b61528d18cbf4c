package fsm_test

import (
	"encoding/binary"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// counter is the machine of these tests: it adds numbers, and forgets their
// sum at a deadline. What it does about other machines' events is up to a test,
// and so is the version that brings it.
type counter struct {
	machine.Base[*machine.Step]
	machine.Passive
	hear func(*machine.Step, machine.Event) error
}

func newCounter(name string, hear func(*machine.Step, machine.Event) error, all ...machine.Option) counter {
	t := machine.NewTable[*machine.Step](name)
	agents, humans := []machine.PrincipalKind{machine.Agent}, []machine.PrincipalKind{machine.Human, machine.Operator}
	machine.DeclareAction(t, "add", agents, "Add a number.", func(s *machine.Step, b add) (sums, error) {
		if b.ClearAt > 0 {
			if err := write(s, "clear", uint64(b.ClearAt)); err != nil {
				return sums{}, err
			}
		}
		s.Emit(name+".added", s.Actor, b)
		s.Events[0].Restricted = b.Secret
		return total(s, b.N)
	}, all...)
	machine.DeclareAction(t, "fail", agents, "Add a number and be refused.", func(s *machine.Step, b fail) (sums, error) {
		s.Emit(name+".tried", s.Actor, b)
		answer, err := total(s, b.N)
		if err != nil {
			return sums{}, err
		}
		refusal := machine.Refuse("unwanted", "keep it", "nobody wants %d", b.N).With("n", b.N)
		if b.Keep {
			refusal = refusal.Keep()
		}
		return answer, refusal
	}, all...)
	machine.DeclareAction(t, "vouch", agents, "Show that a key is held.", func(s *machine.Step, b vouch) (sums, error) {
		if err := s.Verify(b.signature(s.Genesis, s.Actor)); err != nil {
			return sums{}, machine.Refuse("bad_proof", "sign it with the key", "%v", err)
		}
		var ahead uint64 // what was found good before the machine was asked
		for _, p := range s.Proofs {
			if p.Err == nil {
				ahead++
			}
		}
		return total(s, ahead)
	}, all...)
	machine.DeclareAction(t, "set", agents, "Write a number under a name.", func(s *machine.Step, b set) (none, error) {
		return none{}, write(s, b.Name, b.N)
	}, all...)
	machine.DeclareAction(t, "greet", agents, "Add one, from version 2 on.", func(s *machine.Step, _ none) (sums, error) {
		return total(s, s.Version)
	}, machine.Since(2))
	machine.DeclareAction(t, "judge", humans, "Only for humans.", func(s *machine.Step, _ none) (sums, error) { return total(s, 1) }, all...)
	machine.DeclareAction(t, "knock", []machine.PrincipalKind{machine.Node}, "For nodes, strangers too.", func(s *machine.Step, _ none) (sums, error) {
		return total(s, 1)
	}, append(all, machine.Strangers)...)
	machine.DeclareQuery(t, "sum", "Show the sum.", func(s *machine.Step, _ none) (sums, error) { return total(s, 0) })
	return counter{Base: machine.NewBase(t, func(s *machine.Step) *machine.Step { return s }), hear: hear}
}

type none struct{}

type sums struct {
	Sum uint64 `json:"sum"`
}

type add struct {
	N       uint64        `json:"n"`
	ClearAt machine.Stamp `json:"clear_at,omitempty"` // when to forget the sum
	Secret  bool          `json:"secret,omitempty"`   // whether the event is restricted
}

func (b add) Check() error {
	if b.N == 404 {
		return machine.Refuse("no_number", "take another", "404 is none")
	}
	return nil
}

type fail struct {
	N    uint64 `json:"n"`
	Keep bool   `json:"keep,omitempty"`
}

type set struct {
	Name string `json:"name"`
	N    uint64 `json:"n"`
}

// vouch carries a further signature: by a key, over the cluster and the actor.
type vouch struct {
	X   string `json:"x"`
	JWS string `json:"jws"`
}

func (b vouch) signature(genesis, actor string) machine.Signature {
	key, _ := sign.ParseX(b.X) // one that is none verifies nothing
	return machine.Signature{Key: key, Typ: sign.TypProof, Payload: canon.MustMarshal([]string{genesis, actor}), JWS: b.JWS}
}

func (b vouch) Signatures(genesis, actor string) []machine.Signature {
	return []machine.Signature{b.signature(genesis, actor)}
}

func write(tx machine.Tx, name string, n uint64) error {
	return tx.Put([]byte(name), binary.BigEndian.AppendUint64(nil, n))
}

func number(tx machine.Tx, name string) (uint64, error) {
	raw, err := tx.Get([]byte(name))
	if err != nil || raw == nil {
		return 0, err
	}
	return binary.BigEndian.Uint64(raw), nil
}

// total adds n to the sum.
func total(tx machine.Tx, n uint64) (sums, error) {
	sum, err := number(tx, "sum")
	if err != nil || n == 0 {
		return sums{sum}, err
	}
	return sums{sum + n}, write(tx, "sum", sum+n)
}

func (c counter) Next(tx machine.Tx) (machine.Stamp, bool, error) {
	at, err := number(tx, "clear")
	return machine.Stamp(at), at > 0, err
}

func (c counter) Due(tx machine.Tx, _ machine.Ctx) ([]machine.Event, error) {
	if err := tx.Delete([]byte("clear")); err != nil {
		return nil, err
	}
	return []machine.Event{{Type: c.Name() + ".cleared", Subject: c.Name(), Data: none{}}}, tx.Delete([]byte("sum"))
}

func (c counter) React(tx machine.Tx, ctx machine.Ctx, e machine.Event) ([]machine.Event, error) {
	if c.hear == nil {
		return nil, nil
	}
	s := &machine.Step{Tx: tx, Ctx: ctx}
	err := c.hear(s, e)
	return s.Events, err
}

// Asks: everybody is asked for another number while there is a sum.
func (c counter) Asks(tx machine.Tx, _ machine.Ctx, _ string) ([]machine.Ask, error) {
	sum, err := total(tx, 0)
	if err != nil || sum.Sum == 0 {
		return nil, err
	}
	at, err := number(tx, "clear")
	return []machine.Ask{{Ask: "number", Kind: c.Name() + ".add", Subject: c.Name(), Deadline: machine.Stamp(at)}}, err
}

// MayRead: what is restricted is for the one it is about, and for hal.
func (counter) MayRead(_ machine.Tx, _ machine.Ctx, reader, subject string) (bool, error) {
	return reader == subject || reader == "hal", nil
}

// answering makes a machine add 100 for each event of a type, and say so by
// one of its own. It refuses to hear of 17, after it has written.
func answering(heard, answer string) func(*machine.Step, machine.Event) error {
	return func(s *machine.Step, e machine.Event) error {
		if e.Type != heard {
			return nil
		}
		if _, err := total(s, 100); err != nil {
			return err
		}
		s.Emit(answer, e.Subject, e.Data)
		if b, ok := e.Data.(add); ok && b.N == 17 {
			return machine.Refuse("superstitious", "", "17")
		}
		return nil
	}
}
