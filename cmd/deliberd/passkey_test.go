package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/testkit/authenticator"
	"github.com/deliberd/deliberd/node/embedded"
)

// asBrowser sends an action whose body depends on its id, as the console does for a passkey.
func asBrowser(t *testing.T, cluster *embedded.Cluster, actor, kind string, body func(authenticator.Draft) map[string]any) {
	t.Helper()
	me := must(client.ReadIdentity(filepath.Join(cluster.KeysDir(), actor+".json")))
	c := must(cluster.Client(me))
	action, err := c.Sign(t.Context(), kind, struct{}{})
	if err == nil {
		d := authenticator.Draft{Cluster: action.Cluster, ID: action.ID, Kind: kind, Actor: actor}
		action, err = me.Key().Sign(d.Cluster, d.ID, kind, actor, body(d))
	}
	if err == nil {
		_, err = c.Submit(t.Context(), action)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestAPasskeyIsPinnedVerifiedAndRevokedByCommands(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s, phone := newShell(t), authenticator.New("ada")
	cluster := operatorsNode(t, s)
	for _, id := range []string{"ada", "ben"} {
		s.ok("agent", "new", id)
		s.ok("agent", "register", id, "--kind", "human")
	}
	file := s.write("deploy.yaml", "domain: acme.deploy\nrule: {groups: [{need: 1, members: [ada]}], passkey: true}\n")
	s.fails(cli.ExitRefused, "which_pin", "domain", "set", file, "--yes")
	asBrowser(t, cluster, "ada", "registry.passkey", func(d authenticator.Draft) map[string]any { return phone.Registration(d, "Phone") })
	wantWords(t, s.ok("domain", "set", file, "--dry-run"), "ada: "+phone.KID, "with passkeys")
	s.ok("domain", "set", file, "--yes")
	wantWords(t, s.ok("domain", "set", s.write("shown.yaml", s.ok("domain", "show", "acme.deploy", "--yaml")), "--field", "unchanged"), "true")

	loose := s.write("loose.yaml", "domain: acme.test\nrule: {groups: [{need: 1, holders: acme.test}], passkey: true}\n")
	if _, out, warnings := s.run("domain", "set", loose, "--dry-run"); !strings.Contains(out+warnings, "has only holders") {
		t.Errorf("no warning of passkeys without pins:\n%s%s", out, warnings)
	}

	const round, call = "ben/ship", `{"ship":"nightjar"}`
	s.ok("agent", "grant", "ben", "acme.deploy", "--authority", "0", "--trust", "0")
	s.ok("call", "agora.propose", `{"id":"ship","domain":"acme.deploy","approvals":1,"action":`+call+`}`, "--as", "ben")
	s.fails(cli.ExitRefused, "passkey_required", "agora", "vote", round, "yes", "--call", call, "--as", "ada")
	s.fails(cli.ExitRefused, "passkey_required", "agora", "vote", round, "no", "--call", call, "--as", "ada")
	s.fails(cli.ExitRefused, "passkey_required", "approve", round, "--as", "ada")
	s.fails(cli.ExitRefused, "passkey_required", "reject", round, "--as", "ada")
	if shown := s.ok("inbox", "--show", "--as", "ada"); strings.Contains(shown, "agora vote") || !strings.Contains(shown, "deliberd console") {
		t.Errorf("the inbox does not lead to the console:\n%s", shown)
	}
	sha256, _ := canon.HexHash(map[string]string{"ship": "nightjar"})
	asBrowser(t, cluster, "ada", "agora.vote", func(d authenticator.Draft) map[string]any {
		return phone.Confirm(d, map[string]any{"roundId": round, "choice": "yes", "call_sha256": sha256})
	})

	_, line, _ := strings.Cut(s.ok("agent", "show", "ada"), "ada p256:")
	line, _, _ = strings.Cut(line, "\n")
	verify := []string{
		"proof", "verify", s.write("ship.proof", s.ok("proof", "get", "--decision", round)),
		"--trust", "node1/genesis.json", "--call", call, "--approvals", "1", "--passkeys", "--keys",
	}
	wantWords(t, s.ok(append(verify, s.write("passkey.keys", "ada p256:"+line))...), "with the passkey "+phone.KID, "signatures of ada")
	s.fails(cli.ExitRefused, "too_few_approvals", append(verify, s.write("device.keys", s.ok("proof", "key", "--as", "ada")))...)

	revoke := []string{"agent", "revoke", "ada", "--kid=" + phone.KID, "--reason", "lost"}
	wantWords(t, s.ok(append(revoke, "--dry-run")...), "the record of acme.deploy pins ada")
	if exit, _, refusal := s.run(append(revoke, "--as", "ada")...); exit != cli.ExitRefused || !strings.Contains(refusal, "passkey_required") {
		t.Errorf("ada's key alone: exit %d with %s", exit, refusal)
	}
	wantWords(t, s.ok(revoke...), "revoked ada's passkey", "Devices page")
	wantWords(t, s.ok("domain", "show", "acme.deploy"), "dead pins ada:", "passkey is revoked")
}
