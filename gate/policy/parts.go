package policy

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
)

// DividedCall is a call that its requester has divided into parts, and carries out itself.
type DividedCall = agentcall.Call

// Part is one thing that a [DividedCall] does, such as one command of a shell line.
type Part = agentcall.Part

// narrow reports whether the rule looks at the parts of a call, which an MCP gate does not know.
func (r *Rule) narrow() bool { return r.Commands != nil || r.Paths != nil || r.Does != nil }

// stops reports whether the rule holds or denies. Such a rule also applies to a part that it describes in part.
func (r *Rule) stops() bool { return r.Then != Allow && r.Then != Defer }

// only reports whether the rule names no other tools.
func (r *Rule) only(kinds ...string) bool {
	return !slices.ContainsFunc(r.Tools, func(tool string) bool { return !slices.Contains(kinds, tool) })
}

func (r *Rule) prepareParts() error {
	if r.Commands != nil && !r.only(agentcall.Shell) ||
		r.Paths != nil && !r.only(agentcall.Shell, agentcall.Read, agentcall.Edit) {
		return errors.New("`commands` applies only to the tool shell, and `paths` only to shell, read and edit")
	}
	for _, list := range [][]string{r.Commands, r.Paths, r.Does} {
		if list != nil && len(list) == 0 {
			return errors.New("an empty list in `commands`, `paths` or `does` matches nothing; fill it or remove it")
		}
	}
	for _, text := range r.Commands {
		u, err := parseUsage(text)
		if err != nil {
			return err
		}
		r.usages = append(r.usages, u)
	}
	return cmp.Or(r.preparePaths(), r.prepareDoes())
}

func (r *Rule) prepareDoes() error {
	for _, name := range r.Does {
		effect := effects.Named(strings.ToLower(strings.TrimSpace(name)))
		if effect == 0 {
			return fmt.Errorf("`does` has %+q, which is not one of %s", name, effects.Read|effects.Plan|effects.Risky)
		}
		r.does |= effect
	}
	const ofFiles = effects.Read | effects.Secrets | effects.Destroy
	if r.does != 0 && r.does&ofFiles == 0 && r.only(agentcall.Read, agentcall.Edit) {
		return fmt.Errorf("`does` has %s, which no call of read or edit does; add shell or \"*\" to `tools`", r.does)
	}
	return nil
}

// compare reports whether the rule describes all that can be seen of a part, and whether it describes some of it.
func (j *judge) compare(r *Rule, p piece) (fits, touches bool) {
	about := p.about
	// A variable such as PATH or GIT_PAGER makes a harmless command run anything.
	fits, touches = r.stops() || len(about.Environment) == 0 || r.Commands == nil && r.Does == nil, true
	if does := j.effectsOf(r, p); r.Does != nil {
		fits, touches = fits && does != 0 && does&^r.does == 0, does&r.does != 0
	}
	if r.Commands != nil && touches {
		begins := slices.ContainsFunc(r.usages, func(u usage) bool { return u.fits(p.Words) })
		fits = fits && begins && (r.stops() || j.literal || slices.ContainsFunc(r.usages, p.staysWithin))
		touches = begins || r.stops() && slices.ContainsFunc(r.usages, p.search().finds)
	}
	if r.Paths != nil && touches {
		files, holds := j.files(r, p), j.holdsPath(r)
		fits = fits && len(files) > 0 && !slices.ContainsFunc(files, func(file string) bool { return !holds(file) })
		touches = slices.ContainsFunc(files, holds) || r.stops() && agentcall.Prints(p.Part, holds)
	}
	return fits, touches
}

// holdsPath is [Rule.holdsPath] for the call. It remembers its answers, since many parts may search the same files.
func (j *judge) holdsPath(r *Rule) func(file string) bool {
	if j.holds[r] == nil {
		test, answers := r.holdsPath(j.call.Project), map[string]bool{}
		j.holds[r] = func(file string) bool {
			holds, known := answers[file]
			if !known {
				holds = test(file)
				answers[file] = holds
			}
			return holds
		}
	}
	return j.holds[r]
}

// files lists what a rule's paths are compared with. Without `unparsed`, every word counts as a path.
func (j *judge) files(r *Rule, p piece) []string {
	switch {
	case j.unparsed != nil, r.Then == Defer:
		return p.about.Files
	case r.Then == Allow:
		return p.Paths
	}
	return slices.Concat(p.Paths, p.about.Files)
}
