package views

import (
	"cmp"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// DefaultPatience is T, the shortest deadline, by default.
const DefaultPatience = 4 * time.Second

// PatienceFor is T for a cluster with this election timeout.
func PatienceFor(election time.Duration) time.Duration { return max(2*election, DefaultPatience) }

// Log answers for this node's decision log as it is now.
type Log interface {
	attest.Log
	// Last is the last entry of an epoch so far, or the one that opened it.
	Last(epoch uint64) attest.Entry
	// Closing is the checkpoint that closed an earlier epoch; nil: none is kept.
	Closing(epoch uint64) *attest.Certificate
}

// Config is what a [Machine] needs in every epoch.
type Config struct {
	Log      Log
	Patience time.Duration // T; [DefaultPatience] when 0
	Silence  time.Duration // for how long a fixed leader may send nothing; T/2 when 0
	Resend   int           // as in [attest.Config]
	Question uint64        // random for each run: its questions are numbered from here
	// Stale returns the log's size after the last entry of a view whose timestamp was too old
	// when it arrived, or 0. It knows of an entry before Log has it. It may be nil.
	Stale func(attest.View) uint64
	// Passive is for a log that cannot be reset: the machine only attests and hands
	// over, and sends nothing but messages of package attest.
	Passive bool
}

// Epoch is what a node knows of an epoch when it enters it.
type Epoch struct {
	Voters   *attest.Voters
	Self     int         // this node's place among them, or [pbft.Observer]
	Sign     Signer      // nil: this node has no usable key
	Opening  attest.Head // closed the epoch before, or is the genesis
	Journal  Journal
	Attested *attest.Certificate // the highest verified checkpoint in this node's log, if any
}

// Parcel is an encoded message and the peer who gets it.
type Parcel struct {
	To      string
	Message []byte
}

// Group describes the Raft group of a view.
type Group struct {
	View    attest.View
	Base    attest.Head
	Voters  []string
	Holders []string // have the entries up to Base
	Leader  string   // the coordinator, which leads if the view has a fixed leader; empty below four voters
	First   string   // stands for election at once; may be empty
	Shunned []string // recently stopped leaders, at most f
}

// Reset tells of a start that was adopted.
type Reset struct {
	View   attest.View
	Base   attest.Head
	Ground Ground // NoGround: this node has not heard why
	Leader string // of the view before, if known
	// Deadline is how long this voter lets anything wait in the new view.
	Deadline time.Duration
}

// Ready is what the caller must do now; the package's documentation has the order.
type Ready struct {
	Send     []Parcel
	Attested *attest.Certificate // a new highest checkpoint, whose head is in this log
	Closed   bool                // Attested ends the epoch
	// Contradicted is signed by a quorum, and is about another log or a later view than
	// this node's. If it is a checkpoint that contradicts what is final, the node must stop.
	Contradicted *attest.Certificate
	Journal      *Journal
	Begin        *Group

	Reset    *Reset
	Fresh    *Fresh
	Diverged []attest.Signed // as in [attest.Ready]
	Guilt    []attest.Guilt
	Dumps    []attest.Signed // verified signatures under snapshots, this node's too
}

// Machine is one node's part in finality. It is not safe for concurrent use.
type Machine struct {
	cfg     Config
	now     time.Duration
	ready   Ready
	grounds grounds
	leader  string      // the last one known in this view
	shunned []string    // most recent last
	gaveUp  attest.View // the last one in which this node was contradicted

	asked, settled uint64 // questions: the last one, and the last that was answered

	epochState
	viewState
}

// epochState begins anew with each [Machine.Enter].
type epochState struct {
	epoch      Epoch
	journal    Journal // with what is not stored yet
	unsaved    Journal // not handed out yet
	writing    *write  // handed out
	superseded bool    // the key has signed in a later epoch
	closed     bool

	top      *attest.Certificate // the highest of seen
	attested *attest.Certificate // the highest of final, in this log
	proven   *attest.Certificate // a higher one that this log has not reached
	shown    *attest.Certificate // the highest of final, whatever this log has
	floor    uint64              // the highest generation known to have attested something

	enteredAt time.Duration
	peers     []peer
	statusAt  time.Duration // when the next status is due
	polled    int
	inherited bool // the view before has added entries to the base
	resetState
}

// viewState begins anew with each view.
type viewState struct {
	view      attest.View
	base      attest.Head
	last      attest.Entry
	stranded  time.Duration  // see watchMajority
	engine    *attest.Engine // nil until the view has begun
	due       attest.Ready   // what the engine wants signed
	unbegun   *Group         // waits for the journal
	endorsed  uint64         // see doubts
	left      bool           // this node signs nothing more in the view
	diverged  int            // voters that have signed another log
	greeted   []bool
	questions []uint64 // of each voter, the last one answered to this node
}

// write is a journal write that is under way.
type write struct {
	Journal
	engine *attest.Engine // that waits for signed
	signed []attest.Verified
}

// New makes a machine that waits for [Machine.Enter].
func New(cfg Config) *Machine {
	cfg.Question %= maxFirstQuestion
	cfg.Patience = cmp.Or(cfg.Patience, DefaultPatience)
	return &Machine{
		cfg:     cfg,
		grounds: grounds{deadline: newDeadline(cfg.Patience), silence: cmp.Or(cfg.Silence, cfg.Patience/2)},
		gaveUp:  attest.View{Generation: Closed},
		asked:   cfg.Question,
		settled: cfg.Question,
	}
}

// Enter begins with an epoch: at a start, after [Ready].Closed, and after the log or the
// journal was replaced. What has not been taken from [Machine.Ready] is dropped.
func (m *Machine) Enter(e Epoch) {
	number, handover := e.Voters.Epoch(), m.closed
	if e.Self == pbft.Observer {
		e.Sign = nil
	}
	if m.ready.Fresh != nil {
		m.asked++ // the answer is dropped, and that to a new question covers its readers
	}
	m.ready, m.epochState = Ready{}, epochState{epoch: e, peers: make([]peer, e.Voters.N()), statusAt: m.now, enteredAt: m.now}
	m.journal, m.superseded = e.Journal.In(number)
	m.top = m.journal.Highest()
	m.grounds.restart()
	if e.Attested != nil && e.Attested.View.Epoch == number {
		m.attested, m.floor = e.Attested, e.Attested.View.Generation
	}
	m.open(m.journal.Start)
	if m.attested != nil {
		m.checkOwnVote(m.attested)
	}
	if handover {
		m.unbegun.First = m.candidate(max(0, e.Voters.Index(m.leader)))
	}
	switch end := m.cfg.Log.Last(number); {
	case m.attested != nil && end.Last && end.Head == m.attested.Head:
		m.unbegun, m.closed, m.ready.Attested, m.ready.Closed = nil, true, m.attested, true
	case m.floor > m.view.Generation || m.lostTo(m.attested):
		m.abandon(m.attested)
	case m.gaveUp == m.view:
		m.leave()
	}
	m.pulse()
}

// open moves to the view of a start, or with nil to the epoch's first.
func (m *Machine) open(s *Start) {
	v := m.epoch.Voters
	m.viewState = viewState{view: attest.View{Epoch: v.Epoch()}, base: m.epoch.Opening, questions: make([]uint64, v.N())}
	g := &Group{}
	for i := range v.N() {
		g.Voters = append(g.Voters, v.Node(i))
	}
	g.Holders = g.Voters
	if s != nil {
		m.view, m.base = s.View, s.Base.Head
	}
	if s != nil && s.Certificate != nil {
		g.Holders = nil
		for _, vote := range s.Certificate.Votes {
			g.Holders = append(g.Holders, v.Node(vote.Voter))
		}
	}
	if g.View, g.Base = m.view, m.base; v.F() > 0 {
		g.Leader = v.Node(Coordinator(v, m.view.Generation))
	}
	m.unbegun, m.ready.Begin = g, nil
}

// Step takes a message of a peer whom the transport has authenticated. The error says
// why it was refused, and is for the caller's log only.
func (m *Machine) Step(from string, message Message) error {
	if m.epoch.Voters == nil || message.Hurry {
		return nil
	}
	voter, view := m.epoch.Voters.Index(from), message.View()
	asks := message.Status != nil || message.Attest != nil && message.Attest.Ask
	switch {
	case view.Epoch < m.view.Epoch:
		if c := m.cfg.Log.Closing(view.Epoch); c != nil && asks {
			m.send(from, Message{Attest: &attest.Message{View: c.View, Statements: c.Statements()}})
		}
		return nil
	case view.Epoch > m.view.Epoch:
		if message.Status != nil && message.Status.Ask { // it has just handed over
			m.send(from, Message{Status: &Status{View: m.view, Mute: true}})
		}
		return nil
	case m.closed:
		if asks {
			m.send(from, Message{Attest: &attest.Message{View: m.attested.View, Statements: m.attested.Statements()}})
		}
		return nil
	case asks && view.Generation < m.view.Generation && m.stored(Journal{Start: m.journal.Start}):
		m.send(from, Message{Start: m.journal.Start})
	}
	defer m.settle()
	switch {
	case voter == pbft.Observer:
		return m.stepObserver(from, message)
	case message.Attest != nil:
		return m.stepAttest(voter, *message.Attest)
	case m.cfg.Passive:
		return nil
	case message.Status != nil:
		return m.stepStatus(voter, message.Status)
	case message.Report != nil:
		return m.stepReport(message.Report)
	}
	return m.stepStart(message.Start)
}

// stepObserver takes a message of a node that does not vote. It may only ask.
func (m *Machine) stepObserver(from string, message Message) error {
	a := message.Attest
	if message.Status == nil && (a == nil || len(a.Statements) > 0) {
		return machine.Refuse(pbft.CodeNotMember, "", "%s does not vote in epoch %d", from, m.view.Epoch)
	}
	if s := message.Status; s != nil && s.Ask && m.epoch.Self != pbft.Observer {
		m.send(from, Message{Status: &Status{View: m.view, Mute: !m.Signing(m.epoch.Self)}})
	}
	if a != nil && a.Ask && a.View == m.view {
		m.send(from, Message{Attest: &attest.Message{View: m.view, Question: m.answerable(a.Question), Told: true, Statements: m.certificates(nil)}})
	}
	return nil
}

// Tick tells that time has passed. Each call is one tick of the engine, so calls come
// every few milliseconds unless the machine is [Machine.Idle], and else every 100 ms.
func (m *Machine) Tick(elapsed time.Duration) {
	if m.epoch.Voters == nil || m.closed {
		return
	}
	m.now += elapsed
	if m.engine != nil {
		m.engine.Tick()
	}
	elapsed = min(elapsed, m.interval()) // a pause of this process is not the leader's fault
	m.watch(elapsed)
	m.watchMajority(elapsed)
	m.pulse()
	m.settle()
}

// Observe takes what the replication path sees, about every 100 ms.
func (m *Machine) Observe(o Observation) {
	if m.engine == nil { // it is of the group before
		o = o.ofNode()
	}
	resigns := o.Resigned && !m.grounds.seen.Resigned
	m.grounds.observe(o)
	if resigns && !m.hasKey() { // with a key, its stop announces that
		m.announce()
	}
	m.leader = cmp.Or(o.Leader, m.leader)
}

// settle does what follows from any input.
func (m *Machine) settle() {
	m.drain()
	m.answerQuestions()
	if !m.closed && !m.cfg.Passive {
		m.decide()
	}
}

// Idle reports whether the log waits for no signature.
func (m *Machine) Idle() bool { return m.engine == nil || m.closed || m.engine.Idle() }

// View is the view that this node is in.
func (m *Machine) View() attest.View { return m.view }

// Leader is the last one known in this view; empty: none.
func (m *Machine) Leader() string { return m.leader }

// Promised is the generation below which this node signs nothing.
func (m *Machine) Promised() uint64 { return m.journal.Promised() }

// HasReady reports whether there is something to do.
func (m *Machine) HasReady() bool {
	r := &m.ready
	return len(r.Send)+len(r.Diverged)+len(r.Guilt)+len(r.Dumps) > 0 || r.Attested != nil || r.Contradicted != nil || r.Reset != nil || r.Fresh != nil ||
		m.writing == nil && (m.unsaved != Journal{} || m.unbegun != nil || m.mayVote() && len(m.due.Sign) > 0)
}

// Ready hands out what to do now. It hands out no second Journal before [Machine.Advance].
func (m *Machine) Ready() Ready {
	if m.writing == nil {
		signed := m.vote()
		if m.unsaved != (Journal{}) {
			m.writing, m.unsaved = &write{m.unsaved, m.engine, signed}, Journal{}
			m.ready.Journal = &m.writing.Journal
		} else {
			m.ready.Begin, m.unbegun = m.unbegun, nil
		}
	}
	r := m.ready
	m.ready = Ready{}
	return r
}

// Advance tells that the Journal that was handed out is durable.
func (m *Machine) Advance() {
	w := m.writing
	if m.writing = nil; w == nil {
		return
	}
	if len(w.signed) > 0 {
		m.publish(w)
	}
	if w.Report != nil {
		m.sendReport()
	}
	if s := w.Start; s != nil && Coordinator(m.epoch.Voters, s.View.Generation) == m.epoch.Self {
		m.broadcast(Message{Start: s})
	}
	m.settle()
}

// record has something stored. The machine keeps to it from now on, and shows it to
// nobody before it is durable.
func (m *Machine) record(j Journal) {
	m.journal.Merge(j)
	m.unsaved.Merge(j)
}

// stored reports whether the journal's report or start, whichever is set in j, is durable.
func (m *Machine) stored(j Journal) bool {
	waiting := m.unsaved
	if m.writing != nil {
		waiting.Merge(m.writing.Journal)
	}
	return j.Report != nil && waiting.Report == nil || j.Start != nil && waiting.Start == nil
}

func (m *Machine) send(to string, message Message) {
	if message.Attest != nil || !m.cfg.Passive {
		m.ready.Send = append(m.ready.Send, Parcel{to, message.Encode()})
	}
}

// broadcast sends to all other voters.
func (m *Machine) broadcast(message Message) {
	text := message.Encode()
	for i := range m.peers {
		if i != m.epoch.Self {
			m.ready.Send = append(m.ready.Send, Parcel{m.epoch.Voters.Node(i), text[:len(text):len(text)]})
		}
	}
}
