package policy

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/machine"
)

// ParseShared is [Parse] for a policy that other people have written, such as one in a cluster.
// origin names it in the audit. Such a policy always protects the gate's own files. It cannot give
// a server directories, or name a network path, which merely looking up would connect to.
func ParseShared(origin string, text []byte) (*Policy, error) {
	p, err := Parse(text)
	if err != nil {
		return nil, err
	}
	if len(p.Roots) > 0 {
		return nil, machine.Refuse(CodeBadPolicy, "write roots: [], and name the directories in the server's command",
			"a shared policy cannot give a server directories with `roots`")
	}
	paths := slices.Clone(p.Protect)
	for _, r := range p.Rules {
		paths = append(paths, r.Paths...)
	}
	if i := slices.IndexFunc(paths, onNetwork); i >= 0 {
		return nil, machine.Refuse(CodeBadPolicy, "remove it", "a shared policy cannot name the network path %q", paths[i])
	}
	if !slices.Contains(p.Protect, ProtectGate) {
		p.Protect = append(p.Protect, ProtectGate)
	}
	p.origin = origin
	return p, nil
}

// Origin is what [ParseShared] was given. It is empty for any other policy.
func (p *Policy) Origin() string { return p.origin }

// onNetwork reports whether Windows may read a path as another machine's.
func onNetwork(path string) bool {
	path = strings.ReplaceAll(path, `\`, "/")
	return strings.HasPrefix(path, "//") || strings.HasPrefix(path, "/??/")
}
