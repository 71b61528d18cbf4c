package sim

import (
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/pbft/sim"
)

// liar is a voter whose keys the adversary holds. All liars know everything that
// was ever sent, to whomever.
type liar struct {
	seat  int
	kinds []sim.Kind
	lies  int
}

// maxLies bounds what a liar tells in one schedule.
const maxLies = 30

func (l *liar) is(k sim.Kind) bool { return slices.Contains(l.kinds, k) }

func (r *run) liarAt(seat int) *liar {
	for _, l := range r.liars {
		if l.seat == seat {
			return l
		}
	}
	return nil
}

// tell sends what a liar says in an epoch to some nodes, at its own pace: the
// network does no harm to it.
func (r *run) tell(l *liar, epoch int, to uint64, m attest.Message) {
	if l.lies++; l.lies > maxLies {
		return
	}
	m.View.Epoch = uint64(epoch)
	if len(m.Statements) > 0 {
		m.View = m.Statements[0].View
	}
	out := r.admit(m, l.seat)
	if out == nil {
		return
	}
	r.unforged(out)
	r.Result.Faults++
	late := 24
	if l.is(sim.Delaying) || l.is(sim.Withholding) {
		late = 30 * perTick
	}
	for _, p := range r.nodes {
		if to>>p.idx&1 == 1 && p.seat != l.seat {
			r.Push(1+r.luck.Below(late), event{what: arrives, at: p.idx, message: out})
		}
	}
}

// some chooses nodes: all, one or about half.
func (r *run) some() uint64 {
	switch r.luck.Below(3) {
	case 0:
		return ^uint64(0)
	case 1:
		return 1 << r.luck.Below(len(r.nodes))
	}
	return r.luck.Next()
}

// overheard lets the liars answer what was said.
func (r *run) overheard(v *voice, m *message) {
	if len(r.liars) == 0 || len(m.Statements) == 0 {
		return
	}
	r.pool = append(r.pool, m.Statements...)
	for _, l := range r.liars {
		s := m.Statements[r.luck.Below(len(m.Statements))]
		if l.is(sim.Equivocating) || l.is(sim.DoubleVoter) || l.is(sim.Delaying) || l.is(sim.Withholding) && r.luck.Chance(500) {
			r.signToo(l, v, s.Statement)
		}
		if l.is(sim.Mutating) && r.luck.Chance(300) {
			r.tell(l, v.epoch, r.some(), attest.Message{Statements: []attest.Signed{r.world.sign(r.altered(s.Statement), l.seat)}})
		}
		if l.is(sim.Forger) && r.luck.Chance(300) {
			r.forge(l, v.epoch, s)
		}
	}
}

// signToo signs what another voter signed, whatever log it is of, and that a
// quorum has seen it.
func (r *run) signToo(l *liar, v *voice, s attest.Statement) {
	if s.Kind == attest.Dump {
		return
	}
	var out attest.Message
	for _, kind := range []attest.Kind{attest.Seen, attest.Final} {
		if s.Kind = kind; r.luck.Chance(800) {
			out.Statements = append(out.Statements, r.world.sign(s, l.seat))
		}
	}
	to := r.some() | 1<<v.node.idx
	r.tell(l, v.epoch, to, out)
}

// altered changes one field of a statement.
func (r *run) altered(s attest.Statement) attest.Statement {
	switch r.luck.Below(6) {
	case 0:
		s.Kind = attest.Seen + attest.Final - s.Kind
	case 1:
		s.Head.Size++
	case 2:
		s.Head.Size = max(1, s.Head.Size-1)
	case 3:
		s.Head.Root[r.luck.Below(32)] ^= 1
	case 4:
		s.View.Epoch = (s.View.Epoch + 1) % epochs
	case 5:
		s.View.Generation++
	}
	return s
}

// forge says something in another's name.
func (r *run) forge(l *liar, epoch int, s attest.Signed) {
	switch r.luck.Below(3) {
	case 0:
		s.Statement = r.altered(s.Statement)
	case 1:
		s.Voter = r.luck.Below(r.n)
	case 2:
		s.Signature = r.world.sign(s.Statement, l.seat).Signature
	}
	r.tell(l, epoch, r.some(), attest.Message{Statements: []attest.Signed{s}})
}

// lie is the adversary's clock.
func (r *run) lie() {
	if r.Now < r.settle+40*perTick {
		r.Push(perTick, event{what: lies})
	}
	for _, l := range r.liars {
		epoch := r.luck.Below(int(r.Result.Views) + 1)
		if l.is(sim.Replayer) && len(r.pool) > 0 && r.luck.Chance(200) {
			from := r.luck.Below(len(r.pool))
			r.tell(l, epoch, r.some(), attest.Message{Statements: r.pool[from:min(len(r.pool), from+1+r.luck.Below(20))]})
		}
		if l.is(sim.Garbage) && r.luck.Chance(100) {
			r.tell(l, epoch, r.some(), r.garbage(l, epoch, 1+r.luck.Below(3)))
		}
		if l.is(sim.Spammer) && r.luck.Chance(30) {
			r.tell(l, epoch, r.some(), r.garbage(l, epoch, 300))
		}
		if l.is(sim.Lying) && r.luck.Chance(100) {
			r.tell(l, epoch, r.some(), attest.Message{Ask: r.luck.Chance(500), Told: r.luck.Chance(500)})
		}
	}
}

// garbage is heads that no log has, or at sizes at which no entry ends.
func (r *run) garbage(l *liar, epoch, count int) (out attest.Message) {
	for range count {
		size := 1 + r.luck.Next()%r.ways[0].ends[r.total]
		s := attest.Statement{View: attest.View{Epoch: uint64(epoch)}, Kind: attest.Seen + attest.Kind(r.luck.Below(2)), Head: r.ways[r.luck.Below(len(r.ways))].head(1)}
		switch r.luck.Below(3) {
		case 0:
			s.Head = r.ways[0].head(size)
		case 1:
			s.Head = attest.Head{Size: size, Root: pbft.Digest{1}}
		case 2:
			s.Head = attest.Head{Size: r.luck.Next()>>r.luck.Below(60) | 1, Root: pbft.Digest{2}}
		}
		out.Statements = append(out.Statements, r.world.sign(s, l.seat))
	}
	return out
}

// askLiar has a liar answer what it holds of a voter.
func (r *run) askLiar(v *voice, seat int) {
	l := r.liarAt(seat)
	if l == nil || len(r.seats[seat]) > 0 || l.is(sim.Silent) {
		return
	}
	out := attest.Message{Told: true}
	if l.is(sim.Lying) {
		for range r.luck.Below(6) {
			if len(r.pool) > 0 {
				out.Statements = append(out.Statements, r.pool[r.luck.Below(len(r.pool))])
			}
		}
	}
	r.tell(l, v.epoch, 1<<v.node.idx, out)
}

func liarsText(liars []sim.Liar) string {
	if len(liars) == 0 {
		return "none"
	}
	text := ""
	for _, l := range liars {
		text += fmt.Sprint(l.Seat, l.Kinds, " ")
	}
	return text
}
