package sim

import (
	"math/bits"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
)

// node is a process with its disk. A Byzantine one has nothing but its keys.
type node struct {
	index      int
	name       string
	byzantine  *adversary
	restorable bool // its disk may be replaced by an older copy
	dies       bool // for good, when it becomes a voter
	life       int  // crashes so far
	written    int  // writes to its disk so far
	disk
	process
	signed // by its keys, whatever its disk says
}

// process is what a crash loses.
type process struct {
	machine    *views.Machine // nil: the node is down
	epoch      *epoch
	tip        *entry              // the store and the overlay
	final      *entry              // attested, and not all of it stored
	checkpoint *attest.Certificate // of final
	writing    *views.Journal
	beginning  *views.Group
	closed     *attest.Certificate // waits for the journal
	ticked     int
	stirred    int // when its log last changed
	member
	witness
}

func (p *node) String() string { return p.name }

func (p *node) honest() bool { return p.byzantine == nil && !p.restorable }

// start runs a node from its disk: it replays its Raft log as far as it has signed.
func (r *run) start(p *node) {
	p.process = process{tip: p.stored, final: p.stored, checkpoint: p.storedCheckpoint, ticked: r.Now}
	journal := r.reread(p)
	if part, _ := journal.In(uint64(len(p.closings))); part.Highest() != nil {
		r.replay(p, part.Highest().Head)
	}
	if journal.Seen != nil {
		r.replay(p, journal.Seen.Head)
	}
	r.Logf("%s starts with %s stored and %s applied", p, p.stored, p.tip)
	p.machine = views.New(views.Config{Log: p, Resend: 4, Question: bits.Reverse64(uint64(p.life) << 1)})
	r.recorder.log("start", p)
	r.later(1+r.luck.Below(tick), ticks, p, nil)
	r.enter(p)
	r.drive(p)
}

// enter goes to the first epoch that the node has no closing checkpoint for.
func (r *run) enter(p *node) {
	number := len(p.closings)
	p.epoch, p.closed, p.beginning, p.heard = r.epochs[number], nil, nil, 0
	r.checkOpening(p, p.tip.within(max(0, number-1)))
	if p.dies && p.epoch.seat(p) >= 0 {
		r.Logf("%s dies", p)
		r.stop(p)
		return
	}
	r.recorder.enter(p)
	e := p.epoch.keyOf(p)
	e.Journal, e.Attested = p.journal, p.checkpoint
	p.machine.Enter(e)
}

// drive does what the documentation of package views asks of its caller, in that order.
func (r *run) drive(p *node) {
	for p.machine != nil && r.Result.Violation == nil {
		switch {
		case p.machine.HasReady():
			r.perform(p, p.machine.Ready())
		case p.closed != nil && p.writing == nil:
			r.storeClosing(p)
		default:
			return
		}
	}
}

func (r *run) perform(p *node, rd views.Ready) {
	r.recorder.ready(p, &rd)
	r.post(p, rd.Send)
	r.checkReady(p, &rd)
	if rd.Attested != nil {
		r.finalize(p, rd.Attested)
	}
	if rd.Contradicted != nil {
		r.abandon(p, rd.Contradicted)
		r.recorder.left()
	}
	if rd.Closed {
		p.closed = rd.Attested
	}
	if rd.Journal != nil {
		r.beginWrite(p, rd.Journal)
	}
	if rd.Begin != nil && p.machine != nil {
		r.beginGroup(p, rd.Begin)
	}
}

// tick is a node's clock. It runs faster while the log waits for signatures, as a driver's
// does; to save time only briefly, unless resets are counted.
func (r *run) tick(p *node) {
	next := tick
	if (r.load != nil || r.Now-p.stirred < tick) && !p.machine.Idle() {
		next = 2
	}
	r.later(next, ticks, p, nil)
	if r.faulty() && r.luck.Chance(r.plan.Net.LostTicks) {
		return
	}
	p.machine.Observe(r.observe(p))
	r.tendLeadership(p)
	p.machine.Tick(time.Duration(r.Now-p.ticked) * unit)
	p.ticked = r.Now
	if p.read == nil && r.faulty() && r.luck.Chance(30) {
		r.inquire(p)
	}
	for _, background := range []func(*run, *node){(*run).finishBegin, (*run).sync, (*run).flush} {
		if r.drive(p); p.machine != nil {
			background(r, p)
		}
	}
}
