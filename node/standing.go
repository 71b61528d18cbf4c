package node

import (
	"context"
	"log/slog"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/links"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// askEvery is how often a node asks every member how it stands.
const askEvery = 5 * time.Second

// standings are what the members said of themselves when last asked.
type standings struct {
	mu sync.Mutex
	of map[string]answered
}

type answered struct {
	says     *api.Standing // the last word; nil: none yet
	ahead    time.Duration // its clock against this node's
	answers  bool          // when last asked
	observer bool
	missed   int          // how often in a row it has not answered
	links    links.Report // the last that it has sent
	behind   bool         // it runs, but has not shown all the entries that this node had applied
	stuck    int          // for how many polls in a row it was behind and showed no progress
}

// lostAfter is how many questions in a row a member leaves unanswered before it
// counts as lost: one alone may be a restart.
const lostAfter = 2

// stuckAfter is after how many polls without progress a voter that is behind counts as failed.
const stuckAfter = 4

func (s *standings) get(id string) answered {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.of[id]
}

// set keeps the answers of members only, and the last word of the silent ones.
// It lists who has just been lost and who is back, ascending.
func (s *standings) set(now map[string]answered) (lost, back []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, a := range now {
		before := s.of[id]
		if a.behind && (!a.answers || before.says != nil && a.says.AppliedIndex == before.says.AppliedIndex) {
			a.stuck = before.stuck + 1
			now[id] = a
		}
		if a.answers {
			if before.missed >= lostAfter {
				back = append(back, id)
			}
			continue
		}
		a.says, a.links, a.missed = before.says, before.links, before.missed+1
		if a.missed == lostAfter {
			lost = append(lost, id)
		}
		now[id] = a
	}
	s.of = now
	slices.Sort(lost)
	slices.Sort(back)
	return lost, back
}

// clockAhead is this node's clock against the median of the voters' clocks and its own: a few
// wrong ones move it little. Observers do not count, because one operator can add many.
func (s *standings) clockAhead() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	clocks := []time.Duration{0}
	for _, a := range s.of {
		if a.answers && !a.observer {
			clocks = append(clocks, a.ahead)
		}
	}
	slices.Sort(clocks)
	return -(clocks[(len(clocks)-1)/2] + clocks[len(clocks)/2]) / 2
}

// observe keeps the standings and the sample until ctx ends.
func (n *Node) observe(ctx context.Context) {
	tick, stop := n.idle.Ticker(askEvery)
	defer stop()
	problems, warnings := healthLog{}, healthLog{}
	for {
		n.takeSample()
		n.inspect()
		lost, back := n.standings.set(n.askAll())
		for _, id := range lost {
			n.log.Warn("a member does not answer", "peer", short(id))
		}
		for _, id := range back {
			n.log.Info("a member answers again", "peer", short(id))
		}
		n.judgeLinks()
		// The other problems are logged where they arise.
		problems.update(ctx, n.log, slog.LevelWarn, slices.Concat(n.machineProblems(), n.linkProblems()))
		warnings.update(ctx, n.log, slog.LevelInfo, n.warnings())
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
	}
}

func (n *Node) askAll() map[string]answered {
	var mu sync.Mutex
	var wg sync.WaitGroup
	out := map[string]answered{}
	for _, m := range n.peers.Load().members {
		if m.Node == n.keys.ID() {
			continue
		}
		wg.Go(func() {
			known, applied := n.path.Numbers().Committed, n.path.Head().Index
			s, err := n.path.StandingOf(m.Node)
			a := answered{answers: err == nil, ahead: s.Ahead, observer: !slices.Contains(n.voterIDs(), m.Node)}
			if err == nil {
				a.says, a.links = standingOf(s, known), links.Decode([]byte(s.Links))
				a.behind = s.Applied < min(known, applied)
			} else { // a link that loses large packets is made again and again, and then carries little
				a.behind = time.Since(n.host.Heard(m.Node)) < askEvery
			}
			mu.Lock()
			defer mu.Unlock()
			out[m.Node] = a
		})
	}
	wg.Wait()
	return out
}

func standingOf(s raftpath.Standing, known uint64) *api.Standing {
	return &api.Standing{Role: string(s.Role), AppliedIndex: s.Applied, Lag: known - min(known, s.Applied), DiskFree: bytesOf(s.Free), DiskFull: s.Room != store.Enough,
		Version: s.Version, ClockAheadMS: s.Ahead.Milliseconds()}
}

// ownStanding is what this node says of itself. As in its answer to a peer, entries that wait
// for their commit count as applied.
func (n *Node) ownStanding() *api.Standing {
	now, free := n.path.Numbers(), n.store.Free()
	return standingOf(raftpath.Standing{Role: now.Role, Applied: n.path.Head().Index, Free: free, Room: store.RoomOf(free), Version: buildinfo.Read().Version}, now.Committed)
}

// bytesOf is a number of bytes for JSON, which carries 53 bits: nil when not known.
func bytesOf(free uint64) *uint64 {
	if free == math.MaxUint64 {
		return nil
	}
	free = min(free, 1<<53-1)
	return &free
}

func copies(of []p2p.Copy) (out []api.Copy) {
	for _, c := range of {
		out = append(out, api.Copy{NodeID: c.ID, SinceMS: c.Since.UnixMilli(), LastMS: c.Last.UnixMilli()})
	}
	return out
}

// Trouble implements api.Backend.
func (n *Node) Trouble() *machine.Refusal {
	n = n.current()
	if why := n.damageStatus(); why != "" {
		return machine.Refuse(CodeCorrupt, "see `deliberd help recovery`", "%s", why)
	}
	if free := n.store.Free(); store.RoomOf(free) != store.Enough {
		return store.DiskFull(free)
	}
	if n.path.Fatal() != nil {
		return machine.Refuse(raftpath.CodeHalted, "see the node's log", "this node has stopped after an error of its own")
	}
	return nil
}

// stand completes what the state says of a member by how it stands.
func (n *Node) stand(p *api.Peer) {
	if p.Self {
		p.Answers, p.Says = true, n.ownStanding()
		return
	}
	a := n.standings.get(p.NodeID)
	p.Answers, p.Says = a.answers, a.says
	p.Via, _ = n.host.Relayed(p.NodeID)
	if heard := n.host.Heard(p.NodeID); !heard.IsZero() {
		p.LastContactMS = heard.UnixMilli()
	}
}
