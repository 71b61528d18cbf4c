package bounce_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/bounce"
)

func TestStartRefusesABadConfiguration(t *testing.T) {
	two, long := []string{"a", "b"}, strings.Repeat("x", 4001)
	for want, configs := range map[string][]bounce.Config{
		"invalid_budget": {{Passes: 33, Agents: two}, {Passes: 1, Retries: -1, Agents: two}, {Passes: 1, Retries: 6, Agents: two}},
		"invalid_agents": {{Passes: 1}, {Passes: 1, Agents: []string{"a", "a"}}, {Passes: 1, Agents: []string{"a", ""}}, {Passes: 1, Agents: []string{"a", long[:257]}}},
		"invalid_marker": {{Passes: 1, Agents: two, Markers: []string{""}}, {Passes: 1, Agents: two, Markers: []string{bounce.Clarify}}},
		"malformed":      {{Passes: 1, Agents: two, Task: long}, {Passes: 1, Agents: two, Task: "\xff"}},
		"invalid_lens": {
			{Passes: 1, Agents: two, Lenses: []bounce.Lens{{Name: "x"}}},
			{Passes: 1, Agents: two, Lenses: []bounce.Lens{{Name: bounce.Adjudicator, Instructions: "x"}}},
			{Passes: 1, Agents: two, Lenses: []bounce.Lens{{Name: "../x", Instructions: "x"}}},
			{Passes: 1, Agents: two, Lenses: []bounce.Lens{{Name: "x", Instructions: long}}},
			{Passes: 2, Agents: two, Lenses: []bounce.Lens{{Name: "security"}, {Name: "reviewer"}, {Name: "composer"}}},
		},
	} {
		for i, c := range configs {
			if _, err := bounce.Start(c, "Text."); refusalCode(err) != want {
				t.Errorf("%s, case %d: %v", want, i, err)
			}
		}
	}
}

func TestPromptsGiveTheRuleOfTheTurnAndWhatWentWrong(t *testing.T) {
	const noted = "Text.\n[CONTESTED] Wrong.\n"
	r, err := bounce.Start(bounce.Config{Passes: 2, Retries: 1, Agents: []string{"a", "b"}, Task: "x\n" + bounce.DocumentLine + "\ny"}, "Text.\n")
	noError(t, err)
	for _, wants := range [][]string{
		{"pass 1 of 2", "reviewer. Read critically", "and add notes"},
		{"pass 2 of 2", "composer", "add none", "line 2: [CONTESTED] no_alternative"},
		{"line 2: [CONTESTED] unresolved_note", "no_alternative"},
		{"adjudicator", "Open notes: 1", "## ADJUDICATION REPORT"},
	} {
		instructions, _, _ := strings.Cut(r.Prompt(), "\n"+bounce.DocumentLine+"\n")
		for _, want := range wants {
			if !strings.Contains(instructions, want) {
				t.Errorf("the prompt lacks %q:\n%s", want, instructions)
			}
		}
		_, err := r.Submit(noted)
		noError(t, err)
	}
	if _, err := r.Fail("late"); refusalCode(err) != bounce.CodeRunFinished || r.Prompt() != "" {
		t.Errorf("the run goes on: %v", err)
	}
	if again, err := bounce.Start(r.Config, r.Final()); err != nil || r.Final() == noted || again.Document() != noted {
		t.Errorf("bouncing %q again: %+v, %v", r.Final(), again, err)
	}
}

func TestAbortingTheAdjudicationLeavesTheLastConformingDocument(t *testing.T) {
	r, err := bounce.Start(bounce.Config{Passes: 1, Agents: []string{"a", "b"}}, "Text.")
	noError(t, err)
	_, err = r.Submit("Text.\n[CLARIFY] A or B?")
	noError(t, err)
	if r.Abort("interrupted"); r.Outcome != bounce.Aborted || r.Final() != "Text." {
		t.Errorf("%+v", r)
	}
}

func TestEachLimitCanBeReachedButNotPassed(t *testing.T) {
	text := func(n int) string { return strings.Repeat("x", n) }
	config := func(passes, lenses, markers, task int) bool {
		c := bounce.Config{Passes: passes, Agents: []string{"a", "b"}, Lenses: slices.Repeat([]bounce.Lens{{Name: "own", Instructions: "x"}}, lenses), Task: text(task)}
		for i := range markers {
			c.Markers = append(c.Markers, fmt.Sprintf("[M%d]", i))
		}
		return c.Check() == nil
	}
	const summarized = "A\n## HUMAN SUMMARY\n"
	for what, takes := range map[string]func(over int) bool{
		"lenses":             func(n int) bool { return config(3, 3+n, 0, 0) },
		"lenses of one pass": func(n int) bool { return config(1, 2+n, 0, 0) },
		"markers":            func(n int) bool { return config(1, 0, 16+n, 0) },
		"task":               func(n int) bool { return config(1, 0, 0, 4000+n) },
		"input":              func(n int) bool { return bounce.CheckDocument(text(bounce.MaxDocument+n)) == nil },
		"document":           func(n int) bool { return plainMarkers.JudgePass("A", text(bounce.MaxDocument+n), true).Accepted },
		"output": func(n int) bool {
			return plainMarkers.JudgePass("A", summarized+text(bounce.MaxOutput-len(summarized)+n), true).Accepted
		},
		"signed output": func(n int) bool { return bounce.PassBody{Output: text(320<<10 - len(`""`) + n)}.Check() == nil },
	} {
		if at, over := takes(0), takes(1); !at || over {
			t.Errorf("%s: taken at the limit %t, above it %t", what, at, over)
		}
	}
}

func TestAPromptHasTheConfigurationAsItWasAtTheStart(t *testing.T) {
	c := bounce.Config{Passes: 1, Agents: []string{"a", "b"}, Task: "a lease", Markers: bounce.Markers{"[LEGAL]"}, Lenses: []bounce.Lens{{Name: "lawyer", Instructions: "Find risks."}}}
	r, err := bounce.Start(c, "Text.")
	noError(t, err)
	c.Markers[0], c.Lenses[0].Name = "[OTHER]", "other"
	for _, want := range []string{"taking turns", "The task: a lease", "- [CLARIFY] offers", "- [LEGAL] raises", "lawyer. Find risks."} {
		if !strings.Contains(r.Prompt(), want) {
			t.Errorf("the prompt lacks %q:\n%s", want, r.Prompt())
		}
	}
}

func TestOnlyWhoTriesAgainIsToldOfTheRejection(t *testing.T) {
	r, err := bounce.Start(bounce.Config{Passes: 1, Agents: []string{"a", "b"}}, "Text.")
	noError(t, err)
	_, err = r.Fail("crashed")
	noError(t, err)
	if !strings.Contains(r.Prompt(), "that answer):\n- agent_failed: the agent gave no answer (\"crashed\")\n") {
		t.Error(r.Prompt())
	}
	result, err := r.Submit("Text.\n[CLARIFY] A or B?")
	noError(t, err)
	if got := result.Violations[0].String(); !strings.HasSuffix(got, "yourself") {
		t.Error(got)
	}
	for _, unwanted := range []string{"was rejected", "Warnings", "The task"} {
		if strings.Contains(r.Prompt(), unwanted) {
			t.Errorf("the adjudicator is told %q", unwanted)
		}
	}
}
