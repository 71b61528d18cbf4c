// Package report judges the history of a run, and writes it down for programs and for people.
package report

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"github.com/deliberd/deliberd/jepsen/check"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/machine"
)

// The files of a run's folder.
const (
	JSONFile = "run.json"    // the [Run]
	HTMLFile = "report.html" // a page that needs no other file and no network
)

// Run is a judged history.
type Run struct {
	Summary
	Schedule string           `json:"schedule"` // as YAML
	History  *history.History `json:"history"`
}

// Summary is a run in numbers.
type Summary struct {
	Operations   int             `json:"operations"`
	Acknowledged int             `json:"acknowledged"`
	Refused      int             `json:"refused"`
	Unknown      int             `json:"unknown"`
	TookEffect   int             `json:"took_effect"` // of the unknown ones, by the nodes' logs
	Faults       int             `json:"faults"`      // that were injected
	Effective    int             `json:"effective"`   // and seen to have an effect
	Recovery     time.Duration   `json:"recovery_ns"`
	Progress     *check.Progress `json:"progress,omitempty"` // under the faults, if the schedule demands any
	Peak         history.Usage   `json:"peak"`               // of the correct nodes
	Contested    check.Contested `json:"contested"`
	Verdicts     []check.Verdict `json:"verdicts"`
}

// Judge runs all checkers.
func Judge(h *history.History, schedule string) *Run {
	s, ordered := Summary{Operations: len(h.Ops), Progress: check.Measure(h), Peak: check.Peak(h), Verdicts: check.All(h)}, h.Ordered()
	s.Contested = check.MeasureContested(h)
	for _, op := range h.Ops {
		switch op.Outcome {
		case history.Acknowledged:
			s.Acknowledged++
		case history.Refused:
			s.Refused++
		case history.Unknown:
			if s.Unknown++; ordered[op.ActionID] {
				s.TookEffect++
			}
		}
	}
	for _, f := range h.Faults {
		if f.Skipped == "" {
			s.Faults++
		}
		if f.Effect != "" {
			s.Effective++
		}
	}
	if r := h.Recovery; r != nil {
		s.Recovery = r.Converged - r.Healed
	}
	return &Run{Summary: s, Schedule: schedule, History: h}
}

// Failed names the checkers that found a violation, and then as "NAME (undecided)" those that
// gave up. That fails a run too, but is not the same failure.
func (s Summary) Failed() (checkers []string) {
	for _, v := range s.Verdicts {
		if v.Violations > 0 {
			checkers = append(checkers, v.Checker)
		}
	}
	for _, v := range s.Verdicts {
		if len(v.Undecided) > 0 {
			checkers = append(checkers, v.Checker+" (undecided)")
		}
	}
	return checkers
}

// AllSkipped reports whether faults were scheduled and none was injected. Such a run has not passed.
func (r *Run) AllSkipped() bool { return r.Faults == 0 && len(r.History.Faults) > 0 }

// Write puts the run's files into a folder.
func (r *Run) Write(dir string) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, JSONFile), text, 0o644); err != nil {
		return err
	}
	if text, err = r.html(); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, HTMLFile), text, 0o644)
}

// Read judges the history in a run's folder anew. It refuses with not_found or malformed.
func Read(dir string) (*Run, error) {
	const fix = "name the folder that a run has written; of several runs, a numbered one such as DIR/001"
	text, err := os.ReadFile(filepath.Join(dir, JSONFile))
	if err != nil {
		return nil, machine.Refuse(machine.CodeNotFound, fix, "%v", err)
	}
	var r Run
	if err := json.Unmarshal(text, &r); err != nil || r.History == nil {
		return nil, machine.Refuse(machine.CodeMalformed, fix, "%s in %s holds no history", JSONFile, dir)
	}
	return Judge(r.History, r.Schedule), nil
}
