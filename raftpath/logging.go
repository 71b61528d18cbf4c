package raftpath

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// raftLogger is raft's logger, one level quieter than raft means it: a partition
// is an error to raft and everyday life to a cluster.
func raftLogger(to *slog.Logger) hclog.Logger {
	l := hclog.NewInterceptLogger(&hclog.LoggerOptions{Output: io.Discard, Level: hclog.Debug})
	l.RegisterSink(sink{to})
	return l
}

// repeated are what raft says again and again while a peer does not answer, or
// hears no leader. The node itself says once that a member is lost, and once that
// it is back.
var repeated = map[string]bool{
	"failed to appendEntries to": true, "failed to heartbeat to": true, "failed to contact": true, "failed to make requestVote RPC": true,
	"failed to start pipeline replication to": true, "failed to pipeline appendEntries": true, "failed to send snapshot to": true,
	"rejecting pre-vote request since we have a leader": true, "Election timeout reached, restarting election": true,
}

// peerID finds a node's id, whose end tells nodes apart in logs.
var peerID = lazyregexp.New(`\b12D3KooW[1-9A-HJ-NP-Za-km-z]{36}([1-9A-HJ-NP-Za-km-z]{8})\b`)

type sink struct{ to *slog.Logger }

// Accept implements hclog.SinkAdapter.
func (s sink) Accept(_ string, level hclog.Level, msg string, args ...any) {
	to := slog.LevelDebug
	switch level {
	case hclog.Error:
		to = slog.LevelWarn
	case hclog.Warn:
		to = slog.LevelInfo
	}
	if repeated[msg] || msg == "failed to take snapshot" && strings.Contains(fmt.Sprint(args...), raft.ErrNothingNewToSnapshot.Error()) {
		to = slog.LevelDebug
	}
	if !s.to.Enabled(context.Background(), to) {
		return
	}
	for i, a := range args {
		if f, ok := a.(hclog.Format); ok && len(f) > 0 {
			args[i] = fmt.Sprintf(fmt.Sprint(f[0]), f[1:]...)
		}
		if text := fmt.Sprint(args[i]); peerID.MatchString(text) {
			args[i] = peerID.ReplaceAllString(text, "$1")
		}
	}
	s.to.Log(context.Background(), to, "raft: "+msg, args...)
}
