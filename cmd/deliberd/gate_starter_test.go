//go:build e2e

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheStartingPolicyHidesSecretsAndProtectsCallsAndTheGatesDirectory(t *testing.T) {
	d := newDesk(t)
	setup := d.init()
	as := func(who string, args ...string) string {
		return d.do(append(args, "--config", setup.Config, "--as", who)...)
	}
	as("operator", "agent", "new", "eve")
	as("operator", "agent", "register", "eve")
	key := filepath.Join(filepath.Dir(setup.Config), "keys", "kim.json")
	d.fails("is protected", "gate", "call", "read_note", fmt.Sprintf(`{"name":%q}`, key), "--", d.server)

	result := d.write(setup, "plan", "ship it")
	var inbox struct{ Asks []struct{ Subject string } }
	if err := json.Unmarshal([]byte(as("kim", "agent", "inbox", "--wait", "1m", "--json")), &inbox); err != nil || len(inbox.Asks) != 1 {
		t.Fatal(inbox, err)
	}
	subject := inbox.Asks[0].Subject
	as("kim", "acp", "resolve", subject, "approved")
	if text := <-result; !strings.Contains(text, "wrote") {
		t.Error(text)
	}
	for who, reads := range map[string]bool{"kim": true, "gate": true, "eve": false} {
		got, found := as(who, "acp", "get", subject), as(who, "acp", "list", "--text", "ship it", "--json")
		if strings.Contains(got, "ship it") != reads || strings.Contains(found, subject) != reads {
			t.Errorf("%s reads:\n%s%s", who, got, found)
		}
	}

	d.try("gate", "call", "read_note", `{"name":"plan","db_password":"hunter2","env":{"GITHUB_TOKEN":"hunter2"},"key":"k1","max_tokens":7}`, "--", d.server)
	audit, _ := os.ReadFile(strings.TrimSuffix(setup.Policy, ".yaml") + ".audit.jsonl")
	if text := string(audit); strings.Contains(text, "hunter2") || !strings.Contains(text, `"key":"k1","max_tokens":7`) {
		t.Error(text)
	}

	for setting, want := range map[string]string{"read_only: true": "the rule does not apply to it", "optional: true": "its calls pass until you add"} {
		os.WriteFile(setup.Policy, []byte("{server: notes, otherwise: deny, rules: [{name: read-only, tools: [read_note, write_note], then: allow, "+setting+"}]}"), 0o600)
		if out := d.do("gate", "check", "--", d.server); strings.Count(out, "warning") != 1 || !strings.Contains(out, "write_note, which the server does not mark as read-only; "+want) {
			t.Error(out)
		}
	}
}
