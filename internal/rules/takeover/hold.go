package takeover

import (
	"cmp"
	"encoding/hex"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

const (
	proposeWithin = 60_000 // ms from a hold to its proposal
	consumeGrace  = 60_000 // ms beyond the timeout, to prove and consume what was decided at its end
)

// State says who is there to act on a decision.
type State string

// The states.
const (
	Waiting   State = "waiting"   // a request waits, unless its gate has crashed
	Away      State = "away"      // none does; a retry may come
	Forwarded State = "forwarded" // consumed as an approval
	Refused   State = "refused"   // consumed as anything else
	Void      State = "voided"    // by a restore or a recovery: nobody can consume it
)

// HoldBody is the body of gate.hold.
type HoldBody struct {
	Key       string `json:"key" is:"sha256" doc:"Hash of all that a retry must match: server, tool, arguments and rule."`
	Attempt   string `json:"attempt" is:"ulid" doc:"Names this attempt. For a new call it is also the id of the action that will propose it."`
	TimeoutMS int64  `json:"timeout_ms" minimum:"1000" maximum:"604800000" doc:"How long after the proposal a retry can take over."`
}

// AttemptBody is the body of gate.release.
type AttemptBody struct {
	Call    string `json:"call" is:"ulid" doc:"As gate.hold returned it."`
	Attempt string `json:"attempt" is:"ulid"`
}

// ConsumeBody is the body of gate.consume.
type ConsumeBody struct {
	AttemptBody
	Approved bool `json:"approved" doc:"Whether the gate will forward the call."`
}

// GetParams are the parameters of gate.get.
type GetParams struct {
	Gate    string `json:"gate" is:"principal" doc:"Who proposed the call."`
	Subject string `json:"subject" is:"line" minLength:"26" maxLength:"257" doc:"The round or proposal that decides it."`
}

// HeldParams are the parameters of gate.held.
type HeldParams struct {
	Key string `json:"key" is:"sha256" doc:"As in gate.hold."`
}

// Status is what everybody may know of a hold.
type Status struct {
	Attempt string        `json:"attempt" doc:"The only attempt that may consume the decision."`
	State   State         `json:"state" enum:"waiting,away,forwarded,refused,voided"`
	Expires machine.Stamp `json:"expires_ms" doc:"Until when a retry can take over."`
	Repeats string        `json:"repeats,omitempty" doc:"The voided decision on an identical call, which may have run."`
}

// Hold is a tool call with all its attempts.
type Hold struct {
	Status
	Gate      string `json:"gate"`
	Call      string `json:"call" doc:"The first attempt, and the id of the action that proposes the call."`
	Key       string `json:"key"`
	TimeoutMS int64  `json:"timeout_ms"`
	Since     uint64 `json:"since" doc:"An index of the decision log before the proposal."`
	Subject   string `json:"subject,omitempty" doc:"The round or proposal, once there is one."`
	Proposal  string `json:"proposal_sha256,omitempty" doc:"Hash of the kind and the body of the action that opened it."`
	Told      bool   `json:"told,omitempty" doc:"A retry has been told that the hold is voided. The next one opens a new decision."`
}

// ProposalHash is the hash of an action's kind and canonical body.
func ProposalHash(kind string, body []byte) string {
	sum := canon.Hash(append([]byte(kind+" "), body...))
	return hex.EncodeToString(sum[:])
}

// moved reports whether the call was proposed under another id than its own. Only Agora's
// subjects have a slash, and they name their proposer, so nobody else can take them.
func (h *Hold) moved() bool {
	return h.Subject != "" && h.Subject != h.Call && !strings.Contains(h.Subject, "/")
}

// Action is the id of the action that has proposed the call, or that is to propose it.
func (h *Hold) Action() string {
	if h.moved() {
		return h.Subject
	}
	return h.Call
}

// HashOf is what [Hold.Proposal] is if the call was proposed with this kind and body. It covers an
// id other than the call's, so that a gate which knows no spare ids fails, instead of waiting
// for whatever has the call's id.
func (h *Hold) HashOf(kind string, body []byte) string {
	if h.moved() {
		kind = h.Subject + " " + kind
	}
	return ProposalHash(kind, body)
}

// hold starts a call, or makes this attempt the one that waits for it.
func (s *step) hold(b HoldBody) (Hold, error) {
	h, err := s.byKey(s.Actor, b.Key)
	switch {
	case err != nil:
		return Hold{}, err
	case h != nil && h.State == Void:
		return s.holdVoided(h, b)
	case h == nil || s.Now >= h.Expires:
		return s.start(b, "")
	case h.State == Waiting && b.Attempt < h.Attempt: // it was delayed, and must not displace its own retry
		return *h, nil
	}
	h.Attempt = b.Attempt
	return *h, s.change(h, Waiting, "gate.resumed")
}

// held lets a retry look at its decision without writing anything.
func (s *step) held(p HeldParams) (Hold, error) {
	h, err := s.byKey(s.Actor, p.Key)
	switch {
	case err != nil:
		return Hold{}, err
	case h == nil || s.Now >= h.Expires && h.State != Void: // gate.hold takes a voided one over even then
		return Hold{}, machine.Refuse(machine.CodeNotFound, "start the call with gate.hold", "%s holds no call with this key", s.Actor)
	}
	return *h, nil
}

func (s *step) start(b HoldBody, repeats string) (Hold, error) {
	if used, err := s.load(s.Actor, b.Attempt); err != nil {
		return Hold{}, err
	} else if used != nil {
		return Hold{}, machine.Refuse(machine.CodeIDReused, "use a new ULID for each attempt", "the attempt %s has started a call before", b.Attempt)
	}
	since, err := s.lastLeaf()
	if err != nil {
		return Hold{}, err
	}
	status := Status{Attempt: b.Attempt, State: Waiting, Expires: s.Now + proposeWithin, Repeats: repeats}
	h := &Hold{Status: status, Gate: s.Actor, Call: b.Attempt, Key: b.Key, TimeoutMS: b.TimeoutMS, Since: since}
	return *h, s.insert(h)
}

// lastLeaf is an index of the decision log before this entry's events.
func (s *step) lastLeaf() (uint64, error) {
	head, _, err := s.World.Checkpoint(s.Seq - 1)
	return max(head.Size, 1) - 1, err
}

// opened binds a hold to the action that has proposed its call.
func (s *step) opened(a machine.Action, subject string) error {
	h, err := s.load(a.Actor, a.ID)
	if h == nil && err == nil && s.Version >= feature.SpareIDs && subject == a.ID { // it may have a spare id
		if call, _, ok := approval.Split(a.Kind, a.Body); ok {
			h, err = s.load(a.Actor, call.ID)
		}
	}
	if h == nil || h.Subject != "" {
		return err
	}
	h.Subject = subject
	h.Proposal = h.HashOf(a.Kind, approval.WithoutHeld(a.Body))
	if h.moved() {
		if err := s.Put([]byte(byMoved+name(h.Gate, subject)), []byte(h.Call)); err != nil {
			return err
		}
	}
	return s.reschedule(h, s.Now+machine.Stamp(h.TimeoutMS))
}

// release leaves the decision to a retry. A call that was never proposed is forgotten.
func (s *step) release(b AttemptBody) (Status, error) {
	h, err := s.waiting(b)
	switch {
	case err != nil:
		return Status{}, err
	case h.Subject == "":
		h.State = Away
		return h.Status, s.remove(h)
	}
	err = s.change(h, Away, "gate.released")
	return h.Status, err
}

// consume ends a hold. From now on the same call needs a new decision.
func (s *step) consume(b ConsumeBody) (Status, error) {
	h, err := s.waiting(b.AttemptBody)
	if err != nil {
		return Status{}, err
	}
	if h.Subject == "" {
		return Status{}, machine.Refuse(machine.CodeNotFound, "propose the call after gate.hold, in an action with the call's id", "the call %s has not been proposed", b.Call)
	}
	state := Refused
	if b.Approved {
		if why, err := s.checkPermit(h.key()); why != nil || err != nil {
			return Status{}, cmp.Or[error](err, why)
		}
		state = Forwarded
	}
	if err := cmp.Or(s.unindex(h), s.dropPermit(h.key())); err != nil {
		return Status{}, err
	}
	err = s.change(h, state, "gate.consumed")
	return h.Status, err
}

// waiting is the hold for which an attempt of the actor waits.
func (s *step) waiting(b AttemptBody) (*Hold, error) {
	h, err := s.load(s.Actor, b.Call)
	switch {
	case err != nil:
		return nil, err
	case h != nil && h.State == Void:
		return nil, VoidedError(cmp.Or(h.Subject, h.Call))
	case h == nil || s.Now >= h.end():
		return nil, machine.Refuse(machine.CodeNotFound, "make the call again", "%s holds no call %s, or it has expired", s.Actor, b.Call)
	case h.Attempt != b.Attempt || h.State != Waiting:
		return nil, machine.Refuse(CodeTakenOver, "use the result of the later call", "the attempt %s no longer waits for the call %s", b.Attempt, b.Call)
	}
	return h, nil
}

// change stores a new state, and logs it under the subject of the decision.
func (s *step) change(h *Hold, to State, event string) error {
	if h.State = to; h.Subject != "" {
		s.Emit(event, h.Subject, h.Status, h.Gate)
	}
	return s.save(h)
}
