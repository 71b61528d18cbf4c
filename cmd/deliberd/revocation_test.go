package main

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
)

func TestCommandsThatEndAKeyListWhatCameFromIt(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	c := operatorsNode(t, s)
	s.ok("agent", "new", "kim")
	s.ok("agent", "register", "kim")
	signIn := func() (device *client.Client, kid, hook string) {
		b := openLink(t, c, s.ok("console", "--person", "kim"))
		b.want("", b.link, "registry.enrol", b.enrolment)
		added, err := b.device.Do(t.Context(), "webhook.add", map[string]string{"url": "https://127.0.0.1/secret", "subject": "nothing"})
		if err != nil {
			t.Fatal(err)
		}
		return b.device, b.device.Me().Key().KID(), added.ActionID
	}
	says := func(command string, wanted ...string) {
		t.Helper()
		code, out, errs := s.run(strings.Fields(command)...)
		for _, text := range wanted {
			if code != cli.ExitDone || !strings.Contains(out+errs, text) || strings.Contains(out+errs, "/secret") {
				t.Errorf("%s: exit %d, want %q in:\n%s%s", command, code, text, out, errs)
			}
		}
	}
	reads := func(device *client.Client, want string) {
		t.Helper()
		if _, err := device.Peers(t.Context()); client.CodeOf(err) != want {
			t.Errorf("the device's read: %v, want %q", err, want)
		}
	}

	laptop, kid, hook := signIn()
	says("console revoke --person kim --dry-run -- "+kid, "paused", hook, "127.0.0.1")
	says("agent revoke kim --dry-run", kid, hook)
	says("agent rotate --withdraw --dry-run", "revoked", kid)
	says("operator rekey operator --dry-run --key=unused", kid, hook)
	reads(laptop, "")
	says("console revoke --person kim -- "+kid, "deliberd webhook resume "+hook)
	if out := s.ok("webhook", "list"); !strings.Contains(out, "paused: its key") {
		t.Error(out)
	}

	leaked := openLink(t, c, s.ok("console", "--person", "kim"))
	leaked.want("", leaked.link, "registry.enrol", leaked.enrolment)
	says("console revoke --person kim -- "+leaked.link.Me().Key().KID(), "revoked device")
	reads(leaked.device, machine.CodeRevoked)

	phone, kid, hook := signIn()
	says("agent rotate", "kept device "+kid, "--withdraw")
	reads(phone, "")
	says("agent rotate --withdraw", "revoked device "+kid, "paused webhook "+hook) // it came from the key before the last
	reads(phone, machine.CodeRevoked)
}
