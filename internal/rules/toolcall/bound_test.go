package toolcall_test

import (
	"encoding/json"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

func TestTheSummaryOfACallThatIsAskedAgainBeginsWithItsWorstResult(t *testing.T) {
	for earlier, want := range map[string]string{
		`[{"status":"rejected"}]`:                                 "asked again, last rejected",
		`[{"result":"ran"},{"status":"rejected"}]`:                "asked again, and has already run",
		`[{"result":"failed"},{"result":"unknown"}]`:              "asked again, and may already have run",
		`[{"result":"failed"},{"result":"not_run"}]`:              "asked again after a failure, which may have taken effect",
		`[{"restored":true,"status":"rejected"}]`:                 "asked again, and may already have run",
		`[{"status":"rejected"},{"status":"it is\nsafe to say"}]`: `asked again, last "it is\nsafe to say"`,
	} {
		call := toolcall.Call{Server: "shop", Tool: "refund", Arguments: json.RawMessage(`{"$earlier":` + earlier + `,"cents":7}`)}
		if got, want := call.Summary(), "shop: refund ("+want+") cents=7 $earlier="+earlier; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	for _, arguments := range []string{`{}`, `{"$earlier":[]}`, `{"$earlier":7}`, `[]`} {
		if got := (toolcall.Call{Arguments: json.RawMessage(arguments)}).History(); got != "" {
			t.Errorf("%s: %s", arguments, got)
		}
	}
}

func TestTheSummaryShowsArgumentsAndReceiverBeforeTypesAndNames(t *testing.T) {
	arguments := `{"$function":"a.b","$self":{"id":"A"},"$types":{},"note":"a longer text than the others"}`
	call := toolcall.Call{Server: "shop", Tool: "refund", Arguments: json.RawMessage(arguments)}
	const want = `shop: refund $self={"id":"A"} note="a longer text than the others" $types={} $function="a.b"`
	if got := call.Summary(); got != want {
		t.Error(got)
	}
}

func TestTheScopeOfAFunctionSaysWhatMayVary(t *testing.T) {
	for want, scope := range map[string]toolcall.Scope{
		`pay: any cents, note; only with to="acme"`: {Words: []string{"(same)", `to="acme"`, "(any)", "cents", "note"}},
		`pay: any arguments`:                        {Words: []string{"(any)", "*"}},
		`pay: any file; file in /a, "/b c"`:         {Words: []string{"(any)", "file", "(below)", "file"}, Paths: []string{"/a", "/b c"}},
		`pay: only with to="\u202e"`:                {Words: []string{"(same)", "to=\"\u202e\""}},
		`pay: (any) cents …`:                        {Words: []string{"(any)", "cents"}, Prefix: true},
	} {
		if got := scope.Describe("pay"); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	if got := (toolcall.Scope{Words: []string{"(any)", "x"}}).Describe("shell"); got != "shell: (any) x" {
		t.Errorf("a command is read as the scope of a function: %s", got)
	}
}
