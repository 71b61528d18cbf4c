package host

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// Submitted is the answer of coalition.submit: what became of each envelope, in
// their order.
type Submitted struct {
	Answers []Judged `json:"answers"`
}

// Judged is what became of one envelope.
type Judged struct {
	Accepted
	Refused *Reason `json:"refused,omitempty"`
}

// Accepted is where an event stands. A repeated envelope gets the first answer.
type Accepted struct {
	Event string `json:"event"`
	Seq   uint64 `json:"seq"`
}

// submit takes participants' envelopes, each as if it had come alone: one that is
// refused leaves the others as they are.
func (s *step) submit(b Submit) (out Submitted, err error) {
	for _, e := range b.Envelopes {
		done, err := s.receive(e)
		refusal, refused := machine.IsRefusal(err)
		if err != nil && !refused {
			return out, err
		}
		j := Judged{Accepted: done}
		if refused {
			j = Judged{Accepted{Event: e.Envelope.EventID}, reasonOf(refusal)}
		}
		out.Answers = append(out.Answers, j)
	}
	return out, nil
}

// receive takes one envelope by the protocol's check order. The door has seen to
// the first step, the activated extension.
//
// An envelope that is refused leaves no trace but its cost, which is that of an
// accepted one, and that only if the participant has signed it: what a node makes
// up in somebody's name is at that node's own expense. Where the node may send the
// same again it leaves none at all.
func (s *step) receive(b Received) (Accepted, error) {
	if m, ok := b.Envelope.Message(); ok {
		if err := checkVerdict(b.Verdict, m); err != nil {
			return Accepted{}, err
		}
	}
	r, err := s.room(b.Coalition)
	if err != nil {
		return Accepted{}, err
	}
	seat, err := s.seat(b.Coalition, b.Participant)
	if err != nil {
		return Accepted{}, err
	}
	if r == nil || seat == nil {
		return Accepted{}, refuse(coalition.UnknownParticipant, "nobody holds this seat")
	}
	if first, err := s.identify(seat, b.Envelope); err != nil || first != nil {
		return value(first), err
	}
	paid := seat.paid(b.Envelope)
	if !paid {
		if err := charge(seat, b.Envelope, s.Now); err != nil {
			return Accepted{}, err
		}
	}
	standing, err := s.authenticate(seat, b.Envelope)
	if err != nil {
		return Accepted{}, err
	}
	charged := *seat
	t, keep := s.trial()
	if !paid {
		if err := t.saveSeat(seat); err != nil {
			return Accepted{}, err
		}
	}
	m := incoming{b.Envelope.message(), seat.Participant, nil, b.Verdict}
	done, err := t.take(r, seat, m, standing)
	refusal, refused := machine.IsRefusal(err)
	costs := refused && refusal.Code != machine.CodeBusy
	if costs {
		if err := s.unhold(m); err != nil {
			return Accepted{}, err
		}
	}
	if refused && !paid && refusal.Code == string(coalition.PackViolation) {
		if err := s.countOutcome(r, m, reasonOf(refusal).PolicyID); err != nil {
			return Accepted{}, err
		}
	}
	if err == nil {
		if err = s.redacted(m); err == nil {
			return done, keep()
		}
		_, costs = machine.IsRefusal(err) // it waits for Stewards: what it costs is paid once
	}
	if costs && !paid {
		if err := s.saveSeat(&charged); err != nil {
			return Accepted{}, err
		}
	}
	return Accepted{}, err
}

// mostPaid is how many envelopes a seat remembers to have paid for.
const mostPaid = 16

// paid reports whether an envelope has cost the seat before, and remembers it: a
// node that repeats what was refused must not use up its sender's quota.
func (x *Seat) paid(e Parcel) bool {
	mark := e.Digest()[:12]
	if slices.Contains(x.Paid, mark) {
		return true
	}
	x.Paid = append(x.Paid[max(0, len(x.Paid)-mostPaid+1):], mark)
	return false
}

func value(a *Accepted) Accepted {
	if a == nil {
		return Accepted{}
	}
	return *a
}

// identify is steps 2 and 3: the connection's participant speaks for itself, and
// what was accepted before is answered as it was then.
func (s *step) identify(seat *Seat, e Parcel) (*Accepted, error) {
	if e.CoalitionID != seat.Coalition || e.Sender != seat.CardURL || e.OnBehalfOf != seat.Participant {
		return nil, refuse(coalition.SenderMismatch, "the envelope is not from whom the connection belongs to")
	}
	if !schema.ID26.Match(e.EventID) { // no event has it; step 5 says so
		return nil, nil
	}
	first, err := event(s.Tx, seat.Coalition, e.EventID)
	if err != nil || first == nil {
		return nil, err
	}
	if first.Digest != e.Digest() { // which covers the sender, and is none of what the host says
		return nil, refuse(coalition.DuplicateMismatch, "")
	}
	return &Accepted{Event: e.EventID, Seq: first.Seq}, nil
}

// charge is step 4.
func charge(seat *Seat, e Parcel, now machine.Stamp) error {
	wait := seat.Used.Charge(machine.PrincipalQuota, len(e.Text()), now)
	if wait == 0 {
		return nil
	}
	return refusal(&coalition.Refusal{Code: coalition.RateLimited, Detail: coalition.Detail{Message: "too much at once", RetryAfterMS: uint64(wait)}})
}

// checkSchema is step 5.
func (s *step) checkSchema(e Parcel) error {
	if _, err := e.check(); err != nil {
		return refusal(err)
	}
	if len(e.Text()) > MaxEnvelope {
		return refuse(coalition.SchemaInvalid, fmt.Sprintf("an envelope has at most %d bytes", MaxEnvelope))
	}
	if err := checkLists(e.message()); err != nil {
		return err
	}
	return s.checkExt(e.message())
}

// Bounds of a message. The protocol names none, but every node works on every
// message, and every reader's projection of it goes through these lists.
const (
	MaxEnvelope  = 128 << 10 // bytes of a participant's envelope; the longest match has 94,000
	MaxRedact    = 64        // paths in a scope
	MaxAddressed = 256       // participants, roles, or tasks of a ripple
)

func checkLists(m coalition.Message) error {
	ripple, _ := m.Body().(coalition.Ripple)
	switch {
	case len(m.Scope.Redact) > MaxRedact:
		return refuse(coalition.SchemaInvalid, fmt.Sprintf("scope.redact has more than %d paths", MaxRedact))
	case max(len(m.Scope.Participants), len(m.Scope.Roles), len(ripple.Invalidates)) > MaxAddressed:
		return refuse(coalition.SchemaInvalid, fmt.Sprintf("scope or invalidates lists more than %d", MaxAddressed))
	}
	return nil
}

// authenticate is step 5, and that the participant's agent has signed. standing
// is the answer of step 6, which comes before that of a bad signature.
func (s *step) authenticate(seat *Seat, e Parcel) (standing, err error) {
	if err := s.checkSchema(e); err != nil {
		return nil, err
	}
	standing = checkStanding(seat, e.message())
	agent, err := seat.Agent.Stored(seat.AgentPrint)
	if err != nil {
		return nil, corrupt("agent key of "+seat.Participant, err)
	}
	if s.Verify(e.message().Signature(agent)) == nil {
		return standing, nil
	}
	if standing != nil {
		return nil, standing
	}
	return nil, refuse(coalition.BadSignature, "sig does not verify under the key of the sender's card")
}

// checkStanding is step 6: the sender is a member, or joins by its invitation.
func checkStanding(seat *Seat, m coalition.Message) error {
	join, joins := m.Body().(coalition.Join)
	switch {
	case joins && seat.Joined:
		return refuse(coalition.NotAuthorized, "a participant joins once")
	case joins && join.CardURL != seat.CardURL:
		return refuse(coalition.NotAuthorized, "card_url is not the card that the invitation was redeemed with")
	case !joins && (!seat.Joined || seat.Left):
		return refuse(coalition.UnknownParticipant, "the sender is no member")
	}
	return nil
}

// checkOwner is the rest of step 7: the owner has signed what only it may say.
func (s *step) checkOwner(seat *Seat, m coalition.Message) error {
	switch body := m.Body().(type) {
	case coalition.Join:
		owner, err := body.OwnerKey.Public()
		if err != nil {
			return refusal(err)
		}
		if owner.Thumbprint() == seat.AgentPrint {
			return refuse(coalition.BadSignature, "owner_key is the agent's own key; an owner needs another one")
		}
		if s.Verify(body.Signature(m.CoalitionID, m.OnBehalfOf, owner)) != nil {
			return refuse(coalition.BadSignature, "owner_proof does not verify under owner_key")
		}
	case coalition.Decide:
		owner, err := seat.Owner.Stored(seat.OwnerPrint)
		if err != nil {
			return corrupt("owner key of "+seat.Participant, err)
		}
		if s.Verify(body.Signature(m.CoalitionID, m.OnBehalfOf, owner)) != nil {
			return refuse(coalition.BadSignature, "consent_sig does not verify under the owner's key")
		}
	}
	return nil
}

// take is the steps behind the agent's signature, with what an event changes of
// a seat.
func (s *step) take(r *roomRecord, seat *Seat, m incoming, standing error) (Accepted, error) {
	if standing != nil {
		return Accepted{}, standing
	}
	if err := s.checkOwner(seat, m.Message); err != nil {
		return Accepted{}, err
	}
	again := seat.heard()
	switch body := m.Body().(type) {
	case coalition.Join:
		return s.join(r, seat, m, body)
	case coalition.Leave:
		seat.Left = true
	}
	if again || seat.Left {
		if err := s.saveSeat(seat); err != nil {
			return Accepted{}, err
		}
	}
	return s.accept(r, m)
}

// join pins the participant's owner for as long as the Coalition lasts. That the
// key is another participant's is step 9, so the stage is asked first.
func (s *step) join(r *roomRecord, seat *Seat, m incoming, join coalition.Join) (Accepted, error) {
	owner, err := join.OwnerKey.Public()
	if err != nil {
		return Accepted{}, refusal(err)
	}
	key := prefixOwner + seat.Coalition + "/" + owner.Thumbprint()
	taken, err := machine.Has(s.Tx, key)
	if err != nil {
		return Accepted{}, err
	}
	uninvited := len(seat.Roles) > 0 && slices.ContainsFunc(join.RolesRequested, func(role string) bool { return !slices.Contains(seat.Roles, role) })
	jwk := owner.JWK()
	seat.Owner, seat.OwnerPrint, seat.Joined = &jwk, owner.Thumbprint(), true
	if err := s.saveSeat(seat); err != nil {
		return Accepted{}, err
	}
	if err := s.Put([]byte(key), []byte(seat.Participant)); err != nil {
		return Accepted{}, err
	}
	done, err := s.accept(r, m)
	why, refused := machine.IsRefusal(err)
	if (taken || uninvited) && (err == nil || refused && !why.Passes() && why.Code != string(coalition.StageMismatch)) {
		if uninvited {
			return Accepted{}, refuse(coalition.NotAuthorized, "invited as "+strings.Join(seat.Roles, ", "))
		}
		return Accepted{}, refuse(coalition.NotAuthorized, "owner_key is another participant's")
	}
	return done, err
}
