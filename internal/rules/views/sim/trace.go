package sim

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/pbft/sim"
)

// Bounds of a trace, as in ../model/trace.pml.
const (
	traceNodes       = 10
	traceEpochs      = 3
	traceGenerations = 12
	traceHeads       = 31
)

// Step is one thing that an honest node does, in the terms of ../model/rules.pml. Views are
// numbered from 1 through all epochs, and view 0 names an epoch's opening head. A head is the
// number of its entry.
type Step struct {
	Kind       string
	Node       int
	View, Head int
	// Other is the parent of an entry, the size of a quorum, the stored head at a start, the view
	// that a report promises, the epoch that is entered, or the reader that gets an answer.
	Other int
}

// Trace is the constants of a schedule, and then its steps.
type Trace []Step

// String is the text that ../model/trace.pml reads.
func (t Trace) String() string {
	var b strings.Builder
	for _, s := range t {
		fmt.Fprintln(&b, s.Kind, s.Node, s.View, s.Head, s.Other)
	}
	return b.String()
}

// Record plays a plan and returns its trace, up to the first violation of an oracle. It reports
// false if the schedule exceeds the bounds of a trace. The driver acts after each message, so
// that an answer is recorded in the state in which it was made.
func (pl *Player) Record(p sim.Plan) (Trace, bool) {
	p.Batched = false
	r := pl.newRun(p)
	r.recorder = &recorder{r: r, sent: map[Step]bool{}}
	r.play(false, (*run).draw)
	fits := !r.recorder.overflow && len(r.nodes) <= traceNodes && len(r.epochs) <= traceEpochs && len(r.entries) <= traceHeads
	return append(r.recorder.constants(), r.recorder.steps...), fits
}

// recorder writes down what machines hand to their drivers, and what the drivers tell them. It
// judges nothing. The methods of a nil recorder do nothing.
type recorder struct {
	r        *run
	steps    Trace
	sent     map[Step]bool // a statement is recorded only when it is first sent
	entered  [traceNodes]uint64
	overflow bool

	// A machine that is contradicted leaves its view first, and may then answer as if its log had been dropped.
	// Its driver drops the log only after it has sent the answers, so they are held back until then.
	leaving bool
	held    Trace
}

// records reports whether a node's steps are recorded. One whose disk may be restored counts as Byzantine.
func (t *recorder) records(p *node) bool { return t != nil && p.honest() && p.index < traceNodes }

func (t *recorder) add(kind string, p *node, view, head, other int) {
	t.steps = append(t.steps, Step{kind, p.index, view, head, other})
}

// answering records an answer to a read, or the end of a read's questions.
func (t *recorder) answering(kind string, p *node, view, head, other int) {
	if t.leaving {
		t.held = append(t.held, Step{kind, p.index, view, head, other})
	} else {
		t.add(kind, p, view, head, other)
	}
}

// left records the answers that were held back.
func (t *recorder) left() {
	if t != nil {
		t.steps, t.held, t.leaving = append(t.steps, t.held...), nil, false
	}
}

func (t *recorder) view(v attest.View) int {
	t.overflow = t.overflow || v.Generation >= traceGenerations
	return 1 + int(v.Epoch)*traceGenerations + int(v.Generation)
}

func (t *recorder) constants() (out Trace) {
	for i, e := range t.r.entries[1:] {
		out = append(out, Step{Kind: "entry", Head: i + 1, Other: number(e.parent.head)})
		if e.last {
			out = append(out, Step{Kind: "closing", View: t.view(attest.View{Epoch: uint64(e.epoch)}), Head: i + 1})
		}
	}
	for _, ep := range t.r.epochs {
		view, faulty := t.view(attest.View{Epoch: ep.Epoch()}), bits.OnesCount64(ep.faulty)
		out = append(out,
			Step{Kind: "quorum", View: view, Other: ep.Q() - faulty},
			Step{Kind: "answers", View: view, Other: min(ep.N(), ep.N()-ep.Q()+ep.F()+1) - faulty})
		for _, p := range ep.members {
			if p.honest() {
				out = append(out, Step{Kind: "voter", Node: p.index, View: view})
			}
		}
	}
	return out
}

// plain records a step that names nothing.
func (t *recorder) plain(kind string, p *node) {
	if t.records(p) {
		t.add(kind, p, 0, 0, 0)
	}
}

// statement records a step that names a statement or a certificate.
func (t *recorder) statement(kind string, p *node, s attest.Statement) {
	if t.records(p) {
		t.add(kind, p, t.view(s.View), number(s.Head), 0)
	}
}

// log records a step that leaves a node with its present log.
func (t *recorder) log(kind string, p *node) {
	if t.records(p) {
		t.add(kind, p, 0, number(p.tip.head), number(p.final.head))
	}
}

func (t *recorder) report(kind string, p *node, r *views.Report) Step {
	s := Step{kind, p.index, 0, number(r.Highest.Head), t.view(r.View)}
	if r.Highest.Rank > 0 {
		s.View = t.view(attest.View{Epoch: r.View.Epoch, Generation: r.Highest.Rank - 1})
	}
	return s
}

// enter records a node's first step in an epoch, with the checkpoint that has closed the one before.
func (t *recorder) enter(p *node) {
	epoch := uint64(len(p.closings))
	if t.records(p) && epoch > t.entered[p.index] {
		c := p.Closing(epoch - 1)
		t.add("enter", p, t.view(c.View), number(c.Head), int(epoch))
		t.entered[p.index] = epoch
	}
}

// begun records that a node has begun a group, unless its machine has gone on to another view.
func (t *recorder) begun(p *node, g *views.Group) {
	if t.records(p) && g.View == p.machine.View() {
		t.add("begin", p, t.view(g.View), 0, 0)
	}
}

// ready records what a machine has decided. Its driver then records what it does about that.
func (t *recorder) ready(p *node, rd *views.Ready) {
	if !t.records(p) {
		return
	}
	// One that has learned of a later view no longer answers, so its answers came first.
	c := rd.Contradicted
	t.leaving = c != nil && rd.Reset == nil && c.View.Generation <= p.machine.View().Generation
	for _, parcel := range rd.Send {
		if m, err := views.Decode(parcel.Message); err == nil { // an oracle reports the error
			t.send(p, t.r.named(p.epoch, parcel.To), m)
		}
	}
	if rd.Reset != nil {
		t.add("adopt", p, t.view(rd.Reset.View), number(rd.Reset.Base), 0)
	}
	if rd.Journal != nil {
		t.journal("", p, *rd.Journal)
	}
}

// stored records the part of a write that has reached the journal.
func (t *recorder) stored(p *node, j views.Journal) {
	if !t.records(p) {
		return
	}
	t.journal("store-", p, j)
	if s := j.Start; s != nil {
		t.add("store-start", p, t.view(s.View), number(s.Base.Head), 0)
	}
}

func (t *recorder) journal(prefix string, p *node, j views.Journal) {
	for _, s := range []*attest.Signed{j.Final, j.Seen} {
		if s != nil {
			t.statement(prefix+s.Kind.String(), p, s.Statement)
		}
	}
	if j.Report != nil {
		t.steps = append(t.steps, t.report(prefix+"report", p, j.Report))
	}
}

// send records a node's own statements in a message, and its answer to a question.
func (t *recorder) send(p, to *node, m views.Message) {
	first := func(s Step) {
		if !t.sent[s] {
			t.sent[s], t.steps = true, append(t.steps, s)
		}
	}
	if m.Report != nil {
		first(t.report("send-report", p, m.Report))
	}
	a := m.Attest
	if a == nil {
		return
	}
	ep := t.r.epochs[a.View.Epoch]
	for _, s := range a.Statements {
		if s.Voter == ep.seat(p) {
			first(Step{"send-" + s.Kind.String(), p.index, t.view(s.View), number(s.Head), 0})
		}
	}
	if a.Told && a.Question != 0 && to.read != nil && ep.seat(p) >= 0 {
		view, head := t.highestIn(a.Statements, ep.Q())
		t.answering("answer", p, view, head, to.index)
	}
}

// highestIn is the highest statement that q voters have signed in a message; 0, 0 if there is none.
func (t *recorder) highestIn(statements []attest.Signed, q int) (view, head int) {
	signers, highest := map[attest.Statement]uint64{}, views.Claim{}
	for _, s := range statements {
		signers[s.Statement] |= 1 << s.Voter
		if bits.OnesCount64(signers[s.Statement]) >= q && compareClaims(claimOf(s.Statement), highest) > 0 {
			highest, view, head = claimOf(s.Statement), t.view(s.View), number(s.Head)
		}
	}
	return view, head
}

// settle records what a read waits for. Only the size counts, so any entry of that size stands for it.
func (t *recorder) settle(p *node, f *views.Fresh) {
	switch {
	case !t.records(p):
	case f.Size == 0:
		t.answering("settle", p, 0, number(p.epoch.opening.head), 0)
	default:
		t.answering("settle", p, t.view(f.View), slices.IndexFunc(t.r.entries, func(e *entry) bool { return e.head.Size == f.Size }), 0)
	}
}
