package agent

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

func (l *lab) view(round string) deliberatic.View {
	return must(client.Query(l.Context(), l.peer, deliberatic.QueryGet, deliberatic.RoundParams{Round: round}))
}

func (l *lab) runModel(m modeltest.Model) *modeltest.Server {
	s := modeltest.New(l, modeltest.Models{"m": m})
	l.run(Config{Handler: must(Model(s.Spec("m"), "", nil))})
	return s
}

func TestACommandIsPointedToAnotherSpellingOnceAndMayInsist(t *testing.T) {
	l := newLab(t)
	round := l.open()
	other := l.do(l.peer, position, `{"round":%q,"answer":"Valve B"}`, round)
	l.run(Config{})
	const same = `{"kind":"deliberatic.position","body":{"answer":"valve b."}}`
	l.asked(position, round).reply <- "I would say B."
	if r := l.reported(Retrying, CodeMalformedAnswer); r.Reply != "I would say B." {
		t.Errorf("the refused reply is shown as %q", r.Reply)
	}
	l.asked(position, round).reply <- same
	if r := l.reported(Retrying, deliberatic.CodeSameAnswer); r.Error.Data["support"] != other || len(l.view(round).Arguments) != 1 {
		t.Errorf("%+v", r.Error)
	}
	l.asked(position, round).reply <- same
	l.reported(Answered, "")
}

func TestAnAnswerIsMatchedToTheOneOptionThatItSpells(t *testing.T) {
	l := newLab(t)
	l.run(Config{})
	_, third := l.register()
	for answer, want := range map[string]string{`"4."`: `4`, `"Go"`: `"Go"`} {
		round := l.do(l.peer, "deliberatic.open", `{"title":"Which?","participants":[%q,%q,%q],"options":[4,"GO","Go"]}`, l.id, l.peerID, third)
		l.do(l.peer, position, `{"round":%q,"answer":"GO"}`, round)
		l.asked(position, round).reply <- `{"kind":"deliberatic.position","body":{"final":true,"answer":` + answer + `}}`
		if got := fieldsOf(l.reported(Answered, "").Body)["answer"]; string(got) != want {
			t.Errorf("%s was signed as %s", answer, got)
		}
	}
}

func TestARoundIsToldOfADeclineAndOfAFailureWithoutItsDetails(t *testing.T) {
	l := newLab(t)
	s := l.runModel(modeltest.Sequence(modeltest.Say(`{"decline":"not\nmy field"}`), modeltest.Error(401, "invalid_api_key", "no")))
	for i, want := range []struct {
		outcome      Outcome
		code, reason string
	}{{Declined, "", "not my field"}, {Failed, llm.CodeUnauthorized, "no usable answer: model_unauthorized"}} {
		round := l.open()
		r := l.reported(want.outcome, want.code)
		if v := l.view(round); r.Kind != "deliberatic.decline" || len(v.Waiting) != 2 || v.Members[0].Declined != want.reason || len(s.Requests("m")) != i+1 {
			t.Errorf("%+v leaves %v waiting, after %d requests", r, v.Waiting, len(s.Requests("m")))
		}
	}
}

func TestARefusedDeclineIsHarmless(t *testing.T) {
	l := newLab(t)
	l.me = must(client.New(cluster().URLs(), client.As(l.me.Me()), client.WithHTTP(&http.Client{Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
		if r.GetBody != nil { // as a node that has no such kind
			body := strings.ReplaceAll(string(must(io.ReadAll(must(r.GetBody())))), "deliberatic.decline", "deliberatic.unknown")
			r.Body = io.NopCloser(strings.NewReader(body))
		}
		return http.DefaultTransport.RoundTrip(r)
	})})))
	l.run(Config{})
	round := l.open()
	l.asked(position, round).reply <- `{"decline":"not my field","later":false}`
	if r := l.reported(Declined, ""); r.Kind != "" {
		t.Errorf("%+v", r)
	}
	l.do(l.peer, position, `{"round":%q,"answer":"A"}`, round)
	l.asked(position, round)
}

func TestOfTwoSpellingsSignedAtOnceTheLaterBecomesSupport(t *testing.T) {
	l := newLab(t)
	round := l.open()
	var other string
	var once sync.Once
	l.me = must(client.New(cluster().URLs(), client.As(l.me.Me()), client.WithHTTP(&http.Client{Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
		if r.GetBody != nil && strings.Contains(string(must(io.ReadAll(must(r.GetBody())))), "valve b.") {
			once.Do(func() {
				other = l.do(l.peer, position, `{"round":%q,"answer":"Valve B"}`, round)
				time.Sleep(2 * time.Millisecond) // so that the two timestamps differ
			})
		}
		return http.DefaultTransport.RoundTrip(r)
	})})))
	l.runModel(modeltest.Always(modeltest.Say(`{"answer":"valve b.","text":"cheaper"}`)))
	r := l.reported(Answered, "")
	if v := l.view(round); r.Kind != "deliberatic.support" || !strings.Contains(string(r.Body), other) || !strings.Contains(string(r.Body), "cheaper") || v.State.Positions != 1 || len(v.Waiting) != 2 {
		t.Errorf("%s %s leaves %d positions, and %v waiting", r.Kind, r.Body, v.State.Positions, v.Waiting)
	}
}

func TestTwoModelsWithoutEvidenceBeatOneThatIsFirstAndSure(t *testing.T) {
	l := newLab(t)
	third, thirdID := l.register()
	round := l.do(l.peer, "deliberatic.open", `{"title":"Which?","participants":[%q,%q,%q],"windows":{"collect_ms":3600000,"confirm_ms":3600000}}`, l.id, l.peerID, thirdID)
	ctx, stop := context.WithCancel(t.Context())
	var agents sync.WaitGroup
	defer agents.Wait()
	defer stop()
	reports := make(chan Report, 100)
	for _, a := range []struct {
		c    *client.Client
		says string
	}{{third, `{"answer":"Valve A","probability":1}`}, {l.me, "```json\n" + `{"answer":"Valve B","probability":"55%"}` + "\n```"}, {l.peer, `{"answer":"valve b."}`}} {
		s := modeltest.New(t, modeltest.Models{"m": func(r modeltest.Request) modeltest.Response {
			var asked Request
			json.Unmarshal([]byte(r.Messages[1].Content), &asked)
			return modeltest.Say(map[string]string{"position": a.says, "confirm": `{"accept":true}`, "resolve": `{"decline":"wait"}`}[asked.Ask])
		}})
		agents.Go(func() {
			Run(ctx, Config{Client: a.c, Handler: must(Model(s.Spec("m"), "", nil)), Report: func(r Report) { reports <- r }})
		})
		for receive(t, reports).Ask != "position" {
		}
	}
	for l.view(round).Verdict == nil {
		receive(t, reports)
	}
	if v := must(json.Marshal(l.view(round).Verdict)); !strings.Contains(string(v), `"answer":"Valve B"`) || !strings.Contains(string(v), `"path":"fast"`) {
		t.Errorf("%s", v)
	}
}

func TestAModelSeesItsRefusedReplyAndTheCause(t *testing.T) {
	l := newLab(t)
	s := l.runModel(modeltest.Sequence(modeltest.Say(`{"choice":"maybe"}`), modeltest.Say(`{"choice":"yes"}`)))
	l.propose("")
	l.reported(Retrying, "invalid_choice")
	l.reported(Answered, "")
	if m := s.Requests("m")[1].Messages; len(m) != 4 || m[2] != llm.Assistant(`{"choice":"maybe"}`) || !strings.Contains(m[3].Content, "invalid_choice") {
		t.Errorf("%+v", m)
	}
}

func TestAModelTakesABounceTurnInPlainText(t *testing.T) {
	l := newLab(t)
	s := l.runModel(modeltest.Always(modeltest.Say("Here is the revised text:\n```\nPay in 14 days.\n```")))
	run := l.do(l.peer, "bounce.start", `{"document":"Pay in 30 days.\n","agents":[%q,%q],"passes":2}`, l.id, l.peerID)
	l.reported(Answered, "")
	v := must(client.Query(l.Context(), l.peer, bounce.QueryGet, bounce.GetParams{Run: run}))
	if r := s.Requests("m")[0]; v.Document != "Pay in 14 days.\n" || r.ResponseFormat != nil || r.Messages[1].Content != fmt.Sprint(bounce.DocumentLine, "\nPay in 30 days.\n") {
		t.Errorf("%+v after %+v", v, r)
	}
}

func TestAModelGivesOnlyItsOpinionInAMeritRoundAndMeasuresNothing(t *testing.T) {
	l := newLab(t)
	const opening = `{"title":"Which?","method":"merit","minimum":1,"options":["A","B"],"participants":[%q],"evaluators":[%q]}`
	l.do(l.peer, "deliberatic.open", opening, l.peerID, l.id)
	round := l.do(l.peer, "deliberatic.open", opening, l.id, l.peerID)
	l.do(l.peer, "deliberatic.measure", `{"round":%q,"answer":"A","text":"all tests pass"}`, round)
	s := l.runModel(modeltest.Always(modeltest.Say(`{"answer":"A"}`)))
	got := fieldsOf(l.reported(Answered, "").Body)["evidence"]
	if string(got) != `[{"source":"urn:deliberd:model-opinion","type":"external"}]` {
		t.Errorf("the evidence is %s", got)
	}
	if r := s.Requests("m")[0]; !strings.Contains(r.Prompt(), "all tests pass") || strings.Contains(string(r.ResponseFormat), "evidence") {
		t.Errorf("want the measurement, and no offer of evidence: %s\n%s", r.Prompt(), r.ResponseFormat)
	}
}

func TestAModelIsAskedForTheConstitutionsFacts(t *testing.T) {
	r := Request{Kind: position, Context: json.RawMessage(`{"facts":[{"name":"consent.explicit","type":"bool"}]}`)}
	r.Actions = forms[position].actions(client.Ask{Kind: position})
	form := must(replySchema(r))
	said := modelAction(fieldsOf([]byte(`{"answer":1,"facts":{"consent.explicit":true,"unasked":2}}`)), r)
	if !strings.Contains(string(form), `"consent.explicit":{"type":"boolean"}`) ||
		string(fieldsOf(said["body"])["facts"]) != `{"consent":{"explicit":true},"unasked":2}` {
		t.Errorf("%s under %s", said["body"], form)
	}
}
