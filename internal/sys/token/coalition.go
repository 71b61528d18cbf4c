package token

import "context"

type coalitionKey struct{}

// LimitToCoalition makes a request's viewer token stand only for its seat in one Coalition.
func LimitToCoalition(ctx context.Context, id string) context.Context {
	return context.WithValue(ctx, coalitionKey{}, id)
}

// CoalitionLimit is the id that [LimitToCoalition] was given, or "".
func CoalitionLimit(ctx context.Context) string {
	id, _ := ctx.Value(coalitionKey{}).(string)
	return id
}
