package raftpath

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// versioned is a ledger whose state has a state-machine version.
type versioned struct {
	inspected
	version uint64
}

func (v versioned) Version(machine.Tx) (uint64, error) { return v.version, nil }

// newTimed is four voters, led by the first, whose clocks the test sets, in milliseconds.
func newTimed(t *testing.T, version uint64) (*driven, *[4]atomic.Int64) {
	var clocks [4]atomic.Int64
	i := 0
	d := newFixed(t, 4, patient, func(cfg *Config) {
		clock := &clocks[i]
		clock.Store(1e12)
		cfg.Clock = func() machine.Stamp { return machine.Stamp(clock.Load()) }
		cfg.Applier = versioned{cfg.Applier.(inspected), version}
		i++
	})
	return d, &clocks
}

// oldest is the age of the oldest timestamp that is valid under the timing patient.
var oldest = (5*time.Second + 2*patient.Election).Milliseconds()

func TestAnEntryIsStaleWhereItsTimestampIsTooOldFromVersion4On(t *testing.T) {
	for _, version := range []uint64{3, 4} {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			d, clocks := newTimed(t, version)
			clocks[1].Add(oldest)
			clocks[2].Add(oldest + time.Minute.Milliseconds())
			head := d.order("one", d.nodes...)
			want := map[uint64]uint64{4: head.Size}[version]
			for i := range clocks {
				clocks[i].Store(clocks[2].Load())
			}
			d.order("in time", d.nodes...)
			timely, late := d.nodes[1].path.staleNow(), d.nodes[2].path.staleNow()
			if timely != 0 || late != want || d.nodes[2].path.Stale(2, 0) != 0 {
				t.Errorf("stale up to %d and %d, want 0 and %d", timely, late, want)
			}
		})
	}
}

func (p *Path) staleNow() uint64 { return p.Stale(p.Group().Epoch, p.Group().Generation) }

func TestTheTimeBehindOtherEntriesCountsAndThatOfOneEntryDoesNot(t *testing.T) {
	d, clocks := newTimed(t, 4)
	p := d.nodes[1].path
	entry := &raft.Log{Data: encodeEntry(0, 0, machine.Stamp(clocks[1].Load()-oldest-50), nil)}
	for _, logs := range [][]*raft.Log{{entry}, make([]*raft.Log, 100_000)} {
		for i := range logs {
			logs[i] = entry
		}
		staged := p.stamps.Judge(p.Group().id(), len(p.Group().Voters), logs)
		time.Sleep(60 * time.Millisecond) // the work, at whose end the timestamp is 50 ms too old
		staged(nil, apply.Position{Head: wire.LogHead{Size: 7}})
		if stale := p.staleNow() == 7; stale != (len(logs) > 1) {
			t.Errorf("%d entries are stale: %t", len(logs), stale)
		}
	}
}

func TestAVoterWithAnOldUnattestedEntryHasAllDemandARecentTimestamp(t *testing.T) {
	d, clocks := newTimed(t, 4)
	before := d.attest("one", d.nodes...)
	stranded, other := d.nodes[1], d.nodes[2]
	if stranded.forge("held back"); stranded.path.stamps.Late() {
		t.Error("it is late while attested time is recent")
	}
	for i := range clocks {
		clocks[i].Add(oldest + time.Hour.Milliseconds())
	}
	if !stranded.path.stamps.Late() || other.path.stamps.Late() {
		t.Error("only the voter with the entry should be late")
	}
	if err := other.path.stamps.Serve("an observer"); err == nil {
		t.Error("an observer can make the demand")
	}
	if err := other.path.stamps.Serve(stranded.id); err != nil { // and not the leader
		t.Fatal(err)
	}
	eventually(t, "the leader to order a tick", func() bool { return other.head().Size > before.Size })
	if other.path.watched.Oldest() == 0 {
		t.Error("the demand has ended before the tick is attested")
	}
	other.path.Finalize(other.head().Size)
	eventually(t, "the demand to end", func() bool { return other.path.watched.Oldest() == 0 })
	if err := d.nodes[0].path.stamps.Serve(stranded.id); err != nil {
		t.Fatal(err)
	}
	if after := d.order("two", d.nodes[0], other); after.Size != before.Size+2 {
		t.Errorf("repeated demands have caused %d entries", after.Size-before.Size-1)
	}
}
