// Package workload has clients that use a cluster through its public doors and
// record what they are told. Each request goes to one node, once: what a client
// does not learn is recorded as unknown.
package workload

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// Workload is one way to use a cluster.
type Workload struct {
	Name    string              `json:"name"`
	Summary string              `json:"summary"`
	start   func(*Clients) step // called once a run; all its workers share the step
}

// step makes one request, or a few that belong together.
type step func(context.Context, *worker)

// perWorker starts a workload in which each worker has an S of its own.
func perWorker[S any, P interface {
	*S
	step(context.Context, *worker)
}](cs *Clients) step {
	states := make([]S, len(cs.workers))
	return func(ctx context.Context, w *worker) { P(&states[w.index]).step(ctx, w) }
}

// Workloads are all there are.
var Workloads = []Workload{
	{"acp", "Proposals as compare-and-set registers: responses race expiry, escalation and a human's resolution.", proposals},
	{"agora", "Rounds in which votes race vetoes and the timeout.", votes},
	{"deliberatic", "Clear and contested rounds; their verdicts are read at several nodes and their certificates verified.", perWorker[debater]},
	{"queue", "The decision log as a queue, with consumers that resume at other nodes.", perWorker[consumer]},
	{"coalition", "Sessions whose members keep their receipts and read the log at other nodes.", perWorker[session]},
	{"resubmit", "One signed action goes to several nodes at once, and again later.", perWorker[resubmitter]},
	{"stale-read", "Each write is read at once at all other nodes, a deposed leader among them.", perWorker[prober]},
	{"proofs", "One node proves an answer, and another that its log extends the one that was signed.", perWorker[auditor]},
	{"ordered", "Writes that do not wait for attestation, and consumers that resume ordered streams and undo what is revoked.", perWorker[speculator]},
	{"writes", "Attested writes in quick succession at correct nodes, each repeated until it has a response; they measure throughput and waits.", func(*Clients) step { return writeBurst }},
}

// Node is a node's door.
type Node struct{ Name, URL string }

// Config says whom the clients speak to, and how.
type Config struct {
	Nodes      func() []Node          // the members at this moment, running or not; never none
	Faulty     func(name string) bool // whether a node attacks or has changed data; nil: none does
	Operator   *client.Identity       // who owns the workloads' principals
	Others     []*client.Identity     // the other operators: only they read the Coalitions of their nodes
	AdminToken string                 // of all nodes; it opens Coalitions
	HTTP       *http.Client
	Recorder   *history.Recorder

	Workloads []string      // by name; they share the clients evenly
	Clients   int           // 100 at most
	Seed      uint64        // fixes each client's choices
	Timeout   time.Duration // of one request
	Think     time.Duration // the mean pause of a client between two steps
}

// Clients are the registered principals of a run.
type Clients struct {
	cfg     Config
	author  *client.Identity // opens proposals and rounds
	human   *client.Identity // resolves escalations
	workers []*worker
	genesis membership.Genesis
	running sync.WaitGroup // the workers, and requests that they do not wait for
}

// domain is where all principals hold the same authority.
const domain = "jepsen"

// Register makes the principals known to a cluster that is ready, and lifts their quotas.
func Register(ctx context.Context, cfg Config) (*Clients, error) {
	cs := &Clients{cfg: cfg}
	operator, err := cs.patient(cfg.Operator, cfg.Nodes()...)
	if err != nil {
		return nil, err
	}
	var group errgroup.Group
	add := func(to **client.Identity, name string, kind machine.PrincipalKind) {
		group.Go(func() (err error) {
			*to, err = register(ctx, operator, name, kind)
			return err
		})
	}
	group.Go(func() error { return liftQuota(ctx, operator, cfg.Operator.ID) })
	group.Go(func() error {
		answer, err := client.Query(ctx, operator, membership.QueryGenesis, membership.None{})
		cs.genesis = answer.Genesis
		return err
	})
	add(&cs.author, "author", machine.Agent)
	add(&cs.human, "human", machine.Human)
	for i := range cfg.Clients {
		w := &worker{Clients: cs, index: i, workload: cfg.Workloads[i%len(cfg.Workloads)], random: rand.New(rand.NewPCG(cfg.Seed, uint64(i))), doors: map[door]*client.Client{}}
		cs.workers = append(cs.workers, w)
		add(&w.agent, fmt.Sprint("agent-", i), machine.Agent)
	}
	return cs, group.Wait()
}

func register(ctx context.Context, operator *client.Client, name string, kind machine.PrincipalKind) (*client.Identity, error) {
	id, err := client.NewIdentity(name)
	if err != nil {
		return nil, err
	}
	id.Cluster = operator.Me().Cluster
	body, err := registry.NewRegister(id.Cluster, operator.Me().ID, name, kind, "", id.Key())
	if err != nil {
		return nil, err
	}
	if _, _, err := client.Do(ctx, operator, registry.KindRegister, body); err != nil {
		return nil, err
	}
	one := registry.NewDecimal("1")
	if _, _, err := client.Do(ctx, operator, registry.KindGrant, registry.Grant{Principal: name, Pattern: domain, Authority: one, Trust: one}); err != nil {
		return nil, err
	}
	return id, liftQuota(ctx, operator, name)
}

func liftQuota(ctx context.Context, operator *client.Client, name string) error {
	_, _, err := client.Do(ctx, operator, registry.KindQuota, registry.SetQuota{Principal: name, Quota: &machine.Quota{Actions: 1e9, Bytes: 1e12, Open: 1e9}})
	return err
}

// patient is a client that keeps trying, for what comes before and after the recorded operations.
func (cs *Clients) patient(who *client.Identity, nodes ...Node) (*client.Client, error) {
	var urls []string
	for _, n := range nodes {
		urls = append(urls, n.URL)
	}
	return client.New(urls, client.As(who), client.WithHTTP(cs.cfg.HTTP), client.WithPatience(time.Minute))
}

// Run has all clients work until ctx ends.
func (cs *Clients) Run(ctx context.Context) {
	for _, load := range Workloads {
		if !slices.Contains(cs.cfg.Workloads, load.Name) {
			continue
		}
		step := load.start(cs)
		for _, w := range cs.workers {
			if w.workload == load.Name {
				cs.running.Go(func() { w.run(ctx, step) })
			}
		}
	}
	cs.running.Wait()
}
