package node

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

const probeFile = "probe"

// diskPatience is how long one write or sync may take.
func (n *Node) diskPatience() time.Duration {
	const most = 5 * time.Second
	return min(cmp.Or(n.cfg.Timing.DiskStall, most), most)
}

// diskProblems reports a change in the data directory that does not return.
func (n *Node) diskProblems() []api.Problem {
	path, took := disk.Slowest(n.cfg.Dir, n.cfg.path(archivefile.DirName))
	if took < n.diskPatience() {
		return nil
	}
	return []api.Problem{{Code: health.CodeDiskStalled, Node: n.ID(), Unready: true,
		Message: fmt.Sprintf("its disk hangs: a write to %s has taken %v so far", filepath.Base(path), took.Round(time.Second)),
		Fix:     "check the disk and the kernel log; the node continues when the write returns"}}
}

// archiveDiskProblems is diskProblems for the archive's disk, without which the node continues.
func (n *Node) archiveDiskProblems() []api.Problem {
	path, took := disk.Slowest(n.cfg.path(archivefile.DirName), "")
	if took < n.diskPatience() {
		return nil
	}
	return []api.Problem{{Code: "archive_unwritten", Message: "the archive's disk hangs at " + filepath.Base(path), Fix: "check that disk and the kernel log"}}
}

// spaceProblems reports a data directory with too little free space.
func (n *Node) spaceProblems() []api.Problem {
	free := n.store.Free()
	p := api.Problem{Code: store.CodeDiskFull, Fix: "free some space or grow the disk"}
	switch store.RoomOf(free) {
	case store.Full:
		p.Message, p.Node, p.Unready = fmt.Sprintf("writes are refused: its disk is full, with %d MiB free", free>>20), n.ID(), true
	case store.Scarce:
		p.Message = fmt.Sprintf("its disk has %d MiB free, which is too little to lead", free>>20)
	default:
		return nil
	}
	return []api.Problem{p}
}

// probeDisk writes to the disk regularly, so that an idle node also notices when it hangs.
func (n *Node) probeDisk(ctx context.Context) {
	for idle.Pause(ctx, n.diskPatience()/2) == nil {
		f, err := disk.Create(n.cfg.path(probeFile))
		if err == nil {
			err = errors.Join(disk.WriteAt(f, []byte{'\n'}, 0), n.timeSync(f), f.Close())
		}
		if err != nil {
			n.log.Debug("probing the disk failed", "err", err) // the writes that matter handle their own errors
		}
	}
}

// slowProbesInARow is how many slow probes show a slow disk, and not just a busy moment.
const slowProbesInARow = 12

func (n *Node) timeSync(f *os.File) error {
	began := time.Now()
	err := disk.Sync(f)
	if time.Since(began) > health.SlowSync {
		n.slowProbes.Add(1)
	} else {
		n.slowProbes.Store(0)
	}
	return err
}

// unlessStalled returns the result of read, which may wait for a lock that a writer holds.
// If the disk hangs, it returns that problem instead, and a read that has begun ends by itself.
func unlessStalled[T any](n *Node, read func() T) (result T, stalled []api.Problem) {
	done := make(chan T, 1)
	if stalled = n.diskProblems(); stalled == nil {
		go func() { done <- read() }()
	}
	for ; stalled == nil; stalled = n.diskProblems() {
		select {
		case result = <-done:
			return result, nil
		case <-time.After(100 * time.Millisecond):
		}
	}
	return result, stalled
}
