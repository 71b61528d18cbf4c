package bftpath

import (
	"context"
	"encoding/hex"
	"log/slog"

	"github.com/deliberd/deliberd/pbft"
)

// At level debug the driver logs a record "pbft" for each step of an instance: start,
// send, receive and decide. Only its goroutine does, and a send is logged before it
// happens, so the logs of all nodes give the causal order. A receive is logged before
// the message is verified. At other levels nothing is allocated.

func (l *loop) tracing() bool { return l.d.log.Enabled(context.Background(), slog.LevelDebug) }

func (l *loop) trace(step string, key pbft.Digest, args ...any) {
	l.d.log.Debug("pbft", append([]any{"step", step, "key", hex.EncodeToString(key[:8])}, args...)...)
}

func (l *loop) traceStart(s *startCommand) {
	if l.tracing() {
		l.trace("start", s.key, "instance", s.instance.ID)
	}
}

// traceFrame logs each vote. The peer of a broadcast is empty.
func (l *loop) traceFrame(step, peer string, f *pbft.Frame) {
	if l.tracing() {
		for _, v := range f.Votes() {
			l.trace(step, v.Key, "message", v.Phase.String(), "view", v.View, "peer", peer)
		}
	}
}

func (l *loop) traceCertificate(step, peer string, c *pbft.Certificate) {
	if l.tracing() {
		l.trace(step, c.Instance.Key(), "message", "certificate", "view", c.View, "peer", peer)
	}
}
