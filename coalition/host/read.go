package host

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/machine"
)

// A Reader answers for this machine's committed state, behind a view of its own
// keys. Times are judged at Now.
type Reader struct {
	Tx  machine.Tx
	Now machine.Stamp
	// Verify checks a participant's signature; nil means [machine.Signature.Verify].
	Verify func(machine.Signature) error
	// RetentionAge is the age in milliseconds at which ended Coalitions are archived; 0 or nil: never.
	RetentionAge func() (int64, error)
	// Operator is that of the node that reads; it may be nil.
	Operator func() (string, error)
}

func (r Reader) step() *step {
	return &step{&machine.Step{Tx: r.Tx, Ctx: machine.Ctx{Now: r.Now}}}
}

// Card is the signed card under which the cluster serves Coalitions, with its
// URL; nil before there is one.
func (r Reader) Card() (card json.RawMessage, url string, err error) {
	h, err := r.step().host()
	if err != nil || h == nil {
		return nil, "", err
	}
	return h.Card, h.CardURL, nil
}

// HostKey is a host key as one node knows it.
type HostKey struct {
	X     string
	Boxes []string // its private half, sealed to the node; some may be rubbish
	Held  bool     // the node has confirmed that it could open one
	// Missing are other voters that do not hold it and have no box from the node, of
	// those asked about.
	Missing []string
	Offer   *Offer // nil: it is in use
}

// Offer is what a voter wants to be the cluster's next host key and card.
type Offer struct {
	ID      string // see [Confirm]
	By      string
	CardURL string
	Card    json.RawMessage
}

// HostKeys lists the host's keys: those in use, the present one first, then what
// is offered. stale says that there must be a new one.
func (r Reader) HostKeys(node string, voters machine.Committee) (keys []HostKey, stale bool, err error) {
	h, err := r.step().host()
	if err != nil {
		return nil, false, err
	}
	err = machine.EachRecord(r.Tx, prefixKey, "", func(x string, k *keyRecord) (bool, error) {
		keys = append(keys, k.of(x, node, voters))
		return true, nil
	})
	rank := func(k HostKey) int {
		switch {
		case k.Offer != nil:
			return 2
		case h != nil && k.X == h.Key:
			return 0
		}
		return 1
	}
	slices.SortStableFunc(keys, func(a, b HostKey) int { return rank(a) - rank(b) })
	return keys, h != nil && h.Stale, err
}

func (k *keyRecord) of(x, node string, voters machine.Committee) HostKey {
	out := HostKey{X: x, Held: slices.Contains(k.Holders, node)}
	for _, by := range slices.Sorted(maps.Keys(k.Boxes[node])) {
		out.Boxes = append(out.Boxes, k.Boxes[node][by])
	}
	for _, m := range voters.Members {
		if m.Node != node && !slices.Contains(k.Holders, m.Node) && k.Boxes[m.Node][node] == "" {
			out.Missing = append(out.Missing, m.Node)
		}
	}
	if o := k.Offer; o != nil {
		out.Offer = &Offer{o.ID, o.By, o.CardURL, o.Card}
	}
	return out
}

// Holder is the seat that a bearer token speaks for, by the token's hash; nil if none.
func (r Reader) Holder(token string) (*Seat, error) {
	at, err := machine.Load[place](r.Tx, prefixToken+token)
	if err != nil || at == nil {
		return nil, err
	}
	return r.Seat(at.Coalition, at.Participant)
}

// Seat is nil for somebody without one.
func (r Reader) Seat(id, participant string) (*Seat, error) {
	return r.step().seat(id, participant)
}

// Head is where a Coalition's log stands.
type Head struct {
	coalition.Genesis
	Size    uint64
	Hash    string
	HostKey string // x of the key that speaks in it
	Ended   bool
}

// Head is nil where there is no such Coalition.
func (r Reader) Head(id string) (*Head, error) {
	room, err := r.step().room(id)
	if err != nil || room == nil {
		return nil, err
	}
	return &Head{room.genesis(), room.Size, room.Head, room.HostKey, room.Ended}, nil
}

// View is a Coalition's state by the rules.
func (r Reader) View(id string) (*lifecycle.View, error) { return r.step().life(id).View(r.Now) }

// Admits is the Coalition in which the key of an invitation would seat somebody now, or
// with byCode that of a short code; it refuses where there is none. A node asks before
// it orders a coalition.redeem, so that guesses cost the cluster nothing.
func (r Reader) Admits(x string, byCode bool) (id string, err error) {
	seat, err := r.Invitee(x, byCode)
	if err != nil {
		return "", err
	}
	return seat.Coalition, nil
}

// Invitee is [Reader.Admits] with the seat's participant and roles. Its other fields are empty.
func (r Reader) Invitee(x string, byCode bool) (_ *Seat, err error) {
	var i *invitationRecord
	if byCode {
		t, _ := r.step().trial()
		i, err = t.byCode(x)
	} else {
		i, err = machine.Load[invitationRecord](r.Tx, prefixInvitation+x)
	}
	if err != nil {
		return nil, err
	}
	if i == nil || i.Used {
		return nil, admitsNobody()
	}
	return &Seat{Coalition: i.Coalition, Participant: i.Participant, Roles: i.Roles}, nil
}

// Knock refuses as coalition.knock would in this state, and changes nothing.
func (r Reader) Knock(b Knock) error {
	t, _ := r.step().trial()
	_, err := t.knock(b)
	return err
}

// Knocks reports whether a knock with this key still waits for an answer, and
// whether a yes lets its holder redeem the key now.
func (r Reader) Knocks(id, x string) (waits, admitted bool, err error) {
	room, err := r.step().room(id)
	if err != nil || room == nil {
		return false, false, err
	}
	if waits, err = machine.Has(r.Tx, room.knocks()+x); err != nil || waits {
		return waits, false, err
	}
	i, err := machine.Load[invitationRecord](r.Tx, prefixInvitation+x)
	return false, err == nil && i != nil && i.Coalition == id && !i.Used, err
}

// Listed are Coalitions that strangers may knock on now, ascending by id, of up to
// limit behind one; next goes on from there, unless it is "".
func (r Reader) Listed(after string, limit int) (out []Listing, next string, err error) {
	ids, next, err := machine.Page(r.Tx, prefixListed, after, limit)
	if err != nil {
		return nil, "", err
	}
	s := r.step()
	for _, id := range ids {
		room, err := s.open(id)
		if err != nil {
			return nil, "", err
		}
		if room == nil {
			continue
		}
		goal, err := s.goal(id)
		if err != nil {
			return nil, "", err
		}
		out = append(out, Listing{Coalition: id, Goal: goal})
	}
	return out, next, nil
}

// Listing is what strangers see of a Coalition.
type Listing struct {
	Coalition string `json:"coalition"`
	Goal      string `json:"goal"`
}

// Check answers a submission as far as no later state would answer it
// otherwise, so that a node need not order it: a repeated envelope gets its first
// answer, and what is malformed, badly signed or too much is refused. Both are
// nil where the log has to tell. b gets the keys that are pinned for its participant.
func (r Reader) Check(b *Received) (*Accepted, error) {
	s := r.step()
	seat, err := s.seat(b.Coalition, b.Participant)
	if err != nil || seat == nil {
		return nil, err
	}
	b.Agent, b.Owner = &seat.Agent, seat.Owner
	if first, err := s.identify(seat, b.Envelope); err != nil || first != nil {
		return first, err
	}
	if err := charge(seat, b.Envelope, r.Now); err != nil {
		return nil, err
	}
	if r.Verify != nil {
		for _, sig := range b.signatures() {
			s.Proofs = append(s.Proofs, machine.Proof{Signature: sig, Err: r.Verify(sig)})
		}
	}
	standing, err := s.authenticate(seat, b.Envelope)
	if err != nil {
		return nil, err
	}
	m := b.Envelope.message()
	if _, joins := m.Body().(coalition.Join); !seat.Joined && !joins {
		return nil, nil // it may have joined meanwhile
	}
	if standing != nil {
		return nil, standing
	}
	if err := s.checkOwner(seat, m); err != nil {
		return nil, err
	}
	t, _ := s.trial()
	return nil, t.occupy(m)
}

// Question is what a node asks an external Steward about a message, before it
// orders the message with the verdict. The core policies judge it besides.
func (r Reader) Question(m coalition.Message) (steward.Question, error) {
	view, err := r.View(m.CoalitionID)
	if err != nil {
		return steward.Question{}, err
	}
	q, err := question(view, incoming{Message: m, from: m.OnBehalfOf})
	return steward.Question{CoalitionID: m.CoalitionID, EventID: m.EventID, Message: q}, err
}

// Pending is an envelope that lacks only the host's signature.
type Pending struct {
	Envelope coalition.Envelope
	Since    machine.Stamp
	HostKey  string // x of the key that must sign it
}

// Pending lists up to limit of what the host is to say, in all Coalitions: in
// each the next thing first. They are signed in this order.
func (r Reader) Pending(limit int) (out []Pending, err error) {
	err = machine.EachRecord(r.Tx, prefixPending, "", func(_ string, u *utterance) (bool, error) {
		head, err := r.Head(u.Envelope.CoalitionID)
		if err != nil {
			return false, err
		}
		out = append(out, Pending{u.Envelope, u.Since, head.HostKey})
		return len(out) < limit, nil
	})
	return out, err
}

// Next is what the host is to say next in a Coalition; nil when there is nothing.
func (r Reader) Next(id string) (*Pending, error) {
	s := r.step()
	room, err := s.room(id)
	if err != nil || room == nil {
		return nil, err
	}
	u, err := s.firstPending(room)
	if err != nil || u == nil {
		return nil, err
	}
	return &Pending{u.Envelope, u.Since, room.HostKey}, nil
}

// Spoken is what became of something that the host was asked to say; nil while
// it waits for its signature.
func (r Reader) Spoken(id, name string) (*Spoken, error) {
	e, err := event(r.Tx, id, name)
	if err != nil || e == nil || e.Seq == 0 && e.Refused == nil {
		return nil, err
	}
	out := spoken(name, e)
	return &out, nil
}

// Explain is why an envelope was refused, in the words in which this state refuses
// it; where it no longer does, only the code.
func (r Reader) Explain(b Received, why Reason) error {
	out := machine.Refuse(why.Code, fixes[coalition.Code(why.Code)], "%s", why.Code)
	s := &step{&machine.Step{Tx: machine.NewDraft(r.Tx), Ctx: machine.Ctx{Now: r.Now}}}
	_, err := s.receive(b)
	if now, refused := machine.IsRefusal(err); refused && now.Code == why.Code {
		out = machine.Refuse(why.Code, now.Fix, "%s", now.Message)
	} else if err != nil && !refused {
		return err
	}
	if why.PolicyID != "" {
		out = out.With("policy_id", why.PolicyID)
	}
	if why.WaitMS > 0 {
		out = out.With("wait_ms", why.WaitMS)
	}
	return out
}
