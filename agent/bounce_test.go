package agent

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/client"
)

func (l *lab) startBounce() string {
	return l.do(l.peer, "bounce.start", `{"document":"Pay in 30 days.","agents":[%q,%q],"passes":2}`, l.id, l.peerID)
}

func TestAHandlerIsAskedForABouncePassAndAgainAfterARejection(t *testing.T) {
	l := newLab(t)
	l.run(Config{})
	run := l.startBounce()
	for _, turn := range [][2]string{{"Pay in 30 days.", ""}, {"was rejected", "Pay now."}} {
		c := l.asked("bounce.pass", run)
		if !bytes.Contains(c.Details, []byte(turn[0])) {
			t.Errorf("%s", c.Details)
		}
		c.reply <- `{"kind":"bounce.pass","body":{"output":"` + turn[1] + `"}}`
		l.reported(Answered, "")
	}
}

func TestARunThatIsAbortedDuringATurnEndsWithItsProof(t *testing.T) {
	l := newLab(t)
	client.Proven()(l.me)
	for _, slow := range []bool{false, true} {
		run := l.startBounce()
		h, err := Bounce{Client: l.me, Run: run, Log: slog.New(slog.DiscardHandler), Answer: func(ctx context.Context, _ *bounce.Run) (string, error) {
			if l.do(l.peer, "bounce.abort", `{"run":%q,"reason":"no deal"}`, run); slow {
				<-ctx.Done()
			}
			return "Pay now.", ctx.Err()
		}}.Follow(t.Context())
		if err != nil || h.Proof == nil || !strings.HasSuffix(h.End.Reason, "no deal") {
			t.Errorf("%v: %+v", err, h.End)
		}
	}
}

func TestANodeThatShowsAnotherDocumentGetsNoPassAndNoHistoryAccepted(t *testing.T) {
	l := newLab(t)
	run := l.startBounce()
	forging := roundTripper(func(r *http.Request) (*http.Response, error) {
		res, err := http.DefaultTransport.RoundTrip(r)
		if err == nil && r.Method == http.MethodPost {
			defer res.Body.Close()
			res.Body = io.NopCloser(bytes.NewReader(bytes.ReplaceAll(must(io.ReadAll(res.Body)), []byte("30 days"), []byte("90 days"))))
		}
		return res, err
	})
	b := Bounce{Run: run, Log: slog.New(slog.DiscardHandler), Answer: func(_ context.Context, r *bounce.Run) (string, error) { return r.Document(), nil }}
	b.Client = must(client.New(cluster().URLs(), client.As(l.me.Me()), client.Proven(), client.WithHTTP(&http.Client{Transport: forging})))
	if _, err := b.Follow(t.Context()); client.CodeOf(err) != bounce.CodeStaleTurn {
		t.Fatal(err)
	}
	l.do(l.peer, "bounce.abort", `{"run":%q,"reason":"no deal"}`, run)
	if _, err := b.Follow(t.Context()); err == nil || describe(err).Code != bounce.CodeWrongHistory {
		t.Fatal(err)
	}
}

func TestAfterAFalseReportOfTheEndAnAnswerIsNotCutShortAgain(t *testing.T) {
	f := &follower{heardEnd: true, replay: &bounce.Replay{}}
	f.Answer = func(ctx context.Context, _ *bounce.Run) (string, error) { return "Pay now.", ctx.Err() }
	if output, ended, err := f.ask(t.Context(), 0); output != "Pay now." || ended || err != nil {
		t.Errorf("%q, ended %v: %v", output, ended, err)
	}
}
