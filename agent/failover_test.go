package agent

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/client"
)

// faultyResponse is what the host "faulty" always sends. Other hosts work.
type faultyResponse string

func (f faultyResponse) RoundTrip(r *http.Request) (*http.Response, error) {
	body := `{"result":{}}`
	if r.URL.Host == "faulty" {
		body = string(f)
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(body))}, nil
}

func TestOneFaultyNodeDoesNotStopAnAgent(t *testing.T) {
	for _, response := range []faultyResponse{
		`{"result":"ok"}`,
		`{"error":{"message":"failed","data":{"code":"internal"}}}`,
		`{"error":{"message":"used up","data":{"code":"over_quota","details":{"wait_ms":60000}}}}`,
	} {
		synctest.Test(t, func(t *testing.T) {
			c, err := client.New([]string{"https://faulty", "https://sound"}, client.WithHTTP(&http.Client{Transport: response}))
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), hintStep+time.Second)
			defer cancel()
			err = persist(ctx, c, slog.New(slog.DiscardHandler), func() error {
				_, err := c.Status(ctx)
				return err
			})
			if err != nil {
				t.Errorf("after %s: %v", response, err)
			}
		})
	}
}

func TestAnAgentKeepsTryingOnlyAfterFaultsThatPass(t *testing.T) {
	for code, want := range map[string]bool{
		"unproven": true, "bad_answer": true, "timeout": true, "over_quota": true,
		"revoked": false, "wrong_proof": false, "malformed": false,
	} {
		if got := passing(&client.Error{Code: code}, 0); got != want {
			t.Errorf("%s: got %v, want %v", code, got, want)
		}
	}
}
