package seats

import (
	"context"
	"encoding/json"
	"log/slog"
	"sync"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/machine"
)

// Config is what a node offers this package.
type Config struct {
	Cluster string // genesis hash
	Node    string // peer id
	Dir     string // of the seat keys; made with the first
	Host    Host
	// Read hands over the final state of machine coalition at this node.
	Read func(func(host.Reader) error) error
	// Settled returns once what Read has shown is attested.
	Settled func(context.Context) error
	// CatchUp returns once this node has what the cluster had when it was called.
	CatchUp func(context.Context) error
	// Act orders an action of the node's own and waits until Read shows it.
	Act    func(ctx context.Context, kind string, body any) (json.RawMessage, error)
	Voters func() (machine.Committee, error)
	// Call sends a request to [Service.Serve] at another node.
	Call func(ctx context.Context, node string, request []byte) ([]byte, error)
	Log  *slog.Logger
}

// Host checks invitations; node/hosting implements it.
type Host interface {
	// Destination is the Coalition that a redemption would admit to now.
	Destination(context.Context, a2a.Redemption) (a2a.Created, error)
	// Prove makes the body of a redemption.
	Prove(r a2a.Redemption, token string) (host.Redeem, error)
}

// Service is one node's part. It is safe for concurrent use.
type Service struct {
	cfg     Config
	ring    *keyring
	making  sync.Mutex                 // held while this node makes a seat key
	scratch *keyed.LRU[string, []byte] // see [Scratch]
}

// maxScratch is how many unanswered envelopes and knocks a node remembers.
const maxScratch = 1024

// Open reads the seat keys that this node has.
func Open(cfg Config) (*Service, error) {
	ring, err := openKeyring(cfg.Dir, cfg.Cluster, cfg.Log)
	if err != nil {
		return nil, err
	}
	return &Service{cfg: cfg, ring: ring, scratch: keyed.NewLRU[string, []byte](maxScratch)}, nil
}

// Ref carries a [Service] through a public package without making its methods public API.
type Ref struct{ service *Service }

// RefTo wraps a service.
func RefTo(s *Service) Ref { return Ref{s} }

// Of unwraps a service; nil for the zero Ref.
func Of(r Ref) *Service { return r.service }

// Scratch is memory of this node for what a seat can afford to lose. It implements member.Storage.
type Scratch struct {
	cache  *keyed.LRU[string, []byte]
	prefix string
}

// Get reads an item.
func (s Scratch) Get(name string) ([]byte, bool, error) {
	data, ok := s.cache.Get(s.prefix + name)
	return data, ok, nil
}

// Put replaces an item.
func (s Scratch) Put(name string, data []byte) error {
	s.cache.Add(s.prefix+name, data)
	return nil
}

// Delete removes an item.
func (s Scratch) Delete(name string) error {
	s.cache.Remove(s.prefix + name)
	return nil
}

func (s *Service) act(ctx context.Context, kind string, body any) error {
	_, err := s.cfg.Act(ctx, kind, body)
	return err
}

func refusedWith(err error, code string) bool {
	r, ok := machine.IsRefusal(err)
	return ok && r.Code == code
}
