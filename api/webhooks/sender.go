package webhooks

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/cloudevent"
	webpush "github.com/deliberd/deliberd/internal/service/push"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/webhook"
)

// Config is what a node offers this package.
type Config struct {
	Cluster string   // genesis hash
	Key     sign.Key // signs deliveries, and nothing else
	// Webhooks visits those that are to be served now.
	Webhooks func(func(webhook.Webhook) error) error
	// Serves reports whether Webhooks would still visit one. It is asked before each delivery; nil means yes.
	Serves func(id string) bool
	// Read visits what follows a leaf of the decision log, until f returns false.
	Read func(after uint64, f func(Leaf) (bool, error)) error
	// Named reports whether this node has named its key in the state; a node that is
	// no voter need not.
	Named func() (bool, error)
	// Act orders an action of the node's own and waits until it is applied.
	Act func(ctx context.Context, kind string, body any) error
	// Leads reports whether this node leads.
	Leads func() bool
	// Grown is closed when the log has grown or more of it is attested.
	Grown  func() <-chan struct{}
	Policy outbound.Policy
	Log    *slog.Logger
	Retry  time.Duration // after a first failure, 1 s; it doubles up to 1,024 times that
	Note   time.Duration // between notes of who has got how far, 5 s
}

// Leaf is one leaf of the decision log, while it is read. Only events have a type.
type Leaf struct {
	api.Record
	Hash string // RFC 6962, hex
	// MayRead reports whether a principal may know what the record says.
	MayRead func(principal string) (bool, error)
	// Pulse is [api.Backend]'s, for this leaf.
	Pulse func() (*cloudevent.Event, error)
	// Query reads the attested state as a principal. If it is nil, messages for people have no details.
	Query func(principal, query string, params []byte) ([]byte, error)
	// Asks is a principal's inbox in that state. If it is nil, no push message is sent.
	Asks func(principal string) ([]machine.Ask, error)
}

const (
	pause    = 50 * time.Millisecond // between two looks at the log, at least
	attempt  = 15 * time.Second      // for one request and its answer
	most     = 512                   // receivers that are sent something at the same time
	mostEach = 64                    // of them, of one operator and all that it answers for
	doubling = 10                    // times that the pause after failures doubles
)

// Sender sends what a node has to. Its methods are safe for concurrent use.
type Sender struct {
	cfg       Config
	client    *http.Client
	pusher    *webpush.Client
	receivers map[string]*receiver
	busy      map[string]int // requests under way, by operator
	away      int            // all of them
	back      chan *receiver
	noted     time.Time

	sent, failed    atomic.Int64
	served, failing atomic.Int64
}

// New makes a node's sender.
func New(cfg Config) *Sender {
	if cfg.Retry == 0 {
		cfg.Retry = time.Second
	}
	if cfg.Note == 0 {
		cfg.Note = 5 * time.Second
	}
	cfg.Policy.Secure = true
	client := outbound.Client(cfg.Policy)
	return &Sender{
		cfg: cfg, client: client, pusher: webpush.NewClient(client),
		receivers: map[string]*receiver{}, busy: map[string]int{}, back: make(chan *receiver, most),
	}
}

// Numbers are what this node has done and sees.
type Numbers struct {
	Sent, Failed    int64 // requests since it started
	Served, Failing int64 // webhooks now, while it leads
}

// Numbers are this sender's.
func (s *Sender) Numbers() Numbers {
	return Numbers{s.sent.Load(), s.failed.Load(), s.served.Load(), s.failing.Load()}
}

// receiver is one webhook as this node serves it. While it is away, only the requests
// to it touch it; else its queue is empty outside of [Sender.round].
type receiver struct {
	webhook.Webhook               // as the state has it
	at              webhook.Place // how far this node has got, the queue included
	queue           []message
	away            bool
	failures        int
	next            time.Time // not before
	notBefore       time.Time // by the receiver's Retry-After
	problem         string
}

// Run sends while this node leads, until ctx ends.
func (s *Sender) Run(ctx context.Context) {
	defer s.client.CloseIdleConnections()
	again, stop := idle.Ticker(ctx, time.Second)
	defer stop()
	for ctx.Err() == nil {
		grown := s.cfg.Grown()
		began := time.Now()
		more, err := s.round(ctx)
		if err != nil && ctx.Err() == nil {
			idle.Wake(ctx)
			s.cfg.Log.Info("webhooks wait", "err", err)
		}
		// However many webhooks there are, looking for events takes 5% of the time.
		sleep(ctx, max(pause, 19*time.Since(began)))
		if more && err == nil {
			continue
		}
		select {
		case <-ctx.Done():
		case <-grown:
		case <-again:
		case <-s.nextDue(began):
		case r := <-s.back:
			s.returned(r)
		}
	}
	for s.away > 0 {
		s.returned(<-s.back)
	}
}

// nextDue fires at the first retry or note that was still ahead when a round began. It is nil if there is none.
func (s *Sender) nextDue(began time.Time) <-chan time.Time {
	times := []time.Time{s.noted.Add(s.cfg.Note)}
	for _, r := range s.receivers { // order: only the earliest counts
		if !r.away && r.failures > 0 {
			times = append(times, r.next, r.notBefore)
		}
	}
	times = slices.DeleteFunc(times, func(at time.Time) bool { return !at.After(began) })
	if len(times) == 0 {
		return nil
	}
	return time.After(time.Until(slices.MinFunc(times, time.Time.Compare)))
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// round does what there is to do now. more: the log holds more that may be wanted.
func (s *Sender) round(ctx context.Context) (more bool, err error) {
	for len(s.back) > 0 {
		s.returned(<-s.back)
	}
	if err := s.refresh(); err != nil || len(s.receivers) == 0 {
		return false, err
	}
	if named, err := s.cfg.Named(); err != nil || !named {
		if err == nil {
			err = s.name(ctx)
		}
		return false, err
	}
	if !s.cfg.Leads() {
		return false, nil
	}
	if err := s.note(ctx); err != nil {
		return false, err
	}
	if more, err = s.look(); err != nil {
		return false, err
	}
	s.send(ctx)
	return more, nil
}

// refresh takes over what the state says. A node that does not lead forgets how far it
// had got: the next leader notes that in the state.
func (s *Sender) refresh() error {
	leads, seen, failing := s.cfg.Leads(), map[string]bool{}, int64(0)
	err := s.cfg.Webhooks(func(w webhook.Webhook) error {
		seen[w.ID] = true
		r := s.receivers[w.ID]
		switch {
		case r != nil && r.away:
			return nil
		case r == nil || !leads || r.at.Run != w.Run || r.at.Through < w.Through:
			r = &receiver{at: w.Place}
			s.receivers[w.ID] = r
		}
		r.Webhook = w
		if r.problem != "" {
			failing++
		}
		return nil
	})
	for id, r := range s.receivers { // order: each by itself
		if !seen[id] && !r.away {
			delete(s.receivers, id)
		}
	}
	if !leads {
		seen = nil
	}
	s.served.Store(int64(len(seen)))
	s.failing.Store(failing)
	return err
}

// name tells receivers the key with which this node signs.
func (s *Sender) name(ctx context.Context) error {
	return s.act(ctx, string(webhook.KindKey), webhook.Key{Key: s.cfg.Key.Public().X()})
}

func (s *Sender) act(ctx context.Context, kind string, body any) error {
	ctx, cancel := context.WithTimeout(ctx, attempt)
	defer cancel()
	return s.cfg.Act(ctx, kind, body)
}

// farAhead is how many leaves a new leader may have to read again for nobody.
const farAhead = 4096

// note tells the state who has got how far, at most once in a while.
func (s *Sender) note(ctx context.Context) error {
	if time.Since(s.noted) < s.cfg.Note {
		return nil
	}
	var marks []webhook.Mark
	for id, r := range s.receivers { // order: the machine takes each by itself
		if r.away || len(marks) == 256 {
			continue
		}
		overdue := r.problem != "" && r.Failing > 0 && time.Since(time.UnixMilli(int64(r.Failing))) > webhook.PauseAfter*time.Millisecond
		if r.at.Last != r.Last || r.problem != r.Problem || r.at.Through > r.Through+farAhead || overdue {
			marks = append(marks, webhook.Mark{Webhook: id, Run: r.at.Run, Last: r.at.Last, Through: r.at.Through, Problem: r.problem})
		}
	}
	if marks == nil {
		return nil
	}
	s.noted = time.Now()
	return s.act(ctx, string(webhook.KindDelivered), webhook.Delivered{Marks: marks})
}

// drop forgets what has not been sent: it is read again when its turn comes.
func (r *receiver) drop() {
	if len(r.queue) > 0 {
		r.at.Through, r.queue = r.queue[0].leaf-1, nil
	}
}

// returned takes back a receiver whose requests are over.
func (s *Sender) returned(r *receiver) {
	r.drop()
	r.away = false
	s.away--
	s.busy[r.Operator]--
	if s.busy[r.Operator] == 0 {
		delete(s.busy, r.Operator)
	}
	if r.problem == "" {
		r.failures = 0
		return
	}
	r.failures++
	r.next = time.Now().Add(outbound.Pause(s.cfg.Retry, r.failures, doubling))
	s.cfg.Log.Debug("a webhook's receiver has not taken an event", "webhook", r.ID, "failures", r.failures, "problem", r.problem)
}
