package agora_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// listed follows a list to its end.
func listed(b *machinetest.Bench, p agora.ListParams) (names []string) {
	b.T.Helper()
	for {
		var page agora.Page
		if err := b.Query(agora.QueryList, "a", p, &page); err != nil {
			b.T.Fatal(err)
		}
		for _, r := range page.Rounds {
			names = append(names, r.RoundID)
		}
		if p.After = page.Next; p.After == "" {
			return names
		}
	}
}

func TestTheHistoryCoversTheRoundsOfVersion1WhileItIsIndexed(t *testing.T) {
	b := benchAt(t, 1)
	b.Sound = true
	var newest []string
	open := func(id string, more m) {
		b.Now++
		more["id"], more["quorum"] = id, agora.Count(1)
		start(b, more)
		newest = slices.Insert(newest, 0, "p/"+id)
	}
	open("vetoable", m{"voters": []string{"a"}, "vetoers": []string{"u"}})
	for i := range 260 { // more than one new round adds to the index
		open(fmt.Sprintf("r%03d", 999-i), m{"voters": []string{"a", "b"}, "vetoers": nil})
	}
	open("a-votable", m{"voters": []string{"u"}, "vetoers": nil})
	for i, work := range []*machine.Work{machine.NewWork(1), machine.NewWork(1500), nil, nil} {
		if got := listed(b, agora.ListParams{Newest: true, Limit: 200}); !slices.Equal(got, newest) {
			t.Fatalf("after %d new rounds: got %q", i, got)
		}
		all, _ := agora.RoundsOf(b.Tx, "u")
		latest, _ := agora.LatestRoundsOf(b.Tx, "u", 1)
		own, _ := agora.RoundsOf(b.Tx, "p")
		if got := fmt.Sprint(all, latest); got != "[p/a-votable p/vetoable] [p/a-votable]" || len(own) != len(newest) {
			t.Fatalf("after %d new rounds: got %s, and %d of the proposer", i, got, len(own))
		}
		if indexed := string(b.Tx["j/"]) == "\xff"; indexed != (i == 3) {
			t.Fatalf("after %d new rounds the index ends at %q", i, b.Tx["j/"])
		}
		b.Version, b.Work = feature.Latest, work
		open(fmt.Sprint("new", i), m{"voters": []string{"a"}, "vetoers": nil})
	}
}

func TestTheNewestRoundsAreFilteredByStatusOutcomeAndText(t *testing.T) {
	b := benchAt(t, feature.Latest)
	for _, id := range []string{"z", "y", "x", "w"} {
		b.Now++
		start(b, m{"id": id, "voters": []string{"a"}, "vetoers": nil, "quorum": agora.Count(1), "autoEvaluate": true, "action": m{"pay": "Team " + id + id}})
	}
	do(b, "a", "agora.vote", m{"roundId": "p/z", "choice": "yes"})
	do(b, "a", "agora.vote", m{"roundId": "p/x", "choice": "no"})
	for want, p := range map[string]agora.ListParams{
		"[p/w p/y]": {Status: agora.Pending}, "[p/x p/z]": {Status: agora.Resolved}, "[p/z]": {Outcome: agora.Approved},
		"[p/y]": {Text: "team YY"}, "[p/x]": {Text: "p/x"}, "[]": {Text: "yy", Status: agora.Resolved},
	} {
		if p.Newest, p.Limit = true, 1; fmt.Sprint(listed(b, p)) != want {
			t.Errorf("%+v: got %q, want %s", p, listed(b, p), want)
		}
	}
	answers(b, "a", "agora.list", `{"newest":true,"after":"p/none"}`, `"not_found"`)
}
