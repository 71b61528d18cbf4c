package raftpath

import (
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/align"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/catchup"
	"github.com/deliberd/deliberd/raftpath/internal/dumps"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/raftlog"
	"github.com/deliberd/deliberd/raftpath/internal/reserve"
	"github.com/deliberd/deliberd/raftpath/internal/submit"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/watch"
)

// This file connects the parts. Each gets only what is listed here, and none can import this package.

// connect makes the parts, each after those that it uses.
func (p *Path) connect() {
	p.tasks = tasks.NewRunner(p.silence)
	p.ctx = p.tasks.Ctx
	p.debts.self = p.id
	p.offers.init()
	p.connectState()
	p.connectLog()
	p.connectCatchUp()
	p.connectRequests()
	p.connectWatch()
}

func (p *Path) connectState() {
	cfg, view := &p.cfg, nodeView{p}
	p.watch = &raftlog.Watchdog{
		Limit: cfg.Timing.DiskStall,
		Work:  p.gauges.Work,
		Late: func(what string, after time.Duration) {
			p.log.Error("disk stalls", "err", raftlog.Stall(what, after))
			p.mute(true)
		},
		Over: func() { p.mute(false) },
	}
	p.dumps = &dumps.Set{Store: cfg.Store, Prover: cfg.Prover, Tasks: p.tasks, Log: p.log, MakesDumps: p.makesDumps}
	hooks := apply.Hooks{
		OnStaged:      cfg.OnStaged,
		OnApplied:     cfg.OnApplied,
		OnFinal:       view.onFinal,
		OnRevoking:    cfg.OnRevoking,
		OnRevoked:     cfg.OnRevoked,
		OnTransaction: cfg.OnTransaction,
		OnSettled:     p.gauges.Settled,
		OnOrdering:    view.onOrdering,
	}
	p.state = &apply.State{
		Store:       cfg.Store,
		Applier:     cfg.Applier,
		Inspector:   p.inspector,
		Tasks:       p.tasks,
		Log:         p.log,
		Provisional: cfg.Provisional,
		FinalAtOnce: !cfg.Provisional || cfg.Prover == nil,
		Resettable:  p.resettable,
		BeginWork:   p.watch.Begin,
		MakesDumps:  p.makesDumps,
		TakeDump:    p.dumps.Take,
		Hooks:       hooks,
	}
}

func (p *Path) connectLog() {
	cfg, view := &p.cfg, nodeView{p}
	p.keeper = &raftlog.Keeper{Store: cfg.Store, State: p.state, Tasks: p.tasks}
	p.homes = &raftlog.Homes{
		Store:  cfg.Store,
		State:  p.state,
		Keeper: p.keeper,
		Watch:  p.watch,
		Tasks:  p.tasks,
		Log:    p.log,
		InUse:  view.diskInUse,
		OnLost: p.logLost,
	}
	p.flusher = &raftlog.Flusher{
		Store:        cfg.Store,
		State:        p.state,
		Keeper:       p.keeper,
		Tasks:        p.tasks,
		TrailingLogs: cfg.Timing.TrailingLogs,
		NeededFrom:   p.dumps.NeededFrom,
		Work:         p.gauges.Work,
	}
	p.aligner = &align.Aligner{
		ID:        p.id,
		Host:      cfg.Host,
		State:     p.state,
		Homes:     p.homes,
		Tasks:     p.tasks,
		Log:       p.log,
		Heartbeat: cfg.Timing.Heartbeat,
	}
}

func (p *Path) connectCatchUp() {
	cfg, view := &p.cfg, nodeView{p}
	p.fetcher = catchup.NewClient(catchup.Config{
		ID:           p.id,
		Host:         cfg.Host,
		Store:        cfg.Store,
		Prover:       cfg.Prover,
		Node:         view,
		State:        p.state,
		Keeper:       p.keeper,
		Dumps:        p.dumps,
		Tasks:        p.tasks,
		Log:          p.log,
		Members:      cfg.Members,
		Ticker:       cfg.Ticker,
		OnProgress:   cfg.OnProgress,
		OnReplaced:   cfg.OnReplaced,
		OnRevoked:    cfg.OnRevoked,
		RPC:          cfg.Timing.RPC,
		FrameTimeout: cfg.Timing.CatchUp,
	})
	p.feeder = &catchup.Server{
		Store:        cfg.Store,
		Prover:       cfg.Prover,
		State:        p.state,
		Dumps:        p.dumps,
		Tasks:        p.tasks,
		Leader:       view.openGroupLeader,
		Group:        p.plainGroup,
		RPC:          cfg.Timing.RPC,
		FrameTimeout: cfg.Timing.CatchUp,
	}
}

func (p *Path) connectRequests() {
	cfg, view := &p.cfg, nodeView{p}
	p.reserve = &reserve.Reserve{Draw: cfg.Store.Draw, Remedy: cfg.Remedy, Quorum: p.quorumOfDisks}
	p.admission = &propose.Admission{Admit: cfg.Admit, Check: p.ownCheck(), Tasks: p.tasks}
	p.calls = &submit.LeaderCalls{Host: cfg.Host, Tasks: p.tasks, LeaderNow: p.leaderNow}
	p.submitter = &submit.Submitter{
		ID:         p.id,
		Store:      cfg.Store,
		State:      p.state,
		Tasks:      p.tasks,
		Check:      p.ownCheck(),
		Election:   cfg.Timing.Election,
		LeaderNow:  p.leaderNow,
		Votes:      p.votes,
		Resettable: p.resettable,
		Follows:    p.followsOnReserve,
		Reserve:    p.reserve,
		OfferHere:  view.offer,
		Forwards:   submit.NewForwarder(p.tasks, p.calls),
	}
	p.reads = &submit.Reads{
		ID:        p.id,
		State:     p.state,
		Tasks:     p.tasks,
		Calls:     p.calls,
		Election:  cfg.Timing.Election,
		LeaderNow: p.leaderNow,
		Confirmed: view.confirmed,
	}
}

func (p *Path) connectWatch() {
	cfg, view := &p.cfg, nodeView{p}
	p.watched = &watch.List{
		ID:        p.id,
		Host:      cfg.Host,
		State:     p.state,
		Submitter: p.submitter,
		Reads:     p.reads,
		Tasks:     p.tasks,
		Cluster:   view,
		Check:     p.ownCheck(),
		Election:  cfg.Timing.Election,
		RPC:       cfg.Timing.RPC,
	}
	p.stamps = &watch.Timestamps{
		ID:          p.id,
		Store:       cfg.Store,
		Applier:     cfg.Applier,
		State:       p.state,
		Watched:     p.watched,
		Calls:       p.calls,
		Tasks:       p.tasks,
		Cluster:     view,
		Clock:       cfg.Clock,
		Election:    cfg.Timing.Election,
		TickIfOlder: view.tickIfOlder,
	}
}

// ownCheck is nil unless this node can answer actions from its own state. It reads Config.Check at
// each call, because the test build replaces that.
func (p *Path) ownCheck() propose.Check {
	if !p.distrusts() {
		return nil
	}
	return func(action []byte, refusal error) ([]byte, uint64, error) { return p.cfg.Check(action, refusal) }
}

func (p *Path) runParts() runParts {
	return runParts{
		id:        p.id,
		cfg:       &p.cfg,
		log:       p.log,
		owner:     nodeView{p},
		tasks:     p.tasks,
		state:     p.state,
		keeper:    p.keeper,
		gauges:    &p.gauges,
		stamps:    p.stamps,
		debts:     &p.debts,
		reserve:   p.reserve,
		inspector: p.inspector,
		check:     p.ownCheck(),
		cramped:   p.rations,
		tamper:    &p.tamper,
	}
}
