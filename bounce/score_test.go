package bounce_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/bounce/folder"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

func fatesOf(s bounce.Score) (fates []string) {
	for _, e := range s.Ledger {
		fates = append(fates, string(e.Fate))
	}
	return fates
}

func TestVectorsOfTheReferenceScorer(t *testing.T) {
	runs := vectors.Reference(t, "references/data/bounce-runs")
	for _, name := range []string{"resolved-with-edit", "expired-at-final", "deleted-with-section", "rubber-stamp"} {
		t.Run(name, func(t *testing.T) {
			a, err := folder.Read(filepath.Join(runs, name))
			noError(t, err)
			text, err := os.ReadFile(filepath.Join(runs, name, "EXPECTED.json"))
			noError(t, err)
			s, want := a.Score(), vectors.As[jsonObject](t, text)
			named, _ := want["failing_checks_include"].([]any)
			d := s.Dimensions
			hasMembers(t, jsonObject{
				"overall_pass": s.Pass, "mode": s.Mode, "source": s.Source, "pass_count": s.PassCount, "ledger_fates": fatesOf(s),
				"failing_checks_include": slices.DeleteFunc(s.Failed(), func(check string) bool { return !slices.Contains(named, any(check)) }),
				"dimensions_pass":        jsonObject{"loop_execution": d.Loop.Pass, "structural_preservation": d.Structure.Pass, "scope_discipline": d.Scope.Pass, "material_engagement": d.Engagement.Pass},
			}, want)
		})
	}
}

func TestEachCheckOfTheScorerCanFail(t *testing.T) {
	const head = "# Plan\n## Goal\nThe shop must answer every order within 2 seconds, even on the busiest day.\n## Cost\nLittle.\n"
	const input, good = head + "## Risk\nNone.\n", head + "## Risk\nFire.\n"
	const noted = input + "[CONTESTED] Name fire.\n"
	for i, c := range []struct {
		state        bounce.StateFile
		passes       []string
		failed, fate string
	}{
		{passes: []string{noted, noted, good}, fate: "resolved"},
		{passes: []string{noted, noted, noted, good}, fate: "expired"},
		{passes: []string{noted, noted}, failed: "final_markers", fate: "unresolved"},
		{passes: []string{noted, head, good}, failed: "no_deletion_convergence", fate: "deleted-with-section"},
		{passes: []string{noted, head}, failed: "no_deletion_convergence heading_retention marker_heading_retention", fate: "deleted-with-section"},
		{passes: []string{input, input}, failed: "zero_marker_input_changed material_edit"},
		{passes: []string{good}, failed: "expected_passes"},
		{passes: []string{"", good}, failed: "no_empty_pass"},
		{passes: []string{good, strings.Replace(good, "must", "may", 1)}, failed: "anchor_retention"},
		{passes: []string{good, "must 2"}, failed: "heading_retention word_ratio heading_ratio no_destructive_churn"},
		{passes: []string{good, good + "## A\n## B\nc"}, failed: "word_ratio heading_ratio"},
		{passes: []string{good, good + "## A\n## B\nc"}, state: bounce.StateFile{Mode: "compose"}},
		{passes: []string{good, good}, state: bounce.StateFile{Mode: "chain", Status: "aborted"}, failed: "run_not_aborted expected_passes"},
		{passes: []string{good, good}, state: bounce.StateFile{ConvergenceStatus: new(bounce.Stuck)}, failed: "convergence_not_stuck"},
	} {
		s := bounce.Artifacts{State: c.state, Baseline: input, Passes: c.passes, Final: c.passes[len(c.passes)-1]}.Score()
		if strings.Join(s.Failed(), " ") != c.failed || strings.Join(fatesOf(s), " ") != c.fate || s.Pass != (c.failed == "") {
			t.Errorf("case %d fails %v with the fates %v", i, s.Failed(), fatesOf(s))
		}
	}
}

func TestTwentyFiveChangedWordsAreAMaterialEditOfALongDocument(t *testing.T) {
	input := strings.Repeat("old ", 1000)
	for changed, want := range map[int]bool{24: false, 25: true} {
		output := strings.Replace(input, "old", "new", changed)
		if s := (bounce.Artifacts{Baseline: input, Passes: []string{input, output}, Final: output}).Score(); s.Pass != want {
			t.Errorf("%d words: %v", changed, s.Checks())
		}
	}
}

func TestWhatTheScorerMeasuresAndWhereItDrawsTheLine(t *testing.T) {
	const note = "[CLARIFY] x\n"
	edited := func(changed, of int) string { return strings.Repeat("2 ", changed) + strings.Repeat("1 ", of-changed) }
	for _, c := range []struct{ check, before, after, want string }{
		{"zero_marker_input_changed", edited(0, 1000), edited(1, 1000), "false 0.1%"},
		{"zero_marker_input_changed", note, note, "absent"},
		{"material_edit", edited(0, 100), edited(3, 100), "true"},
		{"no_destructive_churn", edited(0, 10), edited(6, 10), "true"},
		{"marker_heading_retention", note + "# a\n" + note + "[CONTESTED] y\n# b\n" + note, "# a", "false 50%"},
		{"no_deletion_convergence", note, "a", "true"},
		{"anchor_retention", "`" + strings.Repeat("x", 60) + "`", "a", "false"},
		{"anchor_retention", "`" + strings.Repeat("x", 61) + "`", "a", "true"},
		{"anchor_retention", "```\nmust\n```", "a", "true"},
		{"heading_ratio", "# a\n#### b\n##### c", "# a", "false 50%"},
		{"heading_retention", "# a\n## b\n### c\n#### d", "## b", "false 50%"},
	} {
		got := "absent"
		for _, check := range (bounce.Artifacts{Baseline: c.before, Passes: []string{c.after}, Final: c.after}).Score().Checks() {
			if check.Name == c.check {
				got = fmt.Sprintf("%t %s", check.OK, check.Detail)
			}
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%.40q: %s", c, got)
		}
	}
	if s := (bounce.Artifacts{}).Score(); slices.Contains(s.Failed(), "zero_marker_input_changed") || s.Source != "artifacts" {
		t.Errorf("without passes and state: %+v", s)
	}
}

func TestTheLedgerIsSortedByMarkerHeadingAndText(t *testing.T) {
	var got string
	for _, e := range (bounce.Artifacts{Baseline: "# b\n[CLARIFY] y\n[CLARIFY] x\n# a\n[CONTESTED] w\n[CLARIFY] z"}).Score().Ledger {
		got += e.Text
	}
	if got != "zxyw" {
		t.Error(got)
	}
}

func TestWritingACopyOfAStateFileLeavesTheOriginalAlone(t *testing.T) {
	state, err := bounce.ParseStateFile([]byte(`{"schema":"bounce-state/1.1"}`))
	noError(t, err)
	other := state
	other.CustomMarkers = bounce.Markers{"[LEGAL]"}
	hasMembers(t, other, jsonObject{"custom_markers": []any{"[LEGAL]"}})
	if text, _ := json.Marshal(state); strings.Contains(string(text), "LEGAL") || (bounce.Artifacts{State: state}).Score().Source != "state" {
		t.Errorf("%s", text)
	}
}
