package raftlog

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check that the anchor survives a crash.

func TestAnAnchorMoveThatACrashInterruptedIsFinished(t *testing.T) {
	t.Parallel()
	logs := raft.NewInmemStore()
	to := wire.Anchor{Index: 9, Term: 3, Seq: 6}
	if err := errors.Join(logs.StoreLog(&raft.Log{Index: 9, Term: 2}),
		logs.Set(keyAnchor, wire.AppendBool(to.Append(nil), true))); err != nil {
		t.Fatal(err)
	}
	s, err := openAnchors(logs)
	if err != nil {
		t.Fatal(err)
	}
	var at raft.Log
	term, _ := logs.GetUint64(keyTerm)
	if err := (anchoredLogs{logs, s}).GetLog(9, &at); err != nil || at.Term != 3 || term != 3 || s.Get() != to {
		t.Errorf("entry of term %d at anchor %+v in term %d: %v", at.Term, s.Get(), term, err)
	}
}
