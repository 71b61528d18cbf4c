package doctor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
)

// member is another node of the cluster, and the result of contacting it.
type member struct {
	ID    string   `json:"id"`
	Addrs []string `json:"addrs"`

	observer bool
	err      error          // why it does not respond
	ahead    *time.Duration // its clock against this machine's; nil if not measured
}

// findMembers lists the other nodes and contacts them. A running node is asked for its view.
// For a stopped one, doctor connects with the node's identity; it must not while the
// node runs, because the peers would report two processes under one identity.
func (e *exam) findMembers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if e.status != nil && e.Peers != nil {
		peers, err := e.Peers(ctx)
		if err == nil && slices.ContainsFunc(peers, func(p api.Peer) bool { return p.Self && p.NodeID == e.NodeID }) {
			e.peers, e.members = peers, reportedMembers(peers)
			return
		}
	}
	if e.members = e.recordedVoters(); e.Running {
		e.contactAll(func(m *member) {
			if !e.nodeReaches(m.ID) {
				m.err = dialAny(context.WithoutCancel(ctx), m.Addrs)
			}
		})
	} else if len(e.members) > 0 {
		e.probeAll(ctx)
	}
}

// nodeReaches reports whether the running node finds no fault with a voter. One behind NAT works without accepting connections.
func (e *exam) nodeReaches(id string) bool {
	st := e.status
	return st != nil && st.Ready && slices.Contains(st.Voters, id) &&
		!slices.ContainsFunc(st.Problems, func(p api.Problem) bool { return p.Node == id })
}

func reportedMembers(peers []api.Peer) (out []member) {
	for _, p := range peers {
		m := member{ID: p.NodeID, Addrs: p.Addresses, observer: p.Role != string(membership.RoleVoter)}
		switch {
		case p.Self:
			continue
		case p.Answers && p.Says != nil:
			m.ahead = new(time.Duration(p.Says.ClockAheadMS) * time.Millisecond)
		case !p.Connected || p.Says != nil: // otherwise it has just connected, and has not been asked yet
			m.err = errors.New("the node gets no response")
		}
		out = append(out, m)
	}
	return out
}

// recordedVoters are the other voters as the node last knew them, else as it joined, else of the genesis.
func (e *exam) recordedVoters() (voters []member) {
	read := func(name string, into any) bool {
		text, err := os.ReadFile(filepath.Join(e.Node.Dir, name))
		return err == nil && json.Unmarshal(text, into) == nil
	}
	var joined struct{ Peers []member }
	switch {
	case read("voters.json", &voters):
	case read("peers.json", &joined):
		voters = joined.Peers
	default:
		voters = nil
		for _, v := range e.genesis.Voters {
			voters = append(voters, member{ID: v.Node, Addrs: v.Addrs})
		}
	}
	return slices.DeleteFunc(voters, func(m member) bool { return m.ID == e.NodeID })
}

func (e *exam) contactAll(contact func(*member)) {
	var wg sync.WaitGroup
	for i := range e.members {
		wg.Go(func() { contact(&e.members[i]) })
	}
	wg.Wait()
}

func (e *exam) probeAll(ctx context.Context) {
	host, err := p2p.New(p2p.Config{Key: e.keys.Identity.Private(), Genesis: e.genesis.Hash(), Admit: func(string) bool { return true },
		DialTimeout: patience, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		e.contactAll(func(m *member) { m.err = err })
		return
	}
	defer host.Close()
	e.contactAll(func(m *member) {
		if m.err = host.SetAddrs(m.ID, append(e.configuredAddrs(m.ID), m.Addrs...)); m.err != nil {
			return
		}
		var ahead time.Duration
		if ahead, m.err = raftpath.ProbeClock(ctx, host, m.ID); m.err == nil {
			m.ahead = &ahead
		}
	})
}

// configuredAddrs are the addresses in the peers setting at which a member may be.
func (e *exam) configuredAddrs(id string) []string {
	return slices.DeleteFunc(slices.Clone(e.Node.Peers), func(addr string) bool {
		return strings.Contains(addr, "/p2p/") && !strings.HasSuffix(addr, "/p2p/"+id)
	})
}

func (e *exam) checkPeers() (out []Finding) {
	if len(e.members) == 0 {
		return []Finding{found(Skipped, "", "no other node is known")}
	}
	voters, up := 0, 0
	if e.status == nil || slices.Contains(e.status.Voters, e.NodeID) {
		voters, up = 1, 1
	}
	for _, m := range e.members {
		if m.err != nil {
			out = append(out, unresponsive(m))
		}
		if !m.observer {
			voters++
			if m.err == nil {
				up++
			}
		}
	}
	if quorum := membership.Quorum(voters); e.Running && up < quorum && e.status == nil { // or the status reports it
		out = append(out, found(Problem, "bring voters back; if they are permanently lost, see `deliberd help recovery`", "%d of %d voters respond, and decisions need %d", up, voters, quorum))
	}
	if e.Running && e.peers == nil {
		return orElse(out, "all other voters (%d) respond to the node or accept TCP connections; add --as for the node's own view", len(e.members))
	}
	return orElse(out, "all other nodes (%d) respond", len(e.members))
}

func unresponsive(m member) Finding {
	r, ok := machine.IsRefusal(m.err)
	switch {
	case ok && r.Code == p2p.CodeRemoved:
		return found(Problem, "join again with a new data directory and a new invitation", "node %s says that this node has been removed", health.Short(m.ID))
	case ok && (r.Code == p2p.CodeWrongBuild || r.Code == p2p.CodeWrongGenesis):
		return refused(m.err, "compare `deliberd version` and the genesis on both nodes")
	}
	return found(Warning, "start that node, or open its port in the firewall; if it has moved, see `deliberd help deployment`",
		"node %s does not respond at %s: %s", health.Short(m.ID), strings.Join(m.Addrs, ", "), lastCause(m.err))
}

// lastCause is the end of a dial error; the rest repeats IDs and addresses.
func lastCause(err error) string {
	text := strings.TrimSpace(fmt.Sprint(err))
	return text[strings.LastIndex(": "+text, ": "):]
}
