package raftpath

import (
	"fmt"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestOffersAreTheLeadersOfTheTerm(t *testing.T) {
	c := newCluster(t, 3, quick)
	c.leader().submit("one")
	c.same(c.nodes...)
	c.underOneLeader(func(l *node, term uint64) error {
		f := c.without(l)
		for name, x := range map[string]struct {
			from *node
			term uint64
			ok   bool
		}{
			"the leader's":               {l, term, true},
			"an old one of the leader's": {l, term - 1, false},
			"a follower's":               {f[1], term, false},
		} {
			if _, err := wire.ParseReply(f[0].path.takeOffer(f[0].path.running(), x.from.id,
				wire.Offer{Term: x.term, Anchor: wire.Anchor{Index: 1, Term: 1, Seq: 0}})); (err == nil) != x.ok {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
		return nil
	})
}

// A leader whose newest snapshot is older than this log's beginning sends from
// before it.
func TestWhatALeaderSendsFromBeforeTheLogsBeginningIsCutToIt(t *testing.T) {
	c := newCluster(t, 1, short())
	c.history(20)
	r := c.leader().path.running()
	first, term := r.disk.Anchors.Get().Index, r.disk.Anchors.Get().Term
	message := func(prev uint64, terms ...uint64) *guard.Append {
		m := &guard.Append{Term: term + 5, Prev: prev, PrevTerm: term, Commit: first + 10}
		for i, at := range terms {
			m.Entries = append(m.Entries, &raft.Log{Index: prev + 1 + uint64(i), Term: at})
		}
		return m
	}
	for name, c := range map[string]struct {
		m            *guard.Append
		prev, commit uint64
		entries      int
	}{
		"up to behind the beginning":      {message(first-2, term, term, term), first, first + 10, 1},
		"up to the beginning":             {message(first-2, term, term), first, first + 10, 0},
		"less than that":                  {message(first-3, term), first, first, 0},
		"another entry at the beginning":  {message(first-2, term, term+1, term+1), first - 2, first + 10, 3},
		"from the beginning on":           {message(first, term, term), first, first + 10, 2},
		"a heartbeat, which names no log": {&guard.Append{Term: term}, 0, 0, 0},
	} {
		got := r.fit(c.m)
		if got.Prev != c.prev || got.Commit != c.commit || len(got.Entries) != c.entries {
			t.Errorf("%s: %d entries behind %d, committed up to %d", name, len(got.Entries), got.Prev, got.Commit)
			continue
		}
		if c.entries > 0 && got.Entries[0].Index != got.Prev+1 {
			t.Errorf("%s: entry %d comes behind %d", name, got.Entries[0].Index, got.Prev)
		}
	}
}
