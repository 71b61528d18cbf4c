package main

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

func TestQuotaShowsStoredBytesAndProposesLimits(t *testing.T) {
	key, err := sign.KeyFromSeed(make([]byte, 32))
	if err != nil {
		t.Fatal(err)
	}
	s, node := newStage(t), key.Public().PeerID()
	s.answers["registry.get"] = registry.View{Principal: machine.Principal{ID: "dune"}}
	s.answers["membership.usage"] = membership.UsageList{Accounts: []membership.Usage{{Quota: machine.NodeQuota, Stored: 3 << 20}}}
	s.answers["membership.preview"] = membership.Effect{}
	s.answers["membership.limit"] = membership.Proposal{Done: true}
	for _, id := range []string{"", "dune", node} {
		if out := s.ok(strings.Fields("agent quota " + id)...); !strings.Contains(out, "3.0 MiB") {
			t.Errorf("%q: %s", id, out)
		}
	}
	for given, want := range map[string]string{
		"dune --total 5000":    `{"principal":"dune","total_bytes":5000}`,
		"dune --total 0":       `{"principal":"dune"}`,
		node + " --default":    `{"principal":"` + node + `"}`,
		node + " --actions 60": `{"principal":"` + node + `","quota":{"actions_per_hour":60,"bytes_per_hour":2147483648,"open":10000}}`,
	} {
		s.ok(strings.Fields("agent quota " + given)...)
		if s.last.Kind != "membership.limit" || string(s.last.Body) != want {
			t.Errorf("%s sends %s %s", given, s.last.Kind, s.last.Body)
		}
	}
	for _, given := range []string{"--total 5", "--default", "dune --total -1", "dune --total 5 --open 5", node + " --total 0"} {
		s.fails(cli.ExitUsage, "usage", strings.Fields("agent quota "+given)...)
	}
}

func TestATotalSaysWhatItStops(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := withPeople(t)
	s.ok("operator", "add", "bolt", "--key="+strings.TrimSpace(s.ok("operator", "new", "bolt", "--field", "key")))
	change := strings.TrimSpace(s.ok("agent", "quota", "operator", "--total", "1", "--as", "bolt", "--field", "result.change"))
	wantWords(t, s.ok("approve", change, "--dry-run"), "operator may keep 1 B stored", "reached already")
	s.says(cli.ExitDone, "reached already", "agent quota operator --total 1")
	s.says(cli.ExitDone, "stays in force", "agent quota operator --default")
	s.ok("agent", "new", "cyd")
	_, _, refused := s.run("agent", "register", "cyd")
	if !strings.Contains(refused, "has stored its total") || strings.Contains(refused, "wait 1m") {
		t.Error(refused)
	}
}
