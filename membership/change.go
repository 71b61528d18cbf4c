package membership

import (
	"bytes"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// maxProposals bounds the pending changes that one operator has proposed.
const maxProposals = 16

// CodeTooManyChanges refuses a proposal of an operator that has too many pending ones.
const CodeTooManyChanges = "too_many_changes"

// KindCancel withdraws a change that waits for approvals.
var KindCancel = machine.DeclareAction(table, "cancel", operators, "Withdraw a pending change that you proposed, or that needs your consent.",
	(*step).cancel, machine.Binding, machine.Since(feature.ApprovedChanges))

// Proposal is the result of an action that proposes a change, and the data of
// membership.change_proposed.
type Proposal struct {
	Change  string `json:"change" doc:"What to approve while the change is not made."`
	What    string `json:"what"`
	Subject string `json:"subject"`
	Standing
	Done bool `json:"done" doc:"The change has been made."`
}

// Cancel is the body of membership.cancel.
type Cancel struct {
	Change string `json:"change" is:"ulid" doc:"Id of the change, from the response to its proposal or from membership.changes."`
}

// rule is one kind of change that needs approval. B is the body of the action that
// proposes it. Only event and subject are required.
type rule[B any] struct {
	// since is the state-machine version that introduced the change, if later than feature.ApprovedChanges.
	since uint64
	// event is the type of the event that logs the change once it is made. Its data is the B.
	event string
	// subject names what is changed. Making a change withdraws the pending ones of the same
	// kind and subject.
	subject func(B) string
	// consent names an operator whose approval is needed besides the quorum's, or is empty.
	consent func(B) string
	// consents names several such operators.
	consents func(B) []string
	// annotate tells the machines that react who has approved, in fields of the B that are not logged.
	annotate func(b *B, approvals []string)
	// check refuses a change that cannot be made in this state. It runs at the proposal, at
	// each approval and before apply, so it writes nothing and does not look at the actor.
	check func(*step, B) error
	// apply writes the change into this machine's state, after its event. It does not refuse.
	apply func(*step, B) error
}

// changeKind is a [rule] for a stored change.
type changeKind interface {
	allows(*step, *changeRecord) error
	carryOut(*step, *changeRecord) error
}

// changeKinds are the declared rules. Invitations, removals and upgrades are not among them:
// version 1 fixed their records and events.
var changeKinds = map[changeWhat]changeKind{}

// declareChange declares the action membership.VERB, with which an operator proposes a change.
func declareChange[B any](verb, summary string, r rule[B]) machine.ActionOf[B, Proposal] {
	changeKinds[changeWhat(verb)] = r
	return machine.DeclareAction(table, verb, operators, summary, func(s *step, b B) (Proposal, error) {
		c := &changeRecord{What: changeWhat(verb), Subject: r.subject(b), By: s.Actor, Body: canon.MustMarshal(b)}
		if r.consent != nil {
			c.Operator = r.consent(b)
		}
		if r.consents != nil {
			c.Consents = r.consents(b)
		}
		return s.propose(c)
	}, machine.Binding, machine.Since(max(feature.ApprovedChanges, r.since)))
}

func (r rule[B]) allows(s *step, c *changeRecord) error {
	var b B
	if err := canon.Unmarshal(c.Body, &b); err != nil || r.check == nil {
		return err
	}
	return r.check(s, b)
}

func (r rule[B]) carryOut(s *step, c *changeRecord) error {
	var b B
	if err := canon.Unmarshal(c.Body, &b); err != nil {
		return err
	}
	if err := s.forget(c); err != nil {
		return err
	}
	if r.annotate != nil {
		r.annotate(&b, c.Approvals)
	}
	s.Emit(r.event, c.Subject, b)
	err := s.withdrawChanges(func(other *changeRecord) bool { return other.What == c.What && other.Subject == c.Subject })
	if err != nil || r.apply == nil {
		return err
	}
	return r.apply(s, b)
}

// propose counts the actor's approval of a change. Proposing what is already pending
// approves that, so the action can be repeated.
func (s *step) propose(c *changeRecord) (Proposal, error) {
	if err := s.checkOperator(s.Actor); err != nil {
		return Proposal{}, err
	}
	if err := s.allows(c); err != nil {
		return Proposal{}, err
	}
	same, err := s.sameAs(c)
	if err != nil {
		return Proposal{}, err
	}
	if same != nil {
		c = same
		err = s.back(c)
	} else {
		err = s.openChange(c)
	}
	if err != nil {
		return Proposal{}, err
	}
	a, err := s.weigh(c)
	if err == nil && (a.Done || !slices.Contains(c.Approvals, s.Actor)) {
		a, err = s.approve(Approve{Change: c.Change})
	}
	return c.proposal(a), err
}

// sameAs is the pending change that a proposal repeats, or nil.
func (s *step) sameAs(c *changeRecord) (*changeRecord, error) {
	same, err := s.pendingWhere(func(other *changeRecord) bool {
		return other.What == c.What && bytes.Equal(other.Body, c.Body) && other.Expires > s.Now
	})
	if len(same) == 0 {
		return nil, err
	}
	return same[0], err
}

// proposals lists the actor's pending changes that count towards [maxProposals]. Quotas have their own bound.
func (s *step) proposals() ([]*changeRecord, error) {
	return s.pendingWhere(func(c *changeRecord) bool { return c.What != changeQuota && c.proposedBy(s.Actor) })
}

func (c *changeRecord) proposal(a ApprovedData) Proposal {
	return Proposal{Change: c.Change, What: string(c.What), Subject: c.Subject, Standing: a.Standing, Done: a.Done}
}

// openChange stores a new change with its proposer's approval.
func (s *step) openChange(c *changeRecord) error {
	own, err := s.proposals()
	if err != nil {
		return err
	}
	if len(own) >= maxProposals && c.What != changeQuota {
		return machine.Refuse(CodeTooManyChanges, "withdraw one with membership.cancel, or wait for approvals", "%s has %d pending changes, which is the limit", s.Actor, len(own))
	}
	if c.Change, err = s.newChangeID(); err != nil {
		return err
	}
	c.Approvals, c.Expires = []string{s.Actor}, s.Now+MaxExpiryMS
	a, err := s.weigh(c)
	if err != nil {
		return err
	}
	if !a.Done {
		s.Emit("membership.change_proposed", c.Subject, c.proposal(a))
	}
	if err := s.schedule(c.Expires, prefixChange, c.Change); err != nil {
		return err
	}
	return s.saveChange(c)
}

// allows refuses a declared change that cannot be made now.
func (s *step) allows(c *changeRecord) error {
	kind := changeKinds[c.What]
	if kind == nil {
		return nil
	}
	return kind.allows(s, c)
}

// stalled reports whether a declared change must not be made although nobody's approval is missing.
func (s *step) stalled(c *changeRecord) (bool, error) {
	err := s.allows(c)
	if _, refused := machine.IsRefusal(err); refused {
		return true, nil
	}
	return c.By != "" && c.Expires <= s.Now, err
}

func (s *step) cancel(b Cancel) (ExpiredData, error) {
	c, err := s.change(b.Change)
	switch {
	case err != nil:
		return ExpiredData{}, err
	case c == nil:
		return ExpiredData{}, machine.Refuse(machine.CodeNotFound, "membership.changes lists what waits for approval", "no change %s waits for approval", b.Change)
	case c.By == "":
		return ExpiredData{}, machine.Refuse(machine.CodeNotAuthorized, "use membership.uninvite for an invitation and membership.withdraw for an upgrade; a removal expires",
			"membership.cancel does not withdraw a change of kind %s", c.What)
	case c.needs(s.Actor):
		return c.ended(), s.withdrawChange(c)
	case !c.proposedBy(s.Actor):
		return ExpiredData{}, machine.Refuse(machine.CodeNotAuthorized, "ask "+c.By+", or let it expire", "%s proposed change %s", c.By, c.Change)
	}
	data := c.ended()
	data.Remains, err = s.abandon(c, s.Actor)
	return data, err
}

func (c *changeRecord) ended() ExpiredData {
	return ExpiredData{What: string(c.What), Subject: c.Subject, Change: c.Change}
}

// withdrawChanges ends the pending declared changes that match.
func (s *step) withdrawChanges(match func(*changeRecord) bool) error {
	found, err := s.pendingWhere(func(c *changeRecord) bool { return c.By != "" && match(c) })
	if err != nil {
		return err
	}
	for _, c := range found {
		if err := s.withdrawChange(c); err != nil {
			return err
		}
	}
	return nil
}

// withdrawChange ends a pending change of any kind.
func (s *step) withdrawChange(c *changeRecord) error {
	if c.What == changeInvite {
		return s.revokeInvitation(Uninvite{Key: c.Subject})
	}
	s.Emit("membership.withdrawn", c.Subject, c.ended())
	return s.discard(c)
}

// pendingWhere lists the pending changes that match, oldest first.
func (s state) pendingWhere(match func(*changeRecord) bool) (found []*changeRecord, err error) {
	err = machine.EachRecord(s.tx, prefixChange, "", func(_ string, c *changeRecord) (bool, error) {
		if match(c) {
			found = append(found, c)
		}
		return true, nil
	})
	return found, err
}

// forget deletes a declared change and its expiry.
func (s state) forget(c *changeRecord) error {
	if err := s.unschedule(c.Expires, prefixChange, c.Change); err != nil {
		return err
	}
	return s.dropChange(c.Change)
}
