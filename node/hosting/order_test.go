package hosting

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
)

// waits returns once so many envelopes wait for the next action.
func (s *Service) waits(t *testing.T, n int) {
	t.Helper()
	for t.Context().Err() == nil {
		s.mu.Lock()
		waiting, ordering := len(s.queue), s.ordering
		s.mu.Unlock()
		if waiting == n && ordering {
			return
		}
		time.Sleep(time.Millisecond)
	}
}

func TestWhatArrivesWhileAnActionIsOrderedGoesTogether(t *testing.T) {
	l := newLong(t)
	node := l.lab.nodes[0]
	actions, held, hold := 0, make(chan struct{}), make(chan struct{})
	act := node.cfg.Act
	node.cfg.Act = func(ctx context.Context, kind string, body any) (json.RawMessage, error) {
		if actions++; actions == 1 {
			close(held)
			<-hold
		}
		return act(ctx, kind, body)
	}
	type answer struct {
		a2a.Answer
		err error
	}
	var answers []chan answer
	send := func(ctx context.Context, n uint64, body any) {
		text, to := l.says(n, body).Text(), make(chan answer, 1)
		answers = append(answers, to)
		go func() {
			a, err := node.Submit(ctx, l.who, text)
			to <- answer{a, err}
		}()
	}
	send(t.Context(), 1, rain(10))
	<-held // an empty queue does not show that, because the set-up's last action may still be ending
	gone, leave := context.WithCancel(t.Context())
	send(gone, 2, rain(10))
	node.waits(t, 1)
	for n := range uint64(5) {
		body := any(rain(10))
		if n == 2 {
			body = coalition.Ripple{Change: "x", Invalidates: []string{l.who.CoalitionID}} // no such task
		}
		send(t.Context(), 3+n, body)
		node.waits(t, 2+int(n))
	}
	leave()
	if a := <-answers[1]; !errors.Is(a.err, context.Canceled) {
		t.Errorf("who has left gets %+v", a)
	}
	close(hold)
	seq := uint64(0)
	for i, to := range answers {
		if i == 1 {
			continue
		}
		a := <-to
		if i == 4 {
			if a.err != nil || !strings.Contains(string(a.Error), "not_authorized") {
				t.Errorf("what is refused gets %s, %v", a.Error, a.err)
			}
			continue
		}
		m, err := coalition.Read(a.Event)
		if a.err != nil || err != nil {
			t.Fatalf("envelope %d gets %s, %v, %v", i+1, a.Error, a.err, err)
		}
		if m.EventID != l.says(uint64(i+1), rain(10)).EventID || m.Seq <= seq {
			t.Errorf("envelope %d is event %s at %d, behind %d", i+1, m.EventID, m.Seq, seq)
		}
		seq = m.Seq
	}
	if actions != 2 {
		t.Errorf("%d actions", actions)
	}
	l.must(node.cfg.Read(func(r host.Reader) error {
		if _, found, err := r.Event(l.who.CoalitionID, "p1", l.says(2, rain(10)).EventID); found || err != nil {
			t.Errorf("what nobody waits for any more is ordered: %v", err)
		}
		return nil
	}))
}

func TestWhatIsNotOrderedIsAnErrorForAllThatWait(t *testing.T) {
	l := newLong(t)
	node := l.lab.nodes[0]
	for name, act := range map[string]func() (json.RawMessage, error){
		"no leader":         func() (json.RawMessage, error) { return nil, errors.New("no leader") },
		"0 answers":         func() (json.RawMessage, error) { return json.RawMessage(`{"answers":[]}`), nil },
		"unexpected end of": func() (json.RawMessage, error) { return json.RawMessage(`{`), nil },
	} {
		node.cfg.Act = func(context.Context, string, any) (json.RawMessage, error) { return act() }
		if a, err := node.Submit(t.Context(), l.who, l.says(1, rain(10)).Text()); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %+v, %v", name, a, err)
		}
	}
}

func TestAnActionHoldsABoundedNumberOfEnvelopes(t *testing.T) {
	l := newLong(t)
	s := l.lab.nodes[0].Service
	of := func(size int) *waiting {
		parcel, err := host.Pack(l.says(1, rain(size)).Text())
		l.must(err)
		return &waiting{Received: host.Received{Envelope: parcel}, ctx: t.Context()}
	}
	small, large := of(10), of(300<<10)
	for range host.MaxTogether + 1 {
		s.queue = append(s.queue, small)
	}
	s.queue = append(s.queue, large, large)
	for _, want := range []int{host.MaxTogether, 2, 1, 0} {
		if got := len(s.together()); got != want {
			t.Errorf("%d go together, want %d", got, want)
		}
	}
	if s.ordering {
		t.Error("nothing waits, and yet it goes on")
	}
}
