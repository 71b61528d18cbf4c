package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/machine"
)

// codeCorrupt is node.CodeCorrupt.
const codeCorrupt = "data_corrupt"

// Damage is why the store refuses every read and write with the code data_corrupt; nil
// while it does not. The error matches [ErrDamaged], and so do the refusals.
func (s *Store) Damage() error { return context.Cause(s.sound) }

// MarkDamaged makes the store refuse every read and write until it is opened again. The
// store does that itself when a checksum fails.
func (s *Store) MarkDamaged(why error) {
	if !errors.Is(why, ErrDamaged) {
		why = fmt.Errorf("the state is %w: %v", ErrDamaged, why)
	}
	s.spoil(why)
}

// refusal is what callers get once the store is damaged; nil before.
func (s *Store) refusal() error {
	why := s.Damage()
	if why == nil {
		return nil
	}
	return fmt.Errorf("%w (%w)", machine.Refuse(codeCorrupt, `use another node while this one repairs itself; a lone node needs "deliberd restore" ("deliberd help recovery")`,
		"this node's stored state is damaged"), why)
}

// noticed passes on the result of a transaction on the current file.
func (s *Store) noticed(err error) error {
	if !errors.Is(err, ErrDamaged) {
		return err
	}
	s.MarkDamaged(err)
	return s.refusal()
}

// Scrub reads all records at a bounded rate, again and again. It returns [Store.Damage]
// as soon as it or any other reader has found some, and nil when ctx ends.
func (s *Store) Scrub(ctx context.Context) error { return s.scrub(ctx, checked.ScrubRest) }

func (s *Store) scrub(ctx context.Context, rest time.Duration) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.sound, cancel)()
	pass := func() error {
		return errors.Join(checked.Scrub(ctx, s.records(stateSpace)), checked.Scrub(ctx, s.records(localSpace)))
	}
	if !s.unread || pass() == nil {
		_ = checked.Repeat(ctx, rest, pass) // all its readers hear of any other error
	}
	<-ctx.Done()
	return s.Damage()
}

// records reads a space as it is stored: a scrub has no need to decompress it.
func (s *Store) records(space string) func(func(machine.Tx) error) error {
	return func(f func(machine.Tx) error) error {
		h, err := s.acquire()
		if err != nil {
			return err
		}
		defer h.refs.Done()
		return s.noticed(h.db.Records.View(space, f))
	}
}
