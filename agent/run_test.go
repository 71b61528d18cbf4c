package agent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

const (
	yes     = `{"kind":"agora.vote","body":{"choice":"yes"}}`
	decline = `{"decline":"not now"}`
)

// intercept has all the agent's requests go through f, which may send them on.
func (l *lab) intercept(f func(body string, r *http.Request) (*http.Response, error)) {
	via := roundTripper(func(r *http.Request) (*http.Response, error) {
		return f(string(must(io.ReadAll(must(r.GetBody())))), r)
	})
	l.me = must(client.New(cluster().URLs(), client.As(l.me.Me()), client.WithHTTP(&http.Client{Transport: via})))
}

func (l *lab) votes(round string) uint64 {
	return must(client.Query(l.Context(), l.peer, agora.QueryGet, agora.GetParams{RoundID: round})).Tally.VotesCast
}

func TestRubbishIsRetriedWithTheErrorAndTheCorrectionCounts(t *testing.T) {
	l := newLab(t)
	l.run(Config{})
	round := l.propose("")
	c := l.asked("agora.vote", round)
	if c.Agent != l.id || c.Retry != nil || !bytes.Contains(c.Details, []byte(`"do":"deploy"`)) || !bytes.Contains(c.Actions[0].Schema, []byte("abstain")) {
		t.Errorf("%+v", c.Request)
	}
	c.reply <- "Sure!"
	l.reported(Retrying, CodeMalformedAnswer)
	c = l.asked("agora.vote", round)
	if c.Retry.Answer != "Sure!" || c.Retry.Error.Code != CodeMalformedAnswer || c.Retry.Error.Fix == "" {
		t.Errorf("%+v", c.Retry)
	}
	c.reply <- yes
	if l.reported(Answered, ""); l.votes(round) != 1 {
		t.Error("the vote does not count")
	}
}

func TestAHandlerThatIsTooSlowGetsTwoAttemptsAndNoVote(t *testing.T) {
	l := newLab(t)
	l.run(Config{Timeout: time.Millisecond})
	round := l.propose("")
	for _, outcome := range []Outcome{Retrying, Failed} {
		l.asked("agora.vote", round)
		l.reported(outcome, CodeAnswerTimeout)
	}
	if l.idle(); l.votes(round) != 0 {
		t.Error("a late answer counts")
	}
}

func TestAHandlerIsStoppedWhenItsAskIsOver(t *testing.T) {
	l := newLab(t)
	l.run(Config{Timeout: time.Hour})
	round := l.propose("")
	c := l.asked("agora.vote", round)
	l.do(l.peer, "agora.vote", `{"roundId":%q,"choice":"no"}`, round)
	receive(t, c.over)
	l.reported(Over, "")
}

func TestAnAnswerToAnAskThatEndedUnnoticedIsNotSigned(t *testing.T) {
	l := newLab(t)
	l.intercept(func(body string, r *http.Request) (*http.Response, error) {
		if strings.Contains(body, `"sig"`) {
			t.Errorf("signed: %s", body)
		}
		if strings.Contains(body, `"version"`) { // all polls but the first hang
			<-r.Context().Done()
		}
		return http.DefaultTransport.RoundTrip(r)
	})
	round := l.propose("")
	l.run(Config{})
	c := l.asked("agora.vote", round)
	l.do(l.peer, "agora.vote", `{"roundId":%q,"choice":"no"}`, round)
	c.reply <- yes
	l.reported(Over, "")
}

func TestAnActionWhoseAnswersAreLostIsSentAgainUnchanged(t *testing.T) {
	l := newLab(t)
	sent := make(chan string, 100)
	l.intercept(func(body string, r *http.Request) (*http.Response, error) {
		res, err := http.DefaultTransport.RoundTrip(r)
		if err == nil && strings.Contains(body, `"sig"`) {
			if sent <- body; len(sent) <= 3 { // more than the client tries by itself
				return nil, errors.Join(io.ErrUnexpectedEOF, res.Body.Close())
			}
		}
		return res, err
	})
	l.run(Config{})
	l.asked("agora.vote", l.propose("")).reply <- yes
	id := l.reported(Answered, "").ActionID
	for range 4 {
		if body := receive(t, sent); !strings.Contains(body, id) {
			t.Errorf("another action than %s: %s", id, body)
		}
	}
}

func TestAnAnswerWhoseOutcomeIsUnknownIsNotGivenAgain(t *testing.T) {
	l := newLab(t)
	l.intercept(func(body string, r *http.Request) (*http.Response, error) {
		if strings.Contains(body, `"sig"`) {
			text := `{"error":{"message":"too old","data":{"code":"id_too_old","fix":"make a new id"}}}`
			return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(text))}, nil
		}
		return http.DefaultTransport.RoundTrip(r)
	})
	l.run(Config{})
	l.asked("agora.vote", l.propose("")).reply <- yes
	l.reported(Failed, "id_too_old")
	l.idle()
}

func TestAnAgentWaitsForNodesThatAreDown(t *testing.T) {
	l := newLab(t)
	var tries atomic.Int32
	l.intercept(func(_ string, r *http.Request) (*http.Response, error) {
		if tries.Add(1) <= 4 {
			return nil, errors.New("connection refused")
		}
		return http.DefaultTransport.RoundTrip(r)
	})
	l.run(Config{})
	l.asked("agora.vote", l.propose(""))
}

func TestAUsedUpQuotaIsWaitedOutAndCostsNoAttempt(t *testing.T) {
	l := newLab(t)
	var refused atomic.Bool
	l.intercept(func(body string, r *http.Request) (*http.Response, error) {
		if strings.Contains(body, `"sig"`) && !refused.Swap(true) {
			text := `{"error":{"message":"used up","data":{"code":"over_quota","details":{"wait_ms":700}}}}`
			return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(text))}, nil
		}
		return http.DefaultTransport.RoundTrip(r)
	})
	l.run(Config{})
	c := l.asked("agora.vote", l.propose(""))
	began := time.Now()
	c.reply <- yes
	if l.reported(Answered, ""); time.Since(began) < 700*time.Millisecond {
		t.Error("it did not wait as long as it was told")
	}
}

func TestTheVetoIsAskedBeforeTheVoteAndADeclineStands(t *testing.T) {
	l := newLab(t)
	l.run(Config{})
	round := l.peerID + "/" + l.do(l.peer, "agora.propose", `{"action":{},"voters":[%q,%q],"vetoers":[%[1]q],"quorum":{"type":"count","value":2}}`, l.id, l.peerID)
	veto := l.asked("agora.veto", round)
	l.idle()
	veto.reply <- decline
	if r := l.reported(Declined, ""); r.Reason != "not now" {
		t.Errorf("%+v", r)
	}
	l.asked("agora.vote", round).reply <- yes
	l.reported(Answered, "")
	l.idle()
}

func TestOnlySoManyHandlersRunAtOnceAndTheUrgentFirst(t *testing.T) {
	l := newLab(t)
	last, first, second := l.propose(""), l.propose(`,"timeoutMs":3600000`), l.propose(`,"timeoutMs":7200000`)
	l.run(Config{Parallel: 1})
	for _, round := range []string{first, second, last} {
		c := l.asked("agora.vote", round)
		if time.Sleep(pause / 2); len(l.calls) > 0 {
			t.Fatal("two handlers run")
		}
		c.reply <- decline
	}
}

func TestADeclinedRoundIsAskedAgainWhenItChangesAndRefusalsAreHandedOn(t *testing.T) {
	l := newLab(t)
	l.run(Config{})
	round := l.open()
	l.asked("deliberatic.position", round).reply <- `{"decline":"others first"}`
	l.reported(Declined, "")
	position := l.do(l.peer, "deliberatic.position", `{"round":%q,"answer":"A"}`, round)
	l.asked("deliberatic.position", round).reply <- `{"kind":"deliberatic.position","body":{"answer":"A"}}`
	l.reported(Retrying, deliberatic.CodeSameAnswer)
	c := l.asked("deliberatic.position", round)
	c.reply <- fmt.Sprintf(`{"kind":"deliberatic.support","body":{"target":%q}}`, c.Retry.Error.Data["support"])
	if r := l.reported(Answered, ""); !bytes.Contains(r.Body, []byte(position)) {
		t.Errorf("%s", r.Body)
	}
	if c := l.asked("deliberatic.position", round); c.Retry != nil {
		t.Errorf("an old error comes again: %+v", c.Retry)
	}
}

func TestAHandlerThatNeverFinishesIsCutOff(t *testing.T) {
	l := newLab(t)
	l.run(Config{})
	round := l.open()
	l.asked("deliberatic.position", round).reply <- `{"kind":"deliberatic.position","body":{"answer":"A"}}`
	position := l.reported(Answered, "").ActionID
	for range maxActions {
		l.asked("deliberatic.done", round).reply <- fmt.Sprintf(`{"kind":"deliberatic.evidence","body":{"argument":%q,"evidence":[{"type":"external","value":1}]}}`, position)
		l.reported(Answered, "")
	}
	l.reported(Failed, CodeTooManyActions)
}

func TestRunEndsForAKeyThatMayNotAnswer(t *testing.T) {
	l := newLab(t)
	l.run(Config{})
	l.asked("agora.vote", l.propose(""))
	l.do(l.operator, "registry.revoke", `{"id":%q,"reason":"left"}`, l.id)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	stranger := must(cluster().Client(must(client.NewIdentity("stranger"))))
	for code, err := range map[string]error{
		machine.CodeNotAuthorized: Run(ctx, Config{Client: l.operator, Handler: Command("exit 1", nil)}),
		machine.CodeBadSignature:  Run(ctx, Config{Client: stranger, Handler: Command("exit 1", nil)}),
		machine.CodeMalformed:     Run(ctx, Config{Client: l.peer}),
		machine.CodeRevoked:       receive(t, l.ended),
	} {
		if describe(err).Code != code {
			t.Errorf("got %v, want %s", err, code)
		}
	}
}
