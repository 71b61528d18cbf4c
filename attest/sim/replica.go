package sim

import (
	"fmt"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/pbft/sim"
)

// node is a voter with its log, or one of several that run under a liar's key.
// It does what a driver must, in a driver's order.
type node struct {
	idx, seat int
	name      string
	honest    bool
	up        bool
	log       *history
	applied   uint64   // entries
	voices    []*voice // by epoch
	signings  int
	signed    attest.Head // the largest it ever signed
}

// voice is a node's engine of one epoch, with its journal.
type voice struct {
	*attest.Engine
	node    *node
	epoch   int
	journal journal
	earlier journal // which may be put back
	writing *message
	proof   []attest.Signed
	largest [2]uint64 // sizes that it ever signed as seen and as final

	// Of this run of the engine:
	contradicted bool
	muted        bool
	told         uint64         // voters that have answered, a bit each
	diverged     uint64         // voters that have shown another log
	blamed       uint64         // voters, a bit each
	heard        map[int]uint64 // by liar: the largest size of this log that it signed for this node
	owes         map[int]uint64 // by voter that waits for an answer: heard of it by then
	sent, asked  int            // parcels; answers it owes
	since        int
}

// journal is what survives a crash: messages, as they were sent.
type journal struct {
	seen, final, proof []byte
	muted              bool
}

// Root is the log's root when it had a size.
func (p *node) Root(size uint64) (pbft.Digest, bool) {
	if size == 0 || size > p.log.ends[p.applied] {
		return pbft.Digest{}, false
	}
	return p.log.roots[size], true
}

// Consistency is the proof that one size of the log extends another.
func (p *node) Consistency(smaller, larger uint64) ([]pbft.Digest, bool) {
	if smaller == 0 || larger > p.log.ends[p.applied] {
		return nil, false
	}
	return p.log.consistency(smaller, larger)
}

// entry is the end of an entry in a node's log.
func (r *run) entry(p *node, seq uint64) attest.Entry {
	return attest.Entry{Seq: seq, Head: p.log.head(p.log.ends[seq]), Last: r.closes(seq)}
}

// base is the entry that an epoch begins with.
func (r *run) base(epoch int) uint64 {
	if epoch == 0 {
		return 0
	}
	return r.closing[epoch-1]
}

func (r *run) closes(seq uint64) bool {
	for _, last := range r.closing {
		if last == seq {
			return true
		}
	}
	return false
}

// open begins a node's next epoch.
func (r *run) open(p *node) {
	v := &voice{node: p, epoch: len(p.voices)}
	p.voices = append(p.voices, v)
	r.Result.Views = max(r.Result.Views, uint64(v.epoch))
	r.start(v)
}

// start runs an engine from its journal.
func (r *run) start(v *voice) {
	restored, err := v.journal.read()
	if err != nil {
		r.Violate("restart", "%s cannot read its journal: %v", v, err)
		return
	}
	p := v.node
	v.Engine, err = attest.New(attest.Config{
		View: attest.View{Epoch: uint64(v.epoch)}, Voters: r.voters[v.epoch], Self: p.seat, Base: r.entry(p, r.base(v.epoch)), Log: p,
		Resend: r.resend, Restored: restored,
	})
	if err != nil {
		r.Violate("restart", "%s cannot start from its journal: %v", v, err)
		return
	}
	v.contradicted, v.muted, v.told, v.diverged, v.blamed = false, restored.Muted, 0, 0, 0
	v.heard, v.owes = map[int]uint64{}, map[int]uint64{}
	v.sent, v.asked, v.since = 0, 0, r.Now
	r.settleVoice(v)
	if last := min(p.applied, r.last(v.epoch)); last > r.base(v.epoch) && p.up {
		v.Applied(r.entry(p, last))
		r.settleVoice(v)
	}
}

// last is the last entry of an epoch.
func (r *run) last(epoch int) uint64 {
	if epoch < len(r.closing) {
		return r.closing[epoch]
	}
	return r.total
}

func (j *journal) read() (out attest.Restored, err error) {
	out.Muted = j.muted
	for _, part := range []struct {
		text []byte
		take func(attest.Signed)
	}{
		{j.seen, func(s attest.Signed) {
			if s.Kind == attest.Seen {
				out.Seen = &s
			}
		}},
		{j.final, func(s attest.Signed) {
			if s.Kind == attest.Final {
				out.Final = &s
			}
		}},
		{j.proof, func(s attest.Signed) { out.Proof = append(out.Proof, s) }},
	} {
		if part.text == nil {
			continue
		}
		m, err := attest.Decode(part.text)
		if err != nil {
			return out, err
		}
		for _, s := range m.Statements {
			part.take(s)
		}
	}
	return out, nil
}

// store keeps the last statement of each kind, and what the last final rests on.
func (j *journal) store(m *message, proof []attest.Signed) {
	for _, s := range m.Statements {
		if s.Kind == attest.Seen {
			j.seen = m.text
		} else {
			j.final, j.proof = m.text, attest.Message{View: m.View, Statements: proof}.Encode()
		}
	}
}

// apply has a node apply entries, as far as its epoch goes.
func (r *run) apply(p *node, count int) {
	for ; count > 0 && p.up && p.applied < r.last(len(p.voices)-1); count-- {
		p.applied++
		end := r.entry(p, p.applied)
		for _, v := range p.voices { // an old epoch's engine takes no notice
			if p.up { // it may crash as it signs for the epoch before
				v.Applied(end)
				r.settleVoice(v)
			}
		}
	}
}

// settleVoice does what a driver must after each call of an engine.
func (r *run) settleVoice(v *voice) {
	for v.node.up && r.Result.Violation == nil && v.HasReady() {
		rd := v.Ready()
		if rd.Muted {
			r.mute(v)
		}
		if rd.Contradicted != nil {
			v.contradicted = true
			r.contradict(v, rd.Contradicted)
		}
		for _, s := range rd.Diverged {
			r.diverge(v, s)
		}
		for i := range rd.Guilt {
			r.blame(v, &rd.Guilt[i])
		}
		for _, parcel := range rd.Send {
			r.post(v, parcel)
		}
		if len(rd.Sign) > 0 {
			r.sign(v, &rd)
		}
		if rd.Attested != nil && v.node.up {
			r.attested(v, rd.Attested)
		}
	}
}

// sign signs statements, stores them and sends them, in this order.
func (r *run) sign(v *voice, rd *attest.Ready) {
	p := v.node
	r.checkSigning(v, rd)
	c := r.crashOf(p)
	p.signings++
	if c != nil && c.Stage == 0 {
		r.crash(p, c.Down, "before it stores")
		return
	}
	out := attest.Message{View: v.View()}
	for _, s := range rd.Sign {
		out.Statements = append(out.Statements, r.world.sign(s, p.seat))
	}
	m := r.admit(out, p.seat)
	if m == nil {
		r.Violate("refused", "what %s signs is refused", v)
		return
	}
	v.writing, v.proof = m, rd.Proof
	if r.plan.Net.Fsync > 0 && c == nil {
		r.Push(r.plan.Net.Fsync, event{what: stored, at: p.idx, message: m})
		return
	}
	r.finish(v, c)
}

// finish stores what is being written, and sends it.
func (r *run) finish(v *voice, c *sim.Crash) {
	p, m := v.node, v.writing
	if r.luck.Chance(300) {
		v.earlier = v.journal
	}
	v.journal.store(m, v.proof)
	v.writing, v.proof = nil, nil
	r.expose(v, m)
	if c != nil && c.Stage == 1 {
		r.crash(p, c.Down, "once it has stored "+m.String())
		return
	}
	if err := v.Advance(m.verified...); err != nil {
		r.Violate("advance", "%s refuses what it stored: %v", v, err)
		return
	}
	r.Logf("%s stores and sends %v", v, m)
	if c != nil {
		r.send(v, r.nodes[(p.idx+1)%len(r.nodes)], m)
		r.crash(p, c.Down, "while it sends")
		return
	}
	r.broadcast(v, m)
}

// keep ends a write that took its time.
func (r *run) keep(p *node, m *message) {
	if v := p.voices[m.View.Epoch]; p.up && v.writing == m {
		r.finish(v, nil)
		r.settleVoice(v)
	}
}

// crashOf is the crash planned for what a node is about to sign.
func (r *run) crashOf(p *node) *sim.Crash {
	if r.Now >= r.settle {
		return nil
	}
	for i := range r.plan.Crashes {
		c := &r.plan.Crashes[i]
		if c.Seat == p.seat && c.Frame*r.stride == p.signings {
			return c
		}
	}
	return nil
}

func (r *run) crash(p *node, down int, when string) {
	r.Logf("%s crashes %s", p.name, when)
	r.Result.Faults++
	p.up = false
	for _, v := range p.voices {
		v.Engine, v.writing, v.proof = nil, nil, nil
	}
	r.Push((1+down)*perTick, event{what: starts, at: p.idx})
}

// restart runs a node from its disk: its journals, and of its log what was
// stored. What it had signed stays in the log, what comes after that may be
// replaced where the leader lies.
func (r *run) restart(p *node) {
	floor := p.log.head(p.log.ends[r.base(len(p.voices)-1)])
	p.applied = r.base(len(p.voices)-1) + r.luck.Next()%(p.applied-r.base(len(p.voices)-1)+1)
	if !p.honest && r.luck.Chance(500) {
		r.Logf("%s gets an earlier journal back", p.name)
		for _, v := range p.voices {
			v.journal = v.earlier
		}
	}
	for _, v := range p.voices {
		restored, err := v.journal.read()
		if err != nil {
			r.Violate("restart", "%s cannot read its journal: %v", v, err)
			return
		}
		for _, s := range []*attest.Signed{restored.Seen, restored.Final} {
			if s != nil && s.Head.Size > floor.Size {
				floor = s.Head
			}
		}
	}
	if other := r.ways[r.luck.Below(len(r.ways))]; other.has(floor) && r.Now < r.settle {
		p.log = other
	}
	r.Logf("%s starts again at entry %d of %s", p.name, p.applied, p.log)
	p.up = true
	for _, v := range p.voices {
		r.start(v)
	}
}

func (v *voice) String() string { return fmt.Sprintf("%s(epoch %d)", v.node.name, v.epoch) }
