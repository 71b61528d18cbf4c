package longrun

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/raftpath"
)

var (
	duration = flag.Duration("duration", 0, "how long the cluster runs, such as 2h; without it the test is skipped")
	rate     = flag.Float64("rate", 0.4, "decisions a second, of all kinds together")
	faulty   = flag.Bool("faults", true, "kill, restart and pause nodes")
	program  = flag.String("program", "", "the deliberd program that the nodes run (default: build the working tree)")
	out      = flag.String("out", "", "directory for samples.jsonl and the nodes' logs (default: a new temporary one, which is kept)")
)

const (
	operator    = "operator"
	minDuration = 3 * time.Minute
	sampleCount = 700
)

// period is the time between two faults and between two backups, and the retention age.
func period() time.Duration { return max(*duration/24, 30*time.Second).Round(time.Second) }

// run is the cluster, and what has happened to it.
type run struct {
	*cluster.Cluster
	ledger
	t      *testing.T
	dir    string // for keys and backups
	began  time.Time
	spared []string // the nodes that are never restarted, because a restart would hide a leak
}

func TestLongRun(t *testing.T) {
	testmode.E2E(t)
	if *duration == 0 {
		t.Skip("takes hours: run it with .ci/extended longrun")
	}
	if *duration < minDuration || !(*rate > 0 && *rate <= 1000) {
		t.Fatalf("give a -duration of at least %v, and a -rate above 0 and up to 1000", minDuration)
	}
	if end, ok := t.Deadline(); ok && time.Until(end) < *duration {
		t.Fatal("go test would end the run early: add -timeout 0")
	}
	r := start(t)
	kinds, sampler := r.kinds(), r.newSampler()

	r.began = time.Now()
	ctx, cancel := context.WithTimeout(t.Context(), *duration)
	defer cancel()
	var all sync.WaitGroup
	all.Go(func() { r.load(ctx, kinds) })
	all.Go(func() { every(ctx, 13*time.Second, r.reread) })
	all.Go(func() { every(ctx, period(), r.backUp) })
	all.Go(func() { every(ctx, 1300*time.Millisecond, sampler.control.measure) })
	all.Go(func() { every(ctx, max(*duration/sampleCount, 2*time.Second), sampler.take) })
	for i := range r.All() {
		all.Go(func() { r.follow(ctx, i) })
	}
	if *faulty {
		all.Go(func() { r.injectFaults(ctx) })
	}
	all.Wait()

	trends := sampler.trends(r.spared, names(r.All()))
	t.Log("\n" + table(trends))
	for _, trend := range trends {
		if trend.verdict() != flat {
			t.Errorf("%s: %s", trend.name, trend.verdict())
		}
	}
	r.checkProgress(kinds)
	r.checkProcesses()
	r.checkArchives()
}

// start founds the cluster, registers the principals and switches retention on.
func start(t *testing.T) *run {
	r := &run{t: t, dir: t.TempDir(), began: time.Now()}
	if *program == "" {
		*program = releases.CurrentProgram(t)
	}
	binary, err := filepath.Abs(*program)
	r.must(err)
	if *out == "" {
		*out, err = os.MkdirTemp("", "deliberd-longrun-")
		r.must(err)
	}
	r.must(os.MkdirAll(*out, 0o755))

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	unused := errors.New("the faults are signals")
	r.Cluster, err = cluster.Start(ctx, cluster.Config{
		Binary: binary, Nodes: 4, Seed: uint64(testmode.Seed(t)), LogDir: *out, Recorder: history.NewRecorder(),
		Election: raftpath.DefaultTiming.Election, Sampling: 2 * time.Second,
		Missing: cluster.Missing{cluster.Namespaces: unused, cluster.Disks: unused, cluster.Syncs: unused},
		// By default, a light load would compact Raft's log only once an hour.
		Env: []string{"DELIBERD_SNAPSHOT_ENTRIES=1024", "DELIBERD_COALITION_START=admin"},
	})
	r.must(err)
	t.Cleanup(func() { r.must(r.Close()) })
	r.spared = spare(r.All())
	r.must(r.Operator.Create(filepath.Join(r.dir, operator+".json")))

	s := r.session(ctx, 0, t.Fatalf)
	unlimited := object{"actions_per_hour": 1e9, "bytes_per_hour": 1e12, "open": 1e9}
	s.Do(operator, "registry.quota", object{"principal": operator, "quota": unlimited})
	for _, id := range session.Agents {
		r.command(s, "agent", "new", id)
		r.command(s, "agent", "register", id)
		s.Do(operator, "registry.grant", object{"principal": id, "pattern": "ops.*", "authority": "0.9", "trust": "0.9"})
		s.Do(operator, "registry.quota", object{"principal": id, "quota": unlimited})
	}
	r.command(s, "retention", "set", period().String())
	r.note("seed %d; %v are never restarted; samples and logs are in %s", testmode.Seed(t), r.spared, *out)
	return r
}

func (r *run) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *run) note(format string, args ...any) {
	fmt.Fprintf(r.t.Output(), "%8v  %s\n", time.Since(r.began).Round(time.Second), fmt.Sprintf(format, args...))
}

// every calls do at multiples of an interval until ctx ends. It leaves out the times that pass during a call.
func every(ctx context.Context, interval time.Duration, do func(turn int)) {
	began := time.Now()
	for turn := 0; sleep.For(ctx, interval-time.Since(began)%interval) == nil; turn++ {
		do(turn)
	}
}

func names(nodes []*cluster.Node) (all []string) {
	for _, n := range nodes {
		all = append(all, n.Name)
	}
	return all
}
