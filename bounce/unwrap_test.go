package bounce_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/internal/base/feature"
)

// ticks writes backticks, which a raw string cannot hold, for apostrophes.
func ticks(text string) string { return strings.ReplaceAll(text, "'", "`") }

const (
	policy    = "# Leave\n\nStaff get 25 days of leave a year.\n[CONTESTED] Too few. Make it 28 days.\n\nRequests go to the team lead.\n"
	withCode  = "# Setup\n\nInstall the tools first.\n\n'''sh\nmake tools\n'''\n\nThen run the tests.\n\n'''\nmake test\n'''\n"
	restruct  = "Leave\n~~~~~\n\nStaff get 25 days.\n[CONTESTED] Make it 28 days.\n\nPay\n~~~~~\n\nMonthly.\n"
	wrappedIn = "'''markdown\n" + policy + "'''\n"
)

func firstPass(t testing.TB, format bounce.Format, input, output string) bounce.Result {
	t.Helper()
	run, err := bounce.Start(bounce.Config{Passes: 3, Agents: []string{"ada", "ben"}, Format: format}, ticks(input))
	noError(t, err)
	result, err := run.Submit(ticks(output))
	noError(t, err)
	return result
}

func TestWhatAModelPutsAroundADocumentIsRemoved(t *testing.T) {
	t.Parallel()
	for _, input := range []string{policy, withCode} {
		for _, form := range []string{
			"'''markdown\nDOC'''", "'''\nDOC'''\n", "''''md\r\nDOC''''\r\n", "~~~\nDOC~~~\n",
			"Here is the revised document:\n\n'''markdown\nDOC'''\n",
			"Voici le texte.\n'''\nDOC'''\n\n### Changes\n\n* None.\n",
			"'''markdown\nDOC'''\n## HUMAN SUMMARY\nI ran:\n'''\nlint\n'''\n",
			"'''markdown\nDOC## HUMAN SUMMARY\nNothing.\n'''\n",
			"Sure! I have updated the draft.\n\n---\n\nDOC\n---\n\nHope this helps!",
			"Hier ist das Dokument:\n\nDOC", "DOC\nLet me know if you want more changes.\n",
			"<think>\nA [CLARIFY] note?\n</think>\n\nDOC", "Hm, a [CLARIFY] note?\n</think>\n'''md\nDOC'''",
			"Thinking...\nHm.\n...done thinking.\n\nDOC", bounce.DocumentLine + "\nDOC",
		} {
			got := firstPass(t, "", input, strings.NewReplacer("DOCUMENT", "DOCUMENT", "DOC", input).Replace(form))
			if got.Document != ticks(input) || !slices.Contains(got.Warnings, bounce.Finding{Type: bounce.WrapperRemoved}) {
				t.Errorf("%q gives %q, %v", form, got.Document, got.Violations)
			}
		}
	}
	if got := firstPass(t, "", policy, "'''\nAll new words.\n'''"); got.Document != "All new words.\n" {
		t.Errorf("a rewritten document in a fence gives %q", got.Document)
	}
	if got := firstPass(t, bounce.Text, restruct, "'''rst\n"+restruct+"'''\n"); got.Document != restruct {
		t.Errorf("reStructuredText in a fence gives %q, %v", got.Document, got.Violations)
	}
}

func TestADocumentKeepsItsOwnFencesAndPhrases(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]string{
		{"'''go\nx := 1\n'''\n", "'''go\nx := 2\n'''\n"},
		{"Run this:\n'''sh\nrun this\n'''\n", "Execute:\n'''sh\nrun this now\n'''\n"},
		{"Use make.\n", "Build it so:\n'''sh\nmake all\n'''\n"},
		{policy, "'''yaml\nowner: hr\n'''\n" + policy},
		{policy, "'''md\nsample\n'''\n" + policy + "'''sh\nleave --days 25\n'''\n"},
		{"Here is the draft of our offer.\nWe pay 5.\n", "Here is the final draft of our offer.\nWe pay 6.\n"},
		{"Dear Sam,\nWe meet at noon.\n", "Dear Sam,\nWe meet at noon.\nLet me know if that suits you.\n"},
		{"We pay 5.\nLet me know of any changes.\n", "We pay 6.\nPlease let me know of any changes.\n"},
		{"We pay 5.\n", "Terms:\nWe pay 5.\n"},
		{"Models print\n</think>\nat the end.\n", "Some models print\n</think>\nat the end.\n"},
		{"Models reason.\n", "Models reason in\n<think>\nblocks\n</think>\nfirst.\n"},
		{"Red is \x1b[31m.\n", "Red is \x1b[31m, always.\n"},
		{restruct, "~~~~~~\nPolicy\n~~~~~~\n\n" + restruct},
	} {
		if got := firstPass(t, "", c[0], c[1]); got.Document != ticks(c[1]) {
			t.Errorf("%q gives %q, %v", c[1], got.Document, got.Violations)
		}
	}
}

func TestADamagedOutputIsRejectedWithTheCause(t *testing.T) {
	t.Parallel()
	for output, want := range map[string]bounce.Problem{
		strings.Replace(policy, "leave", "le\x1b[2D\x1b[K\nleave", 1): bounce.ControlCharacters,
		"<think>\n" + policy:                      bounce.WrappedOutput,
		"'''markdown\nAll new words, cut o":       bounce.WrappedOutput,
		"# My answer\n\n" + wrappedIn:             bounce.WrappedOutput,
		"'''\n" + policy + "'''\nnew\n'''\n'''\n": bounce.WrappedOutput,
	} {
		if got := firstPass(t, "", policy, output); got.Accepted || got.Violations[0].Type != want {
			t.Errorf("%q gives %q, %v; want %s", output, got.Document, got.Violations, want)
		}
	}
}

func TestAnAdjudicationIsUnwrappedWithItsReport(t *testing.T) {
	t.Parallel()
	for _, output := range []string{"'''md\n" + decidedClause + "'''", "'''md\n" + strings.Replace(decidedClause, "##", "'''\n##", 1)} {
		if j := (bounce.Markers{}).JudgeAdjudication(disputedClause, ticks(output)); !j.Accepted || j.Document != "Pay in 21 days.\n\n" {
			t.Errorf("%q gives %+v", output, j)
		}
	}
}

func TestEveryMarkerCountsInWhatIsNotMarkdown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		format   bounce.Format
		document string
		notes    int
	}{
		{bounce.Text, "A ''quote\n[CLARIFY] A'' or ''[CLARIFY] B''\n'''\n[CONTESTED] Use C.\n", 3},
		{"", restruct, 1}, {"", wrappedIn, 1},
		{"", "For example:\n~~~~\n[CONTESTED] Use C.\n~~~~\n", 0}, {"", "So:\n~~~\n[CONTESTED] Use C.\n~~~\n", 0},
	} {
		if got := firstPass(t, c.format, c.document, c.document); got.After.Total() != c.notes || !got.Accepted {
			t.Errorf("%q: %+v", c.document, got.Judgement)
		}
	}
}

func TestARunKeepsTheRulesOfTheVersionThatItBeganUnder(t *testing.T) {
	t.Parallel()
	old := startAt(t, 1, nil)
	if _, err := old.Do("sam", bounce.KindStart, bounce.StartBody{Document: clause, Agents: []string{"ada", "ben"}, Passes: 2, Format: bounce.Text}); !refusedWith(err, "malformed") {
		t.Errorf("a format under version 1: %v", err)
	}
	old.Version = feature.Latest
	current := old.another(nil)
	for _, b := range []benchRun{old, current} {
		b.Must("ada", bounce.KindPass, b.answer(ticks("'''md\n"+disputedClause+"'''\n")))
	}
	current.Must("ben", bounce.KindPass, current.answer(clause))
	if v := old.view(); v.Rules != 0 || v.Calls != 1 || v.Outcome != bounce.Converged || current.view().Document != clause {
		t.Fatalf("%+v and %+v", v, current.view())
	}
	for _, c := range []struct{ run, other benchRun }{{old, current}, {current, old}} {
		end, start := c.run.view().Status, c.run.entry(0).Action
		replays := func(r *bounce.Replay, err error) bool {
			for call := 1; err == nil && call <= end.Calls; call++ {
				_, _, err = r.Pass(c.run.entry(call).Action)
			}
			return err == nil && r.End(end) == nil
		}
		if !replays(bounce.NewReplay(start)) || !replays(bounce.NewReplayOf(end, start)) || replays(bounce.NewReplayOf(c.other.view().Status, start)) {
			t.Errorf("the replay of the run with the rules %d", end.Rules)
		}
	}
}

// FuzzUnwrap wants an unchanged document left alone, and nothing invented.
func FuzzUnwrap(f *testing.F) {
	f.Add(ticks(withCode), ticks("Sure:\n'''md\n"+withCode+"'''\nHope this helps"))
	f.Add(restruct, "<think></think>\nHere is the draft\n---\n"+policy)
	f.Fuzz(func(t *testing.T, input, output string) {
		if j := (bounce.Markers{}).JudgePass(input, output, false); len(j.Document) > len(output) {
			t.Errorf("%q gives %q", output, j.Document)
		}
		if j := (bounce.Markers{}).JudgePass(input, input, false); bounce.CheckDocument(input) == nil && j.Document != input {
			t.Errorf("%q unchanged gives %q, %v", input, j.Document, j.Violations)
		}
	})
}

func TestWarningsAboutNotesChangeOnlyWithTheVersion(t *testing.T) {
	t.Parallel()
	old := startAt(t, 1, nil)
	old.Version = feature.Latest
	current := old.another(nil)
	for b, want := range map[*benchRun]bounce.Problem{&old: bounce.MisplacedNote, &current: bounce.OneInterpretation} {
		var answer bounce.PassAnswer
		noError(t, json.Unmarshal(b.Must("ada", bounce.KindPass, b.answer(strings.TrimSpace(clause)+"\n\u2003[CLARIFY] (A) monthly. (B)\n")), &answer))
		if w := answer.Result.Warnings; len(w) != 1 || w[0].Type != want {
			t.Errorf("%+v, want %s", w, want)
		}
	}
	for text, want := range map[string]bounce.Problem{"(A) daily (B) daily.": bounce.OneInterpretation, "Is it (A) or (B)?": "", "(A) 1.5 (B) 15": "", "(A) x (B) (C) y": ""} {
		if got := (bounce.Note{Marker: bounce.Clarify, Text: text}).Defect(); got != want {
			t.Errorf("%q has the defect %q, want %q", text, got, want)
		}
	}
}
