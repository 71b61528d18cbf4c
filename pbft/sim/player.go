package sim

import (
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/pbft"
)

// message is what travels: a frame that has been verified, or a certificate.
type message struct {
	frame    *pbft.Frame
	verified pbft.Verified
	cert     *pbft.Certificate
	checked  pbft.VerifiedCertificate
	world    *World // whose instance it is about
	from     int    // the participant or, negative, −1 minus the liar's seat
	view     uint64 // the highest view that it speaks of
	id       uint64 // draws its luck
	again    uint64 // how often it has been sent
}

func (m *message) String() string {
	if m.cert != nil {
		return fmt.Sprintf("certificate(%d, %s)", m.cert.View, letter(m.cert.Digest))
	}
	var votes []string
	for _, v := range m.frame.Votes() {
		text := describe(v)
		if v.Key != m.world.key {
			text += " of another instance"
		}
		votes = append(votes, text)
	}
	return strings.Join(votes, " ")
}

// What an event is.
const (
	arrives = iota // a message at a participant
	ticks          // a participant's clock
	stored         // a frame at a participant's disk
	starts         // a participant that crashed
	lies           // the adversary's clock
)

type event struct {
	what    uint8
	at      int32 // participant
	message *message
}

// Result is what playing a plan showed.
type Result struct {
	Violation   *Violation
	Views       uint64 // the highest view an honest replica reached
	Faults      int    // how many things went wrong: messages lost, late or repeated, crashes, lies
	Decided     byte   // letter of the decided value, 0 for none
	Ticks       int
	Messages    int        // delivered
	Fingerprint uint64     // of every event in order: equal for equal plans
	Transcript  string     // when asked for
	fired       []Identity // faults by identity, when recorded
	arrived     []Identity // deliveries by identity, when recorded
}

// Counts reports whether the schedule tested what campaigns are for: at least
// two views, and at least one fault.
func (r *Result) Counts() bool { return r.Views >= 1 && r.Faults > 0 }

// run is one schedule being played.
type run struct {
	*World
	Simulation[event]
	plan       Plan
	settle     int // units
	parts      []*participant
	seats      [][]*participant // by seat; a silent liar has none
	liars      []*liar
	liar       []bool // by seat
	honestLeft int    // undecided
	pool       pool
	said       [][]pbft.Vote     // by honest seat: every vote of the instance it ever showed or stored
	left       map[Identity]bool // faults and deliveries that the plan leaves out
	record     bool
}

// Player plays plans in a world, one after the other. It is not safe for
// concurrent use.
type Player struct {
	world *World
	queue [][]event // emptied, for the next run
}

// NewPlayer is a player in a world.
func NewPlayer(w *World) *Player { return &Player{world: w} }

// Play plays a plan whose size is the world's. With transcript it also says
// what happened, a line each.
func (pl *Player) Play(p Plan, transcript bool) Result { return pl.play(p, transcript, false) }

func (pl *Player) play(p Plan, transcript, record bool) Result {
	r := &run{
		World: pl.world, plan: p, settle: p.Settle * PerTick, seats: make([][]*participant, p.Nodes),
		record: record, liar: make([]bool, p.Nodes), said: make([][]pbft.Vote, p.Nodes),
	}
	if len(p.Suppressed)+len(p.Undelivered) > 0 {
		r.left = map[Identity]bool{}
		for _, id := range p.Suppressed {
			r.left[id] = true
		}
		for _, id := range p.Undelivered {
			r.left[id] = true
		}
	}
	return r.Run(&pl.queue, transcript, func() {
		r.begin()
		r.play()
	})
}

func (r *run) begin() {
	for _, l := range r.plan.Liars {
		r.liar[l.Seat] = true
		r.liars = append(r.liars, newLiar(l, r.plan.Seed))
	}
	for seat := range r.plan.Nodes {
		copies := 1
		if r.liar[seat] {
			copies = r.plan.copies(*r.plan.liarAt(seat))
		} else {
			r.honestLeft++
		}
		for range copies {
			r.add(seat)
		}
	}
	if r.plan.Observer {
		r.add(pbft.Observer) // it never asks, so it may never hear the decision
	}
	r.Logf("%d nodes, f=%d, q=%d, primaries 0, 1, …; liars %s", r.n, r.committee.F(), r.committee.Q(), r.plan.liarsText())
	if len(r.liars) > 0 {
		r.Push(0, event{what: lies})
	}
	for _, p := range r.parts {
		r.boot(p)
	}
}

func (p *Plan) liarAt(seat int) *Liar {
	for i := range p.Liars {
		if p.Liars[i].Seat == seat {
			return &p.Liars[i]
		}
	}
	return nil
}

func (p *Plan) liarsText() string {
	if len(p.Liars) == 0 {
		return "none"
	}
	var out []string
	for _, l := range p.Liars {
		out = append(out, fmt.Sprint(l.Seat, l.Kinds))
	}
	return strings.Join(out, ", ")
}

// play lets time pass until everybody has decided, and the plan's lingering is
// over, or until it is too late.
func (r *run) play() {
	end, done := r.settle+r.plan.bound()*PerTick, -1
	for ; r.Result.Violation == nil; r.Now++ {
		if r.honestLeft == 0 && done < 0 {
			done = r.Now + r.plan.Linger*PerTick
		}
		if done >= 0 && r.Now >= done || r.plan.Abandoned && r.Now >= r.settle {
			break
		}
		if r.Now > end {
			r.Violate("liveness", "%d honest replicas are undecided %d ticks after the network settled", r.honestLeft, r.plan.bound())
			break
		}
		r.Step(r.happen)
	}
	r.Result.Ticks = r.Now / PerTick
	r.judge()
}

func (r *run) happen(e event) {
	r.Result.Fingerprint = scramble(r.Result.Fingerprint ^ uint64(r.Now)<<24 ^ uint64(e.what)<<16 ^ uint64(uint32(e.at)))
	if e.what == lies {
		r.lie()
		return
	}
	p := r.parts[e.at]
	switch e.what {
	case arrives:
		r.deliver(p, e.message)
	case ticks:
		r.tick(p)
	case stored:
		r.keep(p, e.message)
	case starts:
		if !p.up {
			r.Logf("%s starts again", p.name)
			r.boot(p)
			r.haunt(p)
		}
	}
}
