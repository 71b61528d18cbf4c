package finality

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/raftpath"
)

// Path is the replication path that a [Service] drives: a [raftpath.Path] whose entries
// are provisional.
type Path interface {
	Begin(ctx context.Context, g raftpath.Group) error
	Replay(size uint64, root [32]byte) (bool, error)
	Finalize(size uint64)
	Abandon()
	Group() raftpath.Group
	Observe() raftpath.Observation
}

var _ Path = (*raftpath.Path)(nil)

// grouping is the driver's part in the path's Raft groups.
type grouping struct {
	path      Path       // nil: the log cannot be reset, and all that is applied is final
	beginning *beginning // nil: none is under way
	pinned    uint64     // the final size at entering: no reset until that is attested
	version   uint64     // of the final state
	resignAt  time.Time  // not before then does an elected leader try to resign again
	resigning sync.WaitGroup
	unsigned
}

// beginning is a call of [Path.Begin], and the wait for its base.
type beginning struct {
	view     attest.View
	base     attest.Head
	cancel   context.CancelFunc
	returned chan struct{}
	begun    bool // Begin has succeeded
}

// Drive gives the service the path whose groups it begins and whose entries it finalizes.
// Call it once, before the path is started. It replays the Raft log up to what this node
// has signed or seen attested; the present group begins in the background.
func (s *Service) Drive(path Path) error {
	s.driven.Store(true)
	return s.call(func(d *driver) error {
		d.path = path
		if err := d.replay(); err != nil {
			return err
		}
		err := d.start()
		d.pump()
		return err
	})
}

// replay brings back what was applied and not yet written to the store. Replay checks each
// root, so the heads need not be verified first.
func (d *driver) replay() error {
	if d.cfg.Off {
		return nil
	}
	heads := d.storedHeads()
	epoch, t, err := d.firstOpen()
	if errors.Is(err, fsm.ErrNoGenesis) || errors.Is(err, errNoEpoch) {
		return nil
	} else if err != nil {
		return err
	}
	j, err := d.recall(epoch, t.key, true)
	if err != nil {
		return err
	}
	j, _ = j.In(epoch)
	if c := j.Highest(); c != nil {
		heads = append(heads, c.Head)
	}
	if j.Seen != nil {
		heads = append(heads, j.Seen.Head)
	}
	for _, h := range heads {
		if _, err := d.path.Replay(h.Size, h.Root); err != nil {
			return err
		}
	}
	return nil
}

func (d *driver) finalize(size uint64) {
	if d.path != nil {
		d.path.Finalize(size)
	}
}

// begin starts the group of a view. The machine hears of it when the log has the base.
func (d *driver) begin(g views.Group) {
	if d.path == nil || d.skipping {
		d.machine.Begun(g.View)
		return
	}
	if root, reached := d.finalRoot(g.Base.Size); reached && root != g.Base.Root {
		d.abandon() // a later view has attested another log
		d.machine.Begun(g.View)
		return
	}
	signed := d.lastSigned(g.View.Epoch)
	d.launch(raftpath.Group{
		Epoch: g.View.Epoch, Generation: g.View.Generation, Size: g.Base.Size, Root: g.Base.Root,
		Voters: g.Voters, Holders: g.Holders, First: g.First, Shunned: g.Shunned, Leader: d.leaderOf(g),
		Signed: signed.Size, SignedRoot: signed.Root,
	})
}

// lastSigned is the largest head that the journal has signed in its latest view of an epoch, or zero.
func (d *driver) lastSigned(epoch uint64) attest.Head {
	if d.journal == nil {
		return attest.Head{}
	}
	j, _ := d.journal.State().In(epoch)
	var last attest.Statement
	for _, s := range []*attest.Signed{j.Seen, j.Final} {
		if s != nil && cmp.Or(cmp.Compare(s.View.Generation, last.View.Generation), cmp.Compare(s.Head.Size, last.Head.Size)) > 0 {
			last = s.Statement
		}
	}
	return last.Head
}

// launch calls Begin in a goroutine, until it succeeds or something else is to begin.
func (d *driver) launch(g raftpath.Group) {
	d.endBegin()
	ctx, cancel := context.WithCancel(d.ctx)
	b := &beginning{view: attest.View{Epoch: g.Epoch, Generation: g.Generation}, base: attest.Head{Size: g.Size, Root: g.Root}, cancel: cancel, returned: make(chan struct{})}
	d.beginning = b
	go func(s *Service, path Path) {
		defer close(b.returned)
		for err := path.Begin(ctx, g); err != nil; err = path.Begin(ctx, g) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(retryAfter):
				s.complain.Do(func() {
					s.log.Error("a Raft group could not begin, and is tried again each second", "view", b.view, "err", err)
				})
			}
		}
		s.mail.post(func(d *driver) {
			b.begun = true
			d.finishBegin()
		})
	}(d.Service, d.path)
}

// finishBegin tells the machine once the log has reached the base. That is later than
// Begin returns on a node that has kept its Raft directory and fetches its state again.
func (d *driver) finishBegin() {
	b := d.beginning
	if b == nil || !b.begun || !d.entered {
		return
	}
	if _, reached := d.Root(b.base.Size); reached {
		d.endBegin()
		d.machine.Begun(b.view)
		d.refresh()
	}
}

// endBegin cancels a Begin that is under way, and waits for it.
func (d *driver) endBegin() {
	if b := d.beginning; b != nil {
		b.cancel()
		<-b.returned
		d.beginning = nil
	}
}

// abandon leaves the group, and drops what is not final.
func (d *driver) abandon() {
	if d.path != nil && !d.skipping {
		d.endBegin()
		d.path.Abandon()
	}
}

// Revoking must be called before applied entries are dropped. Unless the service has
// caused that itself by beginning a view, the node signs nothing more in its view. It does
// not block.
func (s *Service) Revoking() {
	s.pacer.flush()
	s.recent.clear()
	s.mail.change(func() {
		s.mail.revoked = true
		s.mail.calls = append(s.mail.calls, func(d *driver) {
			if d.waived = 0; d.entered { // a later end of this epoch needs a waiver of its own
				d.machine.Revoked()
			}
		})
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	s.before = s.base
	if s.attested != nil && s.attested.Head.Size > s.base.Size {
		s.before = s.attested.Head
	}
	if s.closing != s.before {
		s.closing = attest.Head{}
	}
}

// wasReset notes a reset for the status and the log.
func (d *driver) wasReset(r views.Reset) {
	level := slog.LevelWarn
	if r.Ground.Planned() || r.Ground == views.NoGround { // the voters that know the ground warn
		level = slog.LevelInfo
	}
	d.log.Log(d.ctx, level, "the voters have reset the log: a new Raft group continues from the last certified entry",
		"ground", r.Ground.String(), "stopped_leader", r.Leader, "epoch", r.View.Epoch, "generation", r.View.Generation, "log_size", r.Base.Size,
		"deadline", r.Deadline)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.resets++
	d.lastReset = &api.Reset{Ground: r.Ground.String(), Leader: r.Leader, AtMS: time.Now().UnixMilli()}
	d.resetTo = r.View
	d.diverged, d.behind = nil, time.Now()
}
