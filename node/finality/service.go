package finality

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/store"
)

// Config is what a [Service] needs.
type Config struct {
	Self       string // this node's peer id
	Genesis    string
	Founded    membership.Genesis // whose hash is Genesis
	Begin      func() error       // makes the state of the genesis, where there is none
	Store      *store.Store
	FSM        *fsm.FSM
	Keys       string // folder of this node's attestation keys
	Send       func(peer string, message []byte)
	Insist     func(write func() error) error // repeats a write until the disk has room
	Off        bool                           // attests nothing, and waits for nobody
	OnAttested func()                         // hears that more is attested, and must return soon
	// OnContradicted hears that a quorum has signed another log than this
	// node's, as a refusal that says what to do. The node must stop serving.
	OnContradicted func(error)
	// OnOutvoted hears, possibly more than once, that more than f voters have signed another snapshot
	// than this node's. It must not block or call the service. It may be nil.
	OnOutvoted func(error)
	// First names the first voters who attest, if they are not the founders: see
	// [proof.Trust.Assume].
	First *membership.VotersChanged
	// Election is Raft's election timeout. A service that has one waits for [Service.Drive].
	Election time.Duration
	// Patience is the shortest deadline: how long a leader may let anything wait before this node
	// asks for a reset. 0 means two election timeouts, and at least four seconds.
	Patience time.Duration
	// Ticker makes the tickers of periodic work, which a single node suspends while it is idle; nil: the system's.
	Ticker func(period time.Duration) (ticks <-chan time.Time, stop func())
	// ViewAll is Store.View with the archived part of the log; nil if nothing is ever archived.
	ViewAll func(func(machine.Tx) error) error
	Logger  *slog.Logger
}

// Service attests the log while the node runs. Its methods are safe for
// concurrent use.
type Service struct {
	cfg      Config
	log      *slog.Logger
	complain rate.Sometimes

	mail     mailbox
	pacer    pacer
	driven   atomic.Bool
	stop     context.CancelFunc // ends the driver
	done     chan struct{}      // closed when it has ended
	closeErr error
	fatal    sync.Once

	mu sync.Mutex
	// Only the driver writes these four, so it reads them without mu.
	epoch     uint64         // that is being attested
	voters    *attest.Voters // of epoch
	base      attest.Head    // the last one of the epoch before
	unsigning bool           // the log goes on without signatures

	closing    attest.Head // the epoch's last head, once it is applied
	attested   *Attested
	grown      chan struct{} // closed when attested grows
	extended   chan struct{} // closed when this node's log grows
	recent     heads
	notSigning []string        // see [Service.Signing]
	awaiting   []string        // see [Service.AwaitingReset]
	diverged   map[string]bool // voters that signed another log in this view
	before     attest.Head     // the last one applied
	behind     time.Time       // since when the log has gone on without a higher attested head
	lacks      time.Time       // since when a quorum has certified more than this node has; zero: it has not
	resets     uint64
	lastReset  *api.Reset
	resetTo    attest.View // that lastReset has begun

	dumps []*dumped
	early []attest.Signed // of copies of the state that this node has not made

	checkpoint    checkpointFiles
	equivocations equivocations
	top           treeTop
	entryProofs   entryProofs

	keying waitlock.Mutex      // guards made and the directory of keys; mu is never held over a disk write
	made   membership.Announce // the key made in this run, with its proof

	trusting sync.Mutex // guards trust
	trust    *proof.Trust
	since    atomic.Uint64 // the latest epoch that is known to have begun; written with trusting held
}

// Attested is an attested head and who signed it.
type Attested struct {
	*attest.Certificate
	Voters *attest.Voters
}

// Note is the proof as a checkpoint.
func (a *Attested) Note() string { return a.Voters.Note(a.Certificate) }

// Open finds the epoch that waits to be attested and starts with it, unless
// [Config].Election is set.
func Open(cfg Config) (*Service, error) {
	if cfg.Ticker == nil {
		cfg.Ticker = idle.SystemTicker
	}
	s := &Service{cfg: cfg, log: cfg.Logger, grown: make(chan struct{}), extended: make(chan struct{}), done: make(chan struct{})}
	s.complain.Interval, s.checkpoint.warn.Interval = time.Minute, time.Minute
	var err error
	if s.trust, err = s.firstTrust(); err != nil {
		return nil, err
	}
	s.trust.AcceptRecoveries(s.followsRecovery)
	s.loadEquivocations()
	d := &driver{Service: s, closings: map[uint64]*attest.Certificate{}, asking: map[uint64]chan<- views.Fresh{}}
	d.storedEpoch = s.recallEpochs()
	d.ctx, s.stop = context.WithCancel(context.Background())
	s.mail.wake = make(chan struct{}, 1)
	s.pacer.pass = func(ends []attest.Entry) { s.mail.post(func(d *driver) { d.applied(ends) }) }
	go d.run()
	s.top.keeper.Go(func() { s.keepTreeTop(d.ctx) })
	if cfg.Election > 0 {
		return s, nil
	}
	return s, s.call((*driver).start)
}

// firstEpoch is the first epoch whose log is attested.
func (s *Service) firstEpoch() uint64 {
	if s.cfg.First == nil {
		return 1
	}
	return s.cfg.First.Epoch
}

// moveTo notes the epoch that is attested from now on.
func (s *Service) moveTo(epoch uint64, t term) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if epoch != s.epoch {
		s.diverged = nil
		for _, d := range s.dumps {
			d.others = nil // f is of one epoch, and its voters sign again
		}
	}
	s.epoch, s.base, s.closing, s.voters = epoch, t.base.Head, attest.Head{}, t.voters
	if t.last.Last {
		s.closing = t.last.Head
	}
	s.behind = time.Now()
	s.stand(t.now)
	s.wakeWaiting()
}

// refresh reads the log's end after a view has begun: a revocation has not told where it stopped.
func (s *Service) refresh() {
	last, err := s.lastOf(s.epoch)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil && last.Last {
		s.closing = last.Head
	}
	if last.Head.Size > s.before.Size {
		s.stand(last.Head)
	}
}

// Applied hears of entries in order, each after its transaction.
func (s *Service) Applied(outcomes ...fsm.Outcome) {
	if len(outcomes) == 0 {
		return
	}
	var end attest.Entry
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, o := range outcomes {
		end = endOf(o)
		s.recent.add(end.Head)
		if end.Last && s.closing.Size == 0 && end.Head.Size > s.base.Size { // the state may have told of it before
			s.closing = end.Head
		}
		s.pacer.applied(end, o.Head.Stamp, now)
	}
	if s.attested == nil || s.attested.Head == s.before {
		s.behind = now // until now nothing was waiting
	}
	s.stand(end.Head)
}

// stand notes what this node has applied. Called with mu held.
func (s *Service) stand(at attest.Head) {
	s.before = at
	close(s.extended)
	s.extended = make(chan struct{})
}

// grow tells of an attested head, which is final in the store by now.
func (s *Service) grow(a *Attested) {
	s.saveCheckpoint(a) // before anybody is told of it
	s.announce(a)
}

// announce is grow for a checkpoint that is stored already.
func (s *Service) announce(a *Attested) {
	s.mu.Lock()
	higher := s.attested == nil || a.supersedes(s.attested)
	if higher {
		s.attested, s.behind = a, time.Now()
		s.wakeWaiting()
	}
	s.mu.Unlock()
	if higher {
		s.cfg.OnAttested()
	}
}

// wakeWaiting is called with mu held.
func (s *Service) wakeWaiting() {
	close(s.grown)
	s.grown = make(chan struct{})
}

// Lacking is for how long a quorum has certified more than this node has applied.
func (s *Service) Lacking() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lacks.IsZero() {
		return 0
	}
	return time.Since(s.lacks)
}

// Ended waits until the log of an epoch is attested to its end. It errs with
// ctx's error.
func (s *Service) Ended(ctx context.Context, epoch uint64) error {
	for {
		s.mu.Lock()
		ended, grown := s.epoch > epoch || s.attested != nil && s.attested.View.Epoch == epoch && s.attested.Head == s.closing, s.grown
		s.mu.Unlock()
		if ended {
			return nil
		}
		select {
		case <-grown:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Size is how many leaves of the log are attested.
func (s *Service) Size() uint64 {
	if a := s.Attested(); a != nil {
		return a.Head.Size
	}
	return 0
}

// Standing is what status shows, for a log of this size.
func (s *Service) Standing(size uint64) (*api.AttestedLog, []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	diverged := slices.Sorted(maps.Keys(s.diverged))
	if s.attested == nil {
		return nil, diverged
	}
	a := &api.AttestedLog{DecisionLog: api.DecisionLog{Size: s.attested.Head.Size, Root: s.attested.Head.Root.String()}, Epoch: s.attested.View.Epoch}
	a.Generation, a.Resets, a.LastReset = s.attested.View.Generation, s.resets, s.lastReset
	if a.Size < size && !s.behind.IsZero() {
		a.LagMS = time.Since(s.behind).Milliseconds()
	}
	return a, diverged
}

// Attested is the highest attested head; nil: there is none yet.
func (s *Service) Attested() *Attested {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.attested
}

// Voters are those whose signatures the log waits for; nil: it waits for nobody's.
func (s *Service) Voters() *attest.Voters {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.voters
}

// Await waits until the log's first size leaves are attested. It errs with
// ctx's error.
func (s *Service) Await(ctx context.Context, size uint64) (*Attested, error) {
	for {
		s.mu.Lock()
		a, grown := s.attested, s.grown
		s.mu.Unlock()
		if a != nil && a.Head.Size >= size {
			return a, nil
		}
		s.Hurry()
		select {
		case <-grown:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Fresh returns once this node has applied all that was attested, anywhere, before the
// call: the voters say how much that is. With a path it is final here too. It errs with
// ctx's error.
func (s *Service) Fresh(ctx context.Context) error {
	if s.cfg.Off {
		return nil
	}
	answer, question := make(chan views.Fresh, 1), new(uint64)
	defer s.mail.post(func(d *driver) { delete(d.asking, *question) })
	look := time.NewTicker(idleTick)
	defer look.Stop()
	ask := func(d *driver) {
		if *question == 0 && d.machine != nil && !d.Overtaken() {
			*question = d.machine.Inquire()
			d.asking[*question] = answer
		}
	}
	var fresh *views.Fresh
	for s.mail.post(ask); ; {
		s.mu.Lock()
		a, have, grown, extended := s.attested, s.before.Size, s.grown, s.extended
		s.mu.Unlock()
		if fresh != nil && (fresh.Size == 0 || a != nil && fresh.Covers(a.Certificate) || !s.driven.Load() && have >= fresh.Size) || s.unending() {
			return nil
		}
		select {
		case f := <-answer:
			fresh = &f
		case <-grown:
		case <-extended:
		case <-look.C:
			s.mail.post(ask) // the service may not have been started, or not have reached the present epoch
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// unending reports whether the end of an epoch waits in vain for the signatures of
// its voters, some of whom may be gone for good. The leader's word is then all there is.
func (s *Service) unending() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unsigning || !s.driven.Load() && s.closing.Size > 0 && time.Since(s.behind) > 5*lateAfter
}

// lateAfter is how long the log may go on without signatures before they are late.
const lateAfter = 2 * time.Second

// Late reports whether the log has gone on without signatures for two seconds.
func (s *Service) Late() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cfg.Off || (s.attested == nil || s.attested.Head.Size < s.before.Size) && time.Since(s.behind) > lateAfter
}

// Forked reports whether the voters have signed different logs, and none is signed
// by a quorum: nobody knows which of them will stay.
func (s *Service) Forked() bool {
	late := s.Late()
	s.mu.Lock()
	defer s.mu.Unlock()
	return late && len(s.diverged) > 0
}

// Deliver takes a message of another member for which [attest.Is] holds. It refuses with
// malformed. What exceeds a peer's share of the queue or of the time is dropped: the peer repeats it.
func (s *Service) Deliver(peer string, message []byte) error {
	m, err := views.Decode(message)
	if m.Hurry {
		s.pacer.hurry(time.Now(), false)
	} else if err == nil {
		s.mail.deliver(views.Letter{From: peer, Message: m}, time.Now())
	}
	return err
}

// flushEvery is how often [Service.Run] calls flush and repeats signatures of dumps.
const flushEvery = 5 * time.Second

// Run syncs the latest checkpoint and repeats signatures of snapshots until ctx ends.
func (s *Service) Run(ctx context.Context) {
	again, stopAgain := s.cfg.Ticker(flushEvery)
	defer stopAgain()
	second, stopSecond := s.cfg.Ticker(time.Second)
	defer stopSecond()
	for {
		select {
		case <-again:
			s.repeatDumps()
			s.mail.post(func(d *driver) { d.endEpochsBefore(d.epoch) }) // the disk may have been full
			s.flush()
		case <-second:
			if !s.driven.Load() && s.Late() { // without a path nothing is revoked, and callers may go on
				s.cfg.OnAttested()
			}
		case <-ctx.Done():
			return
		}
	}
}

// Running reports whether the log is being attested here, as far as it is known.
func (s *Service) Running() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.voters != nil && !s.ended()
}

func (s *Service) ended() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}

// Restart begins anew from the state, after that has been replaced. If it fails, it is
// repeated each second. With a path it does not wait, so that the path may call it.
func (s *Service) Restart() error {
	s.pacer.flush()
	s.recent.clear()
	restart := func(d *driver) (err error) {
		if d.machine != nil {
			err = d.enter(true)
			d.fail(err)
		}
		return err
	}
	if s.driven.Load() {
		s.mail.post(func(d *driver) { _ = restart(d) }) // logged
	} else if err := s.call(restart); !errors.Is(err, errClosed) {
		return err
	}
	return nil
}

// flush makes durable what is not yet. A failure is logged, and the next call tries again.
func (s *Service) flush() {
	s.syncCheckpoint()
	s.syncEquivocations()
}

// Close stops attesting, and ends a Begin that is under way.
func (s *Service) Close() error {
	s.stop()
	<-s.done
	s.top.keeper.Wait()
	s.flush()
	return s.closeErr
}

func (s *Service) differs(voter string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.diverged == nil {
		s.diverged = map[string]bool{}
	}
	s.diverged[voter] = true
}
