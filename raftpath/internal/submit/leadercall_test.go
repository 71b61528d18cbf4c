// A node makes calls for as long as it runs, so it must forget each one that has ended.

package submit

import "testing"

func TestAFinishedCallIsForgottenWhetherOrNotItWasCancelled(t *testing.T) {
	var calls LeaderCalls
	_, endFormer := calls.Begin(t.Context(), "former")
	_, endElected := calls.Begin(t.Context(), "elected")
	calls.KeepOnly("elected")
	endFormer()
	endElected()
	if left := len(calls.open); left != 0 {
		t.Errorf("%d finished calls are still tracked", left)
	}
}
