package agora_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func approvalsBench(t *testing.T) *machinetest.Bench {
	b := newBench(t)
	b.Version = 3
	return b
}

func approvals(n int, extra m) m {
	body := m{"quorum": nil, "approvals": n}
	for k, v := range extra {
		body[k] = v
	}
	return body
}

func TestARoundWithApprovalsWaitsWhileItsOutcomeCanChange(t *testing.T) {
	for steps, want := range map[string]agora.Outcome{
		"a:yes b:abstain":           "",
		"a:yes b:no":                "",
		"a:yes a:yes":               "",
		"a:yes a:no b:yes":          "",
		"a:yes b:no c:yes":          agora.Approved,
		"a:no a:yes b:yes":          agora.Approved,
		"a:no b:abstain":            agora.Rejected,
		"a:yes b:abstain c:abstain": agora.Rejected,
		"a:yes s:veto":              agora.Vetoed,
		"a:yes b:abstain time:up":   agora.TimedOut,
		"a:yes a:revoked b:yes":     "",
	} {
		b := approvalsBench(t)
		id := start(b, approvals(2, m{"timeoutMs": 1000}))
		for step := range strings.FieldsSeq(steps) {
			switch who, what, _ := strings.Cut(step, ":"); what {
			case "veto":
				veto(b, who, id, "no")
			case "up":
				b.Advance(1000)
			case "revoked":
				b.World.Principals[who] = machine.Principal{ID: who, Kind: machine.Agent}
			default:
				vote(b, who, id, agora.Choice(what))
			}
		}
		var v agora.View
		if r := evaluate(b, "p", id); r.Decidable || b.Query("agora.get", "p", m{"roundId": id}, &v) != nil {
			t.Fatalf("%s: %+v", steps, r)
		}
		if _, err := agora.FromState(v.State); err != nil {
			t.Errorf("%s: %v", steps, err)
		}
		if want == "" {
			if v.Resolution != nil || v.Approval != nil {
				t.Errorf("%s: %+v", steps, v.Resolution)
			}
			continue
		}
		if v.Resolution == nil || v.Resolution.Outcome != want || v.Approval.Approved != (want == agora.Approved) || v.Approval.CallSHA256 != v.ActionHash || v.Approval.Requester != "p" {
			t.Errorf("%s: %+v, %+v", steps, v.Resolution, v.Approval)
		}
	}
}

func TestInADomainOnlyOthersWithAuthorityApprove(t *testing.T) {
	b := approvalsBench(t)
	for who, authority := range map[string]string{"p": "1", "a": "0.1", "b": "1", "c": "0", "s": "1", "u": "1"} {
		b.Grant(who, "pay", authority, "1")
	}
	b.Refused(agora.CodeInvalidProposal, "p", "agora.propose", with(approvals(5, m{"voters": nil, "domain": "pay"})))
	id := start(b, approvals(2, m{"voters": nil, "domain": "pay"}))
	for _, who := range []string{"p", "c"} {
		b.Refused(agora.CodeNotAVoter, who, "agora.vote", agora.VoteBody{RoundID: id, Choice: agora.Yes})
	}
	vote(b, "s", id, agora.Yes)
	var v agora.View
	if vote(b, "a", id, agora.Yes); b.Query("agora.get", "p", m{"roundId": id}, &v) != nil || !v.Approval.Approved || !slices.Equal(v.Approval.By, []string{"a", "s"}) {
		t.Errorf("%+v", v.Approval)
	}
}

func TestApprovalsRefuseWhatWouldLetOneKeyCountForMore(t *testing.T) {
	b := approvalsBench(t)
	for _, extra := range []m{
		{"voters": []string{"p", "a", "b"}}, {"weights": m{"a": 2}}, {"allowDelegation": true}, {"approvals": 4}, {"approvals": nil},
		{"quorum": m{"type": "count", "value": 2}},
	} {
		b.Refused(agora.CodeInvalidProposal, "p", "agora.propose", with(approvals(2, extra)))
	}
	for _, delegation := range []bool{false, true} {
		if _, err := agora.Propose(agora.Proposal{ID: "r", Voters: []string{"a", "b"}, Approvals: 2, AllowDelegation: delegation}); (err != nil) != delegation {
			t.Errorf("without a cluster, with delegation %v: %v", delegation, err)
		}
	}
}

func TestEarlierVersionsRefuseABodyAsTheirReleasesDo(t *testing.T) {
	propose := agora.New().Kinds()[0]
	for body, want := range map[string][2]string{ // below version 3, and from then on
		`{"action":{},"approvals":1,"voters":["a"]}`: {machine.CodeMalformed, ""},
		`{"action":{},"approvals":0,"voters":["a"]}`: {machine.CodeMalformed, agora.CodeInvalidProposal},
		`{"action":{},"voters":["a"]}`:               {agora.CodeInvalidProposal, agora.CodeInvalidProposal},
		`{"action":{}}`:                              {agora.CodeInvalidProposal, machine.CodeMalformed},
	} {
		for version := uint64(1); version <= 3; version++ {
			code := ""
			if _, err := propose.DecodeAt(version, json.RawMessage(body)); err != nil {
				refusal, _ := machine.IsRefusal(err)
				code = refusal.Code
			}
			if code != want[version/3] {
				t.Errorf("version %d refuses %s with %q", version, body, code)
			}
		}
	}
}

func TestAToolCallWithAQuorumSaysWhoReallyApproved(t *testing.T) {
	b := approvalsBench(t)
	call := m{"type": "tool_call", "id": "1", "server": "files", "tool": "write", "arguments": m{}}
	id := start(b, m{"action": call, "voters": []string{"p", "a", "b"}})
	vote(b, "p", id, agora.Yes)
	vote(b, "a", id, agora.Yes)
	var v agora.View
	if evaluate(b, "p", id); b.Query("agora.get", "p", m{"roundId": id}, &v) != nil || v.Resolution.Outcome != agora.Approved || v.Approval.Approved || !slices.Equal(v.Approval.By, []string{"a"}) {
		t.Errorf("%+v, %+v", v.Resolution, v.Approval)
	}
}
