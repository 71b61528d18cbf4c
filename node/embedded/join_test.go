package embedded_test

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/raftpath"
)

// progress remembers how catching up went.
type progress struct {
	mu   sync.Mutex
	seen []raftpath.Progress
}

func (p *progress) note(now raftpath.Progress) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.seen = append(p.seen, now)
}

// level reports whether a catch-up has ended.
func (p *progress) level() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(p.seen, func(s raftpath.Progress) bool { return s.Done })
}

// byState waits for a catch-up and checks that the state came as a whole and
// not entry by entry.
func (l *lab) byState(p *progress, who string) {
	l.Helper()
	l.await(who+" to be level", p.level)
	p.mu.Lock()
	defer p.mu.Unlock()
	moved := slices.IndexFunc(p.seen, func(s raftpath.Progress) bool { return s.Index > p.seen[0].Index }) // the state comes in pieces
	if moved < 0 || p.seen[moved].Bytes == 0 || p.seen[moved].Of == 0 {
		l.Errorf("%s did not fetch the state: %+v", who, p.seen)
	}
}

// invite makes an invitation for one node.
func (l *lab) invite(role membership.Role) membership.Invitation {
	l.Helper()
	key, err := sign.NewKey(rand.Reader)
	l.must(err)
	answer, err := l.as(embedded.OperatorID, l.urls...).Do(l.ctx, string(membership.KindInvite), membership.Invite{Key: key.Public().X(), Role: role, ExpiresInMS: time.Hour.Milliseconds()})
	l.must(err)
	var view membership.InvitationView
	l.must(json.Unmarshal(answer.Result, &view))
	inv := membership.Invitation{Genesis: l.Operator().Cluster, Seed: base64.RawURLEncoding.EncodeToString(key.Seed()), Role: role, ExpiresMS: view.ExpiresMS}
	for _, n := range l.living() {
		inv.Addrs = append(inv.Addrs, n.Addrs()[0]+"/p2p/"+n.ID())
	}
	return inv
}

// votes reports whether a node is in the Raft group. A new voter leads it if its peer id is the first.
func votes(st api.Status) bool {
	return st.Role == string(raftpath.Follower) || st.Role == string(raftpath.Leader)
}

// join brings a new node into the cluster, in this process.
func (l *lab) join(role membership.Role, seen *progress) *node.Node {
	l.Helper()
	cfg := node.Config{Dir: filepath.Join(l.TempDir(), "data"), HTTP: freeAddr(l), Timing: l.cfg.Timing, BFTTick: l.cfg.BFTTick, Logger: l.cfg.Logger, OnProgress: seen.note}
	l.must(node.Join(l.ctx, cfg, l.invite(role)))
	l.joined = append(l.joined, cfg.Dir)
	n, err := node.Start(l.ctx, cfg)
	l.must(err)
	l.Cleanup(func() { l.check(n.Close()) })
	return n
}

func TestNodesCatchUpWithAHistoryThatNoLogHolds(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestNodesCatchUpWithAHistoryThatNoLogHolds) {
		return
	}
	const away = 3
	back := &progress{}
	l := newLab(t, short(), func(i int, c *node.Config) {
		if i == away {
			c.OnProgress = back.note
		}
	})
	l.must(l.Kill(away))
	missed := l.status(l.Node(0)).AppliedIndex
	ids := l.write(testmode.Size(40, 100), l.urls[:away]...).wait()
	for i := range away {
		l.cutLog(i, missed)
	}
	l.must(l.Revive(l.ctx, away))
	l.agree(l.living()...)
	l.byState(back, "the voter that was away")

	fifth := &progress{}
	voter := l.join(membership.RoleVoter, fifth)
	all := append(l.living(), voter)
	l.await("five voters", func() bool {
		for _, n := range all {
			if len(l.status(n).Voters) != 5 {
				return false
			}
		}
		st := l.status(voter)
		return st.Ready && votes(st)
	})
	l.byState(fifth, "the fifth voter")

	watching := &progress{}
	observer := l.join(membership.RoleObserver, watching)
	all = append(all, observer)
	l.await("the observer", func() bool { st := l.status(observer); return st.Ready && st.Role == string(membership.RoleObserver) })
	l.byState(watching, "the observer")

	// Without one founder every certificate of four needs the fifth voter.
	l.must(l.Kill(away))
	all = append(l.living(), voter, observer)
	verdict := l.contest(observer.URL(), voter.URL())
	if c := verdict.Certificate; c == nil || c.Signers != 4 || c.Voters != 5 || c.Epoch != 2 {
		t.Errorf("the certificate: %+v", c)
	}
	for _, n := range all {
		if v := l.verdict(n.URL(), verdict.Round); v.EvidenceRoot != verdict.EvidenceRoot || v.Winner != verdict.Winner {
			t.Errorf("%s says %+v", n.ID(), v)
		}
	}
	// Without two every entry needs it. No quorum signs the log then, and the
	// observer believes nobody else.
	l.agree(all...)
	l.must(l.Kill(away - 1))
	stands := l.status(observer).DecisionLog
	ids = append(ids, l.writeAs(l.ordered, 3, l.urls[0], l.urls[1], voter.URL()).wait()...)
	l.agree(append(l.living(), voter)...)
	if st := l.status(observer); len(st.Voters) != 5 || st.DecisionLog != stands {
		t.Errorf("the observer counts as a voter, or takes what is not signed: %+v", st)
	}
	// Only those who ask for ordered state see it.
	var list acp.Page
	limited, cancel := context.WithTimeout(l.ctx, 300*time.Millisecond)
	defer cancel()
	if err := l.as("kim", voter.URL()).Query(limited, "acp.list", map[string]any{}, &list); err == nil {
		t.Error("a linearizable read did not wait for the attestation of earlier writes")
	}
	// Without a quorum of signers, a linearizable read of ordered state may wait too.
	l.must(l.ordered("kim", voter.URL()).Query(l.ctx, "acp.list", map[string]any{}, &list, client.Stale()))
	for rec, err := range l.as("kim", voter.URL()).OrderedEvents(l.ctx, &client.Record{Index: stands.Size}, false) {
		if l.must(err); rec.Finality != api.Ordered {
			t.Errorf("%s is %s, and two of five voters are away", rec.Type, rec.Finality)
		}
		break
	}
	l.must(l.Revive(l.ctx, away))
	l.agree(append(l.living(), voter, observer)...)
	l.holds(voter.URL(), ids)
	l.holds(observer.URL(), ids)
}

// contest takes a round that is too close to call to its verdict, through
// some doors.
func (l *lab) contest(urls ...string) *deliberatic.Verdict {
	l.Helper()
	return l.verdict(urls[0], l.freeze(urls...))
}

// freeze takes a round that is too close to call to where the voters decide.
func (l *lab) freeze(urls ...string) (round string) {
	l.Helper()
	round = l.almostFreeze(urls...)
	_, err := l.as("eve", urls[4%len(urls)]).Do(l.ctx, "deliberatic.done", object{"round": round})
	l.must(err)
	return round
}

// almostFreeze is freeze without its last action, eve's second done.
func (l *lab) almostFreeze(urls ...string) (round string) {
	l.Helper()
	do := func(n int, who, kind string, body object) string {
		l.Helper()
		a, err := l.as(who, urls[n%len(urls)]).Do(l.ctx, kind, body)
		l.must(err)
		return a.ActionID
	}
	five := []string{"ada", "ben", "cyd", "dee", "eve"}
	round = do(0, "eve", "deliberatic.open", object{"title": "North or south?", "domain": "ops.storage", "participants": five,
		"windows": object{"collect_ms": 300_000, "confirm_ms": 300_000, "evidence_ms": 300_000}})
	do(1, "ada", "deliberatic.position", object{"round": round, "answer": "north", "evidence": evidence(0.85)})
	do(2, "ben", "deliberatic.position", object{"round": round, "answer": "south", "evidence": evidence(0.8)})
	for _, done := range [][]string{five, five[:4]} { // nothing more to say, and no more evidence
		for i, who := range done {
			do(i, who, "deliberatic.done", object{"round": round})
		}
	}
	return round
}

// verdict waits until a node holds a round's verdict.
func (l *lab) verdict(url, round string) *deliberatic.Verdict {
	l.Helper()
	c := l.as("kim", url)
	var view deliberatic.View
	l.await("a verdict", func() bool {
		l.must(c.Query(l.ctx, "deliberatic.get", object{"round": round}, &view, client.Stale()))
		return view.Verdict != nil
	})
	return view.Verdict
}

// The fetch that brought the state may fail, and another finish with entries alone.
func TestAttestationFollowsAFetchedStateThoughTheFetchNeverEnds(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestAttestationFollowsAFetchedStateThoughTheFetchNeverEnds) {
		return
	}
	const away = 3
	var back atomic.Bool
	l := newLab(t, short(), func(i int, c *node.Config) {
		var before uint64
		c.OnProgress = func(p raftpath.Progress) {
			if before = cmp.Or(before, p.Index); i == away && back.Load() && p.Bytes > 0 && p.Index > before {
				<-t.Context().Done()
			}
		}
	})
	l.must(l.Kill(away))
	had := l.agree(l.living()...).Size
	fifth := l.join(membership.RoleVoter, &progress{})
	l.await("the fifth voter's epoch", func() bool { st := l.status(fifth); return st.Epoch == 2 && st.Ready })
	missed := l.status(fifth).AppliedIndex
	l.write(40, l.urls[:away]...).wait()
	for i := range away {
		l.cutLog(i, missed)
	}
	back.Store(true)
	l.must(l.Revive(l.ctx, away))
	l.await("the attested end of the epoch that it missed", func() bool {
		st := l.status(l.Node(away))
		return st.Attested != nil && st.Attested.Size > had
	})
}
