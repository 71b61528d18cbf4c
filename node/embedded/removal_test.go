package embedded_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/raftpath"
)

// expel has the operator remove a node, and waits until the living know.
func (l *lab) expel(id string) {
	l.Helper()
	_, err := l.as(embedded.OperatorID, l.doors()...).Do(l.ctx, string(membership.KindRemove), membership.Remove{Node: id})
	l.must(err)
	for _, n := range l.living() {
		l.await("the removal", func() bool {
			var known membership.MembersAnswer
			l.must(l.as("ada", n.URL()).Query(l.ctx, "membership.members", nil, &known, client.Stale()))
			return !slices.ContainsFunc(known.Members, func(m membership.Node) bool { return m.Node == id })
		})
	}
}

// doors are the doors of the nodes that run.
func (l *lab) doors() (urls []string) {
	for _, n := range l.living() {
		urls = append(urls, n.URL())
	}
	return urls
}

// restart takes the living down and up again, one at a time: what they keep
// in memory only is gone then, such as whom they let in for a last time.
func (l *lab) restart() {
	l.Helper()
	for i := range l.Len() {
		if l.Node(i) != nil {
			l.must(l.Kill(i))
			l.must(l.Revive(l.ctx, i))
			l.must(l.WaitReady(l.ctx))
		}
	}
}

// stopsAsRemoved waits until a node stops because it has been removed.
func (l *lab) stopsAsRemoved(n *node.Node) {
	l.Helper()
	if r, ok := machine.IsRefusal(n.Wait(l.ctx)); !ok || r.Code != raftpath.CodeRemoved {
		l.Fatalf("it did not stop as removed: %v", r)
	}
}

func TestAVoterRemovedWhileItWasDownStopsWhenItReturns(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	for _, late := range []bool{false, true} {
		name := "soon after"
		if late {
			name = "long after"
		}
		t.Run(name, virtual(func(t *testing.T) {
			l := newLab(t, quick, nil)
			const away = 3
			id := l.Node(away).ID()
			l.must(l.Kill(away))
			l.expel(id)
			if late {
				l.restart()
			}
			l.must(l.Revive(l.ctx, away))
			l.stopsAsRemoved(l.Node(away))
			l.must(l.Kill(away))
			l.write(3, l.doors()...).wait()
			l.agree(l.living()...)
		}))
	}
}

func TestAnObserverRemovedWhileItWasDownStopsWhenItReturns(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestAnObserverRemovedWhileItWasDownStopsWhenItReturns) {
		return
	}
	l := newLab(t, quick, nil)
	cfg := node.Config{Dir: filepath.Join(t.TempDir(), "data"), Timing: l.cfg.Timing, Logger: l.cfg.Logger}
	l.must(node.Join(l.ctx, cfg, l.invite(membership.RoleObserver)))
	n, err := node.Start(l.ctx, cfg)
	l.must(err)
	id := n.ID()
	l.await("the observer", func() bool { st := l.status(n); return st.Ready && st.Role == string(membership.RoleObserver) })
	l.must(n.Close())
	l.expel(id)
	l.restart()
	n, err = node.Start(l.ctx, cfg)
	l.must(err)
	defer func() { l.check(n.Close()) }()
	l.stopsAsRemoved(n)
}

func TestANodeRemovedBeforeItHeldAnyStateStops(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestANodeRemovedBeforeItHeldAnyStateStops) {
		return
	}
	l := newLab(t, quick, nil)
	cfg := node.Config{Dir: filepath.Join(t.TempDir(), "data"), Timing: l.cfg.Timing, Logger: l.cfg.Logger}
	l.must(node.Join(l.ctx, cfg, l.invite(membership.RoleVoter)))
	keys, err := node.LoadKeys(cfg.Dir)
	l.must(err)
	l.expel(keys.ID())
	l.restart()
	n, err := node.Start(l.ctx, cfg)
	l.must(err)
	defer func() { l.check(n.Close()) }()
	l.stopsAsRemoved(n)
}

// Two of five voters are lost. The removal of one would have to be signed by four.
func TestAVoterIsRemovedOnlyWhileEnoughOthersCanSignThat(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestAVoterIsRemovedOnlyWhileEnoughOthersCanSignThat) {
		return
	}
	l := newLabOf(t, 5, quick, nil)
	const lost, late = 3, 4
	gone := l.Node(lost).ID()
	silent := []any{gone, l.Node(late).ID()}
	l.must(l.Kill(lost))
	l.must(l.Kill(late))
	remove := func(r membership.Remove) (membership.RemoveAnswer, error) {
		answer, _, err := client.Do(l.ctx, l.as(embedded.OperatorID, l.doors()...), membership.KindRemove, r)
		return answer, err
	}
	_, err := remove(membership.Remove{Node: gone})
	var refusal *client.Error
	if !errors.As(err, &refusal) || refusal.Code != node.CodeTooFewSigners || refusal.Fix == "" {
		t.Fatalf("with two of five voters lost the removal of one has %v", err)
	}
	named, _ := refusal.Data["silent"].([]any)
	if len(named) != 2 || !slices.Contains(named, silent[0]) || !slices.Contains(named, silent[1]) {
		t.Errorf("silent are %v, it names %v", silent, named)
	}

	l.must(l.Revive(l.ctx, late))
	if answer, err := remove(membership.Remove{Node: gone}); err != nil || !answer.Done {
		t.Fatalf("with one of them back: %+v, %v", answer, err)
	}
	n := l.join(membership.RoleVoter, &progress{})
	l.await("the newcomer to vote, with all attested", func() bool {
		st := l.status(n)
		return st.Ready && votes(st) && st.Attested != nil && st.Attested.DecisionLog == st.DecisionLog
	})

	second := l.Node(late).ID()
	l.must(l.Kill(late))
	l.must(l.Kill(lost - 1))
	operator := l.ordered(embedded.OperatorID, l.doors()...)
	if answer, _, err := client.Do(l.ctx, operator, membership.KindRemove, membership.Remove{Node: second, Unsigned: true}); err != nil || !answer.Done {
		t.Errorf("who accepts that nothing is attested any more: %+v, %v", answer, err)
	}
}

func TestThreeOfFiveVotersOrderAfterAnUnsignedRemovalWithoutTheirLeader(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestThreeOfFiveVotersOrderAfterAnUnsignedRemovalWithoutTheirLeader) {
		return
	}
	l := newLabOf(t, 5, quick, nil)
	leader := l.Node(l.leader())
	rest := slices.DeleteFunc(l.living(), func(n *node.Node) bool { return n == leader })
	survivors, urls := rest[1:], []string{}
	for _, n := range survivors { // a leader that is stopped would resign first
		n.Cut(leader.ID())
		n.Cut(rest[0].ID())
		urls = append(urls, n.URL())
	}
	l.writeAs(l.ordered, 1, urls...).wait()
	removal := membership.Remove{Node: leader.ID(), Unsigned: true}
	if answer, _, err := client.Do(l.ctx, l.ordered(embedded.OperatorID, urls...), membership.KindRemove, removal); err != nil || !answer.Done {
		t.Fatalf("the removal: %+v, %v", answer, err)
	}
	before := l.agree(survivors...)
	l.writeAs(l.ordered, 1, urls...).wait()
	if after := l.agree(survivors...); after.Size <= before.Size || len(l.status(survivors[0]).Voters) != 4 {
		t.Errorf("the log has grown from %d to %d leaves, under the voters %v", before.Size, after.Size, l.status(survivors[0]).Voters)
	}
}

func TestAVoterThatRestartsDuringAnUnsignedRemovalEntersTheNextEpoch(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestAVoterThatRestartsDuringAnUnsignedRemovalEntersTheNextEpoch) {
		return
	}
	l := newLabOf(t, 5, quick, nil)
	l.write(1, l.doors()...).wait()
	leader := l.leader()
	lost, down, restarts := (leader+1)%5, (leader+2)%5, (leader+3)%5
	removal := membership.Remove{Node: l.Node(lost).ID(), Unsigned: true}
	l.must(l.Kill(lost))
	l.must(l.Kill(down))
	if answer, _, err := client.Do(l.ctx, l.ordered(embedded.OperatorID, l.Node(restarts).URL()), membership.KindRemove, removal); err != nil || !answer.Done {
		t.Fatalf("the removal: %+v, %v", answer, err)
	}
	l.must(l.Kill(restarts))
	l.must(l.Revive(l.ctx, restarts))
	l.writeAs(l.ordered, 1, l.Node(restarts).URL()).wait()
	if voters := l.status(l.Node(restarts)).Voters; len(voters) != 4 {
		t.Errorf("the voters are %v", voters)
	}
}

// Of four voters one is lost, and one answers but has lost the key that signs the log.
func TestAVoterThatAnswersAndSignsNothingIsNoSigner(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestAVoterThatAnswersAndSignsNothingIsNoSigner) {
		return
	}
	l := newLab(t, quick, nil)
	const lost, mute = 3, 2
	gone := l.Node(lost).ID()
	l.must(l.Kill(mute))
	l.must(os.RemoveAll(filepath.Join(l.dir(mute), "attest")))
	l.must(l.Revive(l.ctx, mute))
	l.must(l.WaitReady(l.ctx))
	l.must(l.Kill(lost))
	_, _, err := client.Do(l.ctx, l.as(embedded.OperatorID, l.doors()...), membership.KindRemove, membership.Remove{Node: gone})
	if client.CodeOf(err) != node.CodeTooFewSigners {
		t.Errorf("two of four sign, and the removal of one has %v", err)
	}
}
