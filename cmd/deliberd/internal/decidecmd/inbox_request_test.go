package decidecmd

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
)

func TestAnApprovalThatWouldNotRunTheCallIsNotOffered(t *testing.T) {
	ask := client.Ask{Kind: string(acp.KindResolve), Subject: "gate/1", Call: &machine.ToolCall{Server: "files", Tool: "write"}}
	for futile, want := range map[bool]int{false: 2, true: 1} {
		r := request{Ask: ask, content: json.RawMessage("{}"), futile: futile}
		var shown strings.Builder
		r.print(&shown)
		choices := r.choices()
		if len(choices) != want || choices[0].approves == futile || strings.Contains(shown.String(), "can no longer be approved") != futile {
			t.Errorf("futile %v: %+v\n%s", futile, choices, shown.String())
		}
	}
}

func TestAListNeverSaysApprovedOfACallThatMayNotRun(t *testing.T) {
	for _, tc := range []struct {
		outcome string
		record  *machine.Approval
		want    string
	}{
		{"approved", nil, "approved"},
		{"approved", &machine.Approval{Approved: true}, "approved"},
		{"approved", &machine.Approval{}, "not-approved"},
		{"rejected", &machine.Approval{}, "rejected"},
	} {
		if got := counted(tc.outcome, tc.record); got != tc.want {
			t.Errorf("%+v: %s", tc, got)
		}
	}
}

func TestACallThatRepeatsAVoidedOneHasAWarning(t *testing.T) {
	r := request{Ask: client.Ask{Kind: "agora.vote", Subject: "gate/2", Call: &machine.ToolCall{Repeats: "gate/1"}}}
	err := r.show([]byte(`{"type":"tool_call","id":"01JD0000000000000000000000","server":"s","tool":"pay","arguments":{}}`))
	var shown strings.Builder
	if r.print(&shown); err != nil || !strings.Contains(shown.String(), "may already have run") {
		t.Errorf("%v\n%s", err, &shown)
	}
}
