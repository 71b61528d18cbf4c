package wire

import (
	"encoding/binary"
	"strings"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// A node reports its standing so that others can choose a leader and show its health.

// Standing is how far a node is, told to another that asks.
type Standing struct {
	Raft    bool   // raft runs there
	Group   Tag    // in this group
	Last    uint64 // raft index of the last entry in its log
	Applied uint64 // number of the last entry in its state
	Leader  string // as that node knows
	Free    uint64 // bytes of its data folder's disk
	Clock   machine.Stamp
	Version string // of its build
	Links   string // see raftpath.Config.Links; only for a node that asks withLinks
	Drawn   uint64 // bytes missing from its reserve; only for a node that asks withDrawn
}

func (s Standing) Encode() []byte {
	b := append(AppendBool(nil, s.Raft), s.Group[:]...)
	b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, s.Last), s.Applied)
	b = AppendBytes(b, []byte(s.Leader))
	b = binary.BigEndian.AppendUint64(b, s.Free)
	b = binary.BigEndian.AppendUint64(b, uint64(s.Clock))
	b = AppendBytes(b, []byte(s.Version))
	if s.Links != "" || s.Drawn > 0 {
		b = AppendBytes(b, []byte(s.Links))
	}
	if s.Drawn > 0 {
		b = binary.BigEndian.AppendUint64(b, s.Drawn)
	}
	return b
}

func DecodeStanding(b []byte) (Standing, error) {
	r := NewReader(b)
	s := Standing{Raft: r.Bool(), Group: r.Tag(), Last: r.Position(), Applied: r.Position(), Leader: string(r.Bytes()),
		Free: r.U64(), Clock: machine.Stamp(r.Position()), Version: string(r.Bytes())}
	if len(r.Rest) > 0 {
		s.Links = string(r.Bytes())
	}
	if len(r.Rest) > 0 {
		s.Drawn = r.U64()
	}
	if len(s.Leader) > maxLeaderID || len(s.Version) > maxVersion || strings.IndexFunc(s.Version, func(c rune) bool {
		return c <= ' ' || c > '~'
	}) >= 0 {
		r.fail() // it is shown on operators' terminals
	}
	return s, r.End()
}

// maxVersion bounds what a build may call itself.
const maxVersion = 64

// HasRoom reports whether the node could lead.
func (s Standing) HasRoom() bool { return s.Raft && store.RoomOf(s.Free) == store.Enough }

// maxAheadMS keeps a peer's clock from overflowing a duration: a century.
const maxAheadMS = 100 * 365 * 24 * 3600 * 1000

// Millis converts a difference of timestamps without overflow.
func Millis(ms machine.Stamp) time.Duration {
	return time.Duration(min(max(ms, -maxAheadMS), maxAheadMS)) * time.Millisecond
}
