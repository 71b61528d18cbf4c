//go:build byzantine

package virtual

import (
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/deliberd/deliberd/attest"
)

// resetLog passes on a node's log, and notes the view that its last reset has begun. The status cannot
// tell that: it lists a reset at once, but has the view of the last checkpoint.
type resetLog struct {
	slog.Handler
	view *atomic.Pointer[attest.View]
}

func (l resetLog) WithAttrs(attrs []slog.Attr) slog.Handler {
	return resetLog{l.Handler.WithAttrs(attrs), l.view}
}

func (l resetLog) Handle(ctx context.Context, r slog.Record) error {
	values := map[string]slog.Value{}
	for a := range r.Attrs {
		values[a.Key] = a.Value
	}
	if _, isReset := values["stopped_leader"]; isReset {
		l.view.Store(&attest.View{Epoch: values["epoch"].Uint64(), Generation: values["generation"].Uint64()})
	}
	return l.Handler.Handle(ctx, r)
}
