//go:build byzantine

package raftlog

import (
	"errors"

	"github.com/hashicorp/raft"
)

// The test build reads the log of a stopped node to check what has survived a crash.

// AppendLogged recovers the log in a raft.db as a start does, and appends its numbered entries.
func AppendLogged(entries [][]byte, file string) ([][]byte, error) {
	bolt, err := openCheckedLogs(file, func(error) {})
	if err != nil {
		return nil, err
	}
	log, err := openWAL(bolt)
	if err != nil {
		return nil, err
	}
	span := log.span.Load()
	for index := max(span.whole, 1); index <= span.last && err == nil; index++ {
		var l raft.Log
		if err = log.GetLog(index, &l); l.Type == raft.LogCommand {
			entries = append(entries, l.Data)
		}
	}
	return entries, errors.Join(err, log.Close())
}
