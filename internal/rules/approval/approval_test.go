package approval_test

import (
	"encoding/json"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

const call = `{"arguments":{"n":1},"id":"1","reason":"why","server":"files","tool":"write","type":"tool_call"}`

func hashOf(t *testing.T, text string) string {
	hash, err := approval.HashOf([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return hash
}

func TestAnApprovalMeetsOnlyWhatItShows(t *testing.T) {
	request := approval.Request("gate", []byte(call), 2)
	approved := approval.Conclude(request, true, []string{"ada", "ben"})
	for i, tc := range []struct {
		record   *machine.Approval
		expected approval.Expected
		code     string
	}{
		{approved, approval.Expected{}, ""},
		{nil, approval.Expected{}, approval.CodeNoApproval},
		{approval.Conclude(request, false, []string{"ada", "ben"}), approval.Expected{}, approval.CodeNotApproved},
		{approval.Conclude(request, true, []string{"ada"}), approval.Expected{}, approval.CodeNotApproved},
		{approved, approval.Expected{SHA256: hashOf(t, call)}, ""},
		{approved, approval.Expected{SHA256: hashOf(t, `{"tool": "write", "server": "files", "arguments": {"n": 1.0}}`)}, ""},
		{approved, approval.Expected{SHA256: hashOf(t, `{"type":"tool_call","tool":"write","server":"files","arguments":{"n":1}}`)}, ""},
		{approved, approval.Expected{SHA256: hashOf(t, `{"tool":"write","server":"files","arguments":{"n":2}}`)}, approval.CodeOtherCall},
		{approved, approval.Expected{SHA256: hashOf(t, `{"tool":"write","server":"other","arguments":{"n":1}}`)}, approval.CodeOtherCall},
		{approved, approval.Expected{SHA256: hashOf(t, `{"id":"2","type":"tool_call","tool":"write","server":"files","arguments":{"n":1}}`)}, approval.CodeOtherCall},
		{approved, approval.Expected{Approvals: 2, Approvers: []string{"ada", "ben", "cyd"}}, ""},
		{approved, approval.Expected{Approvals: 1, Approvers: []string{"ada"}}, ""},
		{approved, approval.Expected{Approvals: 3}, approval.CodeFewApprovers},
		{approved, approval.Expected{Approvals: 2, Approvers: []string{"ada", "ada", "gate"}}, approval.CodeFewApprovers},
		{approved, approval.Expected{Approvers: []string{"ada"}}, approval.CodeFewApprovers},
	} {
		code := ""
		if refusal, refused := machine.IsRefusal(tc.expected.Check(tc.record)); refused {
			code = refusal.Code
		}
		if code != tc.code {
			t.Errorf("case %d: got %q, want %q", i, code, tc.code)
		}
	}
}

func TestAnyActionIsItsOwnExpectedCall(t *testing.T) {
	for _, action := range []string{call, `{"input":{},"name":"pay","type":"tool_call"}`, `{"arguments":{},"server":"s","tool":"t","type":"tool_call"}`, `{"arguments":{},"reason":"r","server":"s","tool":"t","type":"tool_call"}`} {
		record := approval.Conclude(approval.Request("gate", []byte(action), 1), true, []string{"ada"})
		if err := (approval.Expected{SHA256: hashOf(t, action)}).Check(record); err != nil {
			t.Errorf("%s: %v", action, err)
		}
	}
}

func TestOnlyTheEndOfADecisionCarriesAnApproval(t *testing.T) {
	data := json.RawMessage(`{"approval":{"approved":true}}`)
	if approval.Read("bounce.ended", data) != nil || approval.Read("acp.decided", data) == nil {
		t.Error("the event's type is ignored")
	}
}

func TestAuthorityIsPositiveInAnySpelling(t *testing.T) {
	for text, want := range map[string]bool{"": false, "0": false, "0.000": false, "0e1": false, "0E-5": false, "1e-9": true, "0.001": true, "1": true} {
		if authority.Positive(text) != want {
			t.Errorf("%q: want %v", text, want)
		}
	}
}

func FuzzHashOf(f *testing.F) {
	f.Add([]byte(call))
	f.Add([]byte(`{"type":"tool_call"}`))
	f.Add([]byte(`null`))
	f.Fuzz(func(t *testing.T, text []byte) {
		if hash, err := approval.HashOf(text); err == nil && (len(hash) != 64 || !json.Valid(text)) {
			t.Errorf("%q has the hash %q", text, hash)
		}
	})
}
