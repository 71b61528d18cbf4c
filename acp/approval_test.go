package acp_test

import (
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

func TestTheRecordOfApprovalHasTheSignedAnswers(t *testing.T) {
	c := newCluster(t)
	id := submit(c.Bench, m{"payload": toolCall})
	c.Must("zed", acp.KindRespond, endorse(id))
	result := respond(c.Bench, "A", id, "endorse", 1)
	a := c.approval()
	if !a.Approved || !slices.Equal(approval.IDs(a.Approvers), []string{"A", "zed"}) || a.Approvers[1].Operator != "far" {
		t.Fatalf("the record: %+v", a)
	}
	for _, approver := range a.Approvers {
		if _, err := sign.Verify(approver.Answer, c.Key(approver.ID).Public()); err != nil {
			t.Errorf("the answer of %s: %v", approver.ID, err)
		}
	}
	if shown := c.view("B", id).Decisions[0].Approval; !reflect.DeepEqual(shown, a) || !reflect.DeepEqual(result.Decision.Approval, a) {
		t.Errorf("acp.get has %+v, and the response %+v", shown, result.Decision.Approval)
	}
}

func TestSignedAnswersAreOnlyForThoseWhoMayReadTheProposal(t *testing.T) {
	c := newCluster(t)
	id := submit(c.Bench, hookCall())
	result := c.Must("hana", acp.KindResolve, m{"proposal_id": id, "outcome": "approved", "note": "confidential"})
	if got := c.view("author", id).Decisions[1].Approval.Approvers; len(got) != 1 || !strings.Contains(string(got[0].Answer), "confidential") {
		t.Errorf("the author sees %+v", got)
	}
	var list json.RawMessage
	if err := c.Query(acp.QueryList, "eve", m{}, &list); err != nil {
		t.Fatal(err)
	}
	for _, shown := range [][]byte{result, list, canonical(t, c.view("eve", id))} {
		if strings.Contains(string(shown), "confidential") {
			t.Errorf("the note is in %s", shown)
		}
	}
}

func TestLongAnswersLeaveTheDecisionEncodable(t *testing.T) {
	const responders = 50
	c := newCluster(t)
	c.Sound = true
	id := submit(c.Bench, m{"payload": toolCall, "quorum": responders})
	for i := range responders {
		who, body := "agent"+strconv.Itoa(i), endorse(id)
		c.Add(machine.Agent, who)
		c.Grant(who, "d", "1", "1")
		body["reason"] = strings.Repeat("\x01", 4096)
		c.Must(who, acp.KindRespond, body)
	}
	if a := c.approval(); !a.Approved || len(a.By) != responders || len(canonical(t, a)) > 2*approval.MaxApproverBytes {
		t.Errorf("approved: %t, by %d, in %d bytes", a.Approved, len(a.By), len(canonical(t, a)))
	}
}

func TestKeysInstalledAfterSubmissionCountOnce(t *testing.T) {
	c := newCluster(t)
	c.Grant("op", "d", "1", "1")
	id := submit(c.Bench, m{"payload": toolCall})
	c.replaceKey("A")
	c.replaceKey("B")
	c.Must("A", acp.KindRespond, endorse(id))
	c.Refused(approval.CodeLateKey, "B", acp.KindRespond, m{"proposal_id": id, "response_type": "challenge", "confidence": 0})
	c.Refused(approval.CodeLateKey, "op", acp.KindRespond, endorse(id))
	if c.Must("C", acp.KindRespond, endorse(id)); !c.approval().Approved || c.approval().Approvers[0].InstalledBy != "op" {
		t.Errorf("with one replaced key: %+v", c.approval())
	}

	c.Seq++
	id = submit(c.Bench, m{"payload": toolCall})
	c.Must("A", acp.KindRespond, endorse(id))
	if c.Must("B", acp.KindRespond, endorse(id)); !c.approval().Approved {
		t.Errorf("a later call: %+v", c.approval())
	}
}

func TestAnAnswerThatNamesAnotherCallIsRefused(t *testing.T) {
	c := newCluster(t)
	seen := approval.Request("author", canonical(t, toolCall), 1)
	for kind, body := range map[string]m{
		string(acp.KindRespond): endorse(submit(c.Bench, m{"payload": toolCall})),
		string(acp.KindResolve): approve(submit(c.Bench, hookCall())),
	} {
		body["call_sha256"], body["content_sha256"] = seen.CallSHA256, seen.CallSHA256
		c.Refused(approval.CodeOtherCall, "hana", kind, body)
		body["content_sha256"] = seen.ContentSHA256
		c.Must("hana", kind, body)
	}
}

func TestAnAnswerNamesAPayloadThatIsNoCall(t *testing.T) {
	c := newCluster(t)
	body := endorse(submit(c.Bench, m{"payload": m{"deploy": 1}}))
	body["call_sha256"] = approval.Request("", []byte(approval.NoAction), 0).CallSHA256
	c.Refused(approval.CodeOtherCall, "hana", acp.KindRespond, body)
	body["call_sha256"] = approval.Request("", []byte(`{"deploy":1}`), 0).CallSHA256
	c.Must("hana", acp.KindRespond, body)
}
