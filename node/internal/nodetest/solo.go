// Package nodetest founds a cluster of one node and acts on it as a client. The tests of the core and of the whole
// node share it, so it imports neither.
package nodetest

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// Patience bounds every wait in this package's tests.
const Patience = 3 * time.Minute

// QuickTiming lets a lone node elect itself soon: nobody's heartbeat can be late.
var QuickTiming = raftpath.Timing{
	Heartbeat: 50 * time.Millisecond, Election: 50 * time.Millisecond, Lease: 50 * time.Millisecond,
}

// Main runs the tests of a package, and fails if they leave a goroutine behind.
func Main(m *testing.M) {
	flag.Set("test.parallel", "8") // most of a test's time is waiting
	code := m.Run()
	http.DefaultTransport.(*http.Transport).CloseIdleConnections()
	// go-libp2p's identify keeps a goroutine of a global LRU for the life of a process.
	if err := goleak.Find(goleak.IgnoreTopFunction("github.com/libp2p/go-libp2p/p2p/net/swarm.init.func1")); err != nil && code == 0 {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// Quiet drops logs unless DELIBERD_TEST_LOG is set.
func Quiet() *slog.Logger {
	if os.Getenv("DELIBERD_TEST_LOG") != "" {
		return slog.New(slog.NewTextHandler(os.Stderr, nil))
	}
	return slog.New(slog.DiscardHandler)
}

// Node is a running node, or a core behind an HTTP listener.
type Node interface {
	ID() string
	Cluster() string
	URL() string
	Addrs() []string
}

// Solo is a cluster of one node, with its operator and its agents.
type Solo[N Node] struct {
	testing.TB
	Ctx      context.Context
	Genesis  membership.Genesis
	Operator *client.Identity
	Agents   map[string]*client.Identity
	Node     N // nil while it is stopped
}

// Found makes the data directory, and returns it with the node's addresses. change may be nil.
func (s *Solo[N]) Found(t testing.TB, change func(*membership.Genesis)) (dir string, listen []string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	t.Cleanup(cancel)
	s.TB, s.Ctx = t, ctx
	dir, listen = t.TempDir(), []string{fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", freeport.Find(t))}
	keys, err := datadir.EnsureKeys(dir, rand.Reader)
	s.Must(err)
	s.Operator, s.Genesis = NewGenesis(t, keys, listen[0])
	if change != nil {
		s.Genesis.Signatures = nil
		change(&s.Genesis)
		s.Must(s.Genesis.SignBy(s.Operator.Key()))
		s.Operator.Cluster = s.Genesis.Hash()
	}
	s.Must(datadir.Found(dir, s.Genesis))
	return dir, listen
}

// NewGenesis makes a genesis of one node, signed by a new operator "op". It
// names the node's address, which the node therefore need not publish.
func NewGenesis(t testing.TB, keys datadir.Keys, listen string) (*client.Identity, membership.Genesis) {
	t.Helper()
	operator, err := client.NewIdentity("op")
	if err != nil {
		t.Fatal(err)
	}
	nonce := make([]byte, 24)
	if _, err := rand.Read(nonce); err != nil {
		t.Fatal(err)
	}
	g := membership.Genesis{
		V: membership.GenesisVersion, Name: "solo", CreatedAt: time.Now().UTC().Format("2006-01-02T15:04:05.000Z"),
		Nonce:     membership.Nonce(fsm.Version, nonce),
		Operators: []membership.Operator{{ID: "op", JWK: operator.PublicJWK()}},
		Voters:    []membership.Voter{{Node: keys.ID(), Operator: "op", Addrs: []string{listen}, PBFTKey: keys.PBFT.Public().X(), AttestKey: keys.Attest}},
		Params:    membership.DefaultParameters(),
	}
	if err := g.SignBy(operator.Key()); err != nil {
		t.Fatal(err)
	}
	operator.Cluster = g.Hash()
	return operator, g
}

// Must ends the test on an error.
func (s *Solo[N]) Must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// Await waits for a condition.
func (s *Solo[N]) Await(cond func() bool) {
	s.Helper()
	poll := time.NewTicker(5 * time.Millisecond)
	defer poll.Stop()
	for !cond() {
		select {
		case <-poll.C:
		case <-s.Ctx.Done():
			s.Fatal("the condition does not come")
		}
	}
}

// Machines is the hash of all keys of all machines: the whole state that
// protocols see. The table of ids and the decision log are not in it.
func (s *Solo[N]) Machines(state *store.Store) string {
	s.Helper()
	h := sha256.New()
	err := state.View(func(tx machine.Tx) error {
		return tx.Range([]byte("m"), []byte("n"), func(k, v []byte) (bool, error) {
			for _, part := range [][]byte{k, v} {
				h.Write(binary.BigEndian.AppendUint64(nil, uint64(len(part))))
				h.Write(part)
			}
			return true, nil
		})
	})
	s.Must(err)
	return hex.EncodeToString(h.Sum(nil))
}

// Head is where the node's decision log stands.
func (s *Solo[N]) Head(state *store.Store) (h fsm.Head) {
	s.Helper()
	s.Must(state.View(func(tx machine.Tx) (err error) {
		h, err = fsm.ReadHead(tx)
		return err
	}))
	return h
}

// RefusedWith checks that an error is a refusal with a code, a sentence and
// something to do.
func RefusedWith(t testing.TB, err error, code string) {
	t.Helper()
	r, ok := machine.IsRefusal(err)
	if !ok || r.Code != code {
		t.Errorf("refused with %v, want %s", err, code)
		return
	}
	if len(r.Message) < 10 || r.Fix == "" {
		t.Errorf("%s says too little: %q, %q", code, r.Message, r.Fix)
	}
}
