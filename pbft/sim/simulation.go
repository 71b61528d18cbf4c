package sim

import (
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/internal/base/ucd"
)

// PerTick is how many units of time a tick has.
const PerTick = 8

// Simulation plays events of type E in the order of their time, and those of one
// time in the order in which they were pushed.
type Simulation[E any] struct {
	Now    int // units
	Result Result
	Trace  *strings.Builder // the transcript, when asked for
	queue  [][]E            // by time
}

// Run plays: a panic is a violation. The queue holds room that the last run has
// left, and then what this one leaves.
func (s *Simulation[E]) Run(queue *[][]E, transcript bool, play func()) (result Result) {
	s.queue = *queue
	if transcript {
		s.Trace = &strings.Builder{}
	}
	defer func() {
		if broken := recover(); broken != nil {
			s.Violate("panic", "%v", broken)
		}
		result = s.Result
		if s.Trace != nil {
			result.Transcript = s.Trace.String()
		}
		for i := range s.queue {
			s.queue[i] = emptied(s.queue[i])
		}
		if len(s.queue) > keptTimes {
			clear(s.queue[keptTimes:])
			s.queue = s.queue[:keptTimes]
		}
		*queue = s.queue
	}()
	play()
	return s.Result
}

// What of its room a run leaves to the next: more would add up over millions of runs,
// each of which is crowded at another time.
const (
	keptTimes  = 4096
	keptEvents = 64 // at one time
)

// emptied keeps the room and lets go of the messages.
func emptied[E any](events []E) []E {
	if cap(events) > keptEvents {
		return nil
	}
	clear(events)
	return events[:0]
}

// Push schedules an event after a delay.
func (s *Simulation[E]) Push(delay int, e E) {
	at := s.Now + delay
	for len(s.queue) <= at {
		s.queue = append(s.queue, make([]E, 0, 8))
	}
	s.queue[at] = append(s.queue[at], e)
}

// Step has the events of now happen, up to a violation.
func (s *Simulation[E]) Step(happen func(E)) {
	if s.Now >= len(s.queue) {
		return
	}
	for i := 0; i < len(s.queue[s.Now]) && s.Result.Violation == nil; i++ {
		happen(s.queue[s.Now][i])
	}
	s.queue[s.Now] = emptied(s.queue[s.Now])
}

// Violate ends the schedule. The first violation counts.
func (s *Simulation[E]) Violate(oracle, format string, args ...any) {
	if s.Result.Violation == nil {
		s.Result.Violation = &Violation{Oracle: oracle, Detail: ucd.Sprintf(format, args...), Tick: s.Now / PerTick}
		s.Logf("VIOLATION of %s: %s", oracle, s.Result.Violation.Detail)
	}
}

// Logf writes a line of the transcript.
func (s *Simulation[E]) Logf(format string, args ...any) {
	if s.Trace == nil {
		return
	}
	fmt.Fprintf(s.Trace, "%3d.%d  ", s.Now/PerTick, s.Now%PerTick)
	s.Trace.WriteString(ucd.Sprintf(format, args...))
	s.Trace.WriteByte('\n')
}
