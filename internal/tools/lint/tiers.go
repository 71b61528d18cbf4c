package main

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

const module = "github.com/deliberd/deliberd/"

// A tier is a layer of the architecture, or one of the four steps within the rules.
// A package imports only its own tier and lower ones.
type tier int

const (
	base tier = iota
	parts
	engines
	machines
	dispatch
	replication
	interfaces
	node
	program
)

var tierNames = [...]string{"base", "rules (parts)", "rules (engines)", "rules (machines)", "rules (dispatch)", "replication", "interfaces", "node", "program"}

func (t tier) String() string { return tierNames[t] }

// directories lists the directories of each tier. The nearest listed directory above a
// package decides. internal/rules spans four tiers, so its packages are listed singly.
var directories = [...][]string{
	program: {
		"cmd", "docs", "bench", "jepsen", "examples", "pbft/mutants", "api/mcp/mcptest",
		"internal/demo", "internal/testkit", "internal/tools",
	},
	node: {"node"},
	interfaces: {
		"api", "client", "agent", "gate", "coalition/member", "coalition/conform", "acp/conform",
		"internal/service",
	},
	replication: {
		"store", "p2p", "raftpath", "bftpath", "agora/boltstore", "bounce/folder", "pbft/sim/campaign",
		"internal/sys", "internal/buildinfo",
	},
	dispatch: {"fsm", "proof", "internal/rules/trustfile"},
	machines: {
		"registry", "membership", "acp", "agora", "bounce", "coalition", "deliberatic", "webhook",
		"internal/rules/pack", "internal/rules/retention", "internal/rules/takeover",
	},
	engines: {
		"semantics", "reputation", "constitution", "merkle", "psi", "pbft", "attest",
		"internal/rules/clock", "internal/rules/recovery", "internal/rules/views",
	},
	parts: {
		"internal/rules/approval", "internal/rules/archive", "internal/rules/catalog", "internal/rules/cloudevent",
		"internal/rules/inbox", "internal/rules/listing", "internal/rules/mintconfig", "internal/rules/roster", "internal/rules/toolcall",
		"internal/rules/authority", "internal/rules/passkey", "internal/rules/scratch", "internal/rules/spare", "internal/rules/succession",
		"internal/rules/voiding", "internal/rules/activity", "internal/rules/remedy", "internal/rules/stored",
		"internal/rules/handover", "internal/rules/moves",
	},
	base: {"machine", "internal/base"},
}

// A place is a package's tier, and the listed directory that gives it.
type place struct {
	tier tier
	dir  string
}

// placeOf reports false for a package outside this module or without a tier.
func placeOf(importPath string) (place, bool) {
	name, ours := strings.CutPrefix(importPath, module)
	for dir := name; ours && dir != "."; dir = path.Dir(dir) {
		for t, dirs := range directories {
			if slices.Contains(dirs, dir) {
				return place{tier(t), dir}, true
			}
		}
	}
	return place{}, false
}

// pure reports whether a package must be pure: the base and the rules without their test
// helpers, and the node's search of the decision log.
func pure(importPath string) bool {
	switch strings.TrimPrefix(importPath, module) {
	case "machine/machinetest", "internal/base/sign/signtest":
		return false
	case "node/internal/leaves":
		return true
	}
	p, ok := placeOf(importPath)
	return ok && p.tier < replication
}

// numeric packages compute replicated floating point numbers.
var numeric = map[string]bool{
	module + "internal/base/detmath": true, module + "semantics": true, module + "reputation": true, module + "constitution": true, module + "deliberatic": true,
}

// forbidden says why from may not import to, or returns "" if it may.
func forbidden(from, to string) string {
	f, fromKnown := placeOf(from)
	t, toKnown := placeOf(to)
	switch {
	case !fromKnown || !toKnown: // another module, or a package that has its own finding
		return ""
	case t.tier > f.tier:
		return fmt.Sprintf("%s is above %s", t.tier, f.tier)
	case f.tier == machines && t.tier == machines && f.machine() != t.machine():
		return "machines do not import each other"
	case isCommands(to) && from != mainPackage && (from != commandsDir+"toolcmd" || to != commandsDir+"clustercmd"):
		return "commands share code through package cli"
	}
	return ""
}

// machine names the machine that a place in the tier of machines belongs to.
func (p place) machine() string {
	if p.dir == "internal/rules/pack" { // part of the Coalition host, without a public API
		return "coalition"
	}
	return p.dir
}

const (
	mainPackage = module + "cmd/deliberd"
	commandsDir = mainPackage + "/internal/"
)

func isCommands(importPath string) bool {
	return strings.HasPrefix(importPath, commandsDir) && strings.HasSuffix(importPath, "cmd")
}

// impure imports bring I/O, clocks or a global random source.
func impureImport(path string) bool {
	switch path {
	case "net/netip": // addresses as values
		return false
	case "os", "net", "syscall", "math/rand", "math/rand/v2", "crypto/rand", "sync/atomic", "os/exec", "io/ioutil", "log", "log/slog", "context":
		return true
	}
	prefixes := []string{"net/", "os/", "github.com/libp2p/", "github.com/hashicorp/", "go.etcd.io/", "golang.org/x/sys"}
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}
