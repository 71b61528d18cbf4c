// The rule for the core must find a feature behind any number of allowed packages.

package main

import (
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// chainOf returns the first of some packages, each of which imports the next.
func chainOf(names []string) *packages.Package {
	p := &packages.Package{PkgPath: module + names[0]}
	if len(names) > 1 {
		p.Imports = map[string]*packages.Package{module + names[1]: chainOf(names[1:])}
	}
	return p
}

func TestTheCoreMayReachNoFeatureThroughAnyPackage(t *testing.T) {
	for imports, allowed := range map[string]bool{
		"fsm/standard -> coalition/host":           true,
		"node/finality -> api -> webhook":          true,
		"raftpath -> raftpath/internal/wire":       true,
		"store -> internal/sys/disk":               true,
		"store -> internal/sys/unlisted":           false,
		"store -> internal/sys/disk/unlisted":      false,
		"agora/boltstore":                          false,
		"untiered":                                 false,
		"node/hosting":                             false,
		"node/internal/console":                    false,
		"node/internal/unlisted":                   false,
		"api -> api/mcp":                           false,
		"node/finality -> api -> gate/policy":      false,
		"api -> internal/service/llm":              false,
		"raftpath -> internal/sys/effects":         false,
		"raftpath -> internal/sys/agentcall/shell": false,
	} {
		chain := "node/internal/core -> " + imports
		got := coreFindings(chainOf(strings.Split(chain, " -> ")))
		if allowed && len(got) > 0 {
			t.Errorf("%s is allowed, but got %q", chain, got)
		}
		if !allowed && (len(got) != 1 || !strings.HasPrefix(got[0], chain+": core:")) {
			t.Errorf("%s: got %q, want one finding with that chain", chain, got)
		}
	}
}
