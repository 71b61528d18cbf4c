//go:build e2e

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAMemberAnswersEverythingAboutARuleInTheInbox(t *testing.T) {
	d := newDesk(t)
	d.do("dev", "--detach", "--nodes", "1", "--dir", ".", "--http", d.address)
	t.Cleanup(func() { d.try("dev", "stop", "--dir", ".") })
	write := func(name, text string) string {
		if err := os.WriteFile(filepath.Join(d.dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(d.dir, name)
	}
	const record = "domain: acme.deploy\nrule: {groups: [{need: 1, members: [kim, ada]}], reason: true, emergency: [kim, ada]}\n"
	d.do("domain", "set", write("first.yaml", record), "--yes", "--as", "operator")
	d.do("agent", "grant", "eve", "acme.deploy", "--authority", "0", "--trust", "0", "--as", "operator")
	write("approvers.keys", d.do("proof", "key", "--as", "kim")+strings.TrimSpace(d.do("proof", "key", "--as", "kim"))+" emergency\n")
	term := d.inbox(write("kim.yaml", "node: [http://"+d.address+"]\nas: kim\n"))

	const call = `{"deploy":"4.2"}`
	propose := func(id string) {
		term.until("Waiting for requests", "")
		d.do("agora", "propose", "--id", id, "--action", call, "--domain", "acme.deploy", "--approvals", "1", "--as", "eve")
	}
	verify := func(id string, more ...string) []string {
		d.do("proof", "get", "--decision", "eve/"+id, "--out", id, "--as", "eve")
		return append([]string{"proof", "verify", id, "--trust", "node1/genesis.json", "--call", call, "--approvals", "1",
			"--rule", "acme.deploy", "--keys", "approvers.keys"}, more...)
	}
	want := func(text string, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if !strings.Contains(strings.Join(strings.Fields(text), " "), part) {
				t.Errorf("%q is missing in:\n%s", part, text)
			}
		}
	}

	propose("regular")
	want(term.until("[q] quit: ", "y\n"), "rule acme.deploy@1", "needs 1 of ada, kim")
	term.until("Reason: ", "tested\n")
	term.until("Recorded", "")
	want(d.do(verify("regular")...), "approver kim of operator", "installed by operator", "the signatures of kim, checked",
		"--field data prints it", "run by")
	d.fails("other_rule", verify("regular", "--rule", "acme.deploy@2")...)
	d.fails("excludes", "inbox", "--show", "--follow", "--as", "kim")
	for _, more := range [][]string{{"--rule", "acme.deploy"}, {"--operators", "1"}, {"--emergency"}, {"--keys", ""}} {
		d.fails("(usage)", append([]string{"proof", "verify", "regular", "--trust", "node1/genesis.json", "--keys", "keys"}, more...)...)
	}
	want(d.do("proof", "verify", "regular", "--trust", "node1/genesis.json", "--keys", "keys", "--approvals", "1"),
		"no approver's signature is verified")

	propose("urgent")
	term.until("[q] quit: ", "emergency\n")
	term.until("Reason: ", "the site is down\n")
	term.until("Recorded", "")
	d.fails("emergency_approval", verify("urgent")...)
	want(d.do(verify("urgent", "--emergency")...), "EMERGENCY: allowed by kim alone")

	propose("other")
	term.until("[q] quit: ", "s\n")
	d.do("agora", "vote", "eve/other", "yes", "--emergency", "--reason", "down again", "--as", "ada")
	want(term.until("[q] quit: ", "k\n"), "declared by ada", "down again", `deploy: "4.2"`)
	term.until("Recorded: acknowledge", "")

	for _, answer := range []struct{ key, label, readers string }{{"n", "decline", "everybody"}, {"y", "agree", "members"}} {
		term.until("Waiting for requests", "")
		d.do("domain", "set", write("next.yaml", record+"readers: "+answer.readers+"\n"), "--yes", "--as", "operator")
		want(term.until("[q] quit: ", answer.key+"\n"), "change the record of acme.deploy", "+ readers: "+answer.readers)
		term.until("Recorded: "+answer.label, "")
	}
	want(d.do("domain", "show", "acme.deploy", "--yaml", "--as", "kim"), "readers: members")
}
