package doctor

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/store"
)

const (
	syncs      = 20
	syncBudget = 5 * time.Second
)

func (e *exam) checkDisk() []Finding {
	if _, err := os.Stat(e.Node.Dir); errors.Is(err, fs.ErrNotExist) {
		return []Finding{found(Skipped, "", "there is no directory %s", e.Node.Dir)}
	}
	if e.status != nil && slices.ContainsFunc(e.status.Problems, func(p api.Problem) bool { return p.Code == health.CodeDiskStalled }) {
		return []Finding{found(Skipped, "", "the disk hangs, and a test would hang too")}
	}
	out := []Finding{judgeSyncs(timeSyncs(e.Node.Dir))}
	if free, ok := freeSpace(e.Node.Dir); ok {
		var state uint64
		if info, err := os.Stat(filepath.Join(e.Node.Dir, "state.db")); err == nil {
			state = uint64(info.Size())
		}
		out = append(out, judgeSpace(free, state))
	}
	return out
}

// timeSyncs appends blocks to a temporary file in dir, and times the sync of each.
func timeSyncs(dir string) (times []time.Duration, err error) {
	f, err := os.CreateTemp(dir, ".doctor-*")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(f.Name())) }()
	block := make([]byte, 4096)
	for began := time.Now(); len(times) < syncs && time.Since(began) < syncBudget; {
		if _, err := f.Write(block); err != nil {
			return nil, err
		}
		start := time.Now()
		if err := f.Sync(); err != nil {
			return nil, err
		}
		times = append(times, time.Since(start).Round(10*time.Microsecond))
	}
	return times, nil
}

func judgeSyncs(times []time.Duration, err error) Finding {
	if err != nil {
		return found(Problem, "run doctor as the user that runs the node; check that the disk is mounted for writing and has free space", "cannot write and sync a file: %v", err)
	}
	slices.Sort(times)
	median := times[len(times)/2]
	f := found(OK, "", "fsync takes %v (median of %d; slowest %v)", median, len(times), times[len(times)-1])
	if median > health.SlowSync {
		f.Level, f.Fix = Warning, health.SyncFix
	}
	return f
}

func judgeSpace(free, state uint64) Finding {
	switch low := health.LowSpace(free, state); {
	case store.RoomOf(free) != store.Enough:
		return found(Problem, health.SpaceFix, "%d MiB are free, so the node refuses new work", free>>20)
	case low != "":
		return found(Warning, health.SpaceFix, "%s", low)
	}
	return found(OK, "", "%d GiB are free", free>>30)
}
