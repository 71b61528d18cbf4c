package raftlog

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/store"
)

// Raft handles neither a disk that hangs nor one that is full. This layer silences the node in the first case, and
// waits for free space in the second.

// Watchdog bounds disk work in time. raft's main thread waits for its log
// store and cannot step down meanwhile, while other goroutines go on sending
// heartbeats: a leader with a hung disk would lead for ever. When work takes
// longer than limit, late is called; when it returns after all, over.
type Watchdog struct {
	Limit time.Duration
	Late  func(what string, after time.Duration)
	Over  func()
	Work  func() (end func()) // measures each piece; may be nil

	mu    sync.Mutex
	stuck int
}

// Begin starts the clock for one piece of work; the result ends it.
func (w *Watchdog) Begin(what string) (end func()) {
	ended, fired, measured := false, false, func() {}
	if w.Work != nil {
		measured = w.Work()
	}
	t := time.AfterFunc(w.Limit, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if ended {
			return
		}
		fired = true
		w.stuck++
		w.Late(what, w.Limit)
	})
	return func() {
		if measured(); t.Stop() {
			return
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		ended = true
		if !fired {
			return
		}
		if w.stuck--; w.stuck == 0 {
			w.Over()
		}
	}
}

// logs is what raft keeps on disk.
type logs interface {
	raft.LogStore
	raft.StableStore
}

// watchedLogs bounds every write of a log store in time.
type watchedLogs struct {
	logs
	w     *Watchdog
	vital *vital
}

func (s watchedLogs) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

func (s watchedLogs) StoreLogs(l []*raft.Log) error {
	defer s.w.Begin("write to the raft log")()
	return s.logs.StoreLogs(l)
}

func (s watchedLogs) DeleteRange(from, to uint64) error {
	defer s.w.Begin("cut of the raft log")()
	return s.logs.DeleteRange(from, to)
}

func (s watchedLogs) Set(k, v []byte) error {
	defer s.w.Begin("write of a vote")()
	return s.vital.write(func() error { return s.logs.Set(k, v) })
}

func (s watchedLogs) SetUint64(k []byte, v uint64) error {
	defer s.w.Begin("write of a term")()
	return s.vital.write(func() error { return s.logs.SetUint64(k, v) })
}

// Stall is the error of disk work that takes too long.
func Stall(what string, after time.Duration) error {
	return fmt.Errorf("the disk hangs: a %s has taken %v; this node is silent until it returns", what, after)
}

// vital makes the writes without which raft ends the process: they wait for
// room on a full disk. Once silent ends nobody hears this run of raft any more,
// so that what it could not note binds nobody.
type vital struct {
	store  *store.Store
	silent context.Context // nil: errors are returned
}

func (v *vital) write(f func() error) error {
	if v.silent == nil {
		return f()
	}
	err := v.store.Insist(v.silent, f)
	if err != nil && v.silent.Err() != nil {
		return nil
	}
	return err
}
