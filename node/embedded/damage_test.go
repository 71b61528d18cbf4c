package embedded_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/sys/packed/packedtest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/store"
)

// pay decides a payment of 1000 EUR, and returns what every node then says of it.
func (l *lab) pay() string {
	l.Helper()
	ada := l.as("ada", l.doors()...)
	_, err := ada.Do(l.ctx, "agora.propose", object{"id": "pay", "action": object{"pay": "1000 EUR"}, "voters": []string{"ada"}, "quorum": agora.Count(1), "autoEvaluate": true})
	l.must(err)
	_, err = ada.Do(l.ctx, "agora.vote", object{"roundId": "ada/pay", "choice": "yes"})
	l.must(err)
	l.agree(l.living()...)
	l.attested(l.living()...)
	want, err := l.payment(l.living()[0])
	if l.must(err); !strings.Contains(want, "1000 EUR") {
		l.Fatalf("the round is %s", want)
	}
	return want
}

func (l *lab) payment(n *node.Node) (string, error) {
	text, err := n.Query(l.ctx, "agora.get", "ada", json.RawMessage(`{"roundId":"ada/pay"}`), true)
	return string(text), err
}

// overwrite changes one byte of a file in place.
func (l *lab) overwrite(path string, at int, to byte) {
	l.Helper()
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	l.must(err)
	_, err = f.WriteAt([]byte{to}, int64(at))
	l.must(errors.Join(err, f.Close()))
}

// inflate turns every 1000 EUR into 9000 EUR in the files that match a pattern. In a
// state it changes a byte of each compressed block that has the amount.
func (l *lab) inflate(dir, pattern string) {
	l.Helper()
	paths, changed := l.files(dir, pattern), 0
	for _, path := range paths {
		text, err := os.ReadFile(path)
		l.must(err)
		if filepath.Base(path) == "state.db" {
			for _, at := range packedtest.Offsets(l, text, "1000 EUR") {
				l.overwrite(path, at, ^text[at])
				changed++
			}
			continue
		}
		for at := bytes.Index(text, []byte("1000 EUR")); at >= 0; at = bytes.Index(text, []byte("1000 EUR")) {
			text[at], changed = '9', changed+1
			l.overwrite(path, at, '9')
		}
	}
	if changed == 0 {
		l.Fatalf("the payment is in none of %v", paths)
	}
}

func (l *lab) files(dir, pattern string) []string {
	paths, err := filepath.Glob(filepath.Join(dir, pattern))
	l.must(err)
	return paths
}

// bounce stops node i, which writes all of its state to the disk, and starts it again.
func (l *lab) bounce(i int) {
	l.Helper()
	l.must(l.Kill(i))
	l.must(l.Revive(l.ctx, i))
	l.must(l.WaitReady(l.ctx))
}

// reread has a node read the payment from its file, and returns the error: it answers from
// memory until it has written again.
func (l *lab) reread(n *node.Node, want string) (err error) {
	l.Helper()
	ctx, cancel := context.WithCancel(l.ctx)
	var writer sync.WaitGroup
	defer writer.Wait()
	defer cancel()
	ada := l.as("ada", n.URL())
	writer.Go(func() { _, _ = ada.Do(ctx, "acp.submit", observation(0)) }) // it may meet the damage itself
	for err == nil {
		var got string
		if got, err = l.payment(n); err == nil && got != want || l.ctx.Err() != nil {
			l.Fatalf("got %s, want %s and then a refusal", got, want)
		}
		time.Sleep(time.Millisecond)
	}
	return err
}

func unavailable(err error) bool {
	r, ok := machine.IsRefusal(err)
	return ok && api.Unavailable(r.Code)
}

// recovers waits until a node is ready. Until then it may refuse, but not say anything else.
func (l *lab) recovers(n *node.Node, want string) {
	l.Helper()
	l.await("the node to be ready", func() bool {
		ready := l.status(n).Ready
		got, err := l.payment(n)
		if err == nil && got != want || err != nil && (ready || !unavailable(err)) {
			l.Fatalf("got %s, %v; want %s", got, err, want)
		}
		return ready
	})
}

func (l *lab) refused(err error, code, advice string) {
	l.Helper()
	if r, ok := machine.IsRefusal(err); !ok || r.Code != code || !strings.Contains(r.Fix, advice) {
		l.Fatalf("got %v, want the refusal %s with the advice %q", err, code, advice)
	}
}

// signs shows that node i votes and signs: without it there is no quorum.
func (l *lab) signs(n *node.Node, without ...int) {
	l.Helper()
	for _, i := range without {
		l.must(l.Kill(i))
	}
	answer, err := l.as("ada", n.URL()).Do(l.ctx, "acp.submit", observation(1))
	l.must(err)
	_, err = n.Prove(l.ctx, "ada", api.Wanted{Action: answer.ActionID})
	l.must(err)
}

func TestAVoterWithAChangedDecisionFetchesTheStateAndVotesAgain(t *testing.T) {
	testmode.LongOnly(t)
	if ranVirtually(t, TestAVoterWithAChangedDecisionFetchesTheStateAndVotesAgain) {
		return
	}
	l := newLab(t, short(), nil)
	want := l.pay()
	l.write(10, l.urls...).wait() // so that a signed snapshot travels
	l.must(l.Kill(3))
	l.inflate(l.dir(3), "state.db")
	damaged := l.read(3, "state.db")
	l.must(l.Revive(l.ctx, 3))
	l.recovers(l.Node(3), want)
	if !bytes.Equal(l.read(3, "state.damaged.db"), damaged) {
		t.Error("the damaged file was not kept")
	}
	l.signs(l.Node(3), 0)
}

func TestARunningNodeThatReadsDamageRepairsItselfBehindTheSameHandle(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestARunningNodeThatReadsDamageRepairsItselfBehindTheSameHandle) {
		return
	}
	l := newLab(t, quick, func(_ int, c *node.Config) { c.HTTP = "127.0.0.1:0" })
	want := l.pay()
	l.bounce(3)
	n, url := l.Node(3), l.Node(3).URL()
	l.inflate(l.dir(3), "state.db")
	if err := l.reread(n, want); !unavailable(err) {
		t.Fatalf("got %v, want a refusal", err)
	}
	l.recovers(n, want)
	if l.read(3, "state.damaged.db"); n.URL() != url {
		t.Errorf("the HTTP API has moved from %s to %s", url, n.URL())
	}
	l.signs(n, 0)
	waited, cancel := context.WithTimeout(l.ctx, time.Millisecond)
	defer cancel()
	l.must(n.Wait(waited))
}

func TestANodeThatCannotFetchTheStateYetSaysWhyAndServesNothing(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestANodeThatCannotFetchTheStateYetSaysWhyAndServesNothing) {
		return
	}
	l := newLabOf(t, 2, quick, nil)
	want := l.pay()
	l.must(errors.Join(l.Kill(0), l.Kill(1)))
	l.inflate(l.dir(1), "state.db")
	for range 2 { // a restart does not end the repair
		l.must(l.Kill(1))
		l.must(l.Revive(l.ctx, 1))
		_, err := l.payment(l.Node(1))
		l.refused(err, api.CodeNotReady, "another node")
		if st := l.status(l.Node(1)); st.Ready || !strings.Contains(st.Unready, "state.db is damaged") {
			t.Errorf("got ready %v because %q, want the damage", st.Ready, st.Unready)
		}
	}
	l.must(l.Revive(l.ctx, 0))
	l.recovers(l.Node(1), want)
	l.signs(l.Node(1))
}

func TestAFounderFetchesTheStateFromVotersThatTheGenesisDoesNotName(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestAFounderFetchesTheStateFromVotersThatTheGenesisDoesNotName) {
		return
	}
	l := newLabOf(t, 1, quick, nil)
	want := l.pay()
	second := l.join(membership.RoleVoter, &progress{})
	l.await("the second voter to be noted", func() bool {
		noted, _ := os.ReadFile(filepath.Join(l.dir(0), "voters.json"))
		return bytes.Contains(noted, []byte(second.ID()))
	})
	l.signs(second)
	l.must(l.Kill(0))
	l.inflate(l.dir(0), "state.db")
	l.must(l.Revive(l.ctx, 0))
	l.recovers(l.Node(0), want)
	l.signs(l.Node(0))
}

func TestAllVotersCanBeRepairedOneAfterTheOther(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestAllVotersCanBeRepairedOneAfterTheOther) {
		return
	}
	l := newLabOf(t, 2, short(), nil)
	want := l.pay()
	l.write(10, l.urls...).wait() // so that only a signed snapshot helps
	for i := range 2 {
		l.lose(i, "state.db")
		l.must(l.Revive(l.ctx, i))
		l.recovers(l.Node(i), want)
	}
	l.signs(l.Node(0))
}

func TestASurvivorIsRepairedBeforeAndAfterARecovery(t *testing.T) {
	testmode.LongOnly(t)
	if ranVirtually(t, TestASurvivorIsRepairedBeforeAndAfterARecovery) {
		return
	}
	l := newLab(t, quick, nil)
	want := l.pay()
	l.must(errors.Join(l.Kill(2), l.Kill(3)))
	l.lose(1, "state.db")
	l.must(l.Revive(l.ctx, 1))
	l.agree(l.living()...)
	l.applyRecord(l.record(0, 1), 0, 1)
	l.recovers(l.Node(1), want)
	l.lose(0, "state.db")
	l.must(l.Revive(l.ctx, 0))
	l.recovers(l.Node(0), want)
	l.signs(l.Node(0))
}

func TestAStateThatTheVotersContradictIsReplaced(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestAStateThatTheVotersContradictIsReplaced) {
		return
	}
	l := newLab(t, short(), nil)
	want := l.pay()
	l.must(l.Kill(3))
	s, err := store.Open(l.dir(3))
	l.must(err)
	l.must(errors.Join(s.Update(func(tx machine.Tx) error { return tx.Put([]byte("stray"), nil) }), s.Close()))
	l.must(l.Revive(l.ctx, 3))
	writers := l.write(-1, l.urls[:3]...)
	l.await("the state to be set aside", func() bool { return len(l.files(l.dir(3), "state.damaged.db")) > 0 })
	writers.end()
	l.recovers(l.Node(3), want)
	for i := range 3 {
		if kept := l.files(l.dir(i), "state.damaged.db"); len(kept) > 0 {
			t.Errorf("a sound node has made %v", kept)
		}
	}
}

func TestALoneNodeRefusesADamagedStateAndPointsToRestore(t *testing.T) {
	testmode.E2E(t)
	l := newLabOf(t, 1, quick, nil)
	want := l.pay()
	l.bounce(0)
	l.inflate(l.dir(0), "state.db")
	l.refused(l.reread(l.Node(0), want), node.CodeCorrupt, "deliberd restore")
	if st := l.status(l.Node(0)); st.Ready || !strings.Contains(st.Unready, "deliberd restore") {
		t.Errorf("got ready %v because %q, want the advice to restore", st.Ready, st.Unready)
	}
	l.must(l.Kill(0))
	l.refused(l.Revive(l.ctx, 0), node.CodeCorrupt, "deliberd restore")
	l.read(0, "state.db")
}
