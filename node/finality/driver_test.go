package finality

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/internal/sys/disk/disktest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/raftpath"
)

// path stands in for raftpath over a real store. It notes what the service does and sends.
type path struct {
	s *single

	mu        sync.Mutex
	group     raftpath.Group
	blocked   bool // Begin waits for a base that never comes
	fixed     bool // its leader; set before the service starts
	replayed  []uint64
	abandoned bool
	fatal     error
	sent      []views.Message
}

func (p *path) with(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

// seqWithin is the last entry that ends within so many leaves.
func (p *path) seqWithin(size uint64) (seq uint64) {
	_ = p.s.cfg.Store.View(func(tx machine.Tx) error {
		for c, ok, _ := fsm.CheckpointAt(tx, 1); ok && c.Size <= size; c, ok, _ = fsm.CheckpointAt(tx, seq+1) {
			seq++
		}
		return nil
	})
	return seq
}

func (p *path) revoke(size uint64) error {
	p.s.Revoking()
	return p.s.cfg.Store.Revoke(p.seqWithin(max(size, p.s.finalSize())))
}

func (p *path) Begin(ctx context.Context, g raftpath.Group) error {
	var blocked, same bool
	p.with(func() {
		blocked, same, p.group = p.blocked, g.Epoch == p.group.Epoch && g.Generation == p.group.Generation, g
	})
	if blocked {
		<-ctx.Done()
		return ctx.Err()
	}
	if same || g.Generation == 0 {
		return nil
	}
	return p.revoke(g.Size)
}

func (p *path) Replay(size uint64, _ [32]byte) (bool, error) {
	p.with(func() { p.replayed = append(p.replayed, size) })
	return false, nil
}

func (p *path) Finalize(size uint64) { p.s.cfg.Store.Finalize(p.seqWithin(size)) }

func (p *path) Abandon() {
	if err := p.revoke(0); err != nil {
		p.s.t.Error(err)
	}
	p.with(func() { p.abandoned = true })
}

func (p *path) Group() (g raftpath.Group) {
	p.with(func() { g = p.group })
	return g
}

func (p *path) Observe() raftpath.Observation {
	return raftpath.Observation{Leader: "leader", Alive: true, Fixed: p.fixed}
}

// drive opens the service again, with a path.
func (s *single) drive() {
	s.t.Helper()
	_ = s.Close() // errs after a crash
	if s.path == nil {
		s.path = &path{s: s}
	}
	cfg, p := s.cfg, s.path
	cfg.Election = time.Second
	cfg.OnContradicted = func(err error) { p.with(func() { p.fatal = err }) }
	cfg.OnAttested = func() {
		if s.Size() > s.finalSize() {
			s.t.Errorf("%d leaves are announced as attested, and %d are final", s.Size(), s.finalSize())
		}
	}
	cfg.Send = func(_ string, text []byte) {
		m, err := views.Decode(text)
		if err != nil {
			s.t.Error(err)
		}
		p.with(func() { p.sent = append(p.sent, m) })
	}
	var err error
	s.Service, err = Open(cfg)
	s.must(err)
	_ = s.Drive(p) // errs after a crash
}

// quartet is one driven voter of four. The test plays the other three.
type quartet struct {
	*single
	self   int
	others []views.Epoch
}

func newQuartet(t *testing.T, dir string) *quartet {
	q := &quartet{single: &single{t: t, stamp: machine.Stamp(time.Now().UnixMilli())}}
	q.operator, q.node = q.key(), q.key()
	keys := filepath.Join(dir, "attest")
	own, err := bftpath.NewAttestKey(rand.Reader, keys)
	q.must(err)
	g := membership.Genesis{V: membership.GenesisVersion, Name: "four", CreatedAt: time.Now().UTC().Format("2006-01-02T15:04:05.000Z"), Nonce: membership.Nonce(fsm.Version, make([]byte, 16)), Params: membership.DefaultParameters(),
		Operators: []membership.Operator{{ID: "op", JWK: q.operator.Public().JWK()}},
		Voters:    []membership.Voter{{Node: q.node.Public().PeerID(), Operator: "op", PBFTKey: q.key().Public().X(), AttestKey: own.X()}}}
	signers := map[string]ed25519.PrivateKey{}
	for range 3 {
		id, key := q.key().Public().PeerID(), q.key()
		signers[id], g.Voters = key.Private(), append(g.Voters, membership.Voter{Node: id, Operator: "op", PBFTKey: q.key().Public().X(), AttestKey: key.Public().X()})
	}
	slices.SortFunc(g.Voters, func(a, b membership.Voter) int { return strings.Compare(a.Node, b.Node) })
	q.must(g.SignBy(q.operator))
	q.begin(g, keys, dir, func(string, []byte) {})
	voters := q.Voters()
	q.self = voters.Index(q.cfg.Self)
	for i := range 4 {
		if key := signers[voters.Node(i)]; key != nil {
			q.others = append(q.others, views.Epoch{Voters: voters, Self: i, Opening: q.now(), Sign: func(b []byte) pbft.Signature { return pbft.Signature(ed25519.Sign(key, b)) }})
		}
	}
	t.Cleanup(func() { _ = q.Close() })
	q.drive()
	return q
}

// say sends the voter one message of each of the others.
func (q *quartet) say(m views.Message) {
	for _, e := range q.others {
		q.must(q.Deliver(e.Voters.Node(e.Self), m.Encode()))
	}
}

// greet lets the voter sign in a generation, and asks it to stop for another.
func (q *quartet) greet(generation, stop uint64) {
	view := attest.View{Epoch: 1, Generation: generation}
	q.say(views.Message{Status: &views.Status{View: view, Stop: stop, Ground: views.Censorship}})
	q.say(views.Message{Attest: &attest.Message{View: view, Told: true}})
}

// sign has the others sign a head.
func (q *quartet) sign(kind attest.Kind, generation uint64, head attest.Head) {
	m := attest.Message{View: attest.View{Epoch: 1, Generation: generation}}
	for _, e := range q.others {
		m.Statements = append(m.Statements, e.Voters.SignWith(attest.Statement{View: m.View, Kind: kind, Head: head}, e.Self, e.Sign).Signed())
	}
	q.say(views.Message{Attest: &m})
}

func (q *quartet) reports(generation uint64) (out []views.Report) {
	for _, e := range q.others {
		out = append(out, *signing.NewReport(e, generation, nil))
	}
	return out
}

// start has the others start, from the genesis, the first generation after this one that
// one of them coordinates.
func (q *quartet) start(after uint64) *views.Start {
	generation := after + 1
	if int(generation%4) == q.self {
		generation++
	}
	e := q.others[slices.IndexFunc(q.others, func(e views.Epoch) bool { return e.Self == int(generation%4) })]
	return signing.NewStart(e.Voters, q.reports(generation), e.Sign)
}

// said is the last statement of each kind that the voter has sent.
func (q *quartet) said() (j views.Journal) {
	q.path.with(func() {
		for _, m := range q.path.sent {
			j.Merge(views.Journal{Report: m.Report, Start: m.Start})
			if m.Attest == nil {
				continue
			}
			for _, s := range m.Attest.Statements {
				if s.Voter == q.self && s.Kind == attest.Seen {
					j.Seen = &s
				}
			}
		}
	})
	return j
}

// question is the number of the voter's last question for a read.
func (q *quartet) question() (number uint64) {
	q.path.with(func() {
		for _, m := range q.path.sent {
			if m.Attest != nil && m.Attest.Ask && m.Attest.Question > 0 {
				number = m.Attest.Question
			}
		}
	})
	return number
}

// settled runs a test of a quartet under a virtual clock.
func settled(t *testing.T, test func(q *quartet, wait func())) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		q := newQuartet(t, t.TempDir())
		synctest.Wait()
		q.greet(0, 0)
		test(q, func() { time.Sleep(2 * idleTick); synctest.Wait() })
	})
}

func TestTheBaseIsSignedOnlyAfterItsGroupHasBegun(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		genesis := q.now()
		q.write()
		wait()
		q.path.with(func() { q.path.blocked = true })
		first := q.start(0)
		q.say(views.Message{Start: first})
		wait()
		q.greet(first.View.Generation, 0)
		if wait(); q.said().Seen.View.Generation != 0 || q.path.Group().Generation != first.View.Generation {
			q.t.Fatalf("signed %+v in group %+v", q.said().Seen, q.path.Group())
		}
		q.path.with(func() { q.path.blocked = false })
		second := q.start(first.View.Generation) // ends the Begin that waits
		q.say(views.Message{Start: second})
		wait()
		q.greet(second.View.Generation, 0)
		q.sign(attest.Final, second.View.Generation, genesis)
		wait()
		standing, _ := q.Standing(0)
		if s := q.said().Seen; s.View != second.View || s.Head != genesis || q.now() != genesis || standing.Resets != 2 || standing.Generation != second.View.Generation {
			q.t.Errorf("signed %+v, and stands at %+v", s, standing)
		}
	})
}

func TestAContradictionIsFatalOnlyForWhatIsFinal(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		q.write()
		final := q.now()
		q.sign(attest.Final, 0, final)
		q.write()
		other := attest.Head{Size: q.now().Size, Root: pbft.Digest{1}}
		wait()
		q.sign(attest.Final, 0, other)
		if wait(); !q.path.abandoned || q.path.fatal != nil || q.now() != final {
			q.t.Fatalf("abandoned: %v, fatal: %v, at %s", q.path.abandoned, q.path.fatal, q.now())
		}
		signed := *q.said().Seen
		q.write()
		q.path.Finalize(other.Size) // as if damage had made the log differ
		q.sign(attest.Final, 0, other)
		if wait(); q.path.fatal == nil || *q.said().Seen != signed {
			q.t.Errorf("fatal: %v; signed %+v", q.path.fatal, q.said().Seen)
		}
	})
}

func TestAStartThatALaterViewHasOvertakenBeginsNoGroup(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		q.write()
		q.sign(attest.Final, 9, q.now())
		wait()
		q.drive()
		q.say(views.Message{Start: q.start(0)})
		if wait(); q.path.Group().Generation != 0 || q.Size() != q.now().Size {
			q.t.Errorf("in group %+v with %d leaves attested", q.path.Group(), q.Size())
		}
	})
}

func TestARestartReplaysWhatWasAttestedCertifiedAndSeen(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		var want []uint64
		for _, kind := range []attest.Kind{attest.Final, attest.Seen, 0} {
			q.write()
			if want = append(want, q.now().Size); kind != 0 {
				q.sign(kind, 0, q.now())
			}
			wait()
		}
		q.path.with(func() { q.path.replayed = nil })
		q.drive()
		if got := slices.Compact(q.path.replayed); !slices.Equal(got, want) {
			q.t.Errorf("replayed to %v, want %v", got, want)
		}
	})
}

// Raft's log must keep those entries, also where a repair has emptied the state.
func TestAGroupIsToldHowFarThisNodeHasSigned(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		q.write()
		wait()
		signed := q.now()
		q.must(errors.Join(q.Close(), q.cfg.Store.Revoke(0)))
		q.drive()
		if wait(); q.path.Group().Signed != signed.Size || q.path.Group().SignedRoot != signed.Root {
			q.t.Errorf("after a restart the group is %+v, and %d leaves were signed", q.path.Group(), signed.Size)
		}
		start := q.start(0)
		q.say(views.Message{Start: start})
		if wait(); q.path.Group().Generation != start.View.Generation || q.path.Group().Signed == 0 {
			q.t.Errorf("after a reset the group is %+v, and names no signed head", q.path.Group())
		}
	})
}

func TestAReadWaitsUntilWhatIsCertifiedIsFinalOrAResetIsAttested(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		genesis := q.now()
		q.write()
		q.sign(attest.Seen, 0, q.now())
		done := make(chan error, 1)
		go func() { done <- q.Fresh(q.t.Context()) }()
		wait()
		q.say(views.Message{Attest: &attest.Message{View: attest.View{Epoch: 1}, Told: true, Question: q.question()}})
		if wait(); len(done) > 0 {
			q.t.Fatal("the read did not wait")
		}
		start := q.start(0)
		q.say(views.Message{Start: start})
		wait()
		q.sign(attest.Final, start.View.Generation, genesis)
		q.must(<-done)
	})
}

func TestAnEpochWhoseEndMayStayUnsignedGoesOnAfterFiveSecondsAndAfterARestart(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		q.setVersion("3") // its state does not record which epochs may end unsigned, so a waiver applies to any
		q.Applied(q.admit(q.key())...)
		q.SkipSignatures(1)
		if wait(); q.path.Group().Epoch != 1 || q.finalSize() == q.now().Size {
			q.t.Fatal("it did not wait for signatures")
		}
		for range 2 {
			time.Sleep(signingGrace)
			q.write()
			if wait(); q.path.Group().Epoch != 2 || q.finalSize() != q.now().Size || q.Fresh(q.t.Context()) != nil {
				q.t.Fatalf("in group %+v with %d of %d leaves final", q.path.Group(), q.finalSize(), q.now().Size)
			}
			q.must(q.Close())
			q.path.group.Epoch = 1 // as after a crash before the group's directory was made
			q.drive()
		}
	})
}

func TestAWaiverEndsWithTheRevocationOfItsEntry(t *testing.T) {
	for _, waiverComes := range []string{"before", "after"} {
		t.Run(waiverComes, func(t *testing.T) {
			settled(t, func(q *quartet, wait func()) {
				q.setVersion("3") // its state does not record which epochs may end unsigned, so a waiver applies to any
				q.Applied(q.admit(q.key())...)
				if waiverComes == "before" {
					q.SkipSignatures(1)
				}
				q.must(q.path.revoke(0))
				if waiverComes == "after" {
					q.SkipSignatures(1)
					time.Sleep(2 * signingGrace)
				}
				q.Applied(q.admit(q.key())...)
				time.Sleep(2 * signingGrace)
				if wait(); q.Unsigned() || q.finalSize() == q.now().Size {
					q.t.Error("another end of the epoch has become final without signatures")
				}
			})
		})
	}
}

func TestTheNextEpochBeginsOnlyOnceItsOpeningIsAttestedAndOnDisk(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		q.Applied(q.admit(q.key())...)
		q.sign(attest.Seen, 0, q.now())
		if wait(); q.path.Group().Epoch != 1 {
			q.t.Fatal("a certificate has opened the epoch")
		}
		q.sign(attest.Final, 0, q.now())
		wait()
		if staged, _ := q.cfg.Store.Staged(); staged > 0 || q.path.Group().Epoch != 2 || q.path.Group().Size != q.now().Size {
			q.t.Errorf("%d entries are in memory only, in group %+v", staged, q.path.Group())
		}
	})
}

// The voter reports, adopts a start, and starts a generation itself. It crashes at any
// change of its disk, and still knows all that it has told anybody.
func TestACrashAtAnyWriteOfAResetLosesNoPromiseAndNoStart(t *testing.T) {
	for change, crashed := 0, true; crashed; change++ {
		for i, loss := range disktest.Losses {
			if testmode.Size(1, 0) == 1 && i != change%len(disktest.Losses) {
				continue
			}
			t.Run(fmt.Sprintf("%s in place of change %d", loss, change), func(t *testing.T) {
				crashed = false
				synctest.Test(t, func(t *testing.T) { crashed = crashInReset(t, loss, change) })
			})
		}
		if !crashed && change < 10 {
			t.Errorf("%d changes are too few for two resets", change)
		}
	}
}

func crashInReset(t *testing.T, loss disktest.Loss, change int) (crashed bool) {
	d := disktest.New(t)
	q := newQuartet(t, d.Dir())
	first, own := q.start(0), uint64(4+q.self)
	play := func() {
		for _, step := range []func(){
			func() { q.greet(0, first.View.Generation) },
			func() { q.say(views.Message{Start: first}) },
			func() { q.greet(first.View.Generation, 0) },
			func() {
				for _, r := range q.reports(own) {
					q.say(views.Message{Report: &r})
				}
			},
			func() { q.greet(own, 0) },
		} {
			synctest.Wait()
			step()
		}
		synctest.Wait()
	}
	d.CrashAfter(change)
	play()
	crashed = d.Crashed()
	_ = q.Close()
	d.Restart(loss)
	said, group := q.said(), q.path.Group()
	q.drive()
	q.in(func(d *driver) {
		kept, err := d.keptStart()
		j := d.journal.State()
		if j.Promised() < said.Promised() || said.Report != nil && j.Report == nil || said.Seen != nil && (j.Seen == nil || j.Seen.View.Generation < said.Seen.View.Generation) {
			t.Errorf("it has sent %+v, and its journal holds %+v", said, j)
		}
		if err != nil || group.Generation > 0 && (kept == nil || kept.View.Generation < group.Generation) || d.machine.View().Generation < group.Generation {
			t.Errorf("it began generation %d, keeps %+v (%v), and is in %s", group.Generation, kept, err, d.machine.View())
		}
	})
	play()
	time.Sleep(5 * idleTick) // a statement that was stored and not sent is repeated on a tick
	synctest.Wait()
	if s := q.said(); s.Seen == nil || s.Seen.View.Generation != own || q.path.Group().Generation != own {
		t.Errorf("it ends with %+v in group %+v", s.Seen, q.path.Group())
	}
	return crashed
}

// The machine finds a certified head in a log that has replaced the one which it signed.
func TestARevocationDuringAStepPreventsItsSignature(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		q.write()
		wait()
		q.in(func(d *driver) {
			q.must(q.path.revoke(0))
			q.apply()
			m := attest.Message{View: attest.View{Epoch: 1}}
			for _, e := range q.others {
				m.Statements = append(m.Statements, e.Voters.SignWith(attest.Statement{View: m.View, Kind: attest.Seen, Head: q.now()}, e.Self, e.Sign).Signed())
			}
			q.must(d.machine.Step(d.voters.Node(q.others[0].Self), views.Message{Attest: &m}))
		})
		wait()
		q.in(func(d *driver) {
			if final := d.journal.State().Final; final != nil {
				q.t.Errorf("it has signed %+v", final)
			}
		})
	})
}

func TestALostStateIsFetchedBeforeItsViewIsSignedAgain(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		q.write()
		base, start := q.now(), q.start(0)
		start.Base = views.Claim{Rank: 1, Head: base} // the store's copy is trusted
		q.must(errors.Join(q.Close(), q.keepStart(start), q.cfg.Store.Revoke(0)))
		q.path.group.Generation = start.View.Generation
		q.drive()
		wait()
		q.stamp--
		q.write()
		wait()
		q.greet(start.View.Generation, 0)
		if wait(); q.said().Seen.View != start.View || q.said().Seen.Head != base {
			q.t.Errorf("it has signed %+v", q.said().Seen)
		}
	})
}

func TestAMigratedLogThatLeftItsEpochUnsignedGoesOn(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		q.must(q.Close())
		q.admit(q.key())
		q.path.Finalize(q.now().Size)
		q.path.group.Epoch = 2
		q.drive()
		q.write()
		time.Sleep(signingGrace)
		if wait(); len(q.path.Group().Voters) != 5 || q.finalSize() != q.now().Size {
			q.t.Errorf("in group %+v with %d of %d leaves final", q.path.Group(), q.finalSize(), q.now().Size)
		}
	})
}
