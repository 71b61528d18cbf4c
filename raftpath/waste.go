package raftpath

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"
	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/raftpath/guard"
)

// A busy follower gives its leader more time, so a Byzantine leader would keep it busy. Load
// therefore excuses a fixed leader only while little of it is waste: entries that no quota
// pays for, and writes that bring no action nearer to being applied.
const (
	wasteOfWrite = unpaidPerSecond // in bytes; so much is tolerated in a second
	wasteBurst   = 8               // writes
)

// waste measures that for one run of Raft.
type waste struct{ left *rate.Limiter }

func newWaste() waste { return waste{rate.NewLimiter(wasteOfWrite, wasteBurst*wasteOfWrite)} }

// add runs up no debt, so that load counts again a second after the waste has ended.
func (w waste) add(bytes int) {
	if bytes > 0 {
		w.left.AllowN(time.Now(), min(bytes, int(w.left.Tokens())))
	}
}

func (w waste) exceeded() bool { return w.left.Tokens() < wasteOfWrite }

// nearing reports whether half of the burst is used.
func (w waste) nearing() bool { return w.left.Tokens() < wasteBurst*wasteOfWrite/2 }

// noteWaste runs answer, and counts a write of Raft if that was of a term or the message is not useful.
func (x *run) noteWaste(from string, useful bool, answer func() []byte) []byte {
	term, last := x.r.CurrentTerm(), x.r.LastIndex()
	reply := answer()
	if from == x.fixedLeader() && (x.r.CurrentTerm() != term || !useful && x.r.LastIndex() != last) {
		x.waste.add(wasteOfWrite)
	}
	return reply
}

// useful reports whether an append is like those of a working leader, which has few entries
// under way and writes one no-op in a term.
func useful(m *guard.Append) bool {
	return !slices.ContainsFunc(m.Entries, func(e *raft.Log) bool { return e.Type != raft.LogCommand || e.Index > m.Commit+2*maxFlights })
}
