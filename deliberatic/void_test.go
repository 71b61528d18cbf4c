package deliberatic_test

import (
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

func TestARestoreVoidsAToolCallInEveryPhaseAndItsEvidenceVerifies(t *testing.T) {
	call := obj{"type": "tool_call", "id": "01J00000000000000000000000", "server": "s", "tool": "pay", "arguments": obj{}}
	reached := map[deliberatic.Phase]bool{}
	for _, tc := range []struct {
		rival   float64
		turnout int
	}{{0.1, 1}, {0.9, 1}, {0.1, 4}} { // a clear round, a close one, and one that too few take part in
		for phases := range 6 {
			r := newRigOfFive(t)
			round := r.open(obj{"task": call, "options": []string{"allow", "deny"}, "on_rejected": "human", "min_turnout": tc.turnout})
			r.position("bob", round, "allow", 0.9)
			r.position("eve", round, "deny", tc.rival)
			for range phases {
				r.expire(round)
			}
			phase := r.view(round).State.Phase
			if phase.Ended() {
				break
			}
			reached[phase] = true
			plain := r.open(nil)
			if _, err := r.Machine.React(r.Tx, r.Ctx(), machine.Event{Type: machine.RestoredEvent}); err != nil {
				t.Fatal(err)
			}
			r.Advance(1)
			account, _ := r.traced(r.export(round))
			if state := r.view(round).State; account.Verdict.Reason != deliberatic.ReasonVoided || state.Approval.Approved {
				t.Errorf("%s: it ends with %+v", phase, account.Verdict)
			}
			r.wantSummary(round, "A restore or recovery of the cluster voided it")
			if frozen, err := deliberatic.Frozen(r.Tx, 1); err != nil || len(frozen) > 0 || r.view(plain).State.Phase.Ended() {
				t.Errorf("%s: it still waits for a certificate, or another round has ended: %v", phase, err)
			}
		}
	}
	for _, phase := range []deliberatic.Phase{
		deliberatic.PhaseCollecting, deliberatic.PhaseFast, deliberatic.PhasePrepare, deliberatic.PhaseFrozen, deliberatic.PhaseReview,
	} {
		if !reached[phase] {
			t.Errorf("no round was voided in the phase %s", phase)
		}
	}
}
