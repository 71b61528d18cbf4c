package agent

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// Defaults of [Config].
const (
	DefaultTimeout  = 2 * time.Minute
	DefaultParallel = 4
)

const (
	// pollWait is short, so that a node that hangs is left within a round's window.
	pollWait = 5 * time.Second
	// pause is the least time before the same thing is tried again.
	pause = 250 * time.Millisecond
)

// Config is what [Run] needs.
type Config struct {
	Client   *client.Client // of an agent or a human, with all nodes to fail over to
	Handler  Handler
	Timeout  time.Duration // of one call of the handler; 0: DefaultTimeout
	Parallel int           // subjects that are worked on at once; 0: DefaultParallel
	Report   func(Report)  // called one at a time; may be nil
	Log      *slog.Logger  // hears when no node serves; may be nil
}

// Outcome is what became of one attempt to answer.
type Outcome string

// The outcomes. Only Answered has changed a round or a proposal, except that a Deliberatic
// round is told of Declined and Failed: the report's Kind is then deliberatic.decline.
const (
	Answered Outcome = "answered" // the cluster has accepted the action
	Declined Outcome = "declined"
	Retrying Outcome = "retrying" // the handler gets the error and a second attempt
	Failed   Outcome = "failed"   // the ask is left unanswered
	Over     Outcome = "over"     // the ask ended before its answer
)

// Report tells of one attempt.
type Report struct {
	Outcome  Outcome         `json:"outcome"`
	Ask      string          `json:"ask"`
	Subject  string          `json:"subject"`
	Kind     string          `json:"kind,omitempty"` // this and the next two: of the accepted action
	ActionID string          `json:"action_id,omitempty"`
	Body     json.RawMessage `json:"body,omitempty"`
	Reason   string          `json:"reason,omitempty"` // for declining
	Error    *client.Error   `json:"error,omitempty"`
	Reply    string          `json:"reply,omitempty"` // the start of the answer that was refused
}

// askID tells asks apart. A new phase has a new deadline, and is a new ask.
type askID struct {
	kind, subject, knock, previous string
	deadline                       machine.Stamp
}

func idOf(a client.Ask) askID {
	return askID{a.Kind, a.Subject, contextText(a, "knock"), contextText(a, "previous"), a.Deadline}
}

// revision changes when an ask is worth another look: in a Deliberatic round, with the
// positions or the outcome. What ACP and Agora ask about never changes. It is never zero.
type revision [sha256.Size]byte

func revisionOf(a client.Ask) revision {
	var text []byte
	if forms[a.Kind].query == string(deliberatic.QueryGet) {
		text, _ = json.Marshal(a.Context) // it was decoded from JSON
	}
	return sha256.Sum256(text)
}

// task is an ask of the inbox. It is forgotten when the ask is over.
type task struct {
	id askID

	// The scheduler's:
	latest    revision
	notBefore time.Time
	cancel    context.CancelFunc // of the running worker

	// The worker's, while one runs:
	left    revision // at which it was declined or given up
	actions int      // accepted so far
	pointed bool     // the handler has been shown a position that differs from its own only in spelling
}

type runner struct {
	Config
	reporting sync.Mutex
	workers   sync.WaitGroup
	finished  chan *task

	queue   []*task          // the inbox, most urgent first
	running map[string]*task // by subject
}

// Run answers asks until ctx ends, and then returns nil once all handlers have
// returned. While no node serves it keeps trying. It ends early with what waiting does
// not cure, such as revoked or bad_signature, and refuses an operator's key with not_authorized.
func Run(ctx context.Context, cfg Config) error {
	if cfg.Client == nil || cfg.Client.Me() == nil || cfg.Handler == nil || cfg.Timeout < 0 || cfg.Parallel < 0 {
		return machine.Refuse(machine.CodeMalformed, "give a client with an identity, a handler, and no negative limit", "the agent's configuration cannot be used")
	}
	cfg.Timeout, cfg.Parallel = cmp.Or(cfg.Timeout, DefaultTimeout), cmp.Or(cfg.Parallel, DefaultParallel)
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	r := &runner{Config: cfg, finished: make(chan *task), running: map[string]*task{}}
	working, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	inboxes := make(chan []client.Ask)
	r.workers.Go(func() { stop(r.poll(working, inboxes)) })
	r.schedule(working, inboxes)
	r.workers.Wait()
	if ctx.Err() != nil {
		return nil
	}
	return context.Cause(working)
}

// poll sends the inbox whenever it has changed.
func (r *runner) poll(ctx context.Context, inboxes chan<- []client.Ask) error {
	if err := r.checkPrincipal(ctx); err != nil {
		return err
	}
	r.Log.Info("waiting for asks", "agent", r.Client.Me().ID)
	for version := ""; ; {
		var asks []client.Ask
		err := r.persist(ctx, func() (err error) {
			var next string
			asks, next, err = r.Client.Inbox(ctx, pollWait, version)
			version = cmp.Or(next, version)
			return err
		})
		if err != nil {
			return err
		}
		select {
		case inboxes <- asks:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (r *runner) checkPrincipal(ctx context.Context) error {
	return r.persist(ctx, func() error {
		me, err := client.Query(ctx, r.Client, registry.QueryGet, registry.GetParams{ID: r.Client.Me().ID})
		if err == nil && me.Kind == machine.Operator {
			return machine.Refuse(machine.CodeNotAuthorized, "use an agent's key: `deliberd agent new` makes one", "%s is an operator, whose asks govern the cluster and are not left to a command", me.ID)
		}
		return err
	})
}

func (r *runner) schedule(ctx context.Context, inboxes <-chan []client.Ask) {
	tick := time.NewTicker(pause)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case asks := <-inboxes:
			r.update(asks)
		case t := <-r.finished:
			delete(r.running, t.id.subject)
			t.notBefore = time.Now().Add(pause) // the queue may still show what is over
		case <-tick.C:
		}
		for _, t := range r.queue {
			if len(r.running) < r.Parallel && r.running[t.id.subject] == nil && t.left != t.latest && time.Now().After(t.notBefore) {
				r.start(ctx, t)
			}
		}
	}
}

// update makes an inbox the queue, and stops the handlers of asks that are over.
func (r *runner) update(asks []client.Ask) {
	before := map[askID]*task{}
	for _, t := range r.queue {
		before[t.id] = t
	}
	// Vetoes come first: the agent's own vote could end the round.
	var vetoes, others []*task
	for _, ask := range asks {
		if slices.Contains(witnessKinds, ask.Kind) {
			continue
		}
		t := cmp.Or(before[idOf(ask)], &task{id: idOf(ask), cancel: func() {}})
		delete(before, t.id)
		t.latest = revisionOf(ask)
		if ask.Kind == string(agora.KindVeto) {
			vetoes = append(vetoes, t)
		} else {
			others = append(others, t)
		}
	}
	r.queue = slices.Concat(vetoes, others)
	for _, over := range before {
		over.cancel()
	}
}

func (r *runner) start(ctx context.Context, t *task) {
	open, cancel := context.WithCancel(ctx)
	t.cancel, r.running[t.id.subject] = cancel, t
	r.workers.Go(func() {
		defer cancel()
		r.work(ctx, open, t)
		select {
		case r.finished <- t:
		case <-ctx.Done():
		}
	})
}
