package bounce_test

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/bounce"
)

func TestStartRefusesABadConfiguration(t *testing.T) {
	two, long := []string{"a", "b"}, strings.Repeat("x", 4001)
	for want, configs := range map[string][]bounce.Config{
		"invalid_budget": {{Passes: 33, Agents: two}, {Passes: 1, Retries: -1, Agents: two}, {Passes: 1, Retries: 6, Agents: two}},
		"invalid_agents": {{Passes: 1}, {Passes: 1, Agents: []string{"a", "a"}}, {Passes: 1, Agents: []string{"a", ""}}},
		"invalid_marker": {{Passes: 1, Agents: two, Markers: []string{""}}, {Passes: 1, Agents: two, Markers: []string{bounce.Clarify}}},
		"malformed":      {{Passes: 1, Agents: two, Task: long}},
		"invalid_lens": {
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
