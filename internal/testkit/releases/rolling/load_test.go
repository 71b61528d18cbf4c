//go:build e2e

package rolling_test

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// The intervals between a writer's actions. A campaign's allows 9,000 actions in the longest run, which is
// within an agent's quota. Other runs write less, because each write is proven at each node.
const (
	shortInterval    = 250 * time.Millisecond
	campaignInterval = runLimit / 9000
)

// write is an acknowledged action and its first response.
type write struct {
	action client.Action
	answer client.Answer
}

// writer is one agent that writes without pause through a default client of all nodes.
type writer struct {
	client *client.Client
	pace   *time.Ticker

	mu     sync.Mutex
	writes []write
}

// load is one writer for each node, which is the first that its client calls.
type load struct {
	*cluster
	writers []*writer
	group   *errgroup.Group
	writing context.Context // ends when a writer fails
	stopped chan struct{}
}

// startLoad starts the writers. Half of them write to ACP, and half to Agora.
func (c *cluster) startLoad(interval time.Duration) *load {
	ctx, cancel := context.WithCancel(c.Ctx)
	l := &load{cluster: c, stopped: make(chan struct{})}
	l.group, l.writing = errgroup.WithContext(ctx)
	c.t.Cleanup(func() {
		cancel()
		_ = l.group.Wait() // finish or progress has reported a failure
	})
	scripts := []func(*writer, context.Context) error{(*writer).observe, (*writer).proposeAndVote}
	for i := range c.URLs {
		w := &writer{
			client: c.clientAt(slices.Concat(c.URLs[i:], c.URLs[:i]), session.Agents[i]),
			pace:   time.NewTicker(interval),
		}
		l.writers = append(l.writers, w)
		l.group.Go(func() error { return l.repeat(w, scripts[i%len(scripts)]) })
	}
	return l
}

func (l *load) repeat(w *writer, script func(*writer, context.Context) error) error {
	for {
		select {
		case <-l.stopped:
			return nil
		default:
		}
		if err := script(w, l.writing); err != nil {
			return err
		}
	}
}

func (w *writer) observe(ctx context.Context) error {
	_, err := w.do(ctx, "acp.submit", object{"type": "observation", "domain": "ops.load", "payload": object{"n": w.count()}})
	return err
}

// proposeAndVote decides an Agora round. The vote is refused if the proposal was lost.
func (w *writer) proposeAndVote(ctx context.Context) error {
	proposed, err := w.do(ctx, "agora.propose", object{
		"action":       object{"type": "scale", "n": w.count()},
		"voters":       []string{w.client.Me().ID},
		"quorum":       object{"type": "count", "value": 1},
		"autoEvaluate": true,
	})
	if err != nil {
		return err
	}
	_, err = w.do(ctx, "agora.vote", object{"roundId": session.Field(proposed.Result, "roundId"), "choice": "yes"})
	return err
}

// do sends an action that must be accepted, and records the response.
func (w *writer) do(ctx context.Context, kind string, body object) (client.Answer, error) {
	<-w.pace.C
	action, err := w.client.Sign(ctx, kind, body)
	if err != nil {
		return client.Answer{}, err
	}
	answer, err := submit(ctx, w.client, action)
	if err != nil {
		return answer, err
	}
	if answer.Finality != api.Attested {
		return answer, fmt.Errorf("%s %s is acknowledged as %q, want it attested", kind, action.ID, answer.Finality)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.writes = append(w.writes, write{action, answer})
	return answer, nil
}

func (w *writer) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.writes)
}

// submit sends the same action again for as long as its outcome is unknown.
func submit(ctx context.Context, c *client.Client, action client.Action) (client.Answer, error) {
	for {
		answer, err := c.Submit(ctx, action)
		if err == nil {
			return answer, nil
		}
		if ctx.Err() != nil || !api.Unavailable(client.CodeOf(err)) {
			return answer, fmt.Errorf("%s %s by %s: %w", action.Kind, action.ID, action.Actor, err)
		}
	}
}

// progress waits until every writer has had several more writes acknowledged.
func (l *load) progress() {
	const more = 3
	want := map[*writer]int{}
	for _, w := range l.writers {
		want[w] = w.count() + more
	}
	l.Await(func() error {
		if l.writing.Err() != nil {
			l.t.Fatalf("a writer has failed: %v", l.group.Wait())
		}
		l.running()
		for _, w := range l.writers {
			if got := w.count(); got < want[w] {
				return fmt.Errorf("%s has %d acknowledged writes, want %d", w.client.Me().ID, got, want[w])
			}
		}
		return nil
	})
}

// finish lets each writer end its script, and returns all acknowledged writes.
func (l *load) finish() (all []write) {
	close(l.stopped)
	l.must(l.group.Wait())
	for _, w := range l.writers {
		all = append(all, w.writes...)
	}
	return all
}

// wantWrites sends each write again to each node. A node that has the write repeats its
// first response, and with client.Proven proves it from the genesis. A lost write would get a later entry.
func (c *cluster) wantWrites(writes []write, options ...client.Option) {
	group, ctx := errgroup.WithContext(c.Ctx)
	for _, p := range c.running() {
		provers := map[string]*client.Client{}
		for _, who := range append([]string{operator}, session.Agents...) {
			provers[who] = c.clientAt([]string{p.URL}, who, options...)
		}
		group.Go(func() error {
			for _, w := range writes {
				got, err := submit(ctx, provers[w.action.Actor], w.action)
				if err != nil {
					return fmt.Errorf("%s: %w", p, err)
				}
				if got.Seq != w.answer.Seq || !bytes.Equal(got.Result, w.answer.Result) {
					return fmt.Errorf("%s has lost %s %s: it answers %s in entry %d, and the first response was %s in entry %d",
						p, w.action.Kind, w.action.ID, got.Result, got.Seq, w.answer.Result, w.answer.Seq)
				}
			}
			return nil
		})
	}
	c.must(group.Wait())
}
