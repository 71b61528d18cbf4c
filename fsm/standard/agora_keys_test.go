package standard_test

import (
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

func TestAnAdministratorWhoReplacesTwoVotersKeysHasOneVote(t *testing.T) {
	for name, replace := range map[string]func(estate, string, string, string){"rotation": estate.rekey, "link": estate.link} {
		t.Run(name, func(t *testing.T) {
			e := newBallots(t)
			voters := []string{"ada", "amy", "ben", "op"}
			counted := e.propose("", agora.ProposeBody{Voters: voters, Approvals: 2})
			plain := e.propose("", agora.ProposeBody{Voters: voters, Quorum: agora.Count(2), AutoEvaluate: true, AllowDelegation: true})
			replace(e.estate, "op", "ada", "ada 2")
			replace(e.estate, "op", "amy", "amy 2")
			for _, id := range []string{counted, plain} {
				e.vote("", "ada", id, agora.Yes)
				e.vote(approval.CodeLateKey, "amy", id, agora.Yes)
				e.vote(approval.CodeLateKey, "op", id, agora.Yes)
				e.ended(id, "")
			}
			e.vote(approval.CodeLateKey, "amy", plain, agora.Abstain)
			expect(e.world, approval.CodeLateKey, "amy", agora.KindDelegate, agora.DelegateBody{RoundID: plain, To: "ada"})

			e.vote("", "ben", counted, agora.Yes) // replacing one lost key works
			a := e.ended(counted, agora.Approved).Approval
			e.same("the approvers", approval.IDs(a.Approvers), "ada", "ben")
			for _, who := range a.Approvers {
				if _, err := sign.Verify(who.Answer, e.keys[who.ID].Public()); err != nil || who.InstalledBy != who.Operator {
					t.Errorf("%+v: %v", who, err)
				}
			}

			again := e.propose("", agora.ProposeBody{Voters: voters, Approvals: 2})
			e.vote("", "ada", again, agora.Yes)
			e.vote("", "amy", again, agora.Yes)
			e.ended(again, agora.Approved)
		})
	}
}

func TestVotersWhoChangeTheirOwnKeysAllCount(t *testing.T) {
	e := newBallots(t)
	id := e.propose("", agora.ProposeBody{Voters: []string{"ada", "amy"}, Approvals: 2})
	e.rekey("ada", "ada", "ada 2")
	e.link("amy", "amy", "amy 2")
	e.vote("", "ada", id, agora.Yes)
	e.vote("", "amy", id, agora.Yes)
	e.ended(id, agora.Approved)
}

func TestALateKeysVoteIsFreeAgainOnceItIsNoYes(t *testing.T) {
	e := newBallots(t)
	id := e.propose("", agora.ProposeBody{Voters: []string{"ada", "amy", "ben"}, Approvals: 2})
	e.rekey("op", "ada", "ada 2")
	e.rekey("op", "amy", "amy 2")
	e.vote("", "ada", id, agora.Yes)
	e.vote("", "ada", id, agora.Abstain)
	e.vote("", "amy", id, agora.Yes)
	e.vote(approval.CodeLateKey, "ada", id, agora.Yes)
	e.rekey("op", "amy", "amy 3")
	e.vote("", "ada", id, agora.Yes)
	e.ended(id, "")
}

func TestOnlyTheProposersOperatorOrAnOwnerEvaluatesWithoutAPart(t *testing.T) {
	e := newBallots(t)
	e.claim("acme.*", "op", "b")
	for domain, want := range map[string]string{"shared": machine.CodeNotAuthorized, "acme.ops": ""} {
		body := agora.EvaluateBody{RoundID: e.propose("", agora.ProposeBody{Domain: domain, Quorum: agora.Rational(2, 3)})}
		expect(e.world, "", "op", agora.KindEvaluate, body)
		expect(e.world, want, "b", agora.KindEvaluate, body)
		expect(e.world, machine.CodeNotAuthorized, "z", agora.KindEvaluate, body)
	}
}

func TestAPersonAndTheKeysThatTheirDeviceLinksHaveOneVote(t *testing.T) {
	for _, order := range [][2]string{{"ada", "amy"}, {"amy", "ada"}, {"ada", "dee"}, {"dee", "ada"}} {
		t.Run(order[0]+" then "+order[1], func(t *testing.T) {
			e := newBallots(t)
			e.hire("op", "dee", "*")
			e.signIn("op", "ada", "ada's desk", true, false)
			body := agora.ProposeBody{Voters: []string{"ada", "amy", "ben", "dee"}, Approvals: 2}
			id := e.propose("", body)
			e.signIn("ada", "amy", "ada's second browser", true, false)
			e.signIn("amy", "dee", "ada's third browser", false, false)
			e.vote("", order[0], id, agora.Yes)
			e.vote(approval.CodeLateKey, order[1], id, agora.Yes)
			e.vote("", "ben", id, agora.Yes)
			e.ended(id, agora.Approved)

			again := e.propose("", body)
			e.vote("", order[0], again, agora.Yes)
			e.vote("", order[1], again, agora.Yes)
			e.ended(again, agora.Approved)
		})
	}
}
