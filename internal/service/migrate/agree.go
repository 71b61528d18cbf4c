package migrate

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/store"
)

// protocol is the libp2p protocol on which nodes exchange their positions.
const protocol = "migrate"

// maxPosition bounds a peer's position in bytes, parts of which are logged.
const maxPosition = 64 << 10

// positionKey is where a migrated node keeps its position, among its local records.
const positionKey = "format 1 position"

const (
	askEvery = 200 * time.Millisecond
	askFor   = 2 * time.Second // one round of calls
	// linger is how long a node that will refuse stays reachable for the voters it has not
	// heard from, so that they refuse too.
	linger    = 10 * time.Second
	waitNotes = 5 * time.Second // between two log lines about missing voters
)

// position is where a node stopped under format 1, and what it converted that to.
type position struct {
	Seq       uint64 `json:"seq"`                    // last applied entry
	Index     uint64 `json:"raft_index"`             // last applied Raft index
	State     string `json:"state_sha256,omitempty"` // of the converted state
	Unapplied bool   `json:"unapplied,omitempty"`    // nothing was converted
	Migrated  bool   `json:"migrated,omitempty"`     // the node already runs on the new format

	First *membership.VotersChanged `json:"first_voters,omitempty"`
}

func (p position) String() string {
	text := fmt.Sprintf("entry %d (Raft index %d)", p.Seq, p.Index)
	switch {
	case p.Unapplied:
		return text + " with unapplied entries"
	case p.Migrated:
		return fmt.Sprintf("%s, state %.12s, already migrated", text, p.State)
	}
	return fmt.Sprintf("%s, state %.12s", text, p.State)
}

// Serve answers members that are still migrating with the position at which this node migrated.
func Serve(h *p2p.Host, s *store.Store) {
	h.Handle(protocol, func(context.Context, string, []byte) ([]byte, error) {
		var p position
		if err := s.Local(func(tx machine.Tx) error { _, err := machine.Read(tx, positionKey, &p); return err }); err != nil {
			return nil, err
		}
		p.Migrated = true
		return json.Marshal(p)
	})
}

// agree returns nil once the migration may be committed. A voter waits until all other
// voters report the same converted state. An observer waits until a voter has migrated:
// if it is behind, it then fetches the signed snapshot.
func (m *migration) agree() error {
	x := &exchange{m: m, heard: map[string]position{}}
	self := slices.IndexFunc(m.members, func(n membership.Node) bool { return n.Node == m.Node })
	voter := self >= 0 && m.members[self].Role == membership.RoleVoter
	for _, n := range m.members {
		if n.Role == membership.RoleVoter && n.Node != m.Node {
			x.voters = append(x.voters, n.Node)
		}
	}
	if self < 0 || len(x.voters) == 0 { // removed, joined without ever running, or alone
		return m.refusal(nil)
	}
	if err := x.listen(); err != nil {
		return err
	}
	defer x.host.Close()
	if voter {
		return x.asVoter()
	}
	return x.asObserver()
}

// exchange collects the voters' positions, from their answers and from their own calls.
type exchange struct {
	m      *migration
	host   *p2p.Host
	voters []string // all but this node
	noted  time.Time

	mu    sync.Mutex
	heard map[string]position // in this round
}

func (x *exchange) listen() (err error) {
	cfg := x.m.Network
	cfg.Genesis, cfg.Logger = x.m.Genesis.Hash(), x.m.Logger
	cfg.Voters = func() []string { return x.voters }
	cfg.Admit = func(id string) bool {
		return slices.ContainsFunc(x.m.members, func(n membership.Node) bool { return n.Node == id })
	}
	own, err := json.Marshal(x.m.own)
	if err != nil {
		return err
	}
	if x.host, err = p2p.New(cfg); err != nil {
		return err
	}
	x.host.Handle(protocol, func(_ context.Context, from string, request []byte) ([]byte, error) {
		x.hear(from, request)
		return own, nil
	})
	for _, n := range x.m.members {
		if err := x.host.SetAddrs(n.Node, n.Addrs); err != nil {
			x.m.Logger.Warn("a member's address is unusable", "member", n.Node, "err", err)
		}
	}
	return nil
}

func (x *exchange) hear(from string, text []byte) {
	var p position
	if slices.Contains(x.voters, from) && len(text) <= maxPosition && json.Unmarshal(text, &p) == nil {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.heard[from] = p
	}
}

// round calls every voter, and returns the positions heard since the last round. Older ones
// do not count: a node may have run the old release again since.
func (x *exchange) round() (map[string]position, error) {
	own, err := json.Marshal(x.m.own)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(x.m.ctx, askFor)
	defer cancel()
	var calls sync.WaitGroup
	for _, id := range x.voters {
		calls.Go(func() {
			if answer, err := x.host.Call(ctx, id, protocol, own); err == nil {
				x.hear(id, answer)
			} else {
				x.m.Logger.Debug("a voter does not answer", "voter", id, "err", err)
			}
		})
	}
	calls.Wait()
	x.mu.Lock()
	defer x.mu.Unlock()
	heard := x.heard
	x.heard = map[string]position{}
	return heard, x.m.ctx.Err()
}

// pause waits for the next round, and logs now and then which voters are missing.
func (x *exchange) pause(heard map[string]position) error {
	if time.Since(x.noted) >= waitNotes {
		x.noted = time.Now()
		missing := slices.DeleteFunc(slices.Clone(x.voters), func(id string) bool { _, ok := heard[id]; return ok })
		x.m.Logger.Info("the migration waits until every voter has been started with this build; see `deliberd help upgrading#from-010`", "missing", strings.Join(missing, ", "))
	}
	return sleep.For(x.m.ctx, askEvery)
}

func (x *exchange) asVoter() error {
	all := map[string]position{}
	var refusing time.Time
	for {
		heard, err := x.round()
		if err != nil {
			return err
		}
		maps.Copy(all, heard)
		if refusal := x.m.refusal(all); refusal != nil {
			if refusing.IsZero() {
				refusing = time.Now()
			}
			if len(all) == len(x.voters) || time.Since(refusing) >= linger {
				return refusal
			}
		} else if len(heard) == len(x.voters) {
			return nil
		}
		if err := x.pause(heard); err != nil {
			return err
		}
	}
}

func (x *exchange) asObserver() error {
	for x.m.refusal(nil) == nil {
		heard, err := x.round()
		if err != nil {
			return err
		}
		for _, id := range x.voters {
			if p := heard[id]; p.Migrated {
				x.m.own.First = p.First // an observer that is behind may not know of every removal
				return nil
			}
		}
		if err := x.pause(heard); err != nil {
			return err
		}
	}
	return x.m.refusal(nil)
}

// levelFix is the procedure that brings all voters to the same entry.
const levelFix = `nothing was changed; start all voters with release 0.1.0, stop their clients, wait until "deliberd status" shows the same ` +
	`applied index on each, stop them, and start this build again ("deliberd help upgrading#from-010")`

// refusal is why this node must not migrate, given the other voters' positions, or nil.
func (m *migration) refusal(others map[string]position) error {
	unapplied, unequal := m.own.Unapplied, false
	nodes := []string{"this node is at " + m.own.String()}
	for _, id := range slices.Sorted(maps.Keys(others)) {
		p := others[id]
		unapplied = unapplied || p.Unapplied
		unequal = unequal || p.State != m.own.State
		nodes = append(nodes, fmt.Sprintf("%s at %s", id, p))
	}
	switch {
	case unapplied:
		return machine.Refuse(CodeUnapplied, levelFix, "data format 1 can be migrated only when every entry has been applied: %s", strings.Join(nodes, "; "))
	case unequal:
		return machine.Refuse(CodeUnequal, levelFix, "data format 1 can be migrated only when all voters hold the same state: %s", strings.Join(nodes, "; "))
	}
	return nil
}
