package main

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

func TestLookingAtAQuotaChangesNothing(t *testing.T) {
	s := newStage(t)
	q := machine.Quota{Actions: 5000, Bytes: 64 << 20, Open: 7}
	s.answers["registry.get"] = registry.View{Principal: machine.Principal{ID: "eve", Kind: machine.Agent, Quota: &q},
		Account: &registry.Account{Quota: q, Used: machine.Used{Actions: 4000, Bytes: 1 << 20, Open: 3}}} // long ago
	s.last = machine.Action{}
	out := s.ok("agent", "quota", "eve")
	if s.last.Kind != "" || !strings.Contains(out, "5000 actions and 64.0 MiB an hour, 7 open") || !strings.Contains(out, "0 actions and 0 B, 3 open") {
		t.Errorf("%s sent; %s", s.last.Kind, out)
	}
	s.answers["registry.quota"] = registry.QuotaSet{Principal: "eve", InForce: true}
	s.ok("agent", "quota", "eve", "--open", "9")
	if want := `{"principal":"eve","quota":{"actions_per_hour":5000,"bytes_per_hour":67108864,"open":9}}`; string(s.last.Body) != want {
		t.Errorf("one flag sends %s", s.last.Body)
	}
	s.last = machine.Action{}
	for _, flags := range []string{"--open 0", "--bytes 1000", "--actions 59 --open 5", "--default --open 5"} {
		text := s.fails(cli.ExitUsage, "usage", append([]string{"agent", "quota", "eve"}, strings.Fields(flags)...)...)
		if s.last.Kind != "" || !strings.Contains(text, "--actions 60, --bytes 4194304, --open 1") && !strings.Contains(text, "--default") {
			t.Errorf("%s: %s", flags, text)
		}
	}
}

func TestApproveShowsOperatorsQuotasThatWait(t *testing.T) {
	s := newStage(t)
	q := machine.OperatorQuota
	s.answers["registry.wanted"] = registry.WantedList{Quotas: []registry.Wanted{{Principal: "ops-a", Quota: &q, Approvals: []string{"ops-a"}, Needed: 2}, {Principal: "ops-b", Approvals: []string{"ops-a"}, Needed: 2}}}
	out := s.ok("approve")
	golden(t, "quotas_waiting", out)
	s.answers["registry.quota"] = registry.QuotaSet{InForce: true}
	for text := range strings.Lines(out) { // what it names does it
		if _, command, ok := strings.Cut(text, "to approve it: deliberd "); ok {
			s.ok(strings.Fields(strings.Replace(command, "OPERATOR", "ada", 1))...)
		}
	}
	if want := `{"principal":"ops-b"}`; string(s.last.Body) != want {
		t.Errorf("%s", s.last.Body)
	}
}

func TestApproveShowsWhatAChangeDoesFirst(t *testing.T) {
	s := newStage(t)
	s.actsAs(machine.Operator)
	s.answers["membership.changes"] = membership.ChangesAnswer{Changes: []membership.Change{{Change: r1, What: "invite", Subject: "k", Operator: "ops-a", Approvals: []string{"ops-a"}}}}
	s.answers["membership.preview"] = membership.Effect{
		Before: membership.Balance{N: 2, Quorum: 2, Powers: []membership.Power{{Operator: "ops-a", Voters: 1, Veto: true}, {Operator: "ops-b", Voters: 1, Veto: true}}},
		After:  membership.Balance{N: 3, Quorum: 2, Powers: []membership.Power{{Operator: "ops-a", Voters: 2, Veto: true, Alone: true}, {Operator: "ops-b", Voters: 1}}},
		Notes:  []string{"ops-a will own 2 of 3 voters"},
	}
	s.last = machine.Action{}
	for _, out := range []string{s.ok("approve"), s.ok("approve", r1, "--dry-run"), s.ok("invite", "--dry-run")} {
		if !strings.Contains(strings.Join(strings.Fields(out), " "), "ops-a 1 → 2 can block decides alone ops-b 1 can block votes, must be honest") || s.last.Kind != "" {
			t.Errorf("sent %q, and printed:\n%s", s.last.Kind, out)
		}
	}
	wantWords(t, s.ok("approve", r1, "--dry-run"), r1+" is a change of the cluster: ")
	s.fails(cli.ExitUsage, "usage", "invite", "--role", "observer", "--dry-run")
	if _, _, errs := s.run("approve", r1); s.last.Kind != "membership.approve" || !strings.Contains(errs, "note: ops-a will own 2 of 3 voters") {
		t.Errorf("%s: %s", s.last.Kind, errs)
	}
}

func TestANodeIsRemovedByTheIdThatPeersShows(t *testing.T) {
	s := newStage(t)
	s.b.Nodes = []api.Peer{{NodeID: n1}, {NodeID: strings.Replace(n1, "GjM", "GjN", 1)[:44] + "aaaaaaaa"}}
	s.ok("remove", cli.ShortID(n1))
	if string(s.last.Body) != `{"node":"`+n1+`"}` {
		t.Errorf("%s", s.last.Body)
	}
	s.fails(cli.ExitUsage, "usage", "remove", "nobodys")
}

func TestApproveShowsConstitutionsThatWait(t *testing.T) {
	s := newStage(t)
	waits := deliberatic.Ratified{Charter: deliberatic.Charter{Version: 2}, Name: "Harbour", Approvals: []string{"ops-a"}, Needed: 2}
	s.answers["deliberatic.constitution"] = deliberatic.ConstitutionView{Waiting: []deliberatic.Ratified{waits}}
	golden(t, "constitution_waiting", s.ok("approve"))
	s.answers["deliberatic.ratify"] = waits
	golden(t, "constitution_ratify", s.ok("constitution", "ratify", s.write("v2.yaml", "name: Harbour\nversion: 2\n")))
	golden(t, "constitution_show_none", s.ok("constitution", "show"))
	s.answers["deliberatic.constitution"] = deliberatic.ConstitutionView{Shown: &deliberatic.Enactment{Text: "name: Harbour\n"}, Waiting: []deliberatic.Ratified{waits}}
	if out := s.ok("constitution", "show", "--version", "2"); out != "name: Harbour\n" || string(s.params) != `{"version":2}` {
		t.Errorf("%s%s", s.params, out)
	}
	if text := s.fails(cli.ExitRefused, "malformed", "constitution", "ratify", s.write("bad.yaml", "name: x\nversion: 0\n")); !strings.HasPrefix(text, "error: bad.yaml: line 2") {
		t.Error(text)
	}
}
