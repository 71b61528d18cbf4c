package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

func TestAPackagesDirectoryDecidesWhatItMayImport(t *testing.T) {
	const commands = "cmd/deliberd/internal/"
	for _, c := range []struct{ from, to, want string }{
		{"internal/base/fresh", "machine", ""},
		{"internal/base/fresh", "internal/rules/listing", "rules (parts) is above base"},
		{"internal/rules/listing", "pbft", "rules (engines) is above rules (parts)"},
		{"internal/rules/views", "registry", "rules (machines) is above rules (engines)"},
		{"fsm", "internal/sys/disk", "replication is above rules (dispatch)"},
		{"coalition/host", "coalition/member", "interfaces is above"},
		{"internal/sys/fresh", "fsm", ""},
		{"internal/sys/fresh", "internal/service/httpapi", "interfaces is above replication"},
		{"internal/service/fresh", "client", ""},
		{"api/rpc", "node", "node is above interfaces"},
		{"node/internal/fresh", "internal/demo", "program is above node"},
		{"node", "internal/testkit/testmode", "program is above node"},
		{"internal/rules/takeover", "internal/rules/retention", "machines do not import each other"},
		{"acp", "internal/rules/pack", "machines do not import each other"},
		{"coalition/host", "internal/rules/pack/pattern", ""},
		{"internal/rules/pack", "coalition/steward", ""},
		{"cmd/deliberd", commands + "labcmd", ""},
		{commands + "labcmd", commands + "cli", ""},
		{commands + "toolcmd", commands + "clustercmd", ""},
		{commands + "toolcmd", commands + "decidecmd", "through package cli"},
		{commands + "decidecmd", commands + "clustercmd", "through package cli"},
		{"internal/fresh", "machine", "has no tier"},
		{"internal/rules/fresh", "machine", "has no tier"},
		{"nodes", "machine", "has no tier"},
	} {
		got := Check([]*packages.Package{load(t, module+c.from, `package x; import _ "`+module+c.to+`"`)})
		if c.want == "" && len(got) > 0 || c.want != "" && (len(got) != 1 || !strings.Contains(got[0], c.want)) {
			t.Errorf("%s imports %s: found %q, want %q", c.from, c.to, got, c.want)
		}
	}
}

func TestTheBaseAndTheRulesArePure(t *testing.T) {
	for name, want := range map[string]bool{
		"internal/base/fresh": true, "internal/rules/views/sim": true, "proof/evidence": true, "node/internal/leaves": true,
		"internal/sys/fresh": false, "bounce/folder": false, "machine/machinetest": false, "node/internal/room": false,
	} {
		if got := pure(module + name); got != want {
			t.Errorf("%s: pure is %v, want %v", name, got, want)
		}
	}
}

func TestEveryListedDirectoryExistsAndHasOneTier(t *testing.T) {
	for want, dirs := range directories {
		for _, dir := range dirs {
			if _, err := os.Stat(filepath.Join("..", "..", "..", dir)); err != nil {
				t.Error(err)
			}
			if got, _ := placeOf(module + dir); got.tier != tier(want) {
				t.Errorf("%s is listed under both %s and %s", dir, got.tier, tier(want))
			}
		}
	}
}
