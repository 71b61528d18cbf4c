// Package pushes asks git what the pushes in a shell line will do. It reads only a command's options, to keep out
// those that would make the question do more than ask. Remotes, refspecs and settings are left to git.
// docs/reference/changes.md has the rules.
package pushes

import (
	"context"
	"errors"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/machine"
)

// Codes of the pushes that nobody is asked about.
const (
	CodeSeparately = "push_separately" // the rest of its line could change it
	CodeRejected   = "push_rejected"   // git itself would not make it
)

// lineTimeout bounds the resolving of one line. It fits twice into the minute that a hook has beyond its wait.
const lineTimeout = 25 * time.Second

// unknown says why a push has an unknown target. Approvers sign it, so it is the same each time and quotes nothing.
type unknown string

func (u unknown) Error() string { return string(u) }

const (
	indirect  unknown = "another program runs git"
	overtaken unknown = "another of its commands could change what is pushed"
)

// Found is what a call may push.
type Found struct {
	Pushes []toolcall.Push
	// Tips are the ids of the local refs for which the states of the unknown pushes stand.
	Tips []string
	Aims []Aim
}

// Unknown reports whether a push has an unknown target.
func (f Found) Unknown() bool {
	return slices.ContainsFunc(f.Pushes, func(p toolcall.Push) bool { return p.Unknown != "" })
}

// Examine resolves the pushes of a shell call, and corrects the effects of its parts. listed reports whether the
// policy shares a ref. It refuses an agent's call with [CodeSeparately] or [CodeRejected].
func Examine(ctx context.Context, call agentcall.Call, listed func(ref string) bool) (Found, error) {
	e := &examination{call: call, listed: listed, deadline: time.Now().Add(lineTimeout)}
	if err := (&line{examination: e, parts: call.Parts}).examine(ctx); err != nil {
		return Found{}, err
	}
	return e.Found, nil
}

// examination is what a line and its scripts have in common.
type examination struct {
	Found
	call     agentcall.Call
	listed   func(ref string) bool
	deadline time.Time
}

// line is a shell line or a script whose pushes are being resolved.
type line struct {
	*examination
	parts    []agentcall.Part
	commands []*command // of each part; nil unless it is a push
	script   bool
	before   []agentcall.Part // outside the script, which could change its pushes
}

func (l *line) examine(ctx context.Context) error {
	limited, cancel := context.WithDeadline(ctx, l.deadline)
	defer cancel()
	for _, part := range l.parts {
		l.commands = append(l.commands, commandOf(limited, part))
	}
	for i, c := range l.commands {
		if c == nil && mayPush(l.parts[i]) {
			if err := l.examineProgram(ctx, i); err != nil {
				return err
			}
		}
		if c == nil || c.dryRun {
			continue
		}
		found, err := l.resolve(limited, i)
		if err == nil {
			err = l.add(found)
		}
		// The program that calls deliberd exec cannot follow a refusal's advice.
		if _, refused := machine.IsRefusal(err); refused && !agentcall.Direct(l.call) {
			return err
		}
		if err != nil {
			why := unknown("git cannot say what it would push")
			errors.As(err, &why)
			found = l.addUnknown(ctx, c, why)
			l.Aims = append(l.Aims, c.aims(ctx, why, l.listed)...)
		}
		agentcall.SetDoes(&l.parts[i], c.effects(agentcall.Does(l.parts[i]), found))
	}
	return nil
}

func (l *line) resolve(ctx context.Context, index int) ([]toolcall.Push, error) {
	if l.runsElsewhere(index) {
		return nil, indirect
	}
	c, end := l.commands[index], index
	if c.skipsHooks { // no pre-push would notice a later command that overtakes it
		end = len(l.parts)
	}
	changers := l.changers(index, end)
	computed := agentcall.About(l.parts[index]).Unknown != nil && slices.ContainsFunc(l.parts[:index], isGit)
	switch {
	case l.script && c.unknown != "":
		return nil, c.unknown
	case changers != nil && agentcall.Direct(l.call):
		return nil, overtaken
	case changers != nil && l.script && (!slices.ContainsFunc(changers, isGit) || len(c.clones(ctx)) == 0):
		return nil, overtaken // the backstop lets it pass if it makes no commit, or tests in a repository of its own
	case changers != nil:
		return nil, separately(string(overtaken))
	case computed:
		return nil, machine.Refuse(CodeSeparately,
			"write the names out, or use HEAD for the current branch, as in `git push -u origin HEAD`",
			"nothing in this line has run: a push is approved with its exact refs, and this one computes a name")
	case c.skipsHooks && !c.anchored && agentcall.Caller(l.call) == "codex": // it hides a command's directory
		return nil, separately("one that skips git's hooks must name its directory in full")
	}
	return c.resolve(ctx, l.listed)
}

// changers lists the parts up to end that could change what one part pushes. Under deliberd exec the later ones
// count too, since a backstop would refuse their pushes.
func (l *line) changers(index, end int) []agentcall.Part {
	found := slices.Clone(l.before)
	for i, part := range l.parts {
		if i != index && (i < end || agentcall.Direct(l.call)) && l.mayChangePushes(i) {
			found = append(found, part)
		}
	}
	return found
}

// addUnknown ties a push that cannot be resolved to the commits that exist now.
func (e *examination) addUnknown(ctx context.Context, c *command, why unknown) []toolcall.Push {
	state, tips := c.state(ctx)
	push := toolcall.Push{Updates: []toolcall.Update{}, Unknown: string(why), State: state}
	if !e.has(push) {
		e.Pushes, e.Tips = append(e.Pushes, push), append(e.Tips, tips...)
	}
	return []toolcall.Push{push}
}

func (e *examination) has(push toolcall.Push) bool {
	return slices.ContainsFunc(e.Pushes, func(earlier toolcall.Push) bool { return reflect.DeepEqual(earlier, push) })
}

// runsElsewhere reports whether a program such as ssh or sudo runs a part, so that it may see another repository.
func (l *line) runsElsewhere(index int) bool {
	outer := index
	for outer > 0 && agentcall.About(l.parts[outer]).Wrapped {
		outer--
	}
	return outer != index && !l.onlyStarts(outer)
}

// onlyStarts reports whether a part does nothing but run the next, as timeout does, or bash with a script.
func (l *line) onlyStarts(index int) bool {
	part := l.parts[index]
	startsScript := len(part.Words) > 1 && index+1 < len(l.parts) && agentcall.About(l.parts[index+1]).Wrapped &&
		slices.Contains([]string{"sh", "bash", "zsh", "dash", "source", "."}, filepath.Base(part.Words[0]))
	return startsScript || agentcall.About(part).Wrapper
}

// mayChangePushes is false only for a part that is known to leave git's refs and settings alone.
func (l *line) mayChangePushes(index int) bool {
	part := l.parts[index]
	switch about := agentcall.About(part); {
	case l.commands[index] != nil:
		return l.commands[index].setsUpstream
	case about.Kind == agentcall.Edit:
		return slices.ContainsFunc(part.Paths, func(file string) bool {
			return strings.Contains(file, ".git") || filepath.Base(file) == "config"
		})
	default:
		return !l.onlyStarts(index) && about.Command.Does != effects.Read && slices.Index(part.Words, "chmod") != 0
	}
}

// add refuses a second update of a ref, because it would start from the result of the first.
func (e *examination) add(found []toolcall.Push) error {
	for _, push := range found {
		if e.has(push) {
			continue
		}
		moves := func(u toolcall.Update) bool {
			return slices.ContainsFunc(push.Updates, func(v toolcall.Update) bool { return u.Ref == v.Ref })
		}
		for _, earlier := range e.Pushes {
			if earlier.URL == push.URL && slices.ContainsFunc(earlier.Updates, moves) {
				return separately("two pushes in this line move the same ref")
			}
		}
		e.Pushes = append(e.Pushes, push)
	}
	return nil
}

func separately(why string) error {
	return machine.Refuse(CodeSeparately,
		"run the other commands first, and then each push in a separate call, with its names written out: "+
			"`git -C DIRECTORY push REMOTE BRANCH`",
		"nothing in this line has run: a push is approved with its exact commits, and %s", why)
}

// effects corrects what a command's words suggest by what git has answered.
func (c *command) effects(does effects.Set, found []toolcall.Push) effects.Set {
	if len(found) == 0 && !c.skipsHooks {
		return does &^ (effects.Publish | effects.Shared | effects.Destroy)
	}
	does = does&^effects.Shared | effects.Publish
	for _, push := range found {
		if push.Unknown != "" {
			does |= effects.Shared
		}
		for _, u := range push.Updates {
			if u.Shared {
				does |= effects.Shared
			}
			if u.Forced || u.Deletes() {
				does |= effects.Destroy
			}
		}
	}
	return does
}
