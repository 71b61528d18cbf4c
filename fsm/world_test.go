package fsm_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// The directory of the rig answers from a's keys, its membership from b's.
func TestMachinesSeeEachOtherThroughTheWorldOnly(t *testing.T) {
	var sizes []uint64
	r := newRig(t, newCounter("a", nil), newCounter("b", nil), newCounter("c", func(s *machine.Step, _ machine.Event) error {
		for seq := range s.Seq + 1 {
			if c, ok, err := s.World.Checkpoint(seq); ok && c.Seq == seq {
				sizes = append(sizes, c.Size)
			} else if err != nil {
				return err
			}
		}
		return nil
	}))
	r.apply(r.add(2), r.action("ann", "b.add", add{N: 3}))
	if want := []uint64{1, 1}; !slices.Equal(sizes, want) { // the genesis; not the entry that is being applied
		t.Errorf("checkpoints of logs of %d leaves, want %d", sizes, want)
	}
	if _, _, err := r.f.View(r.tx, "z"); err == nil {
		t.Error("there is a view of a machine that there is not")
	}
	_, ctx, err := r.f.View(r.tx, "c")
	if err != nil || ctx.Genesis != cluster || ctx.Seq != 1 || ctx.Now != r.now || ctx.Epoch != 1 || ctx.Version != fsm.Version {
		t.Fatalf("%+v, %v", ctx, err)
	}
	grant, ok1, err1 := ctx.World.Grant("ann", "x")
	holders, err2 := ctx.World.Holders("x")
	committee, ok3, err3 := ctx.World.Committee(7)
	checkpoint, ok4, err4 := ctx.World.Checkpoint(1)
	if want := (machine.Grant{Principal: "ann", Pattern: "x", Authority: "2"}); grant != want || !ok1 || len(holders) != 2 || committee.N() != 3 || committee.Epoch != 7 || !ok3 || checkpoint.Size != 4 || !ok4 {
		t.Errorf("%+v, %d holders, %+v, %+v", grant, len(holders), committee, checkpoint)
	}
	for _, err := range []error{err1, err2, err3, err4} {
		if err != nil {
			t.Error(err)
		}
	}
	ann := machine.Principal{ID: "ann", Kind: machine.Agent, Active: true, Name: "2"}
	node := machine.Principal{ID: nodeID("node"), Kind: machine.Node, Active: true, Name: "3"}
	for id, want := range map[string]machine.Principal{"ann": ann, node.ID: node, "eve": {}} {
		if p, ok, err := ctx.World.Principal(id); p != want || ok != (want.ID != "") || err != nil {
			t.Errorf("%s: %+v, %v, %v", id, p, ok, err)
		}
	}
}

// TestWhoProvesNothingLearnsNothing: whoever cannot sign for a principal is
// told the same whether there is such a principal, such a key, or neither.
func TestWhoProvesNothingLearnsNothing(t *testing.T) {
	r := newRig(t)
	ann := r.book["ann"]
	ann.old = keyOf("old")
	r.book["ann"] = ann
	wrong := func(sign.PublicKey) error { return errors.New("does not verify") }
	told := map[string]bool{}
	for _, c := range []struct{ actor, key string }{{"ann", "ann"}, {"ann", "old"}, {"ann", "bob"}, {"eve", "eve"}, {nodeID("node"), "node"}, {nodeID("far"), "far"}} {
		err := r.f.Authenticate(r.tx, c.actor, keyOf(c.key).KID(), wrong)
		refusal, ok := machine.IsRefusal(err)
		if !ok {
			t.Fatal(err)
		}
		text, err := json.Marshal(refusal)
		if err != nil {
			t.Fatal(err)
		}
		told[strings.ReplaceAll(string(text), c.actor, "ACTOR")] = true
	}
	if len(told) != 1 {
		t.Errorf("they are told apart: %v", told)
	}
}

func TestAKeyIsFoundForWhoHoldsItNow(t *testing.T) {
	r := newRig(t)
	ann := r.book["ann"]
	ann.old = keyOf("old")
	r.book["ann"] = ann
	for _, c := range []struct{ actor, key, code string }{
		{"ann", "ann", ""}, {"ann", "old", machine.CodeRevoked}, {"ann", "bob", machine.CodeBadSignature}, {"eve", "eve", machine.CodeBadSignature},
		{nodeID("node"), "node", ""}, {nodeID("far"), "far", ""}, {nodeID("far"), "node", machine.CodeBadSignature},
	} {
		var key sign.PublicKey
		err := r.f.Authenticate(r.tx, c.actor, keyOf(c.key).KID(), func(k sign.PublicKey) error { key = k; return nil })
		refusal, refused := machine.IsRefusal(err)
		if refused != (c.code != "") || refused && refusal.Code != c.code || !refused && key != keyOf(c.key).Public() {
			t.Errorf("key %s of %s: %v", c.key, c.actor, err)
		}
	}
}
