// To trust a cluster, one must read the node's core and all that it imports. So this rule follows imports through any
// number of packages. It lists what is allowed, so that a new feature is outside by default.

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

const corePackage = module + "node/internal/core"

// underCore lists the packages that the core may reach although they are not pure, without their subpackages.
var underCore = []string{
	"store", "p2p", "bftpath", "raftpath", "internal/buildinfo",
	"internal/sys/adversary", // only with the tag byzantine
	"internal/sys/checked", "internal/sys/disk", "internal/sys/idle", "internal/sys/input", "internal/sys/keyed",
	"internal/sys/limits", "internal/sys/loglimit", "internal/sys/packed", "internal/sys/peeraddr", "internal/sys/peerwork",
	"internal/sys/sleep", "internal/sys/sockets", "internal/sys/tcphost", "internal/sys/token", "internal/sys/waitlock",
	"api",
	"internal/service/archivefile", "internal/service/founding", "internal/service/health", "internal/service/migrate",
	"node/finality", "node/internal/datadir", "node/internal/epochfile", "node/internal/inflight",
	"node/internal/joining", "node/internal/lifetime", "node/internal/links", "node/internal/outage",
	"node/internal/peers",
}

// coreMayReach allows the pure packages, which make up the state machine, underCore and raftpath's parts.
func coreMayReach(importPath string) bool {
	name := strings.TrimPrefix(importPath, module)
	return pure(importPath) || slices.Contains(underCore, name) || strings.HasPrefix(name, "raftpath/")
}

// checkCore loads the core by itself, because a change in any package can add to what the core reaches.
func checkCore() ([]string, error) {
	mode := packages.NeedName | packages.NeedImports | packages.NeedDeps
	pkgs, err := packages.Load(&packages.Config{Mode: mode}, corePackage)
	if err != nil {
		return nil, fmt.Errorf("load the core: %w", err)
	}
	if len(pkgs) != 1 || packages.PrintErrors(pkgs) > 0 {
		return nil, fmt.Errorf("%s cannot be loaded", corePackage)
	}
	return coreFindings(pkgs[0]), nil
}

// coreFindings names each forbidden package that the core reaches, with the shortest chain of imports to it.
func coreFindings(core *packages.Package) (findings []string) {
	chains := map[string]string{core.PkgPath: strings.TrimPrefix(core.PkgPath, module)}
	for queue := []*packages.Package{core}; len(queue) > 0; queue = queue[1:] {
		from := queue[0]
		for _, path := range slices.Sorted(maps.Keys(from.Imports)) {
			name, ours := strings.CutPrefix(path, module)
			if !ours || chains[path] != "" {
				continue
			}
			chains[path] = chains[from.PkgPath] + " -> " + name
			if coreMayReach(path) {
				queue = append(queue, from.Imports[path])
				continue
			}
			findings = append(findings, chains[path]+": core: the core may not import this; mount it in package node")
		}
	}
	return findings
}
