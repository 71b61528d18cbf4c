package main

import "strings"

const module = "github.com/deliberd/deliberd/"

// tiers orders the packages: a package imports packages of lower tiers, and of its
// own tier only where the tier says so. Packages of tier 2 are machines and
// never import each other.
var tiers = map[string]int{
	"internal/base/canon": 0, "internal/base/sign": 0, "internal/base/detmath": 0, "machine": 0, "machine/schema": 0, "machine/machinetest": 0, "internal/testkit/vectors": 0, "internal/base/simrand": 0, "internal/base/wire": 0, "internal/rules/cloudevent": 0,
	"internal/base/arena": 0, "internal/base/ucd": 0, "internal/rules/listing": 0, "internal/base/spelling": 0, "internal/rules/toolcall": 0,
	"internal/rules/catalog": 0, "internal/rules/mintconfig": 0,
	"internal/service/mint": 5, "internal/service/coalitionstart": 5, "cmd/deliberd/internal/audit": 5,

	"internal/rules/roster": 0,

	"node/internal/room": 5,

	"semantics": 1, "reputation": 1, "constitution": 1, "merkle": 1, "psi": 1, "internal/rules/recovery": 1, "pbft": 1, "pbft/quorum": 1, "pbft/sim": 1, "pbft/model": 1, "attest": 1, "attest/sim": 1, "internal/rules/views": 1,

	"registry": 2, "membership": 2, "acp": 2, "agora": 2, "bounce": 2, "coalition": 2, "deliberatic": 2, "webhook": 2, "internal/rules/takeover": 2,

	"internal/rules/pack": 2, "internal/service/packdir": 4, "cmd/deliberd/internal/rehearsal": 5,
	"internal/rules/archive": 0, "internal/rules/retention": 2, "internal/service/archivefile": 5,

	"deliberation": 3, "fsm": 3, "proof": 3, "fsm/standard": 3, "node/internal/leaves": 3,

	"internal/sys/input": 4, "cmd/deliberd/internal/shortid": 5,

	"internal/testkit/testmode": 4, "internal/testkit/testcluster": 4,

	"internal/sys/httpout": 4, "cmd/deliberd/internal/otlp": 5,

	"internal/buildinfo": 4, "internal/sys/freeport": 4, "internal/testkit/smalldisk": 4, "internal/sys/disk": 4, "internal/sys/checked": 4, "internal/sys/packed": 4, "internal/sys/packed/packedtest": 4, "internal/sys/limits": 4, "store": 4, "agora/boltstore": 4, "bounce/folder": 4, "p2p": 4, "raftpath": 4, "raftpath/guard": 4, "bftpath": 4, "pbft/sim/campaign": 4, "pbft/mutants": 4, "internal/testkit/mutate": 4,

	"internal/service/backup": 5, "node/internal/console": 5, "node/internal/oauth": 5, "cmd/deliberd/internal/eval": 5, "internal/service/llm": 5, "internal/service/migrate": 5, "api": 5, "api/rpc": 5, "api/events": 5, "internal/service/httpapi": 5, "internal/sys/sse": 5, "internal/sys/token": 5, "node": 5, "node/metrics": 5, "node/finality": 5, "client": 5, "internal/service/sameanswer": 5, "agent": 5, "cmd/deliberd/internal/panel": 5, "cmd/deliberd/internal/localnode": 5, "coalition/member": 5, "coalition/conform": 5, "acp/conform": 5, "gate": 5,

	"cmd/deliberd/internal/doctor": 5,
	"internal/service/seats": 5, "internal/service/surface": 5, "cmd/deliberd/internal/conformance": 5,

	"cmd/deliberd": 6, "bench": 6, "jepsen": 6, "examples": 6,

	"internal/testkit/releases": 4, "internal/testkit/releases/session": 6, "internal/testkit/releases/freeze": 6, "internal/testkit/releases/surface": 6,
}

// tierOf finds the tier of an import path: its own, or that of the nearest
// folder above it. ok is false for paths outside this module.
func tierOf(path string) (tier int, name string, ok bool) {
	name, ok = strings.CutPrefix(path, module)
	if !ok {
		return 0, "", false
	}
	for at := name; ; {
		if t, found := tiers[at]; found {
			return t, name, true
		}
		cut := strings.LastIndexByte(at, '/')
		if cut < 0 {
			return 0, name, false
		}
		at = at[:cut]
	}
}

// pure reports whether a package of this module must be pure: tiers 0 to 3,
// but for helpers of tests.
func pure(path string) bool {
	tier, name, ok := tierOf(path)
	return ok && tier <= 3 && name != "internal/testkit/vectors" && name != "machine/machinetest" && name != "internal/base/sign/signtest"
}

// numeric packages compute replicated floating point numbers.
var numeric = map[string]bool{
	module + "internal/base/detmath": true, module + "semantics": true, module + "reputation": true, module + "constitution": true, module + "deliberatic": true,
}

// mayImport says whether from may import to inside this module.
func mayImport(from, to string) bool {
	ft, fn, ok := tierOf(from)
	tt, tn, known := tierOf(to)
	if !ok || !known {
		return true
	}
	if ft != tt {
		return ft > tt
	}
	if ft == 2 { // machines: only inside their own folder
		return top(fn) == top(tn)
	}
	return true
}

func top(name string) string {
	if strings.HasPrefix(name+"/", "internal/rules/pack/") { // part of the Coalition host, without a public API
		return "coalition"
	}
	head, _, _ := strings.Cut(name, "/")
	return head
}

// impure imports bring I/O, clocks or a global random source.
func impureImport(path string) bool {
	switch path {
	case "net/netip": // addresses as values
		return false
	case "os", "net", "syscall", "math/rand", "math/rand/v2", "crypto/rand", "sync/atomic", "os/exec", "io/ioutil", "log", "log/slog", "context":
		return true
	}
	for _, prefix := range []string{"net/", "os/", "github.com/libp2p/", "github.com/hashicorp/", "go.etcd.io/", "golang.org/x/sys"} {
		if strings.HasPrefix(path, prefix) {
			return true
		}
	}
	return false
}
