// Package apitest is a node in memory for tests of doors and clients: it
// checks signatures and keeps events, and answers what the test tells it to.
package apitest

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/cloudevent"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// Cluster is the genesis hash of every test cluster.
const Cluster = "00000000000000000000000000000000000000000000000000000000000000ff"

// Backend is an api.Backend of tables and functions. Set the fields before
// use, or change them under Lock.
type Backend struct {
	sync.Mutex
	Actions  []machine.Kind
	Reads    []machine.Query
	OnSubmit func(a machine.Action) (any, error)                                           // default: answers the body
	OnQuery  func(name, principal string, params json.RawMessage, stale bool) (any, error) // default: answers its arguments
	OnAsks   func(principal string, stale bool) ([]machine.Ask, error)                     // default: the table Inbox
	Inbox    map[string][]machine.Ask
	Answers  map[string]string // principal: who answers for it; default: itself
	State    api.Status
	Nodes    []api.Peer
	Ill      *machine.Refusal // what Trouble answers
	Proofs   []api.Guilt
	Proven   *proof.Proof // what Prove answers
	Slow     error        // what a stream ends with once it has handed out the records so far; nil: it goes on

	keys    map[string]map[string]sign.PublicKey
	revoked map[string]bool // principals
	answers map[string]api.Answer
	texts   map[string]string
	records []api.Record
	changed chan struct{}
	seq     uint64
	streams int // open now
}

// New makes a ready node that knows nobody.
func New() *Backend {
	return &Backend{
		Inbox:   map[string][]machine.Ask{},
		State:   api.Status{NodeID: "node-1", ClusterID: Cluster, Role: "leader", Leader: "node-1", Term: 1, Voters: []string{"node-1"}, Ready: true, DecisionLog: api.DecisionLog{Size: 1}},
		keys:    map[string]map[string]sign.PublicKey{},
		revoked: map[string]bool{},
		answers: map[string]api.Answer{},
		texts:   map[string]string{},
		changed: make(chan struct{}),
	}
}

// AddKey registers a principal with a fresh key.
func (b *Backend) AddKey(t testing.TB, principal string) sign.Key {
	t.Helper()
	k, err := sign.NewKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	b.Register(principal, k.Public())
	return k
}

// Register gives a principal a further key.
func (b *Backend) Register(principal string, k sign.PublicKey) {
	b.Lock()
	defer b.Unlock()
	if b.keys[principal] == nil {
		b.keys[principal] = map[string]sign.PublicKey{}
	}
	b.keys[principal][k.KID()] = k
}

// Bearer is an Authorization header for a principal, good for a minute.
func Bearer(t testing.TB, k sign.Key, principal string) string {
	t.Helper()
	text, err := token.Make(k, Cluster, principal, time.Now(), time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	return "Bearer " + text
}

// Emit adds a record to the decision log and wakes its followers.
func (b *Backend) Emit(typ, subject string, to []string, data any) uint64 {
	b.Lock()
	defer b.Unlock()
	b.seq++
	index := b.State.DecisionLog.Size + 1 // one leaf for the entry
	b.State.DecisionLog.Size = index + 1
	b.records = append(b.records, api.Record{Index: index, Seq: b.seq, StampMS: machine.Stamp(1000 + b.seq), Type: typ, Subject: subject, To: to, Data: canon.MustMarshal(data), Finality: api.Ordered})
	close(b.changed)
	b.changed = make(chan struct{})
	return index
}

// Submit implements api.Backend.
func (b *Backend) Submit(ctx context.Context, action []byte) (api.Answer, error) {
	if err := ctx.Err(); err != nil {
		return api.Answer{}, err
	}
	a, err := sign.Decode(action)
	if err != nil {
		return api.Answer{}, err
	}
	if a.Cluster != Cluster {
		return api.Answer{}, machine.Refuse(machine.CodeWrongCluster, "sign for this cluster", "the action is for another cluster")
	}
	err = b.Authenticate(ctx, a.Actor, a.KID, func(key sign.PublicKey) error {
		_, err := sign.Verify(action, key)
		return err
	})
	if err != nil {
		return api.Answer{}, err
	}
	b.Lock()
	defer b.Unlock()
	if first, ok := b.answers[a.ID]; ok {
		if b.texts[a.ID] != string(action) {
			return api.Answer{}, machine.Refuse(machine.CodeIDReused, "use a new id", "the id was used with another body")
		}
		first.Repeated = true
		return first, nil
	}
	var result any = a.Body
	if b.OnSubmit != nil {
		if result, err = b.OnSubmit(a); err != nil {
			return api.Answer{}, err
		}
	}
	b.seq++
	answer := api.Answer{Seq: b.seq, StampMS: machine.Stamp(1000 + b.seq), ActionID: a.ID, Result: canon.MustMarshal(result), Finality: api.Ordered}
	b.answers[a.ID], b.texts[a.ID] = answer, string(action)
	return answer, nil
}

// Query implements api.Backend.
func (b *Backend) Query(ctx context.Context, name, principal string, params json.RawMessage, stale bool) (json.RawMessage, error) {
	b.Lock()
	defer b.Unlock()
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if b.OnQuery != nil {
		v, err := b.OnQuery(name, principal, params, stale)
		if err != nil {
			return nil, err
		}
		return canon.Marshal(v)
	}
	return canon.Marshal(map[string]any{"name": name, "principal": principal, "params": params, "stale": stale})
}

// Asks implements api.Backend.
func (b *Backend) Asks(_ context.Context, principal string, stale bool) ([]machine.Ask, error) {
	b.Lock()
	defer b.Unlock()
	if b.OnAsks != nil {
		return b.OnAsks(principal, stale)
	}
	return b.Inbox[principal], nil
}

// Ask puts one more ask into a principal's inbox.
func (b *Backend) Ask(principal string, a machine.Ask) {
	b.Lock()
	defer b.Unlock()
	b.Inbox[principal] = append(b.Inbox[principal], a)
}

// Kinds implements api.Backend.
func (b *Backend) Kinds() []machine.Kind { return b.Actions }

// Queries implements api.Backend.
func (b *Backend) Queries() []machine.Query { return b.Reads }

// Authenticate implements api.Backend.
func (b *Backend) Authenticate(_ context.Context, actor, kid string, verify func(sign.PublicKey) error) error {
	b.Lock()
	key, ok := b.keys[actor][kid]
	revoked := b.revoked[actor]
	b.Unlock()
	if !ok || verify(key) != nil {
		return machine.Refuse(machine.CodeBadSignature, "sign with a registered key", "not signed by a key of %q", actor)
	}
	if revoked {
		return machine.Refuse(machine.CodeRevoked, "act as somebody else", "%s has been revoked", actor)
	}
	return nil
}

// Operator implements api.Backend.
func (b *Backend) Operator(_ context.Context, principal string) (string, error) {
	b.Lock()
	defer b.Unlock()
	return cmp.Or(b.Answers[principal], principal), nil
}

// Status implements api.Backend.
func (b *Backend) Status(context.Context) (api.Status, error) {
	b.Lock()
	defer b.Unlock()
	return b.State, nil
}

// Trouble implements api.Backend.
func (b *Backend) Trouble() *machine.Refusal {
	b.Lock()
	defer b.Unlock()
	return b.Ill
}

// Peers implements api.Backend.
func (b *Backend) Peers(context.Context) ([]api.Peer, error) {
	b.Lock()
	defer b.Unlock()
	return b.Nodes, nil
}

// Pulse implements api.Backend: a record of type "test.pulse" has an event.
func (b *Backend) Pulse(rec api.Record) (*cloudevent.Event, error) {
	if rec.Type != "test.pulse" {
		return nil, nil
	}
	e := cloudevent.New(cloudevent.Leaf{Index: rec.Index, Hash: "hash", Stamp: rec.StampMS}, "pulse://loops/test", "test.v1.Phase", rec.Subject, rec.Data)
	return &e, nil
}

// Guilt implements api.Backend.
func (b *Backend) Guilt(context.Context) ([]api.Guilt, error) {
	b.Lock()
	defer b.Unlock()
	return b.Proofs, nil
}

// Subscribe implements api.Backend.
func (b *Backend) Subscribe(_ context.Context, _ string, since uint64, _ api.Finality) (api.Stream, error) {
	b.Lock()
	defer b.Unlock()
	b.streams++
	return &stream{b: b, at: since}, nil
}

// Attest implements api.Backend: nothing is ever attested here.
func (b *Backend) Attest(_ context.Context, _ string, answer api.Answer) api.Answer { return answer }

// Prove implements api.Backend.
func (b *Backend) Prove(context.Context, string, api.Wanted) (*proof.Proof, error) {
	b.Lock()
	defer b.Unlock()
	if b.Proven == nil {
		return nil, machine.Refuse(machine.CodeNotFound, "ask for something else", "there is no such leaf")
	}
	return b.Proven, nil
}

// Streams is how many streams are open.
func (b *Backend) Streams() int {
	b.Lock()
	defer b.Unlock()
	return b.streams
}

type stream struct {
	b    *Backend
	at   uint64
	once sync.Once
}

func (s *stream) Next(ctx context.Context) (api.Record, error) {
	for {
		rec, ok, wait, end := s.next()
		switch {
		case ok:
			return rec, nil
		case end != nil:
			return api.Record{}, end
		}
		select {
		case <-wait:
		case <-ctx.Done():
			return api.Record{}, ctx.Err()
		}
	}
}

func (s *stream) next() (rec api.Record, ok bool, wait <-chan struct{}, end error) {
	s.b.Lock()
	defer s.b.Unlock()
	for _, r := range s.b.records {
		if r.Index > s.at {
			s.at = r.Index
			return r, true, nil, nil
		}
	}
	return api.Record{}, false, s.b.changed, s.b.Slow
}

func (s *stream) Close() {
	s.once.Do(func() {
		s.b.Lock()
		defer s.b.Unlock()
		s.b.streams--
	})
}

// Revoke takes a principal's keys away.
func (b *Backend) Revoke(principal string) {
	b.Lock()
	defer b.Unlock()
	b.revoked[principal] = true
}
