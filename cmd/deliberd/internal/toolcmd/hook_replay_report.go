package toolcmd

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/transcript"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

const (
	shownReasons  = 15 // in text; JSON has all
	exampleLength = 70
	callLength    = 200
)

// Replay is what a policy would have done with recorded calls.
type Replay struct {
	Policy      string `json:"policy"`
	Transcripts int    `json:"transcripts"`
	Skipped     int    `json:"skipped"` // records that could not be read
	Calls       int    `json:"calls"`
	Allowed     int    `json:"allowed"`
	Deferred    int    `json:"deferred"`
	Denied      int    `json:"denied"`
	Held        int    `json:"held"`
	Questions
	ByRule  map[string]Questions `json:"by_rule"`
	Reasons []Reason             `json:"reasons"`
	Stopped []StoppedCall        `json:"stopped,omitempty"`
}

// Questions counts how often somebody is asked. Several rules may each ask about one call.
type Questions struct {
	Prompts             int `json:"prompts"`
	PromptsWithStanding int `json:"prompts_with_standing"` // if every offer is taken for the run
}

// Reason is one kind of call that one rule holds or denies.
type Reason struct {
	Rule   string `json:"rule"`
	Why    string `json:"why"`
	Denied int    `json:"denied,omitempty"`
	Questions
	Example string `json:"example"`
}

// StoppedCall is a call that is held or denied.
type StoppedCall struct {
	File   string `json:"file"`
	ID     string `json:"id"`
	Tool   string `json:"tool"`
	Text   string `json:"text"`
	Rule   string `json:"rule"`
	Why    string `json:"why"`
	Result string `json:"result"` // denied, asked, or covered by a standing approval
}

// tally adds up the rulings of a replay.
type tally struct {
	Replay
	reasons  map[[2]string]*Reason
	standing map[[3]string][]toolcall.Scope // by run, tool and approvers
}

func newTally() *tally {
	return &tally{reasons: map[[2]string]*Reason{}, standing: map[[3]string][]toolcall.Scope{}}
}

func (t *tally) addFile(file *transcript.Transcript) {
	if t.Skipped += file.Skipped; len(file.Calls) > 0 {
		t.Transcripts++
	}
}

// add counts one call of a run. The rulings either all hold it, or are one that does not.
func (t *tally) add(stopped StoppedCall, run string, call agentcall.Call, rulings []Ruling) {
	t.Calls++
	switch policy.Effect(rulings[0].Then) {
	case policy.Allow:
		t.Allowed++
		return
	case policy.Defer:
		t.Deferred++
		return
	case policy.Deny:
		t.Denied++
	default:
		t.Held++
	}
	stopped.Tool, stopped.Text = call.Tool, textOf(call)
	for _, ruling := range rulings {
		stopped.Rule, stopped.Why = ruling.Rule, whyOf(call, ruling)
		key := [2]string{stopped.Rule, stopped.Why}
		if t.reasons[key] == nil {
			t.reasons[key] = &Reason{Rule: stopped.Rule, Why: stopped.Why, Example: stopped.Text}
		}
		stopped.Result = t.count(t.reasons[key], [3]string{run, call.Tool, ruling.Then}, ruling)
		t.Stopped = append(t.Stopped, stopped)
	}
}

// count adds a ruling to its reason, and takes the standing approval that it offers.
func (t *tally) count(reason *Reason, key [3]string, ruling Ruling) (result string) {
	if !ruling.holds() {
		reason.Denied++
		return "denied"
	}
	t.Prompts++
	reason.Prompts++
	if toolcall.Covered(ruling.Parts, t.standing[key]) {
		return "covered"
	}
	t.PromptsWithStanding++
	reason.PromptsWithStanding++
	t.standing[key] = append(t.standing[key], ruling.Like...)
	return "asked"
}

// textOf is the command, the files or the hosts of a call.
func textOf(call agentcall.Call) string {
	text, _ := call.Arguments["command"].(string)
	for _, name := range []string{"paths", "hosts"} {
		if list, ok := call.Arguments[name].([]string); ok && text == "" {
			text = strings.Join(list, " ")
		}
	}
	return toolcall.Cut(strings.Join(strings.Fields(cmp.Or(text, call.Tool)), " "), callLength)
}

// whyOf names what a rule has stopped, in words that similar calls share.
func whyOf(call agentcall.Call, ruling Ruling) string {
	switch {
	case ruling.About != "":
		return ruling.About
	case strings.HasPrefix(call.Tool, agentcall.MCP):
		return call.Tool[:strings.LastIndex(call.Tool, ":")]
	}
	return call.Tool
}

func (t *tally) report() *Replay {
	t.Reasons, t.ByRule = []Reason{}, map[string]Questions{}
	for _, reason := range slices.Collect(maps.Values(t.reasons)) {
		t.Reasons = append(t.Reasons, *reason)
		if sum := t.ByRule[reason.Rule]; reason.Prompts > 0 {
			t.ByRule[reason.Rule] = Questions{sum.Prompts + reason.Prompts, sum.PromptsWithStanding + reason.PromptsWithStanding}
		}
	}
	slices.SortFunc(t.Reasons, func(a, b Reason) int {
		return cmp.Or(b.PromptsWithStanding+b.Denied-a.PromptsWithStanding-a.Denied, b.Prompts-a.Prompts,
			cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.Why, b.Why))
	})
	return &t.Replay
}

func (r *Replay) print(w io.Writer) {
	rate := func(n int) string { return fmt.Sprintf("%d (%.1f in 100 calls)", n, 100*float64(n)/float64(r.Calls)) }
	var byRule []string
	for _, rule := range slices.Sorted(maps.Keys(r.ByRule)) {
		byRule = append(byRule, fmt.Sprintf("%s: %d", rule, r.ByRule[rule].PromptsWithStanding))
	}
	cli.Facts(w,
		"policy", r.Policy,
		"transcripts", cli.Number(r.Transcripts),
		"unreadable records", cli.Yes(r.Skipped > 0, cli.Number(r.Skipped)),
		"calls", fmt.Sprintf("%d: %d deferred, %d allowed, %d held, %d denied", r.Calls, r.Deferred, r.Allowed, r.Held, r.Denied),
		"prompts", rate(r.Prompts),
		"with standing approvals", rate(r.PromptsWithStanding),
		"of those, by rule", strings.Join(byRule, ", "))
	if len(r.Reasons) == 0 {
		return
	}
	var rows [][]string
	for _, reason := range r.Reasons[:min(len(r.Reasons), shownReasons)] {
		counts := []string{cli.Number(reason.Prompts), cli.Number(reason.PromptsWithStanding)}
		if reason.Denied > 0 {
			counts = []string{cli.Number(reason.Denied) + " denied", ""}
		}
		rows = append(rows, append(counts, reason.Rule, reason.Why, toolcall.Cut(reason.Example, exampleLength)))
	}
	fmt.Fprintln(w)
	cli.Table(w, "", []string{"PROMPTS", "WITH STANDING", "RULE", "WHY", "EXAMPLE"}, rows)
	if more := len(r.Reasons) - shownReasons; more > 0 && r.Stopped == nil {
		fmt.Fprintf(w, "and %s; --calls lists every call\n", cli.Counted(more, "further reason"))
	}
	if r.Stopped != nil {
		r.printCalls(w)
	}
}

func (r *Replay) printCalls(w io.Writer) {
	var rows [][]string
	for _, c := range r.Stopped {
		rows = append(rows, []string{c.Result, c.Rule, c.Why, c.Text})
	}
	fmt.Fprintln(w)
	cli.Table(w, "", []string{"RESULT", "RULE", "WHY", "CALL"}, rows)
}
