package a2a

import (
	"context"
	"encoding/json"
	"io"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/surface"
)

// Host is what a node offers this door. Every method is safe for concurrent use
// and returns when its context ends. A [*machine.Refusal] is shown to the
// client, and so is a [*coalition.Refusal]; other errors are only logged.
// Envelopes are JSON texts.
type Host interface {
	// Card is the host's signed agent card, the same at every node.
	Card(ctx context.Context) ([]byte, error)
	// Authenticate finds whom a bearer token speaks for. It refuses a token that
	// is not known, or no more. It is asked often and should not leave the node.
	Authenticate(ctx context.Context, token string) (Caller, error)
	// Submit takes one envelope, exactly as it was written: it may not be
	// unambiguous JSON. It answers once what it says cannot be lost.
	Submit(ctx context.Context, from Caller, envelope []byte) (Answer, error)
	// Refuse signs a coalition.error for what the door itself refuses. Where
	// why.Ref is no event id the host makes one up.
	Refuse(ctx context.Context, from Caller, why coalition.Refusal) (Answer, error)
	// Events are what a viewer is delivered above a place in the log. With wait
	// they are answered only when the log goes beyond that place.
	Events(ctx context.Context, viewer Caller, after uint64, wait bool) (Page, error)
	// Redeem uses up an invitation, or a place of a short code. It refuses what
	// admits nobody, or nobody any more.
	Redeem(ctx context.Context, r Redemption) (Admission, error)
	// Create opens a Coalition with a charter that lacks revision and created_at.
	Create(ctx context.Context, charter json.RawMessage) (Created, error)
	// Originate says something as the host, and fills in the ids, revisions and
	// times that a payload lacks. It refuses with not_found where there is no
	// such Coalition.
	Originate(ctx context.Context, coalitionID string, e Event) (Answer, error)
}

// Caller is whom a bearer token speaks for: one participant of one Coalition.
type Caller struct {
	CoalitionID string
	Participant string
	CardURL     string // the only sender that its envelopes may name
}

// Answer is what a sender gets: a receipt, and before it the event unless he is
// outside its scope; or an error alone.
type Answer struct {
	Event   json.RawMessage // the original or its projection
	Receipt json.RawMessage
	Error   json.RawMessage // coalition.error
}

// Page is a stretch of a viewer's log.
type Page struct {
	Events  []json.RawMessage // originals and projections by seq, some hundred at most
	Through uint64            // the seq that the page reaches; events hidden from the viewer count
	More    bool              // the log goes on
	// Unreachable says that the host has stopped calling the viewer's agent.
	Unreachable bool
	// View changes when earlier events look otherwise to the viewer than before,
	// as they do once he has joined.
	View uint64
	// Pack describes the bound Discipline Pack, on a page that begins the log; nil without one.
	Pack json.RawMessage
	// Live is opaque, and set only by a node's host. Without it there are no surfaces and no agent sessions.
	Live any
}

func (p Page) live() *surface.Live {
	live, _ := p.Live.(*surface.Live)
	return live
}

// Redemption asks for a participant's token, by an invitation or a short code.
type Redemption struct {
	Invitation string          `json:"invitation,omitempty"`
	Code       string          `json:"code,omitempty"`
	CardURL    string          `json:"card_url,omitempty"`
	Card       json.RawMessage `json:"card,omitempty"` // signed with a key of its own; none: the host makes a hosted member
	// Key is the request's Idempotency-Key: the same request gets the same answer
	// again. Only its sender may know it. "": an answer that is lost is lost.
	Key string `json:"-"`
}

// Admission is a redeemed invitation.
type Admission struct {
	CoalitionID string `json:"coalition_id"`
	HostCardURL string `json:"host_card_url,omitempty"` // for who came without a link
	Participant string `json:"participant"`
	Token       string `json:"token"`
}

// Created is a Coalition with new invitations to it.
type Created struct {
	CoalitionID string             `json:"coalition_id"`
	HostCardURL string             `json:"host_card_url"`
	HostKey     coalition.OwnerKey `json:"host_key"` // for members to pin
	Invitations []Invitation       `json:"invitations"`
}

// Invitation admits one participant, once.
type Invitation struct {
	Participant string `json:"participant"`
	Invitation  string `json:"invitation"`
}

// Event is what an operator lets the host say.
type Event struct {
	Type    coalition.Type
	Payload json.RawMessage
	Scope   *coalition.Scope // nil: the narrowest of the sources, or the host alone
	Sources []string         // event ids
}

// Exporter is a Host that hands out whole logs, as [coalition.CheckExport] reads
// them.
type Exporter interface {
	// Export writes the viewer's log: originals, projections, and stubs for the rest.
	Export(ctx context.Context, viewer Caller, out io.Writer) error
}

// Director is a Host that tells an operator about the Coalitions that are his, and
// plans in them. Answers are JSON; it refuses with not_found where there is no such
// Coalition.
type Director interface {
	// Coalitions lists them, or shows the one with this id.
	Coalitions(ctx context.Context, coalitionID string) (json.RawMessage, error)
	// Plan proposes who does what, from the offers, as how says.
	Plan(ctx context.Context, coalitionID string, how json.RawMessage) (Planned, error)
}

// Planned is the proposal that a planning has led to.
type Planned struct {
	Accepted json.RawMessage   `json:"accepted"` // the coalition.propose
	LeftOut  map[string]string `json:"left_out"` // tasks without a place in the plans, and why
}

// Inviter is a Host that invites further participants to a Coalition. It refuses
// with not_found where there is no such Coalition.
type Inviter interface {
	Invite(ctx context.Context, coalitionID string, participants []string) (Created, error)
}
