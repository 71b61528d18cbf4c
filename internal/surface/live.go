package surface

import (
	"context"
	"encoding/json"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/catalog"
)

// Live is what a host knows about a viewer besides the events, read in the same transaction.
type Live struct {
	// Open are the subjects that wait for the viewer's consent, from the replicated state.
	Open []coalition.Subject
	// Views are those of the bound pack; nil without any.
	Views *catalog.Views
	// State has further top-level keys of the feed's state, such as stage and room. The feed
	// sends their differences as JSON Patch.
	State map[string]json.RawMessage
	// Changed is closed when the log or anything above may have changed.
	Changed <-chan struct{}
}

// Answer is a person's answer to a consent request.
type Answer struct {
	InterruptID string `json:"interrupt_id" minLength:"1" maxLength:"256"`
	Consent     bool   `json:"consent"`
	Choice      string `json:"choice,omitempty" minLength:"1" maxLength:"128"`
}

// Signer has a hosted owner key sign an answer, and submits the decision.
type Signer func(context.Context, Answer) error

type signerKey struct{}

// WithSigner marks a request as that of a hosted member.
func WithSigner(ctx context.Context, s Signer) context.Context {
	return context.WithValue(ctx, signerKey{}, s)
}

// SignerOf is nil for a member that holds its own keys.
func SignerOf(ctx context.Context) Signer {
	s, _ := ctx.Value(signerKey{}).(Signer)
	return s
}
