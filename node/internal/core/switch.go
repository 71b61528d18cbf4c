// The state-machine versions below [feature.OldestServed] exist only to replay logs. A node at one of them takes part
// in consensus and asks for the switch, but serves no client and runs no feature until the switch is final.

package core

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/store"
)

const switchFix = "install this release on all nodes, and start them; see `deliberd help upgrading`"

var errNoState = machine.Refuse(api.CodeNotReady, "wait until it has caught up, or use another node", "this node has no state yet")

// versionGate opens once the final state has a version that nodes serve. It never closes, because that version
// cannot be revoked.
type versionGate struct {
	store  *store.Store
	fsm    *fsm.FSM
	once   sync.Once
	opened chan struct{}
}

func newVersionGate(s *store.Store, f *fsm.FSM, genesis membership.Genesis) *versionGate {
	g := &versionGate{store: s, fsm: f, opened: make(chan struct{})}
	if genesis.FSMVersion() >= feature.OldestServed {
		g.open()
	}
	_ = g.check() // whoever needs the gate gets this error again
	return g
}

func (g *versionGate) open() { g.once.Do(func() { close(g.opened) }) }

// check opens the gate if the final state allows that, and otherwise refuses with not_ready.
func (g *versionGate) check() error {
	select {
	case <-g.opened:
		return nil
	default:
	}
	version, err := ReadIn(g.fsm, g.store.ViewFinal, membership.Name, membership.FSMVersion)
	if errors.Is(err, fsm.ErrNoGenesis) {
		return errNoState
	}
	if err != nil {
		return err
	}
	if version < feature.OldestServed {
		return machine.Refuse(api.CodeNotReady, switchFix,
			"this node has state-machine version %d, and serves clients once the voters have switched to version %d",
			version, feature.OldestServed)
	}
	g.open()
	return nil
}

// CheckServing refuses while the state is being repaired, or has a version that nodes do not serve.
func (n *Core) CheckServing() error {
	if err := n.repair.Whole(); err != nil {
		return err
	}
	return n.versions.check()
}

// Switched is closed once the final state has a version that nodes serve.
func (n *Core) Switched() <-chan struct{} { return n.versions.opened }

// SwitchProblem reports that the node waits for the switch. It is empty afterwards.
func (n *Core) SwitchProblem() []api.Problem {
	refusal, waits := machine.IsRefusal(n.versions.check())
	if !waits {
		return nil
	}
	problem := api.Problem{Code: "switching", Message: refusal.Message, Fix: refusal.Fix, Unready: true}
	c := n.peers.current()
	if ready, needed := votersThatSpeak(c.Members, n.fsm.Speaks()), membership.Quorum(len(c.Voters)); ready < needed {
		problem.Message += fmt.Sprintf("; that needs %d voters with this release, and there are %d", needed, ready)
	}
	return []api.Problem{problem}
}

// votersThatSpeak counts the voters that have announced a program with this version or a later one.
func votersThatSpeak(members []membership.Node, version uint64) (count int) {
	for _, m := range members {
		if m.Role == membership.RoleVoter && m.FSMVersion() >= version {
			count++
		}
	}
	return count
}

// requestSwitch sends this voter's request for the switch, unless the log has it.
//
// Earlier programs refuse the action, and would compute another state for its entry. So it waits until a quorum has
// announced this program. If an operator replaces one node at a time, the nodes that are left then are a minority.
func (d *duties) requestSwitch(ctx context.Context) error {
	d.idle.Wake()
	c := d.peers.current()
	quorum := membership.Quorum(len(c.Voters))
	if c.Self != membership.RoleVoter || !d.path.Status().CaughtUp || votersThatSpeak(c.Members, d.fsm.Speaks()) < quorum {
		return nil
	}
	due, err := ReadIn(d.fsm, d.store.ViewOrdered, membership.Name, func(tx machine.Tx) (bool, error) {
		version, err := membership.FSMVersion(tx)
		if err != nil || version >= feature.OldestServed {
			return false, err
		}
		asked, err := membership.SwitchRequests(tx)
		// Only a request completes the switch, so it is repeated if a recovery has made the stored ones a quorum.
		return !slices.Contains(asked, d.self) || len(asked) >= quorum, err
	})
	if err != nil || !due {
		return err
	}
	d.log.Info("asking to switch the state machine's version", "version", feature.OldestServed)
	return d.act(ctx, string(membership.KindSwitch), membership.None{})
}
