package registry

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func TestAProofMayLeaveTheClusterAndTheOperatorOpen(t *testing.T) {
	b := people(t)
	request := func(cluster, operator, id string) Register {
		body, err := NewRegister(cluster, operator, id, machine.Human, "", b.Key(id))
		if err != nil {
			t.Fatal(err)
		}
		return body
	}
	b.Must("op1", KindRegister, request(Any, Any, "ada"))

	forOp0 := request(Any, "op0", "ben")
	b.Refused(CodeBadProof, "op1", KindRegister, forOp0)
	widened := forOp0
	widened.AnyOperator = true
	b.Refused(CodeBadProof, "op1", KindRegister, widened)
	rotation, _ := NewRotate(Any, "ben", b.Key("ben"))
	widened.Proof = rotation.Proof
	b.Refused(CodeBadProof, "op1", KindRegister, widened)
	b.Must("op0", KindRegister, forOp0)

	renamed := request(Any, Any, "cyd")
	renamed.ID = "dee"
	b.Refused(CodeBadProof, "op0", KindRegister, renamed)
	rotation, _ = NewRotate(Any, "ben", keyOf(t, "next"))
	b.Must("op0", KindRotate, rotation)

	b.Version = feature.Authority - 1
	b.Refused(machine.CodeMalformed, "op0", KindRegister, request(Any, Any, "cyd"))
	b.Must("op0", KindRegister, request(machinetest.Genesis, "op0", "cyd"))
}

func TestAPersonWithoutAKeySignsWithDevices(t *testing.T) {
	b := people(t)
	b.Refused(machine.CodeMalformed, "op0", KindRegister, Register{ID: "ada", Kind: machine.Human, JWK: b.Key("ada").Public().JWK()})
	b.Must("op0", KindRegister, Register{ID: "ada", Kind: machine.Human})
	b.link("op0", "ada", "desk")
	b.with("ada", "desk", func() { b.device("ada", "phone") })
	b.link("op0", "ada", "other")

	v, desk := b.shown("ada"), keyOf(t, "desk").KID()
	i := slices.IndexFunc(v.Origins, func(o Origin) bool { return o.Origin == desk })
	if !v.Active || v.JWK != nil || v.Origin != "" || len(v.Origins) != 2 || i < 0 || len(v.Origins[i].Keys) != 2 {
		t.Errorf("shown as %+v", v)
	}
	var list KeyList
	if err := b.Query(QueryKeys, "kim", GetParams{ID: "ada"}, &list); err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(list.Keys, func(k SecondaryKey) bool {
		return *k.JWK == keyOf(t, "phone").Public().JWK() && k.Origin == desk && k.InstalledBy == "op0"
	}) {
		t.Errorf("the phone is not among %+v", list.Keys)
	}

	b.Version = feature.Authority - 1
	b.Refused(machine.CodeMalformed, "op0", KindRegister, Register{ID: "ben", Kind: machine.Human})
}
