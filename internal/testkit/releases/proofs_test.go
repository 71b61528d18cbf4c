package releases_test

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/rules/trustfile"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/merkle"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/proof/evidence"
)

func TestTheExportsAndProofsOfEveryReleaseVerify(t *testing.T) {
	t.Parallel()
	forEachFixture(t, func(f *fixture) {
		f.verifyRounds()
		if !f.first {
			f.verifyProofs()
			f.verifyBounceRun()
			f.verifyCoalitionLogs()
		}
	})
	forEachRelease(t, releases.Recovered, func(f *fixture) {
		f.verifyRounds()
		f.verifyProofs()
	})
}

// files lists the base names of the files that match a pattern; there must be some.
func (f *fixture) files(dir, pattern string) (names []string) {
	paths, err := filepath.Glob(f.path("files", dir, pattern))
	if err != nil || len(paths) == 0 {
		f.t.Fatalf("no file matches %s in %s (%v)", pattern, dir, err)
	}
	for _, p := range paths {
		names = append(names, filepath.Base(p))
	}
	return names
}

// event is the first recorded event of which each field has the given value.
func (f *fixture) event(fields map[string]string) json.RawMessage {
	at := slices.IndexFunc(f.Events, func(event json.RawMessage) bool {
		for name, value := range fields {
			if session.Field(event, name) != value {
				return false
			}
		}
		return true
	})
	if at < 0 {
		f.t.Fatalf("no recorded event has %v", fields)
	}
	return f.Events[at]
}

func (f *fixture) verifyRounds() {
	for _, name := range f.files("deliberatic", "*.json") {
		id := f.Finished["deliberatic/"+strings.TrimSuffix(name, ".json")]
		decided := f.event(map[string]string{"type": "deliberatic.decided", "subject": id})
		root, err := merkle.ParseHash(session.Field(decided, "data", "evidence_root"))
		f.must(err)
		export := f.read("files", "deliberatic", name)
		if f.first { // it exported the chain alone
			_, err = merkle.Verify(export, &root)
		} else if report, problem := f.verifyExport(export); problem != nil {
			err = problem
		} else if report.Verdict.EvidenceRoot != root.String() {
			f.t.Errorf("%s proves the root %s, want %s", name, report.Verdict.EvidenceRoot, root)
		}
		if err != nil {
			f.t.Errorf("the export %s does not verify: %v", name, err)
		}
	}
}

// recoveries lists the hashes of the recoveries that a verifier must accept.
func (f *fixture) recoveries() []string { return strings.Fields(f.Recovery) }

func (f *fixture) verifyExport(export []byte) (*evidence.Report, error) {
	return evidence.VerifyAccepting(export, f.genesis, f.recoveries())
}

// check verifies a proof under a checkpoint, or from the genesis if that is empty.
func (f *fixture) check(text []byte, checkpoint string) *proof.Checked {
	f.t.Helper()
	p, err := proof.Parse(text)
	f.must(err)
	trust, err := proof.NewTrust(f.genesis)
	f.must(err)
	trust.AcceptRecoveries(func(hash string) bool { return hash == f.Recovery })
	var checked *proof.Checked
	if checkpoint == "" {
		checked, err = trust.Check(p)
	} else {
		checked, err = proof.CheckUnder(checkpoint, p)
	}
	f.must(err)
	return checked
}

// verifyProofs checks the files SUBJECT.genesis.proof and SUBJECT.note.proof.
func (f *fixture) verifyProofs() {
	checkpoints := map[string]string{"note.proof": string(f.read("files", "proofs", "head.note"))}
	for _, name := range f.files("proofs", "*.proof") {
		subject, under, _ := strings.Cut(name, ".")
		checked := f.check(f.read("files", "proofs", name), checkpoints[under])
		if subject == "answer" {
			if checked.Answer == nil || session.Field(checked.Answer.Result, "pattern") != "audit" {
				f.t.Errorf("%s proves the answer %+v, want that to the last grant", name, checked.Answer)
			}
			continue
		}
		want := f.event(map[string]string{"index": subject})
		f.compare(name, "proof", checked.Record.Data, []byte(session.Field(want, "data")))
	}
	if f.genesis.FSMVersion() >= 5 { // releases before 0.6.0 wrote no trust files
		f.verifyUnderTrustFile()
	}
}

func (f *fixture) verifyUnderTrustFile() {
	file, err := trustfile.Parse(f.read(releases.TrustFile))
	f.must(err)
	trust, err := file.Trust(f.recoveries())
	f.must(err)
	p, err := proof.Parse(f.read("files", "proofs", "answer.genesis.proof"))
	f.must(err)
	_, err = trust.Check(p)
	f.must(err)
}

func (f *fixture) verifyBounceRun() {
	var end bounce.Status
	f.must(json.Unmarshal(f.check(f.read("files", "bounce", "converged", "proof.json"), "").Record.Data, &end))
	f.must(end.CheckDocument(string(f.read("files", "bounce", "converged", "final.md"))))
	actions := bytes.Split(bytes.TrimSpace(f.read("files", "bounce", "converged", "actions.jsonl")), []byte("\n"))
	replay, err := bounce.NewReplay(actions[0])
	f.must(err)
	for _, action := range actions[1:] {
		_, _, err := replay.Pass(action)
		f.must(err)
	}
	f.must(replay.End(end))
}

func (f *fixture) verifyCoalitionLogs() {
	for _, name := range f.files("coalition", "*.jsonl") {
		m := f.member(strings.TrimSuffix(name, ".jsonl"), member.Config{})
		if _, err := m.CheckLog(bytes.NewReader(f.read("files", "coalition", name))); err != nil {
			f.t.Errorf("the log %s does not verify: %v", name, err)
		}
	}
}
