package conform_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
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

func checkLine(t *testing.T, line string, b behavior) (s *server, err error) {
	synctest.Test(t, func(t *testing.T) {
		s = serve(t, b)
		target := targetOf(s.ServeHTTP)
		target.URL, target.Wait = "http://acp.test", time.Second
		err = conform.CheckLine(t.Context(), target, line)
	})
	return s, err
}

func TestEachLineProvokesItsRefusalsAndLeavesNothingPendingInTheDomain(t *testing.T) {
	for line, want := range map[string]string{
		"B-01": "invalid:11",
		"B-02": "not_pending:3",
		"B-03": "self_response:2 wrong_participant:1",
		"B-04": "duplicate_response:5",
		"B-05": "invalid:3",
		"B-06": "invalid:3",
		"B-07": "",
		"B-09": "invalid:10",
		"B-10": "duplicate_proposal:7",
		"F-03": "illegal_transition:3 invalid:2 not_authorized:1",
		"F-05": "",
		"F-06": "no_grant:4 unauthenticated:4 wrong_participant:2",
		"F-08": "invalid:20",
	} {
		refusals := map[string]int{}
		s, err := checkLine(t, line, behavior{after: func(_ *server, x *exchange) {
			header, post := x.request.Header, x.request.Method == http.MethodPost
			if (header.Get("Content-Type") == "application/json") != post || header.Get("Authorization") == "Bearer " {
				t.Errorf("%s with %v", x.route, header)
			}
			switch {
			case !post || x.code == "":
			case statuses[x.code] == 0:
				refusals["invalid"]++
			default:
				refusals[x.code]++
			}
		}})
		if left := fmt.Sprint(s.list("pending")); err != nil || fmt.Sprint(refusals) != "map["+want+"]" || strings.Contains(left, "domain:a") {
			t.Errorf("%s: %v, refusals %v, pending %s", line, err, refusals, left)
		}
	}
}

func TestALinePassesWhateverTheBindingLeavesOpen(t *testing.T) {
	for line, b := range map[string]behavior{
		"B-09": writes("weight", func(o object) { o["timestamp"] = "2000-01-01T00:00:00+00:00" }),
		"F-07": answers("not_found", "malformed"),
		"B-01": {after: func(_ *server, x *exchange) { // older proposals fill the first page
			if strings.HasPrefix(x.request.URL.Query().Get("after"), "0000") {
				clear(x.out)
			}
		}},
	} {
		if _, err := checkLine(t, line, b); err != nil {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestAStoppedRunLeavesNothingForTheHuman(t *testing.T) {
	_, s, err := simulate(t, answers("self_response", "unavailable"), nil)
	if left := s.list("escalated"); err == nil || len(left) > 0 {
		t.Error(left, err)
	}
}

func TestBasicNeedsNoOutsiderAndNoSweep(t *testing.T) {
	lazy := behavior{sweepEvery: time.Hour, before: func(s *server, _ *exchange) { s.sweep() }}
	lazy.after = func(_ *server, x *exchange) {
		if x.code == "unauthenticated" {
			t.Errorf("%s without a token", x.route)
		}
	}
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
		{code: "bad_participants", change: func(t *conform.Target) { t.Participants.Domain = "" }},
		{code: "bad_participants", change: func(t *conform.Target) { t.Participants.OtherDomain = "" }},
		{code: "bad_participants", change: func(t *conform.Target) { t.Participants.Author = "" }, behavior: answers("unauthenticated", "")},
		{code: "bad_answer", behavior: answers("", "not_found")},
		{code: "bad_answer", behavior: writes("participant_id", func(o object) { clear(o) })},
		{code: "unavailable", behavior: answers("self_response", "busy")},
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
