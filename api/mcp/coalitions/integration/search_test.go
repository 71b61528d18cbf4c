package integration

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/mcp/coalitions"
)

func searchEngine(w http.ResponseWriter, r *http.Request) {
	asked := r.URL.Query()
	searched.Store(asked.Get("q"), true)
	switch {
	case asked.Get("key") != "secret" || asked.Get("format") != "json":
		w.WriteHeader(http.StatusForbidden)
	case asked.Get("q") == "redirect":
		http.Redirect(w, r, "/search?key=secret&format=json&q=elsewhere", http.StatusFound)
	case asked.Get("q") == "hang up":
		panic(http.ErrAbortHandler)
	default:
		io.WriteString(w, `{"results":[{"title":"Bad","url":"javascript://x/alert(1)"},{"title":"Tents","url":"https://tents.example/","content":"For\nhire","engine":"secret"}]}`)
	}
}

func TestOnlyAMembersScreenedQueryReachesTheProvider(t *testing.T) {
	r := open(t, "ada")
	ada := r.member("ada")
	r.need("Tents")
	r.need("Surprise party", "ada")
	ada.does("web_search", obj{"query": "tents &key=poles"}).is("results", "[map[snippet:For hire title:Tents url:https://tents.example/]]")
	for query, policy := range map[string]string{
		"tents near 12 Baker Street": "no-street-address-in-search",
		"who is ada@example.org":     "no-contact-details-in-room",
		"a SURPRISE\nparty venue":    "no-private-value-in-search",
		"take 200 mg every day":      "no-regulated-advice",
	} {
		ada.fails("steward_blocked", "web_search", obj{"query": query}).is("error.data.policy_id", policy)
	}
	r.stranger().fails("unknown_participant", "web_search", obj{"query": "by a stranger"})
	ada.fails("search_failed", "web_search", obj{"query": "redirect"})
	ada.fails("search_failed", "web_search", obj{"query": "hang up"}).lacks("secret", "127.0.0.1")
	// Parallel tests share the provider, so only this test's queries are looked for.
	for query := range searched.Range {
		for _, word := range []string{"baker", "ada@", "surprise", "200 mg", "stranger", "elsewhere"} {
			if strings.Contains(strings.ToLower(query.(string)), word) {
				t.Errorf("the provider got %q", query)
			}
		}
	}
	ada.reads("log").has("key=poles").counts("mcp:web_search", 1)
}

func TestAVaultsValuesAreRefusedAndGuessingThemEnds(t *testing.T) {
	r := open(t, "ada")
	provider, err := coalitions.NewProvider("http://search.invalid")
	check(t, err)
	ada := r.connect(r.overStdio(t.TempDir(), coalitions.Config{Search: provider, Private: []string{"tue 19:00"}}, nil), stateless).joins("ada")
	for range 200 {
		res, err := ada.session.CallTool(t.Context(), ada.params("web_search", obj{"query": "open Tue 19:00"}))
		check(t, err)
		got := result{t: t, data: res.StructuredContent}
		if got.get("error.code") == "rate_limited" {
			return
		}
		got.is("error.code", "steward_blocked")
	}
	t.Error("200 searches were taken")
}
