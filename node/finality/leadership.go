package finality

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath"
)

// fixedSince is the first state-machine version whose views have a fixed leader.
const fixedSince = 3

// leading is the part of a [Path] that changes how its group is led.
type leading interface {
	AllowElections()
	Resign(ctx context.Context) error
}

var _ leading = (*raftpath.Path)(nil)

// fixes reports whether a state has a version with fixed leaders.
func (s *Service) fixes(view viewer) (yes bool, err error) {
	err = view(func(tx machine.Tx) error {
		version, err := s.cfg.FSM.Version(tx)
		yes = version >= fixedSince
		return err
	})
	return yes, err
}

// leaderOf is [raftpath.Group].Leader for a view.
func (s *Service) leaderOf(g views.Group) func() (string, error) {
	return func() (string, error) {
		if yes, err := s.fixes(s.cfg.Store.View); !yes {
			return "", err
		}
		return g.Leader, nil
	}
}

// observe tells the machine what the path sees.
func (d *driver) observe() {
	if d.path == nil || !d.entered {
		return
	}
	if !d.upgraded {
		d.upgraded, _ = d.fixes(d.cfg.Store.ViewFinal) // on an error it is read again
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
		Leader: o.Leader, Alive: o.Alive, Waiting: o.Waiting, Overdue: o.Overdue, Delays: o.Delays, Cost: o.Cost, Busy: o.Busy, Skew: o.Skew, Excess: o.Excess,
		Leadership: leadership, Unheard: o.Unheard, Resigned: o.Resigned, Cramped: o.Cramped, Upgraded: d.upgraded, Pinned: d.skipping || ahead,
	})
	if path, ok := d.path.(leading); ok {
		d.steer(path)
	}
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
