package bftpath

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"syscall"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/store"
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
type Attester struct {
	cfg     AttesterConfig
	log     *slog.Logger
	engine  *attest.Engine
	self    int
	journal *attestJournal // nil: this node signs nothing

	worker[AttestStats]
	// Guarded by mu:
	inbox  []parcel
	queued map[string]int // by peer: statements and messages
	ends   []attest.Entry
	dumps  []attest.Statement // to be signed
	next   *inquiry           // not sent yet: who asks now shares it

	// The attester's goroutine alone has these.
	asked  []uint64   // of each voter's last question: its number
	asking []*inquiry // under way, ascending by number
	number uint64     // of the last inquiry
	lacked uint64     // size of a certified log that this node has not come to; 0: none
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

// parcel is what one peer sent.
type parcel struct {
	voter   int
	peer    string
	message attest.Message
}

// NewAttester opens the journal of the view's key and starts. If that cannot be
// opened, it only observes.
func NewAttester(cfg AttesterConfig) (*Attester, error) {
	if cfg.Tick <= 0 {
		cfg.Tick = 5 * time.Millisecond
	}
	if cfg.OnDump == nil {
		cfg.OnDump = func(attest.Signed) {}
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	a := &Attester{cfg: cfg, log: cfg.Logger, self: cfg.Voters.Index(cfg.Self), queued: map[string]int{}, worker: newWorker[AttestStats]()}
	before, unopened := a.openJournal()
	var err error
	a.engine, err = attest.New(attest.Config{View: cfg.View, Voters: cfg.Voters, Self: a.self, Base: cfg.Base, Log: cfg.Log, Restored: before})
	if err != nil {
		return nil, errors.Join(err, a.closeJournal())
	}
	a.asked = make([]uint64, cfg.Voters.N())
	a.number = uint64(time.Now().UnixNano()) // above those of earlier runs, whose answers may still come
	go func() {
		if unopened != nil && !a.exhausted(unopened) {
			a.log.Error("this node attests nothing until the voters change: its key for that is not usable", "err", unopened)
		}
		a.run()
	}()
	return a, nil
}

// openJournal returns what a voter's key has signed. If it errs, the voter is an observer.
func (a *Attester) openJournal() (before attest.Restored, err error) {
	if a.self == pbft.Observer {
		return before, nil
	}
	if a.journal, before, err = openAttestJournal(a.cfg.Journals, a.cfg.Key, a.cfg.View); err != nil {
		a.self = pbft.Observer
		return attest.Restored{}, err
	}
	if a.cfg.Muted && !before.Muted {
		before.Muted = true
		a.fail("journal", a.journal.mute())
	}
	a.journal.insist = a.cfg.Insist
	return before, nil
}

// exhausted hands an error to OnExhausted if it is for lack of space, memory or
// descriptors, and reports whether it did.
func (a *Attester) exhausted(err error) bool {
	if err == nil || a.cfg.OnExhausted == nil {
		return false
	}
	if !store.IsFull(err) && !errors.Is(err, syscall.ENOMEM) && !errors.Is(err, syscall.EMFILE) && !errors.Is(err, syscall.ENFILE) {
		return false
	}
	a.cfg.OnExhausted(err)
	return true
}

func (a *Attester) closeJournal() error {
	if a.journal == nil {
		return nil
	}
	return a.journal.close()
}

// Applied takes the ends of the next entries of this node's log.
func (a *Attester) Applied(ends ...attest.Entry) {
	a.mu.Lock()
	a.ends = append(a.ends, ends...)
	a.mu.Unlock()
	a.poke()
}

// Dump has this node sign its copy of the state at a head of the log, if it
// votes. Signing one again is harmless: the signature is the same.
func (a *Attester) Dump(head attest.Head, sum [32]byte) {
	a.mu.Lock()
	a.dumps = append(a.dumps, attest.Statement{View: a.cfg.View, Kind: attest.Dump, Head: head, State: sum})
	a.mu.Unlock()
	a.poke()
}

// maxWaiting is how many statements and messages of one peer wait at most: to
// verify them takes some 50 ms, and the others' wait for that.
const maxWaiting = attest.MaxStatements + 256

// Deliver takes a message of a peer, whom the transport has authenticated. Those
// who do not vote may ask only.
func (a *Attester) Deliver(peer string, m attest.Message) {
	voter, size := a.cfg.Voters.Index(peer), 1+len(m.Statements)
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed || m.View != a.cfg.View || voter == pbft.Observer && (!m.Ask || size > 1) || a.queued[peer]+size > maxWaiting {
		a.stats.Refused++
		return
	}
	a.queued[peer] += size
	a.inbox = append(a.inbox, parcel{voter, peer, m})
	a.poke()
}

// Close stops the attester and waits for it. What was signed is stored.
func (a *Attester) Close() error {
	if !a.end() {
		return nil
	}
	return a.closeJournal()
}

// run is the attester's goroutine. The clock stands still while nothing waits.
func (a *Attester) run() {
	defer close(a.done)
	clock := time.NewTicker(a.cfg.Tick)
	defer clock.Stop()
	a.pump()
	for running := true; ; {
		if idle := a.engine.Idle(); idle == running {
			if running = !idle; running {
				clock.Reset(a.cfg.Tick)
			} else {
				clock.Stop()
			}
		}
		select {
		case <-a.stop:
			return
		case <-a.wake:
			a.work()
		case <-clock.C:
			a.engine.Tick()
		}
		a.pump()
		a.compare()
	}
}

// compare notes since when this node lacks what others have certified. Under load
// there is always something; what counts is how long it takes to come.
func (a *Attester) compare() {
	have, known := a.engine.Size(), a.engine.Known()
	if have < a.lacked || known <= have && a.lacked == 0 {
		return // it still lacks the same, or nothing as before
	}
	since := time.Now()
	if a.lacked = known; known <= have {
		a.lacked, since = 0, time.Time{}
	}
	a.count(func(s *AttestStats) { s.Lacks = since })
}

// work takes what has come in.
func (a *Attester) work() {
	a.mu.Lock()
	ends, inbox, dumps, next := a.ends, a.inbox, a.dumps, a.next
	a.ends, a.inbox, a.dumps, a.next = nil, nil, nil, nil
	clear(a.queued)
	a.mu.Unlock()
	for _, end := range ends {
		a.engine.Applied(end)
	}
	asking := map[int]uint64{} // voters and their last questions
	for _, p := range inbox {
		a.receive(p)
		if p.message.Ask && p.voter != pbft.Observer {
			asking[p.voter] = max(asking[p.voter], p.message.Question)
		}
	}
	for voter, question := range asking { // one answer each, however often they ask
		a.asked[voter] = question
		a.engine.Asked(voter)
	}
	if next != nil {
		a.inquire(next)
	}
	for _, s := range dumps {
		if a.self != pbft.Observer {
			signed := a.cfg.Voters.Sign(s, a.self, a.journal.key).Signed()
			a.cfg.OnDump(signed)
			a.send(attest.Everybody, attest.Message{View: s.View, Statements: []attest.Signed{signed}})
		}
	}
}

func (a *Attester) receive(p parcel) {
	verified := make([]attest.Verified, 0, len(p.message.Statements))
	for _, s := range p.message.Statements {
		v, err := a.cfg.Voters.Verify(s)
		if err != nil {
			a.refuse(p.peer, err)
			return
		}
		verified = append(verified, v)
	}
	a.count(func(s *AttestStats) { s.Verified += uint64(len(verified)) })
	for _, v := range verified {
		if v.Signed().Kind == attest.Dump {
			a.cfg.OnDump(v.Signed())
			continue
		}
		if err := a.engine.Step(v); err != nil && !repeated(err) {
			a.refuse(p.peer, err)
		}
	}
	if p.message.Told && p.voter != pbft.Observer {
		a.engine.Told(p.voter)
		a.answered(p)
	}
	if p.message.Ask && p.voter == pbft.Observer {
		m := attest.Message{View: a.cfg.View, Question: p.message.Question, Told: true}
		if c := a.engine.Attested(); c != nil {
			m.Statements = c.Statements()
		}
		a.cfg.Send(p.peer, m.Encode())
	}
}

func repeated(err error) bool {
	r, ok := machine.IsRefusal(err)
	return ok && r.Code == pbft.CodeDuplicate
}

func (a *Attester) refuse(peer string, err error) {
	a.count(func(s *AttestStats) { s.Refused++ })
	a.log.Debug("a statement about the log is refused", "from", peer, "err", err)
}

// pump does what the engine asks for.
func (a *Attester) pump() {
	for a.engine.HasReady() {
		r := a.engine.Ready()
		for _, p := range r.Send {
			a.send(p.To, p.Message)
		}
		a.report(r)
		if r.Muted {
			a.log.Error("this node attests nothing until the voters change: its key has signed what its journal lacks, so a copy of it runs or an old one was put back")
			if a.cfg.OnMuted != nil {
				a.cfg.OnMuted()
			}
			a.fail("journal", a.journal.mute())
		}
		if len(r.Sign) > 0 && !a.sign(r) {
			return
		}
	}
}

// report hands on what others need to know.
func (a *Attester) report(r attest.Ready) {
	for _, s := range r.Diverged {
		a.log.Error("a voter has signed another log than this node's", "voter", a.cfg.Voters.Node(s.Voter), "its", s.Head, "epoch", s.View.Epoch)
		if a.cfg.OnDiverged != nil {
			a.cfg.OnDiverged(a.cfg.Voters.Node(s.Voter))
		}
	}
	for _, g := range r.Guilt {
		a.log.Error("a voter has signed two logs: it is proven guilty", "voter", a.cfg.Voters.Node(g.Smaller.Voter), "epoch", g.Smaller.View.Epoch)
		if a.cfg.OnGuilt != nil {
			a.cfg.OnGuilt(g)
		}
	}
	if r.Contradicted != nil && a.cfg.OnContradicted != nil {
		a.cfg.OnContradicted(r.Contradicted)
	}
	if r.Attested != nil && a.cfg.OnAttested != nil {
		a.cfg.OnAttested(r.Attested)
	}
}

// sign signs, stores, and only then sends. After a failed write what reached the
// disk is unknown: the engine is not told, so it signs nothing more.
func (a *Attester) sign(r attest.Ready) bool {
	verified, signed := make([]attest.Verified, len(r.Sign)), make([]attest.Signed, len(r.Sign))
	for i, s := range r.Sign {
		verified[i] = a.cfg.Voters.Sign(s, a.self, a.journal.key)
		signed[i] = verified[i].Signed()
	}
	err := a.journal.store(signed, r.Proof)
	if a.exhausted(err) || a.fail("journal", err) || a.fail("engine", a.engine.Advance(verified...)) {
		return false
	}
	a.count(func(s *AttestStats) { s.Signed += uint64(len(signed)) })
	a.send(attest.Everybody, attest.Message{View: a.cfg.View, Statements: signed})
	return true
}

// fail logs an error with the part that it comes from, and reports whether there is one.
func (a *Attester) fail(part string, err error) bool {
	if err != nil {
		a.log.Error("this node attests nothing until it starts again", "err", fmt.Errorf("%s: %w", part, err))
	}
	return err != nil
}

func (a *Attester) send(to int, m attest.Message) {
	if m.Told {
		m.Question = a.asked[to]
	}
	text := m.Encode()
	for voter := range a.cfg.Voters.N() {
		if voter != a.self && (to == voter || to == attest.Everybody) {
			a.cfg.Send(a.cfg.Voters.Node(voter), slices.Clip(text))
		}
	}
}
