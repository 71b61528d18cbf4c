//go:build e2e

package releases_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/testkit/releases"
)

// Version 3 has logged no summaries of decisions, no owners and no actors of administrative events. Its releases had
// no timeline either, so their fixtures hold no answers that compareQueries could check.
func TestASwitchedClusterShowsTheActivityOfVersion3(t *testing.T) {
	t.Parallel()
	f := unpack(t, releases.Fourth, releases.One)
	if version := f.genesis.FSMVersion(); version != 3 {
		t.Fatalf("the fixture has state-machine version %d, want 3", version)
	}
	c := f.start()
	c.awaitService()

	const proposal = "01MB2KPEP470G7Q0BCVYEJWMQN" // of a tool call that kim has approved
	c.wantActivity("kim", activity.Filter{Kind: activity.KindDecision, Search: proposal},
		`decision by "gate" for "" approved [kim]: Tool call `+proposal+" in ops.notes")
	c.wantActivity("kim", activity.Filter{Search: "WEDNESDAY"},
		`standing by "gate" for "" standing [ada cyd]: notes: write_note name="wednesday.daily" text="water the plants"`)
	c.wantActivity("operator", activity.Filter{Search: "the human"}, `admin by "" for ""  []: Registered the human kim`)
}

// wantActivity compares the items that somebody reads, newest first, as "KIND by ACTOR for OWNER RESULT BY: TITLE".
func (c *cluster) wantActivity(who string, filter activity.Filter, want ...string) {
	c.t.Helper()
	var got []string
	for params, more := (activity.Params{Filter: filter}), true; more; {
		page, err := client.Query(c.Ctx, c.Client(who), activity.QueryActivity, params)
		c.must(err)
		for _, it := range page.Items {
			got = append(got, fmt.Sprintf("%s by %q for %q %s %v: %s", it.Kind, it.Actor, it.Owner, it.Result, it.By, it.Title))
		}
		params.Cursor, more = page.Next, page.Next != ""
	}
	if !slices.Equal(got, want) {
		c.t.Errorf("with %+v, %s reads %q, want %q", filter, who, got, want)
	}
}
