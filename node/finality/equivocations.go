package finality

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

// equivocationsFile holds one [attest.Guilt] as JSON on each line, so that a damaged
// line does not affect the others.
const equivocationsFile = "equivocations.jsonl"

// equivocations are the proofs that a voter signed two logs: the first against each
// voter of an epoch, so that no voter can make this node store more.
type equivocations struct {
	mu       sync.Mutex
	verified []api.Guilt
	// unverified were loaded from the file. They stay here while the state does not
	// know the voters of their epoch.
	unverified []attest.Guilt
	unsaved    bool // the file lacks one of verified
}

// add reports whether a proof is the first against its voter in its epoch.
func (e *equivocations) add(voter string, g attest.Guilt) bool {
	same := func(o api.Guilt) bool { return o.NodeID == voter && o.Logs.Smaller.View.Epoch == g.Smaller.View.Epoch }
	if slices.ContainsFunc(e.verified, same) {
		return false
	}
	e.verified = append(e.verified, api.Guilt{NodeID: voter, Logs: &g})
	return true
}

// convict keeps a proof, and has it on disk before anybody can read it.
func (s *Service) convict(voter string, g attest.Guilt) {
	e := &s.equivocations
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.add(voter, g) {
		e.unsaved = true
		s.saveEquivocations()
	}
}

// Guilt lists the proofs that a voter has signed two logs: one for each voter and
// epoch, in the order in which they came. They survive restarts.
func (s *Service) Guilt() []api.Guilt {
	e := &s.equivocations
	e.mu.Lock()
	defer e.mu.Unlock()
	e.unverified = slices.DeleteFunc(e.unverified, s.judgeStored)
	return append([]api.Guilt{}, e.verified...)
}

// judgeStored accepts or discards a loaded proof. It reports false if the state
// cannot tell yet. Called with equivocations.mu held.
func (s *Service) judgeStored(g attest.Guilt) bool {
	t, err := s.term(g.Smaller.View.Epoch)
	if err != nil {
		return false
	}
	if err := t.voters.CheckGuilt(&g); err != nil {
		s.log.Warn("a stored equivocation proof is ignored", "file", s.file(equivocationsFile), "err", err)
		return true
	}
	s.equivocations.add(t.voters.Node(g.Smaller.Voter), g)
	return true
}

// loadEquivocations reads the file at start.
func (s *Service) loadEquivocations() {
	text, err := os.ReadFile(s.file(equivocationsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	proofs, damaged := decodeEquivocations(text)
	if err := errors.Join(err, damaged); err != nil {
		s.log.Warn("a stored equivocation proof is ignored", "file", s.file(equivocationsFile), "err", err)
	}
	s.equivocations.unverified = slices.DeleteFunc(proofs, s.judgeStored)
}

// decodeEquivocations returns the lines that can be read, and the error of the last one that cannot.
func decodeEquivocations(text []byte) (proofs []attest.Guilt, damaged error) {
	for line := range bytes.Lines(text) {
		var g attest.Guilt
		if err := json.Unmarshal(line, &g); err != nil {
			damaged = err
			continue
		}
		proofs = append(proofs, g)
	}
	return proofs, damaged
}

// syncEquivocations repeats a write that has failed.
func (s *Service) syncEquivocations() {
	e := &s.equivocations
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.unsaved {
		s.saveEquivocations()
	}
}

// saveEquivocations replaces the file. Called with equivocations.mu held.
func (s *Service) saveEquivocations() {
	e := &s.equivocations
	var text bytes.Buffer
	var err error
	lines := json.NewEncoder(&text)
	for _, g := range e.verified {
		err = errors.Join(err, lines.Encode(g.Logs))
	}
	for _, g := range e.unverified {
		err = errors.Join(err, lines.Encode(g))
	}
	if err == nil {
		err = disk.Replace(s.file(equivocationsFile), text.Bytes())
	}
	if e.unsaved = err != nil; e.unsaved {
		s.log.Warn("an equivocation proof is not on disk yet; the write will be repeated", "err", err)
	}
}
