// A disk that hangs blocks whoever touches it, so the monitor times the writes from outside.

package status

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/store"
)

// ProbeFile is what [Monitor.ProbeDisk] writes, in the data directory.
const ProbeFile = "probe"

// DiskPatience is how long one write or sync may take.
func (mon *Monitor) DiskPatience() time.Duration {
	const most = 5 * time.Second
	return min(cmp.Or(mon.cfg.DiskStall, most), most)
}

// diskProblems reports a change in the data directory that does not return.
func (mon *Monitor) diskProblems() []api.Problem {
	path, took := disk.Slowest(mon.cfg.Dir, mon.cfg.path(archivefile.DirName))
	if took < mon.DiskPatience() {
		return nil
	}
	return []api.Problem{{Code: health.CodeDiskStalled, Node: mon.self, Unready: true,
		Message: fmt.Sprintf("its disk hangs: a write to %s has taken %v so far", filepath.Base(path), took.Round(time.Second)),
		Fix:     "check the disk and the kernel log; the node continues when the write returns"}}
}

// archiveDiskProblems is diskProblems for the archive's disk, without which the node continues.
func (mon *Monitor) archiveDiskProblems() []api.Problem {
	path, took := disk.Slowest(mon.cfg.path(archivefile.DirName), "")
	if took < mon.DiskPatience() {
		return nil
	}
	return []api.Problem{{Code: "archive_unwritten", Message: "the archive's disk hangs at " + filepath.Base(path), Fix: "check that disk and the kernel log"}}
}

// spaceProblems reports a data directory with too little free space.
func (mon *Monitor) spaceProblems() []api.Problem {
	free := mon.parts.Store.Free()
	p := api.Problem{Code: store.CodeDiskFull, Fix: health.SpaceFix}
	switch store.RoomOf(free) {
	case store.Full:
		p.Message, p.Node, p.Unready = fmt.Sprintf("writes are refused: its disk is full, with %d MiB free",
			free>>20), mon.self, true
	case store.Scarce:
		p.Message = fmt.Sprintf("its disk has %d MiB free, which is too little to lead", free>>20)
	default:
		return nil
	}
	return []api.Problem{p}
}

// ProbeDisk writes to the disk regularly, so that an idle node also notices when it hangs.
func (mon *Monitor) ProbeDisk(ctx context.Context) {
	for idle.Pause(ctx, mon.DiskPatience()/2) == nil {
		f, err := disk.Create(mon.cfg.path(ProbeFile))
		if err == nil {
			err = errors.Join(disk.WriteAt(f, []byte{'\n'}, 0), mon.timeSync(f), f.Close())
		}
		if err != nil {
			mon.parts.Log.Debug("probing the disk failed", "err", err) // the writes that matter handle their own errors
		}
	}
}

// slowProbesInARow is how many slow probes show a slow disk, and not just a busy moment.
const slowProbesInARow = 12

func (mon *Monitor) timeSync(f *os.File) error {
	began := time.Now()
	err := disk.Sync(f)
	if time.Since(began) > health.SlowSync {
		mon.slowProbes.Add(1)
	} else {
		mon.slowProbes.Store(0)
	}
	return err
}

// UnlessStalled returns the result of read, which may wait for a lock that a writer holds.
// If the disk hangs, it returns that problem instead, and a read that has begun ends by itself.
func UnlessStalled[T any](mon *Monitor, read func() T) (result T, stalled []api.Problem) {
	done := make(chan T, 1)
	if stalled = mon.diskProblems(); stalled == nil {
		go func() { done <- read() }()
	}
	for ; stalled == nil; stalled = mon.diskProblems() {
		select {
		case result = <-done:
			return result, nil
		case <-time.After(100 * time.Millisecond):
		}
	}
	return result, stalled
}
