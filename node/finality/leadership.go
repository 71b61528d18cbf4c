package finality

import (
	"context"
	"slices"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath"
)

// leading is the part of a [Path] that concerns the leader of its group.
type leading interface {
	AllowElections()
	Resign(ctx context.Context) error
	Stale(epoch, generation uint64) uint64
}

var _ leading = (*raftpath.Path)(nil)

// versionOf is the state-machine version of a state.
func (s *Service) versionOf(view viewer) (version uint64, err error) {
	err = view(func(tx machine.Tx) (err error) {
		version, err = s.cfg.FSM.Version(tx)
		return err
	})
	return version, err
}

// leaderOf is [raftpath.Group].Leader for a view.
func (s *Service) leaderOf(g views.Group) func() (string, error) {
	return func() (string, error) {
		if version, err := s.versionOf(s.cfg.Store.View); version < feature.FixedLeader {
			return "", err
		}
		return g.Leader, nil
	}
}

// stale is [views.Config].Stale.
func (d *driver) stale(view attest.View) uint64 {
	if path, ok := d.path.(leading); ok {
		return path.Stale(view.Epoch, view.Generation)
	}
	return 0
}

// observe tells the machine what the path sees.
func (d *driver) observe() {
	if d.path == nil || !d.entered {
		return
	}
	if d.version < feature.FixedLeader {
		d.version, _ = d.versionOf(d.cfg.Store.ViewFinal) // on an error it is read again
	}
	o, leadership := d.path.Observe(), views.NoRaft
	switch {
	case o.Fixed:
		leadership = views.Fixed
	case o.Elected:
		leadership = views.Elected
	}
	// A store that is ahead of its checkpoint under a fixed leader has only lost that checkpoint.
	ahead := !o.Fixed && d.machine.View().Generation == 0 && d.pinned > max(d.Size(), d.base.Size)
	d.machine.Observe(views.Observation{
		Leader: o.Leader, Alive: o.Alive, Waiting: o.Waiting, Overdue: o.Overdue, Delay: typicalDelay(o),
		Cost: o.Cost, Skew: o.Skew, Excess: o.Excess,
		Leadership: leadership, Unheard: o.Unheard, Resigned: o.Resigned, Cramped: o.Cramped,
		Upgraded: d.version >= feature.FixedLeader, Pinned: d.skipping || ahead,
	})
	if path, ok := d.path.(leading); ok {
		d.steer(path)
	}
}

// typicalDelay is the median ordering delay. Under overload it says nothing about the leader.
func typicalDelay(o raftpath.Observation) time.Duration {
	if o.Busy || len(o.Delays) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(o.Delays))[len(o.Delays)/2]
}

// steer changes how the group is led where the machine asks for that.
func (d *driver) steer(path leading) {
	if d.machine.NeedsElections() {
		path.AllowElections()
	}
	if !d.machine.MustResign() || time.Now().Before(d.resignAt) {
		return
	}
	d.resignAt = time.Now().Add(views.DefaultPatience)
	ctx, cancel := context.WithTimeout(d.ctx, views.DefaultPatience/2)
	d.resigning.Go(func() {
		defer cancel()
		if err := path.Resign(ctx); err != nil {
			d.log.Info("this elected leader could not make way for a fixed one yet", "err", err)
		}
	})
}
