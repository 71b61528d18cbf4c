package conform_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/acp/conform"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// direct hands requests to a handler without a socket, so that time can be simulated.
type direct http.HandlerFunc

func (d direct) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	d(w, r)
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	return w.Result(), nil
}

func targetOf(d direct) conform.Target {
	return conform.Target{URL: "http://acp.test/", Participants: participants, Client: &http.Client{Transport: d}}
}

func simulate(t *testing.T, b behavior, change func(*conform.Target)) (report conform.Report, s *server, err error) {
	synctest.Test(t, func(t *testing.T) {
		s = serve(t, b)
		target := targetOf(s.ServeHTTP)
		if change != nil {
			change(&target)
		}
		report, err = conform.Run(t.Context(), target)
	})
	return report, s, err
}

func TestASecondImplementationPassesAll18Lines(t *testing.T) {
	requests := 0
	for name, b := range map[string]behavior{
		"plain":                    {},
		"slow":                     {latency: 2 * time.Second},
		"with a sweep every 30 s":  {sweepEvery: 30 * time.Second},
		"with a clock ahead":       {clockAhead: 10 * time.Minute},
		"with a clock behind":      {clockAhead: -10 * time.Minute},
		"that clamps a confidence": takes("/responses", "confidence", 1.5, 1),
		"that is busy at times": {after: func(_ *server, x *exchange) {
			if requests++; requests%150 == 0 {
				x.code = "unavailable"
			}
		}},
	} {
		report, s, err := simulate(t, b, nil)
		if err != nil || report.Level != "full" || report.Passed != 18 {
			t.Errorf("%s: %+v, %v", name, report, err)
		}
		if left := s.list("escalated"); name == "plain" && len(left) > 0 {
			t.Errorf("%d proposals are left for the human", len(left))
		}
	}
}

func TestBasicNeedsNoOutsiderAndNoSweep(t *testing.T) {
	lazy := behavior{sweepEvery: time.Hour, before: func(s *server, _ *exchange) { s.sweep() }}
	report, _, err := simulate(t, lazy, func(target *conform.Target) {
		target.BasicOnly, target.Participants.Outsider, target.Participants.OtherDomain = true, "", ""
	})
	if err != nil || report.Level != "basic" || len(report.Findings) != 10 {
		t.Errorf("%+v, %v", report, err)
	}
}

func TestAWrongSetupIsNoVerdict(t *testing.T) {
	for i, c := range []struct {
		code string
		behavior
		change func(*conform.Target)
	}{
		{code: "bad_participants", change: func(t *conform.Target) { t.Participants.Human = "nobody" }},
		{code: "bad_participants", change: func(t *conform.Target) { t.Participants.Second = t.Participants.First }},
		{code: "bad_participants", change: func(t *conform.Target) { t.Participants.OtherDomain = "a" }},
		{code: "bad_participants", behavior: behavior{after: func(_ *server, x *exchange) {
			if x.route == "POST /proposals/ID/responses" {
				x.code = "authority_exceeds_grant"
			}
		}}},
		{code: "bad_answer", change: func(t *conform.Target) { t.URL += "elsewhere" }},
		{code: "bad_answer", change: func(t *conform.Target) {
			*t = targetOf(http.RedirectHandler("/other", http.StatusTemporaryRedirect).ServeHTTP)
		}},
		{code: "no_answer", behavior: behavior{latency: 2 * time.Minute}},
		{code: "unavailable", behavior: answers("self_response", "unavailable")},
	} {
		_, _, err := simulate(t, c.behavior, c.change)
		if s, ok := errors.AsType[*conform.Stopped](err); !ok || s.Code != c.code || s.Fix == "" {
			t.Errorf("case %d: %#v, want %s", i, err, c.code)
		}
	}
}

func TestAnInterruptedRunIsNoVerdict(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s := serve(t, reads("/responses", func(*exchange) { cancel() }))
	if _, err := conform.Run(ctx, targetOf(s.ServeHTTP)); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func TestAServerThatAnswersNonsenseGetsAVerdict(t *testing.T) {
	for _, body := range []string{
		`{"status":"pending","created_at":"9999-01-01T00:00:00Z","responses":[1,null],"records":[{}]}`,
		`{"status":"expired","created_at":"0001-01-01T00:00:01Z","resolution":{"votes_for":"1"},"decisions":[[]]}`,
		`<html>`,
	} {
		synctest.Test(t, func(t *testing.T) {
			target := targetOf(func(w http.ResponseWriter, r *http.Request) {
				text := body
				if r.URL.Path == "/participant" {
					text = `{"participant_id":"` + r.Header.Get("Authorization") + `"}`
				} else if r.Method == http.MethodPost {
					w.WriteHeader(http.StatusCreated)
				}
				_, _ = w.Write([]byte(text))
			})
			target.Wait = 10 * time.Millisecond
			if report, err := conform.Run(t.Context(), target); err != nil || report.Level != "none" {
				t.Errorf("%+v, %v", report, err)
			}
		})
	}
}
