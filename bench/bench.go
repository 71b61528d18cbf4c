// Package bench measures deliberd beside bare hashicorp/raft on the same stores, and
// beside any other replicated store that implements [Cluster].
//
// All clusters run in this process and take turns at the same writes, so that what
// drifts on the machine weighs on all alike. Everything is restarted several times,
// and a restart counts as one observation. docs/internals/bench.md describes the method and
// its limits.
//
// # Method
//
// deliberd orders an action only once, so each of its rows gets other responses of the same shape; the other systems
// get those of its first row.
//
// Bare Raft and etcd use their default batching. CometBFT's defaults pause between blocks, so it is tuned:
// timeout_commit and flush_throttle_timeout are 0; peer_gossip_sleep_duration is 1 ms; create_empty_blocks, recheck and
// pex are off; send_rate and recv_rate are 1 GiB/s; the mempool's size is 100,000; and it uses goleveldb without an
// indexer.
//
//   - All clusters run in one process, on one disk, over loopback. They take turns in the order A B C, C B A, after one
//     warm-up turn per load. Tuned CometBFT polls its peers even when idle, which would slow the others, so it runs
//     alone after them, with the same writes.
//   - With one client and with --clients, the load is a closed loop: each client waits for its response. At --rate it
//     is an open loop, and latency counts from a write's scheduled time, so it includes stalls and the lateness of Go's
//     timers.
//   - After each turn, the followers catch up, deliberd attests its log, and deliberd and etcd write their state. That
//     counts toward CPU time and allocations only.
//   - CPU time and allocations are those of the whole process: all nodes, the clients, and the idle clusters'
//     heartbeats.
//   - deliberd is measured only once all its nodes reach each other directly, and report no problem with each other.
//   - A restart creates new clusters, begins with a different system, and yields one value for each figure and each
//     ratio. The tables show medians, so a ratio need not equal the quotient of its figures.
//   - Confidence intervals come from the sign test. With six to eight restarts the interval is the range of the values.
//     With fewer there is none.
//   - A measurement is repeated if a leader changes during it, or deliberd does not start within a minute. A write that
//     is refused with busy is sent again, and the wait counts toward its latency. Over HTTP that ends after 10 s; in
//     process it does not. Any other failed write fails the run.
//
// # Verdict latency
//
// Each round has five agents, two positions, one support and one challenge. Only its last action is timed, so the
// figures exclude the agents' thinking time and phase timeouts. The table "against a baseline" compares the first two
// rows without any delay.
//
//   - "bare Raft, at the leader". Start: Apply is called. End: it returns; this control needs one round trip.
//   - "fast verdict, at the leader". Start: the moderator resolves a clear round that is already confirmed. End: the
//     ordered response returns the verdict.
//   - "fast verdict, at all nodes". Start: the same. End: a subscriber to ordered events at each node has the verdict.
//   - "contested verdict, at all nodes". Start: the last participant of a contested round sends done. End: that action
//     is attested, PBFT has decided, Raft has ordered the certificate, and a subscriber at each node has the verdict.
//   - "attested write, at the leader". Start: a default Go client sends a write to the leader over HTTP. End: it has
//     the attested response.
//   - "attested write, at all nodes". Start: the same. End: the status of each node also shows the write as attested.
//   - "attested write, via a follower". Start: the client sends a write to a follower. End: it has the attested
//     response.
//   - "CometBFT, at the leader". Start: a write enters the mempool of the next block's proposer. End: that validator
//     has committed the block.
//   - "CometBFT, at all nodes". Start: the same. End: each validator has committed it.
//   - "CometBFT, via a follower". Start: a write enters another validator's mempool. End: that validator has committed
//     the block.
//
// Each of these writes follows a pause of ten delays, so the cluster is idle. Only the node that took the request has a
// client waiting for attestation. The other nodes of both systems are polled every 2 ms after the response, which can
// add that much to "at all nodes".
//
// For the delay table, nodes open all connections through a dialer that delays every byte by --delay in both
// directions. CometBFT takes no dialer, so each pair of validators has a proxy with the same delay. Clients are not
// delayed. A run fails if any pair of deliberd nodes or of validators did not connect in this way, or if any response
// arrives sooner than the delay allows. The results include CPU time, disk time and timer latency, whose share shrinks
// as the delay grows.
//
// deliberd dev --demo prints longer times, because it also times the agents' confirmations or done actions, each
// signed, sent over HTTP and attested.
//
// # Distant nodes under load
//
// This table is the closest to a deployment. Every byte between two nodes is delayed by --distance, in the same way as
// above. Writes arrive in an open loop at --rate, and go to the four nodes in turn, so three of four go to a follower.
// deliberd gets them from default Go clients over HTTP, and CometBFT in process. Each system runs alone, with the same
// writes, for one second of warm-up and four measured seconds. The least possible latency is three delays at the
// leader, and four elsewhere.
//
// Four nodes and their clients nearly fill two slow cores at that rate, so the table includes the wait for a core. In
// virtual time, where computing takes none and a disk sync up to 2 ms, the same rate and distance give a p50 of 4.7
// delays and a p99 of 5.4:
//
//	go test -tags byzantine -v ./internal/testkit/virtual -run UnderLoadWaits
//
// # Coalition throughput
//
// --clients members of one Coalition, at most 256, send envelopes of 1 KiB over A2A to all four nodes, and wait for
// each signed receipt. Both baselines use one core. The ingest floor reads an envelope, checks its schema, verifies it
// and hashes it with package coalition; this floor rises when that package gets faster. The library floor canonicalizes
// it with gowebpki/jcs, hashes it, and verifies one signature with crypto/ed25519.
//
// # Cluster size
//
// --voters lists the sizes at which deliberd runs alone, in process, in every second restart. Latencies are those of
// one client; throughput and CPU time those of --clients. All voters share the machine's cores, so CPU time per voter
// is the figure that carries over to a deployment. Each client sends --each writes after the warm-up. The last column
// divides the CPU time per voter by that with four voters in the same restart.
//
// Every two voters exchange messages even when idle, so 31 of them can fill two slow cores. Their timeouts then expire,
// and the retries keep the cores full. A size above four is given up if it has no steady leader in five attempts, twice
// does not start, or is not measured within 15 minutes. The report then gives the reason instead of figures.
//
// # Where the time goes
//
// Four nodes and their clients share two cores, so these figures mostly reflect CPU time. The shares are from CPU
// profiles of the Go benchmarks, which collect garbage less often than a node does.
//
//   - one client: A write takes 12 disk syncs, 8 signed statements, 20 signature checks and 31 messages between nodes.
//     Checking and applying the entry takes about 19%, signing and checking statements 15%, messages 15%, disk writes
//     11% and the HTTP server 7%.
//   - 500 writes a second: About six writes share an entry. The cores are busy for three quarters of the time or more,
//     so a write mostly waits for them and for the entry before its own.
//   - 256 clients: The HTTP server with admission takes 28%, of which the first signature check is 9%. Applying the
//     rules on four nodes takes 16%, the followers' checks 15%, the client 13% and attestation 5%.
//   - 31 voters: Attestation takes 21%, half of it for checking statements. Messages take 20%, applying 18% and
//     checking actions 11%.
//   - Coalition envelopes, on an AMD EPYC: Applying takes 32%, HTTP and receipts about 20%, and the envelopes'
//     signatures 15%. These are checked one by one, because a batch check would accept signatures that strict verifiers
//     refuse.
//
// These savings are not worth their cost:
//
//   - one sync for an entry and its seen: The gain is at most 6% of one client's latency, measured without that sync. A
//     key's journal must hold all that the key has signed, so it cannot share Raft's file.
//   - cheaper checks of statements: The gain is at most 20% of that latency, measured without any check; 3% with a
//     precomputed table for each key. Of four voters, each checks two statements at a time, which is too few for a
//     batch. Tables need verification code of our own.
//   - statements in Raft's frames: The gain is at most 3 of the 31 messages. Only a follower's seen to the leader has
//     such a frame, which would have to wait for it.
//   - parsing an action once on each node: The gain is under 3% of the CPU time, which is all parsing of actions. A
//     node would have to keep refused and repeated actions in memory.
//   - eight uncommitted entries on long links: The gain is 0.2 one-way delays in virtual time, and a loss on busy
//     cores. One burst of expensive actions could get an honest leader replaced.
//   - joining a client's concurrent calls into one batch: The gain is 15 to 25% more writes, but only for callers that
//     share one Go client. A node runs a batch in sequence and responds once, so one slow call would hold up the others,
//     unless clients and nodes negotiated streamed responses.
//
// # Profiles and Go benchmarks
//
// Samples carry two labels. part is writes, verdicts, distant, coalition, voters or disk. cluster marks the goroutines
// of the systems that run side by side: 0 is deliberd, 1 bare Raft and 2 etcd. CometBFT has part=isolated.
//
//   - Write measures CPU time, allocations and bytes per write, for one client, 256 clients and 500 writes a second,
//     ordered and attested.
//   - Distant measures the same with 40 ms between the nodes, and the latency in one-way delays.
//   - Voters measures the same for 256 clients and 4 to 31 voters, and the CPU time per voter.
//   - Coalition measures the same per envelope.
//   - RespondSerial measures single writes, alternating with a bare Raft Apply.
//   - FastVerdict, ConflictVerdict measures verdicts without a delay, compared with a bare Apply and a bare exchange of
//     signed votes.
//   - Attested measures the cost of signing the log.
//   - LineInARoom measures CPU time and allocations of one line in a room; use -benchtime 150x.
//   - ResolvedProposals measures memory and file size after many proposals (Linux).
package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"time"

	"github.com/deliberd/deliberd/machine"
)

// Nodes is the size of the clusters that are compared: the smallest that tolerates a Byzantine node.
const Nodes = 4

// Codes of this package's errors, besides "usage" for wrong [Options].
const (
	CodeUnsteady   = "unsteady"    // every attempt at a measurement was too slow or had a change of leader
	CodeNotDelayed = "not_delayed" // an answer came sooner than the injected delay allows
)

const (
	subjectName  = "deliberd"
	attestedName = "deliberd, attested"
	defaultName  = "deliberd, HTTP, attested"
	attempts     = 5 // at one measurement
	attemptLimit = 15 * time.Minute
)

// A cluster that overloads its machine may never recover, so its start has a limit too. Waiting for a limit takes
// long, so a measurement is given up after two slow starts, or after one attempt that has reached its limit.
const (
	startLimit = time.Minute
	slowStarts = 2
)

var (
	errSlowStart   = errors.New("the cluster did not start in time")
	errSlowAttempt = errors.New("the measurement did not end in time")
)

// Write is one operation of the workload.
type Write struct {
	Text   []byte         // a signed ACP response, which other systems store as it is
	action machine.Action // the same, parsed
	verify func() error   // checks its signature
}

// Writer is one way to write to a cluster, and one row of the report.
type Writer struct {
	Name string
	// Write returns once a quorum has the write on disk and the leader has applied
	// it. It is called concurrently.
	Write func(context.Context, Write) error
}

// Cluster is [Nodes] running nodes of one system.
type Cluster interface {
	// Writers all write at the node that led when the cluster had started.
	Writers() []Writer
	// Settle waits until every node has applied all acknowledged writes.
	Settle(context.Context) error
	// Steady reports whether that node has led all the time.
	Steady() bool
	Close() error
}

// System starts a cluster with its data in dir, which does not exist yet, and
// returns once it has a leader.
type System func(ctx context.Context, dir string) (Cluster, error)

// Peers are the systems to measure besides deliberd and bare Raft.
type Peers struct {
	// Alternating systems run beside deliberd and take turns with it.
	Alternating []System
	// Isolated systems use CPU time while idle, which would slow the others. Each gets
	// the same writes afterwards, while no other cluster runs.
	Isolated []System
	// Delayed systems run alone, and open every connection between nodes through the [Route].
	// Each has two writers: one at the node that proposes next, and one at another node.
	// A third, which writes at each node in turn, gives it a row in [Report.Distant].
	Delayed []func(Route) System
}

// Route returns the address that node from must dial to reach node to, which listens on
// address. It is not safe for concurrent use.
type Route func(from, to int, address string) (string, error)

// Run is [Compare] with alternating peers only.
func Run(ctx context.Context, o Options, progress func(restart int), peers ...System) (*Report, error) {
	return Compare(ctx, o, progress, Peers{Alternating: peers})
}

// Compare measures deliberd, bare Raft and the peers, and saves the report if o.Out is set.
// progress is called as each restart begins, counted from 1. One failed write fails the run.
func Compare(ctx context.Context, o Options, progress func(restart int), peers Peers) (_ *Report, err error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	stop, err := startProfile(o.CPUProfile)
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, stop()) }()
	r := newReport(o)
	for n := range o.Restarts {
		progress(n + 1)
		if err := r.restart(ctx, n, peers); err != nil {
			return nil, err
		}
	}
	r.Targets = r.targets()
	if o.Out == "" {
		return r, nil
	}
	return r, r.save(o.Out)
}

// restart runs each part of the benchmark on new clusters, and adds its results.
func (r *Report) restart(ctx context.Context, n int, peers Peers) (err error) {
	for _, part := range []struct {
		name    string
		due     bool
		measure func(context.Context) error
	}{
		{"writes", true, func(ctx context.Context) error { return r.measureWrites(ctx, n, peers) }},
		{"verdicts", r.Options.Verdicts > 0, func(ctx context.Context) error { return r.measureVerdicts(ctx, peers) }},
		{"distant", r.Options.Rate > 0 && r.Options.Distance > 0, func(ctx context.Context) error { return r.measureDistant(ctx, peers) }},
		{"coalition", r.Options.Envelopes > 0, r.measureCoalition},
		{"voters", n%2 == 0, func(ctx context.Context) error { return r.measureVoters(ctx, n) }},
		{"disk", r.Options.Decisions > 0 && n == 0, r.measureDisk},
	} {
		if part.due && err == nil {
			pprof.Do(ctx, pprof.Labels("part", part.name), func(ctx context.Context) { err = part.measure(ctx) })
		}
	}
	return err
}

// onNewClusters calls measure with a new cluster of each system, and begins again if deliberd
// does not start in time or a leader has changed meanwhile. what names the measurement if no attempt is steady.
func onNewClusters(ctx context.Context, what, scratch string, systems []System, measure func(context.Context, []Cluster) error) (err error) {
	for made, slow := 0, 0; made < attempts && slow < slowStarts && !errors.Is(err, errSlowAttempt); made++ {
		var again bool
		if again, err = attempt(ctx, scratch, systems, measure); !again {
			return err
		}
		if errors.Is(err, errSlowStart) {
			slow++
		}
	}
	message := fmt.Sprintf("every attempt to measure %s was too slow or had a change of leader", what)
	if err != nil {
		message += fmt.Sprintf(" (the last one failed: %v)", err)
	}
	return machine.Refuse(CodeUnsteady, "run it on a quieter machine or with fewer --clients", "%s", message)
}

func attempt(ctx context.Context, scratch string, systems []System, measure func(context.Context, []Cluster) error) (again bool, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, attemptLimit, errSlowAttempt)
	defer cancel()
	dir, err := os.MkdirTemp(scratch, "deliberd-bench-")
	if err != nil {
		return false, machine.Refuse("usage", "name a writable directory with --scratch", "%v", err)
	}
	clusters, errs := make([]Cluster, len(systems)), make([]error, len(systems))
	together(len(systems), func(i int) {
		pprof.Do(ctx, pprof.Labels("cluster", fmt.Sprint(i)), func(ctx context.Context) {
			clusters[i], errs[i] = systems[i](ctx, filepath.Join(dir, fmt.Sprint(i)))
		})
	})
	err = errors.Join(errs...)
	again = errors.Is(err, errSlowStart)
	if err == nil {
		err = measure(ctx, clusters)
		again = ctx.Err() == nil && slices.ContainsFunc(clusters, func(c Cluster) bool { return !c.Steady() })
	}
	if err != nil && errors.Is(context.Cause(ctx), errSlowAttempt) {
		again, err = true, fmt.Errorf("%w: %w", errSlowAttempt, err)
	}
	for i, c := range clusters {
		if errs[i] == nil {
			err = errors.Join(err, c.Close())
		}
	}
	return again, errors.Join(err, os.RemoveAll(dir))
}

// Await polls until done is true. If ctx ends first, the error names what was awaited.
func Await(ctx context.Context, what string, done func() bool) error {
	poll := time.NewTicker(2 * time.Millisecond)
	defer poll.Stop()
	for !done() {
		select {
		case <-poll.C:
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", what, context.Cause(ctx))
		}
	}
	return nil
}
