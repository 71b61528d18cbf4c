//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/node/embedded"
)

// steadyRate is the load under which retention is measured, in decisions a second. The
// files of the state and of Raft reach a size that depends on it, and then stay.
const steadyRate = 300

// measureRetention loads one new node steadily, and reports by how much its files grow
// from the first number of decisions to the second.
func measureRetention(ctx context.Context, o options, from, to int) (err error) {
	dir, err := os.MkdirTemp(o.dir, "retention")
	if err != nil {
		return err
	}
	l, err := start(ctx, dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.cluster.Close(), os.RemoveAll(dir)) }()
	l.register()
	l.do(embedded.OperatorID, "membership.retain", object{"after_ms": o.retain.Milliseconds()})
	limiter := rate.NewLimiter(steadyRate, steadyRate/10)
	decide := func(l *lone, n int) {
		l.check(limiter.Wait(l.ctx))
		decisions[o.kind](l, n)
	}
	var sizes [2]disk
	for i, span := range [][2]int{{1, from}, {from + 1, to}} {
		l.decideAll(decide, span[0], span[1], o.clients)
		l.awaitArchives(filepath.Join(dir, "node1"), span[1])
		if sizes[i], err = diskOf(dir); err != nil || l.err() != nil {
			return errors.Join(err, l.err())
		}
	}
	fmt.Println("| part | MB before | MB after | bytes a decision |\n|---|--:|--:|--:|")
	for _, part := range []string{"state.db", "dumps", "archive", "raft", "all"} {
		fmt.Printf("| %s | %.1f | %.1f | %.0f |\n", part, sizes[0][part]/1e6, sizes[1][part]/1e6, (sizes[1][part]-sizes[0][part])/float64(to-from))
	}
	return nil
}

// awaitArchives waits until so many decisions are in complete archive files.
func (l *lone) awaitArchives(dir string, count int) {
	for l.err() == nil {
		var status struct{ Segments, Decisions int }
		l.check(json.Unmarshal(l.query("retention.status", embedded.OperatorID, object{}), &status))
		if files, _ := filepath.Glob(filepath.Join(dir, "archive", "*.archive")); status.Decisions >= count && len(files) == status.Segments {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
}
