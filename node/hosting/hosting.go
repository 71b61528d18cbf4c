package hosting

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"sync"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
)

// Config is what a node offers this package.
type Config struct {
	Cluster string // genesis hash
	Node    string // peer id
	Key     sign.Key
	// CardURL is where members are to find the host's card, and Endpoint where its
	// agent takes messages: this node offers the cluster these addresses, and agrees
	// to no other (see [Service.Agree]). Empty: it has no doors, and offers none.
	CardURL, Endpoint string
	// Read hands over the machine's final state at this node, which no reset revokes.
	Read func(func(host.Reader) error) error
	// Settled returns once nobody can take back what Read has shown before the
	// call. Nothing is acknowledged or delivered sooner.
	Settled func(context.Context) error
	// CatchUp returns once this node has what the cluster had when it was called.
	// Strangers can ask for it: calls share what it costs.
	CatchUp func(context.Context) error
	// Act orders an action of the node's own and waits until Read shows it.
	Act func(ctx context.Context, kind string, body any) (json.RawMessage, error)
	// Ask answers a query as the node may ask it.
	Ask func(ctx context.Context, query string, params any) (json.RawMessage, error)
	// Voters is the present committee.
	Voters func() (machine.Committee, error)
	// Leads reports whether this node leads: the leader does what no request waits for.
	Leads func() bool
	// Private lets the host call members' agents in private networks and on this
	// machine, also without TLS.
	Private bool
	// Steward is the URL that judges each message besides the core policies; "":
	// nobody does. Every node that takes messages needs the same.
	Steward string
	// ToolActivity records agents' activity in every Coalition, not only in those with hosted seats.
	ToolActivity bool
	// Anchors makes what proves the events of a Coalition's log as it is now; nil: exports have no proofs.
	Anchors func(ctx context.Context, coalitionID string) (host.Prove, error)
	// Room is the fields of the key "room" of a member's feed, or nil if it has none. It may keep
	// something in memo for that feed's next call. It may be nil.
	Room func(r host.Reader, coalitionID, participant string, memo *any) (map[string]json.RawMessage, error)
	// ReportsChanges promises a call of [Service.Changed] for every event that Read shows.
	// Deliveries then need not look through all Coalitions.
	ReportsChanges bool
	Log            *slog.Logger
}

// Service is an [a2a.Host] on one node. Its methods are safe for concurrent use.
type Service struct {
	cfg     Config
	steward *http.Client
	lack    int             // how often in a row Duties found something to do about the host's keys
	keeping waitlock.Mutex  // held by [Service.keep]: a node makes one offer at a time
	judged  map[string]bool // held messages that Judge has asked about

	waiting sync.Map // by seatID: the id of the task in which a member's agent waits for its person

	watchers watchers
	views    sync.Map // *catalog.Views by the hash of their pack

	mu      sync.Mutex
	doubted string             // the last offer that this node did not agree to
	keys    map[string]hostKey // that this node could open, by x
	changed chan struct{}      // closed when a log has grown
	grown   map[string]bool    // Coalitions that the courier has not looked at since

	recorded *keyed.LRU[string, machine.Usage]  // activity, by Coalition
	refused  *keyed.LRU[string, []shownRefusal] // by [refusedKey]

	queue    []*waiting // envelopes to be ordered, as they came
	ordering bool       // orderAll runs
}

// hostKey is a host's private key, with the seed that is sealed to others.
type hostKey struct {
	coalition.Key
	seed []byte
}

func newHostKey(seed []byte) (hostKey, error) {
	key, err := sign.KeyFromSeed(seed)
	if err != nil {
		return hostKey{}, err
	}
	speaks, err := coalition.NewKey(seed, key.KID())
	return hostKey{speaks, seed}, err
}

func (k hostKey) x() string { return k.Public().JWK().X }

// New makes a node's service.
func New(cfg Config) *Service {
	recorded := keyed.NewLRU[string, machine.Usage](4096)
	refused := keyed.NewLRU[string, []shownRefusal](maxRefused)
	return &Service{cfg: cfg, recorded: recorded, refused: refused, steward: pushClient(true), keys: map[string]hostKey{}, changed: make(chan struct{}), grown: map[string]bool{}}
}

// Grew tells those who wait for events that a log may have grown.
func (s *Service) Grew() {
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.changed)
	s.changed = make(chan struct{})
}

// Changed notes that a Coalition's log has grown. [Service.Grew] must follow.
func (s *Service) Changed(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.grown[id] = true
	s.watchers.wake(id)
}

// takeGrown moves the Coalitions that have changed into a set.
func (s *Service) takeGrown(into map[string]bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.Copy(into, s.grown)
	clear(s.grown)
}

func (s *Service) growth() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.changed
}

// act orders an action and reads its answer.
func act[B, R any](ctx context.Context, s *Service, kind machine.ActionOf[B, R], body B) (out R, err error) {
	text, err := s.cfg.Act(ctx, string(kind), body)
	if err != nil {
		return out, err
	}
	return out, canon.Unmarshal(text, &out)
}

// agreeTime is how long a request waits for the voters to agree to a host key: less
// than the A2A door gives it.
const agreeTime = 6 * time.Second

// Card implements a2a.Host. The first call in a cluster has the voters agree to a
// host key.
func (s *Service) Card(ctx context.Context) ([]byte, error) {
	text, err := s.card()
	if err != nil || text != nil {
		return text, err
	}
	if err := s.cfg.CatchUp(ctx); err != nil {
		return nil, err
	}
	for late := time.After(agreeTime); ; {
		grown := s.growth()
		if text, err := s.card(); err != nil || text != nil {
			return text, err
		}
		if err := s.keep(ctx, false); err != nil {
			return nil, err
		}
		select {
		case <-grown:
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-late:
			return nil, machine.Refuse(codeNotReady, "set the same public_url at every voter, restart them, and try again", "the voters do not agree to a host key with the address %s", s.cfg.CardURL)
		}
	}
}

func (s *Service) card() (text []byte, err error) {
	err = s.cfg.Read(func(r host.Reader) error {
		text, _, err = r.Card()
		return err
	})
	return text, err
}

// key opens a host key. It refuses with not_ready where this node does not have it.
func (s *Service) key(x string) (hostKey, error) {
	s.mu.Lock()
	key, ok := s.keys[x]
	s.mu.Unlock()
	if ok {
		return key, nil
	}
	var boxes []string
	err := s.cfg.Read(func(r host.Reader) error {
		keys, _, err := r.HostKeys(s.cfg.Node, machine.Committee{})
		for _, k := range keys {
			if k.X == x {
				boxes = k.Boxes
			}
		}
		return err
	})
	if err != nil {
		return hostKey{}, err
	}
	if len(boxes) == 0 {
		return hostKey{}, machine.Refuse(codeNotReady, "use a voter: only voters speak as the host", "this node does not have the host's key")
	}
	if key, ok = s.unseal(x, boxes); !ok {
		return hostKey{}, machine.Refuse(codeNotReady, "use another node, or wait: another voter will seal it again", "the host's key was not sealed to this node as it should be")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keys[x] = key
	return key, nil
}

// codeNotReady is raftpath's code of a node that cannot help now, while others can.
const codeNotReady = "not_ready"

// patience is how long what the host is to say waits for the node that was asked
// for it, before the leader says it.
const patience = 200 * time.Millisecond

// Speak signs what the host is to say and no request waits for, on the node that
// leads: call it several times a second.
func (s *Service) Speak(ctx context.Context) error {
	if !s.cfg.Leads() {
		return nil
	}
	var waiting []host.Pending
	var now machine.Stamp
	err := s.cfg.Read(func(r host.Reader) (err error) {
		now = r.Now
		waiting, err = r.Pending(100)
		return err
	})
	if len(waiting) > 0 {
		idle.Wake(ctx)
	}
	for _, p := range waiting {
		if time.Duration(now-p.Since)*time.Millisecond >= patience {
			err = errors.Join(err, s.say(ctx, p)) // what one Coalition waits for holds up no other
		}
	}
	return err
}
