package views

import (
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
)

// stall has an action wait under a live leader.
func (c *cluster) stall() { c.see(func(o *Observation) { o.Waiting = time.Hour }) }

func TestAnIdleLeaderIsReplacedByAnotherVoter(t *testing.T) {
	c := newCluster(t, 4)
	c.wantProgress()
	c.members[3].leader, c.members[3].sees.Leader = "", "" // it shuns the leader that the others name
	c.stall()
	c.run(patience - 2*step)
	c.wantResets()
	c.run(time.Second)
	c.wantResets(Stall)
	c.wantProgress()
	for i, p := range c.members[:4] { // voter 1 coordinates generation 1, and was stopped
		if g := p.groups[1]; g.First != c.name(2) || !slices.Equal(g.Shunned, []string{c.name(1)}) || g.Base.Size != 2 || len(g.Holders) != 3 {
			t.Errorf("voter %d begins %+v", i, g)
		}
	}
}

func TestAForkEndsAtTheLastCertificateAndMutesNobody(t *testing.T) {
	c := newCluster(t, 4)
	c.wantProgress()
	c.write("left", 0, 1)
	c.write("right", 2, 3, 4)
	c.run(patience / 2)
	c.wantResets(Fork)
	c.restart(0)
	c.members[1].down = true
	c.wantProgress()
}

func TestTheLosingSideOfAForkSignsAgainInTheNextViewOnly(t *testing.T) {
	c := newCluster(t, 4)
	c.write("lost", 0)
	c.write("won", 1, 2, 3, 4)
	c.run(time.Second)
	loser := c.members[0]
	signed := loser.epoch.Journal
	c.write("won", 0) // as the sync stream does
	c.wantProgress()
	c.restart(0)
	c.wantProgress()
	if loser.epoch.Journal != signed {
		t.Fatalf("it went on from %+v to %+v", signed, loser.epoch.Journal)
	}
	c.members[3].down = true
	c.write("needs the loser")
	c.run(patience + time.Second)
	c.wantProgress()
}

func TestAfterARevocationNothingIsSignedInTheView(t *testing.T) {
	c := newCluster(t, 4)
	p := c.members[0]
	signed := p.epoch.Journal
	c.write("revoked", 0)
	p.Revoked()
	p.log = p.log[:1]
	c.wantProgress()
	if p.epoch.Journal != signed {
		t.Errorf("it has signed %+v", p.epoch.Journal.Seen)
	}
}

func TestTwoByzantineVotersOfSevenDelayAWriteByAtMostTwoAndAHalfDeadlines(t *testing.T) {
	for name, w := range map[string]struct {
		withhold []int // their starts
		within   time.Duration
	}{
		"one leads after the other":          {nil, 8500 * time.Millisecond},
		"both withhold their starts":         {[]int{1, 2}, 7500 * time.Millisecond},
		"one withholds, and the other leads": {[]int{1}, 9500 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 7)
			c.drops = func(_, to int, m Message) bool { return m.Report != nil && slices.Contains(w.withhold, to) }
			c.runWith(w.within, func() {
				c.see(func(o *Observation) {
					if o.Leader == c.name(1) || o.Leader == c.name(2) {
						o.Waiting = time.Hour
					}
				})
			})
			if g := c.members[0].groups[len(c.members[0].groups)-1]; g.First != c.name(3) || len(w.withhold) < 2 && len(g.Shunned) != 2 {
				t.Errorf("the group is %+v", g)
			}
			c.wantProgress()
		})
	}
}

func TestWhatIsNotTheLeadersFaultCausesNoReset(t *testing.T) {
	for name, play := range map[string]func(c *cluster){
		"overload, in which watched actions go first": func(c *cluster) {
			c.see(func(o *Observation) { o.Cost, o.Waiting = 100*time.Millisecond, time.Second })
			c.runWith(7*patience, func() { c.write("load") })
		},
		"slow disks": func(c *cluster) {
			c.see(func(o *Observation) { o.Cost, o.Delay = 100*time.Millisecond, time.Second })
			c.run(3 * patience)
		},
		"a crash, and an election of six seconds": func(c *cluster) {
			c.members[1].down = true
			c.stall()
			c.run(time.Second)
			c.see(func(o *Observation) { o.Alive = false })
			c.run(5 * time.Second)
			c.see(func(o *Observation) { o.Alive, o.Leader, o.Waiting = true, c.name(2), 0 })
		},
		"a quorum returns": func(c *cluster) {
			c.members[1].down, c.members[2].down = true, true
			c.see(func(o *Observation) { o.Alive, o.Waiting = false, time.Hour })
			c.run(time.Minute)
			c.restart(2)
			c.run(5 * time.Second)
			c.see(func(o *Observation) { o.Alive, o.Waiting = true, 0 })
		},
		"a false accuser": func(c *cluster) {
			c.drops = func(from, _ int, m Message) bool {
				if from == 0 && m.Status != nil {
					m.Status.Stop, m.Status.Promised = signing.Closed, 9
				}
				return false
			}
			c.run(3 * patience)
		},
		"a store that is ahead of its checkpoint": func(c *cluster) {
			c.see(func(o *Observation) { o.Pinned, o.Waiting = true, time.Hour })
			c.run(3 * patience)
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 4)
			play(c)
			c.wantProgress()
			c.wantResets()
		})
	}
}

func TestThreeVotersNeverReset(t *testing.T) {
	c := newCluster(t, 3)
	c.stall()
	c.run(3 * patience)
	c.wantResets()
}

func TestAVoterWithoutAGroundJoinsMoreThanFStops(t *testing.T) {
	c := newCluster(t, 4)
	c.members[0].sees.Waiting, c.members[2].sees.Waiting = time.Hour, time.Hour
	c.run(2*patience - time.Second)
	c.wantResets()
	c.run(2 * time.Second)
	c.wantResets(Stall)
}

func TestAPromiseAndItsCertificateSurviveARestart(t *testing.T) {
	c := newCluster(t, 4)
	c.wantProgress()
	for i := range c.members {
		c.restart(i)
	}
	c.drops = func(_, _ int, m Message) bool { return m.Report != nil || m.Attest != nil }
	c.stall()
	c.run(patience + time.Second/2)
	p := c.members[0]
	promised := p.epoch.Journal
	if r := promised.Report; r == nil || r.Highest != (Claim{Rank: 1, Head: p.log.head()}) {
		t.Fatalf("the report is %+v", r)
	}
	c.restart(0)
	c.drops = func(_, _ int, m Message) bool { return m.Report != nil }
	c.write("after the promise")
	c.run(time.Second / 2)
	if p.epoch.Journal.Seen != promised.Seen {
		t.Errorf("it has signed %+v", p.epoch.Journal.Seen)
	}
	c.drops = nil
	c.run(2 * patience)
	c.wantProgress()
}

func TestAJournalFromBeforeAResetMutesItsKey(t *testing.T) {
	c := newCluster(t, 4)
	c.wantProgress()
	p := c.members[0]
	old := p.epoch.Journal
	c.stall()
	c.run(patience + time.Second)
	p.epoch.Journal, p.final = old, nil
	c.restart(0)
	c.run(time.Second)
	c.wantProgress() // it learns the view all the same
	if j := p.epoch.Journal; !j.Muted || j.Seen != old.Seen || j.Report != nil {
		t.Errorf("the journal is %+v", j)
	}
}

func TestAReadOutlastsAResetAndCoversItsBase(t *testing.T) {
	c := newCluster(t, 4)
	c.members[0].down = true
	c.wantProgress()
	attested := c.members[1].final
	c.stall()
	c.run(patience + time.Second)
	c.restart(0)
	p := c.members[0]
	question := p.Inquire()
	c.run(time.Second)
	if len(p.fresh) != 1 || p.fresh[0].Question != question || !p.fresh[0].Covers(p.final) || p.fresh[0].Size < attested.Head.Size {
		t.Errorf("answers %+v after %+v", p.fresh, attested.Statement)
	}
	if p.fresh[0].Covers(&attest.Certificate{Statement: attest.Statement{View: attested.View, Head: opening}}) {
		t.Error("the genesis covers it")
	}
}

func TestAfterItsClosingReportAKeySignsNothing(t *testing.T) {
	c := newCluster(t, 4)
	c.wantProgress()
	p := c.members[0]
	r, err := signing.Close(p.epoch)
	if err != nil || r.Check(c.voters, opening) != nil || r.Highest.Head != p.log.head() {
		t.Fatalf("%+v, %v", r, err)
	}
	p.epoch.Journal.Report = r
	closed := p.epoch.Journal
	c.restart(0)
	c.stall()
	c.run(patience + time.Second)
	c.wantProgress()
	if closed.Start = p.epoch.Journal.Start; p.epoch.Journal != closed {
		t.Errorf("the journal is %+v", p.epoch.Journal)
	}
	if again, err := signing.Close(p.epoch); again != r || err != nil {
		t.Errorf("a second report: %+v, %v", again, err)
	}
}

func TestARestartedVoterSignsNothingUntilAQuorumHasSaidWhatItHolds(t *testing.T) {
	c := newCluster(t, 4)
	p := c.members[0]
	signed := p.epoch.Journal
	c.drops = func(from, to int, m Message) bool { return to == 0 && from != 1 && m.Status != nil }
	c.restart(0)
	if c.wantProgress(); p.epoch.Journal != signed {
		t.Errorf("it has signed %+v", p.epoch.Journal.Seen)
	}
}

func TestAKeyThatHasSignedInALaterEpochSignsNothing(t *testing.T) {
	c := newCluster(t, 4)
	p := c.members[0]
	p.epoch.Journal = Journal{Seen: &attest.Signed{Statement: attest.Statement{View: attest.View{Epoch: 2}}}}
	signed := p.epoch.Journal
	c.restart(0)
	if c.wantProgress(); p.epoch.Journal != signed {
		t.Errorf("the journal is %+v", p.epoch.Journal)
	}
}

// The voter has lost its log, so only its journal knows the certificate.
func TestAReportNamesTheJournalsCertificateAndIsSentOnlyWhenStored(t *testing.T) {
	c := newCluster(t, 4)
	c.wantProgress()
	p := c.members[0]
	certified := p.log.head()
	p.log, p.final = p.log[:1], nil
	c.restart(0)
	for i := 1; i < 4; i++ {
		_ = p.Step(c.name(i), Message{Status: &Status{View: p.View(), Stop: 1}})
	}
	sends := func() bool {
		p.Tick(time.Second)
		return slices.ContainsFunc(p.Ready().Send, func(sent Parcel) bool { m, _ := Decode(sent.Message); return m.Report != nil })
	}
	if r := p.Ready().Journal.Report; r.Highest.Head != certified || sends() {
		t.Fatalf("the report %+v is too low, or was sent early", r)
	}
	if p.Advance(); !sends() {
		t.Error("the stored report is not sent")
	}
}

func TestAStartBelowAnAttestedGenerationIsNotAdopted(t *testing.T) {
	c := newCluster(t, 4)
	stale := signing.NewStart(c.voters, c.reports(), c.members[1].epoch.Sign)
	observer := c.members[4]
	observer.down = true
	for range 2 {
		c.stall()
		c.run(patience + time.Second)
	}
	observer.Proven(c.members[0].final)
	if err := observer.Step(c.name(1), Message{Start: stale}); err != nil || observer.View().Generation != 0 {
		t.Errorf("it is in %s (%v)", observer.View(), err)
	}
}

func TestAReadNeedsAnHonestSignerOfEveryQuorum(t *testing.T) {
	c := newCluster(t, 4)
	c.members[2].down, c.members[3].down = true, true
	c.members[0].Inquire()
	if c.run(time.Second); len(c.members[0].fresh) > 0 {
		t.Error("two voters of four were enough")
	}
}

func TestAReadIsAskedAgainIfItsAnswerWasDropped(t *testing.T) {
	c := newCluster(t, 4)
	c.run(time.Second)
	p := c.members[0]
	question := p.Inquire()
	for i, m := range c.members {
		c.do(i, m.Ready())
	}
	if !p.HasReady() || len(p.fresh) > 0 {
		t.Fatal("the voters have not answered")
	}
	p.Enter(p.epoch)
	if c.run(5 * time.Second); len(p.fresh) != 1 || p.fresh[0].Question < question {
		t.Errorf("question %d has the answers %+v", question, p.fresh)
	}
}

// The leader, voter 1, never stops. It has put voter 0 out of the way, so all three honest
// stops are needed, and so is its signature.
func TestALeaderGainsNothingByExcludingAVoter(t *testing.T) {
	censors := func(c *cluster) { c.members[2].sees.Waiting, c.members[3].sees.Waiting = time.Hour, time.Hour }
	for name, w := range map[string]struct {
		exclude func(*member)
		harm    func(*cluster)
		late    bool
	}{
		"it forks one, and censors":      {exclude: (*member).Revoked, harm: censors},
		"it shuts one out, and censors":  {exclude: func(p *member) { p.sees.Alive = false }, harm: censors},
		"it starves one, and signs late": {exclude: func(*member) {}, harm: func(*cluster) {}, late: true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 4)
			victim := c.members[0]
			w.exclude(victim)
			w.harm(c)
			c.members[1].sees.Pinned = true
			c.drops = func(from, _ int, m Message) bool {
				return w.late && from == 1 && m.Attest != nil && c.now%(2*time.Second) > time.Second/2
			}
			for began := c.now; len(victim.resets) == 0; c.run(step) {
				if c.write("load", 1, 2, 3); victim.log.head() != c.members[2].final.Head { // the sync stream
					victim.log = c.logs[c.members[2].final.Head]
					victim.Applied(victim.Last(1))
				}
				if c.now-began > 10*time.Second {
					t.Fatal("no reset in ten seconds")
				}
			}
		})
	}
}

func TestALeaderThatWasOnlyUnseatedDisplacesNoStoppedOne(t *testing.T) {
	c := newCluster(t, 4)
	c.stall()
	c.run(patience + time.Second)
	c.see(func(o *Observation) { o.Alive = false })
	c.run(2*patience + time.Second)
	if groups := c.members[0].groups; len(groups) != 3 || !slices.Equal(groups[2].Shunned, []string{c.name(1)}) {
		t.Errorf("the groups are %+v", groups)
	}
}

func TestAnIdleVoterAsksForWhatOthersHaveAttestedWithoutIt(t *testing.T) {
	c := newCluster(t, 4)
	c.drops = func(_, to int, _ Message) bool { return to == 3 }
	c.write("left out", 0, 1, 2)
	c.run(time.Second)
	asked := false
	c.drops = func(from, _ int, m Message) bool {
		asked = asked || from == 3 && m.Attest != nil && m.Attest.Ask
		return false
	}
	c.run(time.Second)
	if known, _ := c.members[3].Known(); !asked || known != 2 {
		t.Errorf("it has asked: %t, and knows of %d leaves", asked, known)
	}
}
