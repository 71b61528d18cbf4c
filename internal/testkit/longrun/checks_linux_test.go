package longrun

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/history"
)

// The operations that make no decision.
const (
	backup    = "backup"
	rereading = "read of an old decision"
)

// maxFailed is the share of a kind's operations that may fail. A fault ends some that cannot be repeated safely.
const maxFailed = 0.05

func (r *run) genesisFile() string { return filepath.Join(r.All()[0].Dir, "genesis.json") }

func (r *run) backUp(turn int) {
	r.attempt(backup, turn, func(s *session.Session) decision {
		file := fmt.Sprint(turn%len(s.URLs), ".backup") // each node replaces its own
		r.command(s, "backup", file, "--force")
		r.command(s, "backup", "verify", file, "--trust", r.genesisFile())
		archived := session.Field(s.Read(operator, "retention.status", object{}), "decisions")
		r.note("a backup is verified; of %d decisions, %s are archived", len(r.decided()), archived)
		return decision{}
	})
}

// reread checks a random earlier decision, which usually comes from an archive file.
func (r *run) reread(turn int) {
	all := r.decided()
	if len(all) == 0 {
		return
	}
	d := all[rand.New(rand.NewPCG(r.Seed, uint64(turn))).IntN(len(all))].decision
	r.attempt(rereading, turn, func(s *session.Session) decision {
		if got := d.read(s); got != d.outcome {
			r.t.Errorf("%s %s was acknowledged as %q, and is now %q", d.protocol, d.id, d.outcome, got)
		}
		return decision{}
	})
}

// follow keeps an event stream open at one node. It does not fail over, so that each node's connections stay comparable.
func (r *run) follow(ctx context.Context, node int) {
	n := r.All()[node]
	c, err := client.New([]string{n.URL}, client.As(r.Operator))
	if err != nil {
		r.t.Error(err)
		return
	}
	var last uint64
	var heard time.Time
	for sleep.For(ctx, time.Second) == nil {
		for event, err := range c.Events(ctx, last, false) {
			if err != nil {
				break // the node is down
			}
			if last > 0 && event.Index <= last {
				r.t.Errorf("%s has sent event %d after event %d", n.Name, event.Index, last)
			}
			last, heard = event.Index, time.Now()
		}
	}
	if time.Since(heard) > patience {
		r.t.Errorf("the stream of %s has been silent since event %d", n.Name, last)
	}
}

// checkProgress requires each kind of operation to succeed in every quarter of the run, and to fail rarely.
func (r *run) checkProgress(kinds []kind) {
	for _, k := range append(kinds, kind{name: backup}, kind{name: rereading}) {
		var quarters [4]int
		var times []float64
		failed := 0
		for _, op := range r.operations() {
			if op.kind == k.name && op.failed {
				failed++
			} else if op.kind == k.name {
				quarters[min(4*op.at / *duration, 3)]++
				times = append(times, milliseconds(op.took))
			}
		}
		report := r.t.Logf
		if slices.Contains(quarters[:], 0) || float64(failed) > maxFailed*float64(failed+len(times)) {
			report = func(format string, args ...any) { r.t.Errorf("too little progress: "+format, args...) }
		}
		report("%s: %v succeeded in the four quarters, and %d failed; lower quartile %.0f ms", k.name, quarters, failed, level(times))
	}
}

// checkProcesses requires that no node has ended by itself, or has seen another sign a different log.
func (r *run) checkProcesses() {
	r.awaitLeader()
	r.Recorder.With(func(h *history.History) {
		for _, exit := range h.Exits {
			r.t.Errorf("%s has exited after %v: %s", exit.Node, exit.At, exit.Reason)
		}
		if i := slices.IndexFunc(h.Samples, func(s history.Sample) bool { return len(s.Guilty)+len(s.Diverged) > 0 }); i >= 0 {
			r.t.Errorf("the voters disagree: %+v", h.Samples[i])
		}
	})
}

// checkArchives requires that archiving has kept up. It then has the rest archived, so that each
// node's own files must prove every acknowledged decision.
func (r *run) checkArchives() {
	ctx, cancel := context.WithTimeout(r.t.Context(), 4*patience+period())
	defer cancel()
	s := r.session(ctx, 0, r.t.Fatalf)
	for _, n := range r.All() {
		if late := r.unarchived(s, n); len(late) > 0 && late[0].at+late[0].took < *duration-2*period() {
			r.t.Errorf("archiving lags at %s: %d are left, the first from %v: %v", n.Name, len(late), late[0].at, late[0].decision)
		}
	}
	r.command(s, "retention", "set", "1s")
	deadline := time.Now().Add(patience)
	for _, n := range r.All() {
		for missing := r.unarchived(s, n); len(missing) > 0; missing = r.unarchived(s, n) {
			if time.Now().After(deadline) || sleep.For(ctx, 2*time.Second) != nil {
				r.t.Fatalf("%s lacks %d acknowledged decisions, such as %v", n.Name, len(missing), missing[0].decision)
			}
		}
	}
	r.t.Logf("the archive files of every node prove all %d acknowledged decisions", len(r.decided()))
}

// unarchived lists the acknowledged decisions that a node's archive files do not prove offline.
func (r *run) unarchived(s *session.Session, n *cluster.Node) []operation {
	var verified struct {
		Files []struct{ Decisions []archive.Subject }
	}
	check(s, json.Unmarshal(r.command(s, "archive", "verify", filepath.Join(n.Dir, "archive"), "--trust", r.genesisFile()), &verified))
	has := map[string]bool{}
	for _, file := range verified.Files {
		for _, d := range file.Decisions {
			has[d.ID] = true
		}
	}
	return slices.DeleteFunc(r.decided(), func(op operation) bool { return has[op.id] })
}
