//go:build e2e

package lifecycle

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/doctor"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
)

// check waits until each invariant holds. Without a quorum no node need prove or purge anything,
// so those checks follow the step that brings the quorum back.
func (w *world) check() {
	w.Helper()
	for _, m := range w.votersThat((*machine).readsArchive) {
		w.await("the archive disk of "+m.name+" proves all that it once did", func() error { return w.checkArchive(m.archive) })
	}
	if w.hasQuorum() {
		// Erased text is sought first: a read may clean the file that it needs.
		for _, m := range w.votersThat((*machine).sound) {
			w.await("no file of "+m.name+" holds erased text", func() error { return w.checkErased(m) })
		}
		for _, m := range w.votersThat((*machine).readsArchive) {
			for _, d := range w.kept {
				w.await(m.name+" proves "+d.name(), func() error { return w.prove(m, d) })
			}
		}
	}
	if w.sound() {
		w.await("all erasures are complete", w.checkErasures)
	}
	for _, m := range w.votersThat((*machine).runs) {
		w.await("doctor tells the truth at "+m.name, func() error { return w.checkDoctor(m) })
	}
	for _, m := range w.votersThat((*machine).sound) {
		w.await("status tells the truth at "+m.name, func() error { return w.checkStatus(m) })
	}
}

// prove gets the proof of a decision's end from a node, and verifies it offline against the present genesis.
func (w *world) prove(m *machine, d decision) error {
	file := w.path("proof")
	if err := w.at(m, nil, "proof", "get", "--decision", d.String(), "--out", file); err != nil {
		return err
	}
	var proven struct{ Type, Subject string }
	if err := w.command(&proven, "proof", "verify", file, "--trust", w.genesis()); err != nil {
		return err
	}
	if proven.Type != "agora.resolved" || proven.Subject != d.String() {
		return fmt.Errorf("the proof shows %+v", proven)
	}
	return nil
}

// checkArchive requires that a disk still proves each decision that it ever did, unless that was
// erased. After a restore, such a file may be the only record of a decision.
func (w *world) checkArchive(disk *archiveDisk) error {
	var now []string
	w.eachFile(disk.dir, func(path string, content []byte) {
		if strings.HasSuffix(path, ".archive") {
			now = append(now, w.provenBy(content)...)
		}
	})
	for _, id := range now {
		disk.proven[id] = true
	}
	for d := range w.decisions {
		if disk.proven[d.String()] && !w.everErased[d] && !slices.Contains(now, d.String()) {
			return fmt.Errorf("no file in %s proves %s any more", disk.dir, d)
		}
	}
	return nil
}

// provenBy lists the decisions in an archive file, if it verifies against a genesis that the operator has.
func (w *world) provenBy(content []byte) (ids []string) {
	key := fmt.Sprintf("%x", sha256.Sum256(content))
	if ids, ok := w.verified[key]; ok {
		return ids
	}
	file := w.writeFile(w.path("copy.archive"), content)
	for _, genesis := range slices.Backward(w.geneses) {
		var result struct {
			Files []struct{ Decisions []archive.Subject }
		}
		if w.command(&result, "archive", "verify", file, "--trust", genesis) == nil {
			for _, d := range result.Files[0].Decisions {
				ids = append(ids, d.ID)
			}
			break
		}
	}
	w.verified[key] = ids
	return ids
}

func (w *world) checkErased(m *machine) error {
	if found := w.filesWith(m, w.erased...); len(found) > 0 {
		return fmt.Errorf("found %s", strings.Join(found, ", "))
	}
	return nil
}

func (w *world) checkErasures() error {
	var status retention.Status
	if err := w.ask(&status, "retention", "status"); err != nil {
		return err
	}
	if len(status.Erasures) != len(w.erased) {
		return fmt.Errorf("the cluster lists %d erasures, and has acknowledged %v", len(status.Erasures), w.erased)
	}
	for _, e := range status.Erasures {
		if !e.Complete {
			return fmt.Errorf("the erasure of %s waits for %v", e.ID, e.Waiting)
		}
	}
	return nil
}

// checkDoctor requires a clean report in a sound cluster. It requires a complaint at a node with a
// faulty disk, and at every node while a voter is out. Another node's archive disk may go either way.
func (w *world) checkDoctor(m *machine) error {
	var report doctor.Report
	if err := w.at(m, &report, "doctor"); len(report.Findings) == 0 {
		return errors.Join(errors.New("doctor printed no report"), err)
	}
	complaints := slices.DeleteFunc(report.Findings, func(f doctor.Finding) bool {
		return f.Level == doctor.OK || f.Level == doctor.Skipped || aboutTheTestMachine(f)
	})
	allWork := len(w.votersThat((*machine).works)) == len(w.voters)
	switch {
	case w.sound() && len(complaints) > 0:
		return fmt.Errorf("nothing is wrong, and doctor reports %+v", complaints)
	case (!m.sound() || !allWork) && len(complaints) == 0:
		faulty := w.votersThat(func(v *machine) bool { return !v.sound() })[0]
		return fmt.Errorf("%s %s, and doctor is clean", faulty, faulty.fault)
	}
	return nil
}

// aboutTheTestMachine reports a finding about something that no step controls, such as a small or slow disk.
func aboutTheTestMachine(f doctor.Finding) bool {
	return slices.Contains([]string{"descriptors", "ports", "environment"}, f.Check) ||
		f.Level == doctor.Warning && (f.Check == "disk" || f.Check == "clock")
}

// checkStatus compares the number of voters that may still fail.
func (w *world) checkStatus(m *machine) error {
	var status api.Status
	if err := w.at(m, &status, "status"); err != nil {
		return err
	}
	if status.MayFail == nil {
		return errors.New("it does not say how many voters may fail")
	}
	if got, want := *status.MayFail, w.mayFail(); max(got, -1) != max(want, -1) {
		return fmt.Errorf("it says that %d more voters may fail, and %d may", got, want)
	}
	return nil
}
