package agora_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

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
		b := newBench(t)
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
	b := newBench(t)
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
	b := newBench(t)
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
		for version := uint64(1); version <= feature.Latest; version++ {
			code := ""
			if _, err := propose.DecodeAt(version, json.RawMessage(body)); err != nil {
				refusal, _ := machine.IsRefusal(err)
				code = refusal.Code
			}
			if code != want[min(version/3, 1)] {
				t.Errorf("version %d refuses %s with %q", version, body, code)
			}
		}
	}
}

func TestAToolCallWithAQuorumSaysWhoReallyApproved(t *testing.T) {
	b := newBench(t)
	call := m{"type": "tool_call", "id": "1", "server": "files", "tool": "write", "arguments": m{}}
	id := start(b, m{"action": call, "voters": []string{"p", "a", "b"}})
	vote(b, "p", id, agora.Yes)
	vote(b, "a", id, agora.Yes)
	var v agora.View
	if evaluate(b, "p", id); b.Query("agora.get", "p", m{"roundId": id}, &v) != nil || v.Resolution.Outcome != agora.Approved || v.Approval.Approved || !slices.Equal(v.Approval.By, []string{"a"}) {
		t.Errorf("%+v, %+v", v.Resolution, v.Approval)
	}
}

func TestFromVersion4ARoundWithApprovalsOpensWhileEnoughVotersRemain(t *testing.T) {
	b := newBench(t)
	b.Version = 3
	for _, id := range []string{"c", "s"} {
		b.World.Principals[id] = machine.Principal{ID: id, Kind: machine.Human}
	}
	b.Refused(agora.CodeInvalidProposal, "p", "agora.propose", with(approvals(2, nil)))
	b.Version = feature.Latest
	var v agora.View
	err := b.Query("agora.get", "p", m{"roundId": start(b, approvals(2, nil))}, &v)
	if err != nil || !slices.Equal(v.Proposal.Voters, []string{"a", "b"}) || !slices.Equal(v.Proposal.Vetoers, []string{"u"}) {
		t.Errorf("%+v, %v", v.Proposal, err)
	}
	for _, body := range []m{approvals(3, nil), approvals(1, m{"voters": []string{"a", "misspelt"}}), nil} {
		b.Refused(agora.CodeInvalidProposal, "p", "agora.propose", with(body))
	}
}

func TestAVoteForAnotherActionIsRefused(t *testing.T) {
	b := newBench(t)
	for _, terms := range []m{nil, approvals(2, nil)} {
		var v agora.View
		if err := b.Query("agora.get", "p", m{"roundId": start(b, terms)}, &v); err != nil {
			t.Fatal(err)
		}
		b.Refused("other_call", "a", "agora.vote", m{"roundId": v.RoundID, "choice": "yes", "call_sha256": strings.Repeat("0", 64)})
		b.Must("a", "agora.vote", m{"roundId": v.RoundID, "choice": "yes", "call_sha256": v.ActionHash})
	}
}

// The largest event has the longest ids, as many signed answers as fit, and delegated dissent from all others.
func TestTheLargestRoundEndsWithAnEventThatFitsIntoAProof(t *testing.T) {
	b := newBench(t)
	b.Sound = true
	const approvers = 45
	var voters []string
	for i := range agora.MaxVoters {
		voters = append(voters, fmt.Sprintf("v%0127d", i))
	}
	b.Add(machine.Agent, voters...)
	call := m{"type": "tool_call", "id": "1", "server": "files", "tool": "write", "arguments": m{}}
	id := start(b, m{"action": call, "voters": voters, "allowDelegation": true})
	for _, voter := range voters[:approvers] {
		b.Must(voter, "agora.vote", m{"roundId": id, "choice": "yes", "reason": strings.Repeat("\x01", 1024)})
	}
	vote(b, voters[approvers], id, agora.Abstain)
	for _, voter := range voters[approvers+1:] { // what agora.delegate would store, without its recount
		b.Tx["v/"+id+"\x00"+voter] = canon.MustMarshal(m{"weight": 1, "delegate": voters[approvers]})
	}
	response := b.Must("p", "agora.evaluate", m{"roundId": id})
	end := b.Events[len(b.Events)-1]
	var event struct {
		Approval machine.Approval
		Dissent  []agora.Dissent
	}
	decode(t, canon.MustMarshal(end.Data), &event)
	if a := event.Approval; !a.Approved || len(a.By) != approvers || len(a.Approvers) < 32 || len(event.Dissent) != len(voters)-approvers {
		t.Errorf("approved %t by %d, with %d answers and %d dissents", a.Approved, len(a.By), len(a.Approvers), len(event.Dissent))
	}
	const restOfAProof = 64 << 10
	if size := len(canon.MustMarshal(end.Data)) + len(canon.MustMarshal(end.To)); size > canon.MaxBytes-restOfAProof || len(response) > 16<<10 {
		t.Errorf("the event has %d bytes, and the response %d", size, len(response))
	}
}
