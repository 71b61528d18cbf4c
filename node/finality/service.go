package finality

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/fsm"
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
	// First names the first voters who attest, if they are not the founders: see
	// [proof.Trust.Assume].
	First  *membership.VotersChanged
	Logger *slog.Logger
}

// Service attests the log while the node runs. Its methods are safe for
// concurrent use.
type Service struct {
	cfg      Config
	log      *slog.Logger
	complain rate.Sometimes

	turning sync.Mutex // held while one attester follows another: they may share a journal

	mu       sync.Mutex
	epoch    uint64 // that is being attested, or its closing note is on its way to the disk
	attester *bftpath.Attester
	base     attest.Head // the last one of the epoch before
	closing  attest.Head // the epoch's last head, once it is known
	attested *Attested
	grown    chan struct{} // closed when attested grows
	applied  chan struct{} // closed when this node's log grows
	closed   bool
	failed   bool // the attester, or the attempt to start it; see retry
	recent   heads
	made     string            // key made in this run
	muted    string            // key of which a copy runs elsewhere
	notes    map[uint64][]byte // of closed epochs, as messages
	contra   *attest.Certificate
	diverged map[string]bool // voters that signed another log
	before   attest.Head     // the last one applied
	behind   time.Time       // since when the log has gone on without a higher attested head

	voters *attest.Voters // of epoch
	dumps  []*dumped
	early  []attest.Signed // of copies of the state that this node has not made

	checkpoint    checkpointFiles
	equivocations equivocations

	trusting sync.Mutex // guards trust
	trust    *proof.Trust

	turn chan struct{}
}

// Attested is an attested head and who signed it.
type Attested struct {
	*attest.Certificate
	Voters *attest.Voters
}

// Note is the proof as a checkpoint.
func (a *Attested) Note() string { return a.Voters.Note(a.Certificate) }

// Open finds the epoch that waits to be attested and starts with it.
func Open(cfg Config) (*Service, error) {
	s := &Service{cfg: cfg, log: cfg.Logger, grown: make(chan struct{}), applied: make(chan struct{}), notes: map[uint64][]byte{}, turn: make(chan struct{}, 1)}
	s.complain.Interval, s.checkpoint.warn.Interval = time.Minute, time.Minute
	var err error
	if s.trust, err = proof.NewTrust(cfg.Founded); err != nil {
		return nil, err
	}
	if cfg.First != nil {
		if err := s.trust.Assume(*cfg.First); err != nil {
			return nil, err
		}
	}
	s.loadEquivocations()
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.begin(); err != nil {
		return s, err
	}
	s.restoreCheckpoint()
	return s, nil
}

// firstEpoch is the first epoch whose log is attested.
func (s *Service) firstEpoch() uint64 {
	if s.cfg.First == nil {
		return 1
	}
	return s.cfg.First.Epoch
}

// begin opens the first epoch without a closing note; a state without genesis
// has none. Called with mu held.
func (s *Service) begin() error {
	epoch := s.firstEpoch()
	for ; ; epoch++ {
		note, err := s.closingNote(epoch)
		if err == nil && note == "" {
			note, err = s.shownNote(epoch)
		}
		if err != nil {
			return err
		}
		if note == "" {
			break
		}
		a, err := s.open(epoch, note)
		if err != nil {
			return err
		}
		if s.attested == nil || a.Head.Size > s.attested.Head.Size {
			s.attested = a
		}
	}
	if err := s.attest(epoch); err != nil || s.epoch < 2 {
		return err
	}
	if err := s.eraseKeys(); err != nil { // a crash may have come before that
		s.log.Warn("keys of closed epochs are still there", "err", err)
	}
	return nil
}

// attest starts the attester of an epoch. Called with mu held.
func (s *Service) attest(epoch uint64) error {
	if s.closed || s.cfg.Off {
		return nil
	}
	t, err := s.term(epoch)
	if errors.Is(err, fsm.ErrNoGenesis) || errors.Is(err, errNoEpoch) && epoch == s.firstEpoch() {
		return nil // a joiner: the state comes over the sync stream
	}
	if err != nil {
		return fmt.Errorf("epoch %d of the log: %w", epoch, err)
	}
	s.epoch, s.base, s.closing, s.voters = epoch, t.base.Head, attest.Head{}, t.voters
	if t.last.Last {
		s.closing = t.last.Head
	}
	a, err := bftpath.NewAttester(bftpath.AttesterConfig{
		Self: s.cfg.Self, View: attest.View{Epoch: epoch, Generation: t.generation}, Voters: t.voters, Base: t.base, Log: s,
		Journals: s.cfg.Keys, Key: t.key, Muted: s.muted == t.key, Send: s.cfg.Send, Insist: s.cfg.Insist, Logger: s.log,
		OnAttested:     func(c *attest.Certificate) { s.grow(&Attested{c, t.voters}) },
		OnContradicted: s.contradicted,
		OnGuilt:        func(g attest.Guilt) { s.convict(t.voters.Node(g.Smaller.Voter), g) },
		OnDiverged:     s.differs,
		OnDump:         s.signedDump,
		OnExhausted:    s.exhausted,
		OnMuted:        func() { s.mute(t.key) },
	})
	if err != nil {
		return err
	}
	s.attester = a
	a.Applied(t.last)
	s.behind = time.Now()
	s.stand(t.now)
	for _, d := range s.dumps { // with the new key
		a.Dump(d.head, d.sum)
	}
	return nil
}

// Applied hears of entries in order, each after its transaction.
func (s *Service) Applied(outcomes ...fsm.Outcome) {
	ends := make([]attest.Entry, len(outcomes))
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, o := range outcomes {
		ends[i] = endOf(o)
		s.recent.add(ends[i].Head)
		if ends[i].Last && s.closing.Size == 0 && ends[i].Head.Size > s.base.Size { // the state may have told of it before
			s.closing = ends[i].Head
		}
	}
	if s.attester != nil {
		s.attester.Applied(ends...)
	}
	if len(ends) > 0 && (s.attested == nil || s.attested.Head == s.before) {
		s.behind = time.Now() // until now nothing was waiting
	}
	if len(ends) > 0 {
		s.stand(ends[len(ends)-1].Head)
	}
}

// stand notes what this node has applied. Called with mu held.
func (s *Service) stand(at attest.Head) {
	s.before = at
	close(s.applied)
	s.applied = make(chan struct{})
}

// grow notes an attested head; the attester waits for it.
func (s *Service) grow(a *Attested) {
	s.saveCheckpoint(a) // before anybody is told of it
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.attested != nil && a.Head.Size < s.attested.Head.Size {
		return // found again after a restart
	}
	s.attested, s.behind = a, time.Now()
	close(s.grown)
	s.grown = make(chan struct{})
	if a.Head == s.closing {
		s.poke()
	}
	s.cfg.OnAttested()
}

func (s *Service) poke() {
	select {
	case s.turn <- struct{}{}:
	default:
	}
}

// Lacking is for how long a quorum has certified more than this node has applied.
func (s *Service) Lacking() time.Duration {
	s.mu.Lock()
	a := s.attester
	s.mu.Unlock()
	if a == nil {
		return 0
	}
	if since := a.Stats().Lacks; !since.IsZero() {
		return time.Since(since)
	}
	return 0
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
		select {
		case <-grown:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Fresh returns once this node has applied all that was attested, anywhere, before
// the call: the voters say how much that is. It errs with ctx's error.
func (s *Service) Fresh(ctx context.Context) error {
	for !s.cfg.Off {
		s.mu.Lock()
		a := s.attester
		s.mu.Unlock()
		if a != nil {
			limited, cancel := context.WithTimeout(ctx, time.Second) // answers get lost with a connection
			size, err := a.Fresh(limited)
			cancel()
			if err == nil {
				return s.awaitApplied(ctx, size)
			}
		}
		if s.unending() {
			return nil // the leader's word is all there is
		}
		select {
		case <-time.After(20 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// unending reports whether the end of an epoch waits in vain for the signatures of
// its voters, some of whom may be gone for good.
func (s *Service) unending() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closing.Size > 0 && time.Since(s.behind) > 5*lateAfter
}

// awaitApplied waits until this node's log has so many leaves.
func (s *Service) awaitApplied(ctx context.Context, size uint64) error {
	for {
		s.mu.Lock()
		have, applied := s.before.Size, s.applied
		s.mu.Unlock()
		if have >= size {
			return nil
		}
		select {
		case <-applied:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// lateAfter is how long the log may go on without signatures before those who
// follow it hear of events without them.
const lateAfter = 2 * time.Second

// Late reports whether that has happened.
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

// Deliver takes a message of another member. Who is an epoch behind and asks gets
// the note that closed it. That note asks nothing: else two nodes that are level
// again would send each other theirs for ever.
func (s *Service) Deliver(peer string, message []byte) error {
	m, err := attest.Decode(message)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case m.View.Epoch < s.epoch && m.Ask:
		if note := s.notes[m.View.Epoch]; note != nil {
			s.cfg.Send(peer, note)
		}
	case m.View.Epoch == s.epoch && s.attester != nil:
		s.attester.Deliver(peer, m)
	}
	return nil
}

// flushEvery is how often [Service.Run] calls flush and repeats signatures of dumps.
const flushEvery = 5 * time.Second

// Run goes from epoch to epoch until ctx ends.
func (s *Service) Run(ctx context.Context) {
	again, second := time.NewTicker(flushEvery), time.NewTicker(time.Second)
	defer again.Stop()
	defer second.Stop()
	for {
		select {
		case <-again.C:
			s.repeatDumps()
			s.flush()
		case <-second.C:
			if s.Late() {
				s.cfg.OnAttested()
			}
			s.retry()
		case <-ctx.Done():
			return
		case <-s.turn:
			if err := s.next(); err != nil && ctx.Err() == nil {
				s.log.Error("the log's next epoch cannot be attested", "err", err)
			}
		}
	}
}

// next keeps the closing note and starts with the next epoch, if this one is closed.
func (s *Service) next() error {
	s.turning.Lock()
	defer s.turning.Unlock()
	s.mu.Lock()
	a, last, epoch := s.attester, s.attested, s.epoch
	closed := a != nil && last != nil && last.View.Epoch == epoch && last.Head == s.closing
	if closed {
		s.attester = nil
	}
	s.mu.Unlock()
	if !closed {
		return nil
	}
	stopped, err := a.Close(), s.keepNote(epoch, last)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil { // else the epoch is closed once more, which takes its key
		err = s.attest(epoch + 1)
	}
	if s.failed = err != nil; !s.failed {
		err = s.eraseKeys()
	}
	return errors.Join(stopped, err)
}

func (s *Service) mute(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.muted = key
}

func (s *Service) exhausted(err error) {
	s.complain.Do(func() { s.log.Error("attesting the log failed, and is tried again each second", "err", err) })
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failed = true
}

// retry replaces an attester that has failed, on a full disk for example.
func (s *Service) retry() {
	s.mu.Lock()
	failed := s.failed
	s.mu.Unlock()
	if !failed {
		return
	}
	if err := s.Restart(); err != nil {
		s.exhausted(err)
	}
}

// Running reports whether the log is being attested here, as far as it is known.
func (s *Service) Running() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.attester != nil
}

// Restart begins anew from the state, after that has been replaced. If it fails,
// [Service.Run] repeats it each second.
func (s *Service) Restart() error {
	s.turning.Lock()
	defer s.turning.Unlock()
	s.mu.Lock()
	a := s.attester
	s.attester = nil
	s.mu.Unlock()
	s.recent.clear()
	var err error
	if a != nil {
		err = a.Close()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	begun := s.begin()
	s.failed = begun != nil
	return errors.Join(err, begun)
}

// flush makes durable what is not yet. A failure is logged, and the next call tries again.
func (s *Service) flush() {
	s.syncCheckpoint()
	s.syncEquivocations()
}

// Close stops attesting.
func (s *Service) Close() error {
	defer s.flush()
	s.mu.Lock()
	a := s.attester
	s.attester, s.closed = nil, true
	s.mu.Unlock()
	if a == nil {
		return nil
	}
	return a.Close()
}

func (s *Service) contradicted(c *attest.Certificate) {
	s.mu.Lock()
	s.contra = c
	s.mu.Unlock()
	s.cfg.OnContradicted(machine.Refuse(attest.CodeContradicted,
		"keep a copy of the data directory for the investigation, then replace the node: remove it from the cluster and join again with a new data directory (docs/recovery.md)",
		"a quorum of the voters has signed another log than this node's: %s", c.Head))
}

func (s *Service) differs(voter string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.diverged == nil {
		s.diverged = map[string]bool{}
	}
	s.diverged[voter] = true
}
