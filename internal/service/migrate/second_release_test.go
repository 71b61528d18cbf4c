//go:build e2e

package migrate_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/p2p"
)

func TestTheProceduresWithTheSecondReleasesProgram(t *testing.T) {
	testmode.LongOnly(t)
	t.Parallel()
	follow(t, "e12b547", map[string]func(*lab){
		"killed under load at different entries": (*lab).migrateUnequal,
		"a voter that missed an epoch":           (*lab).migrateAcrossEpochs,
		"mixed builds":                           (*lab).mixBuilds,
	})
}

// at is a session with one node.
func (l *lab) at(m *member) *session.Session {
	g, err := node.LoadGenesis(m.Data())
	l.must(err)
	s := *l.Session
	return &session.Session{Ctx: s.Ctx, Keys: s.Keys, Now: s.Now, Fatalf: s.Fatalf, Cluster: g.Hash(), URLs: []string{m.URL}}
}

// load opens Agora rounds until the result is called, which returns those that were acknowledged.
func (l *lab) load(m *member, name string) (acknowledged func() int, end func() []string) {
	ctx, cancel := context.WithCancel(l.Ctx)
	var mu sync.Mutex
	var ids []string
	var writers sync.WaitGroup
	for w := range 4 {
		s := l.at(m)
		writers.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				id := fmt.Sprint(name, "-", w, "-", i)
				body := session.Object{"id": id, "action": session.Object{"n": i}, "voters": []string{"operator"}, "quorum": session.Object{"type": "count", "value": 1}}
				if _, err := s.Try(ctx, "operator", "agora.propose", body); err == nil {
					mu.Lock()
					ids = append(ids, id)
					mu.Unlock()
				}
			}
		})
	}
	return func() int {
			mu.Lock()
			defer mu.Unlock()
			return len(ids)
		}, func() []string {
			cancel()
			writers.Wait()
			return ids
		}
}

func (l *lab) kill(nodes ...*member) {
	for _, m := range nodes {
		l.must(m.Signal(os.Kill))
	}
	l.stop(nodes...)
}

// killUnderLoad kills nodes once 40 more writes have been acknowledged, and returns all that were.
func (l *lab) killUnderLoad(name string, nodes ...*member) []string {
	acknowledged, end := l.load(l.nodes[0], name)
	l.Await(func() error {
		if n := acknowledged(); n < 40 {
			return fmt.Errorf("%d writes are acknowledged", n)
		}
		return nil
	})
	l.kill(nodes...)
	return end()
}

// wantRounds checks that every node has every round.
func (l *lab) wantRounds(ids []string) {
	for _, m := range l.nodes {
		l.Await(func() error { return l.want(m, "true", "ready") })
		for _, id := range ids {
			l.at(m).Read("operator", "agora.get", session.Object{"roundId": "operator/" + id})
		}
	}
}

func (l *lab) migrateUnequal() {
	l.found("voter", "voter", "voter", "observer")
	ids := l.killUnderLoad("early", l.nodes[3], l.nodes[4])
	ids = append(ids, l.killUnderLoad("late", l.nodes[:3]...)...)
	l.must(l.runNew(l.nodes...)...)
	l.wantRounds(ids)
	l.stop(l.nodes[0]) // the voter that was behind is needed now
	l.nodes = l.nodes[1:]
	_, err := l.trust().Check(l.proveSomethingNew(0))
	l.must(err)
}

func (l *lab) migrateAcrossEpochs() {
	l.found("voter", "voter", "voter")
	ids := l.killUnderLoad("early", l.nodes[3])
	fifth := l.add()
	l.cli(fifth.SetupArgs("join", l.cli("invite", "--role", "voter", "--as", "operator"))...)
	l.runOld(fifth)
	l.Await(func() error { return l.want(fifth, "5", "attested", "epoch") })
	ids = append(ids, l.killUnderLoad("late", l.nodes[0], l.nodes[1], l.nodes[2], fifth)...)
	l.must(l.runNew(l.nodes...)...)
	l.wantRounds(ids)
	l.stop(l.nodes[0]) // four of five must sign
	l.nodes = l.nodes[1:]
	_, err := l.trust().Check(l.proveSomethingNew(0))
	l.must(err)
}

func (l *lab) mixBuilds() {
	l.found("voter", "voter", "voter")
	early := l.nodes[3]
	l.stop(early)
	l.must(l.runNew(early)...)
	l.Await(func() error {
		if status := l.status(early); !strings.Contains(session.Field(status, "unready"), p2p.CodeWrongBuild) {
			return fmt.Errorf("the status is %s, want the advice to upgrade all nodes", status)
		}
		return nil
	})
	ids := l.killUnderLoad("meanwhile", l.nodes[:3]...)
	l.must(l.runNew(l.nodes[:3]...)...)
	l.wantRounds(ids)
}
