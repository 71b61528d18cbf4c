package bounce_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/bounce"
)

// modelAnswer is an output whose content is known without parsing it.
type modelAnswer struct {
	text     string
	notes    []string
	choices  int
	unusable bool
}

// modelRun is the protocol as nested loops. ask is told the pass and the input.
func modelRun(passes, retries int, current modelAnswer, ask func(int, modelAnswer) modelAnswer) (outcome bounce.Outcome, document, conforming string) {
	var last modelAnswer
	for pass := 1; pass <= passes; pass++ {
		for range retries + 1 {
			if last = ask(pass, current); last.unusable {
				if last = ask(pass, current); last.unusable {
					return bounce.Aborted, current.text, current.text
				}
			}
			if len(last.notes) == 0 {
				return bounce.Converged, last.text, last.text
			}
			if pass < passes {
				current = last
				break
			}
		}
	}
	if a := ask(passes+1, last); !a.unusable && len(a.notes) == 0 && a.choices >= len(last.notes) {
		return bounce.Adjudicated, a.text, a.text
	}
	return bounce.Stuck, last.text, current.text
}

func drawAnswer(t *rapid.T, call int, adjudication bool) (a modelAnswer, output string) {
	if rapid.IntRange(0, 5).Draw(t, "usable") == 3 {
		return modelAnswer{unusable: true}, rapid.SampledFrom([]string{"", "\xff", "## HUMAN SUMMARY\nDone."}).Draw(t, "output")
	}
	if !adjudication || rapid.Bool().Draw(t, "leaves notes") {
		a.notes = rapid.SliceOfN(rapid.SampledFrom([]string{"Use A.", "Use B.", "Use C."}), 0, 4).Draw(t, "notes")
	}
	a.text = fmt.Sprintf("Draft %d mentions `[CLARIFY]`.\n", call)
	for _, note := range a.notes {
		a.text += "[CONTESTED] " + strings.ReplaceAll(note, " ", rapid.SampledFrom([]string{" ", "\r\n  "}).Draw(t, "wrap")) + "\n"
	}
	if !adjudication {
		return a, a.text + "## HUMAN SUMMARY\nA [CLARIFY] note.\n"
	}
	a.choices = rapid.IntRange(0, 5).Draw(t, "choices")
	return a, a.text + "## ADJUDICATION REPORT\n" + strings.Repeat("- [CONTESTED] x -> CHOSE: y | WHY: z\n", a.choices)
}

func TestARunStoredAfterEveryCallAgreesWithTheModel(t *testing.T) {
	for passes := 1; passes <= 5; passes++ {
		rapid.Check(t, func(rt *rapid.T) {
			retries := rapid.IntRange(0, 2).Draw(rt, "retries")
			r, err := bounce.Start(bounce.Config{Passes: passes, Retries: retries, Agents: []string{"a", "b"}}, "Draft.")
			noError(t, err)
			outcome, document, conforming := modelRun(passes, retries, modelAnswer{text: "Draft."}, func(pass int, input modelAnswer) modelAnswer {
				if _, shown, _ := strings.Cut(r.Prompt(), "\n"+bounce.DocumentLine+"\n"); shown != input.text {
					rt.Fatalf("the prompt shows %q, want %q", shown, input.text)
				}
				a, output := drawAnswer(rt, r.Calls, pass > passes)
				got, err := r.Submit(output)
				if err != nil || got.Pass != pass || (got.Agent == "a") != (pass%2 == 1 && pass <= passes) {
					rt.Fatalf("pass %d: %+v, %v", pass, got, err)
				}
				if kept := modelKept(input.notes, a.notes); !a.unusable && (got.Kept != kept || got.Added != len(a.notes)-kept || got.Resolved != len(input.notes)-kept) {
					rt.Fatalf("%v to %v: %+v", input.notes, a.notes, got)
				}
				stored, err := json.Marshal(r)
				noError(t, err)
				r = new(bounce.Run)
				noError(t, json.Unmarshal(stored, r))
				return a
			})
			r.Abort("too late")
			if r.Outcome != outcome || r.Document() != document || r.Conforming != conforming || r.Calls > 2*(passes+retries)+1 {
				rt.Fatalf("%+v, want %s with %q and %q", r, outcome, document, conforming)
			}
		})
	}
}

func modelKept(before, after []string) int {
	left := slices.Clone(before)
	for _, note := range after {
		if i := slices.Index(left, note); i >= 0 {
			left = slices.Delete(left, i, i+1)
		}
	}
	return len(before) - len(left)
}

// modelNoteLines finds the line of every note by brute force.
func modelNoteLines(document string) (found []int) {
	runAt := func(s string, i int) (n int) {
		for i+n < len(s) && s[i+n] == s[i] {
			n++
		}
		return n
	}
	fence := ""
	for number, s := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(document, "\ufeff")), "\n") {
		bare := strings.TrimLeft(s, " ")
		n := runAt(bare, 0)
		isFence := len(s)-len(bare) < 4 && n >= 3 && (bare[0] == '~' || bare[0] == '`' && !strings.Contains(bare[n:], "`"))
		if fence == "" && isFence {
			fence = bare[:n]
		} else if isFence && bare[0] == fence[0] && n >= len(fence) && strings.TrimSpace(bare[n:]) == "" {
			fence = ""
		}
		for i := 0; fence == "" && i < len(s); i += runAt(s, i) {
			if rest := s[i+runAt(s, i)-1:]; strings.HasPrefix(rest, "[CONTESTED]") || strings.HasPrefix(rest, "[CLARIFY]") {
				found = append(found, number+1)
			}
			for j := i + runAt(s, i); s[i] == '`' && j < len(s); j += runAt(s, j) {
				if s[j] == '`' && runAt(s, j) == runAt(s, i) {
					i = j
					break
				}
			}
		}
	}
	return found
}

func scanAgreesWithModel(document string) bool {
	return slices.EqualFunc(plainMarkers.Scan(document).Notes, modelNoteLines(document), func(n bounce.Note, line int) bool { return n.Line == line })
}

func TestScanAgreesWithBruteForce(t *testing.T) {
	pieces := rapid.SampledFrom([]string{"[CLARIFY]", "`", "\n", " ", "[CONTESTED]", "``", "\n```\n", "\n````", "~~~", "\r", "x", "[", "# ", "\n   "})
	rapid.Check(t, func(t *rapid.T) {
		for range 20 {
			if document := strings.Join(rapid.SliceOfN(pieces, 15, 40).Draw(t, "pieces"), ""); !scanAgreesWithModel(document) {
				t.Fatalf("%q", document)
			}
		}
	})
}

func FuzzScanAndJudge(f *testing.F) {
	f.Add("# A\nx `y`\n[CLARIFY] (A) b\n~~~\n", "x\n## ADJUDICATION REPORT\n- [CLARIFY] a -> CHOSE: b | WHY: c\n## HUMAN SUMMARY\n")
	f.Fuzz(func(t *testing.T, input, output string) {
		if !scanAgreesWithModel(input) {
			t.Error("the scan differs from brute force")
		}
		for _, j := range []bounce.Judgement{plainMarkers.JudgePass(input, output, true), plainMarkers.JudgeAdjudication(input, output)} {
			if j.Accepted != (len(j.Violations) == 0) || !strings.HasPrefix(output, j.Document) ||
				j.Accepted && (len(modelNoteLines(j.Document)) > 0 || bounce.CheckDocument(j.Document) != nil) {
				t.Errorf("%+v", j)
			}
		}
		if s := (bounce.Artifacts{Baseline: input, Passes: []string{input, output}, Final: output}).Score(); s.Pass && len(modelNoteLines(output)) > 0 {
			t.Error("a run passes with notes left")
		}
	})
}

func FuzzParseStateFile(f *testing.F) {
	f.Add([]byte(`{"schema":"bounce-state/1.1","x":[1],"passes":[{"pass":1,"y":2},null],"Passes":[{}],"custom_markers":["[AB]"]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := bounce.ParseStateFile(text)
		if err != nil {
			if !slices.Contains([]string{bounce.CodeInvalidState, bounce.CodeUnsupportedSchema, bounce.CodeInvalidMarker}, refusalCode(err)) {
				t.Fatal(err)
			}
			return
		}
		if _, err := json.Marshal(s); err != nil || !strings.HasPrefix(s.Schema, "bounce-state/1.") {
			t.Fatalf("%+v: %v", s, err)
		}
	})
}
