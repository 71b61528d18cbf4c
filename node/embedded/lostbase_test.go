package embedded_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/node/finality"
)

const closeDroppingMissing = recovery.ClosePath + "?" + recovery.DropMissing + "=true"

// logged is a log that notes whether a text has been written to it.
type logged struct {
	text string
	atomic.Bool
}

func (w *logged) Write(line []byte) (int, error) {
	if strings.Contains(string(line), w.text) {
		w.Store(true)
	}
	return len(line), nil
}

// loseAnAttestedEntry leaves three voters running with the certificate of an entry in their journals.
// Only their leader, which is down, has the entry, and only the first of them has its checkpoint.
func (l *lab) loseAnAttestedEntry() (voters []int, leader int) {
	l.Helper()
	l.attested(l.living()...)
	l.must(l.Close())
	older := make([]string, 4)
	for i := range older {
		older[i] = l.TempDir()
		l.must(os.CopyFS(older[i], os.DirFS(l.dir(i))))
	}
	l.open()
	l.write(1, l.urls[0]).wait()
	l.attested(l.living()...)
	leader = l.leader()
	voters = []int{(leader + 1) % 4, (leader + 2) % 4, (leader + 3) % 4}
	for _, i := range append(slices.Clone(voters), leader) {
		l.must(l.Kill(i))
	}
	for _, i := range voters {
		l.lose(i, l.raftDir(i))
		patterns := []string{"state.db", "raft-*", "checkpoint*"}
		if i == voters[0] {
			patterns = patterns[:2]
		}
		for _, pattern := range patterns {
			for _, file := range l.files(older[i], pattern) {
				l.must(os.Rename(file, filepath.Join(l.dir(i), filepath.Base(file))))
			}
		}
	}
	for _, i := range voters {
		l.must(l.Revive(l.ctx, i))
	}
	l.awaitMissingBase()
	return voters, leader
}

func (l *lab) awaitMissingBase() {
	l.Helper()
	for _, n := range l.living() {
		l.await("the problem base_missing", func() bool {
			st := l.status(n)
			return !st.Ready && slices.ContainsFunc(st.Problems, func(p api.Problem) bool { return p.Code == "base_missing" })
		})
	}
}

func (l *lab) report(i int, path string) *recovery.Report {
	l.Helper()
	text, err := l.post(i, path, nil)
	l.must(err)
	report, err := recovery.ParseReport(text)
	l.must(err)
	return report
}

func TestVotersThatLackTheirBaseSaySoAndRecoverWithoutIt(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestVotersThatLackTheirBaseSaySoAndRecoverWithoutIt) {
		return
	}
	applying := &logged{text: "applying a recovery"}
	l := newLab(t, quick, func(_ int, c *node.Config) { c.Logger = slog.New(slog.NewTextHandler(applying, nil)) })
	_, err := l.post(0, closeDroppingMissing, nil)
	l.refused(err, finality.CodeQuorumAvailable, "deliberd remove")
	kept := l.write(2, l.urls[0]).wait()
	voters, _ := l.loseAnAttestedEntry()
	a, b, c := voters[0], voters[1], voters[2]
	_, err = l.post(a, recovery.ClosePath, nil)
	l.refused(err, finality.CodeQuorumAvailable, "deliberd remove")

	// The operator has tried an ordinary recovery before, and that record still waits for its base.
	l.must(l.Kill(c))
	earlier := l.record(a, b)
	l.must(l.Revive(l.ctx, c))
	l.awaitMissingBase()
	waited := make(chan error, 1)
	go func() {
		_, err := l.post(a, recovery.ApplyPath, earlier.Encode())
		waited <- err
	}()
	l.await("the node to apply the record", applying.Load)

	var reports []*recovery.Report
	for _, i := range voters {
		reports = append(reports, l.report(i, closeDroppingMissing))
	}
	r, err := recovery.Make(reports, nil, nil)
	l.must(err)
	if r.Base().Size >= earlier.Base().Size {
		t.Fatalf("the record continues from %d leaves, and the entries up to %d are lost", r.Base().Size, earlier.Base().Size)
	}
	l.refused(<-waited, api.CodeTimeout, "no node has the entries")
	_, err = l.post(b, recovery.ApplyPath, earlier.Encode())
	l.refused(err, recovery.CodeBad, "latest reports")
	if again := l.report(b, recovery.ClosePath); again.Closing != reports[1].Closing {
		t.Errorf("closing again gives %+v, want %+v", again.Closing, reports[1].Closing)
	}

	l.must(r.Sign(embedded.OperatorID, l.Operator().Key()))
	l.applyRecord(r, voters...)
	l.must(l.provenWrite(c, r.Hash()))
	l.bounce(a)
	l.must(l.provenWrite(a, r.Hash()))
	l.agree(l.living()...)
	for _, i := range voters {
		l.holds(l.urls[i], kept)
		l.await("the node to be ready", func() bool { return l.status(l.Node(i)).Ready })
	}
}

func TestVotersThatLackTheirBaseContinueWhenItsHolderReturns(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestVotersThatLackTheirBaseContinueWhenItsHolderReturns) {
		return
	}
	l := newLab(t, quick, nil)
	voters, leader := l.loseAnAttestedEntry()
	l.must(l.Revive(l.ctx, leader))
	l.must(l.provenWrite(voters[0]))
	l.agree(l.living()...)
	l.await("the node to be ready", func() bool { return l.status(l.Node(voters[0])).Ready })
}

func TestDroppingMissingEntriesKeepsThoseThatASurvivorHas(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestDroppingMissingEntriesKeepsThoseThatASurvivorHas) {
		return
	}
	l := newLab(t, quick, nil)
	l.must(l.Kill(1))
	ids := l.write(2, l.urls[0]).wait()
	l.must(l.Kill(2))
	l.must(l.Kill(3))
	ordinary, dropping := l.report(0, recovery.ClosePath), l.report(0, closeDroppingMissing)
	if dropping.Closing.Highest != ordinary.Closing.Highest {
		t.Errorf("a node that lacks nothing reports %+v, want %+v", dropping.Closing.Highest, ordinary.Closing.Highest)
	}
	if again := l.report(0, closeDroppingMissing); again.Closing != dropping.Closing {
		t.Errorf("closing again gives %+v, want %+v", again.Closing, dropping.Closing)
	}
	l.must(l.Revive(l.ctx, 1))
	lagging := l.report(1, closeDroppingMissing)
	replaced, err := recovery.Make([]*recovery.Report{ordinary, lagging}, nil, nil)
	l.must(err)
	l.must(replaced.Sign(embedded.OperatorID, l.Operator().Key()))
	_, err = l.post(0, recovery.ApplyPath, replaced.Encode())
	l.refused(err, recovery.CodeBad, "latest reports")

	r, err := recovery.Make([]*recovery.Report{dropping, lagging}, nil, nil)
	l.must(err)
	l.must(r.Sign(embedded.OperatorID, l.Operator().Key()))
	l.applyRecord(r, 0, 1)
	l.holds(l.urls[1], ids)
}
