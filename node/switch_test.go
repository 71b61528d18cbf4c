package node

import (
	"crypto/rand"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/node/internal/nodetest"
)

// foundedAt makes the directories of a cluster whose genesis names a state-machine version.
func foundedAt(t *testing.T, version uint64, voters int) (nodes []*solo) {
	s := founded(t)
	g := s.Genesis
	g.Nonce, g.Voters, g.Signatures = membership.Nonce(version, []byte(rand.Text())), nil, nil
	for range voters {
		next, voter := s.beside()
		nodes, g.Voters = append(nodes, next), append(g.Voters, voter)
	}
	s.Must(g.SignBy(s.Operator.Key()))
	for _, next := range nodes {
		s.Must(Found(next.cfg.Dir, g))
		next.Genesis, next.Operator = g, client.IdentityOf(g.Hash(), "op", s.Operator.Key())
	}
	return nodes
}

// launchUnready starts a node without waiting for it.
func (s *solo) launchUnready() {
	n, err := Start(s.Ctx, s.cfg)
	s.Must(err)
	s.Node = n
}

// eventTypes lists the types of the events in the final log.
func (s *solo) eventTypes() (types []string) {
	s.Must(s.Node.core.ReadLog(0, func(_ machine.Tx, r fsm.Record, _ api.Record) (bool, error) {
		if r.Type != fsm.EntryRecord {
			types = append(types, r.Type)
		}
		return true, nil
	}))
	return types
}

// switchRequests lists the voters that have asked for the switch.
func (s *solo) switchRequests() []string {
	asked, err := core.ReadIn(s.Node.parts.FSM, s.Node.core.ViewFinal, membership.Name, membership.SwitchRequests)
	s.Must(err)
	return asked
}

// awaitSwitching waits until the node is not ready, and says these words about the switch.
func (s *solo) awaitSwitching(words string) {
	s.Await(func() bool {
		st, err := s.Node.Status(s.Ctx)
		s.Must(err)
		return !st.Ready && slices.ContainsFunc(st.Problems, func(p api.Problem) bool {
			return p.Code == "switching" && strings.Contains(p.Message, words)
		})
	})
}

func TestANodeWithoutALeaderSaysThatItWaitsForTheSwitch(t *testing.T) {
	t.Parallel()
	alone := foundedAt(t, 4, 4)[0]
	alone.launchUnready()
	alone.awaitSwitching("3 voters must have announced this release, and 0 have")
}

func TestTheSwitchWaitsForAVoterWithAnOlderProgramButNotForEver(t *testing.T) {
	t.Parallel()
	for _, end := range []string{"the voter stops", "the time is up"} {
		t.Run(end, func(t *testing.T) {
			t.Parallel()
			nodes, ahead := foundedAt(t, 4, 3), new(atomic.Int64)
			older, current := nodes[0], nodes[1]
			older.cfg.Speaks = fsm.Version - 1
			for _, s := range nodes {
				s.cfg.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
				s.launchUnready()
			}
			current.awaitSwitching("still run an older release: " + health.Short(older.Node.ID()))
			time.Sleep(1500 * time.Millisecond) // each voter considers its request once a second
			if asked := current.switchRequests(); current.Node.monitor.Ready() || slices.Contains(asked, current.Node.ID()) {
				t.Fatalf("the voters have not waited, and %v have asked", asked)
			}

			if end == "the voter stops" {
				older.stop()
			}
			began := time.Now()
			current.Await(func() bool {
				if end == "the time is up" { // the clocks step again for a voter that had not begun to wait
					ahead.Store(int64(16 * time.Minute * (1 + time.Since(began)/(5*time.Second))))
				}
				return current.Node.core.CheckServing() == nil
			})
		})
	}
}

func TestANodeServesNothingAndRunsNoFeatureBeforeTheSwitch(t *testing.T) {
	t.Parallel()
	nodes := foundedAt(t, 4, 2)
	current, older := nodes[0], nodes[1]
	older.cfg.Speaks = fsm.Version - 1
	current.launchUnready()
	older.launchUnready()

	// The older program does not count for the current one, which therefore does not ask for the switch.
	current.Await(func() bool { return slices.Equal(current.switchRequests(), []string{older.Node.ID()}) })
	current.awaitSwitching("2 voters must have announced this release, and 1 have")

	n, ctx := current.Node, current.Ctx
	action, err := current.Operator.Key().Sign(n.Cluster(), nodetest.NewULID(current.cfg.withDefaults().Clock()), "agora.propose", "op", nodetest.OneVote)
	current.Must(err)
	text, err := action.Encode()
	current.Must(err)
	refusals := map[string]error{"a Coalition's read": n.coalitions.host.read(func(host.Reader) error { return nil })}
	_, refusals["a write"] = n.Submit(ctx, text)
	_, refusals["an ordered write"] = n.Submit(api.WithFinality(ctx, api.Ordered), text)
	_, refusals["a stale read"] = n.Query(ctx, string(membership.QueryMembers), "op", nil, true)
	_, refusals["the inbox"] = n.Asks(ctx, "op", true)
	_, refusals["a stream"] = n.Subscribe(ctx, "op", 0, api.Attested)
	_, refusals["a proof"] = n.Prove(ctx, "op", api.Wanted{Leaf: new(uint64)})
	_, refusals["a feature's action"] = n.core.Act(ctx, "agora.propose", nodetest.OneVote)
	for what, err := range refusals {
		if !errors.Is(err, &machine.Refusal{Code: api.CodeNotReady}) {
			t.Errorf("%s gets %v, want not_ready", what, err)
		}
	}
	ready, err := http.Get(n.URL() + "/readyz")
	current.Must(err)
	if ready.Body.Close(); ready.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("/readyz responds with %d", ready.StatusCode)
	}

	if _, verified := current.backup(); verified.Stale {
		t.Error("a backup before the switch counts as stale")
	}

	older.stop()
	older.cfg.Speaks = 0
	older.start()
	current.Await(func() bool { return n.monitor.Ready() })
	_, err = n.Submit(ctx, text)
	current.Must(err)
	types := current.eventTypes()
	for _, typ := range types[:slices.Index(types, "membership.upgraded")] {
		if typ != "membership.announced" {
			t.Errorf("%s is logged before the switch", typ)
		}
	}
}

func TestANodeDoesNotStartForAVersionThatItCannotServe(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.cfg.Speaks = 4
	_, err := Start(s.Ctx, s.cfg)
	wantCode(t, "a start", err, machine.CodeOutOfRange)
}
