//go:build e2e

package main

import (
	"strings"
	"testing"
)

func TestOneAnswerReleasesTheParallelCallsOfAHookThatItCovers(t *testing.T) {
	h := newDeferring(t, "claude-code")
	term := h.inbox(h.config)
	first := h.hook(h.bash("touch first"))
	term.until("[q] quit: ", "l\n")
	second := h.hook(h.bash("touch second"))
	released := h.proposed("touch second")
	other := h.hook(h.bash("mkdir other"))
	waiting := h.proposed("mkdir other")
	term.until("For how long?", "r\n")

	if e := <-first; !skipsPrompt(e) {
		t.Errorf("the approved call: %+v", e)
	}
	if e := <-second; e != (ending{}) {
		t.Errorf("the released call must be left to the agent's own prompt: %+v", e)
	}
	if shown := h.do("acp", "get", released, "--json"); !strings.Contains(shown, "the standing approval "+h.proposed("touch first")) {
		t.Errorf("its decision does not name what has replaced it: %s", shown)
	}
	h.do("acp", "resolve", waiting, "rejected")
	h.blocked(<-other, "not_approved")
}
