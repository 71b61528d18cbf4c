package signing

import (
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
)

// The machine holds the key and the journal. Its state has three lifetimes: the process, the epoch and the view.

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
	Log       Log
	Resend    int    // as in [attest.Config]
	Question  uint64 // random for each run: its questions are numbered from here
	Passive   bool   // the log cannot be reset, so the machine only attests and hands over
	Pacemaker Pacemaker
}

// Pacemaker decides when a view should end. It can delay a signature, but cannot permit one.
// Its functions may read the machine, and only Settled may change it.
type Pacemaker struct {
	Doubts      func() bool               // reports whether to withhold the statements that are due
	Settled     func()                    // follows each input, and may call [Machine.Promise]
	Adopting    func(*Start)              // comes before the machine moves to a start's view
	Attesting   func(*attest.Certificate) // comes before the machine takes a new highest checkpoint
	Signed      func(voter int)           // a new statement of the voter has arrived
	Equivocated func(voter int)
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

// Group describes the Raft group of a view.
type Group struct {
	View    attest.View
	Base    attest.Head
	Voters  []string
	Holders []string // have the entries up to Base
	Leader  string   // the coordinator, which leads if the view has a fixed leader; empty below four voters

	// The pacemaker sets these.
	First   string   // stands for election at once; may be empty
	Shunned []string // recently stopped leaders, at most f
}

// Machine decides what one node signs and takes for attested. It is not safe for concurrent use.
type Machine struct {
	cfg    Config
	ready  Ready
	gaveUp attest.View // the last one in which this node was contradicted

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

	peers []peer
}

// viewState begins anew with each view.
type viewState struct {
	view      attest.View
	base      attest.Head
	last      attest.Entry
	engine    *attest.Engine // nil until the view has begun
	due       attest.Ready   // what the engine wants signed
	unbegun   *Group         // waits for the journal
	left      bool           // this node signs nothing more in the view
	diverged  int            // voters that have signed another log
	greeted   []bool
	questions []uint64 // of each voter, the last one answered to this node
}

// peer is what this node holds of one voter in the epoch.
type peer struct {
	reminded bool              // it has said what it holds of this node's key
	question uint64            // its last one
	held     [2]*attest.Signed // its highest seen and final
	report   *Report           // its last one
	offered  *Report           // its last one to this node as coordinator, with the certificate
}

// New makes a machine that waits for [Machine.Enter].
func New(cfg Config) *Machine {
	cfg.Question %= maxFirstQuestion
	return &Machine{cfg: cfg, gaveUp: attest.View{Generation: Closed}, asked: cfg.Question, settled: cfg.Question}
}

// Enter begins with an epoch: at a start, after [Ready].Closed, and after the log or the
// journal was replaced. What has not been taken from [Machine.Ready] is dropped.
func (m *Machine) Enter(e Epoch) {
	number := e.Voters.Epoch()
	if e.Self == pbft.Observer {
		e.Sign = nil
	}
	if m.ready.Fresh != nil {
		m.asked++ // the answer is dropped, and that to a new question covers its readers
	}
	m.ready, m.epochState = Ready{}, epochState{epoch: e, peers: make([]peer, e.Voters.N())}
	m.journal, m.superseded = e.Journal.In(number)
	m.top = m.journal.Highest()
	if e.Attested != nil && e.Attested.View.Epoch == number {
		m.attested, m.floor = e.Attested, e.Attested.View.Generation
	}
	m.open(m.journal.Start)
	if m.attested != nil {
		m.checkOwnVote(m.attested)
	}
	switch end := m.cfg.Log.Last(number); {
	case m.attested != nil && end.Last && end.Head == m.attested.Head:
		m.unbegun, m.closed, m.ready.Attested, m.ready.Closed = nil, true, m.attested, true
	case m.floor > m.view.Generation || m.lostTo(m.attested):
		m.abandon(m.attested)
	case m.gaveUp == m.view:
		m.leave()
	}
}

// Settle does what follows from any input. The caller needs it only after Tick, Repeat and Remind.
func (m *Machine) Settle() {
	m.drain()
	m.answerQuestions()
	if !m.closed && !m.cfg.Passive {
		m.cfg.Pacemaker.Settled()
	}
}

// Tick is one tick of the engine, which repeats its messages after [Config].Resend of them.
func (m *Machine) Tick() {
	if m.engine != nil {
		m.engine.Tick()
	}
}

// Repeat sends the report and the question again, because they may have been lost, and looks at the log again.
func (m *Machine) Repeat() {
	m.sendReport()
	m.askAgain()
	m.reach()
}
