// Package changes tells waiting calls when to look at their decisions again, in the gate and in package client.
// An event is only a hint: an invented one costs a read, and a missed one delays a call until its next poll.
package changes

import (
	"context"
	"iter"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// The pause between two polls begins at the first of these, and grows to the second while nothing happens.
const (
	FirstPoll   = time.Second
	LongestPoll = 30 * time.Second
)

// Stream is one event stream for any number of watchers. It is open while there are any, and safe for concurrent use.
type Stream struct {
	open func(context.Context) iter.Seq2[api.Record, error]
	news atomic.Uint64

	mu       sync.Mutex
	watchers map[chan struct{}]func(api.Record) bool
	stop     context.CancelFunc
}

// Source is the part of a client that follows events.
type Source interface {
	Events(ctx context.Context, since uint64, mine bool) iter.Seq2[api.Record, error]
}

// Of makes a stream of the events that the source yields for these parameters.
func Of(source Source, since uint64, mine bool) *Stream {
	return &Stream{
		open:     func(ctx context.Context) iter.Seq2[api.Record, error] { return source.Events(ctx, since, mine) },
		watchers: map[chan struct{}]func(api.Record) bool{},
	}
}

// News counts the events of any subject, and the failures of the stream.
func (s *Stream) News() uint64 { return s.news.Load() }

// Watch signals the events that are wanted, until stop is called.
func (s *Stream) Watch(wanted func(api.Record) bool) (_ <-chan struct{}, stop func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.watchers) == 0 {
		ctx, cancel := context.WithCancel(context.Background())
		s.stop = cancel
		go s.follow(ctx)
	}
	signal := make(chan struct{}, 1)
	s.watchers[signal] = wanted
	return signal, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if delete(s.watchers, signal); len(s.watchers) == 0 {
			s.stop()
		}
	}
}

func (s *Stream) follow(ctx context.Context) {
	for ctx.Err() == nil {
		for event := range s.open(ctx) {
			s.news.Add(1) // a failure is yielded too
			s.wake(event)
		}
		_ = sleep.For(ctx, FirstPoll)
	}
}

func (s *Stream) wake(event api.Record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for signal, wanted := range s.watchers {
		if len(signal) == 0 && wanted(event) {
			signal <- struct{}{}
		}
	}
}
