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

// Examine resolves the pushes among the parts of a shell line, and corrects those parts' effects. listed reports
// whether the policy shares a ref. It refuses with [CodeSeparately] or [CodeRejected].
func Examine(ctx context.Context, parts []agentcall.Part, listed func(ref string) bool) ([]toolcall.Push, error) {
	limited, cancel := context.WithTimeout(ctx, lineTimeout)
	defer cancel()
	l := line{parts: parts, listed: listed}
	for _, part := range parts {
		l.commands = append(l.commands, commandOf(limited, part))
	}
	for i, c := range l.commands {
		if c == nil || c.dryRun {
			continue
		}
		found, err := l.resolve(limited, i)
		if _, refused := machine.IsRefusal(err); refused {
			return nil, err
		}
		if err != nil {
			why := unknown("git gave no answer")
			errors.As(err, &why)
			found = []toolcall.Push{{Updates: []toolcall.Update{}, Unknown: string(why), State: c.state(ctx)}}
		}
		if err := l.add(found); err != nil {
			return nil, err
		}
		agentcall.SetDoes(&parts[i], c.effects(agentcall.Does(parts[i]), found))
	}
	return l.found, nil
}

// line is a shell line whose pushes are being resolved.
type line struct {
	parts    []agentcall.Part
	commands []*command // of each part; nil unless it is a push
	listed   func(ref string) bool
	found    []toolcall.Push
}

func (l *line) resolve(ctx context.Context, index int) ([]toolcall.Push, error) {
	if l.runsElsewhere(index) {
		return nil, unknown("another program runs git")
	}
	c, others := l.commands[index], l.parts[:index]
	if c.skipsHooks { // no pre-push would notice a later command that overtakes it
		others = l.parts
	}
	computed := agentcall.About(l.parts[index]).Unknown != nil
	for i, part := range others {
		if i != index && (l.mayChangePushes(i) || computed && isGit(part)) {
			return nil, separately("another command in this line could change what is pushed")
		}
	}
	return c.resolve(ctx, l.listed)
}

// runsElsewhere reports whether a program such as ssh or sudo runs a part, so that it may see another repository.
func (l *line) runsElsewhere(index int) bool {
	outer := index
	for outer > 0 && agentcall.About(l.parts[outer]).Wrapped {
		outer--
	}
	return outer != index && !agentcall.About(l.parts[outer]).Wrapper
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
		return !about.Wrapper && about.Command.Does != effects.Read
	}
}

// add refuses a second update of a ref, because it would start from the result of the first.
func (l *line) add(found []toolcall.Push) error {
	for _, push := range found {
		if slices.ContainsFunc(l.found, func(earlier toolcall.Push) bool { return reflect.DeepEqual(earlier, push) }) {
			continue
		}
		moves := func(u toolcall.Update) bool {
			return slices.ContainsFunc(push.Updates, func(v toolcall.Update) bool { return u.Ref == v.Ref })
		}
		for _, earlier := range l.found {
			if earlier.URL == push.URL && slices.ContainsFunc(earlier.Updates, moves) {
				return separately("two pushes in this line move the same ref")
			}
		}
		l.found = append(l.found, push)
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
