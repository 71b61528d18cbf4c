package raftpath

import (
	"encoding/binary"
	"strings"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// A node reports its standing so that others can choose a leader and show its health.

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
	links   string // see raftpath.Config.Links; only for a node that asks withLinks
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
	r := newReader(b)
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

// hasRoom reports whether the node could lead.
func (s standing) hasRoom() bool { return s.raft && store.RoomOf(s.free) == store.Enough }

// maxAheadMS keeps a peer's clock from overflowing a duration: a century.
const maxAheadMS = 100 * 365 * 24 * 3600 * 1000

// millis converts a difference of timestamps without overflow.
func millis(ms machine.Stamp) time.Duration {
	return time.Duration(min(max(ms, -maxAheadMS), maxAheadMS)) * time.Millisecond
}
