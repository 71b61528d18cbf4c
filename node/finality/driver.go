package finality

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/sys/peerwork"
	"github.com/deliberd/deliberd/machine"
)

const (
	busyTick   = 5 * time.Millisecond   // while the log waits for signatures
	idleTick   = 100 * time.Millisecond // otherwise; also how often the path is observed
	retryAfter = time.Second            // a failure that may pass
)

// mailbox is how everything reaches the driver. Posting never blocks, so the path may
// post from within a call that the driver has made.
type mailbox struct {
	mu      sync.Mutex
	calls   []func(*driver)
	inbox   views.Inbox
	budgets peerwork.Budgets
	revoked bool // one of calls tells of a revocation
	wake    chan struct{}
}

// change runs f under the lock and wakes the driver.
func (b *mailbox) change(f func()) {
	b.mu.Lock()
	f()
	b.mu.Unlock()
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

// post has the driver call f, after everything that was posted before.
func (b *mailbox) post(f func(*driver)) { b.change(func() { b.calls = append(b.calls, f) }) }

// deliver queues a peer's message, unless the peer has sent too much.
func (b *mailbox) deliver(l views.Letter, now time.Time) {
	b.change(func() {
		if b.budgets.Spend(peerwork.Statements, l.From, l.Weight(), now) {
			b.inbox.Add(l)
		}
	})
}

func (b *mailbox) take() (calls []func(*driver), letters []views.Letter) {
	b.mu.Lock()
	defer b.mu.Unlock()
	calls, b.calls, b.revoked = b.calls, nil, false
	return calls, b.inbox.Take()
}

func (b *mailbox) hasRevocation() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.revoked
}

var errClosed = errors.New("the finality service is closed")

// call has the driver call f, and waits for it.
func (s *Service) call(f func(*driver) error) error {
	result := make(chan error, 1)
	s.mail.post(func(d *driver) { result <- f(d) })
	select {
	case err := <-result:
		return err
	case <-s.done:
		return errClosed
	}
}

// driver does what a [views.Machine] asks for. One goroutine owns it.
type driver struct {
	*Service
	ctx     context.Context
	machine *views.Machine // nil until the service is started
	entered bool           // the machine is in an epoch
	retryAt time.Time      // of entering again; zero: nothing has failed

	journal *bftpath.KeyJournal // nil: this node signs nothing
	key     string              // of the epoch; empty for an observer
	muted   string              // a key that is muted, which its journal may have failed to note
	broken  string              // a key whose journal has failed for good

	closings    map[uint64]*attest.Certificate // of earlier epochs
	storedEpoch uint64                         // the one to which the stored links lead
	unpublished views.Ready                    // Attested and Closed, while the log lacks their head
	asking      map[uint64]chan<- views.Fresh  // by question
	lacked      uint64                         // size of a certified log that this node has not reached
	ticked      time.Time
	observed    time.Time
	grouping
}

func (d *driver) run() {
	defer close(d.done)
	slow, stop := d.cfg.Ticker(idleTick)
	defer stop()
	fast := time.NewTicker(busyTick)
	defer fast.Stop()
	ticks := fast.C
	for d.ticked = time.Now(); ; {
		select {
		case <-d.ctx.Done():
			d.endBegin()
			d.resigning.Wait()
			d.closeErr = d.closeJournal()
			return
		case <-d.mail.wake:
			d.work()
		case <-ticks:
			d.tick()
		}
		d.pump()
		switch busy := d.entered && !d.machine.Idle(); {
		case busy && ticks == slow:
			fast.Reset(busyTick)
			ticks = fast.C
		case !busy && ticks != slow:
			fast.Stop()
			ticks = slow
		case time.Since(d.ticked) > 2*idleTick:
			d.tick()
		}
	}
}

// work takes what has come in.
func (d *driver) work() {
	calls, letters := d.mail.take()
	for _, f := range calls {
		f(d)
	}
	for _, l := range letters {
		if !d.entered {
			return
		}
		if !d.heeds(l.Message) {
			continue
		}
		if err := d.machine.Step(l.From, l.Message); err != nil {
			d.log.Debug("a message about the log is refused", "from", l.From, "err", err)
		}
	}
}

func (d *driver) applied(ends []attest.Entry) {
	for i := 0; i < len(ends) && d.entered; i++ {
		d.machine.Applied(ends[i])
	}
	if d.skipping || d.cfg.Off {
		d.followUnsigned()
	}
}

func (d *driver) tick() {
	now := time.Now()
	elapsed := now.Sub(d.ticked)
	if d.ticked = now; d.machine == nil {
		return
	}
	if now.Sub(d.observed) >= idleTick*9/10 {
		d.observed = now
		d.review()
		d.observe()
		d.noteSigners()
	}
	if d.entered {
		d.machine.Tick(elapsed)
	}
}

// pump does what the machine asks for, in the order that package views prescribes. The
// machine may have read the log after a revocation: it must hear of that before it signs.
func (d *driver) pump() {
	for d.entered && d.ctx.Err() == nil {
		if d.mail.hasRevocation() {
			d.work()
			continue
		}
		if !d.machine.HasReady() {
			d.compare()
			return
		}
		d.do(d.machine.Ready())
	}
}

func (d *driver) do(r views.Ready) {
	for _, p := range r.Send {
		d.cfg.Send(p.To, p.Message)
	}
	d.report(r)
	if r.Attested != nil {
		d.unpublished = r
		if d.publish() {
			return // the machine has entered the next epoch
		}
	}
	if r.Contradicted != nil {
		d.contradicted(r.Contradicted)
	}
	if r.Journal != nil {
		if err := d.write(*r.Journal); err != nil {
			d.fail(errors.Join(err, d.enter(false)))
			return
		}
		if report := r.Journal.Report; report != nil {
			d.log.Info("this voter has reported for a reset, and signs no checkpoints until that or a later generation starts",
				"epoch", report.View.Epoch, "promised_generation", report.View.Generation)
		}
		d.machine.Advance()
	}
	if r.Begin != nil {
		d.begin(*r.Begin)
	}
}

// report hands on what others need to know.
func (d *driver) report(r views.Ready) {
	if r.Reset != nil {
		d.wasReset(*r.Reset)
	}
	for _, s := range r.Diverged {
		d.log.Error("a voter has signed another log than this node's; the leader may have sent them different entries",
			"voter", d.voters.Node(s.Voter), "leader", d.machine.Leader(), "its", s.Head, "epoch", s.View.Epoch)
		d.differs(d.voters.Node(s.Voter))
	}
	for _, g := range r.Guilt {
		d.log.Error("equivocation detected: a voter has signed two logs", "voter", d.voters.Node(g.Smaller.Voter), "epoch", g.Smaller.View.Epoch)
		d.convict(d.voters.Node(g.Smaller.Voter), g)
	}
	for _, s := range r.Dumps {
		d.signedDump(s)
	}
	for question, answer := range d.asking {
		if r.Fresh != nil && question <= r.Fresh.Question {
			answer <- *r.Fresh
			delete(d.asking, question)
		}
	}
}

// publish finalizes the highest checkpoint and then tells of it. It reports whether that
// ended the epoch. A head that the path has just revoked comes back with the sync stream.
func (d *driver) publish() (ended bool) {
	r := d.unpublished
	if r.Attested == nil || !d.contains(r.Attested.Head) {
		return false
	}
	d.unpublished = views.Ready{}
	a := &Attested{r.Attested, d.voters}
	d.finalize(a.Head.Size)
	d.grow(a)
	if r.Closed {
		d.fail(d.handOver(a))
	}
	return r.Closed
}

// contradicted handles a quorum that has signed another log, or a later view. That is
// fatal only if a checkpoint contradicts what cannot be revoked.
func (d *driver) contradicted(c *attest.Certificate) {
	root, reached := d.finalRoot(c.Head.Size)
	if !reached || root == c.Head.Root || c.Kind != attest.Final && d.path != nil {
		d.abandon()
		return
	}
	d.fatal.Do(func() {
		d.cfg.OnContradicted(machine.Refuse(attest.CodeContradicted,
			"keep a copy of the data directory for the investigation, then replace the node (`deliberd help recovery`)",
			"a quorum of the voters has signed another log than this node's: %s", c.Head))
	})
}

// write makes statements and starts durable. After a failure the journal is closed: what
// has reached the disk is unknown.
func (d *driver) write(j views.Journal) error {
	if j.Muted {
		d.muted = d.key
		d.log.Error("signing is disabled until `deliberd renew` or a change of the voters: this node's key has signed something that its journal lacks, so a copy of the node runs or an old one was restored")
	}
	if d.journal != nil {
		if err := d.journal.Store(j); err != nil {
			d.unusable(err)
			return errors.Join(err, d.closeJournal())
		}
	}
	if j.Start != nil {
		return d.keepStart(j.Start)
	}
	return nil
}

// fail has the epoch entered again soon, unless err is nil.
func (d *driver) fail(err error) {
	if err != nil && d.ctx.Err() == nil {
		d.complain.Do(func() { d.log.Error("attesting the log failed, and is tried again each second", "err", err) })
		d.retryAt = time.Now().Add(retryAfter)
	}
}

// compare notes since when this node lacks what others have certified. Under load
// there is always something; what counts is how long it takes to come.
func (d *driver) compare() {
	known, have := d.machine.Known()
	if have < d.lacked && known >= d.lacked || known <= have && d.lacked == 0 {
		return // it still lacks the same, or nothing as before
	}
	since := time.Now()
	if d.lacked = known; known <= have {
		d.lacked, since = 0, time.Time{}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lacks = since
}
