package gate

// Under a policy with `git`, a call is judged and approved by what git says it will change. The answer becomes one of
// the call's arguments, and git is asked again after the approval.

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/loss"
	"github.com/deliberd/deliberd/internal/sys/pushes"
	"github.com/deliberd/deliberd/machine"
)

const maxHeldText = 1024 // characters of [toolcall.Change.Held]

// findings are what git says about a call.
type findings struct {
	call    agentcall.Call // with the effects that it really has
	change  toolcall.Change
	pushes  pushes.Found
	files   *loss.Findings         // nil if they were not examined
	diffs   func() []toolcall.Diff // only a held call needs them
	refusal error                  // why the call cannot be judged as it is
}

// takesChange reports whether approvers read a call's argument `change` as git's answer.
func takesChange(a agentcall.Call) bool {
	return agentcall.Caller(a) != "" && (a.Tool == agentcall.Shell || a.Tool == agentcall.Edit)
}

// withoutOwnChange renames a model's argument that would pass for git's answer. Approvers still see it.
func withoutOwnChange(a agentcall.Call) agentcall.Call {
	value, given := a.Arguments[toolcall.ChangeArgument]
	if !given || !takesChange(a) {
		return a
	}
	name := "agent_" + toolcall.ChangeArgument
	for a.Arguments[name] != nil {
		name += "_"
	}
	a.Arguments = maps.Clone(a.Arguments)
	a.Arguments[name] = value
	delete(a.Arguments, toolcall.ChangeArgument)
	return a
}

func (c *call) asksGit(a agentcall.Call) bool {
	return c.book.Git != nil && takesChange(a) && !agentcall.Recorded(a)
}

// examine asks git about a call.
func (c *call) examine(ctx context.Context, a agentcall.Call) findings {
	f := c.examineFiles(ctx, a)
	f.call = c.examineForge(ctx, f.call)
	if !c.asksGit(a) {
		return f
	}
	f.call.Parts = slices.Clone(f.call.Parts)
	if a.Tool == agentcall.Shell {
		f.pushes, f.refusal = pushes.Examine(ctx, f.call, c.book.Git.Shares)
		f.change.Pushes = f.pushes.Pushes
		nameServers(f.change.Pushes, c.book.Git.Servers)
	}
	return f
}

// addChange puts the findings among the arguments of a call whose rule holds some parts. An MCP tool's arguments
// are all the model's, so its lost files go into the call's reason.
func (c *call) addChange(f findings, held []agentcall.Part) {
	if !c.asksGit(f.call) {
		if !c.secrets { // it could repeat a hidden path
			c.losses = lossText(f.change)
		}
		return
	}
	change := f.change
	change.Diffs = f.diffs()
	if change.Held = heldText(f.call, held); reflect.ValueOf(change).IsZero() {
		return
	}
	arguments := objectOf(c.real)
	arguments[toolcall.ChangeArgument] = encode(change)
	c.real, c.change = encode(arguments), &change
}

// heldText has one line for each held command, the risky ones first. It is empty if it would only repeat the call.
func heldText(a agentcall.Call, held []agentcall.Part) string {
	if a.Tool != agentcall.Shell || len(a.Parts) == 1 {
		return ""
	}
	var risky, others []string
	for _, part := range held {
		about, text := agentcall.About(part), agentcall.Quote(part.Words...)
		switch {
		case about.Implied, about.Wrapper:
			continue
		case about.Kind == agentcall.Edit:
			text = "> " + agentcall.Quote(part.Paths...)
		case about.Kind == agentcall.Read:
			text = "< " + agentcall.Quote(part.Paths...)
		case part.Opaque: // its words are spelled as in the line
			text = strings.Join(part.Words, " ")
		}
		if agentcall.Does(part)&effects.Risky != 0 {
			risky = append(risky, text)
		} else {
			others = append(others, text)
		}
	}
	text := strings.Join(slices.Compact(append(risky, others...)), "\n")
	if text == a.Arguments["command"] {
		return ""
	}
	return toolcall.Cut(strings.ToValidUTF8(text, "?"), maxHeldText)
}

// checkChange refuses a call that would no longer make the change that was approved. judged has the call once for
// each rule that has approved it.
func (c *call) checkChange(ctx context.Context, a agentcall.Call, approved findings, judged []*call) error {
	now := c.examine(ctx, a)
	now.change.Diffs, approved.change.Diffs = now.diffs(), approved.diffs()
	outdated := risksOf(now.call)&^risksOf(approved.call) != 0 ||
		slices.ContainsFunc(judged, func(one *call) bool { return one.tookOverOtherVersion(approved) })
	if now.refusal == nil && now.files.Same(approved.files) && !outdated && !c.meetsOtherRule(now.call, judged) &&
		reflect.DeepEqual(essence(now.change), essence(approved.change)) {
		return nil
	}
	return machine.Refuse(toolcall.CodeChangeDiffers,
		"look at the repository; if the call is still wanted, make it again, which asks the approvers anew",
		"it was approved, but has not run: its commits, files or remote have changed while it waited")
}

// risksOf has the risky effects of all of a call's parts.
func risksOf(a agentcall.Call) (does effects.Set) {
	for _, p := range a.Parts {
		does |= agentcall.Does(p) & effects.Risky
	}
	return does
}

// meetsOtherRule reports whether a rule that has not approved a call would now hold or deny it.
func (c *call) meetsOtherRule(a agentcall.Call, judged []*call) bool {
	applying, err := c.book.RulesOfParts(a, c.real)
	return err != nil || slices.ContainsFunc(slices.Concat(applying...), func(r *policy.Rule) bool {
		holds := r.Then == "" && slices.Contains(c.book.Rules, r)
		return r.Then == policy.Deny || holds && !slices.ContainsFunc(judged, func(one *call) bool { return one.rule == r })
	})
}

// essence leaves out the lists of commits. They only explain an update's ids, and change when other branches move.
func essence(change toolcall.Change) toolcall.Change {
	change.Pushes = slices.Clone(change.Pushes)
	for i, push := range change.Pushes {
		var updates []toolcall.Update
		for _, u := range push.Updates {
			u.Commits, u.MoreCommits, u.Dropped, u.MoreDropped, u.PointsTo = nil, 0, nil, 0, nil
			updates = append(updates, u)
		}
		change.Pushes[i].Updates = updates
	}
	return change
}

// movesShared reports whether one of some parts may move a shared ref.
func (c *call) movesShared(parts []agentcall.Part) bool {
	return c.book.Git != nil && slices.ContainsFunc(parts, func(p agentcall.Part) bool {
		return agentcall.Does(p)&effects.Shared != 0
	})
}
