package sim

import (
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/pbft/sim"
)

// disk is what survives a crash.
type disk struct {
	journal          views.Journal
	stored           *entry // the store
	storedCheckpoint *attest.Certificate
	closings         []*attest.Certificate // by epoch
	group            *group                // whose directory it has
	raft             *entry                // the end of that group's log
	fixed            bool                  // that group has a fixed leader
	kept             []tail
}

// tail is applied entries that a node keeps on disk, whether or not they stay in its log.
type tail struct {
	view attest.View
	tip  *entry
}

// Stages of a write at which a node crashes.
const (
	before = iota
	after
	during
)

// persist writes to a node's disk, unless it crashes first. It reports whether the node
// is still up. Only a write of several records can be torn.
func (r *run) persist(p *node, what string, write func(torn bool)) bool {
	c := r.crashOf(p)
	if p.written++; c == nil {
		write(false)
		return true
	}
	if c.Stage != before {
		write(c.Stage == during)
	}
	r.Logf("%s crashes %s a write of %s", p, [...]string{"before", "after", "during"}[c.Stage], what)
	r.crash(p, c.Down*tick/3)
	return false
}

// crashOf is the crash at a node's next write; nil: there is none.
func (r *run) crashOf(p *node) *sim.Crash {
	switch i := slices.IndexFunc(r.crashes, func(c sim.Crash) bool { return c.Seat == p.index && c.Frame == p.written }); {
	case !r.faulty():
	case i >= 0:
		return &r.crashes[i]
	case r.fragility > 0 && r.luck.Chance(r.fragility):
		return &sim.Crash{Stage: r.luck.Below(3), Down: r.luck.Below(4)}
	}
	return nil
}

// stop ends a node's process.
func (r *run) stop(p *node) {
	r.Result.Faults++
	p.life++
	p.process = process{tip: p.stored}
}

// crash stops a node for a time, at most until the faults end.
func (r *run) crash(p *node, down int) {
	r.stop(p)
	life := p.life
	r.at(min(r.Now+down, r.settle), func() {
		if p.life == life {
			r.start(p)
		}
	})
}

func (r *run) crashAll() {
	r.Logf("all nodes crash")
	for _, p := range r.nodes {
		if p.machine != nil {
			r.crash(p, r.luck.Below(2*tick))
		}
	}
}

// beginWrite starts to append to the journal.
func (r *run) beginWrite(p *node, j *views.Journal) {
	r.checkSigning(p, j)
	p.writing = j
	switch {
	case r.load != nil:
		r.later(r.load.disk, synced, p, nil)
	case r.faulty() && r.plan.Net.Fsync > 0:
		r.later(r.luck.Below(r.plan.Net.Fsync+1)/2, synced, p, nil)
	default:
		r.finishWrite(p)
	}
}

// finishWrite makes the journal durable, and tells the machine.
func (r *run) finishWrite(p *node) {
	j := *p.writing
	up := r.persist(p, "its journal", func(torn bool) {
		if torn {
			records := j.Records()
			j = r.read(p, records[:r.luck.Below(len(records)+1)])
		}
		p.journal.Merge(j)
		r.recorder.stored(p, j)
		r.expose(p, j)
	})
	if up {
		p.writing = nil
		p.machine.Advance()
	}
}

// reread passes a node's journal through its encoding.
func (r *run) reread(p *node) views.Journal {
	muted := p.journal.Muted
	p.journal = r.read(p, p.journal.Records())
	p.journal.Muted = muted
	return p.journal
}

func (r *run) read(p *node, records [][]byte) (j views.Journal) {
	for _, record := range records {
		if err := j.Add(record); err != nil {
			r.Violate("refused", "%s cannot read its journal: %v", p, err)
		}
	}
	return j
}

// flush sometimes writes what is final to the store, as the background writer does.
func (r *run) flush(p *node) {
	if p.checkpoint != p.storedCheckpoint && r.luck.Chance(300) {
		r.persist(p, "its store", func(bool) { p.store() })
	}
}

// store writes what is final, and deletes the tails of views before its checkpoint's.
func (p *node) store() {
	p.stored, p.storedCheckpoint = p.final, p.checkpoint
	p.kept = slices.DeleteFunc(p.kept, func(t tail) bool { return earlier(t.view, p.checkpoint.View) })
}

func earlier(a, b attest.View) bool {
	return a.Epoch < b.Epoch || a.Epoch == b.Epoch && a.Generation < b.Generation
}

// storeClosing keeps the checkpoint that closed the node's epoch, and enters the next.
func (r *run) storeClosing(p *node) {
	if r.persist(p, "a closing checkpoint", func(bool) {
		if p.store(); p.Closing(p.closed.View.Epoch) == nil {
			p.closings = append(p.closings, p.closed)
		}
	}) {
		r.enter(p)
	}
}

// image is a copy of a node's disk.
func (p *node) image() disk {
	d := p.disk
	d.kept, d.closings = slices.Clone(d.kept), slices.Clone(d.closings)
	return d
}

// restore puts an older copy of the journal back, or of the whole disk.
func (r *run) restore(p *node, image disk, whole bool) {
	r.Logf("%s gets an older journal back; with its data: %t", p, whole)
	if p.journal = image.journal; whole {
		p.disk = image
	}
	r.crash(p, r.luck.Below(2*tick))
}

// closeEpoch stops a voter, journals its closing report as a recovery does, and starts it again.
func (r *run) closeEpoch(p *node) {
	ep := r.epochs[len(p.closings)]
	if ep.seat(p) < 0 || p.dies || ep.opening == nil {
		return
	}
	r.crash(p, r.luck.Below(2*tick))
	e := ep.keyOf(p)
	e.Journal = p.journal
	report, err := signing.Close(e)
	if err == nil {
		err = report.Check(ep.Voters, ep.opening.head)
	}
	if err != nil {
		r.Violate("refused", "%s makes no valid closing report: %v", p, err)
		return
	}
	p.journal.Merge(views.Journal{Report: report})
	r.expose(p, views.Journal{Report: report})
}
