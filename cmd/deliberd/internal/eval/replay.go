package eval

import (
	"bytes"
	"context"
	"fmt"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/simrand"
	"github.com/deliberd/deliberd/machine"
)

// Names of the baselines and methods in a [Report].
const (
	Plurality   = "plurality"
	BestMember  = "best_member"
	Default     = "default"
	OneVote     = "one-vote"
	TrackRecord = "track-record"
	PerArgument = "per-argument"
	Merit       = "merit"
)

// settings holds how each method opens its rounds.
var settings = map[string]deliberatic.OpenBody{
	Default:     {},
	OneVote:     {Influence: deliberatic.OneVote},
	TrackRecord: {Method: deliberatic.TrackRecord},
	PerArgument: {Influence: deliberatic.PerArgument},
	Merit:       {Method: deliberatic.Merit},
}

// UsualMethods lists the methods that are replayed unless others are chosen.
func UsualMethods() []string { return []string{Default, OneVote, TrackRecord, Merit} }

// Options control a replay.
type Options struct {
	Methods    []string   // [UsualMethods] if empty
	TruthEvery int        // report every Nth known truth to the machine; 0 reports none
	Adversary  *Adversary // nil for none
	Limit      int        // replay only the first tasks; 0 replays all
	Seed       uint64     // of the speaking order
	// Progress, unless nil, is called after each round, one call at a time.
	Progress func(done, total int)
}

// reports says whether the nth known truth, counted from 1, is reported to the machine.
func (o Options) reports(nth int) bool { return o.TruthEvery > 0 && nth%o.TruthEvery == 0 }

// Run replays the tasks once for each method, in parallel and with separate state.
// It errs with [CodeNoTruth] if no task can be scored, and with ctx's error if ctx ends.
func Run(ctx context.Context, d *Dataset, o Options) (*Report, error) {
	if len(o.Methods) == 0 {
		o.Methods = UsualMethods()
	}
	if o.Limit > 0 && o.Limit < len(d.Tasks) {
		d = &Dataset{Members: d.Members, Tasks: d.Tasks[:o.Limit], Notes: d.Notes}
	}
	if len(scoredTasks(d)) == 0 {
		return nil, machine.Refuse(CodeNoTruth, "fill in the truth column for at least one task", "no replayed task has a truth, so accuracy cannot be measured")
	}
	if o.Adversary != nil {
		d = o.Adversary.infiltrate(d, o)
	}
	var mu sync.Mutex
	done := 0
	progress := func() {
		mu.Lock()
		defer mu.Unlock()
		if done++; o.Progress != nil {
			o.Progress(done, len(d.Tasks)*len(o.Methods))
		}
	}
	replays := make([]*replay, len(o.Methods))
	group, ctx := errgroup.WithContext(ctx)
	for i, method := range o.Methods {
		group.Go(func() (err error) {
			if replays[i], err = newReplay(d, o, method); err != nil {
				return err
			}
			return replays[i].run(ctx, progress)
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	return newReport(d, o, replays)
}

// replay plays all tasks under one method.
type replay struct {
	method  string
	data    *Dataset
	options Options
	driver  *driver
	random  simrand.Source
	truths  int // tasks with a truth so far
	told    int // outcomes reported so far
	results []result
}

// result is how one round ended. It is zero if nobody answered.
type result struct {
	right    bool
	conflict bool // it took the conflict path
	forecast *deliberatic.Forecast
	credit   deliberatic.CreditUse
}

func newReplay(d *Dataset, o Options, method string) (*replay, error) {
	driver, err := newDriver(len(d.Members))
	return &replay{method: method, data: d, options: o, driver: driver, random: simrand.Source(o.Seed), results: make([]result, len(d.Tasks))}, err
}

func (p *replay) run(ctx context.Context, progress func()) error {
	for i, t := range p.data.Tasks {
		if err := ctx.Err(); err != nil {
			return err
		}
		id, err := p.play(i)
		if err != nil {
			return fmt.Errorf("task %.60q, method %s: %w", t.ID, p.method, err)
		}
		if id != "" {
			p.driver.rounds.forget(id)
		}
		progress()
	}
	return nil
}

// play plays the task with this index, and returns the round's id; empty if nobody answered.
func (p *replay) play(i int) (string, error) {
	t := &p.data.Tasks[i]
	r := &round{driver: p.driver, task: t, adversary: noAdversary, rows: t.answered(), argued: map[int][]argument{}}
	if len(r.rows) == 0 {
		return "", nil
	}
	a := p.options.Adversary
	if a != nil {
		r.adversary, r.quotes = len(p.data.Members)-1, a.quotes && p.method == Merit
	}
	// Each task has its own hour, so a round's id depends only on the task's index.
	p.driver.now = startOfTime + machine.Stamp(i+1)*3_600_000
	r.shuffle(&p.random)
	r.open(settings[p.method])
	if a != nil && a.looksAhead {
		a = r.choose(p.options.TruthEvery > 0)
	}
	if r.claim(); a != nil {
		a.act(r, i)
	}
	v, err := r.conclude()
	if err != nil {
		return "", err
	}
	p.results[i] = result{right: bytes.Equal(v.Answer, encodeAnswer(t.Truth)), conflict: v.Path == deliberatic.PathConflict, forecast: v.Forecast}
	if v.HeadCount != nil {
		p.results[i].credit = v.HeadCount.Credit
	}
	if t.Truth == "" {
		return v.Round, nil
	}
	p.truths++
	if !p.options.reports(p.truths) {
		return v.Round, nil
	}
	p.told++
	return v.Round, r.reportTruth()
}
