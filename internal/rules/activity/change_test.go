package activity

import (
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

const changingCall = `{"type":"tool_call","id":"1","server":"coding-agents","tool":"shell","arguments":{"agent":"codex",
	"command":"echo ⇒ x; git push","change":{"held":"git push","lost":[{"path":"a"}],"pushes":[{"url":"/shop","updates":[
	{"ref":"refs/heads/a","old":"11","new":"00"},
	{"ref":"refs/heads/main","old":"123456789","new":"22","shared":true,"commits":[{"subject":"Fix it"}],"more_commits":1}]}]}}}`

func canonicalText(t *testing.T, text string) []byte {
	t.Helper()
	out, err := canon.Canonicalize([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestATitleHasItsChangeOnlyFromVersion5(t *testing.T) {
	const plain = `{"repository":"shop","updates":[{"new":"2","old":"1","ref":"refs/heads/main"}]}`
	for _, c := range []struct {
		version      uint64
		action, want string
	}{
		{4, changingCall, "echo ⇒ x; git push"},
		{feature.Latest, changingCall, `git push — from: echo \u21d2 x; git push ⇒ ` +
			`pushes 2 commits to main (12345678..22) at /shop: "Fix it", … ⇒ deletes a (11..00) at /shop ⇒ loses a`},
		{4, plain, plain},
		{5, plain, "Push to main (1..2) at shop"},
		{feature.Latest, `{"title":"a ⇒ b"}`, `a \u21d2 b`},
	} {
		a := machine.Action{Body: canonicalText(t, `{"action":`+c.action+`}`)}
		if got := Opened(c.version, "agora", a).Title; got != c.want {
			t.Errorf("version %d: %s", c.version, got)
		}
	}
}

// Release 0.5.0 computes these titles when it verifies an export, and calls any other one altered.
func TestNewEventsHaveTheTitlesThatAReleasedVerifierComputes(t *testing.T) {
	data := canonicalText(t, `{"replaces":"n1","approval":{},"call":`+changingCall+`}`)
	for event, want := range map[string]string{
		approval.UsedEvent:        "echo ⇒ x; git push",
		"membership.invited":      "Invited a node",
		"membership.rejected":     "membership: rejected s",
		"registry.chat_connected": "registry: chat connected s",
	} {
		if got := Items(Event{Type: event, Subject: "s", Data: data})[0].Title; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if len(adminTitles) != 38 {
		t.Errorf("%d events have a wording, and a further one needs a new format of exports", len(adminTitles))
	}
}
