package guard

import (
	"time"

	"github.com/deliberd/deliberd/machine"
)

// A node without a leader votes for any candidate whose log is long enough, and takes its term. A candidate that asks
// again at once would keep that term ahead of every leader's. So one that wins votes and never leads must pause, which
// bounds the elections that it can spoil. It is not shut out, because its log may be the only one that can win.

const candidatePause = 10 * time.Second

// wastedVotes are the votes that this node has given to a candidate since it last led or paused.
type wastedVotes struct {
	count       int
	pausedUntil time.Time
}

// countVote notes a vote that has raised this node's term.
func (g *Guard) countVote(candidate string) {
	if g.node.Fixed() != "" { // nobody else could use the pause
		return
	}
	now := g.node.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	w := wastedVotes{count: g.wasted[candidate].count + 1}
	if w.count == raises {
		w = wastedVotes{pausedUntil: now.Add(candidatePause)}
	}
	g.wasted[candidate] = w
}

// paused refuses a candidate during its pause.
func (g *Guard) paused(candidate string) error {
	now := g.node.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	if now.Before(g.wasted[candidate].pausedUntil) {
		return machine.Refuse(CodeTerm, "", "node %s has had this node's vote %d times without leading", candidate, raises)
	}
	return nil
}
