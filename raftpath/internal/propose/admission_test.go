// The voters blame a leader for a refusal that they cannot verify, so it makes bounded exceptions to its own counts.

package propose

import (
	"testing"

	"github.com/deliberd/deliberd/internal/sys/peerwork"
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
	if orders("observer", "good", false, machine.Refuse(machine.CodeBusy, "", "").Passing()) {
		t.Error("an action that no voter watches escapes the ration of trials")
	}
	excepted := 0
	for orders("flooding", "good", false, overQuota) {
		excepted++
	}
	if excepted < peerwork.Exceptions.PerSecond || !orders("peer", "good", false, overQuota) {
		t.Errorf("after %d exceptions for one peer there is none for another", excepted)
	}
	if !orders("flooding", "good", true, overQuota) || !orders("peer", "good", true, machine.Refuse(machine.CodeBusy, "", "").Passing()) {
		t.Error("its own count or ration keeps a watched action out")
	}
}
