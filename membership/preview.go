package membership

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/scratch"
	"github.com/deliberd/deliberd/machine"
)

// A preview is the change itself, applied to a scratch state as if it were approved.

// PreviewParams names a pending change, or describes one that has not been proposed.
type PreviewParams struct {
	Change   string `json:"change,omitempty" is:"ulid" doc:"A pending change; the other fields are then ignored, except an action that approves it."`
	What     string `json:"what,omitempty" enum:"invite,remove,add_operator,retire_operator,rekey_operator,upgrade"`
	Subject  string `json:"subject,omitempty" is:"principal" doc:"The node to remove or replace, or the operator to add, retire or re-key, or the version."`
	Operator string `json:"operator,omitempty" is:"principal" doc:"The owner of the invited voter, or the successor of a retired operator."`
	Inviter  string `json:"inviter,omitempty" is:"principal" doc:"Who invites the voter, if not its owner."`
	Expel    bool   `json:"expel,omitempty" doc:"As in membership.retire_operator."`

	Claim *DomainClaim `json:"claim,omitempty" doc:"Instead of what: a claim on a domain."`

	Action *PreviewAction `json:"action,omitempty" doc:"Instead of what: any action of membership or registry, as the caller would send it."`
}

// PreviewAction is an action that the caller has not signed.
type PreviewAction struct {
	Kind   string          `json:"kind" is:"line" minLength:"1" maxLength:"64"`
	Body   json.RawMessage `json:"body" type:"object"`
	Signer string          `json:"signer,omitempty" is:"key" doc:"The kid of the caller's key that would sign; the primary key by default."`
	Then   []PreviewStep   `json:"then,omitempty" maxItems:"4" doc:"What the caller would send once that is done, with its primary key."`
}

// PreviewStep is a further action of the same caller.
type PreviewStep struct {
	Kind string          `json:"kind" is:"line" minLength:"1" maxLength:"64"`
	Body json.RawMessage `json:"body" type:"object"`
}

// The parts of an [Effect].
type (
	PreviewEvent = scratch.Event
	DomainDefect = authority.Defect
	DomainBarred = authority.Barred
)

// Effect is the result of membership.preview.
type Effect struct {
	Before Balance         `json:"before"`
	After  Balance         `json:"after"`
	Notes  []string        `json:"notes" doc:"What an approver should know, in sentences."`
	Body   json.RawMessage `json:"body,omitempty" doc:"As in membership.changes."`

	Events  []PreviewEvent `json:"events,omitempty" doc:"What would be logged that the caller may read. New ids and an invited node are stand-ins."`
	Defects []DomainDefect `json:"defects,omitempty" doc:"What registry.defects would list in addition."`
	Barred  []DomainBarred `json:"barred,omitempty" doc:"Who can ask under a rule now, and could not afterwards."`
	Assumed []string       `json:"assumed,omitempty" doc:"Those whose approvals the preview has assumed, in order."`
	Waits   bool           `json:"waits,omitempty" doc:"The change would still be pending: it lacks a voter's build, or a member who can sign."`
}

func (s *step) preview(p PreviewParams) (Effect, error) {
	t, err := s.newTrial()
	if err != nil {
		return Effect{}, err
	}
	c, err := s.previewed(p)
	switch {
	case err != nil:
	case p.Action != nil:
		err = t.propose(scratch.Action{Actor: s.Actor, KID: p.Action.Signer, Kind: p.Action.Kind, Body: p.Action.Body})
		for _, next := range p.Action.Then {
			if err == nil && !t.waits {
				err = t.propose(scratch.Action{Actor: s.Actor, Kind: next.Kind, Body: next.Body})
			}
		}
	case p.Change != "":
		err = t.approve(p.Change)
	default:
		err = t.outline(p)
	}
	if err != nil {
		return Effect{}, err
	}
	seats, err := t.seatNotes(p.Change)
	if err != nil {
		return Effect{}, err
	}
	if err := t.useInvitations(); err != nil {
		return Effect{}, err
	}
	e, err := t.effect()
	if err != nil {
		return Effect{}, err
	}
	e.Body = c.Body
	e.Notes, err = s.notes(e)
	e.Notes = slices.Insert(e.Notes, 0, seats...)
	return e, err
}

// previewed is as much of a change as the parameters name.
func (s *step) previewed(p PreviewParams) (*changeRecord, error) {
	switch {
	case p.Change != "":
		c, err := s.change(p.Change)
		if err == nil && c == nil {
			err = machine.Refuse(machine.CodeNotFound, "membership.changes lists what waits for approval", "no change %s waits for approval", p.Change)
		}
		return c, err
	case p.Claim != nil:
		return &changeRecord{Body: canon.MustMarshal(p.Claim)}, nil
	}
	return &changeRecord{What: changeWhat(p.What), Subject: p.Subject}, nil
}

// effect compares the scratch state with the present one.
func (t *trial) effect() (Effect, error) {
	before, err1 := t.present.shares()
	after, err2 := t.after.shares()
	known, err3 := t.present.defects()
	defects, err4 := t.after.defects()
	events, err5 := t.Events(t.present.Actor)
	barred, err6 := t.barred()
	if err := cmp.Or(err1, err2, err3, err4, err5, err6); err != nil {
		return Effect{}, err
	}
	for i, u := range after.unconfirmed {
		if u.Node == t.standIn {
			after.unconfirmed[i].Node = ""
		}
	}
	return Effect{
		Before: before.balance(), After: after.balance(), Events: events,
		Defects: authority.NewDefects(known, defects), Barred: barred, Assumed: t.assumed, Waits: t.waits,
	}, nil
}

func (s *step) defects() ([]DomainDefect, error) {
	claims := authority.ClaimsOf(s.World)
	if claims == nil {
		return nil, nil
	}
	return claims.Defects(s.Ctx)
}

func (t *trial) barred() ([]DomainBarred, error) {
	claims := authority.ClaimsOf(t.present.World)
	if claims == nil {
		return nil, nil
	}
	return claims.Barred(t.present.Ctx, t.after.Ctx)
}
