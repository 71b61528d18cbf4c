//go:build byzantine

package raftpath

import (
	"bytes"
	"math"
	"path/filepath"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/raftlog"
	"github.com/deliberd/deliberd/store"
)

// This file lets the checkers of internal/testkit/virtual read where a node keeps its entries.

// Positions returns the numbers of the last applied entry and of the last final one.
func (p *Path) Positions() (applied, final uint64) { return p.state.At().Seq, p.state.Final() }

// InStateFile reports whether a store's file has reached a final entry, or else has it in a tail.
func InStateFile(s *store.Store, seq uint64, entry []byte) (reached, inTail bool, err error) {
	err = s.Local(func(tx machine.Tx) error {
		err := tx.Range(store.RecordKey(seq), store.RecordKey(math.MaxInt64), func(_, _ []byte) (bool, error) {
			reached = true
			return false, nil
		})
		if reached || err != nil {
			return err
		}
		return tx.Range([]byte(apply.TailPrefix), []byte(apply.TailPrefix+"\xff"), func(_, link []byte) (bool, error) {
			inTail = bytes.Contains(link, entry)
			return !inTail, nil
		})
	})
	return reached, inTail, err
}

// LoggedEntries returns the entries in the Raft logs of a data directory that no node uses.
// It recovers each log as a start does.
func LoggedEntries(dir string) (entries [][]byte, err error) {
	files, err := filepath.Glob(filepath.Join(dir, "raft-*", raftlog.RaftFile))
	for _, file := range files {
		if err == nil {
			entries, err = raftlog.AppendLogged(entries, file)
		}
	}
	return entries, err
}
