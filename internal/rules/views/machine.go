package views

import (
	"cmp"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
)

// DefaultPatience is T, the shortest deadline, by default.
const DefaultPatience = 4 * time.Second

// PatienceFor is T for a cluster with this election timeout.
func PatienceFor(election time.Duration) time.Duration { return max(2*election, DefaultPatience) }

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
	signing.Ready
	Reset *Reset
}

// Machine is one node's part in finality: a [signing.Machine] and its pacemaker. It is not safe for concurrent use.
type Machine struct {
	cfg     Config
	signer  *signing.Machine // alone holds the key
	now     time.Duration
	reset   *Reset // not handed out yet
	grounds grounds
	leader  string   // the last one known in this view
	shunned []string // most recent last

	epochState
	viewState
}

// epochState begins anew with each [Machine.Enter].
type epochState struct {
	voters    *attest.Voters
	self      int // this node's position among them, or [pbft.Observer]
	enteredAt time.Duration
	peers     []peer
	statusAt  time.Duration // when the next status is due
	polled    int
	inherited bool // the view before has added entries to the base
	resetState
}

// viewState begins anew with each view.
type viewState struct {
	stranded time.Duration // see watchMajority
	endorsed uint64        // see doubts
	wasFixed bool          // the coordinator has led, even if Raft has since elected another
	advice   advice
}

// New makes a machine that waits for [Machine.Enter].
func New(cfg Config) *Machine {
	cfg.Patience = cmp.Or(cfg.Patience, DefaultPatience)
	m := &Machine{
		cfg:     cfg,
		grounds: grounds{deadline: newDeadline(cfg.Patience), silence: cmp.Or(cfg.Silence, cfg.Patience/2)},
	}
	m.signer = signing.New(signing.Config{
		Log: cfg.Log, Resend: cfg.Resend, Question: cfg.Question, Passive: cfg.Passive,
		Pacemaker: signing.Pacemaker{
			Doubts:      m.doubts,
			Settled:     m.decide,
			Adopting:    m.endView,
			Attesting:   m.noteCheckpoint,
			Signed:      func(voter int) { m.peers[voter].missed = 0 },
			Equivocated: func(voter int) { m.shun(m.voters.Node(voter)) },
		},
	})
	return m
}

// Enter begins with an epoch: at a start, after [Ready].Closed, and after the log or the
// journal was replaced. What has not been taken from [Machine.Ready] is dropped.
func (m *Machine) Enter(e Epoch) {
	m.epochState = epochState{voters: e.Voters, self: e.Self, peers: make([]peer, e.Voters.N()), statusAt: m.now, enteredAt: m.now}
	m.viewState, m.reset = viewState{}, nil
	m.grounds.restart()
	if handover := m.signer.EpochClosed(); handover {
		m.advice.first = m.candidate(max(0, e.Voters.Index(m.leader)))
	}
	m.signer.Enter(e)
	m.pulse()
}

// Step takes a message of a peer whom the transport has authenticated. The error says
// why it was refused, and is for the caller's log only.
func (m *Machine) Step(from string, message Message) error {
	switch {
	case m.voters == nil || message.Hurry:
		return nil
	case message.Status != nil:
		return m.stepStatus(from, message.Status)
	}
	return m.signer.Step(from, message.signed())
}

// Tick tells that time has passed. Each call is one tick of the engine, so calls come
// every few milliseconds unless the machine is [Machine.Idle], and else every 100 ms.
func (m *Machine) Tick(elapsed time.Duration) {
	if m.voters == nil || m.signer.EpochClosed() {
		return
	}
	m.now += elapsed
	m.signer.Tick()
	elapsed = min(elapsed, m.interval()) // a pause of this process is not the leader's fault
	m.watch(elapsed)
	m.watchMajority(elapsed)
	m.pulse()
	m.signer.Settle()
}

// Observe takes what the replication path sees, about every 100 ms.
func (m *Machine) Observe(o Observation) {
	if !m.signer.Running() { // it is of the group before
		o = o.ofNode()
	}
	resigns := o.Resigned && !m.grounds.seen.Resigned
	m.grounds.observe(o)
	if resigns && !m.signer.HasKey() { // with a key, its stop announces that
		m.announce()
	}
	m.leader = cmp.Or(o.Leader, m.leader)
	if o.Leadership == Fixed {
		m.wasFixed = true
	}
}

// Leader is the last one known in this view; empty: none.
func (m *Machine) Leader() string { return m.leader }

// HasReady reports whether there is something to do.
func (m *Machine) HasReady() bool { return m.reset != nil || m.signer.HasReady() }

// Ready hands out what to do now. It hands out no second Journal before [Machine.Advance].
func (m *Machine) Ready() Ready {
	r := Ready{Ready: m.signer.Ready(), Reset: m.reset}
	m.reset = nil
	if r.Begin != nil {
		m.advice.applyTo(r.Begin)
	}
	return r
}

func (m *Machine) send(to string, message Message) {
	if !m.cfg.Passive {
		m.signer.Send(to, message.Encode())
	}
}
