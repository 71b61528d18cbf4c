package client

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/machine"
)

func TestAgoraGivesTheFirstReleasesIDsAndStatuses(t *testing.T) {
	t.Parallel()
	b := apitest.New()
	b.Actions, b.Reads = agora.New().Kinds(), agora.New().Queries()
	n := newNode(t, b)
	n.OnSubmit = func(a machine.Action) (any, error) {
		return json.RawMessage(map[string]string{
			"agora.propose":  `{"roundId":"ada/d1","round_id":"d1","status":"pending"}`,
			"agora.vote":     `{"roundId":"ada/d1","status":"pending"}`,
			"agora.veto":     `{"roundId":"ada/d1","status":"resolved","resolution":{"outcome":"vetoed"}}`,
			"agora.evaluate": `{"roundId":"ada/d1","status":"resolved","resolution":{"outcome":"timed-out"}}`,
		}[a.Kind]), nil
	}
	n.OnQuery = func(string, string, json.RawMessage, bool) (any, error) {
		return json.RawMessage(`{"status":"resolved","resolution":{"outcome":"approved"}}`), nil
	}
	p, ctx := ada(t, b, n.url).Agora(), t.Context()
	var got []string
	note := func(r agora.Result, _ Answer, err error) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, r.RoundID+" "+string(r.Status))
	}
	note(p.Propose(ctx, agora.ProposeBody{ID: "d1", Action: []byte("{}"), Quorum: agora.Count(1)}))
	note(p.Vote(ctx, agora.VoteBody{RoundID: "d1"}))
	note(p.Veto(ctx, agora.VetoBody{RoundID: "d1"}))
	note(p.Evaluate(ctx, "ada/d1"))
	if want := "d1 open, d1 open, d1 vetoed, ada/d1 timed_out"; strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
	if v, err := p.Get(ctx, "d1"); err != nil || v.Status != "approved" {
		t.Errorf("got the status %q, %v; want approved", v.Status, err)
	}
}

func TestTheClientNamesItsRelease(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Connection", "close")
		_ = json.NewEncoder(w).Encode(map[string]Status{"result": {Version: r.UserAgent()}})
	}))
	defer server.Close()
	c, err := New([]string{server.URL})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := c.Status(t.Context()); err != nil || !strings.HasPrefix(got.Version, "deliberd/") {
		t.Errorf("got the User-Agent %q, %v; want deliberd/VERSION", got.Version, err)
	}
}
