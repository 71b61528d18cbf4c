package p2p

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/deliberd/deliberd/internal/sys/loglimit"
	"github.com/deliberd/deliberd/pbft/quorum"
)

// A cut-off doubles with each repeat, until the peer has kept its bounds for forgivenAfter.
const (
	firstCutOff   = 10 * time.Second
	longestCutOff = 5 * time.Minute
	forgivenAfter = 15 * time.Minute
)

// maxPeerText bounds, in bytes, text that may come from a peer and is kept or passed on.
const maxPeerText = 1024

// CutOff is a peer that this host does not talk to for now. See [Host.Exceeded].
type CutOff struct {
	ID     string
	Reason string
	Until  time.Time
}

// penalty is a peer's latest cut-off.
type penalty struct {
	reason string
	length time.Duration
	until  time.Time
}

// penalties are the cut-offs that are not forgiven yet.
type penalties map[peer.ID]penalty

func (ps penalties) inForce(p peer.ID, now time.Time) bool { return now.Before(ps[p].until) }

// impose cuts p off, unless p is a voter and f voters are cut off already. At most f voters are
// Byzantine, so more suspects mean a fault of this node, and it needs the others for a quorum.
func (ps penalties) impose(p peer.ID, reason string, voters []string, now time.Time) bool {
	maps.DeleteFunc(ps, func(_ peer.ID, old penalty) bool { return now.Sub(old.until) > forgivenAfter })
	if slices.Contains(voters, p.String()) {
		spare := quorum.F(len(voters))
		for other := range ps {
			if ps.inForce(other, now) && slices.Contains(voters, other.String()) {
				spare--
			}
		}
		if spare <= 0 {
			return false
		}
	}
	length := min(max(2*ps[p].length, firstCutOff), longestCutOff)
	ps[p] = penalty{reason, length, now.Add(length)}
	return true
}

// Exceeded reports that a peer has gone beyond a bound that no honest peer goes beyond, however
// overloaded or slow either node is. The host closes the peer's connections and refuses new ones
// for 10 s, doubling with each repeat up to 5 minutes. Of 3f+1 voters, at most f are cut off at a
// time; a further one only loses its connections. Exceeded does not block.
func (h *Host) Exceeded(peer string, what error) {
	p, err := parsePeer(peer)
	if err != nil {
		return
	}
	var voters []string
	if h.cfg.Voters != nil {
		voters = h.cfg.Voters()
	}
	reason, now := clip(what.Error()), h.cfg.now()
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed || h.penalties.inForce(p, now) {
		return
	}
	imposed := h.penalties.impose(p, reason, voters, now)
	length := h.penalties[p].length
	h.wg.Go(func() {
		h.disconnect(p)
		if imposed {
			h.log.Warn("a peer exceeded its budget and is cut off", "peer", p, "reason", reason, "for", length)
		} else {
			h.log.Warn("a voter exceeded its budget, but the quorum cannot spare it", "peer", p, "reason", reason)
		}
	})
}

// CutOffs lists the peers that are cut off now, by id.
func (h *Host) CutOffs() (out []CutOff) {
	now := h.cfg.now()
	h.mu.Lock()
	defer h.mu.Unlock()
	for p, penalty := range h.penalties {
		if h.penalties.inForce(p, now) {
			out = append(out, CutOff{p.String(), penalty.reason, penalty.until})
		}
	}
	slices.SortFunc(out, func(a, b CutOff) int { return strings.Compare(a.ID, b.ID) })
	return out
}

// barred reports whether a peer is cut off, by [Host.Exceeded] or [Host.Cut].
func (h *Host) barred(p peer.ID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.cut[p] || h.penalties.inForce(p, h.cfg.now())
}

// clip shortens text to maxPeerText.
func clip(text string) string { return loglimit.Clip(text, maxPeerText) }
