package rpc

import (
	"net/http"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
)

func TestTheRoomOfABodyIsGivenBackWhateverBecomesOfIt(t *testing.T) {
	h := newHouse(t, func(c *Config) { c.Memory = 4 * canon.MaxBytes })
	for name, c := range map[string]struct {
		body   string
		status int
	}{
		"a call":             {`{"jsonrpc":"2.0","id":1,"method":"node.status"}`, http.StatusOK},
		"no JSON":            {`{`, http.StatusOK},
		"more than is taken": {strings.Repeat(" ", canon.MaxBytes+1), http.StatusRequestEntityTooLarge},
	} {
		for n := range 10 {
			res, err := http.Post(h.url, "application/json", strings.NewReader(c.body))
			if err != nil {
				t.Fatal(err)
			}
			_ = res.Body.Close()
			if res.StatusCode != c.status {
				t.Fatalf("%s, number %d: HTTP %s", name, n+1, res.Status)
			}
		}
	}
}

func TestAPollThatEndsLeavesItsPlaceToTheNext(t *testing.T) {
	h := newHouse(t, func(c *Config) { c.MaxPolls, c.MaxPollsEach = 1, 1 })
	for n := range 3 {
		if r := h.call("agent.inbox", map[string]any{"wait_ms": 1}); r.Error != nil {
			t.Fatalf("poll %d: %+v", n+1, r.Error)
		}
	}
}
