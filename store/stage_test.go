package store_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

type pairs map[string]string

// listed is what Range should visit in [from, to), at most limit pairs.
func (p pairs) listed(from, to string, limit int) (out []string) {
	for _, k := range slices.Sorted(maps.Keys(p)) {
		if k >= from && k < to && len(out) < limit {
			out = append(out, k+"="+p[k])
		}
	}
	return out
}

var someKey = rapid.StringMatching(`[a-c]\x00?[a-b]?`)

func (p pairs) check(t *rapid.T, what string, view func(func(machine.Tx) error) error) {
	from, to, limit, key := someKey.Draw(t, "from"), someKey.Draw(t, "to")+"z", rapid.IntRange(1, 20).Draw(t, "limit"), someKey.Draw(t, "key")
	err := view(func(tx machine.Tx) error {
		v, err := tx.Get([]byte(key))
		if want, ok := p[key]; err != nil || ok != (v != nil) || string(v) != want {
			t.Fatalf("%s: Get(%q) = %q, %v; want %q, present %v", what, key, v, err, want, ok)
		}
		var got []string
		err = tx.Range([]byte(from), []byte(to), func(k, v []byte) (bool, error) {
			got = append(got, string(k)+"="+string(v))
			return len(got) < limit, nil
		})
		if want := p.listed(from, to, limit); !slices.Equal(got, want) {
			t.Fatalf("%s: Range(%q, %q) = %q, want %q", what, from, to, got, want)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// staging is a store and the states that it should have after each entry.
type staging struct {
	dir            string
	s              *store.Store
	states         []pairs
	final, written int
}

func (m *staging) stage(t *rapid.T) {
	states, fails := slices.Clone(m.states), rapid.IntRange(0, 5).Draw(t, "fails") == 0
	err := m.s.Stage(func(b *store.Batch) (err error) {
		for range rapid.IntRange(1, 3).Draw(t, "entries") {
			next := maps.Clone(states[len(states)-1])
			for _, k := range rapid.SliceOfN(someKey, 0, 4).Draw(t, "keys") {
				if v := rapid.SampledFrom([]string{"", "x", "y", "delete"}).Draw(t, "value"); v == "delete" {
					delete(next, k)
					err = errors.Join(err, b.Delete([]byte(k)))
				} else {
					next[k] = v
					err = errors.Join(err, b.Put([]byte(k), []byte(v)))
				}
			}
			next.check(t, "batch", func(f func(machine.Tx) error) error { return f(b) })
			err = errors.Join(err, b.Seal(uint64(len(states)), fmt.Append(nil, next), nil))
			states = append(states, next)
		}
		if fails {
			return os.ErrInvalid
		}
		return err
	})
	if (err != nil) != fails {
		t.Fatalf("Stage: %v, want failure %v", err, fails)
	}
	if !fails {
		m.states = states
	}
}

func (m *staging) actions() map[string]func(*rapid.T) {
	return map[string]func(*rapid.T){
		"stage": m.stage,
		"finalize": func(t *rapid.T) {
			seq := rapid.IntRange(0, len(m.states)+1).Draw(t, "seq")
			m.s.Finalize(uint64(seq))
			m.final = max(m.final, min(seq, len(m.states)-1))
		},
		"revoke": func(t *rapid.T) {
			seq := rapid.IntRange(m.written, len(m.states)-1).Draw(t, "seq")
			if err := m.s.Revoke(uint64(seq)); (err == nil) != (seq >= m.final) {
				t.Fatalf("Revoke(%d) with %d final: %v", seq, m.final, err)
			} else if err == nil {
				m.states = m.states[:seq+1]
			}
		},
		"flush": func(t *rapid.T) {
			if err := m.s.Flush(context.Background()); err != nil {
				t.Fatal(err)
			}
			m.written = m.final
		},
		"restart": func(t *rapid.T) {
			err := m.s.Close()
			if err == nil {
				m.s, err = store.Open(m.dir)
			}
			if err != nil {
				t.Fatal(err)
			}
			m.states, m.final = m.states[:m.written+1], m.written
		},
		"": m.check,
	}
}

func (m *staging) check(t *rapid.T) {
	m.states[len(m.states)-1].check(t, "ordered", m.s.View)
	m.states[m.final].check(t, "final", m.s.ViewFinal)
	snapshot, err := m.s.SnapshotFinal()
	if err != nil {
		t.Fatal(err)
	}
	defer snapshot.Release()
	m.states[m.final].check(t, "snapshot", snapshot.View)
	if staged, _ := m.s.Staged(); staged != len(m.states)-1-m.written {
		t.Fatalf("%d entries staged, want %d", staged, len(m.states)-1-m.written)
	}
	seq, want := rapid.IntRange(1, len(m.states)).Draw(t, "record"), ""
	if seq < len(m.states) {
		want = fmt.Sprint(m.states[seq])
	}
	if got, err := m.s.Record(uint64(seq)); err != nil || string(got) != want {
		t.Fatalf("Record(%d) = %q, %v; want %q", seq, got, err, want)
	}
}

func TestStagedEntriesReadLikeAListOfStates(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	rapid.Check(t, func(t *rapid.T) {
		dir, err := os.MkdirTemp(root, "")
		m := &staging{dir: dir, states: []pairs{{}}}
		if err == nil {
			m.s, err = store.Open(dir)
		}
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = m.s.Close() }()
		t.Repeat(m.actions())
	})
}

func opened(t *testing.T) *store.Store {
	s, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// count stages an entry that adds one key and notes how many there are.
func count(t *testing.T, s *store.Store, seq uint64, written func(*store.Snapshot)) {
	err := s.Stage(func(b *store.Batch) error {
		return errors.Join(b.Put(fmt.Append(nil, "key/", seq), nil), b.Put([]byte("count"), fmt.Append(nil, seq)), b.Seal(seq, []byte("entry"), written))
	})
	if err != nil {
		t.Error(err)
	}
}

func counted(tx machine.Tx) (n int, err error) {
	err = tx.Range([]byte("key/"), nil, func(_, _ []byte) (bool, error) { n++; return true, nil })
	if noted, _ := tx.Get([]byte("count")); err == nil && n > 0 && string(noted) != fmt.Sprint(n) {
		err = fmt.Errorf("%d keys in a state that counts %s", n, noted)
	}
	return n, err
}

func TestAReaderSeesOneMomentWhileEntriesMoveToTheFile(t *testing.T) {
	t.Parallel()
	s := opened(t)
	ctx, stop := context.WithCancel(t.Context())
	var readers sync.WaitGroup
	for _, view := range []func(func(machine.Tx) error) error{s.View, s.ViewFinal} {
		readers.Go(func() {
			for before := 0; ctx.Err() == nil; {
				var n int
				if err := view(func(tx machine.Tx) (err error) { n, err = counted(tx); return err }); err != nil || n < before {
					t.Errorf("read %d entries after %d: %v", n, before, err)
					return
				}
				before = n
			}
		})
	}
	for seq := uint64(1); seq <= 60; seq++ {
		count(t, s, seq, nil)
		s.Finalize(seq - seq%3)
		if err := s.Flush(ctx); err != nil {
			t.Error(err)
		}
	}
	stop()
	readers.Wait()
}

func TestAFlushStopsAtAnEntryWhoseStateIsWantedAndAReplaceDropsTheRest(t *testing.T) {
	t.Parallel()
	s := opened(t)
	var stream bytes.Buffer
	count(t, s, 1, nil)
	count(t, s, 2, func(snapshot *store.Snapshot) {
		defer snapshot.Release()
		if _, err := snapshot.Stream(&stream); err != nil {
			t.Error(err)
		}
	})
	count(t, s, 3, nil)
	count(t, s, 4, nil)
	s.Finalize(3)
	if err := s.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Replace(&stream, nil); err != nil {
		t.Fatal(err)
	}
	var n int
	if err := s.View(func(tx machine.Tx) (err error) { n, err = counted(tx); return err }); err != nil || n != 2 {
		t.Errorf("the state has %d entries, want 2: %v", n, err)
	}
	if record, err := s.Record(3); record != nil || err != nil {
		t.Errorf("a replaced state keeps record %q: %v", record, err)
	}
}

func TestALongRangeMergesStagedAndWrittenKeys(t *testing.T) {
	t.Parallel()
	s, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	want := pairs{}
	change := func(tx machine.Tx, step int, value string) (err error) {
		for i := 0; i < 200; i += step {
			if k := fmt.Sprintf("%03d", i); value == "" {
				delete(want, k)
				err = errors.Join(err, tx.Delete([]byte(k)))
			} else {
				want[k] = value
				err = errors.Join(err, tx.Put([]byte(k), []byte(value)))
			}
		}
		return err
	}
	var got []string
	err = errors.Join(
		s.Update(func(tx machine.Tx) error { return change(tx, 5, "written") }),
		s.Stage(func(b *store.Batch) error {
			return errors.Join(change(b, 2, "staged"), change(b, 3, ""), b.Seal(1, nil, nil))
		}),
		s.View(func(tx machine.Tx) error {
			return tx.Range([]byte("010"), []byte("190"), func(k, v []byte) (bool, error) {
				got = append(got, string(k)+"="+string(v))
				return true, nil
			})
		}))
	if err != nil || !slices.Equal(got, want.listed("010", "190", 200)) {
		t.Errorf("%q, %v", got, err)
	}
}
