package standard_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/authority"
)

// classifiedCall has the agent of op submit what a starting policy does.
func (e estate) classifiedCall(domain string) acp.Result {
	e.Helper()
	call := json.RawMessage(`{"type":"tool_call","id":"1","server":"files","tool":"remove","arguments":{}}`)
	return expect(e.world, "", "author", acp.KindSubmit, acp.SubmitBody{
		Type: acp.ProposalType, Domain: domain, Payload: call, Quorum: 1, EscalatePolicy: "approval", Classification: 1,
	})
}

func TestAnotherOperatorsOldSettingsDoNotDecideAStartingPolicysCall(t *testing.T) {
	e := newEstate(t)
	e.setVersion(3)
	expect(e.world, "", "z", acp.KindConfigure, acp.ConfigureBody{
		Levels:      []string{"public"},
		Clearances:  []acp.Clearance{{Principal: "b", Level: new(uint64(1))}},
		Responsible: []acp.Party{{Name: "z's", Domain: "*", Humans: []string{"zoe"}}},
	})
	e.setVersion(fsm.Version)
	call := e.classifiedCall("tools.coding-agents")
	if !slices.Equal(call.WaitsFor, []string{"ada", "amy"}) || !look(e.world, acp.QueryGet, acp.GetParams{ProposalID: call.ProposalID}).Withheld {
		t.Errorf("b reads the call, or it waits for others than op's people: %v", call.WaitsFor)
	}
	yes := acp.ResolveBody{ProposalID: call.ProposalID, Outcome: acp.Approved}
	expect(e.world, acp.CodeNotResponsible, "zoe", acp.KindResolve, yes)
	if a := expect(e.world, "", "ada", acp.KindResolve, yes).Decision.Approval; !a.Approved {
		t.Errorf("the record: %+v", a)
	}
}

func TestAnOperatorCannotResolveAsAPinnedMemberWhoseKeyItHasReplaced(t *testing.T) {
	e := newEstate(t)
	e.claim("deploy.*", "b", "op")
	rule := &authority.Rule{Groups: []authority.Group{{Need: 1, Members: map[string]string{"amy": key("amy").KID(), "ben": key("ben").KID()}}}}
	e.set(authority.Record{Domain: "deploy.prod", Owners: []string{"b", "op"}, Rule: rule}, "b", "op")
	yes := acp.ResolveBody{ProposalID: e.classifiedCall("deploy.prod").ProposalID, Outcome: acp.Approved}
	if asked := e.asked(); !slices.Equal(asked, []string{"amy", "ben"}) {
		t.Errorf("%v are asked", asked)
	}
	e.rekey("op", "amy", "taken")
	expect(e.world, authority.CodeWrongKey, "amy", acp.KindResolve, yes)
	e.link("ben", "ben", "ben's phone")
	if a := expect(e.world, "", "ben", acp.KindResolve, yes).Decision.Approval; !a.Approved || a.Rule == nil || a.Rule.Domain != "deploy.prod" {
		t.Errorf("the record: %+v", a)
	}
}
