package policy

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

func TestARuleHoldsACallUnderEachOfItsReadings(t *testing.T) {
	const (
		ask      = `acp: {domain: d, human: true}`
		pushes   = `{name: pushes, tools: [shell], commands: [git push], acp: {domain: two, human: true}}`
		harmless = `{name: harmless, tools: [shell], commands: [ls], then: allow}`
		servers  = `{name: servers, tools: ["mcp:*"], then: allow}`
		rest     = `{name: rest, tools: ["*"], ` + ask + `}`
	)
	for _, tc := range []struct {
		rules             []string
		tool, input, want string
	}{
		{[]string{`{tools: ["agent:*"], then: allow}`, pushes, rest}, "Monitor", `{"command":"git push"}`, "pushes"},
		{[]string{harmless, rest}, "Monitor", `{"command":"ls"}`, "harmless"},
		{[]string{harmless, `{name: no, tools: ["agent:Monitor"], then: deny}`}, "Monitor", `{"command":"ls"}`, "harmless no"},
		{[]string{harmless, `{name: no, tools: [shell, "agent:Monitor"], then: deny}`}, "Monitor", `{"command":"ls"}`, "harmless no"},
		{[]string{harmless, `{name: no, tools: ["agent:*"], then: deny}`}, "Bash", `{"command":"ls"}`, "harmless"},
		{[]string{harmless, rest}, "PowerShell", `{"command":"ls"}`, "rest"},

		{[]string{`{name: plan, tools: ["agent:sleep"], then: allow}`, rest}, "clocksleep", `{}`, "plan"},
		{[]string{`{name: raw, tools: ["agent:clocksleep"], then: allow}`, rest}, "clocksleep", `{}`, "raw"},
		{[]string{`{name: raw, tools: ["agent:clocksleep"], then: allow}`}, "clocksleep", `{}`, "raw"},
		{[]string{`{name: plan, tools: ["agent:sleep"], then: allow}`, `{name: raw, tools: ["agent:clock*"], ` + ask + `}`},
			"clocksleep", `{}`, "plan raw"},
		{[]string{`{name: raw, tools: ["agent:clock*"], then: allow}`, `{name: no, tools: ["agent:sleep"], then: deny}`},
			"clocksleep", `{}`, "no raw"},

		{[]string{servers, pushes, rest}, "mcp__box__run", `{"command":"cd x && git push"}`, "pushes servers"},
		{[]string{servers, pushes, rest}, "mcp__box__run", `{"command":"make"}`, "servers"},
		{[]string{servers, pushes, rest}, "mcp__box__run", `{"script":"() => document.title"}`, "servers"},
		{[]string{servers, `{name: no, tools: [shell], then: deny}`}, "mcp__box__run", `{"cmd":"make"}`, "no servers"},
		{[]string{servers, `{name: no, tools: [shell], when: 'args.command == "make"', then: deny}`},
			"mcp__box__run", `{"cmd":"make"}`, "no servers"},
		{[]string{harmless, rest}, "mcp__box__run", `{"command":"ls"}`, "rest"},
	} {
		p, err := Parse([]byte(`{server: s, otherwise: deny, rules: [` + strings.Join(tc.rules, ", ") + `]}`))
		if err != nil {
			t.Fatal(err)
		}
		payload := agentcall.Payload{Dir: t.TempDir(), Tool: tc.tool}
		json.Unmarshal([]byte(tc.input), &payload.Input)
		call := payload.Call("codex", "")
		arguments, _ := json.Marshal(call.Arguments)
		applying, err := p.RulesOfParts(call, arguments)
		var names []string
		for _, r := range slices.Concat(applying...) {
			names = append(names, r.Name)
		}
		slices.Sort(names)
		if got := strings.Join(slices.Compact(names), " "); err != nil || got != tc.want || len(applying) != len(call.Parts) {
			t.Errorf("%s %s under %s: %q, %v, want %q", tc.tool, tc.input, tc.rules, got, err, tc.want)
		}
	}
}
