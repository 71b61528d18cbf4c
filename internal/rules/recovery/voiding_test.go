package recovery_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

type object = map[string]any

const minute = 60_000

var callKey = strings.Repeat("a", 64)

func actionAt(stamp machine.Stamp) string {
	return ulid.MustNew(uint64(stamp), bytes.NewReader(make([]byte, 10))).String()
}

func (w *world) ask(name *machine.RequestName, startWithinMS int64) (round string) {
	id := actionAt(w.now())
	call := canon.MustMarshal(object{"type": "tool_call", "id": id, "server": "s", "tool": "pay", "arguments": object{}})
	w.do("bot", agora.KindPropose, agora.ProposeBody{
		Action: call, Voters: []string{"kim"}, Approvals: 1, TimeoutMS: minute, Request: name, StartWithinMS: startWithinMS,
	})
	return "bot/" + id
}

func (w *world) hasStatus(id string, want takeover.RequestStatus) {
	w.Helper()
	var r takeover.Request
	w.ok(json.Unmarshal(must(w.fsm.Query(w.tx, "gate.request", "bot", canon.MustMarshal(object{"id": id}))), &r))
	if r.Status != want {
		w.Errorf("the request %q is %s, and not %s", id, r.Status, want)
	}
}

func withOpenRequest(t *testing.T, version uint64) *world {
	w := newWorld(t, version, "a", "a", "c", "d")
	for _, id := range []string{"bot", "kim"} {
		w.do("a", registry.KindRegister, must(registry.NewRegister(w.epoch.Cluster, "a", id, machine.Human, "", w.key(id))))
	}
	w.ask(&machine.RequestName{ID: "open", Key: callKey}, 0)
	return w
}

func (w *world) recordAfterAnHour() *recovery.Record {
	c, late := w.certify(0, w.head()), func(c *recovery.Closing) { c.Stamp += 60 * minute }
	return w.signed([]*recovery.Report{w.report(0, c, late), w.report(1, c, late)})
}

func TestARetrySeesAVoidedHoldThatHasJustExpired(t *testing.T) {
	t.Parallel()
	w := withOpenRequest(t, fsm.Version)
	w.do("bot", "gate.hold", takeover.HoldBody{Key: callKey, Attempt: actionAt(w.now() + 1), TimeoutMS: minute})
	w.ask(nil, 0)
	c, late := w.certify(0, w.head()), func(c *recovery.Closing) { c.Stamp += minute + minute/2 }
	must(w.recover(w.signed([]*recovery.Report{w.report(0, c, late), w.report(1, c, late)})))
	w.tick()
	var h takeover.Hold
	w.ok(json.Unmarshal(must(w.fsm.Query(w.tx, "gate.held", "bot", canon.MustMarshal(object{"key": callKey}))), &h))
	if h.State != takeover.Void || h.Expires > w.now() {
		t.Errorf("at %d, a retry finds %+v", w.now(), h)
	}
}

func TestALongOutageDoesNotHideThatACallMayHaveRun(t *testing.T) {
	t.Parallel()
	w := withOpenRequest(t, fsm.Version)
	approve := func(round string) { w.do("kim", agora.KindVote, agora.VoteBody{RoundID: round, Choice: agora.Yes}) }
	approve(w.ask(&machine.RequestName{ID: "limited", Key: callKey}, minute))
	w.do("bot", "gate.hold", takeover.HoldBody{Key: callKey, Attempt: actionAt(w.now() + 1), TimeoutMS: minute})
	approve(w.ask(nil, 0))
	must(w.recover(w.recordAfterAnHour()))
	w.tick()
	w.hasStatus("open", takeover.Voided)
	w.hasStatus("limited", takeover.Voided)
	held, err := w.fsm.Query(w.tx, "gate.held", "bot", canon.MustMarshal(object{"key": callKey}))
	if !bytes.Contains(held, canon.MustMarshal(takeover.Void)) {
		t.Errorf("a retry finds %s, %v", held, err)
	}
}

func TestTimeoutsPassUnderVersion4AndBesideARefusedRecovery(t *testing.T) {
	t.Parallel()
	w := withOpenRequest(t, feature.RecoveryFirst-1)
	must(w.recover(w.recordAfterAnHour()))
	w.hasStatus("open", "timed-out")

	w = withOpenRequest(t, fsm.Version)
	stale := w.recordAfterAnHour()
	w.tick()
	_, err := w.recover(stale)
	w.refused(recovery.CodeBad, err)
	w.hasStatus("open", "timed-out")
}
