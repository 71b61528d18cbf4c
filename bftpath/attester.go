package bftpath

import (
	"cmp"
	"context"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// AttesterConfig is what an [Attester] needs. All but the functions On…,
// Muted, Insist, Tick and Logger are required.
type AttesterConfig struct {
	Self   string // this node's peer id
	View   attest.View
	Voters *attest.Voters
	Base   attest.Entry // the entry before the view's first
	Log    attest.Log

	Journals string // folder of the attestation keys
	Key      string // x of this node's key in the view; empty for observers
	Muted    bool   // OnMuted was called for this key, which its journal may have failed to note

	Send func(peer string, message []byte) // as in [Config]

	// All are called from the attester's goroutine and must return soon.
	OnAttested     func(*attest.Certificate) // each one higher than that before
	OnContradicted func(*attest.Certificate) // see [attest.Ready]
	OnDiverged     func(voter string)        // it signed another log than this node's
	OnGuilt        func(attest.Guilt)
	OnDump         func(attest.Signed) // a voter, perhaps this node, has signed a copy of the state
	OnMuted        func()              // see [attest.Ready]
	OnExhausted    func(error)         // the journal lacks space or descriptors: nothing is signed until it is opened again

	Insist func(write func() error) error // as in [Config]
	Tick   time.Duration                  // 5 ms when 0
	Logger *slog.Logger
}

// Attester signs and collects signatures over one view of the decision log, as
// package attest says. A node whose key or journal is missing follows and signs
// nothing. Its methods are safe for concurrent use and do not block.
//
// Deprecated: a node attests with package node/finality, which also changes views.
type Attester struct {
	cfg     AttesterConfig
	machine *views.Machine
	journal *KeyJournal // nil: this node signs nothing

	worker[AttestStats]
	// Guarded by mu:
	inbox views.Inbox
	calls []func() // for the attester's goroutine

	// The attester's goroutine alone has these.
	asking map[uint64]chan<- uint64 // by question
	lacked uint64                   // size of a certified log that this node has not come to; 0: none
}

// AttestStats counts what an attester has done since it started.
type AttestStats struct {
	Signed   uint64 // statements
	Verified uint64
	Refused  uint64 // messages and statements that were wrong or too many
	// Lacks is since when this node has not come to a head that a quorum has
	// certified; zero: there is none.
	Lacks time.Time
}

// oneView is a log of which only one view is of interest.
type oneView struct {
	attest.Log
	base attest.Entry
}

func (l oneView) Last(uint64) attest.Entry         { return attest.Entry{Seq: l.base.Seq, Head: l.base.Head} }
func (oneView) Closing(uint64) *attest.Certificate { return nil }

// NewAttester opens the journal of the view's key and starts. If that cannot be
// opened, it only observes.
//
// Deprecated: see [Attester].
func NewAttester(cfg AttesterConfig) (*Attester, error) {
	if cfg.Voters.Epoch() != cfg.View.Epoch {
		return nil, machine.Refuse(pbft.CodeBadCommittee, "give the voters of the view's epoch", "no voters of epoch %d", cfg.View.Epoch)
	}
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	if cfg.Tick <= 0 {
		cfg.Tick = 5 * time.Millisecond
	}
	a := &Attester{cfg: cfg, worker: newWorker[AttestStats](), asking: map[uint64]chan<- uint64{}}
	a.machine = views.New(views.Config{Log: oneView{cfg.Log, cfg.Base}, Question: rand.Uint64(), Passive: true})
	e := views.Epoch{Voters: cfg.Voters, Self: cfg.Voters.Index(cfg.Self), Opening: cfg.Base.Head}
	var err error
	if e.Self != pbft.Observer {
		a.journal, err = OpenKeyJournal(cfg.Journals, cfg.Key, cfg.Insist)
	}
	if a.journal != nil && cfg.Muted && !a.journal.State().Muted {
		err = a.journal.Store(views.Journal{Muted: true})
	}
	if a.journal != nil {
		e.Sign, e.Journal = a.journal.Sign, a.journal.State()
	}
	e.Journal.Start = &views.Start{View: cfg.View, Base: views.Claim{Head: cfg.Base.Head}} // the caller vouches for it
	a.machine.Enter(e)
	go func() {
		a.fail(err)
		a.run()
	}()
	return a, nil
}

// fail tells why nothing more is signed, and reports whether there is an error.
func (a *Attester) fail(err error) bool {
	if err != nil && a.cfg.OnExhausted != nil && Transient(err) {
		a.cfg.OnExhausted(err)
	} else if err != nil {
		a.cfg.Logger.Error("this node signs nothing more: the journal of its attestation key is not usable", "err", err)
	}
	return err != nil
}

// do has the attester's goroutine call f.
func (a *Attester) do(f func()) {
	a.mu.Lock()
	a.calls = append(a.calls, f)
	a.mu.Unlock()
	a.poke()
}

// Applied takes the ends of the next entries of this node's log.
func (a *Attester) Applied(ends ...attest.Entry) {
	for _, end := range ends {
		a.do(func() { a.machine.Applied(end) })
	}
}

// Dump has this node sign its copy of the state at a head of the log, if it
// votes. Signing one again is harmless: the signature is the same.
func (a *Attester) Dump(head attest.Head, sum [32]byte) { a.do(func() { a.machine.Dump(head, sum) }) }

// Deliver takes a message of a peer, whom the transport has authenticated. Those
// who do not vote may ask only.
func (a *Attester) Deliver(peer string, m attest.Message) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed || m.View != a.cfg.View || !a.inbox.Add(views.Letter{From: peer, Message: views.Message{Attest: &m}}) {
		a.stats.Refused++
	}
	a.poke()
}

// Fresh asks the voters and returns the size of the log that is certified, as
// enough of them know it: whatever was attested before the call is within it, and
// no f voters can hide that. It errs with ctx's error.
func (a *Attester) Fresh(ctx context.Context) (size uint64, err error) {
	answer, question := make(chan uint64, 1), new(uint64)
	a.do(func() {
		*question = a.machine.Inquire()
		a.asking[*question] = answer
	})
	select {
	case size := <-answer:
		return size, nil
	case <-ctx.Done():
		a.do(func() { delete(a.asking, *question) })
		return 0, ctx.Err()
	case <-a.done:
		return 0, ErrClosed
	}
}

// Close stops the attester and waits for it. What was signed is stored.
func (a *Attester) Close() error {
	if !a.end() || a.journal == nil {
		return nil
	}
	return a.journal.Close()
}

func (a *Attester) run() {
	defer close(a.done)
	clock := time.NewTicker(a.cfg.Tick)
	defer clock.Stop()
	for {
		a.pump()
		select {
		case <-a.stop:
			return
		case <-a.wake:
			a.work()
		case <-clock.C:
			a.machine.Tick(a.cfg.Tick)
		}
	}
}

// work takes what has come in.
func (a *Attester) work() {
	a.mu.Lock()
	calls, letters := a.calls, a.inbox.Take()
	a.calls = nil
	a.mu.Unlock()
	for _, f := range calls {
		f()
	}
	for _, l := range letters {
		if err := a.machine.Step(l.From, l.Message); err != nil {
			a.count(func(s *AttestStats) { s.Refused++ })
		} else {
			a.count(func(s *AttestStats) { s.Verified += uint64(len(l.Attest.Statements)) })
		}
	}
}

// pump does what the machine asks for. After a failed write it is not advanced, so it
// signs nothing more.
func (a *Attester) pump() {
	for a.machine.HasReady() {
		r := a.machine.Ready()
		for _, p := range r.Send {
			a.cfg.Send(p.To, p.Message)
		}
		a.report(r)
		if j := r.Journal; j != nil && !a.fail(a.journal.Store(*j)) {
			a.count(func(s *AttestStats) { s.Signed += uint64(len(j.Records())) })
			a.machine.Advance()
		}
		if r.Begin != nil {
			a.machine.Begun(r.Begin.View)
		}
	}
	known, have := a.machine.Known()
	if have >= a.lacked && known > have {
		a.lacked = known
		a.count(func(s *AttestStats) { s.Lacks = time.Now() })
	} else if have >= a.lacked {
		a.count(func(s *AttestStats) { s.Lacks = time.Time{} })
	}
}

// report calls the callbacks.
func (a *Attester) report(r views.Ready) {
	for _, s := range r.Diverged {
		call(a.cfg.OnDiverged, a.cfg.Voters.Node(s.Voter))
	}
	for _, g := range r.Guilt {
		call(a.cfg.OnGuilt, g)
	}
	for _, s := range r.Dumps {
		call(a.cfg.OnDump, s)
	}
	if r.Contradicted != nil {
		call(a.cfg.OnContradicted, r.Contradicted)
		a.cfg.OnContradicted = nil // it is called once
	}
	if r.Attested != nil {
		call(a.cfg.OnAttested, r.Attested)
	}
	if r.Journal != nil && r.Journal.Muted && a.cfg.OnMuted != nil {
		a.cfg.OnMuted()
	}
	for question, answer := range a.asking {
		if r.Fresh != nil && question <= r.Fresh.Question {
			answer <- r.Fresh.Size
			delete(a.asking, question)
		}
	}
}

func call[T any](f func(T), v T) {
	if f != nil {
		f(v)
	}
}
