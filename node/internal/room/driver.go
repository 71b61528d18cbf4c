package room

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/sys/idle"
)

// driver collects the Coalitions whose logs have grown.
type driver struct {
	mu    sync.Mutex
	dirty map[string]bool
	wake  chan struct{}
}

// Changed notes that a Coalition's log has grown. It does not block.
func (s *Service) Changed(id string) {
	s.driver.mu.Lock()
	s.driver.dirty[id] = true
	s.driver.mu.Unlock()
	nudge(s.driver.wake)
}

func nudge(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (d *driver) take() map[string]bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	dirty := d.dirty
	d.dirty = map[string]bool{}
	return dirty
}

const (
	leadCheck = 250 * time.Millisecond
	passTime  = 4 * time.Minute // of one pass, with its model calls
	maxRetry  = 30 * time.Second
)

// Run drives all rooms whenever this node leads, until ctx ends.
func (s *Service) Run(ctx context.Context) {
	tick, stop := idle.Ticker(ctx, leadCheck)
	defer stop()
	for ctx.Err() == nil {
		s.driver.take() // a new leader looks at every room anyway
		if s.cfg.Leads() {
			s.lead(ctx, tick)
		}
		select {
		case <-ctx.Done():
		case <-tick:
		}
	}
}

// lead gives each running room a goroutine, which sleeps until its log grows or its time comes.
func (s *Service) lead(ctx context.Context, tick <-chan time.Time) {
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	err := s.cfg.Read(func(r host.Reader) error {
		ids, err := r.Rooms()
		for _, id := range ids {
			s.Changed(id)
		}
		return err
	})
	if s.cfg.Standing.Goal != "" {
		wg.Go(func() { s.keepStanding(ctx) })
	}
	var wakes sync.Map // chan struct{} by room
	for err == nil && ctx.Err() == nil && s.cfg.Leads() {
		for id := range s.driver.take() {
			if wake, ok := wakes.Load(id); ok {
				nudge(wake.(chan struct{}))
			} else if s.isRoom(id) {
				wake := make(chan struct{}, 1)
				wakes.Store(id, wake)
				wg.Go(func() { s.drive(ctx, id, wake); wakes.Delete(id) })
			}
		}
		select {
		case <-ctx.Done():
		case <-tick:
		case <-s.driver.wake:
		}
	}
}

// isRoom errs towards yes: driving a Coalition that is no room ends at once.
func (s *Service) isRoom(id string) bool {
	var record *host.OpenRoom
	err := s.cfg.Read(func(r host.Reader) (err error) {
		record, err = r.Room(id)
		return err
	})
	return err != nil || record != nil
}

// drive runs one room until it ends.
func (s *Service) drive(ctx context.Context, id string, wake chan struct{}) {
	var notifying sync.WaitGroup
	defer notifying.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	passed := make(chan struct{}, 1)
	notifying.Go(func() { s.notify(ctx, id, passed) })
	for retry := leadCheck; ctx.Err() == nil; {
		due, err := s.advance(ctx, id)
		nudge(passed)
		switch {
		case codeOf(err) == codeNotOpen:
			return
		case err != nil && ctx.Err() == nil:
			s.cfg.Log.Info("a room will try its step again", "coalition", id, "err", err)
			pause(ctx, nil, leadCheck) // a failing step may itself add events
			due, retry = retry, min(2*retry, maxRetry)
		default:
			retry = leadCheck
		}
		pause(ctx, wake, due)
	}
}

// pause waits for a wake-up, and unless d is 0 for at most d.
func pause(ctx context.Context, wake <-chan struct{}, d time.Duration) {
	var timeout <-chan time.Time
	if d != 0 {
		timeout = time.After(d)
	}
	select {
	case <-ctx.Done():
	case <-wake:
	case <-timeout:
	}
}

// maxParallel bounds the steps that one room takes at once.
const maxParallel = 16

// advance takes a room's next steps. It returns how long the room may sleep unless its log grows; 0 is for ever.
func (s *Service) advance(ctx context.Context, id string) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, passTime)
	defer cancel()
	r, err := s.load(ctx, id)
	if err != nil {
		return 0, err
	}
	next := r.agenda(ctx)
	steps := next.steps[:min(len(next.steps), maxParallel)]
	errs := make([]error, len(steps))
	var wg sync.WaitGroup
	for i, step := range steps {
		wg.Go(func() { errs[i] = step(ctx) })
	}
	wg.Wait()
	switch err := errors.Join(append(errs, next.err)...); {
	case err != nil:
		return 0, errors.New(err.Error()) // no code of a step's ends the room
	case len(steps) > 0:
		return time.Second, nil // the few steps that add no event
	case next.due.IsZero():
		return 0, nil
	}
	return next.due.Sub(r.now) + 10*time.Millisecond, nil
}
