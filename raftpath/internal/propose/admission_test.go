// The voters blame a leader for a refusal that they cannot verify, so it makes bounded exceptions to its own counts.

package propose

import (
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestALeaderOrdersWhatTheVotersWouldNotBelieveToBeOverQuota(t *testing.T) {
	a := &Admission{Check: func(action []byte, _ error) ([]byte, uint64, error) {
		if string(action) == "junk" {
			return nil, 0, machine.Refuse("junk", "", "nobody signed this")
		}
		return nil, 0, nil
	}}
	overQuota := machine.Refuse(machine.CodeOverQuota, "", "by the leader's own count")
	orders := func(from, action string, watched bool, refusal error) bool {
		return a.mustOrder(&Pending{From: from, Action: []byte(action), Watched: watched}, refusal)
	}
	if orders("peer", "junk", true, overQuota) || orders("peer", "good", true, wire.ErrStopped) {
		t.Error("it orders what its own state refuses, or what is refused for another reason")
	}
	busy := machine.Refuse(machine.CodeBusy, "", "").Passing()
	if orders("observer", "good", false, busy) || orders("observer", "good", false, overQuota) {
		t.Error("an action that no voter watches escapes the leader's refusal")
	}
	excepted := 0
	for orders("flooding", "good", true, busy) {
		excepted++
	}
	if excepted == 0 || !orders("peer", "good", true, busy) {
		t.Errorf("after %d exceptions for one peer there is none for another", excepted)
	}
	if !orders("flooding", "good", true, overQuota) {
		t.Error("its own count keeps a watched action out")
	}
}
