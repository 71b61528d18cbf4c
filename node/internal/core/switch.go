// The state-machine versions below [feature.OldestServed] exist only to replay logs. A node at one of them takes part
// in consensus and asks for the switch, but serves no client and runs no feature until the switch is final.

package core

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/peers"
	"github.com/deliberd/deliberd/store"
)

const switchFix = "stop every node that runs an older release, and start all nodes with this one; " +
	"if a quorum is lost for good, use `deliberd recover`; see `deliberd help upgrading#from-a-version-below-5`"

// switchDelay is how long a voter that runs an older program can hold up the switch. It gives operators the time to
// stop that voter, and it is limited so that a Byzantine voter cannot keep the cluster out of service.
const switchDelay = 15 * time.Minute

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

// SwitchProblem reports that a member waits for the switch, and for whom. It is empty afterwards.
func (n *Core) SwitchProblem() []api.Problem {
	c := n.peers.current()
	refusal, waits := machine.IsRefusal(n.versions.check())
	if !waits || c.Self == "" || n.repair.Repairing() {
		return nil
	}
	problem := api.Problem{Code: "switching", Message: refusal.Message, Fix: refusal.Fix, Unready: true}
	switch programs := programsOf(c, n.fsm.Speaks(), n.host.Connected()); {
	case programs.current < programs.quorum:
		problem.Message += fmt.Sprintf("; %d voters must have announced this release, and %d have",
			programs.quorum, programs.current)
	case len(programs.older) > 0:
		problem.Message += fmt.Sprintf("; they wait up to %.0f minutes for these voters, which still run an older release: %s",
			switchDelay.Minutes(), strings.Join(programs.older, ", "))
	}
	return []api.Problem{problem}
}

// voterPrograms says which programs the voters have announced.
type voterPrograms struct {
	quorum  int
	current int      // voters whose program supports this one's version
	older   []string // short ids of the other voters, if they are connected
}

func programsOf(c *peers.Set, version uint64, connected []string) voterPrograms {
	programs := voterPrograms{quorum: membership.Quorum(len(c.Voters))}
	for _, m := range c.Members {
		switch {
		case m.Role != membership.RoleVoter:
		case m.FSMVersion() >= version:
			programs.current++
		case slices.Contains(connected, m.Node):
			programs.older = append(programs.older, health.Short(m.Node))
		}
	}
	return programs
}

// requestSwitch sends this voter's request for the switch, unless the log has it.
//
// An older program refuses the action, computes another state for its entry, and then looks Byzantine. So the request
// waits until a quorum has announced this program, and for [switchDelay] while another voter runs an older one.
func (d *duties) requestSwitch(ctx context.Context) error {
	d.idle.Wake()
	c := d.peers.current()
	programs := programsOf(c, d.fsm.Speaks(), d.host.Connected())
	if c.Self != membership.RoleVoter || !d.path.Status().CaughtUp || programs.current < programs.quorum {
		return nil
	}
	if d.switchBy.IsZero() {
		d.switchBy = d.clock().Add(switchDelay)
	}
	if len(programs.older) > 0 && d.clock().Before(d.switchBy) {
		return nil
	}
	due, err := ReadIn(d.fsm, d.store.ViewOrdered, membership.Name, func(tx machine.Tx) (bool, error) {
		version, err := membership.FSMVersion(tx)
		if err != nil || version >= feature.OldestServed {
			return false, err
		}
		asked, err := membership.SwitchRequests(tx)
		// Only a request completes the switch, so it is repeated if a recovery has made the stored ones a quorum.
		return !slices.Contains(asked, d.self) || len(asked) >= programs.quorum, err
	})
	if err != nil || !due {
		return err
	}
	d.log.Info("asking to switch the state machine's version", "version", feature.OldestServed)
	return d.act(ctx, string(membership.KindSwitch), membership.None{})
}
