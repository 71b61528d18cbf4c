package room

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/machine"
)

var (
	everybody = coalition.Scope{Audience: coalition.Everybody}
	self      = coalition.Scope{Audience: coalition.Self}
)

// room is a running room at one moment, with the means to act in it.
type room struct {
	*snapshot
	service *Service
	cfg     *Config
	unfit   *keyed.LRU[string, bool] // the service's
	secrets secrets
	now     time.Time
}

const codeNotOpen = "not_open"

func notOpen(fix, format string, args ...any) error {
	return machine.Refuse(codeNotOpen, fix, format, args...)
}

// load refuses with not_open if the Coalition is no room or has ended.
func (s *Service) load(ctx context.Context, id string) (*room, error) {
	r := &room{service: s, cfg: &s.cfg, unfit: s.unfit}
	var sealed *host.OpenRoom // not the snapshot's, since a new code adds no event
	err := s.cfg.Read(func(state host.Reader) (err error) {
		r.now = timeOf(state.Now)
		if sealed, err = state.Room(id); sealed != nil {
			r.snapshot, err = s.snapshot(state, id)
		}
		return err
	})
	switch {
	case err != nil:
		return nil, err
	case r.snapshot == nil:
		return nil, notOpen("use /v1/agent or /mcp; rooms start at /v1/genesis/start", "this Coalition is no room")
	case r.head.Ended:
		return nil, notOpen("read the room's log, or start another room", "the room has ended")
	}
	return r, s.cfg.Seats.Unseal(ctx, id, sealed.SeatKey, sealed.Secrets, &r.secrets)
}

// reload is the room with all that the cluster has acknowledged.
func (r *room) reload(ctx context.Context) (*room, error) {
	if err := r.cfg.CatchUp(ctx); err != nil {
		return nil, err
	}
	return r.service.load(ctx, r.id)
}

// derive is the same at every voter, and unpredictable for members.
func (r *room) derive(name ...any) []byte {
	mac := hmac.New(sha256.New, []byte(r.secrets.Key))
	fmt.Fprintln(mac, name...)
	return mac.Sum(nil)
}

// idOf is the id of the event that a step sends. No member can take it first.
func (r *room) idOf(step ...any) string { return ulidOf(r.id, r.derive(step...)) }

// ulidOf has the time of another id.
func ulidOf(other string, entropy []byte) string {
	id, _ := ulid.Parse(other) // its time is of no consequence
	copy(id[6:], entropy)
	return id.String()
}

func newID() string { return ulid.Make().String() }

// actor is a hosted seat with its keys.
type actor struct {
	*seats.Seat
	agent, owner coalition.Key
}

func (r *room) seat(participant string) (seat *seats.Seat, err error) {
	err = r.cfg.Read(func(state host.Reader) error {
		seat, err = r.cfg.Seats.Member(state, r.id, participant)
		return err
	})
	if err == nil && seat == nil {
		err = machine.Refuse(string(coalition.UnknownParticipant), "join the room again", "%s has no hosted seat", participant)
	}
	return seat, err
}

func (r *room) actor(ctx context.Context, participant string) (actor, error) {
	seat, err := r.seat(participant)
	if err != nil {
		return actor{}, err
	}
	return unlock(ctx, seat)
}

func unlock(ctx context.Context, seat *seats.Seat) (a actor, err error) {
	a.Seat = seat
	if a.owner, err = seat.Unlock(ctx); err == nil {
		a.agent, err = coalition.NewKey(seat.AgentSeed, "agent")
	}
	return a, err
}

func (r *room) vault(ctx context.Context, participant string) (seats.Values, error) {
	seat, err := r.seat(participant)
	if err != nil {
		return nil, err
	}
	return seat.Vault(ctx)
}

// submit signs a message and returns its seq. A refusal by the host is a [*coalition.Refusal].
func (a actor) submit(ctx context.Context, to Host, id string, scope coalition.Scope, body any) (uint64, error) {
	scope.Redact = nil // a need's scope may name paths of the need
	m, err := a.agent.Sign(coalition.Envelope{CoalitionID: a.Coalition, EventID: id, Sender: a.CardURL, OnBehalfOf: a.Participant, Scope: scope}, body)
	if err != nil {
		return 0, err
	}
	answer, err := to.Submit(ctx, a2a.Caller{CoalitionID: a.Coalition, Participant: a.Participant, CardURL: a.CardURL}, m.Text())
	if err != nil {
		return 0, err
	}
	if refused := new(struct{ Payload coalition.Refusal }); answer.Error != nil {
		return 0, cmp.Or[error](json.Unmarshal(answer.Error, refused), &refused.Payload)
	}
	var receipt struct{ Payload coalition.Receipt }
	err = json.Unmarshal(answer.Receipt, &receipt)
	return receipt.Payload.Seq, err
}

// join has a seat join unless it has.
func (a actor) join(ctx context.Context, to Host, roles ...string) error {
	if a.Joined {
		return nil
	}
	join, err := a.owner.SignJoin(a.Coalition, a.Participant, coalition.Join{
		CardURL: a.CardURL, RolesRequested: append([]string{}, roles...), Surfaces: []string{"wide", "compact", surfaceRoom}, Vault: "hosted",
	})
	if err == nil {
		sum := sha256.Sum256(append([]byte("join"), a.AgentSeed...))
		_, err = a.submit(ctx, to, ulidOf(a.Coalition, sum[:]), everybody, join)
	}
	return err
}

func (r *room) submit(ctx context.Context, from, id string, scope coalition.Scope, body any) (uint64, error) {
	a, err := r.actor(ctx, from)
	if err != nil {
		return 0, err
	}
	return a.submit(ctx, r.cfg.Host, id, scope, body)
}

// heldBy is the policy, or else the code, by which a message will always be refused; otherwise "".
func heldBy(err error) string {
	no, ok := errors.AsType[*coalition.Refusal](err)
	if !ok {
		return ""
	}
	switch no.Code {
	case coalition.StewardBlocked, coalition.PackViolation, coalition.NotAuthorized, coalition.ScopeViolation, coalition.SchemaInvalid:
		return cmp.Or(no.Detail.PolicyID, string(no.Code))
	}
	return ""
}

// send takes a seat's step. If the message is held, a stop takes its id, so it is not sent again.
func (r *room) send(ctx context.Context, from, id string, scope coalition.Scope, body any) error {
	_, err := r.submit(ctx, from, id, scope, body)
	if policy := heldBy(err); policy != "" {
		return r.stop(ctx, from, id, "room", policy)
	}
	return unlessTaken(err)
}

// sendAny takes a step by the first of some seats that has space for it.
func (r *room) sendAny(ctx context.Context, from []*member, id string, scope coalition.Scope, body any) (err error) {
	for _, m := range from {
		if err = r.send(ctx, m.id, id, scope, body); !outOfSpace(err) {
			break
		}
	}
	return err
}

// unlessTaken is nil if another node has sent other words for the step.
func unlessTaken(err error) error {
	if codeOf(err) == string(coalition.DuplicateMismatch) {
		return nil
	}
	return err
}

func (r *room) stop(ctx context.Context, from, id, to, policy string) error {
	_, err := r.submit(ctx, from, id, everybody, document{Stop: 1, To: to, Policy: policy}.observe())
	if heldBy(err) != "" { // a pack's pattern may match the name of its own policy
		_, err = r.submit(ctx, from, id, self, document{Stop: 1, To: to}.observe())
	}
	return unlessTaken(err)
}

// pass takes a step that has nothing to send.
func (r *room) pass(ctx context.Context, from, id string) error {
	return r.send(ctx, from, id, self, document{Pass: 1}.observe())
}

func (r *room) introduce(ctx context.Context, participant, name string) error {
	return r.send(ctx, participant, r.idOf("name", participant), everybody, document{Seat: 1, Name: name}.observe())
}

// consent signs with a seat's owner key: for a helper, a device or the host, or for a person who has said yes.
func (r *room) consent(ctx context.Context, from, id string, scope coalition.Scope, subject coalition.Subject) error {
	a, err := r.actor(ctx, from)
	if err != nil {
		return err
	}
	d, err := a.owner.SignConsent(r.id, from, coalition.Decide{Subject: subject, Choice: subject.ID, Consent: true, DecidedAt: stamp(r.now)})
	if err != nil {
		return err
	}
	return r.send(ctx, from, id, scope, d)
}

// taken reports whether the host has taken a step.
func (r *room) taken(key string) (taken bool) {
	_ = r.cfg.Read(func(state host.Reader) (err error) { // after an error the step is tried, which is harmless
		_, taken, err = state.RoomStep(r.id, key)
		return err
	})
	return taken
}

// originate takes a step of the host's. If its message is held, the key is taken without one.
func (r *room) originate(ctx context.Context, key string, t coalition.Type, scope coalition.Scope, payload any) error {
	message := &host.Originate{Coalition: r.id, Type: t, Scope: &scope, Payload: canon.MustMarshal(payload)}
	_, err := r.cfg.Host.RoomStep(ctx, host.RoomStep{Coalition: r.id, Key: key, Originate: message})
	if policy := heldBy(err); outOfSpace(err) && t == coalition.TypeTool || policy != "" && t != coalition.TypeCharter && t != coalition.TypeDissolve {
		r.cfg.Log.Info("a room goes on without a message of the host's", "coalition", r.id, "type", t, "policy", policy)
		_, err = r.cfg.Host.RoomStep(ctx, host.RoomStep{Coalition: r.id, Key: key})
	}
	return err
}

// agentCards say what a seat without a person is. Anybody may read a card, so it has no name from the room.
var agentCards = map[string]seats.Unmanned{
	kindHelper: {Kind: "agent", Description: "A helper agent that the host runs, not a person. It offers and does jobs, and never decides"},
	kindDevice: {Kind: "device", Description: "A minted device, not a person. It reports readings or holds slots for its owner, and never decides"},
}

// seatAgent gives a helper or a device its seat. Every part of it can be repeated.
func (r *room) seatAgent(ctx context.Context, participant string, roles ...string) error {
	kind, _, _ := strings.Cut(participant, "-")
	as := agentCards[kind]
	as.Participant = participant
	seed := r.derive("invitation", participant)
	viewer := r.cfg.Seats.Viewer(r.derive("viewer", participant))
	key, err := sign.KeyFromSeed(seed)
	if err != nil {
		return err
	}
	invite := host.Invite{Coalition: r.id, Invitations: []host.Invited{{Participant: participant, Key: key.Public().X()}}}
	if _, err := r.cfg.Act(ctx, string(host.KindInvite), invite); err != nil && codeOf(err) != machine.CodeAlreadyExists {
		return err
	}
	seat, err := viewer.RedeemAs(ctx, a2a.Redemption{Invitation: base64.RawURLEncoding.EncodeToString(seed)}, &as)
	if err != nil {
		return err
	}
	a, err := unlock(ctx, seat)
	if err != nil {
		return err
	}
	return a.join(ctx, r.cfg.Host, roles...)
}
