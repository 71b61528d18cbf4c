package registry

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// owners is a bench on which op0 manages the humans ada and cyd and the agents kim and lee, and op1 the human eve.
func owners(t *testing.T) bench {
	b := people(t)
	b.Must("op0", KindRegister, b.registration("ada", machine.Human))
	b.Must("op0", KindRegister, b.registration("cyd", machine.Human))
	b.Must("op1", KindRegister, b.registrationBy("op1", "eve", machine.Human))
	return b
}

func (b bench) owned(id string, kind machine.PrincipalKind, owner string) Register {
	body := b.registration(id, kind)
	body.Owner = owner
	return body
}

func (b bench) shown(id string) (v View) {
	b.t.Helper()
	if err := b.Query(QueryGet, "op0", GetParams{ID: id}, &v); err != nil {
		b.t.Fatal(err)
	}
	return v
}

func TestOnlyAnActiveHumanOfTheSameOperatorOwnsAnAgentAndOnlyOnce(t *testing.T) {
	b := owners(t)
	b.Must("op0", KindRevoke, Revoke{ID: "cyd", Reason: "left"})
	for owner, code := range map[string]string{
		"lee": machine.CodeMalformed, "op0": machine.CodeMalformed, "eve": machine.CodeNotAuthorized,
		"cyd": machine.CodeRevoked, "nobody": machine.CodeNotFound,
	} {
		b.Refused(code, "op0", KindOwn, Own{"kim", owner})
		b.Refused(code, "op0", KindRegister, b.owned("new", machine.Agent, owner))
	}
	b.Refused(machine.CodeMalformed, "op0", KindRegister, b.owned("new", machine.Human, "ada"))
	b.Refused(machine.CodeMalformed, "op0", KindOwn, Own{"ada", "ada"})
	b.Refused(machine.CodeNotAuthorized, "op1", KindOwn, Own{"kim", "eve"})
	b.Must("op0", KindOwn, Own{"kim", "ada"})
	b.Refused(machine.CodeAlreadyExists, "op0", KindOwn, Own{"kim", "ada"})
	if got := b.shown("kim").Owner; got != "ada" {
		t.Errorf("kim's owner is %q", got)
	}
	b.Version = feature.Authority - 1
	b.Refused(machine.CodeMalformed, "op0", KindRegister, b.owned("new", machine.Agent, "ada"))
}

func TestAgentsEndWithTheirOwner(t *testing.T) {
	b := owners(t)
	b.Must("op0", KindOwn, Own{"kim", "ada"})
	for _, id := range []string{"laptop", "gone"} {
		b.Must("op0", KindRegister, b.owned(id, machine.Agent, "ada"))
	}
	b.Must("op0", KindRevoke, Revoke{ID: "gone", Reason: "sold"})
	b.grant("op0", "laptop", "tools", "1", "1")
	b.delegate("laptop", "client", "agora")

	b.Must("op0", KindRevoke, Revoke{ID: "ada", KID: b.Key("ada").KID(), Reason: "lost"})
	if !b.shown("laptop").Active {
		t.Fatal("the loss of the owner's key has ended the agent")
	}

	var list DependentList
	if err := b.Query(QueryDependents, "op0", DependentsParams{ID: "ada"}, &list); err != nil {
		t.Fatal(err)
	}
	var listed []string
	for _, d := range list.Dependents {
		listed = append(listed, d.Effect+" "+d.Kind+" "+d.ID)
	}
	want := []string{"revoked agent kim", "revoked agent laptop", "revoked delegation " + keyOf(t, "client").KID()}
	if !slices.Equal(listed, want) {
		t.Errorf("listed %v, want %v", listed, want)
	}

	b.Must("op0", KindRevoke, Revoke{ID: "ada", Reason: "left"})
	if b.shown("kim").Active || b.shown("laptop").Active || !b.shown("lee").Active || b.shown("gone").Revoked.Reason != "sold" {
		t.Error("other agents than the owner's active ones have ended")
	}
	b.wantLive("laptop")
	holders, _ := Holders(b.Tx, "tools")
	if n, _ := (state{b.Tx}).number(prefixCount + "op0"); n != 2 || len(holders) != 0 {
		t.Errorf("op0 answers for %d principals, want cyd and lee; holders: %v", n, holders)
	}
}

func TestAPersonOwnsABoundedNumberOfAgents(t *testing.T) {
	b := owners(t)
	for i := range maxOwned - 1 {
		if err := b.Tx.Put(ownedIndex("ada", fmt.Sprint(i)), []byte{}); err != nil {
			t.Fatal(err)
		}
	}
	b.Must("op0", KindOwn, Own{"kim", "ada"})
	b.Refused(CodeElectorateLimit, "op0", KindOwn, Own{"lee", "ada"})
	b.Must("op0", KindRevoke, Revoke{ID: "kim", Reason: "sold"})
	b.Must("op0", KindOwn, Own{"lee", "ada"})
}
