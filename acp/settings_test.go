package acp_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

func TestAnOperatorsSettingsReachOnlyItsOwnPrincipalsProposals(t *testing.T) {
	c := newCluster(t)
	c.configure("op", m{"escalate": []m{{"policy": "four-eyes", "domain": "d"}}})
	c.configure("op", partyOf("hana"))
	c.configure("op", clearing("A", 1))
	id := submit(c.Bench, m{"classification": 1})

	c.configure("far", m{"escalate": []m{}, "levels": []string{"public"}, "clearances": []m{{"principal": "A", "level": 0}, {"principal": "zed", "level": 9}}})
	got := c.configure("far", partyOf("eve"))
	if got.Operator != "far" || got.WritesShared || !slices.Equal(got.Own, []string{"escalate", "levels", "clearances", "responsible"}) {
		t.Errorf("far's settings: %+v", got)
	}
	for _, id := range []string{id, submit(c.Bench, m{"classification": 1})} {
		c.wantResolvers(id, "hana")
		c.wantReaders(id, "author", "A", "hana")
		c.Refused(acp.CodeNotResponsible, "eve", acp.KindResolve, approve(id))
	}

	var theirs acp.Result
	decode(t, c.Must("zed", acp.KindSubmit, m{"type": "proposal", "domain": "d", "payload": m{}, "quorum": 1}), &theirs)
	if r := respond(c.Bench, "A", theirs.ProposalID, "endorse", 1); r.Decision.Outcome != acp.Approved {
		t.Errorf("another operator's agent in a shared domain: %+v", r)
	}
}

func TestOnlyAQuorumWritesTheSharedSettings(t *testing.T) {
	c := newCluster(t)
	c.configure("far", m{"hypotheses": "respond"})
	if got := c.configure("op", m{}); got.Hypotheses != "auto" || got.Own != nil {
		t.Errorf("after a change by half of the voters: %+v", got)
	}
	c.voters("op", "far", "far", "far")
	if got := c.configure("far", m{"hypotheses": "respond", "grace_ms": 5}); !got.WritesShared {
		t.Errorf("the quorum's settings: %+v", got)
	}
	if got := c.configure("op", m{"grace_ms": 0}); got.Hypotheses != "respond" || got.GraceMS != 0 {
		t.Errorf("own settings over shared ones: %+v", got)
	}
}

func TestASoleOperatorGetsTheSameSettingsInEveryVersion(t *testing.T) {
	old, upgraded := newBench(t), newBench(t)
	old.Version, upgraded.Version = feature.Authority-1, feature.Authority-1
	for _, body := range []m{
		{"levels": []string{"a", "b"}, "clearances": []m{{"principal": "A", "level": 1}, {"kind": "human", "level": 1}}},
		{}, clearing("B", 1), partyOf("hana"), {"clearances": []m{{"principal": "A"}}}, {"levels": []string{}, "responsible": []m{}, "grace_ms": 7},
	} {
		if want, got := old.Must("op", acp.KindConfigure, body), upgraded.Must("op", acp.KindConfigure, body); string(got) != string(want) {
			t.Errorf("%v:\n got %s\nwant %s", body, got, want)
		}
		upgraded.Version = feature.Latest
	}
}

func TestClearancesAcrossOperators(t *testing.T) {
	c := newCluster(t)
	c.beforeUpgrade("far", m{"clearances": []m{{"principal": "zed", "level": 1}, {"principal": "B", "level": 1}}})
	id := submit(c.Bench, m{"classification": 1, "quorum": 9})
	c.wantReaders(id, "author", "B", "zed")

	got := c.configure("op", m{"clearances": []m{{"kind": "human", "level": 1}, {"principal": "zed"}, {"principal": "fay", "level": 1}}})
	if len(got.Clearances) != 2 || len(got.SharedClearances) != 1 || got.SharedClearances[0].Principal != "B" {
		t.Errorf("the clearances: %+v", got)
	}
	c.wantReaders(id, "author", "B", "hana", "hugo", "stranger", "fay")
	c.Refused(acp.CodeNoClearance, "zed", acp.KindRespond, endorse(id))

	c.Must("author", acp.KindEscalate, m{"proposal_id": id})
	c.wantResolvers(id, "fay", "hana", "hugo")
}

func TestAClassifiedCallIsClosedToOtherOperators(t *testing.T) {
	for name, planted := range map[string]m{
		"nothing":                 {},
		"a party of its own":      partyOf("eve"),
		"a party without a grant": partyOf("stranger"),
		"a mixed party":           partyOf("eve", "hana", "hugo"),
		"a single level":          {"levels": []string{"public"}},
		"clearances by name":      {"clearances": []m{{"principal": "eve", "level": 1}, {"principal": "far", "level": 1}, {"principal": "hana", "level": 0}}},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.voters("op")
			c.beforeUpgrade("far", planted)
			c.configure("far", planted)
			id := submit(c.Bench, hookCall())
			c.wantReaders(id, "author", "hana", "hugo")
			c.wantResolvers(id, "hana", "hugo")
			c.Refused(acp.CodeNotResponsible, "eve", acp.KindResolve, approve(id))
			c.Refused(acp.CodeNotResponsible, "eve", acp.KindResolve, m{"proposal_id": id, "outcome": "rejected"})
			if c.Must("hana", acp.KindResolve, approve(id)); !c.approval().Approved {
				t.Errorf("the record: %+v", c.approval())
			}
		})
	}
}

func TestASharedPartyStillNarrowsACallToItsOwnOperatorsHumans(t *testing.T) {
	c := newCluster(t)
	c.beforeUpgrade("op", partyOf("eve", "hana"))
	c.wantResolvers(submit(c.Bench, hookCall()), "hana")
}

func TestAnOperatorAdmitsOthersToItsCallsByName(t *testing.T) {
	c := newCluster(t)
	c.beforeUpgrade("far", m{"clearances": []m{{"kind": "agent", "level": 1}}})
	id := submit(c.Bench, m{"payload": toolCall, "classification": 1})
	c.wantReaders(id, "author", "A", "B", "C", "outsider")
	c.Refused(acp.CodeNoClearance, "zed", acp.KindRespond, endorse(id))
	c.Refused(acp.CodeNoClearance, "zed", acp.KindEscalate, m{"proposal_id": id})
	c.Refused(acp.CodeNoClearance, "zed", acp.KindSubmit, m{"type": "observation", "domain": "d", "payload": m{}, "derived_from": []string{id}})
	if v := c.view("author", submit(c.Bench, m{"payload": toolCall, "classification": 1, "quorum_policy": m{"type": "unanimous"}})); v.Quorum != 3 {
		t.Errorf("a unanimous quorum of %d, want op's three agents", v.Quorum)
	}

	c.configure("op", m{"clearances": []m{{"principal": "zed", "level": 1}, {"principal": "fay", "level": 1}}})
	c.Must("zed", acp.KindRespond, endorse(id))
	id = submit(c.Bench, hookCall())
	c.wantResolvers(id, "hana", "hugo") // fay only reads
	c.configure("op", partyOf("eve", "hana"))
	c.wantResolvers(id, "eve", "hana")
}

func TestInAClaimACallIsOpenToTheOwnersPrincipals(t *testing.T) {
	c := newCluster(t)
	c.claim = &authority.Domain{Claim: "d", Owners: []string{"far", "op"}}
	id := submit(c.Bench, hookCall())
	c.wantResolvers(id, "eve", "fay", "hana", "hugo")

	c.claim.Owners = []string{"op"}
	c.configure("op", clearing("zed", 1))
	c.wantReaders(id, "author", "hana", "hugo")
}

func TestAClassifiedCallWithoutAnApproverNamesTheRemedy(t *testing.T) {
	c := newCluster(t)
	delete(c.World.Grants, "hana")
	delete(c.World.Grants, "hugo")
	if note := c.view("author", submit(c.Bench, hookCall())).Note; !strings.Contains(note, "no human of op") {
		t.Errorf("the note: %q", note)
	}
}

func TestOnlyOverseersAndThoseWhoCountEscalate(t *testing.T) {
	c := newCluster(t)
	c.Grant("hugo", "d", "0", "1")
	call := m{"proposal_id": submit(c.Bench, m{"payload": toolCall})}
	c.Refused(machine.CodeNotAuthorized, "far", acp.KindEscalate, call)
	c.Refused(acp.CodeNotEligible, "hugo", acp.KindEscalate, call)
	c.Must("op", acp.KindEscalate, call)
	call["outcome"] = "rejected"
	c.Refused(acp.CodeNotEligible, "hugo", acp.KindResolve, call)

	c.record(authority.Record{})
	c.Must("far", acp.KindEscalate, m{"proposal_id": submit(c.Bench, nil)})
}

func TestAnOlderProposalKeepsTheSharedSettingsUntilItEnds(t *testing.T) {
	c := newCluster(t)
	c.Version = feature.Authority - 1
	id, pending := submit(c.Bench, hookCall()), submit(c.Bench, nil)
	c.Version = feature.Latest
	c.configure("op", partyOf("hana"))
	c.wantResolvers(id, "eve", "fay", "hana", "hugo")
	c.Must("far", acp.KindEscalate, m{"proposal_id": pending})
	if c.Must("eve", acp.KindResolve, approve(id)); !c.approval().Approved || c.approval().Approvers != nil {
		t.Errorf("the record: %+v", c.approval())
	}
	c.wantReaders(id, "author", "eve", "hana")
}

func TestSettingsEndWithTheirOperator(t *testing.T) {
	c := newCluster(t)
	c.configure("op", partyOf("hana"))
	c.configure("far", partyOf("eve"))
	id := submit(c.Bench, hookCall())
	if err := c.Hear(machine.Event{Type: "membership.operator_retired", Data: roster.Retire{ID: "op", Successor: "far"}}); err != nil {
		t.Fatal(err)
	}
	c.wantResolvers(id, "hana", "hugo")
	author := c.World.Principals["author"]
	author.Operator = "far"
	c.World.Principals["author"] = author
	c.wantResolvers(id, "eve")
}

func TestARecordsSettingsReplaceTheOperators(t *testing.T) {
	c := newCluster(t)
	c.beforeUpgrade("op", clearing("B", 1))
	c.configure("op", clearing("A", 1))
	c.configure("op", partyOf("hana"))
	c.record(authority.Record{ACP: &authority.Settings{
		Escalate: "four-eyes", Responsible: []string{"eve"}, Levels: []string{"public", "secret"}, Clearances: map[string]uint64{"zed": 1, "C": 1}, GraceMS: 9,
	}})
	id := submit(c.Bench, m{"classification": 1, "expires_in_ms": 1000})
	c.wantResolvers(id, "eve")
	c.wantReaders(id, "author", "C", "zed", "eve")
	if v := c.view("author", id); v.Level != "secret" || v.GraceMS != 9 || v.Escalation.Policy != "four-eyes" {
		t.Errorf("the proposal: %+v", v)
	}
}
