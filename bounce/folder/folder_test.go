package folder

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/machine"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestARunCanBeReadAfterEveryPassWhateverItsAgentsAreCalled(t *testing.T) {
	const report = "## ADJUDICATION REPORT\n\n- [CLARIFY] a -> CHOSE: B | WHY: c\n"
	dir := t.TempDir()
	run, err := bounce.Start(bounce.Config{Passes: 1, Agents: []string{"/../../a", strings.Repeat("b", 256)}}, "A.\n")
	check(t, err)
	w, err := Create(dir, "a.md", run, time.Now())
	check(t, err)
	for i, output := range []string{"A.\n[CLARIFY] Or B?\n", "B.\n" + report} {
		result, err := run.Submit(output)
		check(t, err)
		check(t, w.Record(result, output, ""))
		a, err := Read(dir)
		check(t, err)
		raw, err := fs.ReadFile(os.DirFS(dir), a.State.Passes[i].OutputRaw)
		if err != nil || string(raw) != output || a.Baseline != "A.\n" || a.Passes[i] != result.Document || a.Final != result.Document || a.State.Status != "running" {
			t.Errorf("%+v: %v", a, err)
		}
		check(t, w.Finish(time.Now()))
	}
	if got, err := os.ReadFile(filepath.Join(dir, ReportFile)); string(got) != report {
		t.Errorf("%q, %v", got, err)
	}
	check(t, os.Remove(filepath.Join(dir, stateFile)))
	if a, err := Read(dir); err != nil || len(a.Passes) != 2 || a.Score().Source != "artifacts" {
		t.Errorf("without state.json: %+v, %v", a, err)
	}
}

func TestReadRefusesDamagedAndHostileFolders(t *testing.T) {
	const begin = `{"schema":"bounce-state/1.1",`
	dir := t.TempDir()
	check(t, os.CopyFS(dir, fstest.MapFS{"secret": {}, "run/" + baselineFile: {}, "run/" + workingFile: {}, "run/huge": {Data: make([]byte, bounce.MaxOutput+1)}}))
	for state, want := range map[string]string{
		begin + `"baseline_file":"../secret"}`:     CodeInvalidRun,
		begin + `"final_file":"huge"}`:             CodeInvalidRun,
		begin + `"passes":[{"pass":1}]}`:           CodeInvalidRun,
		begin + `"custom_markers":[""]}`:           bounce.CodeInvalidMarker,
		begin + `"passes":7}`:                      bounce.CodeInvalidState,
		begin:                                      bounce.CodeInvalidState,
		`{"schema":"bounce-state/2.0","passes":7}`: bounce.CodeUnsupportedSchema,
	} {
		check(t, os.WriteFile(filepath.Join(dir, "run", stateFile), []byte(state), 0o600))
		_, err := Read(filepath.Join(dir, "run"))
		if r, ok := machine.IsRefusal(err); !ok || r.Code != want {
			t.Errorf("%s: %v, want %s", state, err, want)
		}
	}
}

func refusedWith(err error, code string) bool {
	r, ok := machine.IsRefusal(err)
	return ok && r.Code == code
}

func started(t *testing.T) (dir string, run *bounce.Run, w *Writer) {
	dir = t.TempDir()
	run, err := bounce.Start(bounce.Config{Passes: 1, Agents: []string{"a", "b"}}, "A.\n")
	check(t, err)
	w, err = Create(dir, "a.md", run, time.Now())
	check(t, err)
	return dir, run, w
}

func TestAFolderHasTheFilesOfItsOutcome(t *testing.T) {
	for _, c := range []struct{ output, stderr, status, files string }{
		{"B.", "", "complete", "final.md original-input.md pass-1-attempt-1.json pass-1-clean.md pass-1-reviewer-a-raw.md"},
		{"", "oops", "aborted", "last-conforming.md original-input.md pass-1-attempt-1-rejected.md pass-1-attempt-1-stderr.log pass-1-attempt-1.json"},
	} {
		dir, run, w := started(t)
		result, err := run.Submit(c.output)
		check(t, err)
		check(t, w.Record(result, c.output, c.stderr))
		run.Abort("interrupted")
		check(t, w.Finish(time.Now()))
		files, _ := fs.Glob(os.DirFS(dir), "*")
		if a, err := Read(dir); a.State.Status != c.status || strings.Join(files, " ") != c.files+" state.json working.md" {
			t.Errorf("%v, %+v: %v", files, a.State, err)
		}
		if _, err := Create(dir, "a.md", run, time.Now()); !refusedWith(err, CodeNotEmpty) {
			t.Errorf("a second run: %v", err)
		}
	}
}

func TestNothingIsWrittenAfterAFailure(t *testing.T) {
	dir, run, w := started(t)
	obstacle := filepath.Join(dir, cleanFile(1))
	check(t, os.Mkdir(obstacle, 0o700))
	result, err := run.Submit("B.")
	check(t, err)
	if err := w.Record(result, "B.", ""); !refusedWith(err, CodeUnwritable) {
		t.Error(err)
	}
	check(t, os.Remove(obstacle))
	if a, err := Read(dir); err != nil || a.Final != "A.\n" {
		t.Errorf("%+v: %v", a, err)
	}
}

func TestReadTakesTheLargestRunAndOnlyFiles(t *testing.T) {
	dir, files := t.TempDir(), fstest.MapFS{baselineFile: {}, workingFile: {Data: make([]byte, bounce.MaxOutput)}}
	for i := range bounce.MaxPasses + 2 {
		files[cleanFile(i+1)] = &fstest.MapFile{}
	}
	check(t, os.CopyFS(dir, files))
	if _, err := Read(dir); !refusedWith(err, CodeInvalidRun) {
		t.Errorf("a pass too many: %v", err)
	}
	check(t, os.Remove(filepath.Join(dir, cleanFile(bounce.MaxPasses+2))))
	_, err := Read(dir)
	check(t, err)
	check(t, os.Mkdir(filepath.Join(dir, stateFile), 0o700))
	if _, err := Read(dir); err == nil || !strings.Contains(err.Error(), "not a file") {
		t.Error(err)
	}
}
