// Package folder writes and reads the artifacts of a Bounce run in the layout of
// bounce-state/1.1. docs/reference/bounce.md lists the files.
package folder

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

// Codes of refusals.
const (
	CodeNotEmpty   = "folder_not_empty"
	CodeUnwritable = "folder_unwritable"
	CodeInvalidRun = "invalid_run_folder"
)

// Files of a run.
const (
	FinalFile      = "final.md"               // the result, unless the run was aborted
	ConformingFile = "last-conforming.md"     // of a stuck or aborted run
	ReportFile     = "adjudication-report.md" // of an adjudicated run

	stateFile    = "state.json"
	baselineFile = "original-input.md"
	workingFile  = "working.md"
)

func cleanFile(pass int) string { return fmt.Sprintf("pass-%d-clean.md", pass) }

// Writer writes the folder of one run. Each file is replaced atomically and state.json
// last, so after a crash it names only files that exist. Errors are folder_unwritable.
type Writer struct {
	dir   string
	run   *bounce.Run
	state bounce.StateFile
	err   error // the first; nothing is written after it
}

// Create makes dir for a run that has just started; name is that of the document. It
// refuses with folder_not_empty rather than overwrite anything.
func Create(dir, name string, run *bounce.Run, started time.Time) (*Writer, error) {
	if entries, _ := os.ReadDir(dir); len(entries) > 0 { // its errors recur below
		return nil, machine.Refuse(CodeNotEmpty, "name a new or empty directory", "%s has files already", dir)
	}
	w := &Writer{dir: dir, run: run, err: disk.MkdirAll(dir), state: bounce.StateFile{
		Schema: bounce.StateSchema, Runner: "deliberd", Mode: "bounce-only", Task: name, InputType: "file",
		BaselineFile: baselineFile, FinalFile: workingFile, Status: "running", StartedAt: started.UTC().Format(time.RFC3339),
		Passes: []bounce.StatePass{}, CustomMarkers: run.Config.Markers, Format: run.Config.Format,
	}}
	w.write(baselineFile, run.Document())
	return w, w.save()
}

var unsafeInName = lazyregexp.New(`[^A-Za-z0-9._-]`)

// Record keeps the answer that the run has just judged, accepted or not, with what the
// agent wrote to its standard error.
func (w *Writer) Record(r bounce.Result, output, stderr string) error {
	attempt := fmt.Sprintf("pass-%d-attempt-%d", r.Pass, r.Attempt)
	w.writeJSON(attempt+".json", r)
	if stderr != "" {
		w.write(attempt+"-stderr.log", stderr+"\n")
	}
	if !r.Completed {
		w.write(attempt+"-rejected.md", output)
		return w.failure()
	}
	p := bounce.StatePass{
		Pass: r.Pass, Role: r.Role, Agent: r.Agent, OutputClean: cleanFile(r.Pass),
		OutputRaw: unsafeInName.ReplaceAllString(fmt.Sprintf("pass-%d-%s-%.64s-raw.md", r.Pass, r.Role, r.Agent), "_"),
		Contested: r.After.Contested, Clarify: r.After.Clarify, TotalMarkers: r.After.Total(), WordCount: r.Words,
	}
	w.write(p.OutputRaw, output)
	w.write(p.OutputClean, r.Document)
	w.state.Passes = append(w.state.Passes, p)
	return w.save()
}

// Finish writes the result once the run has ended. Before that it does nothing.
func (w *Writer) Finish(finished time.Time) error {
	outcome := w.run.Outcome
	if outcome == "" {
		return w.failure()
	}
	w.state.Status, w.state.FinishedAt = "aborted", new(finished.UTC().Format(time.RFC3339))
	if outcome != bounce.Aborted {
		w.state.Status, w.state.ConvergenceStatus = "complete", &outcome
		w.write(FinalFile, w.run.Final())
	}
	if !outcome.Succeeded() {
		w.write(ConformingFile, w.run.Conforming)
	}
	if outcome == bounce.Adjudicated {
		var report strings.Builder
		for _, choice := range w.run.Report {
			fmt.Fprintln(&report, choice)
		}
		w.write(ReportFile, "## ADJUDICATION REPORT\n\n"+report.String())
	}
	return w.save()
}

func (w *Writer) save() error {
	w.write(workingFile, w.run.Document())
	w.writeJSON(stateFile, w.state)
	return w.failure()
}

func (w *Writer) writeJSON(name string, v any) {
	if w.err == nil {
		var text []byte
		text, w.err = json.MarshalIndent(v, "", "  ")
		w.write(name, string(text)+"\n")
	}
}

func (w *Writer) write(name, text string) {
	if w.err == nil {
		w.err = disk.Replace(filepath.Join(w.dir, name), []byte(text))
	}
}

func (w *Writer) failure() error {
	if w.err == nil {
		return nil
	}
	return machine.Refuse(CodeUnwritable, "check permissions and free space, or name another directory", "the run cannot be saved: %v", w.err)
}
