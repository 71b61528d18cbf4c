package embedded_test

import (
	"bytes"
	"context"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
)

// upToDate makes a linearizable read at every node. A node that has just started prepares
// nothing until the voters have answered the question of such a read.
func (l *lab) upToDate() {
	l.Helper()
	for _, url := range l.urls {
		l.must(l.as("kim", url).Query(l.ctx, "deliberatic.list", object{}, new(any)))
	}
}

// No PBFT timer ends in this test, so an early prepare of the wrong digest would block the verdict.
func TestAFreezeThatStandsIsCertifiedInTheFirstView(t *testing.T) {
	if ranVirtually(t, TestAFreezeThatStandsIsCertifiedInTheFirstView) {
		return
	}
	l := newLab(t, quick, func(_ int, c *node.Config) { c.BFTTick = patience })
	l.upToDate()
	if c := l.contest(l.urls...).Certificate; c == nil || c.View != 0 {
		t.Errorf("the certificate: %+v", c)
	}
}

func TestARevokedFreezeCostsAViewChangeAndConvictsNobody(t *testing.T) {
	virtual(func(t *testing.T) { revokeFreeze(t, false) })(t)
}

func TestThePrepareOfARevokedFreezeStandsAfterARestart(t *testing.T) {
	testmode.E2E(t)
	virtual(func(t *testing.T) { revokeFreeze(t, true) })(t)
}

// revokeFreeze lets a freeze reach one follower, which prepares it. The leader stops, a reset revokes
// the freeze, and the round freezes again with another digest. Every quorum needs that follower.
func revokeFreeze(t *testing.T, restart bool) {
	l := newLab(t, quick, nil)
	l.upToDate()
	round := l.almostFreeze(l.urls...)
	l.attested(l.living()...)
	leader := l.leader()
	follower, others := (leader+3)%4, []int{(leader + 1) % 4, (leader + 2) % 4}
	st := l.status(l.Node(leader))
	key := deliberatic.Instance(st.ClusterID, deliberatic.FrozenRound{Round: round, Freeze: deliberatic.Freeze{Epoch: st.Epoch}}).Key()
	eve := l.as("eve", l.urls[leader])
	done, err := eve.Sign(l.ctx, "deliberatic.done", object{"round": round})
	l.must(err)

	l.cut(others, true)
	ctx, giveUp := context.WithCancel(l.ctx)
	defer giveUp()
	var request sync.WaitGroup
	request.Go(func() { _, _ = eve.Submit(ctx, done) }) // no majority answers it
	l.await("an early prepare", func() bool { return bytes.Contains(l.read(follower, "signed.pbft"), key[:]) })
	giveUp()
	request.Wait()
	l.must(l.Kill(leader))
	if restart {
		l.must(l.Kill(follower))
		l.must(l.Revive(l.ctx, follower))
	}
	for _, i := range others {
		l.Node(follower).Heal(l.Node(i).ID())
		l.Node(i).Heal(l.Node(follower).ID())
	}

	_, err = l.as("eve", l.urls[others[0]]).Submit(l.ctx, done)
	l.must(err)
	for _, i := range append(others, follower) {
		if c := l.verdict(l.urls[i], round).Certificate; c == nil || c.View == 0 || c.Signers != 3 {
			t.Errorf("the certificate at node %d: %+v", i, c)
		}
		if guilty := l.status(l.Node(i)).Guilty; len(guilty) > 0 {
			t.Errorf("node %d holds equivocation proofs against %v", i, guilty)
		}
	}
}
