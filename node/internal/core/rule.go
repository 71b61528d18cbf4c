// A voter judges an action by itself, so that a leader cannot censor it by a false refusal.

package core

import (
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// leaderLag is how many milliseconds an honest leader's timestamp may be behind a voter's clock.
const leaderLag = 10_000

// rule judges an action by this node's own state and clock, and charges nobody: one that a leader
// has answered or refused, or that another node says is waiting. It returns the action's first
// answer, a refusal, or neither if a leader has to order it. What the leader has said does not count.
//
// Voters replace a leader that does not order what rule admits, and a leader may drop what nobody
// would pay for. So rule admits only what is paid for under any honest leader's clock. It also
// refuses what has expired by this node's clock, because an idle cluster's state would never show that.
//
// Its trials are not rationed, or a flood would keep voters from timing an action. The caller bounds their rate.
func (d *admission) rule(action []byte, _ error) (answer []byte, seq uint64, err error) {
	u, err := sign.Read(action)
	if err != nil || u.Action().Cluster != d.cluster {
		return nil, 0, machine.Refuse(machine.CodeMalformed, "", "not a signed action of this cluster")
	}
	now := d.now()
	v, err := d.check(u, fsm.Admission{Early: now - leaderLag, Late: now})
	if err != nil || !v.answered {
		return nil, 0, err
	}
	answer, err = v.before.encode(nil)
	return answer, v.before.Seq, err
}
