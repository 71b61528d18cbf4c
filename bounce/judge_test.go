package bounce_test

import (
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func problemsOf(list []bounce.Finding) string {
	var names []string
	for _, f := range list {
		names = append(names, string(f.Type))
	}
	return strings.Join(names, " ")
}

func TestDeletedHiddenAndDefectiveNotesAreReported(t *testing.T) {
	const head, note = "# Plan\nShip it.\n## Risks\n", "[CONTESTED] Too slow; use 2.\n"
	const input = head + "Retry 5 times.\n" + note
	for output, want := range map[string]string{
		input:                                        "",
		head + "Retry 2 times.\n":                    "",
		head + "Retry 5 times.\n":                    "deleted_without_edit",
		head:                                         "deleted_with_text",
		"# Plan\nShip it soon.\n":                    "deleted_with_section",
		"```markdown\n" + note + "```\n" + input:     "hidden_in_code",
		head + "```\n" + note:                        "hidden_in_code unclosed_fence",
		input + "[CONTESTED] I don't agree!":         "no_alternative",
		input + "[CLARIFY] Hm. What for?":            "open_question",
		input + "[CLARIFY] Unclear. Is it per call?": "",
		input + "[CLARIFY] How often: 1, 2, 3?":      "",
		input + "[CLARIFY] Is it wrong?":             "",
		input + "[CLARIFY] Why, then?":               "open_question",
		input + "[CLARIFY] What: (A) x (B) y":        "",
		input + "[CLARIFY] How, x or y?":             "",
		input + "[CLARIFY] Is (a) meant?":            "",
		input + "[CLARIFY] Hm. . Explain.":           "open_question",
		input + "[CONTESTED] No, 3.":                 "",
		input + "\n[CLARIFY]":                        "empty_note misplaced_note",
	} {
		if j := plainMarkers.JudgePass(input, output, false); !j.Accepted || problemsOf(j.Warnings) != want {
			t.Errorf("%q: %+v, want %q", output, j, want)
		}
	}
}

func TestOnlyAnAppendedSummaryIsCut(t *testing.T) {
	const summary = "## HUMAN SUMMARY\nText.\n"
	for _, c := range []struct{ input, document, appended string }{
		{"A\n" + summary, "B\n" + summary, ""},
		{"A\n" + summary, "B\n" + summary, summary},
		{"A", "B\n```\n" + summary + "```\n", ""},
		{"A", "B\n", summary + "```\nx\n```\n"},
		{"A", "B\n```\n", summary},
	} {
		if got := plainMarkers.JudgePass(c.input, c.document+c.appended, true).Document; got != c.document {
			t.Errorf("%q: got %q", c, got)
		}
	}
}

func TestAnAdjudicationNeedsAReasonedChoiceUnderEachNotesMarker(t *testing.T) {
	for report, want := range map[string]string{
		"- [LEGAL] a -> CHOSE: b | WHY: c":                   "",
		"  * [LEGAL] a -> CHOSE: b | WHY: c":                 "",
		"> [LEGAL] a -> CHOSE: b | WHY: c":                   "missing_choice",
		"- [CLARIFY] a -> CHOSE: b | WHY: c":                 "missing_choice",
		"- [LEGAL] a -> CHOSE: | WHY: c":                     "missing_choice",
		"- [LEGAL] a -> CHOSE: b | WHY:":                     "missing_choice",
		"## HUMAN SUMMARY\n- [LEGAL] a -> CHOSE: b | WHY: c": "missing_choice",
		"- [LEGAL] a -> CHOSE: b | WHY: \xff":                "output_not_text",
		strings.Repeat("x", bounce.MaxOutput):                "output_too_large",
	} {
		if j := (bounce.Markers{"[LEGAL]"}).JudgeAdjudication("A.\n[LEGAL] Cap it.", "B.\n## ADJUDICATION REPORT\n"+report); problemsOf(j.Violations) != want {
			t.Errorf("%.60q: %v, want %q", report, j.Violations, want)
		}
	}
}

func TestTheLargestHostileDocumentsAreJudgedWithinBounds(t *testing.T) {
	testmode.E2E(t)
	half := func(s string) string { return strings.Repeat(s, bounce.MaxDocument/2/len(s)-2) }
	for _, document := range []string{half(" ") + half("[CLARIFY]"), "# " + half("a ") + half("\n[CLARIFY]"), "[CLARIFY]" + half("a\n") + half("`[")} {
		began := time.Now()
		j := plainMarkers.JudgePass(document, strings.ReplaceAll(document, "[CLARIFY]", "[CLARIFY]b")[:len(document)], true)
		if j.Accepted || len(j.Violations) > 100 || len(j.Warnings) > 100 || time.Since(began) > time.Minute {
			t.Errorf("%.20q: %d violations and %d warnings after %v", document, len(j.Violations), len(j.Warnings), time.Since(began))
		}
	}
	if j := plainMarkers.JudgePass("A", strings.Repeat("x", bounce.MaxDocument+1), false); problemsOf(j.Violations) != "output_too_large" {
		t.Error(j.Violations)
	}
}

func TestANoteUnderAnotherMarkerIsNew(t *testing.T) {
	if j := plainMarkers.JudgePass("A.\n[CLARIFY] B or C.", "A.\n[CONTESTED] B or C.", true); problemsOf(j.Violations) != "new_note" {
		t.Error(j.Violations)
	}
}

func TestANoteEndsAtAHeadingAndNamesOnlyTheStartOfItsOwn(t *testing.T) {
	n := plainMarkers.Scan("# " + strings.Repeat("€", 100) + "\n[CLARIFY] A or B?\n## Next\nText.").Notes[0]
	if n.Text != "A or B?" || n.Section != strings.Repeat("€", 66) {
		t.Errorf("%+v", n)
	}
}

func TestWhatOnlyResemblesAMarkerIsReported(t *testing.T) {
	for text, want := range map[string]int{
		"[contested] [CONTESTED: too high] [ CLARIFY ] [Security]":                                     4,
		"[CLARIFY: which\nof them?]":                                                                   1,
		"[CONTESTED] [SECURITY] [clarifying] `[contested]` [clarify this](url)\n```\n[contested]\n```": 0,
	} {
		if got := (bounce.Markers{"[SECURITY]"}).Malformed(text); len(got) != want {
			t.Errorf("%q: %v", text, got)
		}
	}
}

func TestLostTextIsToldFromAnEdit(t *testing.T) {
	const note = "[CLARIFY] A or B?\n"
	for _, c := range [][3]string{
		{"a b c d", "a b", ""},
		{"a b c d e", "a b", "text_lost"},
		{"# a\nb", "a b", "headings_lost"},
		{"# a\nb c\n# d\n" + note, "# a\nb c\n", "deleted_with_section"},
		{"# ?\na\n" + note, "# b\nc", ""},
		{"```\na\n```\n" + note, "```\nb\n```\n", ""},
		{"a\n> " + note + "\n", "a\n", "deleted_without_edit"},
		{"a\n---\n" + note, "a\n", "deleted_with_text"},
		{"a\n", "a\n" + note, ""},
	} {
		if got := plainMarkers.JudgePass(c[0], c[1], false).Warnings; problemsOf(got) != c[2] || len(got) != len(strings.Fields(c[2])) {
			t.Errorf("%q: %v", c, got)
		}
	}
}

func TestOnlyAMarkdownHeadingEndsANote(t *testing.T) {
	for line, heading := range map[string]bool{"###### a": true, "#\ta": true, "#": true, "   # a": true, "    # a": false, "####### a": false, "#a": false, "\ta": false} {
		notes := plainMarkers.Scan("[CLARIFY] x\n" + line + "\n[CLARIFY] y").Notes
		if (notes[0].Text == "x") != heading || !heading && notes[1].Section != "" {
			t.Errorf("%q: %+v", line, notes)
		}
	}
}

func TestACustomNoteIsCountedAndAChoiceWithoutAMarkerIsNot(t *testing.T) {
	j := bounce.Markers{"[LEGAL]"}.JudgeAdjudication("A.\n[LEGAL] Cap it.", "B.\n## ADJUDICATION REPORT\n- a -> CHOSE: b | WHY: c")
	if j.Before != (bounce.Counts{Custom: 1}) || j.Report != nil {
		t.Errorf("%+v", j)
	}
}
