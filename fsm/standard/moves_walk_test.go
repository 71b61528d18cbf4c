package standard_test

// A walk plays random moves in one decision. In each state it sends every action that somebody could think of, signed
// and in an entry of its own, and compares the answers with the query of moves.

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/moves"
	"github.com/deliberd/deliberd/internal/testkit/authenticator"
	"github.com/deliberd/deliberd/machine"
)

// scene is a decision, and those who try to act in it.
type scene struct {
	machine, subject string
	cast             []string
	ideas            func(w *walk, actor string) []idea
}

// idea is an action that may be refused. Several can stand for the same move.
type idea struct {
	kind, choice, target string
	body                 object
	input                object // what a person could supply
}

func (i idea) is(m moves.Move) bool {
	return m.Kind == i.kind && m.Choice == i.choice && m.Target == i.target
}

type walk struct {
	estate
	scene
	tx      machine.Tx
	now     machine.Stamp
	random  *rand.Rand
	played  []string
	offered map[string]bool // kinds
}

// run checks the whole cast at first, and then one of them before each move.
func (w *walk) run(steps int) {
	for _, actor := range w.cast {
		w.compare(actor)
	}
	for range steps {
		actor := w.cast[w.random.IntN(len(w.cast))]
		if next := w.compare(actor); len(next) > 0 {
			chosen := next[w.random.IntN(len(next))]
			w.tx, w.played = chosen.tx, append(w.played, actor+" "+chosen.kind)
		}
		if w.random.IntN(steps) < 2 {
			w.waitForDeadline()
		}
	}
}

// successor is the state after an accepted action.
type successor struct {
	kind string
	tx   machine.Tx
}

func (w *walk) compare(actor string) (next []successor) {
	var list moves.List
	w.query(actor, w.machine+".moves", moves.Params{Subject: w.subject, KID: w.keys[actor].KID()}, &list)
	ideas := w.ideas(w, actor)
	for _, i := range ideas {
		if slices.ContainsFunc(list.Moves, i.is) {
			continue
		}
		all := slices.Collect(maps.Keys(i.input))
		takesPasskey := w.machine == "agora" || w.machine == "registry"
		if w.send(actor, i, all, nil) != nil || takesPasskey && w.send(actor, i, all, named(actor)) != nil {
			w.Fatalf("after %q, %+v is accepted from %s, who is offered only %+v", w.played, i, actor, list)
		}
	}
	for _, m := range list.Moves {
		w.offered[m.Kind] = true
		if tx := w.make(actor, m, ideas); !m.Idle {
			next = append(next, successor{m.Kind, tx})
		}
	}
	return next
}

// make sends a move with no more than it is said to need.
func (w *walk) make(actor string, m moves.Move, ideas []idea) machine.Tx {
	var passkey *authenticator.Authenticator
	if m.Passkeys != nil {
		passkey = named(actor)
		w.same("the passkeys", m.Passkeys, passkey.KID)
	}
	for _, i := range ideas {
		if !i.is(m) {
			continue
		}
		if tx := w.send(actor, i, m.Needs, passkey); tx != nil {
			return tx
		}
	}
	w.Fatalf("after %q, %+v is offered to %s, and refused", w.played, m, actor)
	return nil
}

// send returns the state after an action, or nil if it is refused.
func (w *walk) send(actor string, i idea, supplied []string, passkey *authenticator.Authenticator) machine.Tx {
	body := maps.Clone(i.body)
	for _, field := range supplied {
		body[field] = i.input[field]
	}
	d := w.draft(actor, i.kind)
	d.ID = ulid.MustNew(uint64(w.now+1), strings.NewReader("0123456789")).String()
	action, err := w.keys[actor].Sign(d.Cluster, d.ID, d.Kind, actor, passkey.Confirm(d, body))
	w.must(err)
	w.now++ // so that ids are unique, and sort in the order of the moves
	tx := machine.NewDraft(w.tx)
	if w.enter(tx, canon.MustMarshal(action)).Answers[0].Refusal != nil {
		return nil
	}
	return tx
}

func (w *walk) waitForDeadline() {
	at, scheduled, err := w.f.Next(w.tx)
	w.must(err)
	if scheduled {
		w.now, w.played = max(w.now, at), append(w.played, "a deadline")
		w.enter(w.tx)
	}
}

func (w *walk) enter(tx machine.Tx, actions ...[]byte) fsm.Outcome {
	entry, err := fsm.DecodeEntry(w.entry(actions...))
	w.must(err)
	entry.Stamp = w.now
	out, err := w.f.Apply(tx, fsm.Decode(entry.Encode()))
	w.must(err)
	return out
}

// query leaves the result empty if it is refused.
func (w *walk) query(reader, name string, params, result any) {
	text, err := w.f.Query(w.tx, name, reader, canon.MustMarshal(params))
	if _, refused := machine.IsRefusal(err); !refused {
		w.must(err)
		w.must(json.Unmarshal(text, result))
	}
}

func (w *walk) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}
