package finality

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/views"
)

// start makes the machine and enters the epoch that waits to be attested.
func (d *driver) start() error {
	patience := d.cfg.Patience
	if patience <= 0 {
		patience = views.PatienceFor(d.cfg.Election)
	}
	d.machine = views.New(views.Config{Log: d, Stale: d.stale, Patience: patience, Silence: d.cfg.Election, Question: rand.Uint64(), Passive: d.path == nil})
	return d.enter(true)
}

// enter has the machine enter the first epoch that is not closed, as the disk tells it. It
// is the only way in: at a start, a handover, after the state was replaced, and after a
// failure. A state without a genesis has no epoch yet.
func (d *driver) enter(signing bool) error {
	d.entered, d.unpublished, d.retryAt = false, views.Ready{}, time.Time{}
	if d.cfg.Off {
		d.followUnsigned()
		return nil
	}
	epoch, t, err := d.firstOpen()
	if errors.Is(err, fsm.ErrNoGenesis) || errors.Is(err, errNoEpoch) && epoch == d.firstEpoch() {
		return nil // a joining node: the state comes over the sync stream
	} else if err != nil {
		return fmt.Errorf("epoch %d of the log: %w", epoch, err)
	}
	e := views.Epoch{Voters: t.voters, Self: t.voters.Index(d.cfg.Self), Opening: t.base.Head}
	if e.Journal, err = d.recall(epoch, t.key, signing); err != nil {
		return err
	}
	if d.journal != nil {
		e.Sign = d.journal.Sign
	}
	d.moveTo(epoch, t)
	d.endEpochsBefore(epoch)
	ahead := d.restore()
	if a := d.Attested(); a != nil && d.contains(a.Head) {
		e.Attested = a.Certificate
	}
	d.pinned = d.finalSize()
	d.checkUnsigned()
	d.machine.Enter(e)
	d.entered = true
	if ahead != nil && d.path != nil {
		d.machine.Proven(ahead)
	}
	d.resume()
	return nil
}

// resume repeats in a new epoch, or with a new key, what waited in the old one.
func (d *driver) resume() {
	if d.epoch > 1 {
		if err := d.eraseKeys(); err != nil {
			d.log.Warn("keys of closed epochs are still there", "err", err)
		}
	}
	for _, dump := range d.snapshots() {
		d.sign(dump)
	}
}

// firstOpen finds the first epoch that neither a checkpoint nor a recovery has closed.
func (d *driver) firstOpen() (epoch uint64, t term, err error) {
	for epoch = d.firstEpoch(); ; epoch++ {
		if t, err = d.term(epoch); err != nil {
			return epoch, t, err
		}
		if d.recovered(t) {
			continue
		}
		a, err := d.closed(epoch, t)
		if err != nil || a == nil {
			return epoch, t, err
		}
		d.closings[epoch] = a.Certificate
		if known := d.Attested(); known == nil || a.supersedes(known) {
			d.finalize(a.Head.Size)
			d.announce(a)
		}
	}
}

// recovered reports whether a recovery has ended the epoch, with an entry that is final here.
func (d *driver) recovered(t term) bool { return t.recovered && t.last.Head.Size <= d.finalSize() }

// closed is the checkpoint that closed an epoch, if the log has reached it; else nil. One
// that came with fetched entries is stored now: its signers may all have left since.
func (d *driver) closed(epoch uint64, t term) (*Attested, error) {
	stored, err := d.closingNote(epoch)
	note := stored
	if note == "" {
		note = d.shownNote(epoch)
	}
	if _, head, _ := attest.ReadHead(note); err != nil || !t.last.Last || stored == "" && head != t.last.Head {
		return nil, err
	}
	c, err := t.voters.Open(note)
	if err != nil {
		return nil, fmt.Errorf("its closing checkpoint: %w", err)
	}
	if c.Head != t.last.Head {
		return nil, nil // the machine learns of the contradiction from its peers
	}
	a := &Attested{c, t.voters}
	if stored == "" {
		d.finalize(c.Head.Size)
		err = d.keepClosing(a)
	}
	return a, err
}

// keepClosing stores a closing checkpoint, once the state that it covers is on disk.
func (d *driver) keepClosing(a *Attested) error {
	if err := d.cfg.Store.Flush(d.ctx); err != nil {
		return err
	}
	return d.cfg.Insist(func() error { return d.putLocal(noteKey(a.View.Epoch), []byte(a.Note())) })
}

// handOver stores the checkpoint that closes the epoch, and enters the next.
func (d *driver) handOver(a *Attested) error {
	if err := d.keepClosing(a); err != nil {
		return err
	}
	return d.enter(true)
}

// review looks, ten times a second, for what the machine cannot see.
func (d *driver) review() {
	switch {
	case d.cfg.Off:
		d.followUnsigned()
		return
	case !d.retryAt.IsZero():
		if time.Now().After(d.retryAt) {
			d.fail(d.enter(true))
		}
	case !d.entered || d.endedElsewhere():
		d.fail(d.enter(true))
	}
	if d.entered && !d.publish() {
		d.finishBegin()
		d.followUnsigned()
	}
}

// endedElsewhere reports whether fetched entries have brought the end of the epoch.
func (d *driver) endedElsewhere() bool {
	d.mu.Lock()
	closing := d.closing
	d.mu.Unlock()
	if closing.Size == 0 || closing.Size > d.finalSize() {
		return false
	}
	t, err := d.term(d.epoch)
	_, shown, _ := attest.ReadHead(d.shownNote(d.epoch))
	return err == nil && (d.recovered(t) || t.last.Last && shown == t.last.Head)
}

// restore adopts the highest stored checkpoint that is in the log. It returns one that
// the log has not reached, if there is one.
func (d *driver) restore() (ahead *attest.Certificate) {
	best, ahead := d.storedCheckpoint(d.epoch)
	if known := d.Attested(); best != nil && (known == nil || best.supersedes(known)) {
		d.finalize(best.Head.Size)
		d.grow(best)
	}
	return ahead
}

// recall opens the journal of a key, and returns what this node has signed and adopted.
// A voter whose journal cannot be opened follows as an observer does.
func (d *driver) recall(epoch uint64, key string, signing bool) (j views.Journal, err error) {
	if key != d.key || !signing {
		if err := d.closeJournal(); err != nil {
			d.log.Warn("closing the journal failed", "err", err)
		}
	}
	if d.key = key; d.journal == nil && key != "" && key != d.broken && signing {
		d.openJournal()
	}
	if d.journal != nil {
		j = d.journal.State()
	}
	kept, err := d.keptStart()
	if kept != nil && kept.View.Epoch == epoch && (j.Start == nil || j.Start.View.Epoch < epoch || j.Start.View.Epoch == epoch && j.Start.View.Generation < kept.View.Generation) {
		j.Start = kept
	}
	return j, err
}

func (d *driver) openJournal() {
	var err error
	d.journal, err = bftpath.OpenKeyJournal(d.cfg.Keys, d.key, d.cfg.Insist)
	if err == nil && d.muted == d.key && !d.journal.State().Muted {
		if err = d.journal.Store(views.Journal{Muted: true}); err != nil {
			err = errors.Join(err, d.closeJournal())
		}
	}
	if err != nil {
		d.unusable(err)
	}
}

// unusable handles an error of the journal.
func (d *driver) unusable(err error) {
	if bftpath.Transient(err) {
		d.fail(err)
		return
	}
	d.broken = d.key
	d.log.Error("this node signs nothing: the journal of its attestation key is not usable; restart it after a disk error, and otherwise use `deliberd renew`", "err", err)
}

func (d *driver) closeJournal() error {
	j := d.journal
	if d.journal = nil; j == nil {
		return nil
	}
	return j.Close()
}

// Last implements [views.Log].
func (d *driver) Last(epoch uint64) attest.Entry {
	last, _ := d.lastOf(epoch) // on an error the machine goes on from the next applied entry
	return last
}

// Closing implements [views.Log].
func (d *driver) Closing(epoch uint64) *attest.Certificate { return d.closings[epoch] }
