package agora_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/machine"
)

func TestNobodyOpensARoundUnderTheNameOfAnothers(t *testing.T) {
	b := newBench(t)
	b.Add(machine.Agent, "mallory", "p/deploy")
	alone := m{"voters": []string{"mallory"}, "vetoers": nil, "quorum": m{"type": "count", "value": 1}, "id": "deploy-42"}
	false42 := do(b, "mallory", "agora.propose", with(alone)).RoundID
	vote(b, "mallory", false42, agora.Yes)
	if r := evaluate(b, "mallory", false42); r.Resolution.Outcome != agora.Approved || r.RoundID != "mallory/deploy-42" || r.ProposerID != "mallory" || r.Electorate != agora.NamedByProposer {
		t.Fatalf("%+v", r)
	}
	if err := b.Query("agora.get", "a", agora.GetParams{RoundID: "p/deploy-42"}, nil); refusal(err) != machine.CodeNotFound {
		t.Fatalf("p's round before p opens it: %v", err)
	}
	if id := start(b, m{"id": "deploy-42"}); id != "p/deploy-42" || see(b, id).Status != agora.Pending {
		t.Fatalf("p's own round: %s, %+v", id, see(b, id))
	}
	b.Refused(machine.CodeAlreadyExists, "p", "agora.propose", with(m{"id": "deploy-42"}))
	if id := start(b, nil); len(id) != len("p/")+26 {
		t.Fatalf("a round without an id of its own is named %s", id)
	}

	// Only Agora's first form allows a slash in an id, and such a round is named after its action.
	b.Refused(machine.CodeAlreadyExists, "p/deploy", "agora.propose", with(m{"id": "p/deploy-42"}))
	b.Must("p/deploy", "agora.propose", with(m{"id": "42/x"}))
	if err := b.Query("agora.get", "a", agora.GetParams{RoundID: "p/deploy/42/x"}, nil); refusal(err) != machine.CodeNotFound {
		t.Fatalf(`the name of the round "x" of "p/deploy/42": %v`, err)
	}
	b.Must("mallory", "agora.propose", with(m{"id": "p/deploy-43"}))
	if err := b.Query("agora.get", "a", agora.GetParams{RoundID: "p/deploy-43"}, nil); refusal(err) != machine.CodeNotFound {
		t.Fatalf("p's next round before p opens it: %v", err)
	}
	if id := start(b, m{"id": "deploy-43"}); see(b, id).ProposerID != "p" {
		t.Fatalf("p's next round: %+v", see(b, id))
	}

	b.Version = 1
	for _, id := range []string{"p/deploy-42", "43/x"} {
		b.Refused(machine.CodeMalformed, "p/deploy", "agora.propose", with(m{"id": id}))
	}
}

func TestTheVotersOfADomainAreWhoHoldsAGrantWhenTheRoundOpens(t *testing.T) {
	b := newBench(t)
	for _, who := range []string{"a", "c", "op"} {
		b.Grant(who, "deploy", "0.9", "0.9")
	}
	in := func(extra m) m {
		body := with(m{"voters": nil, "domain": "deploy"})
		for k, v := range extra {
			body[k] = v
		}
		return body
	}
	r := do(b, "p", "agora.propose", in(nil))
	if r.Electorate != agora.GrantHolders || r.Domain != "deploy" || r.ProposerID != "p" || r.Tally.VotersRegistered != 3 {
		t.Fatalf("%+v", r)
	}
	b.Grant("b", "deploy", "0.9", "0.9")
	if v := see(b, r.RoundID); v.Domain != "deploy" || v.Electorate != agora.GrantHolders || !slices.Equal(v.Proposal.Voters, []string{"a", "c", "op"}) || len(v.Proposal.Weights) != 0 {
		t.Fatalf("%+v", v)
	}
	b.Refused(agora.CodeNotAVoter, "b", "agora.vote", agora.VoteBody{RoundID: r.RoundID, Choice: agora.Yes})
	b.Refused(agora.CodeNotAVoter, "p", "agora.vote", agora.VoteBody{RoundID: r.RoundID, Choice: agora.Yes})
	vote(b, "op", r.RoundID, agora.Yes)
	vote(b, "a", r.RoundID, agora.Yes)
	if r := evaluate(b, "p", r.RoundID); r.Resolution.Outcome != agora.Approved || r.Domain != "deploy" {
		t.Fatalf("%+v", r)
	}
	// Four hold a grant now.
	for value, enough := range map[any]bool{1: false, 2: false, 3: true, 4: true, 5: false} {
		body := in(m{"quorum": m{"type": "count", "value": value}})
		if enough {
			b.Must("p", "agora.propose", body)
		} else {
			b.Refused(agora.CodeInvalidProposal, "p", "agora.propose", body)
		}
	}
	b.Refused(agora.CodeInvalidProposal, "p", "agora.propose", in(m{"quorum": m{"type": "fraction", "value": 0.5}}))
	if _, err := b.Do("p", "agora.propose", in(m{"domain": "nowhere"})); refusal(err) != agora.CodeInvalidProposal || !strings.Contains(err.Error(), "nowhere") {
		t.Errorf("a domain without grants: %v", err)
	}
	b.Refused(machine.CodeMalformed, "p", "agora.propose", in(m{"voters": []string{"a"}}))
	b.Refused(machine.CodeMalformed, "p", "agora.propose", in(m{"weights": m{"a": 2}}))
	b.Refused(machine.CodeMalformed, "p", "agora.propose", with(m{"voters": nil}))
	for i := range agora.MaxVoters {
		who := fmt.Sprint("v", i)
		b.Add(machine.Agent, who)
		b.Grant(who, "all", "0.5", "0.5")
	}
	most := in(m{"domain": "all", "quorum": m{"type": "fraction", "value": 1}})
	b.Must("p", "agora.propose", most)
	b.Grant("a", "all", "0.5", "0.5")
	b.Refused(agora.CodeInvalidProposal, "p", "agora.propose", most)
}

func TestVotersAndVetoersAreActivePrincipals(t *testing.T) {
	b := newBench(t)
	b.Add(machine.Agent, "gone")
	b.Must("p", "agora.propose", with(m{"voters": []string{"a", "gone"}, "vetoers": []string{"gone"}}))
	revoked := b.World.Principals["gone"]
	revoked.Active = false
	b.World.Principals["gone"] = revoked
	for _, who := range []string{"gone", "nobody", "node"} {
		b.Refused(agora.CodeInvalidProposal, "p", "agora.propose", with(m{"voters": []string{"a", "b", who}}))
		b.Refused(agora.CodeInvalidProposal, "p", "agora.propose", with(m{"vetoers": []string{who}}))
	}
}
