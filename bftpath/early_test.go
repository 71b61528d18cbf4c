package bftpath

import (
	"errors"
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/pbft"
)

// offer hands a driver a value that is not final. The final value of an instance is its id.
func offer(t *testing.T, d *Driver, id, value string) {
	t.Helper()
	if err := d.PrepareEarly(testInstance(id), testCommittee(4), testDigest(value)); err != nil {
		t.Fatal(err)
	}
}

// signed lets a paper driver work until it rests, and returns the votes that it has stored.
func signed(t *testing.T, d *Driver) (votes []pbft.Vote) {
	t.Helper()
	for len(d.inbox) > 0 {
		d.loop.work()
	}
	for d.loop.flying != nil {
		votes = append(votes, votesIn(t, (<-d.flusher.work).items)...)
		d.loop.landed(nil)
	}
	return votes
}

func TestAnEarlyVoteIsFollowedByNoCommitOrViewChangeUntilTheStart(t *testing.T) {
	d, open := paper(t)
	sent := 0
	d.cfg.Send = func(string, []byte) { sent++ }
	offer(t, d, "x", "x")
	if d.loop.work(); sent != 0 {
		t.Error("the early vote is sent before it is stored")
	}
	(&cluster{t: t, committee: testCommittee(4), drivers: []*Driver{d}}).hearOthersAccept(0, "x")
	for range 2 * d.cfg.Timeout {
		d.loop.tick()
	}
	if votes := signed(t, d); len(votes) != 1 || votes[0].Phase > pbft.Prepare || sent != 3 {
		t.Fatalf("before the start, %d messages and the votes %+v", sent, votes)
	}
	open("x")
	if votes := signed(t, d); len(votes) != 1 || votes[0].Phase != pbft.Commit || votes[0].View != 0 {
		t.Errorf("after the start: %+v", votes)
	}
}

func TestARevokedValueIsFollowedByNoSecondAcceptance(t *testing.T) {
	for _, stored := range []bool{false, true} {
		d, open := paper(t)
		var votes []pbft.Vote
		offer(t, d, "x", "revoked")
		if d.loop.work(); stored {
			votes = signed(t, d)
		}
		offer(t, d, "x", "x")
		(&cluster{t: t, committee: testCommittee(4), drivers: []*Driver{d}}).hearOthersAccept(0, "x")
		open("x")
		votes = append(votes, signed(t, d)...)
		if len(votes) != 2 || votes[0].Digest != testDigest("revoked") || votes[1].Phase != pbft.Commit || votes[1].Digest != testDigest("x") {
			t.Errorf("stored before the start: %t; votes %+v", stored, votes)
		}
		if err := d.PrepareEarly(testInstance("x"), testCommittee(4), testDigest("late")); !errors.Is(err, ErrConflict) {
			t.Errorf("another value after the start: %v", err)
		}
	}
}

func TestAValueThatAllHavePreparedIsRevokedAcrossRestarts(t *testing.T) {
	c := newCluster(t, 4)
	c.config = func(_ int, cfg *Config) { cfg.compactFrom = 1 }
	for i := range c.drivers {
		d := c.start(i, true)
		offer(t, d, "x", "revoked")
		await(t, "the early vote", func() bool { return d.Stats().Votes == 1 })
		c.stop(i)
		offer(t, c.start(i, false), "x", "x")
	}
	c.open("x", 0, 1, 2, 3)
	c.awaitDecision("x", 0, 1, 2, 3)
	for i, d := range c.drivers {
		if view := c.decision(i, "x").View; view == 0 || len(d.Guilt()) > 0 {
			t.Errorf("node %d decided in view %d, and holds the proofs %v", i, view, d.Guilt())
		}
	}
}

func TestAForgottenInstanceGetsNoEarlyVote(t *testing.T) {
	d, _ := paper(t)
	offer(t, d, "x", "x")
	d.Forget(testInstance("x"))
	err := d.PrepareEarly(testInstance("x"), testCommittee(4), testDigest("other"))
	if votes := signed(t, d); len(votes) > 0 || !errors.Is(err, ErrForgotten) {
		t.Error(votes, err)
	}
}

func TestEarlyVotesOfInstancesThatNeverStartAreBounded(t *testing.T) {
	d, open := paper(t)
	for k := range maxUnstarted + 1 {
		offer(t, d, fmt.Sprint(k), "revoked")
	}
	votes := signed(t, d)
	offer(t, d, "x", "x")
	if n := len(votes) + len(signed(t, d)); n != maxUnstarted {
		t.Errorf("%d early votes", n)
	}
	if open("x"); len(signed(t, d)) != 1 {
		t.Error("an instance beyond the bound gets no vote at its start")
	}
}

func TestARevokedVoteRevivesNoEndedInstance(t *testing.T) {
	d, open := paper(t)
	open("ended")
	signed(t, d)
	offer(t, d, "x", "revoked") // shares a frame with the commit
	(&cluster{t: t, committee: testCommittee(4), drivers: []*Driver{d}}).hearOthersAccept(0, "ended")
	signed(t, d)
	d.Forget(testInstance("ended"))
	signed(t, d)
	for k := range maxForgotten {
		d.forgotten.add(testDigest(fmt.Sprint(k)))
	}
	again, _ := paper(t)
	if err := again.loop.recall(d.loop.live()); err != nil {
		t.Fatal(err)
	}
	recalled := len(again.loop.recalled)
	_ = again.StartInstance(testInstance("ended"), testCommittee(4), testDigest("ended"))
	if signed(t, again); recalled != 1 || again.Err() != nil {
		t.Errorf("%d instances are recalled; %v", recalled, again.Err())
	}
}
