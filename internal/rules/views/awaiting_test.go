package views

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// wantAwaitingReset checks which voters say that voter 0 awaits a reset.
func (c *cluster) wantAwaitingReset(saidBy string) {
	c.t.Helper()
	got := ""
	for i, p := range c.members {
		if p.AwaitsReset(0) {
			got += fmt.Sprint(i)
		}
	}
	if got != saidBy {
		c.t.Errorf("members %q say that voter 0 awaits a reset, want %q", got, saidBy)
	}
}

// resignLeader has the leader give up the lead.
func (c *cluster) resignLeader() {
	c.members[c.voters.Index(c.members[1].sees.Leader)].sees.Resigned = true
	c.run(3 * time.Second)
}

// newFixedAfter is an idle cluster that has run for some time, and whose leader has resigned so often.
func newFixedAfter(t *testing.T, resignations int) *cluster {
	c := newFixed(t, 4)
	for range resignations {
		c.resignLeader()
	}
	c.run(2 * signingGrace)
	return c
}

func TestAnIdleClusterSeesThatAVoterHasReportedAloneUntilTheLeaderResigns(t *testing.T) {
	for generation, role := range []string{"leader", "follower"} {
		t.Run(role, func(t *testing.T) {
			c := newFixedAfter(t, generation)
			next := uint64(generation + 1)
			c.members[0].signer.Promise(next)
			c.run(signingGrace - time.Second)
			c.wantNotSigning("") // the reset may be under way
			c.run(4 * time.Second)
			c.wantNotSigning("01234")
			c.wantAwaitingReset("0123")

			c.resignLeader()
			c.wantGeneration(next)
			c.wantNotSigning("")
			c.wantAwaitingReset("")
			c.members[3].down = true
			c.wantProgress()
		})
	}
}

func TestAVoterThatHasReportedAloneIsStillSeenAfterItsRestart(t *testing.T) {
	c := newFixedAfter(t, 1)
	c.members[0].signer.Promise(2)
	c.run(2 * signingGrace)
	c.restart(0)
	c.run(signingGrace + 3*time.Second)
	c.wantNotSigning("01234")
}

func TestAVoterAwaitsTheGenerationThatItHasPromised(t *testing.T) {
	c := newFixedAfter(t, 1)
	c.members[0].signer.Promise(3)
	c.run(2 * signingGrace)
	c.resignLeader()
	c.wantGeneration(2)
	c.wantAwaitingReset("0123")
	c.resignLeader()
	c.wantGeneration(3)
	c.wantNotSigning("")
}

func TestAVoterThatHasLeftItsViewSaysThatItAwaitsAReset(t *testing.T) {
	c := newFixedAfter(t, 1)
	c.members[0].Revoked()
	c.run(signingGrace + 3*time.Second)
	c.wantNotSigning("04")
	c.wantAwaitingReset("0")
	c.resignLeader()
	c.wantNotSigning("")
}

func TestLostStatusesDoNotHideThatAVoterAwaitsAReset(t *testing.T) {
	c := newFixedAfter(t, 1)
	c.members[0].signer.Promise(2)
	c.run(2 * signingGrace)
	c.drops = func(from, _ int, _ Message) bool { return from == 0 }
	c.run(3 * time.Second)
	c.drops = nil
	c.run(time.Second)
	c.wantAwaitingReset("0123")
}

func TestAVoterThatFailsDuringAResetDoesNotAwaitAnother(t *testing.T) {
	c := newFixedAfter(t, 1)
	c.members[0].signer.Promise(2)
	c.run(time.Second)
	c.members[0].down = true
	c.resignLeader()
	c.wantGeneration(2)
	c.run(2 * signingGrace)
	c.wantAwaitingReset("")
}

func TestAVoterWithoutAKeyAwaitsNoReset(t *testing.T) {
	c := newFixedAfter(t, 1)
	c.members[0].signer.Promise(2)
	c.run(2 * signingGrace)
	c.members[0].epoch.Journal.Muted = true
	c.restart(0)
	c.run(2 * signingGrace)
	c.wantNotSigning("01234")
	c.wantAwaitingReset("")
}

func TestNoResignationIsAwaitedWhereItCausesNoReset(t *testing.T) {
	t.Run("before version 3", func(t *testing.T) {
		c := newCluster(t, 4)
		c.members[0].signer.Promise(1)
		c.run(2 * signingGrace)
		c.wantNotSigning("01234")
		c.wantAwaitingReset("")
	})
	t.Run("with three voters", func(t *testing.T) {
		c := newCluster(t, 3)
		c.see(func(o *Observation) { o.Upgraded = true })
		c.members[0].Revoked()
		c.run(2 * signingGrace)
		c.wantNotSigning("03")
		c.wantAwaitingReset("")
	})
}

func TestNoVoterIsReportedDuringALongReset(t *testing.T) {
	c := newFixedAfter(t, 0)
	c.drops = func(_, _ int, m Message) bool { return m.Report != nil }
	for _, p := range c.members[:4] {
		p.signer.Promise(1)
	}
	c.runWith(2*signingGrace, func() { c.wantNotSigning("") })
	c.wantGeneration(0)
}

func TestALeaderThatResignsDuringAResetDoesNotChangeItsGround(t *testing.T) {
	c := newFixedAfter(t, 0)
	leader := c.members[0]
	leader.signer.Promise(1)
	leader.cause, leader.sees.Resigned = Stall, true
	c.run(time.Second)
	if got := leader.status().Ground; got != Stall {
		t.Errorf("the leader gives the ground %v", got)
	}
}

func TestAVoterThatEntersItsEpochAgainDuringAResetIsNotReportedAtOnce(t *testing.T) {
	c := newFixedAfter(t, 1)
	p := c.members[0]
	p.signer.Promise(2)
	c.run(time.Second)
	p.Enter(p.epoch)
	c.wantAwaitingReset("")
}

func TestAVoterThatIsInALaterViewAwaitsNoReset(t *testing.T) {
	c := newFixedAfter(t, 1)
	c.drops = func(from, to int, m Message) bool {
		if from == 0 && to == 3 && m.Status != nil {
			m.Status.View.Generation, m.Status.Promised = 2, 2
		}
		return false
	}
	c.run(2 * signingGrace)
	c.wantAwaitingReset("")
}

func TestOneByzantineVoterCannotKeepALeaderThatHasReportedAloneFromResigning(t *testing.T) {
	c := newFixedAfter(t, 0)
	c.drops = func(from, to int, m Message) bool {
		if from == 3 && to == 0 && m.Status != nil {
			m.Status.Promised = 1
		}
		return false
	}
	c.members[0].signer.Promise(1)
	c.run(2 * signingGrace)
	c.resignLeader()
	c.wantResets(Resigned)
}

func TestNoVoterAwaitsAResetOnceTheEpochHasClosed(t *testing.T) {
	c := newFixedAfter(t, 1)
	c.members[0].signer.Promise(2)
	c.run(2 * signingGrace)
	for _, p := range c.members {
		p.log = append(p.log, opening.Root)
		last := p.Last(1)
		last.Last = true
		p.Applied(last)
	}
	c.run(time.Second)
	c.wantAwaitingReset("")
}

func TestAVoterThatHasReportedAloneDoesNotBlameALeaderThatResignsLater(t *testing.T) {
	for generation, role := range []string{"leader", "follower"} {
		t.Run(role, func(t *testing.T) {
			c := newFixedAfter(t, generation)
			c.members[0].signer.Promise(uint64(generation + 1))
			c.members[0].cause = Stall
			c.run(2 * signingGrace)
			c.resignLeader()
			c.wantResets(slices.Repeat([]Ground{Resigned}, generation+1)...)
		})
	}
}

func TestAResetThatLosesItsQuorumSidelinesNobodyAndKeepsItsGround(t *testing.T) {
	c := newFixedAfter(t, 0)
	c.drops = func(from, to int, _ Message) bool { return from/2 != to/2 }
	for _, p := range c.members[:4] {
		p.signer.Promise(1)
		p.cause = Stall
	}
	c.run(2 * signingGrace)
	c.wantAwaitingReset("")
	c.drops = nil
	c.run(patience)
	c.wantResets(Stall)
}
