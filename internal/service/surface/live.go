package surface

import (
	"context"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/rules/catalog"
)

// Live is what a host knows about a viewer besides the events, read in the same transaction.
type Live struct {
	// Open are the subjects that wait for the viewer's consent, from the replicated state.
	Open []coalition.Subject
	// Views are those of the bound pack; nil without any.
	Views *catalog.Views
	// Room is the feed's key "room"; nil without one. Other sessions have it only while a subject is open.
	Room Fields
	// Changed is closed when the log or anything else here may have changed.
	Changed <-chan struct{}

	// The rest is set only under [WithFeed].

	// State has further top-level keys of the feed's state, such as stage. The feed sends
	// their differences as JSON Patch.
	State Fields
	// Log and Entries, one for each seq of the page, are the key "log".
	Log     LogHead
	Entries []coalition.ExportLine
	// Refused is closed when the key "refusals" may have changed.
	Refused <-chan struct{}
}

// LogHead is what a reader needs to check a log's entries.
type LogHead struct {
	coalition.Genesis
	HostKey coalition.OwnerKey `json:"host_key"`
}

// Feed is what a host keeps between the pages of one feed.
type Feed struct {
	Room any // belongs to what describes the room
}

type feedKey struct{}

// WithFeed marks the pages that are read under a context as those of one feed. They must be read one at a time.
func WithFeed(ctx context.Context) context.Context {
	return context.WithValue(ctx, feedKey{}, new(Feed))
}

// FeedOf is nil unless a feed reads the page.
func FeedOf(ctx context.Context) *Feed {
	f, _ := ctx.Value(feedKey{}).(*Feed)
	return f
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
