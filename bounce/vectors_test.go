package bounce_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/bounce/folder"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
	"github.com/deliberd/deliberd/machine"
)

var plainMarkers bounce.Markers

type jsonObject = map[string]any

func TestVectors(t *testing.T) {
	disk.Watch(func(c disk.Change, do func() error) error { // hundreds of flushes would take seconds
		if c.Kind == disk.Syncs || c.Kind == disk.SyncsDir {
			return nil
		}
		return do()
	})
	defer disk.Watch(nil)
	vectors.Run(t, "bounce", map[string]func(*testing.T, json.RawMessage){
		"document": documentVector, "note": noteVector, "summary": summaryVector, "pass": passVector,
		"adjudication": adjudicationVector, "run": runVector, "state": stateVector,
	})
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func refusalCode(err error) string {
	if r, ok := machine.IsRefusal(err); ok && r.Fix != "" {
		return r.Code
	}
	return fmt.Sprint(err)
}

// hasMembers fails unless got, as JSON, has all that want has.
func hasMembers(t *testing.T, got, want any) {
	t.Helper()
	text, err := json.Marshal(got)
	noError(t, err)
	if !coversJSON(vectors.As[any](t, text), want) {
		t.Errorf("got %s\nwant %v", text, want)
	}
}

// coversJSON compares texts without trailing line ends, and takes null for an empty list.
func coversJSON(got, want any) bool {
	switch want := want.(type) {
	case jsonObject:
		members, ok := got.(jsonObject)
		for name := range want {
			member, present := members[name]
			ok = ok && present && coversJSON(member, want[name])
		}
		return ok
	case []any:
		items, _ := got.([]any)
		return slices.EqualFunc(items, want, coversJSON)
	case string:
		text, ok := got.(string)
		return ok && strings.TrimRight(text, "\r\n") == strings.TrimRight(want, "\r\n")
	}
	return got == want
}

type bounceVector struct {
	Document, Input, Output, Marker, Text   string
	Converged, Conforming, Ambiguous, Final bool
	Decidable                               string
	N, Retries                              json.RawMessage
	Agents, Outputs                         []string
	Notes                                   []any
	State                                   json.RawMessage
	Files                                   map[string]string
	Expected                                jsonObject
}

func documentVector(t *testing.T, raw json.RawMessage) {
	c := vectors.As[bounceVector](t, raw)
	s := plainMarkers.Scan(c.Document)
	hasMembers(t, jsonObject{"notes": s.Counts, "raw": s.Raw}, c.Expected)
	hasMembers(t, s.Notes, c.Notes)
	hasMembers(t, len(s.Notes) == 0, c.Converged)
}

func noteVector(t *testing.T, raw json.RawMessage) {
	c := vectors.As[bounceVector](t, raw)
	defect := bounce.Note{Marker: c.Marker, Text: c.Text}.Defect()
	switch {
	case c.Ambiguous || c.Conforming == (defect == ""):
	case defect == "" && c.Decidable == "meaning":
		t.Skipf("only a reader can tell that %q does not conform", c.Text)
	default:
		t.Errorf("%q has the defect %q", c.Text, defect)
	}
}

func summaryVector(t *testing.T, raw json.RawMessage) {
	c := vectors.As[bounceVector](t, raw)
	j := plainMarkers.JudgePass("", c.Output, false)
	hasMembers(t, j.Document, c.Document)
	hasMembers(t, jsonObject{"notes": j.After, "raw": j.Raw}, c.Expected)
}

func passVector(t *testing.T, raw json.RawMessage) {
	c := vectors.As[bounceVector](t, raw)
	j := plainMarkers.JudgePass(c.Input, c.Output, c.Final)
	hasMembers(t, jsonObject{"accept": j.Accepted, "violations": j.Violations, "before": j.Before, "after": j.After, "resolved": j.Resolved, "kept": j.Kept, "added": j.Added}, c.Expected)
}

func adjudicationVector(t *testing.T, raw json.RawMessage) {
	c := vectors.As[bounceVector](t, raw)
	j := plainMarkers.JudgeAdjudication(c.Input, c.Output)
	hasMembers(t, jsonObject{"accept": j.Accepted, "report": j.Report, "document": j.Document, "raw": j.Raw}, c.Expected)
}

// runVector compares what the run leaves in its folder.
func runVector(t *testing.T, raw json.RawMessage) {
	c, dir := vectors.As[bounceVector](t, raw), t.TempDir()
	config := bounce.Config{Agents: c.Agents}
	if json.Unmarshal(c.N, &config.Passes) != nil || c.Retries != nil && json.Unmarshal(c.Retries, &config.Retries) != nil {
		wantRefusedBudget(t, c)
		return
	}
	r, err := bounce.Start(config, c.Input)
	if err != nil {
		hasMembers(t, jsonObject{"result": refusalCode(err), "exit_zero": false, "calls": 0, "passes_run": 0}, c.Expected)
		return
	}
	w, err := folder.Create(dir, "vector.md", r, time.Time{})
	noError(t, err)
	for _, output := range c.Outputs {
		if result, err := r.Submit(output); err == nil {
			noError(t, w.Record(result, output, ""))
		}
	}
	noError(t, w.Finish(time.Time{}))
	a, err := folder.Read(dir)
	noError(t, err)
	a.State.Passes = slices.DeleteFunc(a.State.Passes, func(p bounce.StatePass) bool { return p.Role == bounce.Adjudicator })
	conforming, _ := os.ReadFile(filepath.Join(dir, folder.ConformingFile)) // not every run has one
	s := plainMarkers.Scan(r.Final())
	hasMembers(t, jsonObject{
		"result": r.Outcome, "exit_zero": r.Outcome.Succeeded(), "calls": r.Calls, "passes_run": min(r.Pass, config.Passes), "document": a.Final,
		"last_conforming": string(conforming), "report": r.Report, "notes": s.Counts, "raw": s.Raw, "state": a.State,
	}, c.Expected)
}

// wantRefusedBudget judges a budget that is not a whole number. No [bounce.Config] holds
// one, so it can arrive only in an action, whose decoder must refuse it.
func wantRefusedBudget(t *testing.T, c bounceVector) {
	kinds := bounce.New().Kinds()
	start := kinds[slices.IndexFunc(kinds, func(k machine.Kind) bool { return k.Name == string(bounce.KindStart) })]
	body := jsonObject{"document": c.Input, "agents": c.Agents, "passes": c.N}
	if c.Retries != nil {
		body["retries"] = c.Retries
	}
	text, err := json.Marshal(body)
	noError(t, err)
	_, err = start.Decode(text)
	result := refusalCode(err)
	if r, ok := machine.IsRefusal(err); ok && (strings.Contains(r.Message, "passes") || strings.Contains(r.Message, "retries")) {
		result = bounce.CodeInvalidBudget // on the wire, a value of the wrong type is malformed
	}
	hasMembers(t, jsonObject{"result": result, "exit_zero": false, "calls": 0, "passes_run": 0}, c.Expected)
}

func stateVector(t *testing.T, raw json.RawMessage) {
	c := vectors.As[bounceVector](t, raw)
	state, err := bounce.ParseStateFile(c.State)
	var passes []jsonObject
	for _, p := range state.Passes {
		s := plainMarkers.Scan(c.Files[p.OutputClean])
		passes = append(passes, jsonObject{"pass": p.Pass, "contested": s.Counts.Contested, "clarify": s.Counts.Clarify, "total_markers": s.Counts.Total(), "word_count": s.Words})
	}
	hasMembers(t, jsonObject{"accept": err == nil, "passes": passes}, c.Expected)
	if err == nil {
		hasMembers(t, state, vectors.As[any](t, c.State))
	}
}
