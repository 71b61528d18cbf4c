package llm

import "context"

type meterKey struct{}

// Metered returns a context under which every call adds its tokens to used. The calls must not be concurrent.
func Metered(ctx context.Context, used *Usage) context.Context {
	return context.WithValue(ctx, meterKey{}, used)
}

func meter(ctx context.Context, more Usage) {
	if used, ok := ctx.Value(meterKey{}).(*Usage); ok {
		*used = used.Add(more)
	}
}
