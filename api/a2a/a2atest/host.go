// Package a2atest is a Coalition Host in memory for tests of the A2A door and of
// clients. It orders, signs and delivers by scope as a host does, and it knows
// identities, signatures and duplicates; stages, tasks and the Steward it lacks.
package a2atest

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"sync"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Host is an [a2a.Host].
type Host struct {
	mu          sync.Mutex
	cardURL     string
	card        []byte
	key         coalition.Key
	rooms       map[string]*room // by Coalition id
	invitations map[string]a2a.Caller
	callers     map[string]a2a.Caller // by token
	changed     chan struct{}
	page        int
	fail        error
}

type room struct {
	genesis  coalition.Genesis
	log      []coalition.Message
	receipts map[string]coalition.Message // by event id
	keys     map[string]coalition.PublicKey
	members  map[string]coalition.Member
	joined   map[string]uint64 // seq of the join
}

// New makes a host whose door is at base, such as http://127.0.0.1:1234.
func New(t testing.TB, base string) *Host {
	t.Helper()
	key, err := sign.NewKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	speaks, err := coalition.NewKey(key.Seed(), key.KID())
	if err != nil {
		t.Fatal(err)
	}
	text, err := card.ForHost(base+"/a2a", "1.0.0", speaks)
	if err != nil {
		t.Fatal(err)
	}
	return &Host{
		cardURL: base + "/.well-known/agent-card.json", card: text, key: speaks,
		rooms: map[string]*room{}, invitations: map[string]a2a.Caller{}, callers: map[string]a2a.Caller{}, changed: make(chan struct{}), page: 100,
	}
}

// Fail makes every call but Card and Authenticate err, until it is called with nil.
func (h *Host) Fail(err error) { h.locked(func() { h.fail = err }) }

// PageOf lets Events answer so many events of the log at once.
func (h *Host) PageOf(n int) { h.locked(func() { h.page = n }) }

// Truncate makes the host lose what its logs hold behind a place, as no host may.
func (h *Host) Truncate(seq int) {
	h.locked(func() {
		for _, r := range h.rooms { // order: each is cut by itself
			r.log = r.log[:min(seq, len(r.log))]
		}
		h.wake()
	})
}

// Forget revokes a bearer token.
func (h *Host) Forget(token string) { h.locked(func() { delete(h.callers, token) }) }

func (h *Host) locked(do func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	do()
}

func (h *Host) Card(context.Context) ([]byte, error) { return h.card, nil }

func (h *Host) Authenticate(_ context.Context, token string) (a2a.Caller, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if who, ok := h.callers[token]; ok {
		return who, nil
	}
	return a2a.Caller{}, machine.Refuse(machine.CodeNotFound, "", "no such token")
}

func (h *Host) Create(_ context.Context, charter json.RawMessage) (a2a.Created, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.fail != nil {
		return a2a.Created{}, h.fail
	}
	var c coalition.Charter
	if err := canon.Decode(charter, &c); err != nil {
		return a2a.Created{}, &coalition.Refusal{Code: coalition.SchemaInvalid, Detail: coalition.Detail{Message: canon.Detail(err)}}
	}
	c.Revision, c.CreatedAt = 1, time.Now().UTC().Format(time.RFC3339)
	id := ulid.Make().String()
	said, err := h.say(id, coalition.Scope{Audience: coalition.Everybody}, c)
	if err != nil {
		return a2a.Created{}, err
	}
	r := &room{
		genesis:  coalition.Genesis{CoalitionID: id, HostCardURL: h.cardURL, CreatedAt: c.CreatedAt},
		receipts: map[string]coalition.Message{}, keys: map[string]coalition.PublicKey{}, members: map[string]coalition.Member{}, joined: map[string]uint64{},
	}
	h.rooms[id] = r
	if _, err := h.accept(r, said); err != nil {
		return a2a.Created{}, err
	}
	return h.invite(id, c.Deciders), nil
}

// Invite implements [a2a.Inviter].
func (h *Host) Invite(_ context.Context, id string, participants []string) (a2a.Created, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.rooms[id] == nil {
		return a2a.Created{}, machine.Refuse(machine.CodeNotFound, "list the Coalitions", "there is no Coalition %.40q", id)
	}
	return h.invite(id, participants), nil
}

func (h *Host) invite(id string, participants []string) a2a.Created {
	out := a2a.Created{CoalitionID: id, HostCardURL: h.cardURL, HostKey: h.key.Public().JWK()}
	for _, p := range participants {
		code := rand.Text()
		h.invitations[code] = a2a.Caller{CoalitionID: id, Participant: p}
		out.Invitations = append(out.Invitations, a2a.Invitation{Participant: p, Invitation: code})
	}
	return out
}

func (h *Host) Redeem(_ context.Context, r a2a.Redemption) (a2a.Admission, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	who, ok := h.invitations[r.Invitation]
	if !ok || h.fail != nil || r.Card == nil {
		return a2a.Admission{}, machine.Refuse("invitation_refused", "ask for another", "the invitation is not known, or used up")
	}
	c, err := card.Parse(r.Card)
	if err != nil {
		return a2a.Admission{}, err
	}
	key, err := c.Verify(c.Keys(), time.Now())
	if err != nil {
		return a2a.Admission{}, err
	}
	delete(h.invitations, r.Invitation)
	who.CardURL = r.CardURL
	h.rooms[who.CoalitionID].keys[who.Participant] = key.PublicKey
	token := rand.Text()
	h.callers[token] = who
	return a2a.Admission{CoalitionID: who.CoalitionID, Participant: who.Participant, Token: token}, nil
}

func (h *Host) Submit(_ context.Context, from a2a.Caller, envelope []byte) (a2a.Answer, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.fail != nil {
		return a2a.Answer{}, h.fail
	}
	s, err := coalition.Receive(envelope)
	if err != nil {
		return h.refuse(from, err, "")
	}
	r := h.rooms[from.CoalitionID]
	m, err := r.check(from, s)
	if err != nil {
		return h.refuse(from, err, s.EventID)
	}
	if m.Seq > 0 {
		return h.acknowledge(r, from, m)
	}
	if m, err = h.accept(r, m); err != nil {
		return a2a.Answer{}, err
	}
	if join, ok := m.Body().(coalition.Join); ok {
		r.members[from.Participant] = coalition.Member{ID: from.Participant, Roles: join.RolesRequested}
		r.joined[from.Participant] = m.Seq
	}
	if m.Type == coalition.TypeLeave {
		delete(r.members, from.Participant)
	}
	return h.acknowledge(r, from, m)
}

// check is the part of the check order that this host knows. A duplicate is
// returned as it was logged.
func (r *room) check(from a2a.Caller, s coalition.Submission) (coalition.Message, error) {
	no := func(code coalition.Code) (coalition.Message, error) {
		return coalition.Message{}, &coalition.Refusal{Code: code}
	}
	if s.Sender != from.CardURL || s.OnBehalfOf != from.Participant || s.CoalitionID != from.CoalitionID {
		return no(coalition.SenderMismatch)
	}
	for _, m := range r.log {
		if m.EventID == s.EventID && m.OnBehalfOf == s.OnBehalfOf && m.Digest() == s.Digest() {
			return m, nil
		}
		if m.EventID == s.EventID {
			return no(coalition.DuplicateMismatch)
		}
	}
	m, err := s.Check()
	if err != nil {
		return m, err
	}
	if _, member := r.members[from.Participant]; !member && m.Type != coalition.TypeJoin {
		return no(coalition.UnknownParticipant)
	}
	m = m.Accepted(0, "", "") // whatever the sender wrote there
	return m, m.Verify(r.keys[from.Participant])
}

func (h *Host) Refuse(_ context.Context, from a2a.Caller, why coalition.Refusal) (a2a.Answer, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.refuse(from, &why, why.Ref)
}

func (h *Host) Originate(_ context.Context, id string, e a2a.Event) (a2a.Answer, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	r := h.rooms[id]
	if r == nil {
		return a2a.Answer{}, machine.Refuse(machine.CodeNotFound, "list the Coalitions", "there is no Coalition %.40q", id)
	}
	body, err := said(e)
	if err != nil {
		return a2a.Answer{}, err
	}
	scope := coalition.Scope{Audience: coalition.HostOnly}
	if e.Scope != nil {
		scope = *e.Scope
	}
	m, err := h.say(id, scope, body)
	if err != nil {
		return h.refuse(a2a.Caller{CoalitionID: id, Participant: coalition.HostParticipant}, err, "")
	}
	if m, err = h.accept(r, m); err != nil {
		return a2a.Answer{}, err
	}
	return a2a.Answer{Event: m.Text(), Receipt: r.receipts[m.EventID].Text()}, nil
}

// said is what the host is to say, with the ids and revisions that it gives.
func said(e a2a.Event) (any, error) {
	switch e.Type {
	case coalition.TypeNeed:
		return read(e, func(n *coalition.Need) {
			if n.NeedID == "" {
				n.NeedID = ulid.Make().String()
			}
		})
	case coalition.TypeQuery:
		return read(e, func(*coalition.Query) {})
	case coalition.TypePropose:
		return read(e, func(p *coalition.Propose) {
			for i := range p.Plans {
				p.Plans[i].PlanID, p.Plans[i].Revision = ulid.Make().String(), 1
			}
		})
	case coalition.TypeTension:
		return read(e, func(t *coalition.Tension) { t.TensionID, t.Revision = ulid.Make().String(), 1 })
	case coalition.TypeDissolve:
		return read(e, func(*coalition.Dissolve) {})
	}
	return nil, machine.Refuse(machine.CodeMalformed, "give a need, a query, a proposal, a tension or the end", "this host does not say %q", e.Type)
}

func read[T any](e a2a.Event, complete func(*T)) (any, error) {
	var body T
	if err := canon.Decode(e.Payload, &body); err != nil {
		return nil, machine.Malformed("%s: %s", e.Type, canon.Detail(err))
	}
	complete(&body)
	return body, nil
}

func (h *Host) Events(ctx context.Context, viewer a2a.Caller, after uint64, wait bool) (a2a.Page, error) {
	for {
		h.mu.Lock()
		page, err := h.read(viewer, after)
		changed := h.changed
		h.mu.Unlock()
		if err != nil || !wait || page.Through > after {
			return page, err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return a2a.Page{}, ctx.Err()
		}
	}
}

func (h *Host) read(viewer a2a.Caller, after uint64) (a2a.Page, error) {
	if h.fail != nil {
		return a2a.Page{}, h.fail
	}
	r := h.rooms[viewer.CoalitionID]
	end := min(int(after)+h.page, len(r.log))
	page := a2a.Page{Through: uint64(end), More: end < len(r.log), View: r.joined[viewer.Participant]}
	for _, m := range r.log[after:end] {
		text, err := h.form(r, viewer.Participant, m)
		if err != nil {
			return page, err
		}
		if text != nil {
			page.Events = append(page.Events, text)
		}
	}
	return page, nil
}

// Wake lets waiting calls look again.
func (h *Host) Wake() { h.locked(h.wake) }

func (h *Host) wake() {
	close(h.changed)
	h.changed = make(chan struct{})
}
