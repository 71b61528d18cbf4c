package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

// nodeGoingThrough responds with one status after the other, and then repeats the last. For nil it responds as a
// proxy does whose node is down.
func nodeGoingThrough(t *testing.T, statuses ...*client.Status) string {
	var asked atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var request struct{ ID json.RawMessage }
		status := statuses[min(int(asked.Add(1)), len(statuses))-1]
		if json.NewDecoder(r.Body).Decode(&request) != nil || status == nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(map[string]any{"jsonrpc": "2.0", "id": request.ID, "result": status})
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestStatusWaitsUntilEveryNodeIsReadyAndHasJoined(t *testing.T) {
	ready := &client.Status{Ready: true, Role: "follower"}
	slow := nodeGoingThrough(t, nil, &client.Status{Role: "joining"}, &client.Status{Ready: true, Role: "joining"}, ready)
	nodes := nodeGoingThrough(t, ready) + "," + slow
	if got := newShell(t).ok("status", "--wait", "2m", "--node", nodes, "--field", "1.status.role"); got != "follower\n" {
		t.Errorf("the second node is %s", got)
	}
}

func TestStatusSaysWhyItHasWaitedInVain(t *testing.T) {
	s := newShell(t)
	s.fails(cli.ExitUsage, "usage", "status", "--wait=-1s")
	stuck := nodeGoingThrough(t, &client.Status{Unready: "it has no leader"})
	for _, wait := range []string{"200ms", "2s", "20s"} { // on a busy machine, the first response may come too late
		code, out, errs := s.run("status", "--wait", wait, "--node", stuck)
		if code != cli.ExitRefused || out != "" {
			t.Fatalf("exit %d\n%s%s", code, out, errs)
		}
		if strings.Contains(errs, "it has no leader (not_ready)") {
			return
		}
	}
	t.Error("the error never gives the node's reason")
}
