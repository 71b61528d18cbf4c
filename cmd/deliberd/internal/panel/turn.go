package panel

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
)

// reminder is how often progress names the models that have not replied.
const reminder = 10 * time.Second

// hear runs ask for all accounts in parallel, and reports the news that each call returns.
func (p *Panel) hear(ctx context.Context, accounts []*Account, ask func(*Account) (news string)) {
	began, replied, waiting := time.Now(), make(chan [2]string), map[string]bool{}
	var turns sync.WaitGroup
	for _, a := range accounts {
		waiting[a.Model] = true
		turns.Go(func() { replied <- [2]string{a.Model, ask(a)} })
	}
	remind := time.NewTicker(reminder)
	defer remind.Stop()
	for range accounts {
		for done := false; !done; {
			select {
			case r := <-replied:
				if done = true; ctx.Err() == nil {
					p.tell("  %s %s (%.1fs)", r[0], r[1], time.Since(began).Seconds())
				}
				delete(waiting, r[0])
			case <-remind.C:
				p.tell("  waiting for %s (%s; each has %s)", strings.Join(slices.Sorted(maps.Keys(waiting)), ", "), time.Since(began).Round(time.Second), p.rules.Timeout)
			}
		}
	}
	turns.Wait()
}

// Unusable is a reply that counted for nothing.
type Unusable struct {
	Text    string `json:"text"`
	Problem string `json:"problem"`

	complete string // the whole reply, if the model ended it
}

// turn gets one reply that read accepts, or the reason why there is none. An unusable reply is
// kept, and asked for once more.
func (p *Panel) turn(ctx context.Context, a *Account, conversation []llm.Message, f form, read func(reply string) error) *client.Error {
	ctx, done := a.member.server.clock(ctx, a.member, p.rules.Timeout)
	defer done()
	for corrected, brief := false, false; ; corrected = true {
		reply, err := a.window.chat(ctx, a.member.speaker, conversation, f(brief))
		a.Tokens = a.Tokens.Add(reply.Usage)
		if err == nil {
			if err = read(reply.Text); err == nil {
				return nil
			}
		}
		failure := p.failure(err)
		problem := failure.Message
		if brief = failure.Code == llm.CodeTruncated; brief {
			problem, failure.Fix = "it was cut off at the length limit", failure.Fix+"; a seat's limit is max_tokens in its request fields"
		} else if failure.Code != llm.CodeUnreadable && failure.Code != llm.CodeBadReply {
			return failure
		}
		text := abridge(p.redact(printable(reply.Text)), maxReasons)
		if text != "" {
			u := Unusable{Text: text, Problem: problem}
			if !brief {
				u.complete = reply.Text
			}
			a.Unusable = append(a.Unusable, u)
			conversation = correction(conversation, text, problem)
		}
		if corrected {
			return failure
		}
	}
}

// failure is an error as one printable line without keys.
func (p *Panel) failure(err error) *client.Error {
	e, ok := client.AsError(err)
	if errors.Is(err, context.Canceled) {
		e = &client.Error{Code: CodeNotAwaited, Message: "the panel stopped before it had replied"}
	} else if !ok {
		e = &client.Error{Code: llm.CodeUnavailable, Message: err.Error()}
	}
	return &client.Error{Code: e.Code, Message: llm.Excerpt(p.redact(printable(e.Message))), Fix: e.Fix}
}

// server is what the seats at one local model server share. Such a server may answer one request
// at a time, and the time in its queue must not count against a model.
type server struct {
	seats int
	turn  chan struct{} // held during a turn, if the server is known to queue

	mu     sync.Mutex
	clocks map[*time.Timer]bool
}

// clock limits one turn. The limit starts again whenever another seat's turn ends in time.
func (s *server) clock(ctx context.Context, m *Member, limit time.Duration) (_ context.Context, done func()) {
	leave := func() {}
	if s.seats > 1 && m.speaker.Queues(ctx) {
		select {
		case s.turn <- struct{}{}:
			leave = func() { <-s.turn }
		case <-ctx.Done():
		}
	}
	late := machine.Refuse(llm.CodeTimeout, "allow more time with --model-timeout", "no reply within %s", limit)
	ctx, cancel := context.WithTimeoutCause(ctx, limit*time.Duration(s.seats), late)
	ctx, expire := context.WithCancelCause(ctx)
	timer := time.AfterFunc(limit, func() { expire(late) })
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clocks[timer] = true
	return ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if delete(s.clocks, timer); timer.Stop() {
			for other := range s.clocks {
				other.Reset(limit)
			}
		}
		expire(nil)
		cancel()
		leave()
	}
}
