package guard

import (
	"cmp"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
)

// Codes of refusals.
const (
	CodeNotVoter = "not_voter"    // a peer that may not speak to raft
	CodeTerm     = "term_refused" // a term that is out of bounds, or raised too often
	CodeNotLed   = "not_led"      // an append or offer from a voter that was not elected
	CodeClock    = "clock_ahead"  // an entry stamped beyond MaxAhead of this node's clock
)

// Bounds.
const (
	// MaxJump is by how much a message may raise the term. Terms rise by one an
	// election: a node that has missed more than this has to join anew.
	MaxJump = 1 << 20
	// maxStep is by how much an answer may raise the term beyond its sender's allowance.
	maxStep = 256
	// MaxAhead is how far an entry's stamp may be ahead of this node's clock, in milliseconds.
	MaxAhead machine.Stamp = 5000
	// distrust is for how long a leader is neither heard nor elected after an entry that was refused.
	distrust = 10 * time.Second
)

// Append is an AppendEntries request; without entries and previous entry, a
// heartbeat.
type Append struct {
	Term, Prev, PrevTerm, Commit uint64
	Entries                      []*raft.Log // indexes follow from Prev
}

// Vote is a request for a vote, or a preliminary one.
type Vote struct {
	Term, LastIndex, LastTerm uint64
	Pre                       bool
}

// Node is what a guard knows of the node it serves.
type Node struct {
	ID     string
	Voters func() []string // who may speak to raft, this node included
	// Fixed is the only voter that may lead; nil or empty: Raft elects.
	Fixed func() string
	Term  func() uint64 // raft's
	Leads func(term uint64) bool
	Last  func() (index, term uint64) // of the last entry in raft's log
	// Voted is the last vote this node has given, and in which term.
	Voted func() (candidate string, term uint64)
	// Ask asks another voter: see [Guard.Elected]. An error says that there was no answer in time.
	Ask func(voter, candidate string, term uint64) (Word, error)
	// Stamp reads the stamp of an entry's data.
	Stamp func(entry []byte) (machine.Stamp, bool)
	// Clock is this node's clock; Applied the stamp of the last entry applied here.
	Clock, Applied func() machine.Stamp
	Now            func() time.Time // for rates; nil: time.Now
}

// Guard rules over the raft plane of one node. Its methods are safe for
// concurrent use; an error refuses, and raft does not see the message or the
// answer. from is a peer id as the connection authenticated it.
type Guard struct {
	node Node

	mu      sync.Mutex
	leader  string // who was elected in term
	term    uint64
	heir    string // whom the leader of heirOf wants to succeed it
	heirOf  uint64
	raises  map[string]*allowance
	retorts map[string]*allowance
	doubted map[string]int       // answers to pre-votes that were not believed, since the last that was
	refused map[string]time.Time // leaders that are not heard until then
	wasted  map[string]wastedVotes
}

// New is the guard of a node.
func New(node Node) *Guard {
	if node.Now == nil {
		node.Now = time.Now
	}
	if node.Fixed == nil {
		node.Fixed = func() string { return "" }
	}
	return &Guard{
		node: node, raises: map[string]*allowance{}, retorts: map[string]*allowance{}, doubted: map[string]int{},
		refused: map[string]time.Time{}, wasted: map[string]wastedVotes{},
	}
}

// Voter refuses a peer that may not speak to raft.
func (g *Guard) Voter(from string) error {
	for _, id := range g.node.Voters() {
		if id == from {
			return nil
		}
	}
	return machine.Refuse(CodeNotVoter, "only voters of this cluster take part in raft", "node %s is not a voter here", from)
}

// candidate refuses a voter that may not lead, because another one is the fixed leader.
func (g *Guard) candidate(from string) error {
	if leader := g.node.Fixed(); leader != "" && leader != from {
		return machine.Refuse(CodeNotLed, "", "node %s is not the fixed leader of this group", from)
	}
	return nil
}

// CheckLeader asks, when a voter first speaks as the leader of a term, whether
// it was elected. It takes as long as [Node].Ask takes, and runs beside other
// checks. What is of an earlier term than raft's passes: raft refuses it, and
// tells its sender the term.
func (g *Guard) CheckLeader(from string, term uint64) error {
	if err := cmp.Or(g.Voter(from), g.candidate(from)); err != nil {
		return err
	}
	here := g.node.Term()
	if g.Leader(from, term) || term < here {
		return nil
	}
	if err := g.jump(from, term, here); err != nil {
		return err
	}
	switch g.elected(from, term) {
	case No:
		return notLed(from, term)
	case Unknown:
		// Where one may lie it is not believed, else it could keep the real leader out
		// for the whole term: it speaks again, or too few follow it and elect anew.
		if len(g.node.Voters()) > 3 {
			return machine.Refuse(CodeNotLed, "", "too few voters say yet whether node %s was elected in term %d", from, term)
		}
		if err := g.spend(from, "leads in a term in which too few can say so"); err != nil {
			return err
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if term > g.term {
		g.leader, g.term = from, term
		delete(g.wasted, from)
	}
	return nil
}

func notLed(from string, term uint64) error {
	return machine.Refuse(CodeNotLed, "", "node %s was not elected in term %d", from, term)
}

// JudgeAppend rules on a message that raft gets next.
func (g *Guard) JudgeAppend(from string, m *Append) error {
	if m.Term < g.node.Term() {
		return nil // raft refuses it, and tells its sender the term
	}
	if !g.Leader(from, m.Term) {
		return notLed(from, m.Term)
	}
	if err := g.distrusted(from); err != nil {
		return err
	}
	if err := g.stamps(from, m.Entries); err != nil {
		g.mu.Lock()
		g.refused[from] = g.node.Now().Add(distrust)
		g.mu.Unlock()
		return err
	}
	return nil
}

// distrusted refuses a voter that has led with entries from the future.
func (g *Guard) distrusted(from string) error {
	g.mu.Lock()
	left := g.refused[from].Sub(g.node.Now())
	g.mu.Unlock()
	if left > 0 {
		return machine.Refuse(CodeClock, "synchronize the nodes' clocks", "node %s is not heard for %v more, after an entry from the future", from, left.Round(time.Second))
	}
	return nil
}

// stamps refuses entries from the future. A stamp that does not go beyond
// what is applied is never refused: clocks that were ahead and have been
// corrected must not stop the log.
func (g *Guard) stamps(from string, entries []*raft.Log) error {
	for _, e := range entries {
		if e.Type != raft.LogCommand {
			continue
		}
		stamp, ok := g.node.Stamp(e.Data)
		if !ok {
			continue // no entry at all: apply skips it
		}
		if ahead := stamp - g.node.Clock(); ahead > MaxAhead && stamp > g.node.Applied() {
			return machine.Refuse(CodeClock, "synchronize the nodes' clocks", "entry %d of node %s is stamped %v ahead of this node's clock", e.Index, from, time.Duration(ahead)*time.Millisecond)
		}
	}
	return nil
}

// JudgeVote rules on a request that raft gets next. Requests that raise the term
// and cannot win this node's vote are believed only so often. One that can is at most
// paused, or voters that have lost a few elections could elect nobody. A leader whose entries
// were refused is not elected again at once, though its log is the longest.
func (g *Guard) JudgeVote(from string, m *Vote) error {
	term := g.node.Term()
	if err := errors.Join(g.candidate(from), g.distrusted(from), g.paused(from), g.jump(from, m.Term, term)); err != nil {
		return err
	}
	if m.Pre || m.Term <= term {
		return nil
	}
	if index, last := g.node.Last(); m.LastTerm > last || m.LastTerm == last && m.LastIndex >= index {
		return nil
	}
	return g.may(from, "stands for election")
}

// Term is raft's term.
func (g *Guard) Term() uint64 { return g.node.Term() }

// Leads reports whether this node leads in term.
func (g *Guard) Leads(term uint64) bool { return g.node.Leads(term) }

// Voted hears what raft made of a request for a vote: before is its term until then.
func (g *Guard) Voted(from string, before uint64, granted bool) {
	switch {
	case g.node.Term() <= before:
	case granted:
		g.countVote(from)
	default:
		_ = g.spend(from, "stands for election") // JudgeVote has seen that there is some left
	}
}

// HandOver hears that the leader of term wants heir to succeed it.
func (g *Guard) HandOver(from, heir string, term uint64) error {
	if g.node.Fixed() != "" || from == g.node.ID && !g.node.Leads(term) || from != g.node.ID && !g.Leader(from, term) {
		return notLed(from, term)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.heir, g.heirOf = heir, term
	return nil
}

// Heir reports whether a candidate stands because the leader wants it to: it
// may then have votes although there is a leader.
func (g *Guard) Heir(candidate string, term uint64) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.heir == candidate && g.heirOf+1 == term
}

// Answered rules on the term of an answer. A higher one makes a leader step
// down and a candidate give up.
func (g *Guard) Answered(from string, sent, answered uint64) error {
	if answered <= sent {
		return nil
	}
	if g.node.Fixed() != "" { // only the fixed leader raises the term
		return machine.Refuse(CodeTerm, "", "node %s claims term %d, which the fixed leader has not begun", from, answered)
	}
	if err := g.jump(from, answered, sent); err != nil {
		return err
	}
	return g.retort(from)
}

// PreVoteAnswered is Answered for a node that has no leader. It may have the only log that
// can win, and must learn the term however often it was told one before. Of n voters each
// is therefore believed every nth time, so that all liars together spoil under a third of its attempts.
func (g *Guard) PreVoteAnswered(from string, sent, answered uint64) error {
	err := g.Answered(from, sent, answered)
	if err == nil || answered-sent > maxStep || g.node.Fixed() != "" {
		return err
	}
	voters := len(g.node.Voters())
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.doubted[from]++; g.doubted[from] < voters {
		return err
	}
	delete(g.doubted, from)
	return nil
}

// Leader reports whether this node takes peer for the elected leader of term.
func (g *Guard) Leader(peer string, term uint64) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.leader == peer && g.term == term
}

func (g *Guard) jump(from string, to, here uint64) error {
	if to > here && to-here > MaxJump {
		return machine.Refuse(CodeTerm, "", "node %s would raise the term from %d to %d", from, here, to)
	}
	return nil
}
