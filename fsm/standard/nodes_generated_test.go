package standard_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/membership"
)

// fleet drives a cluster with random membership actions, and remembers what the cluster cannot
// know: who runs each node.
type fleet struct {
	*world
	rt      *rapid.T
	names   []string                   // of the invited nodes
	roles   map[string]membership.Role // by name
	runner  map[string]string          // by node: the operator that holds its key
	signers map[string][]string        // by node: the operators that have signed for its key
	steps   []string
}

func TestNoSequenceOfActionsShowsANodeAsAnOperatorsWithoutItsSignature(t *testing.T) {
	testmode.Cases(t, 20)
	rapid.Check(t, func(rt *rapid.T) {
		f := &fleet{world: fourAt(t, rapid.SampledFrom([]uint64{3, fsm.Version}).Draw(rt, "version")), rt: rt,
			roles: map[string]membership.Role{}, runner: map[string]string{}, signers: map[string][]string{}}
		for _, n := range f.memberList() { // every founder has signed the genesis
			f.runner[n.Node], f.signers[n.Node] = n.Operator, []string{n.Operator}
		}
		moves := []func(){f.invite, f.invite, f.join, f.join, f.ready, f.confirm, f.remove, f.add, f.retire, f.withdraw, f.approve, f.upgrade}
		for range rapid.IntRange(10, 30).Draw(rt, "steps") {
			moves[rapid.IntRange(0, len(moves)-1).Draw(rt, "move")]()
			f.check()
		}
		f.upgrade()
		f.check()
	})
}

func (f *fleet) note(format string, args ...any) {
	f.steps = append(f.steps, fmt.Sprintf(format, args...))
}

func (f *fleet) operator() string { return rapid.SampledFrom(f.operators()).Draw(f.rt, "operator") }

// node is the name of an invited node, recent ones first, or of none.
func (f *fleet) node() string {
	if len(f.names) == 0 {
		return "nobody"
	}
	return f.names[len(f.names)-1-rapid.IntRange(0, len(f.names)-1).Draw(f.rt, "node")]
}

// settle has everybody approve a change, or leaves it pending.
func (f *fleet) settle(change, code string) {
	if code == "" && rapid.IntRange(0, 3).Draw(f.rt, "left pending") < 3 {
		f.allApprove(change, f.operators()...)
	}
}

// invite lets the inviter keep the secret, or hand it to the operator that it names.
func (f *fleet) invite() {
	name, by, named := fmt.Sprint("new ", len(f.names)), f.operator(), f.operator()
	role := rapid.SampledFrom([]membership.Role{membership.RoleVoter, membership.RoleVoter, membership.RoleObserver}).Draw(f.rt, "role")
	i, code := try(f.world, by, membership.KindInvite, invitationFor(named, name, role))
	if code == "" {
		f.names, f.roles[name], f.signers[peerOf(name)] = append(f.names, name), role, []string{by}
		f.runner[peerOf(name)] = rapid.SampledFrom([]string{by, named}).Draw(f.rt, "runner")
		f.note("%s invites %q as %s for %s, and %s has the secret", by, name, role, named, f.runner[peerOf(name)])
	}
	f.settle(i.Change, code)
}

func (f *fleet) join() {
	if name := f.node(); f.roles[name] != "" && f.redeems(name, f.roles[name]) == "" {
		f.note("%q joins", name)
	}
}

func (f *fleet) ready() {
	if id := peerOf(f.node()); slices.ContainsFunc(f.memberList(), func(n membership.Node) bool { return n.Node == id }) {
		if epoch, code := try(f.world, id, membership.KindReady, membership.Ready{}); code == "" && f.confirms() {
			for _, v := range epoch.Attributed() {
				f.checkShown("an epoch", v.Node, v.Operator)
			}
		}
	}
}

// confirm has the node's runner sign its key, or anybody else try without that key.
func (f *fleet) confirm() {
	name, by := f.node(), f.operator()
	if rapid.Bool().Draw(f.rt, "by its runner") && slices.Contains(f.operators(), f.runner[peerOf(name)]) {
		by = f.runner[peerOf(name)]
	}
	b := f.nodeProof(name)
	if by == f.runner[b.Node] {
		f.signers[b.Node] = append(f.signers[b.Node], by)
	} else {
		b.Proof = f.nodeProof("another key").Proof
	}
	_, code := try(f.world, by, membership.KindConfirm, b)
	f.note("%s confirms %q: %q", by, name, code)
}

func (f *fleet) remove() {
	n := rapid.SampledFrom(f.memberList()).Draw(f.rt, "member")
	a, code := try(f.world, f.operator(), membership.KindRemove, membership.Remove{Node: n.Node})
	f.settle(a.Change, code)
}

func (f *fleet) add() {
	id := fmt.Sprint("e", f.n)
	f.keys[id] = key(id)
	p, code := try(f.world, f.operator(), membership.KindAddOperator, membership.AddOperator{ID: id, Key: x(id)})
	f.settle(p.Change, code)
}

// retire spares b, under whose name the queries are asked.
func (f *fleet) retire() {
	b := membership.RetireOperator{ID: f.operator(), Successor: f.operator(), Expel: rapid.Bool().Draw(f.rt, "expel")}
	if b.Expel {
		b.Also = &membership.AlsoExpelled{UnconfirmedOf: f.operators()}
	}
	if b.ID != "b" {
		p, code := try(f.world, f.operator(), membership.KindRetireOperator, b)
		f.note("%+v is proposed: %q", b, code)
		f.settle(p.Change, code)
	}
}

func (f *fleet) withdraw() {
	b := membership.Uninvite{Key: x("invitation of " + f.node())}
	if _, code := try(f.world, f.operator(), membership.KindUninvite, b); code != "" {
		p, code := try(f.world, f.operator(), membership.KindRevokeInvitation, b)
		f.settle(p.Change, code)
	}
}

func (f *fleet) approve() {
	if pending := look(f.world, membership.QueryChanges, membership.None{}).Changes; len(pending) > 0 {
		f.allApprove(pending[rapid.IntRange(0, len(pending)-1).Draw(f.rt, "change")].Change, f.operators()...)
	}
}

func (f *fleet) upgrade() {
	if !f.confirms() {
		f.note("the cluster goes to the newest version")
		f.upgrades()
	}
}

// confirms reports whether the version in force tells confirmed nodes from others.
func (f *fleet) confirms() bool {
	return look(f.world, membership.QueryMembers, membership.None{}).FSMVersion >= 4
}

func (f *fleet) checkShown(where, node, operator string) {
	if !slices.Contains(f.signers[node], operator) {
		f.rt.Fatalf("%s shows a node as %s's that %s runs, and that only %v have signed for, after %q",
			where, operator, f.runner[node], f.signers[node], f.steps)
	}
}

func (f *fleet) check() {
	if !f.confirms() {
		return
	}
	runs, signed := map[string]int{}, map[string]int{}
	for _, n := range f.memberList() {
		f.checkShown("the list of members", n.Node, n.Operator)
		if n.Role == membership.RoleVoter {
			runs[f.runner[n.Node]]++
			for _, id := range slices.Compact(f.signers[n.Node]) {
				signed[id]++
			}
		}
	}
	list := look(f.world, membership.QueryOperators, membership.None{})
	for _, p := range list.Powers {
		if p.Voters-p.Unconfirmed > signed[p.Operator] || p.Tolerated && runs[p.Operator] > list.F {
			f.rt.Fatalf("%+v, but it has signed for %d voters and runs %d, with f = %d, after %q", p, signed[p.Operator], runs[p.Operator], list.F, f.steps)
		}
	}
}
