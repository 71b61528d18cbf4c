package acp_test

import (
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/machine"
)

func TestLinksUseUpTheWorkOfAnEntry(t *testing.T) {
	b := newBench(t)
	body := requiring(child(submit(b, nil)))
	b.Work, b.Sound = machine.NewWork(1), true
	b.Must("author", acp.KindSubmit, body)
	b.Refused(machine.CodeBusy, "author", acp.KindSubmit, body)
}

func TestAnEntryWithoutWorkLeavesACascadeToTheNext(t *testing.T) {
	b := newBench(t)
	required := submit(b, m{"quorum": 1})
	parent := endorsed(b, child(required))
	b.Work, b.Sound = machine.NewWork(0), true
	respond(b, "A", required, "endorse", 1)
	see(b, parent).want(t, acp.Pending, "", "", "1", "0", 0)
	b.Work = nil
	b.Tick()
	see(b, parent).want(t, acp.Resolved, acp.Approved, acp.ByQuorum, "1", "0", 1)
}
