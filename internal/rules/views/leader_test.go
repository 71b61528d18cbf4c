package views

import (
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/pbft"
)

// newFixed is a cluster of version 3, which voter 0 leads.
func newFixed(t *testing.T, n int) *cluster {
	c := newCluster(t, n)
	c.see(func(o *Observation) {
		*o = Observation{Leader: c.voters.Node(0), Alive: true, Leadership: Fixed, Upgraded: true}
	})
	c.run(time.Second)
	return c
}

// heartbeats has members hear their leader while it is up.
func (c *cluster) heartbeats() {
	c.see(func(o *Observation) {
		if o.Alive = !c.members[c.voters.Index(o.Leader)].down; o.Alive {
			o.Unheard = 0
		} else {
			o.Unheard += step
		}
	})
}

func (c *cluster) wantGeneration(want uint64) {
	c.t.Helper()
	for i, p := range c.members[:c.voters.N()] {
		if !p.down && p.View().Generation != want {
			c.t.Fatalf("after %v voter %d is in generation %d, want %d", c.now, i, p.View().Generation, want)
		}
	}
}

func TestASilentLeaderIsReplacedAfterOneTimeout(t *testing.T) {
	c := newFixed(t, 4)
	c.members[0].down = true
	c.runWith(patience/2-2*step, c.heartbeats)
	c.wantResets()
	c.runWith(4*step, c.heartbeats)
	c.wantResets(Silent)
	c.wantProgress()
}

func TestALeaderThatNeverSpeaksGetsMoreTimeOnceOthersHaveFailedToo(t *testing.T) {
	c := newFixed(t, 4)
	c.runWith(time.Minute, func() { c.see(func(o *Observation) { o.Alive, o.Unheard = false, o.Unheard+step }) })
	if got := len(c.members[0].resets); got < 3 || got > 7 {
		t.Errorf("%d resets in a minute", got)
	}
}

func TestALeaderThatSendsOnlyStatusesHasAsLongAsOneThatStalls(t *testing.T) {
	c := newFixed(t, 4)
	unheard := func() { c.see(func(o *Observation) { o.Alive, o.Unheard = false, o.Unheard+step }) }
	c.runWith(patience-2*step, unheard)
	c.wantResets()
	c.runWith(4*step, unheard)
	c.wantResets(Silent)
}

func TestAShortElectionTimeoutGivesAStartingLeaderHalfThePatience(t *testing.T) {
	c := newFixed(t, 4)
	c.members[0].down = true
	for i := 1; i < 4; i++ {
		c.restart(i)
		c.members[i].grounds.silence = step
	}
	c.runWith(patience/2-2*step, c.heartbeats)
	c.wantResets()
	c.runWith(6*step, c.heartbeats)
	c.wantResets(Silent)
}

func TestAResetSkipsLeadersThatAreDownOrHaveNoDiskSpace(t *testing.T) {
	for name, w := range map[string]struct {
		down, cramped []int
		generation    uint64
	}{
		"all are fit":            {nil, nil, 1},
		"one down, one cramped":  {[]int{1}, []int{2}, 3},
		"all others are cramped": {[]int{1}, []int{2, 3, 4, 5, 6}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			c := newFixed(t, 7)
			for _, i := range w.down {
				c.members[i].down = true
			}
			for _, i := range w.cramped {
				c.members[i].sees.Cramped = true
			}
			c.run(patience)
			c.members[0].sees.Resigned = true
			c.run(step)
			c.wantResets(Resigned)
			c.wantGeneration(w.generation)
		})
	}
}

func TestOnlyTheLeaderCanResign(t *testing.T) {
	c := newFixed(t, 4)
	c.members[1].sees.Resigned = true
	c.run(3 * patience)
	c.wantResets()
}

func TestALeaderWhoseSigningIsDisabledCanResign(t *testing.T) {
	c := newFixed(t, 4)
	c.members[0].epoch.Journal.Muted = true
	c.restart(0)
	c.run(step)
	c.members[0].sees.Resigned = true
	c.run(step)
	c.wantGeneration(1)
}

func TestResignationsLengthenNoTimeout(t *testing.T) {
	c := newFixed(t, 4)
	for i := range 4 {
		c.members[i].sees.Resigned = true
		c.runWith(2*step, c.heartbeats)
	}
	c.members[0].down = true
	c.runWith(patience/2+2*step, c.heartbeats)
	c.wantResets(Resigned, Resigned, Resigned, Resigned, Silent)
}

func TestOneVoterCannotMakeAResetLookPlanned(t *testing.T) {
	t.Parallel()
	votes := tally{f: 1}
	votes.grounds[Stall], votes.grounds[Fork], votes.grounds[Resigned] = 1, 1, 1
	if got := votes.ground(); got.Planned() {
		t.Errorf("the ground is %s", got)
	}
}

func TestALeaderOverItsBudgetIsReplacedInWordsThatAllVotersKnow(t *testing.T) {
	for ground, begin := range map[Ground]func(*testing.T, int) *cluster{Flooding: newFixed, Stall: newCluster} {
		t.Run(ground.String(), func(t *testing.T) {
			c := begin(t, 4)
			c.drops = func(_, _ int, m Message) bool {
				if s := m.Status; s != nil && ground == Stall && (s.Ground > SlowLeader || s.Cramped || s.Elects) {
					t.Errorf("version 2 refuses %+v", s)
				}
				return false
			}
			c.see(func(o *Observation) { o.Excess, o.Cramped = true, true })
			c.run(patience/16 + step)
			c.wantResets(ground)
		})
	}
}

func TestAnElectedLeaderGivesWayToAFixedOneAfterTheUpgrade(t *testing.T) {
	for ground, resigns := range map[Ground]bool{Resigned: true, Elections: false} {
		t.Run(ground.String(), func(t *testing.T) {
			c := newCluster(t, 4)
			c.see(func(o *Observation) { o.Leadership = Elected })
			c.run(3 * patience)
			c.wantResets()
			c.see(func(o *Observation) { o.Upgraded = true })
			c.runWith(2*patience+time.Second, func() {
				for i, p := range c.members {
					if p.sees.Resigned = resigns && p.MustResign(); p.sees.Resigned && i != 1 {
						t.Fatalf("member %d does not lead", i)
					}
				}
			})
			c.wantResets(ground)
		})
	}
}

func TestRaftElectsOnlyIfItHasAMajorityAndAResetHasNoQuorum(t *testing.T) {
	for name, w := range map[string]struct {
		n      int
		down   []int
		elects bool
	}{
		"three of five, without the leader": {5, []int{0, 1}, true},
		"three of five, with the leader":    {5, []int{1, 2}, false},
		"four of five":                      {5, []int{0}, false},
		"two of four":                       {4, []int{0, 1}, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := newFixed(t, w.n)
			for _, i := range w.down {
				c.members[i].down = true
			}
			elects := false
			c.runWith(patience+time.Second, func() {
				c.heartbeats()
				elects = elects || c.members[3].NeedsElections()
			})
			if elects != w.elects {
				t.Errorf("Raft elects: %t", elects)
			}
		})
	}
}

func TestAVoterJoinsTheElectionsOfMoreThanFOthers(t *testing.T) {
	c := newFixed(t, 4)
	for electing, want := range []bool{false, true} {
		c.members[1+electing].sees.Leadership = Elected
		c.run(time.Second)
		if got := c.members[3].NeedsElections(); got != want {
			t.Errorf("after %d voters it joins: %t", electing+1, got)
		}
	}
}

func TestOneWrongTimestampCountsUntilARightOneComes(t *testing.T) {
	c := newFixed(t, 4)
	c.see(func(o *Observation) { o.Skew = -10 * time.Minute })
	c.run(step)
	c.see(func(o *Observation) { o.Skew = 0 })
	c.run(patience + time.Second)
	c.wantResets(WrongClock)
}

func TestOneVotersWrongTimestampAndAFalseAccuserCauseNoReset(t *testing.T) {
	c := newFixed(t, 4)
	c.members[1].sees.Excess = true
	c.members[2].sees.Skew = time.Minute
	c.run(step)
	c.members[2].sees.Skew = 0
	c.run(5 * patience)
	c.wantResets()
}

func TestALeadersOrdinaryStopIsNoResignation(t *testing.T) {
	c := newFixed(t, 4)
	c.members[0].sees.Excess = true
	c.run(3 * patience)
	c.wantResets()
}

func TestVotersWhoCanResetAllowNoElections(t *testing.T) {
	c := newFixed(t, 5)
	c.members[3].sees.Unheard = time.Hour // the leader neglects it
	c.run(3 * patience)
	if c.members[3].NeedsElections() {
		t.Error("Raft elects")
	}
}

func TestElectionsOfAnEarlierViewAreNotJoined(t *testing.T) {
	c := newFixed(t, 4)
	c.drops = func(_, _ int, m Message) bool { return m.Status != nil && m.View().Generation > 0 }
	for _, p := range c.members[:3] {
		p.sees.Leadership = Elected
	}
	c.members[0].sees.Resigned = true
	c.run(time.Second / 2)
	if c.wantGeneration(1); c.members[3].NeedsElections() {
		t.Error("Raft elects")
	}
}

func TestAnElectedLeaderStaysWhileNoQuorumCouldReplaceIt(t *testing.T) {
	c := newFixed(t, 5)
	c.members[3].down, c.members[4].down = true, true
	c.see(func(o *Observation) { o.Leadership = Elected })
	c.run(patience)
	if c.members[0].MustResign() {
		t.Error("it must resign")
	}
}

func TestALeaderIsNotGoneBetweenTwoStatuses(t *testing.T) {
	c := newFixed(t, 4)
	for _, p := range c.members {
		p.grounds.silence = step
	}
	c.runWith(patience/2, func() { c.see(func(o *Observation) { o.Alive, o.Unheard = false, o.Unheard+step }) })
	c.wantResets()
}

func TestALeaderWhoseEntriesAreRefusedForTheirTimestampsHasAWrongClock(t *testing.T) {
	c := newFixed(t, 4)
	unheard := func(skew time.Duration) func() {
		return func() { c.see(func(o *Observation) { o.Skew, o.Alive, o.Unheard = skew, false, o.Unheard+step }) }
	}
	c.runWith(patience/2, unheard(0)) // so the silence is the first to last long enough
	c.runWith(step, unheard(time.Minute))
	c.runWith(patience/2+step, unheard(0))
	c.wantResets(WrongClock)
}

func TestAVoterThatMissedAResetBlamesNobody(t *testing.T) {
	c := newFixed(t, 4)
	crashed := c.members[0]
	crashed.down = true
	c.runWith(patience, c.heartbeats)
	c.wantProgress()
	c.restart(0)
	crashed.sees.Leader = c.voters.Node(1)
	crashed.Observe(crashed.sees)
	c.drops = func(_, to int, m Message) bool { return to == 0 && m.Start != nil }
	c.run(time.Second)
	crashed.Proven(c.members[1].final)
	c.run(time.Second)
	c.drops = nil
	c.run(time.Second)
	if r := crashed.resets; len(r) != 1 || r[0].Ground != NoGround || r[0].Leader != "" {
		t.Errorf("its resets: %+v", r)
	}
}

func TestALeaderThatIsElectedDuringAResetIsNotBlamedForIt(t *testing.T) {
	c := newFixed(t, 5)
	c.members[0].down = true
	c.drops = func(_, _ int, m Message) bool { return m.Status == nil } // the voters promise, and no start arrives
	for c.members[3].Promised() == 0 {
		c.runWith(step, c.heartbeats)
	}
	c.see(func(o *Observation) {
		*o = Observation{Leader: c.voters.Node(4), Alive: true, Leadership: Elected, Upgraded: true}
	})
	c.run(patience / 4)
	c.wantResets()
	c.drops = nil
	c.run(patience / 2)
	c.wantResets(Silent)
	for _, p := range c.members[1:5] {
		if blamed := c.voters.Index(p.resets[0].Leader); blamed != 0 {
			t.Errorf("voter %d is blamed for the silence of voter 0", blamed)
		}
	}
}

// Voter 0 is the fixed leader. Raft elects voter 4 before anybody has asked for a reset.
func TestAResetOfAViewWithTwoLeadersNamesOneOnlyIfTheGroundTellsWhich(t *testing.T) {
	const nobody = pbft.Observer
	for name, w := range map[string]struct {
		ground         Ground
		elected, named int
	}{
		"only a fixed leader can be silent":          {Silent, 4, 0},
		"the elected leader resigns":                 {Resigned, 4, 4},
		"the elected leader does not resign":         {Elections, 4, 4},
		"either may have caused a stall":             {Stall, 4, nobody},
		"the fixed leader is elected, and it stalls": {Stall, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			c := newFixed(t, 5)
			c.see(func(o *Observation) { o.Leader, o.Leadership = c.voters.Node(w.elected), Elected })
			c.run(time.Second)
			witness := c.members[3]
			for _, from := range []int{0, 1, 2, 4} {
				stop := &Status{View: witness.View(), Stop: 1, Ground: w.ground, Leader: uint16(w.elected + 1)}
				if err := witness.Step(c.name(from), Message{Status: stop}); err != nil {
					t.Fatal(err)
				}
			}
			c.see(func(o *Observation) { o.Excess = true }) // the others complete the reset
			c.run(time.Second)
			if r := witness.resets; len(r) != 1 || r[0].Ground != w.ground || c.voters.Index(r[0].Leader) != w.named {
				t.Errorf("the resets are %+v, want one that names voter %d", r, w.named)
			}
		})
	}
}

func TestAVoterThatRanNoRaftBlamesTheFixedLeaderForSilence(t *testing.T) {
	c := newFixed(t, 5)
	c.members[0].down = true
	c.restart(3)
	c.members[3].sees = Observation{Leader: c.voters.Node(4), Alive: true, Upgraded: true}
	c.drops = func(_, _ int, m Message) bool {
		if m.Status != nil {
			m.Status.Leader = 5 // the others name voter 4 too
		}
		return false
	}
	c.members[3].sees.Excess = true // the reset needs its stop
	c.runWith(patience, c.heartbeats)
	if r := c.members[3].resets; len(r) != 1 || r[0].Ground != Silent || r[0].Leader != c.voters.Node(0) {
		t.Errorf("its resets: %+v", r)
	}
}

func TestAResetNamesTheLeaderOfAViewThatHadNoFixedOne(t *testing.T) {
	c := newFixed(t, 4)
	c.members[0].sees.Resigned = true
	c.run(step)
	c.see(func(o *Observation) {
		*o = Observation{Leader: c.voters.Node(2), Alive: true, Leadership: Elected, Excess: true}
	})
	c.run(patience/16 + step)
	c.wantResets(Resigned, Stall)
	if named := c.voters.Index(c.members[3].resets[1].Leader); named != 2 {
		t.Errorf("the second reset names voter %d", named)
	}
}

func TestSilenceIsThatOfTheViewsOwnFixedLeader(t *testing.T) {
	c := newFixed(t, 4)
	c.members[0].sees.Resigned = true
	c.run(step)
	c.members[1].down = true
	c.runWith(patience, c.heartbeats)
	c.wantResets(Resigned, Silent)
	if named := c.voters.Index(c.members[3].resets[1].Leader); named != 1 {
		t.Errorf("the second reset names voter %d", named)
	}
}

func TestAFalseGroundNamesNoCoordinatorBeforeLeadersAreFixed(t *testing.T) {
	c := newCluster(t, 4)
	if named := c.voters.Index(c.members[3].namedLeader(Silent)); named != 1 {
		t.Errorf("voter %d is named, and voter 1 leads", named)
	}
}

func TestAFalseGroundNamesNoCoordinatorInTheViewOfTheUpgrade(t *testing.T) {
	c := newCluster(t, 4)
	c.see(func(o *Observation) { o.Leadership, o.Upgraded = Elected, true })
	c.run(step)
	if named := c.voters.Index(c.members[3].namedLeader(Silent)); named != 1 {
		t.Errorf("voter %d is named, and voter 1 leads", named)
	}
}

// Only voter 2 hears the next coordinator, so it alone sees q stops while the leader is down. Its promise
// outlasts the outage, and the others are no quorum without it.
func TestAPromiseFromALeadersOutageEndsItsViewAfterItHasReturned(t *testing.T) {
	c := newFixed(t, 4)
	c.members[0].down = true
	c.runWith(patience*3/8, c.heartbeats)
	c.drops = func(from, to int, _ Message) bool { return from == 1 && to != 2 || to == 1 && from != 2 }
	c.runWith(patience*3/8, c.heartbeats)
	if promised := []uint64{c.members[2].Promised(), c.members[3].Promised()}; !slices.Equal(promised, []uint64{1, 0}) {
		t.Fatalf("voters 2 and 3 have promised %v", promised)
	}

	c.restart(0)
	c.write("after the outage", 0, 2, 3)
	c.runWith(patience*3/2-2*step, c.heartbeats)
	c.wantResets()

	c.runWith(6*step, c.heartbeats)
	for i, ground := range map[int]Ground{0: Stall, 2: Silent, 3: Stall} {
		if resets := c.members[i].resets; len(resets) != 1 || resets[0].View.Generation != 2 || resets[0].Ground != ground {
			t.Errorf("voter %d has seen %+v", i, resets)
		}
	}
}
