package embedded_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/node/finality"
)

const closeDroppingMissing = recovery.ClosePath + "?" + recovery.DropMissing + "=true"

// loseAnAttestedEntry leaves nodes 0 to 2 running with the certificate of an entry in their
// journals, and the entry itself only at node 3, which is down. Only node 0 has its checkpoint.
func (l *lab) loseAnAttestedEntry() {
	l.Helper()
	l.attested(l.living()...)
	l.must(l.Close())
	var older []string
	for i := range 3 {
		older = append(older, l.TempDir())
		l.must(os.CopyFS(older[i], os.DirFS(l.dir(i))))
	}
	l.open()
	l.write(1, l.urls[0]).wait()
	l.attested(l.living()...)
	for i := range 4 {
		l.must(l.Kill(i))
	}
	for i, from := range older {
		l.lose(i, l.raftDir(i))
		patterns := []string{"state.db", "raft-*", "checkpoint*"}
		if i == 0 {
			patterns = patterns[:2]
		}
		for _, pattern := range patterns {
			for _, file := range l.files(from, pattern) {
				l.must(os.Rename(file, filepath.Join(l.dir(i), filepath.Base(file))))
			}
		}
	}
	for i := range 3 {
		l.must(l.Revive(l.ctx, i))
	}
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
	l := newLab(t, quick, nil)
	_, err := l.post(0, closeDroppingMissing, nil)
	l.refused(err, finality.CodeQuorumAvailable, "deliberd remove")
	kept := l.write(2, l.urls[0]).wait()
	l.loseAnAttestedEntry()
	_, err = l.post(0, recovery.ClosePath, nil)
	l.refused(err, finality.CodeQuorumAvailable, "deliberd remove")

	// Node 1 has closed in the ordinary way before, as the operator of a stuck cluster would try.
	l.must(l.Kill(2))
	lost := l.report(1, recovery.ClosePath).Closing.Highest.Head
	l.must(l.Revive(l.ctx, 2))
	var reports []*recovery.Report
	for i := range 3 {
		reports = append(reports, l.report(i, closeDroppingMissing))
	}
	r, err := recovery.Make(reports, nil, nil)
	l.must(err)
	if r.Base().Size >= lost.Size {
		t.Fatalf("the record continues from %d leaves, and the entries up to %d are lost", r.Base().Size, lost.Size)
	}
	l.must(r.Sign(embedded.OperatorID, l.Operator().Key()))
	l.applyRecord(r, 0, 1, 2)
	l.must(l.provenWrite(2, r.Hash()))
	l.bounce(0)
	l.must(l.provenWrite(0, r.Hash()))
	l.agree(l.living()...)
	for i := range 3 {
		l.holds(l.urls[i], kept)
		l.await("the node to be ready", func() bool { return l.status(l.Node(i)).Ready })
	}
}

func TestVotersThatLackTheirBaseContinueWhenItsHolderReturns(t *testing.T) {
	l := newLab(t, quick, nil)
	l.loseAnAttestedEntry()
	l.must(l.Revive(l.ctx, 3))
	l.must(l.provenWrite(0))
	l.agree(l.living()...)
	l.await("the node to be ready", func() bool { return l.status(l.Node(0)).Ready })
}

func TestDroppingMissingEntriesKeepsThoseThatASurvivorHas(t *testing.T) {
	l := newLab(t, quick, nil)
	l.must(l.Kill(1))
	ids := l.write(2, l.urls[0]).wait()
	l.must(l.Kill(2))
	l.must(l.Kill(3))
	ordinary := l.report(0, recovery.ClosePath)
	if dropping := l.report(0, closeDroppingMissing); dropping.Closing != ordinary.Closing {
		t.Errorf("a node that lacks nothing reports %+v, want %+v", dropping.Closing, ordinary.Closing)
	}
	l.must(l.Revive(l.ctx, 1))
	r, err := recovery.Make([]*recovery.Report{ordinary, l.report(1, closeDroppingMissing)}, nil, nil)
	l.must(err)
	l.must(r.Sign(embedded.OperatorID, l.Operator().Key()))
	l.applyRecord(r, 0, 1)
	l.holds(l.urls[1], ids)
}
