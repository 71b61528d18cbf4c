package policy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
)

// Git makes a hook and deliberd exec ask git what a call will change. A policy without it judges only a call's words.
type Git struct {
	// Shared lists the refs that are shared besides tags and a remote's default branch. A name that does not begin
	// with refs/ is a branch, and * stands for any text.
	Shared []string `yaml:"shared"`
	// Servers lists the repositories whose servers check approvals themselves.
	Servers []GitServer `yaml:"servers"`
}

// Shares reports whether a ref, by its full name, is a tag or is listed.
func (g *Git) Shares(ref string) bool {
	return strings.HasPrefix(ref, "refs/tags/") || slices.ContainsFunc(g.Shared, func(name string) bool {
		if !strings.HasPrefix(name, "refs/") {
			name = "refs/heads/" + name
		}
		return newWildcard(name, toolWildcards).matches(ref)
	})
}

func (p *Policy) prepareGit() error {
	if p.Git != nil {
		return p.Git.prepare()
	}
	if i := slices.IndexFunc(p.Rules, func(r *Rule) bool { return r.does&effects.Shared != 0 }); i >= 0 {
		return fmt.Errorf("%s: `does` has shared, which only git can tell; add the line `git: {}`", p.Rules[i].Name)
	}
	return nil
}

func (g *Git) prepare() error {
	for _, server := range g.Servers {
		if err := server.check(); err != nil {
			return err
		}
	}
	for _, name := range g.Shared {
		malformed := strings.ContainsAny(name, " \t\n~^:?[\\") || strings.Contains("/"+name+"/", "//")
		local := strings.HasPrefix(name, "origin/") || strings.HasPrefix(name, "refs/remotes/")
		if malformed || local || mistyped(name) != "" {
			return fmt.Errorf("`git.shared` has %+q, which matches no ref of a remote; "+
				"write a name such as develop, release/* or refs/notes/*", name)
		}
	}
	return nil
}

// effectsOf is what a part does, as a rule's `does` sees it. To move a shared ref is one way to publish or merge,
// so a rule can describe such a part by either word.
func (j *judge) effectsOf(r *Rule, p piece) effects.Set {
	does := p.about.Command.Does
	switch {
	case j.Git == nil, agentcall.Does(p.Part)&effects.Shared == 0:
		return does
	case r.does&effects.Shared == 0:
		return cmp.Or(does, effects.Publish)
	case r.stops() && p.about.Command.Known: // a forced push is one update, which the rule's approvers see
		does &^= effects.Destroy
	}
	return does&^(effects.Publish|effects.Merge) | effects.Shared
}
