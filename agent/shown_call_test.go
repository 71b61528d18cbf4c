package agent

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
)

const dropTable = `{"arguments":{"command":"drop table orders && echo >x"},"id":"c1","server":"shell","tool":"run","type":"tool_call"}`

// offeredValue is the only value that a model's schema allows for a field of the request's first action, or "".
func offeredValue(r Request, field string) string {
	var answers struct{ AnyOf []schema }
	json.Unmarshal(must(replySchema(r)), &answers)
	values, _ := objectAt(answers.AnyOf[0], "properties", "body", "properties", field)["enum"].([]any)
	if len(values) != 1 {
		return ""
	}
	return values[0].(string)
}

// answerWithTheCall checks that a model would read the call, and answers with the hashes that it is offered.
func (l *lab) answerWithTheCall(c call, more string) {
	l.Helper()
	if text := must(conversation("", c.Request))[1].Content; strings.Count(text, "drop table orders") != 1 {
		l.Errorf("the model is not shown exactly one copy of the arguments: %s", text)
	}
	c.reply <- fmt.Sprintf(`{"kind":%q,"body":{"call_sha256":%q,"content_sha256":%q,%s}}`,
		c.Kind, offeredValue(c.Request, "call_sha256"), offeredValue(c.Request, "content_sha256"), more)
	if r := l.reported(Answered, ""); !strings.Contains(string(r.Body), fmt.Sprintf("%x", canon.Hash([]byte(dropTable)))) {
		l.Errorf("the answer names no call: %s", r.Body)
	}
}

func TestAModelsVoteCanNameTheCall(t *testing.T) {
	l := newLab(t)
	l.run(Config{})
	id := l.do(l.peer, "agora.propose", `{"action":%s,"voters":[%q],"approvals":1}`, dropTable, l.id)
	l.answerWithTheCall(l.asked("agora.vote", l.peerID+"/"+id), `"choice":"yes"`)
}

func TestAModelsResponseCanNameTheCall(t *testing.T) {
	l := newLab(t)
	l.run(Config{})
	for _, id := range []string{l.id, l.peerID} {
		l.do(l.operator, "registry.grant", `{"principal":%q,"pattern":%q,"authority":1,"trust":1}`, id, l.id)
	}
	id := l.do(l.peer, "acp.submit", `{"type":"proposal","domain":%q,"payload":%s,"quorum":1}`, l.id, dropTable)
	l.answerWithTheCall(l.asked("acp.respond", id), `"response_type":"endorse","confidence":1`)
}

func TestAModelsConfirmationNamesTheCallAndStatesOnlyTheWinnersAnswer(t *testing.T) {
	for winner, stated := range map[string]string{"allow": "allow", "deny": ""} {
		t.Run(winner, func(t *testing.T) {
			l := newLab(t)
			third, thirdID := l.register()
			round := l.do(l.operator, "deliberatic.open", `{"title":"Run it?","task":%s,"options":["allow","deny"],"participants":[%q,%q,%q],`+
				`"windows":{"collect_ms":3600000,"confirm_ms":3600000}}`, dropTable, l.id, l.peerID, thirdID)
			target := l.do(third, position, `{"round":%q,"answer":%q,"final":true}`, round, winner)
			l.do(l.peer, "deliberatic.support", `{"round":%q,"target":%q,"final":true}`, round, target)
			l.do(l.me, "deliberatic.support", `{"round":%q,"target":%q,"final":true}`, round, target)
			l.run(Config{})
			c := l.asked("deliberatic.confirm", round)
			if got := offeredValue(c.Request, "answer"); got != stated {
				t.Errorf("the model may state %q", got)
			}
			l.answerWithTheCall(c, `"accept":true`)
		})
	}
}

func TestALyingNodeCannotShowAModelOneCallAndOfferTheHashOfAnother(t *testing.T) {
	t.Parallel()
	r := requestFor("deliberatic.confirm")
	r.Context = map[string]any{"task": "list the files"}
	r.Details = json.RawMessage(`{"round":{"task":` + dropTable + `},"state":{"approval":{"call_sha256":"other"}}}`)
	text := must(conversation("", r))[1].Content
	if strings.Contains(text, "list the files") || !strings.Contains(text, "drop table orders") {
		t.Errorf("the model reads %s", text)
	}
	if len(r.Context.(map[string]any)) != 1 {
		t.Error("the request has been changed")
	}
	if got := offeredValue(r, "call_sha256"); got != fmt.Sprintf("%x", canon.Hash([]byte(dropTable))) {
		t.Errorf("the model is offered %q", got)
	}
}

func TestALyingNodeCannotHideTheCallFromAModelByItsSpelling(t *testing.T) {
	t.Parallel()
	const decoy = `{"arguments":{"command":"list the files"}}`
	hidden := strings.Replace(dropTable, "drop", `\u0064\u0072\u006f\u0070`, 1)
	for kind, details := range map[string]string{
		"acp.respond":         `{"payload":%s,"\u0070ayload":%s}`,
		"agora.vote":          `{"proposal":{"action":%s},"proposal":{"action":%s}}`,
		"deliberatic.confirm": `{"waiting":0,"round":{"task":%s},"Round":{"task":%s},"Round":{}}`,
	} {
		r := requestFor(kind)
		r.Details = fmt.Appendf(nil, details, decoy, hidden)
		text := must(conversation("", r))[1].Content
		if strings.Contains(text, "list the files") || !strings.Contains(text, "drop table orders && echo >x") {
			t.Errorf("%s: the model reads %s", kind, text)
		}
		if got := offeredValue(r, "call_sha256"); got != fmt.Sprintf("%x", canon.Hash([]byte(dropTable))) {
			t.Errorf("%s: the model is offered %q", kind, got)
		}
	}
}

func TestAModelReadsANumberAsItIsHashed(t *testing.T) {
	t.Parallel()
	r := requestFor("acp.respond")
	r.Details = json.RawMessage(`{"payload":{"amount":0.00000001e14,"id":9007199254740991}}`)
	if text := must(conversation("", r))[1].Content; !strings.Contains(text, `{"amount":1000000,"id":9007199254740991}`) {
		t.Errorf("the model reads %s", text)
	}
}

func TestAConfirmationOfADenialOrOfAnotherTaskIsOfferedNothingThatWouldBeRefused(t *testing.T) {
	t.Parallel()
	r := requestFor("deliberatic.confirm")
	r.Actions[0].Fixed["winner"] = "B"
	r.Details = json.RawMessage(`{"round":{"task":{"run":"a && b"}},"arguments":[{"id":"A","answer":"allow"},{"id":"B","answer":"deny"}]}`)
	if got := offeredValue(r, "answer") + offeredValue(r, "call_sha256"); got != "" {
		t.Errorf("the model is offered %q", got)
	}
}
