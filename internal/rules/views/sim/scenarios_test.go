package sim

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/pbft/sim"
)

// cluster is the plan of n voters on a good network, of whom those at some seats are Byzantine.
func cluster(n int, kind sim.Kind, seats ...int) sim.Plan {
	p := sim.Plan{Nodes: n, Net: sim.Net{Delay: 2}}
	for _, seat := range seats {
		p.Liars = append(p.Liars, sim.Liar{Seat: seat, Kinds: []sim.Kind{kind}})
	}
	return p
}

// scenario plays what a test arranges, under all oracles.
func scenario(t *testing.T, p sim.Plan, seed int, arrange func(*run)) *run {
	t.Helper()
	p.Seed = int64(seed)
	r := NewPlayer().newRun(p)
	if v := r.play(false, arrange).Violation; v != nil {
		t.Log(NewPlayer().newRun(p).play(true, arrange).Transcript)
		t.Fatalf("seed %d: %v", seed, v)
	}
	return r
}

func (r *run) writeAt(times ...int) {
	for _, when := range times {
		r.at(when, func() { r.submit() })
	}
}

// byzantineLeader has a Byzantine voter lead first: as the fixed leader, or else by winning
// every election that it can.
func (r *run) byzantineLeader(c conduct) {
	if r.usurps, r.conduct = 1000, c; r.nodes[0].byzantine == nil {
		r.upgrade = never
	}
}

// Among four voters, a fork in two with the leader's signatures on both sides is the 2–2
// split, and a fork for each is 1–1–1. No leader here coordinates the next generation:
// by two starts it could waste a second timeout.
func TestAWriteIsAttestedWithinTenSecondsOfEachByzantineLeader(t *testing.T) {
	t.Parallel()
	for _, c := range []conduct{stalls, forks, shatters, censors, starves} {
		for _, kind := range []sim.Kind{sim.Silent, sim.DoubleVoter, sim.Lying} {
			t.Run(fmt.Sprint(c, " and is ", kind), func(t *testing.T) {
				for seed, p := range []sim.Plan{cluster(4, kind, 0), cluster(4, kind, 2), cluster(7, kind, 0, 3), cluster(7, kind, 0, 1), cluster(7, kind, 2, 3)} {
					r := scenario(t, p, seed, func(r *run) { r.settle = second; r.byzantineLeader(c) })
					if took := r.Now - r.writes[0].at; took > len(p.Liars)*10*second {
						t.Errorf("%d voters take %s", p.Nodes, duration(took))
					}
					if c != forks && c != starves && r.resets == 0 {
						t.Errorf("%d voters keep their leader", p.Nodes)
					}
				}
			})
		}
	}
}

func TestALeaderThatIsSlowFloodsOrHasAWrongClockIsReplacedOnce(t *testing.T) {
	t.Parallel()
	for c, ground := range map[conduct]views.Ground{dawdles: views.SlowLeader, pauses: views.SlowLeader, skews: views.WrongClock, floods: views.Flooding} {
		r := scenario(t, cluster(4, sim.Silent, 0), 0, func(r *run) {
			r.underLoad(load{resets: 1}, 30*second, tick)
			r.byzantineLeader(c)
			r.at(second, func() { r.usurps = 0 })
		})
		if !slices.Contains(r.grounds, ground) {
			t.Errorf("a leader that %s is stopped on the grounds %v", c, r.grounds)
		}
	}
}

// eventful has a fork, a reset and a handover to a joining node.
func eventful(r *run) {
	r.settle = 9 * second
	r.byzantineLeader(shatters)
	r.at(second, func() { r.usurps = 0 })
	r.handOver(2, []*node{r.nodes[0], r.addNode(), r.nodes[2], r.nodes[3]})
	r.writeAt(0, 6*second, 7*second)
}

// Seat 0 leads first, and a silent voter is as good as dead. So the old voter is a leader or a follower, and dead,
// Byzantine, or needed for the quorum that ends its epoch.
func TestAnyVoterIsReplacedInOneEpochWhileAnyIsFaulty(t *testing.T) {
	t.Parallel()
	for _, kind := range []sim.Kind{sim.Silent, sim.DoubleVoter, sim.Lying} {
		for seed := range 16 {
			faulty, old := seed/4, seed%4
			r := scenario(t, cluster(4, kind, faulty), seed, func(r *run) {
				next := slices.Clone(r.nodes)
				next[old] = r.addNode()
				r.settle = 2 * second
				r.handOver(1, next)
				r.writeAt(0, second)
			})
			if next := r.epochs[1]; next.members[old].epoch != next {
				t.Errorf("voter %d is not replaced while voter %d is %v", old, faulty, kind)
			}
		}
	}
}

func TestANodeGoesOnAfterACrashAtAnyWrite(t *testing.T) {
	t.Parallel()
	plan := cluster(4, sim.DoubleVoter, 0)
	whole := scenario(t, plan, 0, eventful)
	if whole.resets == 0 || whole.epochs[1].opening == nil {
		t.Fatal("the schedule has no reset, or no handover")
	}
	for _, p := range whole.nodes {
		for write := range p.written {
			for _, stage := range testmode.Size([]int{write % 3}, []int{before, after, during}) {
				scenario(t, plan, 0, func(r *run) {
					eventful(r)
					r.crashes = []sim.Crash{{Seat: p.index, Frame: write, Stage: stage, Down: 2}}
				})
			}
		}
	}
}

func TestAllVotersRestartUnderAByzantineLeader(t *testing.T) {
	t.Parallel()
	for when := range 2 * tick {
		r := scenario(t, cluster(4, sim.DoubleVoter, 0), when, func(r *run) {
			r.settle = 3 * second
			r.byzantineLeader(forks)
			r.writeAt(0, tick, 2*tick)
			r.at(tick+when, r.crashAll)
			r.at(tick+when, func() { r.groups[0].leader = nil }) // so that it forks anew
		})
		if r.nodes[1].life == 0 {
			t.Fatal("nobody crashed")
		}
	}
}

// The leader forks, and alone has a certificate of one side. As coordinator it gives the node
// on the other side a start with that base, and goes on with the rest from a lower one.
func TestTwoStartsSplitOneGenerationAndNoMore(t *testing.T) {
	t.Parallel()
	split := 0
	for seed := range 20 {
		r := scenario(t, cluster(4, sim.Lying, 1), seed, func(r *run) {
			r.settle, r.sides = 10*second, "aaba"
			r.byzantineLeader(forks)
			r.writeAt(0, 1, 2, 3)
			ep, l := r.epochs[0], r.nodes[1]
			l.byzantine.started = []attest.View{{Generation: 1}}
			var await func()
			await = func() {
				if len(r.reportsFor(ep, 1, true)) < ep.Q() {
					r.at(r.Now+1, await)
					return
				}
				r.conduct, l.byzantine.kinds = skews, []sim.Kind{sim.Equivocating}
				r.tell(l, 0b1001, views.Message{Start: signing.NewStart(ep.Voters, r.reportsFor(ep, 1, true), ep.signer(1))})
				r.tell(l, 0b0100, views.Message{Start: signing.NewStart(ep.Voters, r.reportsFor(ep, 1, false), ep.signer(1))})
			}
			r.at(second, await)
			r.at(8*second, func() { r.sides = "" })
		})
		if s := r.epochs[0].starts; len(s) > 1 && s[0].View == s[1].View && s[0].Base != s[1].Base {
			split++
		}
	}
	if split == 0 {
		t.Error("no two starts had different bases")
	}
}

func TestFalseAccusersCauseNoReset(t *testing.T) {
	t.Parallel()
	for _, p := range []sim.Plan{cluster(4, sim.Lying, 1), cluster(4, sim.Spammer, 1), cluster(7, sim.Spammer, 1, 2)} {
		for _, pace := range []int{second, 20 * second} {
			if r := scenario(t, p, 0, func(r *run) { r.underLoad(load{}, 45*second, pace) }); r.resets > 0 {
				t.Errorf("%d resets", r.resets)
			}
		}
	}
}

// Once the deadline has grown, a leader is replaced for being slow once a minute. That may give
// the Byzantine voter a turn, which takes a further reset.
func TestAClusterThatIsSlowUnderEveryLeaderResetsRarely(t *testing.T) {
	t.Parallel()
	for name, l := range map[string]load{
		"slow disks":                {disk: second / 2},
		"very slow disks":           {disk: 2 * second, resets: 5},
		"a delay within a deadline": {lag: 2 * second, resets: 4},
		"a delay beyond it":         {lag: 5 * second, resets: 7},
		"a long delay":              {lag: 10 * second, resets: 9},
	} {
		t.Run(name, func(t *testing.T) {
			early := 0
			r := scenario(t, cluster(4, sim.Lying, 1), 0, func(r *run) {
				r.underLoad(l, 240*second, 2*second)
				r.at(120*second, func() { early = r.resets })
			})
			if r.resets > early+4 {
				t.Errorf("%d resets in two minutes, and %d in the next two", early, r.resets-early)
			}
		})
	}
}

func TestWithThreeOfSevenDownRaftOrdersAndAttestationWaits(t *testing.T) {
	t.Parallel()
	r := scenario(t, cluster(7, ""), 0, func(r *run) {
		r.settle = 20 * second
		r.at(second, func() {
			for _, p := range r.nodes[:3] {
				r.crash(p, r.settle)
			}
		})
		r.writeAt(3*second, 10*second)
		r.at(r.settle-1, func() {
			if p := r.nodes[6]; p.tip.writes != 2 || p.final.writes != 0 {
				t.Errorf("%d writes are ordered and %d attested", p.tip.writes, p.final.writes)
			}
		})
	})
	if r.resets > 0 {
		t.Errorf("%d resets", r.resets)
	}
}

func TestAJoiningNodeDiesAtTheHandover(t *testing.T) {
	t.Parallel()
	for _, stay := range []int{3, 4} {
		r := scenario(t, cluster(4, ""), 0, func(r *run) {
			joining := r.addNode()
			r.settle, joining.dies = 2*second, true
			r.handOver(1, append(slices.Clone(r.nodes[:stay]), joining))
			r.writeAt(0)
		})
		if r.nodes[4].machine != nil || r.served.epoch != 1 {
			t.Error("the node is up, or the new voters have attested nothing")
		}
	}
}

// The oracle checks the lowest base that any n−q+1 closing reports allow, so that of each half.
func TestBothHalvesCloseTheEpochAndKeepWhatIsAttested(t *testing.T) {
	t.Parallel()
	for when := range tick {
		r := scenario(t, cluster(4, ""), when, func(r *run) {
			r.settle, r.doomed = 3*second, true
			r.writeAt(0, second, second+2)
			r.at(second+when, func() { r.sides = "aabb" })
			for _, p := range r.nodes {
				r.at(2*second, func() { r.closeEpoch(p) })
			}
		})
		if len(r.epochs[0].reports) != 4 || r.attested.writes == 0 || r.attested.writes == r.probe {
			t.Errorf("%d closing reports, and %d of %d writes attested", len(r.epochs[0].reports), r.attested.writes, r.probe)
		}
	}
}

// restoreLater takes images of some nodes, lets a write be attested, and restores them.
func (r *run) restoreLater(whole bool, nodes ...*node) {
	r.settle = 4 * second
	r.writeAt(0, 2*second)
	for _, p := range nodes {
		var image disk
		r.at(2*second-1, func() { image = p.image() })
		r.at(r.settle, func() { p.restorable = true; r.restore(p, image, whole) })
	}
}

func TestAVoterWithARestoredJournalSignsNothingMore(t *testing.T) {
	t.Parallel()
	for _, whole := range []bool{false, true} {
		signed := 0
		r := scenario(t, cluster(4, ""), 0, func(r *run) {
			r.restoreLater(whole, r.nodes[2])
			r.at(r.settle, func() { signed = len(r.nodes[2].statements) })
		})
		if p := r.nodes[2]; !p.journal.Muted || len(p.statements) != signed {
			t.Errorf("disabled: %t, after %d more statements", p.journal.Muted, len(p.statements)-signed)
		}
	}
}

func TestRestoredVotersThatAreShownALaterCheckpointDisableTheirKeys(t *testing.T) {
	t.Parallel()
	r := scenario(t, cluster(4, ""), 0, func(r *run) {
		r.doomed = true
		r.restoreLater(true, r.nodes...)
		client := r.addNode()
		r.at(r.settle, func() {
			for _, p := range r.nodes[:4] {
				r.at(r.Now, func() { p.machine.Proven(client.checkpoint); r.drive(p) })
			}
		})
	})
	for _, vote := range r.nodes[4].checkpoint.Votes {
		if !r.nodes[vote.Voter].journal.Muted {
			t.Errorf("voter %d signs on", vote.Voter)
		}
	}
}

// readAlways has a node begin a linearizable read whenever it has none.
func (r *run) readAlways(p *node, from, to int) {
	for when := from; when < to; when++ {
		r.at(when, func() {
			if p.read == nil {
				r.inquire(p)
				r.drive(p)
			}
		})
	}
}

// In about one schedule in forty, the reader knows the winning log only from a checkpoint that contradicts its own.
func TestAReadOnTheLosingSideOfAForkSeesWhatIsAttested(t *testing.T) {
	t.Parallel()
	for seed := range 300 {
		scenario(t, cluster(4, sim.Equivocating, 0), seed, func(r *run) {
			r.settle, r.sides = 4*second, "aaba"
			r.byzantineLeader(forks)
			r.writeAt(0, 1)
			r.readAlways(r.nodes[2], second, r.settle)
			r.at(3*second, func() { r.sides = "" })
		})
	}
}

// A Byzantine voter lets only one old voter see that the epoch has closed, and goes on with
// that one and a new voter. Then it helps the other two to answer a read.
func TestAReadInAnEpochThatHasClosedSeesWhatTheNextAttested(t *testing.T) {
	t.Parallel()
	overtaken := 0
	for seed := range 10 {
		scenario(t, cluster(4, sim.Lying, 3), seed, func(r *run) {
			r.settle, r.sides = 8*second, "aabbb"
			r.byzantineLeader(skews)
			r.handOver(1, []*node{r.addNode(), r.nodes[1], r.nodes[2], r.nodes[3]})
			r.writeAt(second, 5*second)
			show := func(kind attest.Kind, to uint64) {
				s := attest.Statement{Kind: kind, Head: r.entries[1].head}
				r.tell(r.nodes[3], to, views.Message{Attest: &attest.Message{Statements: r.epochs[0].certificate(s, r.tallies[s]|0b1000).Statements()}})
			}
			r.at(2*second, func() { r.nodes[3].byzantine.kinds = []sim.Kind{sim.Equivocating}; show(attest.Seen, 0b11) })
			r.at(2*second+tick, func() { show(attest.Final, 0b10100) })
			r.readAlways(r.nodes[0], 6*second, 7*second)
			r.at(7*second, func() { overtaken += r.served.epoch; show(attest.Final, 0b1) })
		})
	}
	if overtaken == 0 {
		t.Error("the next epoch never attested anything in time")
	}
}
