package agora

import (
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/rules/voiding"
	"github.com/deliberd/deliberd/machine"
)

// React implements machine.Machine: a restore or a recovery voids the pending rounds on tool calls.
func (*Machine) React(tx machine.Tx, ctx machine.Ctx, e machine.Event) ([]machine.Event, error) {
	if voiding.Triggers(ctx, e) {
		return nil, voiding.Begin(tx, ctx)
	}
	return nil, nil
}

// sweepVoided does this entry's share of voiding.
func (s *step) sweepVoided() error {
	return voiding.Continue(s.Tx, s.Work, func(id string) error {
		r, err := s.round(id)
		if err != nil {
			return err
		}
		return s.void(r)
	}, keyStatus+string(Pending)+nul)
}

// void ends a pending round if it is on a tool call from before a restore or a recovery.
func (s *step) void(r *record) error {
	if covered, err := voiding.Covers(s.Tx, r.Opening.Entry()); err != nil || !covered {
		return err
	}
	action, err := s.Get([]byte(keyAction + r.id()))
	s.Work.Spend(len(action) / 50)
	if _, isCall := toolcall.Read(action); err != nil || !isCall {
		return err
	}
	s.Work.Spend(100)
	return s.ByTime(func(t *machine.Step) error { return (&step{t}).endWithdrawn(r, voiding.Reason) })
}
