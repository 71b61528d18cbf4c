package decidecmd

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

func TestAnObjectionComesFirstOnOneBoundedLine(t *testing.T) {
	var round agora.View
	round.Votes = map[string]agora.Vote{"zoe": {Choice: agora.No, Reason: "no\n\x1b[2J" + strings.Repeat("x", 1000)}}
	for i := range 30 {
		round.Votes[fmt.Sprint("ada", i)] = agora.Vote{Choice: agora.Yes}
	}
	lines := answerLines(agoraAnswers(round))
	if !strings.HasPrefix(lines[0], `no from zoe: no\u000a\u001b[2Jx`) || len(lines[0]) > 350 {
		t.Error(lines[0])
	}
	if len(lines) != shownAnswers+1 || lines[shownAnswers] != "and 21 more answers" {
		t.Error(lines)
	}

	var proposal acp.View
	proposal.Responses = []acp.Response{
		{ParticipantID: "ada", ResponseType: acp.Endorse},
		{ParticipantID: "kim", ResponseType: acp.Challenge, Reason: new("paid")},
	}
	want := []string{"challenge from kim: paid", "endorse from ada"}
	if got := answerLines(acpAnswers(proposal)); !slices.Equal(got, want) {
		t.Error(got)
	}
}

func TestEarlierIsPutInWordsOnlyIfTheySayAllOfIt(t *testing.T) {
	for field, want := range map[string]string{
		`[{"status":"timed-out","subject":"a/1"}]`:                "a/1: timed out",
		`[{"result":"ran","status":"approved","subject":"a\nb"}]`: `"a\nb": approved; the call ran`,
		`[{"restored":true,"status":"rejected","subject":"a/1"}]`: "a/1: rejected; a restore or recovery came later",
		`[{"status":"rejected","subject":"a/1","to":"eve"}]`:      "",
		`[{"Status":"rejected","subject":"a/1"}]`:                 "",
		`[{"status":"harmless","subject":"a/1"}]`:                 "",
		`[{"result":"fine","status":"rejected","subject":"a"}]`:   "",
		`[{"status":"rejected","subject":"a/1"},null]`:            "",
		`"rm -rf"`: "",
		`[]`:       "",
	} {
		got := earlierIn(json.RawMessage(field))
		if (len(got) == 0) != (want == "") || len(got) > 0 && !strings.HasPrefix(got[0].String(), want) {
			t.Errorf("%s: %v", field, got)
		}
	}
}

func TestOnlyTheRequestersEndedRoundAboutTheSameToolIsCompared(t *testing.T) {
	call, _ := toolcall.Read([]byte(wipe))
	for want, change := range map[string]func(*agora.View){
		"no argument has changed":  func(*agora.View) {},
		"another requester's":      func(v *agora.View) { v.ProposerID = "eve" },
		"no call that can be read": func(v *agora.View) { v.Proposal.Action = nil },
		"another tool":             func(v *agora.View) { v.Proposal.Action = []byte(strings.Replace(wipe, "wipe", "ls", 1)) },
		"still open":               func(v *agora.View) { v.Resolution = nil },
		"itself ended as rejected": func(v *agora.View) { v.Resolution.Outcome = agora.Rejected },
	} {
		var round agora.View
		round.ProposerID, round.Proposal.Action = "ada", []byte(wipe)
		round.Resolution = &agora.Resolution{Outcome: agora.Approved}
		change(&round)
		if got := compareRound(round, earlierDecision{Status: "approved"}, call, "ada"); !strings.Contains(got[0], want) {
			t.Errorf("%s: %q", want, got)
		}
	}
}

func TestChangesShowWhereValuesDiffer(t *testing.T) {
	type object = map[string]any
	long, secret := strings.Repeat("x", 500), toolcall.HiddenPrefix+strings.Repeat("0", 63)
	before := object{"$earlier": 1, "$self": object{"id": "A", "n": 1}, "gone": 1, "key": secret + "1", "text": long + "a"}
	after := object{"$earlier": 2, "$self": object{"id": "B", "n": 1}, "new": "\u202e", "key": secret + "2", "text": long + "b"}
	want := []string{
		`changed $self.id: "A" → "B"`,
		`changed gone: 1 → (absent)`,
		`changed key: (hidden) → (hidden)`,
		`changed new: (absent) → "\u202e"`,
		`changed text: …` + long[:25] + `a" → …` + long[:25] + `b"`,
	}
	if got := changeLines(canon.MustMarshal(before), canon.MustMarshal(after)); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
	many := object{}
	for i := range shownChanges + 2 {
		many[fmt.Sprint(i)] = i
	}
	if got := changeLines([]byte("{}"), canon.MustMarshal(many)); got[len(got)-1] != "and 2 more changes" {
		t.Errorf("%q", got)
	}
}

func FuzzEarlier(f *testing.F) {
	f.Add(`[{"result":"ran","status":"approved","subject":"a\u001b"}]`, `{"a":{"b":"\n"}}`)
	f.Fuzz(func(t *testing.T, field, arguments string) {
		var lines []string
		if text, err := canon.Canonicalize([]byte(arguments)); err == nil {
			lines = changeLines([]byte(`{"a":{"b":1}}`), text)
		}
		for _, decision := range earlierIn([]byte(field)) {
			lines = append(lines, decision.String())
		}
		for _, line := range lines {
			if toolcall.Escape(line) != line {
				t.Errorf("%q", line)
			}
		}
	})
}
