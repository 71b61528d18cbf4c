//go:build e2e

package embedded_test

import (
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

// tallies is a protocol of the program's own, which the next version brings: it counts.
var tallies = machine.NewTable[*machine.Step]("tally")

type nothing struct{}

var kindCount = machine.DeclareAction(tallies, "count", []machine.PrincipalKind{machine.Agent}, "Count one more.",
	func(s *machine.Step, _ nothing) (int, error) {
		n, err := machine.Load[int](s.Tx, "n")
		if err != nil {
			return 0, err
		}
		if n == nil {
			n = new(int)
		}
		*n++
		return *n, machine.Save(s.Tx, "n", *n)
	}, machine.Since(fsm.Version+1))

type tally struct {
	machine.Base[*machine.Step]
	machine.Passive
}

func TestALivingClusterGoesOverToALaterVersion(t *testing.T) {
	newer := map[int]bool{}
	l := newLab(t, quick, func(i int, c *node.Config) {
		if newer[i] {
			c.Speaks = fsm.Version + 1
			c.Machines = []machine.Machine{&tally{Base: machine.NewBase(tallies, func(s *machine.Step) *machine.Step { return s })}}
		}
	})
	install := func(i int) {
		newer[i] = true
		if l.Node(i) != nil {
			l.must(l.Kill(i))
		}
		l.must(l.Revive(l.ctx, i))
		l.must(l.WaitReady(l.ctx))
	}
	count := func() (int, error) {
		n, _, err := client.Do(l.ctx, l.as("ada", l.Node(0).URL()), kindCount, nothing{})
		return n, err
	}
	for i := range 3 {
		install(i)
	}
	if _, err := count(); client.CodeOf(err) != machine.CodeUnknownKind {
		t.Fatalf("the new kind is taken before its version: %v", err)
	}
	old := l.Node(3)
	operator := l.as(embedded.OperatorID, l.Node(0).URL())
	upgrade := func(without ...string) membership.UpgradeAnswer {
		answer, _, err := client.Do(l.ctx, operator, membership.KindUpgrade, membership.Upgrade{Version: fsm.Version + 1, Without: without})
		if client.CodeOf(err) != membership.CodeVersionUnknown { // until the first new build has announced itself
			l.must(err)
		}
		return answer
	}
	l.await("three new builds to be known", func() bool {
		waiting := upgrade().Waiting
		return len(waiting) == 1 && waiting[0] == old.ID()
	})
	if _, err := count(); client.CodeOf(err) != machine.CodeUnknownKind {
		t.Fatalf("the version does not wait for the old build: %v", err)
	}
	if a := upgrade(old.ID()); !a.Done {
		t.Fatalf("operators cannot go on without the old build: %+v", a)
	}
	for want := 1; want <= 3; want++ {
		if n, err := count(); err != nil || n != want {
			t.Fatalf("%d, %v", n, err)
		}
	}
	if r, ok := machine.IsRefusal(old.Wait(l.ctx)); !ok || r.Code != fsm.CodeVersion || r.Fix == "" {
		t.Fatalf("the old build stops with %v", r)
	}
	l.must(l.Kill(3))
	if err := l.Revive(l.ctx, 3); err != nil {
		if r, ok := machine.IsRefusal(err); !ok || r.Code != fsm.CodeVersion {
			t.Fatalf("started again, the old build says %v", err)
		}
	} else if r, ok := machine.IsRefusal(l.Node(3).Wait(l.ctx)); !ok || r.Code != fsm.CodeVersion {
		t.Fatalf("started again, the old build stops with %v", r)
	}
	install(3)
	l.agree(l.living()...)
	if members, err := client.Query(l.ctx, l.as("ada", l.Node(3).URL()), membership.QueryMembers, membership.None{}); err != nil || members.FSMVersion != fsm.Version+1 {
		t.Fatalf("%+v, %v", members, err)
	}
}

func TestANewClusterStartsAtTheLatestVersionThatItsProgramSupports(t *testing.T) {
	for speaks, want := range map[uint64]uint64{0: fsm.Version, 5: 5, fsm.Version + 1: fsm.Version} {
		t.Run(fmt.Sprint("speaks ", speaks), func(t *testing.T) {
			l := newLabOf(t, 1, quick, func(_ int, c *node.Config) {
				c.Speaks = speaks
				if _, err := node.LoadGenesis(c.Dir); err != nil {
					t.Errorf("Tune cannot read the genesis: %v", err)
				}
			})
			members, err := client.Query(l.ctx, l.as(embedded.OperatorID, l.Node(0).URL()), membership.QueryMembers, membership.None{})
			if err != nil || members.FSMVersion != want {
				t.Errorf("the cluster is at version %d (%v), want %d", members.FSMVersion, err, want)
			}
		})
	}
}
