package raftpath

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// standing is this node's.
func (p *Path) standing() wire.Standing {
	s := wire.Standing{Applied: p.state.At().Seq, Leader: p.leaderNow(), Free: p.cfg.Store.Free(), Clock: p.cfg.Clock(),
		Version: p.cfg.Version}
	if x := p.running(); x != nil {
		s.Raft, s.Group, s.Last = true, x.t.Tag, x.r.LastIndex()
	}
	return s
}

// withLinks follows wire.AskStanding to ask for the links too.
const withLinks byte = 1

// withDrawn asks for the state of the reserve instead.
const withDrawn byte = 2

func (p *Path) serveStanding(options []byte) []byte {
	s := p.standing()
	if len(options) > 0 && options[0] == withLinks && p.cfg.Links != nil {
		s.Links = string(p.cfg.Links())
	}
	if len(options) > 0 && options[0] == withDrawn {
		s.Drawn = p.cfg.Store.Drawn()
	}
	return s.Encode()
}

// standingOf asks a node how far it is.
func (p *Path) standingOf(id string, options ...byte) (wire.Standing, error) {
	ctx, cancel := context.WithTimeout(p.ctx, p.cfg.Timing.Heartbeat)
	defer cancel()
	began := time.Now()
	reply, err := p.cfg.Host.Call(ctx, id, p2p.Forward, append([]byte{wire.AskStanding}, options...))
	if err != nil {
		return wire.Standing{}, err
	}
	p.gauges.RoundTrip(id, time.Since(began))
	return wire.DecodeStanding(reply)
}

// Standing is what a member says of itself.
type Standing struct {
	Role    Role
	Applied uint64 // its position, as in [Head]
	Free    uint64 // bytes free on its data folder's disk; [math.MaxUint64]: it does not know
	Room    store.Room
	Version string
	Ahead   time.Duration // its clock against this node's, give or take half the time the question took
	Links   string        // the bytes of its [Config].Links, unchecked; empty if it has none
}

// StandingOf asks a member how it stands.
func (p *Path) StandingOf(id string) (Standing, error) {
	asked := p.cfg.Clock()
	s, err := p.standingOf(id, withLinks)
	if err != nil {
		return Standing{}, err
	}
	now := p.cfg.Clock()
	out := Standing{Role: Observer, Applied: wire.IndexOf(s.Applied), Free: s.Free, Room: store.RoomOf(s.Free),
		Version: s.Version,
		Ahead:   wire.Millis(s.Clock - (asked+now)/2), Links: s.Links}
	switch {
	case s.Raft && s.Leader == id:
		out.Role = Leader
	case s.Raft:
		out.Role = Follower
	}
	return out, nil
}
