package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
)

// Mutant is the engine with one mistake.
type Mutant struct {
	Name   string
	Breaks string // what the mistake is, in one sentence
	Edits  []Edit // mostly one; more when the mistake has several places
	// Unseen says why no simulated schedule, with at most f liars, shows the
	// mistake. Empty: the simulation must catch it.
	Unseen string
}

// Edit replaces a text that occurs exactly once in a file.
type Edit struct {
	File     string // relative to the module
	From, To string
}

// Files of the engine and its driver.
const (
	certificateGo = "pbft/certificate.go"
	committeeGo   = "pbft/committee.go"
	engineGo      = "pbft/engine.go"
	frameGo       = "pbft/frame.go"
	guiltGo       = "pbft/guilt.go"
	instanceGo    = "pbft/instance.go"
	newviewGo     = "pbft/newview.go"
	quorumGo      = "pbft/quorum/quorum.go"
	tallyGo       = "pbft/tally.go"
	viewsGo       = "pbft/views.go"
	voteGo        = "pbft/vote.go"
	wireGo        = "pbft/wire.go"

	driverGo  = "bftpath/driver.go"
	flushGo   = "bftpath/flush.go"
	journalGo = "bftpath/journal.go"
	loopGo    = "bftpath/loop.go"
	recallGo  = "bftpath/recall.go"
	proofsGo  = "bftpath/guilt.go"
	receiveGo = "bftpath/receive.go"
	recordGo  = "bftpath/record.go"
)

// theme is mutants of one kind, as the table shows them together.
type theme struct {
	title   string
	mutants []Mutant
}

var themes = []theme{
	{"Quorums", quorums},
	{"Phases", phases},
	{"View changes", viewChanges},
	{"What a signature binds", bindings},
	{"Restarts and storing", persistence},
	{"Buffers", buffers},
	{"Timers and repetition", timers},
	{"Late replicas and certificates", lateness},
	{"Equivocation", guilt},
	{"The caller's duties, in the simulation's hosts", hosts},
	{"The caller's duties, in package bftpath", drivers},
	{"Early votes", earlyVotes},
	{"The attested log", attested},
	{"Resets, handovers and recovery", resets},
}

// Mutants are all mutants, by theme.
func Mutants() (all []Mutant) {
	for _, t := range themes {
		all = append(all, t.mutants...)
	}
	return all
}

// ofDriver reports whether a mutant is of package bftpath, which only its own
// tests run.
func (m *Mutant) ofDriver() bool {
	return slices.ContainsFunc(m.Edits, func(e Edit) bool { return strings.HasPrefix(e.File, "bftpath/") })
}

// protocol is the simulation that plays a mutant, as deliberd sim names it.
func (m *Mutant) protocol() string {
	switch prefix, _, _ := strings.Cut(m.Name, "-"); prefix {
	case "attest":
		return "finality"
	case "views":
		return "views"
	}
	return "pbft"
}

// apply is the mutated text of each file that the mutant touches. It errs with
// [staleQuotes] when the source has changed under its edits.
func (m *Mutant) apply(root string) (map[string]string, error) {
	files := map[string]string{}
	var stale staleQuotes
	for _, e := range m.Edits {
		text, touched := files[e.File]
		if !touched {
			b, err := os.ReadFile(filepath.Join(root, e.File))
			if err != nil {
				return nil, err
			}
			text = string(b)
		}
		if strings.Count(text, e.From) != 1 {
			stale = append(stale, &staleQuote{m.Name, e, text})
		}
		files[e.File] = strings.Replace(text, e.From, e.To, 1)
	}
	if len(stale) > 0 {
		return nil, stale
	}
	return files, nil
}

// overlay writes a mutant's files to dir, and the file that tells the go
// command to build them instead of the originals. Its path is returned.
func (m *Mutant) overlay(root, dir string) (string, error) {
	files, err := m.apply(root)
	if err != nil {
		return "", err
	}
	return mutate.Overlay(root, dir, files)
}
