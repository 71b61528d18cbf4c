package raftpath

import (
	"context"
	"encoding/binary"
	"strings"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/store"
)

// standing is how far a node is, told to another that asks.
type standing struct {
	raft    bool   // raft runs there
	group   tag    // in this group
	last    uint64 // raft index of the last entry in its log
	applied uint64 // number of the last entry in its state
	leader  string // as that node knows
	free    uint64 // bytes of its data folder's disk
	clock   machine.Stamp
	version string // of its build
	links   string // see [Config].Links; only for a node that asks withLinks
}

func (s standing) encode() []byte {
	b := append(appendBool(nil, s.raft), s.group[:]...)
	b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, s.last), s.applied)
	b = appendBytes(b, []byte(s.leader))
	b = binary.BigEndian.AppendUint64(b, s.free)
	b = binary.BigEndian.AppendUint64(b, uint64(s.clock))
	b = appendBytes(b, []byte(s.version))
	if s.links != "" {
		b = appendBytes(b, []byte(s.links))
	}
	return b
}

func decodeStanding(b []byte) (standing, error) {
	r := &reader{b: b}
	s := standing{raft: r.bool(), group: r.tag(), last: r.position(), applied: r.position(), leader: string(r.bytes()),
		free: r.u64(), clock: machine.Stamp(r.position()), version: string(r.bytes())}
	if len(r.b) > 0 {
		s.links = string(r.bytes())
	}
	if len(s.leader) > maxLeaderID || len(s.version) > maxVersion || strings.IndexFunc(s.version, func(c rune) bool { return c <= ' ' || c > '~' }) >= 0 {
		r.fail() // it is shown on operators' terminals
	}
	return s, r.end()
}

// maxVersion bounds what a build may call itself.
const maxVersion = 64

// standing is this node's.
func (p *Path) standing() standing {
	s := standing{applied: p.pos.get().seq, leader: p.leaderNow(), free: p.cfg.Store.Free(), clock: p.cfg.Clock(), version: p.cfg.Version}
	if x := p.running(); x != nil {
		s.raft, s.group, s.last = true, x.t.tag, x.r.LastIndex()
	}
	return s
}

// withLinks follows askStanding to ask for the links too. Release 0.4.0 ignores that byte, and refuses a response with links.
const withLinks byte = 1

func (p *Path) serveStanding(options []byte) []byte {
	s := p.standing()
	if len(options) > 0 && options[0] == withLinks && p.cfg.Links != nil {
		s.links = string(p.cfg.Links())
	}
	return s.encode()
}

// standingOf asks a node how far it is.
func (p *Path) standingOf(id string, options ...byte) (standing, error) {
	ctx, cancel := context.WithTimeout(p.ctx, p.cfg.Timing.Heartbeat)
	defer cancel()
	began := time.Now()
	reply, err := p.cfg.Host.Call(ctx, id, p2p.Forward, append([]byte{askStanding}, options...))
	if err != nil {
		return standing{}, err
	}
	p.gauges.roundTrip(id, time.Since(began))
	return decodeStanding(reply)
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
	out := Standing{Role: Observer, Applied: indexOf(s.applied), Free: s.free, Room: store.RoomOf(s.free), Version: s.version,
		Ahead: millis(s.clock - (asked+now)/2), Links: s.links}
	switch {
	case s.raft && s.leader == id:
		out.Role = Leader
	case s.raft:
		out.Role = Follower
	}
	return out, nil
}

// maxAheadMS keeps a peer's clock from overflowing a duration: a century.
const maxAheadMS = 100 * 365 * 24 * 3600 * 1000
