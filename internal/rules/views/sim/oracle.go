package sim

import (
	"math/bits"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
)

// allowance is how long after the faults a write may take to be attested at every honest
// node. Each Byzantine voter may spoil a view and a start in each epoch, and the resets
// so far may have doubled the timeout, up to a minute.
func (r *run) allowance() int {
	f := r.epochs[0].F()
	timeout := min(patience<<min(max(0, len(r.tried)-f), 4), 60*second)
	return (6*f + 4) * len(r.epochs) * timeout
}

// witness is what the oracles remember of a node since its last start.
type witness struct {
	heard    uint64       // voters whose status has come in this epoch, a bit each
	reminded *attest.View // it was shown a statement of this view that its journal lacks
	read     *read
}

// read is a linearizable read that waits.
type read struct {
	question uint64
	must     *entry // was final at an honest node when it began
	answer   *views.Fresh
}

// checkSigning checks that a node may sign now.
func (r *run) checkSigning(p *node, j *views.Journal) {
	if p.writing != nil {
		r.Violate("journal", "%s writes its journal twice at a time", p)
	}
	if s := p.journal.Start; j.Start != nil && s != nil && !earlier(s.View, j.Start.View) {
		r.Violate("start", "%s adopts view %s after %s", p, viewText(j.Start.View), viewText(s.View))
	}
	if j.Seen == nil && j.Final == nil && j.Report == nil {
		return
	}
	switch {
	case bits.OnesCount64(p.heard)+1 < p.epoch.Q():
		r.Violate("restored", "%s signs before a quorum has said what it holds of its key", p)
	case p.journal.Muted || p.reminded != nil && p.reminded.Epoch == p.epoch.Epoch() && !j.Muted:
		r.Violate("restored", "%s signs, although it was shown what its journal lacks", p)
	}
}

// checkSent demands that a node's own signatures are in its journal before they are sent.
func (r *run) checkSent(p, to *node, m views.Message) {
	seat, journaled := r.epochs[m.View().Epoch].seat(p), true
	switch {
	case m.Attest != nil:
		journaled = !slices.ContainsFunc(m.Attest.Statements, func(s attest.Signed) bool { return s.Voter == seat && r.tallies[s.Statement]>>seat&1 == 0 })
	case m.Report != nil:
		journaled = slices.ContainsFunc(p.reports, func(o *views.Report) bool { return o.Signature == m.Report.Signature })
	case m.Start != nil && signing.Coordinator(p.epoch.Voters, m.Start.View.Generation) == seat:
		journaled = slices.ContainsFunc(p.starts, func(o *views.Start) bool { return o.Signature == m.Start.Signature })
	}
	if s := m.Status; s != nil && (s.Ground > views.SlowLeader || s.Cramped || s.Elects) && !r.upgraded() {
		r.Violate("refused", "%s sends %s, which a build of version 2 refuses", p, messageText(m))
	}
	if !journaled {
		r.Violate("journal", "%s sends %s to %s before it is in its journal", p, messageText(m), to)
	}
}

// checkTaken demands that honest nodes take each other's messages, and notes what they show.
func (r *run) checkTaken(from, to *node, m views.Message, err error) {
	seat := to.epoch.seat(from)
	if seat < 0 || m.View().Epoch != to.epoch.Epoch() {
		return
	}
	switch {
	case err != nil && from.byzantine == nil:
		r.Violate("refused", "%s refuses %s of %s: %v", to, messageText(m), from, err)
	case m.Status != nil:
		to.heard |= 1 << seat
		r.noteShown(to, m.Status.Yours)
	case m.Attest != nil && err == nil:
		r.noteShown(to, m.Attest.Statements)
	}
}

// noteShown notes whether a node with a restored journal has been shown a statement of its
// own key that is later than all it has, or is about to have, in the journal.
func (r *run) noteShown(p *node, statements []attest.Signed) {
	if !p.restorable {
		return
	}
	j := p.journal
	if p.writing != nil {
		j.Merge(*p.writing)
	}
	for _, s := range statements {
		last := j.Seen
		if s.Kind == attest.Final {
			last = j.Final
		}
		lacks := last == nil || earlier(last.View, s.View) || last.View == s.View && last.Head.Size < s.Head.Size
		if lacks && s.View.Epoch == p.epoch.Epoch() && s.Voter == p.epoch.seat(p) {
			p.reminded = &s.View
		}
	}
}

// checkReady checks what a machine tells its driver.
func (r *run) checkReady(p *node, rd *views.Ready) {
	for _, g := range rd.Guilt {
		if blamed := p.epoch.members[g.Smaller.Voter]; blamed.honest() {
			r.Violate("equivocation", "%s blames %s", p, blamed)
		}
	}
	if rd.Reset != nil && !slices.Contains(r.grounds, rd.Reset.Ground) {
		r.grounds = append(r.grounds, rd.Reset.Ground)
	}
	if r.load != nil && r.unseated > r.load.resets {
		r.Violate("resets", "%d resets under honest leaders with %+v, on the grounds %v", r.unseated, *r.load, r.grounds)
	}
	if rd.Fresh != nil && p.read != nil && p.read.answer == nil && rd.Fresh.Question >= p.read.question {
		p.read.answer = rd.Fresh
		r.recorder.settle(p, rd.Fresh)
		r.checkRead(p)
	}
}

// inquire begins a linearizable read.
func (r *run) inquire(p *node) {
	if p.honest() {
		r.Logf("%s begins a read that must see %s", p, r.served)
		r.recorder.plain("ask", p)
		p.read = &read{question: p.machine.Inquire(), must: r.served}
	}
}

// checkRead ends a read once the node's checkpoint is recent enough.
func (r *run) checkRead(p *node) {
	if p.read == nil || p.read.answer == nil || !p.read.answer.Covers(p.checkpoint) {
		return
	}
	if !p.final.extends(p.read.must) {
		r.Violate("read", "%s reads %s, although %s was attested before", p, p.final, p.read.must)
	}
	p.read = nil
}

// done reports whether the last write is attested at every honest node.
func (r *run) done() bool {
	if r.probe == 0 || r.doomed {
		return r.probe > 0 && r.Now > r.settle+2*second
	}
	for _, p := range r.nodes {
		if !p.honest() || p.dies || p.machine != nil && p.final.writes >= r.probe {
			continue
		}
		if r.Now > r.deadline {
			r.Violate("liveness", "%s has only %s attested, %d s after the faults have ended", p, p.final, (r.Now-r.settle)/second)
		}
		return false
	}
	return true
}
