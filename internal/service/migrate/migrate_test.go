package migrate

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/gofrs/flock"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/sys/packed"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/store"
)

// editState changes a node's state behind its back.
func editState(t *testing.T, dir string, edit func(state, local machine.Tx) error) {
	t.Helper()
	file, err := packed.Open(filepath.Join(dir, stateFile), bbolt.Options{NoSync: true})
	must(t, err)
	defer file.Close()
	local := standard.NewMemory() // a file has one writer at a time
	must(t, file.View("local", func(tx machine.Tx) error { return copyAll(tx, local, "") }))
	must(t, file.Update("state", func(state machine.Tx) error { return edit(state, local) }))
	must(t, file.Update("local", func(tx machine.Tx) error { return copyAll(local, tx, "") }))
}

// replaceFirst changes the first value under a prefix that contains old.
func replaceFirst(tx machine.Tx, prefix, old, with string) error {
	var key string
	var value []byte
	err := machine.Each(tx, prefix, "", func(rest string, v []byte) (bool, error) {
		if bytes.Contains(v, []byte(old)) {
			key, value = prefix+rest, bytes.Replace(v, []byte(old), []byte(with), 1)
		}
		return value == nil, nil
	})
	if err != nil || value == nil {
		return errors.Join(err, fmt.Errorf("no value under %q contains %s", prefix, old))
	}
	return tx.Put([]byte(key), value)
}

func openLog(t *testing.T, dir string) *raftboltdb.BoltStore {
	t.Helper()
	logs, err := raftboltdb.NewBoltStore(filepath.Join(dir, raftDir, raftFile))
	must(t, err)
	return logs
}

func appendEntry(t *testing.T, dir string, kind raft.LogType) {
	t.Helper()
	logs := openLog(t, dir)
	last, err := logs.LastIndex()
	must(t, errors.Join(err, logs.StoreLog(&raft.Log{Index: last + 1, Term: 9, Type: kind}), logs.Close()))
}

func TestASingleNodeIsRefusedWithoutAnyChange(t *testing.T) {
	t.Parallel()
	state := func(edit func(state, local machine.Tx) error) func(*testing.T, string) {
		return func(t *testing.T, dir string) { editState(t, dir, edit) }
	}
	for name, c := range map[string]struct {
		code  string
		spoil func(t *testing.T, dir string)
	}{
		"an unapplied command":       {CodeUnapplied, func(t *testing.T, dir string) { appendEntry(t, dir, raft.LogCommand) }},
		"an unapplied configuration": {CodeUnapplied, func(t *testing.T, dir string) { appendEntry(t, dir, raft.LogConfiguration) }},
		"a lost state file":          {CodeUnapplied, func(t *testing.T, dir string) { must(t, os.Remove(filepath.Join(dir, stateFile))) }},
		"an interrupted catch-up":    {CodeUnapplied, state(func(_, local machine.Tx) error { return local.Put([]byte("raft plan"), mark) })},
		"a changed event": {CodeFailed, state(func(tx, _ machine.Tx) error {
			return replaceFirst(tx, "e", `"refused":0`, `"refused":1`)
		})},
		"changed evidence": {CodeFailed, state(func(tx, _ machine.Tx) error {
			return replaceFirst(tx, "mdeliberatic\x00g", `"sweeps":`, `"sweeps":1`)
		})},
		"an unknown machine": {CodeFailed, state(func(tx, _ machine.Tx) error { return tx.Put([]byte("mtally\x00n"), mark) })},
		"an unknown record":  {CodeFailed, state(func(tx, _ machine.Tx) error { return tx.Put([]byte("mdeliberatic\x00?"), mark) })},
		"another cluster's state": {CodeFailed, state(func(tx, _ machine.Tx) error {
			return replaceFirst(tx, "h", `"genesis":"`, `"genesis":"00`)
		})},
		"a truncated state file": {CodeFailed, func(t *testing.T, dir string) { must(t, os.Truncate(filepath.Join(dir, stateFile), 5*4096)) }},
		"a newer format": {CodeFormatNewer, func(t *testing.T, dir string) {
			must(t, os.WriteFile(filepath.Join(dir, FormatFile), []byte("99\n"), 0o600))
		}},
		"a running node": {store.CodeFolderInUse, func(t *testing.T, dir string) {
			lock := flock.New(filepath.Join(dir, lockFile))
			must(t, lock.Lock())
			t.Cleanup(func() { lock.Close() })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := unpack(t, releases.One)[0]
			c.spoil(t, cfg.Dir)
			before := Contents(t, cfg.Dir)
			WantRefusal(t, Run(t.Context(), cfg), c.code, cfg.Dir, before)
		})
	}
}

func TestRaftKeepsItsVoteAndOnlyTheLastAppliedEntry(t *testing.T) {
	t.Parallel()
	cfg := unpack(t, releases.One)[0]
	describe := func(logs *raftboltdb.BoltStore) string {
		defer logs.Close()
		last, _ := logs.LastIndex()
		term, _ := logs.GetUint64([]byte("CurrentTerm"))
		voteTerm, _ := logs.GetUint64([]byte("LastVoteTerm"))
		candidate, _ := logs.Get([]byte("LastVoteCand"))
		return fmt.Sprintf("last index %d, term %d, voted for %q in term %d", last, term, candidate, voteTerm)
	}
	want := describe(openLog(t, cfg.Dir))
	appendEntry(t, cfg.Dir, raft.LogNoop) // as after an election
	var log strings.Builder
	cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
	must(t, Run(t.Context(), cfg))

	logs := openLog(t, cfg.Dir)
	first, _ := logs.FirstIndex()
	last, _ := logs.LastIndex()
	if got := describe(logs); got != want || first != last {
		t.Errorf("got %s from index %d on; want %s and one entry", got, first, want)
	}
	editState(t, cfg.Dir, func(_, local machine.Tx) error {
		if voted, err := machine.Has(local, "raft-ran"); err != nil || !voted {
			t.Errorf("the node has forgotten that it has voted (%v)", err)
		}
		return nil
	})
	if !strings.Contains(log.String(), `step="convert deliberatic"`) || !strings.Contains(log.String(), originalDir) {
		t.Errorf("the log shows no progress, or does not name the original:\n%s", &log)
	}
}

func TestTheLatestOriginalIsTheOneThatARollbackFinds(t *testing.T) {
	t.Parallel()
	cfg := unpack(t, releases.One)[0]
	for _, earlier := range []string{originalDir, originalDir + ".old1"} {
		must(t, os.MkdirAll(filepath.Join(cfg.Dir, earlier, "from-"+earlier), 0o700))
	}
	must(t, Run(t.Context(), cfg))
	for _, want := range []string{"format-1/state.db", "format-1.old1/from-format-1.old1", "format-1.old2/from-format-1"} {
		if !exists(filepath.Join(cfg.Dir, want)) {
			t.Errorf("%s is missing", want)
		}
	}
}

// runAll migrates nodes at the same time and returns the first result of each. Until the
// slowest has one, a migrated node answers as a running node does, and a node that refused
// is started again, as by a supervisor.
func runAll(t *testing.T, ctx context.Context, nodes []Config) []error {
	ctx, stop := context.WithCancel(ctx)
	errs := make([]error, len(nodes))
	var results, running sync.WaitGroup
	results.Add(len(nodes))
	for i, cfg := range nodes {
		running.Go(func() {
			errs[i] = Run(ctx, cfg)
			results.Done()
			if errs[i] == nil {
				defer serve(t, cfg)()
				<-ctx.Done()
			}
			for ctx.Err() == nil {
				_ = Run(ctx, cfg)
			}
		})
	}
	results.Wait()
	stop()
	running.Wait()
	return errs
}

// serve answers for a migrated node until stop is called.
func serve(t *testing.T, cfg Config) (stop func()) {
	cfg.Network.Genesis, cfg.Network.Admit = cfg.Genesis.Hash(), func(string) bool { return true }
	state, err := store.Open(cfg.Dir)
	if err != nil {
		t.Error(err)
		return func() {}
	}
	host, err := p2p.New(cfg.Network)
	if err != nil {
		t.Error(err)
		return func() { _ = state.Close() }
	}
	Serve(host, state)
	return func() { _, _ = host.Close(), state.Close() }
}

func TestEveryVoterOfAnUnequalClusterRefuses(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		fixture, code string
		spoil         func(state, local machine.Tx) error
	}{
		"killed under load": {releases.Unequal, CodeUnapplied, nil},
		"another state at the same entry": {releases.FourClean, CodeUnequal, func(tx, _ machine.Tx) error {
			return tx.Put([]byte("mregistry\x00limit"), []byte("7"))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes := unpack(t, c.fixture)
			if c.spoil != nil {
				editState(t, nodes[2].Dir, c.spoil)
			}
			var before []map[string]string
			for _, cfg := range nodes {
				before = append(before, Contents(t, cfg.Dir))
			}
			for i, err := range runAll(t, t.Context(), nodes) {
				WantRefusal(t, err, c.code, nodes[i].Dir, before[i])
			}
		})
	}
}

// onWaiting calls a function when a node logs that it waits for a voter.
type onWaiting struct {
	slog.Handler
	call func()
}

func (h onWaiting) Enabled(context.Context, slog.Level) bool { return true }
func (h onWaiting) WithAttrs([]slog.Attr) slog.Handler       { return h }
func (h onWaiting) Handle(_ context.Context, r slog.Record) error {
	if strings.Contains(r.Message, "waits until every voter") {
		h.call()
	}
	return nil
}

func TestNoVoterMigratesWhileOneIsMissing(t *testing.T) {
	t.Parallel()
	nodes := unpack(t, releases.FourClean)[:3]
	ctx, stop := context.WithCancel(t.Context())
	var waiting sync.WaitGroup
	var before []map[string]string
	for i := range nodes {
		waiting.Add(1)
		nodes[i].Logger = slog.New(onWaiting{slog.DiscardHandler, sync.OnceFunc(waiting.Done)})
		before = append(before, Contents(t, nodes[i].Dir))
	}
	go func() { waiting.Wait(); stop() }()
	for i, err := range runAll(t, ctx, nodes) {
		if !errors.Is(err, context.Canceled) || fmt.Sprint(Contents(t, nodes[i].Dir)) != fmt.Sprint(before[i]) {
			t.Errorf("node %d: got %v; want it to wait until it is stopped, and to change nothing", i+1, err)
		}
	}
}

func TestAVoterThatCrashedBeforeItsCommitHearsFromTheMigratedOnes(t *testing.T) {
	t.Parallel()
	nodes := unpack(t, releases.FourClean)
	late := nodes[3]
	late.Dir = t.TempDir()
	must(t, os.CopyFS(late.Dir, os.DirFS(nodes[3].Dir)))
	must(t, errors.Join(runAll(t, t.Context(), nodes)...))
	for _, cfg := range nodes[:3] {
		t.Cleanup(serve(t, cfg))
	}
	ahead := late
	ahead.Dir = t.TempDir()
	must(t, os.CopyFS(ahead.Dir, os.DirFS(late.Dir)))
	editState(t, ahead.Dir, func(state, _ machine.Tx) error { return state.Put([]byte("mregistry\x00limit"), []byte("7")) })
	if err := Run(t.Context(), ahead); !strings.Contains(fmt.Sprint(err), "already migrated") {
		t.Errorf("with another state: got %v, want to hear that the others have migrated", err)
	}
	must(t, Run(t.Context(), late))
}

func TestAFounderThatNeverAppliedAnythingStartsFromTheGenesis(t *testing.T) {
	t.Parallel()
	cfg := unpack(t, releases.One)[0]
	logs := openLog(t, cfg.Dir)
	last, err := logs.LastIndex()
	must(t, errors.Join(err, logs.DeleteRange(2, last), logs.Close(), os.Remove(filepath.Join(cfg.Dir, stateFile))))
	must(t, Run(t.Context(), cfg))
	editState(t, cfg.Dir, func(state, _ machine.Tx) error {
		if _, err := fsm.ReadHead(state); !errors.Is(err, fsm.ErrNoGenesis) {
			t.Errorf("got %v, want an empty state", err)
		}
		return nil
	})
}

func TestProofsBeginWithTheFirstEpochFromWhichAllCanBeSigned(t *testing.T) {
	t.Parallel()
	epochs := standard.NewMemory()
	for i, ids := range []string{"a", "a b", "a b c", "a b c d", "a b c d e", "b c d e"} {
		epoch := membership.VotersChanged{Epoch: uint64(i + 1)}
		for _, id := range strings.Fields(ids) {
			epoch.Voters = append(epoch.Voters, membership.Voter{Node: id})
		}
		must(t, machine.Save(epochs, fmt.Sprintf("e/%020d", i+1), epoch))
	}
	for left, want := range map[string]uint64{"a b c d e": 0, "a b c d": 0, "a b d e": 0, "b c d e": 3, "a c d e": 3, "a b c": 6} {
		first, err := firstVoters(epochs, members(strings.Fields(left)...))
		must(t, err)
		if (first == nil) != (want == 0) || first != nil && (first.Epoch != want || first.N != len(first.Voters)) {
			t.Errorf("with %s left: got %+v, want epoch %d", left, first, want)
		}
	}
}
