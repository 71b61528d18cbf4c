package machine_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

var agents = []machine.PrincipalKind{machine.Agent}

type note struct {
	Text string `json:"text" maxLength:"5"`
}

type page struct {
	Limit int `json:"limit,omitempty" minimum:"1"`
}

type notes struct {
	Text  string `json:"text"`
	By    string `json:"by"`
	Limit int    `json:"limit"`
}

// desk is what the handlers of these tests work on.
type desk struct {
	*machine.Step
	base string
}

func (d *desk) write(n note) (notes, error) {
	d.Emit("desk.written", d.ID, n, "ann", "bob")
	if err := d.Put([]byte(d.base), []byte(n.Text)); err != nil {
		return notes{}, err
	}
	if n.Text == "no" {
		return notes{}, machine.Refuse("no", "", "no").Keep()
	}
	return notes{Text: n.Text, By: d.Actor + d.KID}, nil
}

func (d *desk) read(p page) (notes, error) {
	text, err := d.Get([]byte(d.base))
	return notes{string(text), d.Actor, p.Limit}, err
}

type passive struct {
	machine.Base[*desk]
	machine.Passive
}

func newDesk(t *machine.Table[*desk]) machine.Machine {
	return passive{Base: machine.NewBase(t, func(s *machine.Step) *desk { return &desk{s, "note"} })}
}

func TestAMachineFollowsFromItsTable(t *testing.T) {
	table := machine.NewTable[*desk]("desk")
	write := machine.DeclareAction(table, "write", agents, "Write a note.", (*desk).write)
	machine.DeclareAction(table, "later", agents, "Write one, some day.", (*desk).write, machine.Since(3), machine.Strangers)
	read := machine.DeclareQuery(table, "read", "Show the note.", (*desk).read)
	m := newDesk(table)
	kinds, queries := m.Kinds(), m.Queries()
	if m.Name() != "desk" || write != "desk.write" || read != "desk.read" || len(kinds) != 2 || len(queries) != 1 {
		t.Fatalf("%s, %s, %s, %+v, %+v", m.Name(), write, read, kinds, queries)
	}
	k, later, q := kinds[0], kinds[1], queries[0]
	if k.Name != "desk.write" || !slices.Equal(k.By, agents) || k.Summary != "Write a note." || k.Since != 1 || k.Strangers || later.Since != 3 || !later.Strangers {
		t.Errorf("%+v, %+v", k, later)
	}
	if q.Name != "desk.read" || q.Summary != "Show the note." {
		t.Errorf("%+v", q)
	}
	for what, schema := range map[string]json.RawMessage{"maxLength": k.Schema, `"by"`: k.Result, "minimum": q.Schema, `"limit"`: q.Result} {
		if !strings.Contains(string(schema), what) {
			t.Errorf("no %s in %s", what, schema)
		}
	}

	b := machinetest.New(t, m)
	if answer := b.Must("ann", write, note{"hi"}); string(answer) != `{"by":"ann`+b.Key("ann").KID()+`","limit":0,"text":"hi"}` {
		t.Errorf("%s", answer)
	}
	if e := b.Events[0]; e.Type != "desk.written" || e.Data != (note{"hi"}) || !slices.Equal(e.To, []string{"ann", "bob"}) || len(e.Subject) != 26 {
		t.Errorf("%+v", e)
	}
	if _, err := b.Do("ann", write, note{"no"}); err == nil || len(b.Events) != 2 {
		t.Errorf("a refusal that keeps its trace: %v, %d events", err, len(b.Events))
	}
	b.Refused(machine.CodeMalformed, "ann", write, note{"much too long"})
	b.Refused(machine.CodeUnknownKind, "ann", "desk.burn", note{})
	var n notes
	if err := b.Query(read, "bob", page{Limit: 3}, &n); err != nil || n != (notes{"no", "bob", 3}) {
		t.Errorf("%+v, %v", n, err)
	}
}

func TestParametersAreReadInAnySpellingAndRefusedIfTheyAreNone(t *testing.T) {
	table := machine.NewTable[*desk]("desk")
	machine.DeclareQuery(table, "read", "Show the note.", (*desk).read)
	q := newDesk(table).Queries()[0]
	for text, code := range map[string]string{
		"": "", " \n": "", "{}": "", ` { "limit" : 2.0 } `: "", `{"limit":0}`: machine.CodeOutOfRange, `{"more":1}`: machine.CodeMalformed,
		`{"limit":1,"limit":2}`: machine.CodeMalformed, `{`: machine.CodeMalformed, `null`: machine.CodeMalformed, `[]`: machine.CodeMalformed,
	} {
		answer, run := q.Run(machinetest.Mem{}, machine.Ctx{}, "ann", json.RawMessage(text))
		_, decode := q.Decode(json.RawMessage(text))
		for _, err := range []error{run, decode} {
			if refusal, ok := machine.IsRefusal(err); ok != (code != "") || ok && refusal.Code != code {
				t.Errorf("%q: %v, want %q", text, err, code)
			}
		}
		if n, ok := answer.(notes); ok && strings.Contains(text, "2") && n.Limit != 2 {
			t.Errorf("%q is read as %+v", text, n)
		}
	}
}

func TestAMethodIsDeclaredOnceAndWithASchema(t *testing.T) {
	write, read := (*desk).write, (*desk).read
	for what, declare := range map[string]func(*machine.Table[*desk]){
		"an action twice":      func(t *machine.Table[*desk]) { machine.DeclareAction(t, "x", agents, "", write) },
		"a query as an action": func(t *machine.Table[*desk]) { machine.DeclareQuery(t, "x", "", read) },
		"a query twice":        func(t *machine.Table[*desk]) { machine.DeclareQuery(t, "y", "", read) },
		"an action as a query": func(t *machine.Table[*desk]) { machine.DeclareAction(t, "y", agents, "", write) },
		"a body without schema": func(t *machine.Table[*desk]) {
			machine.DeclareAction(t, "z", agents, "", func(*desk, chan int) (note, error) { return note{}, nil })
		},
		"a result without one": func(t *machine.Table[*desk]) {
			machine.DeclareAction(t, "z", agents, "", func(*desk, note) (chan int, error) { return nil, nil })
		},
		"parameters without one": func(t *machine.Table[*desk]) {
			machine.DeclareQuery(t, "z", "", func(*desk, chan int) (note, error) { return note{}, nil })
		},
		"an answer without one": func(t *machine.Table[*desk]) {
			machine.DeclareQuery(t, "z", "", func(*desk, note) (chan int, error) { return nil, nil })
		},
	} {
		table := machine.NewTable[*desk]("desk")
		machine.DeclareAction(table, "x", agents, "", write)
		machine.DeclareQuery(table, "y", "", read)
		func() {
			defer func() {
				if said := fmt.Sprint(recover()); !strings.Contains(said, "machine: desk.") {
					t.Errorf("%s: %s", what, said)
				}
			}()
			declare(table)
			newDesk(table).Kinds()
			newDesk(table).Queries()
		}()
	}
}

func TestAPassiveMachineDoesNothingByItselfAndHidesNothing(t *testing.T) {
	m, ctx := newDesk(machine.NewTable[*desk]("desk")), machine.Ctx{}
	due, err1 := m.Due(nil, ctx)
	_, scheduled, err2 := m.Next(nil)
	heard, err3 := m.React(nil, ctx, machine.Event{})
	asks, err4 := m.Asks(nil, ctx, "ann")
	may, err5 := m.MayRead(nil, ctx, "ann", "x")
	if due != nil || scheduled || heard != nil || asks != nil || !may || err1 != nil || err2 != nil || err3 != nil || err4 != nil || err5 != nil {
		t.Errorf("%v, %v, %v, %v, %v", due, scheduled, heard, asks, may)
	}
}

func TestASignatureIsRecalledOnlyForWhatWasChecked(t *testing.T) {
	b := machinetest.New(t, newDesk(machine.NewTable[*desk]("desk")))
	key, payload := b.Key("ann"), []byte(`{"a":1}`)
	jws, err := key.Detached(sign.TypProof, payload)
	if err != nil {
		t.Fatal(err)
	}
	good := machine.Signature{Key: key.Public(), Typ: sign.TypProof, Payload: payload, JWS: jws}
	bad := []machine.Signature{good, good, good, good, {}}
	bad[0].Key, bad[1].Typ, bad[2].Payload, bad[3].JWS = b.Key("bob").Public(), sign.TypAction, []byte(`{"a":2}`), jws[:len(jws)-1]
	for _, proofs := range [][]machine.Proof{nil, {{Signature: good}}, {{Signature: bad[0], Err: bad[0].Verify()}, {Signature: good}}} {
		s := &machine.Step{Ctx: machine.Ctx{Proofs: proofs}}
		if err := s.Verify(good); err != nil {
			t.Error(err)
		}
		for i, sig := range bad {
			if s.Verify(sig) == nil {
				t.Errorf("signature %d verifies", i)
			}
		}
	}
	recalled := &machine.Step{Ctx: machine.Ctx{Proofs: []machine.Proof{{Signature: good, Err: sign.ErrBadSignature}}}}
	if recalled.Verify(good) == nil {
		t.Error("a proof that failed is checked again")
	}
}
