package jepsen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/nemesis"
	"github.com/deliberd/deliberd/jepsen/report"
	"github.com/deliberd/deliberd/jepsen/workload"
	"github.com/deliberd/deliberd/machine"
)

// ScheduleFile is the schedule in a run's folder. Beside it are the report and the nodes' logs.
const ScheduleFile = "schedule.yaml"

const (
	startLimit     = 2 * time.Minute // for a cluster to get ready
	requestTimeout = 4 * time.Second
)

// Harness runs schedules.
type Harness struct {
	Binary  string              // absolute path of the program that the nodes run
	Env     []string            // more of their environment, as NAME=VALUE
	Missing cluster.Missing     // from cluster.Probe; faults that need one of these are skipped
	OnFault func(history.Fault) // hears of each when it has ended, one at a time; may be nil
}

// Run carries out a schedule on a new cluster and writes its report into dir, which
// must be empty or missing. Violations are in the result; an error is the harness's own,
// or ctx's. Run heals and cleans up then too, and the report has the history so far.
func (h Harness) Run(ctx context.Context, s Schedule, dir string) (*report.Run, error) {
	if err := s.Check(); err != nil {
		return nil, err
	}
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		return nil, machine.Refuse(machine.CodeAlreadyExists, "name another folder", "%s is not empty", dir)
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(dir, ScheduleFile), s.Encode(), 0o644); err != nil {
		return nil, err
	}
	starting, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	recorder := history.NewRecorder()
	recorder.History().Demands = s.demands()
	c, err := cluster.Start(starting, cluster.Config{Binary: h.Binary, Env: h.Env, Missing: h.Missing, Nodes: s.Nodes, Operators: s.Operators, Seed: s.Seed, Election: s.Election, LogDir: dir, Recorder: recorder})
	if err != nil {
		return nil, cmp.Or(ctx.Err(), fmt.Errorf("the cluster did not start: %w", err))
	}
	clients, err := workload.Register(starting, workload.Config{Nodes: doors(c), Faulty: c.Faulty, Operator: c.Operator, Others: c.Others, AdminToken: c.AdminToken, HTTP: c.HTTP, Recorder: recorder,
		Workloads: s.Workloads, Clients: s.Clients, Seed: s.Seed, Timeout: requestTimeout, Think: s.Think})
	if err == nil {
		err = h.exercise(ctx, s, c, clients)
	}
	err = errors.Join(cmp.Or(ctx.Err(), err), c.Close(), recorder.ReadTraces(os.DirFS(dir)))
	run := report.Judge(recorder.History(), string(s.Encode()))
	return run, errors.Join(err, run.Write(dir))
}

func doors(c *cluster.Cluster) func() []workload.Node {
	return func() (nodes []workload.Node) {
		for _, n := range c.Members() {
			nodes = append(nodes, workload.Node{Name: n.Name, URL: n.URL})
		}
		return nodes
	}
}

// exercise has the clients work through all faults and until the cluster has recovered, and then reads the nodes' logs.
func (h Harness) exercise(ctx context.Context, s Schedule, c *cluster.Cluster, clients *workload.Clients) error {
	working, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { clients.Run(working) })
	defer running.Wait()
	defer stop()

	problems, err := h.inject(ctx, s, c)
	if err != nil {
		return err
	}
	recovery := &history.Recovery{Bound: s.Recovery, Problems: problems}
	for _, n := range c.Members() {
		if s.Progress == 0 || !c.Faulty(n.Name) {
			recovery.Members = append(recovery.Members, n.Name)
		}
	}
	bounded := func(step func(context.Context) error) {
		ctx, cancel := context.WithTimeout(ctx, s.Recovery)
		defer cancel()
		if err := step(ctx); err != nil {
			recovery.Problems = append(recovery.Problems, err.Error())
		}
	}
	recovery.Healed = c.Recorder.Now()
	await, collect := c.AwaitLevel, clients.Collect
	if s.Progress > 0 { // after a long attack, the others distrust the attacker for minutes
		await, collect = c.AwaitCorrect, clients.CollectCorrect
	}
	bounded(func(ctx context.Context) error { return await(ctx, c.LongestLog(ctx)+1) })
	recovery.Converged = c.Recorder.Now()

	stop()
	running.Wait()
	bounded(collect)
	if ctx.Err() == nil {
		c.Recorder.With(func(h *history.History) { h.Recovery = recovery })
	}
	return ctx.Err()
}

// inject returns when the duration is over and all faults have ended, and lists those
// that did not heal. A fault that would be the sixth at a time waits for another to end.
func (h Harness) inject(ctx context.Context, s Schedule, c *cluster.Cluster) (problems []string, err error) {
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	var (
		faults   errgroup.Group
		mu       sync.Mutex
		injector = nemesis.NewInjector(c)
		began    = time.Now()
		end      = began.Add(s.Duration)
	)
	faults.SetLimit(maxOverlap)
	for i, f := range s.Faults {
		if !cluster.Sleep(ctx, f.At-time.Since(began)) {
			break
		}
		faults.Go(func() error {
			var record history.Fault
			var err error
			if s.prolongs(i) {
				record, err = injectProlonged(ctx, c, injector, f, s.Recovery)
			} else {
				record, err = injector.Inject(ctx, f)
			}
			if err != nil && ctx.Err() == nil { // what depends on the cluster is tried until ctx ends
				giveUp()
				return fmt.Errorf("the harness failed at %s: %w", f.Nemesis, err)
			}
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				problems = append(problems, fmt.Sprintf("%s %v did not heal: %v", f.Nemesis, record.Nodes, err))
			}
			if h.OnFault != nil {
				h.OnFault(record)
			}
			return nil
		})
		if latest := time.Now().Add(2 * f.For); latest.After(end) { // some wait twice
			end = latest
		}
	}
	// A change of the membership takes as long as other faults hold it up, and then the bound at most.
	defer time.AfterFunc(time.Until(end)+s.Recovery, giveUp).Stop()
	cluster.Sleep(ctx, s.Duration-time.Since(began))
	err = faults.Wait()
	return problems, err
}
