package backstop

// The gate knows which pushes may go on, and its caller knows the backstop. The context connects them, because the
// gate's own interface is public.

import (
	"context"

	"github.com/deliberd/deliberd/internal/sys/pushes"
)

// Passing has the pushes of a call that is approved, allowed or deferred.
type Passing = pushes.Found

type passingKey struct{}

// Expect returns a context for the gate, and what [Pass] will have been told in it.
func Expect(ctx context.Context) (context.Context, *Passing) {
	p := &Passing{}
	return context.WithValue(ctx, passingKey{}, p), p
}

// Pass tells the gate's caller what to record if the call goes on.
func Pass(ctx context.Context, p Passing) {
	if expected, ok := ctx.Value(passingKey{}).(*Passing); ok {
		*expected = p
	}
}
