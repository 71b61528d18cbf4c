//go:build byzantine

package adversary

import (
	"iter"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// sender applies an episode to one stream.
type sender struct {
	*performance
	conn    Conn
	random  *rand.Rand
	served  bool
	request []byte
}

// operators send something in place of a frame. An error ends the stream.
var operators = map[string]func(*sender, frame) error{
	"drop":     func(*sender, frame) error { return nil },
	"delay":    (*sender).delay,
	"repeat":   func(s *sender, f frame) error { return s.repeat(f, 2) },
	"flood":    func(s *sender, f frame) error { return s.repeat(f, 100) },
	"replay":   func(s *sender, f frame) error { return s.send(s.corpus.sample(s.random, s.protocol, s.served, f)) },
	"truncate": func(s *sender, f frame) error { return s.send(f.with(f.body[:s.choices().IntN(max(len(f.body), 1))])) },
	"inflate":  (*sender).inflate,
	"announce": (*sender).announce,
	"change":   (*sender).change,
	"stall":    (*sender).stall,
	"endless":  (*sender).endless,
}

var operatorNames = slices.Sorted(maps.Keys(operators))

// anyOperator draws another operator for each frame. A stream that the peer ends is opened
// again, so the streams settle on what the peer tolerates.
const anyOperator = "any"

func (s *sender) handle(f frame) error {
	if f.hello && !s.hello || s.random.Float64() >= s.share {
		return s.send(f)
	}
	s.handled.Add(1)
	s.Did()
	_ = s.conn.SetWriteDeadline(time.Time{}) // if the stream is closed, the write says so
	if s.operator == anyOperator {
		return operators[pick(s.random, operatorNames...)](s, f)
	}
	return operators[s.operator](s, f)
}

// choices is the source of an operator's choices for one frame.
func (s *sender) choices() *rand.Rand {
	if s.steady {
		return rand.New(rand.NewPCG(s.seed, 0))
	}
	return s.random
}

func (s *sender) write(b []byte) error {
	if err := s.bytes.WaitN(s.ctx, min(len(b), byteBurst)); err != nil {
		return err
	}
	_, err := s.conn.Write(b)
	return err
}

func (s *sender) send(f frame) error { return s.write(f.encode()) }

// pace waits for the turn of an additional frame.
func (s *sender) pace() error { return s.frames.Wait(s.ctx) }

func (s *sender) delay(f frame) error {
	_ = sleep.For(s.ctx, pick[time.Duration](s.choices(), 20, 400, 1500, 6000)*time.Millisecond)
	return s.send(f)
}

func (s *sender) repeat(f frame, times int) error {
	for range times - 1 {
		if err := s.send(f); err != nil {
			return err
		}
	}
	return s.send(f)
}

// edit returns nil unless the dialect can decode the frame.
func (s *sender) edit(f frame, edit func(message any)) []byte {
	if s.dialect.Edit == nil || f.hello || f.kind != 0 || len(f.body) == 0 {
		return nil
	}
	return s.dialect.Edit(slices.Clone(f.body), s.served, edit)
}

// inflate enlarges a byte string in the message, or else the frame.
func (s *sender) inflate(f frame) error {
	grown := false
	body := s.edit(f, func(message any) { grown = growField(s.choices(), message, s.filler) })
	if !grown || body == nil {
		body = slices.Concat(f.body, s.filler)
	}
	return s.send(f.with(body))
}

// announce claims another length than the frame has.
func (s *sender) announce(f frame) error {
	size := pick(s.choices(), -1, len(f.body)+1, s.size, s.size, math.MaxInt32)
	return s.write(append(f.head(size), f.body...))
}

func (s *sender) change(f frame) error {
	body := s.edit(f, func(message any) { changeField(s.choices(), message) })
	if body == nil {
		body = changeBytes(s.choices(), f.body)
	}
	return s.send(f.with(body))
}

// stall sends the beginning of a large frame, and then nothing or one byte a second.
func (s *sender) stall(f frame) error {
	r := s.choices()
	size := max(len(f.body), s.size)
	sent := max(pick(r, 0, size/2, size-64, size-64), 0)
	body := f.body[:min(sent, len(f.body))]
	if err := s.write(append(f.head(size), body...)); err != nil {
		return err
	}
	err := s.write(s.filler[:sent-len(body)])
	for trickle := r.IntN(2); err == nil && sleep.For(s.ctx, time.Second) == nil; {
		err = s.write(s.filler[:trickle])
	}
	if err != nil {
		return err
	}
	return s.ctx.Err()
}

// endless continues with plausible frames for as long as the peer takes them.
func (s *sender) endless(f frame) error {
	if f.hello {
		return s.send(f)
	}
	for next := range s.plausible(f) {
		if err := s.send(next); err != nil {
			return err
		}
		if err := s.pace(); err != nil {
			return err
		}
	}
	return nil
}

// plausible yields frames without end: invented ones, or such as the node has seen.
func (s *sender) plausible(otherwise frame) iter.Seq[frame] {
	return func(yield func(frame) bool) {
		if r := s.choices(); s.dialect.Invent != nil && (s.dialect.Local != nil || r.IntN(4) > 0) {
			for body := range s.dialect.Invent(Occasion{r, s.served, s.request, s.filler}) {
				if !yield(frame{body: body}) {
					return
				}
			}
		}
		for yield(s.corpus.sample(s.random, s.protocol, s.served, otherwise)) {
		}
	}
}
