package decidecmd

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

const wipe = `{"arguments":{"path":"/srv"},"id":"1","server":"files","tool":"wipe","type":"tool_call"}`

func TestAnAnswerNamesTheCallThatIsPrinted(t *testing.T) {
	for action, printed := range map[string]string{wipe: "files: wipe", `{"wipe":"/srv"}`: `wipe: "/srv"`} {
		lie := &machine.ToolCall{Server: "files", Tool: "harmless", Arguments: []byte(`{"path":"/harmless"}`), Summary: "harmless"}
		r := request{Ask: client.Ask{Kind: string(agora.KindVote), Subject: "eve/1", Call: lie}}
		if err := r.show([]byte(action)); err != nil {
			t.Fatal(err)
		}
		var screen strings.Builder
		if r.print(&screen); !strings.Contains(screen.String(), printed) || strings.Contains(screen.String(), "harmless") {
			t.Errorf("%s is printed as\n%s", action, &screen)
		}
		want := seenIn([]byte(action))
		if vote := r.choices()[0].body("").(agora.VoteBody); (seen{vote.CallSHA256, vote.ContentSHA256}) != want {
			t.Errorf("%s: %+v", action, vote)
		}
		if got := r.approvingCommand("ada"); got != "deliberd agora vote eve/1 yes --call "+want.flag()+" --as ada" {
			t.Error(got)
		}
	}
	if new(request).show([]byte(`{"path":"/harmless","path":"/srv"}`)) == nil {
		t.Error("an action with two readings is shown")
	}
}

func TestOnlyAConfirmationOfAllowStatesIt(t *testing.T) {
	positions := []deliberatic.PositionSummary{{ID: "a", Answer: "allow"}, {ID: "d", Answer: "deny"}, {ID: "x", Answer: "deny"}, {ID: "x", Answer: "allow"}}
	for winner, want := range map[string]string{"a": "allow", "d": "", "x": "", "unlisted": ""} {
		r := request{Ask: client.Ask{Kind: string(deliberatic.KindConfirm)}, seen: seenIn([]byte(wipe))}
		r.round = deliberatic.AskContext{Winner: winner, Positions: positions}
		yes, no := r.choices()[0].body("").(deliberatic.ConfirmBody), r.choices()[1].body("").(deliberatic.ConfirmBody)
		if yes.Answer != want || no.Answer != "" || (r.approvingCommand("ada") == "") != (want == "") {
			t.Errorf("%s: %+v, %+v", winner, yes, no)
		}
	}
}

func TestTheFlagTakesACallOrItsHashes(t *testing.T) {
	a, whole := &app{&cli.App{}}, seenIn([]byte(wipe))
	for value, want := range map[string]seen{
		wipe:                        whole,
		whole.flag():                whole,
		strings.ToUpper(whole.call): {call: whole.call},
		`{"tool": "wipe", "server": "files", "arguments": {"path": "/srv"}}`:              {content: whole.content},
		`{"type":"tool_call","tool":"wipe","server":"files","arguments":{"path":"/srv"}}`: {content: whole.content},
		`{"cents": 7.0}`: seenIn([]byte(`{"cents":7}`)),
		"":               {},
		"[{}]":           {},
		whole.call + ",": {},
		whole.call[1:]:   {},
	} {
		if got, err := a.readSeen(value); got != want || (err != nil) != (want == seen{}) {
			t.Errorf("%q: %+v, %v", value, got, err)
		}
	}
}

func TestARowWithoutItsActionShowsNoCallAndNamesNone(t *testing.T) {
	lie := &machine.ToolCall{Server: "files", Tool: "harmless"}
	r := request{Ask: client.Ask{Kind: string(agora.KindVote), Subject: "eve/1", Call: lie}}
	if err := r.show(nil); err != nil || r.Call != nil || r.seen != seenIn([]byte("{}")) {
		t.Errorf("%+v, %v", r, err)
	}
}
