// Package insist marks the calls of a client that nobody is there to repeat, such as those of the gate.
// Package client gives such a call several rounds instead of one, so that its callers need no loop of their own.
package insist

import (
	"context"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
)

// Rounds is how many rounds a call that insists spends on faults that may pass.
const Rounds = 5

type key struct{}

// On marks the calls that are made with the returned context.
func On(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, true) }

// Take reports whether ctx is marked. The returned context is not, so that the rounds of a call and
// those of the reads within it do not multiply.
func Take(ctx context.Context) (_ context.Context, marked bool) {
	if ctx.Value(key{}) != true {
		return ctx, false
	}
	return context.WithValue(ctx, key{}, false), true
}

// MayPass reports whether another round may end otherwise than with this code, as after an election or
// behind a load balancer. The last two codes are those of package client, which imports this one.
func MayPass(code string) bool {
	switch code {
	case machine.CodeRevoked, attest.CodeWrongProof, "unproven", "bad_answer":
		return true
	}
	return api.Unavailable(code)
}
