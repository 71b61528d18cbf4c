//go:build e2e

package main

import (
	"regexp"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestInATerminalTheFirstInvitationAsksAndWaitsForTheLead(t *testing.T) {
	testmode.LongOnly(t)
	o := newOffice(t)
	term, wait := o.typed("agent", "invite", "kim", "--lead")
	term.until("Sign this?", "y\n")
	h := o.laptop()
	h.install("claude-code", "--join", regexp.MustCompile(`ddj1\.\S+`).FindString(term.until("Waiting until kim", "")))
	kim := signIn(t, h.setup.Console.URL)
	if term.until("kim can now change", ""); wait() != 0 {
		t.Fatal("the command has failed")
	}
	kim.changePolicy("ours")
}
