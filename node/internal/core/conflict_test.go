// A node votes only when it is up to date, and submits a certificate until its round ends.

package core

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/raftpath"
)

// A certificate that is given up while there is no leader leaves its round
// frozen: nothing else ends it.
func TestACertificateIsHandedInUntilItIsTakenRefusedOrNotWanted(t *testing.T) {
	away, refused := machine.Refuse(raftpath.CodeNoLeader, "wait", "no leader"), machine.Refuse("bad_certificate", "", "no quorum")
	for name, c := range map[string]struct {
		answers []error // to each attempt; nil from then on
		wanted  int     // attempts for which the round waits
		tries   int
		took    time.Duration
		err     error
	}{
		"taken at once":                  {nil, 99, 1, 2 * submitStep, nil},
		"taken after an outage":          {[]error{away, errors.New("the connection broke"), away}, 99, 4, 5 * submitStep, nil},
		"refused":                        {[]error{refused}, 99, 1, 2 * submitStep, refused},
		"refused after an outage":        {[]error{away, refused}, 99, 2, 3 * submitStep, refused},
		"another node was first":         {nil, 0, 0, 2 * submitStep, nil},
		"another node was first at last": {[]error{away, away}, 1, 1, 3 * submitStep, nil},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tries, began := 0, time.Now()
				err := untilTaken(t.Context(), 2*submitStep, func() bool { return tries < c.wanted }, func(ctx context.Context) error {
					if at, ok := ctx.Deadline(); !ok || time.Until(at) > time.Minute {
						t.Error("an attempt may last for ever")
					}
					if tries++; tries <= len(c.answers) {
						return c.answers[tries-1]
					}
					return nil
				})
				if took := time.Since(began); tries != c.tries || took != c.took || !errors.Is(err, c.err) {
					t.Errorf("%d attempts in %v: %v; want %d in %v: %v", tries, took, err, c.tries, c.took, c.err)
				}
			})
		})
	}
}

// Rounds that wait for the new voters are frozen again; their old instances would
// go on sending for ever.
func TestTheInstancesOfAnEndedEpochAreForgotten(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	round := deliberatic.FrozenRound{Round: "01KE0000000000000000000001", Freeze: deliberatic.Freeze{Epoch: 1}}
	var committee machine.Committee
	s.Must(s.Node.store.View(func(tx machine.Tx) error {
		_, ctx, err := s.Node.fsm.View(tx, deliberatic.Name)
		if err == nil {
			committee, _, err = ctx.World.Committee(1)
		}
		return err
	}))
	s.Must(s.Node.bft.StartInstance(deliberatic.Instance(s.Node.cluster, round), committee, [32]byte{1}))
	if begun := s.Node.bft.Instances(); len(begun) != 1 {
		t.Fatalf("%v", begun)
	}
	s.Node.contests.follow(fsm.Record{Type: machine.EpochEvent, Subject: "2"})
	for len(s.Node.bft.Instances()) != 0 {
		s.Must(sleep.For(s.Ctx, time.Millisecond))
	}
}

func TestAStoppingNodeHandsNothingIn(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	err := untilTaken(ctx, time.Hour, func() bool { return true }, func(context.Context) error { t.Error("it does"); return nil })
	if err != nil {
		t.Error(err)
	}
}

func TestANodeCastsNoVoteBeforeItHasCaughtUp(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	for !s.Node.contests.votes.CompareAndSwap(true, false) {
		s.Must(sleep.For(s.Ctx, time.Millisecond))
	}
	round := deliberatic.FrozenRound{Round: "01KE0000000000000000000001", Freeze: deliberatic.Freeze{Epoch: 1}}
	for _, caughtUp := range []bool{false, true} {
		voted := false
		s.Must(s.Node.contests.voteOn(round, machine.Checkpoint{}, func(*bftpath.Driver, pbft.Instance, machine.Committee, [32]byte) error { voted = true; return nil }))
		if voted != caughtUp {
			t.Errorf("caught up: %t; voted: %t", caughtUp, voted)
		}
		s.Node.contests.beginVoting()
	}
}
