package nemesis

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/jepsen/cluster"
)

var diskFaults = []Nemesis{
	{Name: "kill-at-fsync", Summary: "A node is killed as it enters its nth fsync; on a loop disk it loses what was not synced.", Needs: cluster.Syncs, traits: usesSyncs | usesFolder, inject: killAtSync},
	{Name: "eio", Summary: "Every fsync of a node, or every nth, fails with EIO.", Needs: cluster.Syncs, traits: usesSyncs | fatal, inject: failSyncs},
	{Name: "slow-disk", Summary: "Each fsync takes 50 ms to 1.5 s.", Needs: cluster.Syncs, traits: usesSyncs, inject: delaySyncs},
	{Name: "enospc", Summary: "A node's disk is full, down to the space that it gives back.", Needs: cluster.Disks, traits: usesFolder | fatal, inject: fillDisk},
	{Name: "power-cut", Summary: "A node dies and loses all writes that it had not synced.", Needs: cluster.Disks, traits: usesFolder, inject: cutPower},
	{Name: "power-cut-all", Summary: "All nodes die, lose their unsynced writes, and restart in any order.", Needs: cluster.Disks, traits: usesFolder | everyNode, inject: cutPower},
}

func killAtSync(in *injection) (string, error) {
	nth, dead := 1+in.random.Int64N(20), make(chan struct{})
	var count atomic.Int64
	remove := in.node.Host.OnSync(func() unix.Errno {
		if count.Add(1) >= nth {
			<-dead
		}
		return 0
	})
	reached := in.await(searchLimit, func() bool { return count.Load() >= nth })
	defer in.node.Kill()()
	remove()
	close(dead)
	var err error
	if in.node.Disk != nil {
		_, err = in.node.Disk.CutPower()
	}
	in.wait()
	return seen(reached, "killed in fsync number %d", nth), err
}

func failSyncs(in *injection) (string, error) {
	every := []int64{1, 1, 3, 17}[in.random.IntN(4)]
	var count atomic.Int64
	remove := in.node.Host.OnSync(func() unix.Errno {
		if count.Add(1)%every == 0 {
			return unix.EIO
		}
		return 0
	})
	in.wait()
	remove()
	calls := count.Load()
	restarted := calls >= every && restartIfNotSigning(in) // without a failed fsync, a restart could only hide a fault
	return seen(calls >= every, "%d of %d fsyncs failed%s", calls/every, calls, seen(restarted, "; it signed nothing, and was restarted")), nil
}

// restartIfNotSigning does what a node asks of its operator after a failed write to a journal. Such a node runs on
// without signing, so it would otherwise remain a failed voter during the following faults.
func restartIfNotSigning(in *injection) bool {
	notSigning := func() bool {
		st, _ := in.node.Status(in.ctx) // a node that is down has no problem to list, and starts again anyway
		return slices.ContainsFunc(st.Problems, func(p api.Problem) bool { return p.Code == health.CodeNotSigning && p.Node == in.node.ID })
	}
	if !in.await(time.Second, notSigning) { // a node lists the problem with a short delay
		return false
	}
	revive := in.node.Stop()
	revive()
	return true
}

func delaySyncs(in *injection) (string, error) {
	delay := in.millis(50, 1500)
	ctx, cancel := context.WithCancel(in.ctx)
	defer cancel()
	var count atomic.Int64
	defer in.node.Host.OnSync(func() unix.Errno {
		count.Add(1)
		cluster.Sleep(ctx, delay)
		return 0
	})()
	in.wait()
	return seen(count.Load() > 0, "%d fsyncs took %v", count.Load(), delay), nil
}

func fillDisk(in *injection) (effect string, err error) {
	noticed := false
	in.repeat(200*time.Millisecond, func(ctx context.Context) {
		err = errors.Join(err, in.node.Disk.Fill())
		st, _ := in.node.Status(ctx)
		noticed = noticed || st.DiskFull
	})
	return seen(noticed, "it reported a full disk"), errors.Join(err, in.node.Disk.Empty())
}

func cutPower(in *injection) (string, error) {
	var resumes []func()
	for _, n := range in.nodes { // all at the same moment
		resumes = append(resumes, n.Pause())
	}
	_, revive := in.takeDown((*cluster.Node).Kill)
	defer revive()
	for _, resume := range resumes {
		resume()
	}
	var lost []string
	for _, n := range in.nodes {
		if gone, err := n.Disk.CutPower(); err != nil {
			return "", err
		} else if gone {
			lost = append(lost, n.Name)
		}
	}
	return seen(len(lost) > 0, "unsynced writes were lost at %v", lost), nil
}
