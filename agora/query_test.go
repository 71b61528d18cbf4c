package agora_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/machine"
)

func TestTheDissentLogIsReadByRoundAndByAgent(t *testing.T) {
	b := newBench(t)
	one := start(b, m{"id": "one", "vetoers": []string{"s", "c"}})
	vote(b, "a", one, agora.Yes)
	do(b, "b", "agora.vote", agora.VoteBody{RoundID: one, Choice: agora.Abstain, Reason: "not my field"})
	do(b, "c", "agora.vote", agora.VoteBody{RoundID: one, Choice: agora.No, Reason: "too risky"})
	veto(b, "s", one, "no backup")
	veto(b, "c", one, "far too risky")
	evaluate(b, "p", one)
	b.Advance(5)
	two := start(b, m{"id": "two", "timeoutMs": 5})
	vote(b, "c", two, agora.No)
	b.Advance(5)
	read := func(p agora.DissentsParams) (out []string) {
		for {
			var page agora.DissentPage
			if err := b.Query("agora.dissents", "outsider", p, &page); err != nil {
				t.Fatal(err)
			}
			for _, d := range page.Dissents {
				out = append(out, fmt.Sprintf("%s %s %d %s %s %q", d.RoundID, d.Outcome, d.ResolvedAt, d.AgentID, d.Kind, d.Reason))
			}
			if p.After = page.Next; page.Next == "" {
				return out
			}
		}
	}
	for _, limit := range []int{0, 1, 2} {
		got := read(agora.DissentsParams{RoundID: one, Limit: limit})
		want := []string{
			`p/one vetoed 1000000 c veto "far too risky"`, `p/one vetoed 1000000 s veto "no backup"`,
			`p/one vetoed 1000000 b abstain "not my field"`, `p/one vetoed 1000000 c no "too risky"`,
		}
		if !slices.Equal(got, want) {
			t.Errorf("by round: %v", got)
		}
		got = read(agora.DissentsParams{AgentID: "c", Limit: limit})
		want = []string{`p/one vetoed 1000000 c no "too risky"`, `p/one vetoed 1000000 c veto "far too risky"`, `p/two timed-out 1000010 c no ""`}
		if !slices.Equal(got, want) {
			t.Errorf("by agent: %v", got)
		}
	}
	if got := read(agora.DissentsParams{AgentID: "a"}); got != nil {
		t.Errorf("who went along: %v", got)
	}
	if v := see(b, one); len(v.Vetoes) != 2 || v.Veto.AgentID != "c" {
		t.Errorf("the last veto of all and the last of each: %+v, %+v", v.Veto, v.Vetoes)
	}
}

func TestAnEmptyDissentLogIsExplained(t *testing.T) {
	b := newBench(t)
	id := start(b, m{"id": "w"})
	for _, p := range []m{{"roundId": "unknown"}, {"agentId": "unregistered"}} {
		err := b.Query("agora.dissents", "a", p, new(agora.DissentPage))
		if r, ok := machine.IsRefusal(err); !ok || r.Code != machine.CodeNotFound {
			t.Errorf("%v: %v", p, err)
		}
	}
	expect := func(pending bool) {
		var page agora.DissentPage
		if err := b.Query("agora.dissents", "a", m{"roundId": id}, &page); err != nil || page.Pending != pending {
			t.Errorf("%+v, %v", page, err)
		}
	}
	expect(true)
	vote(b, "a", id, agora.Yes)
	vote(b, "b", id, agora.Yes)
	evaluate(b, "p", id)
	expect(false)
}

func TestListsPageByNameAndFilter(t *testing.T) {
	b := newBench(t)
	for _, id := range []string{"r1", "r10", "r2", "r3"} {
		start(b, m{"id": id})
	}
	vote(b, "a", "p/r2", agora.No)
	vote(b, "b", "p/r2", agora.No)
	evaluate(b, "a", "p/r2")
	veto(b, "s", "p/r3", "no")
	evaluate(b, "a", "p/r3")
	for _, c := range []struct {
		params agora.ListParams
		want   []string
	}{
		{agora.ListParams{}, []string{"p/r1 pending", "p/r10 pending", "p/r2 resolved", "p/r3 resolved"}},
		{agora.ListParams{Status: agora.Pending}, []string{"p/r1 pending", "p/r10 pending"}},
		{agora.ListParams{Status: agora.Resolved}, []string{"p/r2 resolved", "p/r3 resolved"}},
		{agora.ListParams{Outcome: agora.Rejected}, []string{"p/r2 resolved"}},
		{agora.ListParams{Outcome: agora.TimedOut}, nil},
	} {
		for _, c.params.Limit = range []int{0, 1, 3} {
			var got []string
			for next := "more"; next != ""; c.params.After = next {
				var page agora.Page
				if err := b.Query("agora.list", "a", c.params, &page); err != nil {
					t.Fatal(err)
				}
				for _, row := range page.Rounds {
					got = append(got, row.RoundID+" "+string(row.Status))
				}
				next = page.Next
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%+v: %v", c.params, got)
			}
		}
	}
}
