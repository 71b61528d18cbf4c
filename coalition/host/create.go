package host

import (
	"errors"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/machine"
)

// Created is the answer of coalition.create.
type Created struct {
	Coalition   string `json:"coalition"`
	HostCardURL string `json:"host_card_url"`
	Event       string `json:"event"` // the charter's, which takes the host's signature next
}

// create opens a Coalition; its id is the action's.
func (s *step) create(b Create) (Created, error) {
	h, err := s.host()
	if err != nil {
		return Created{}, err
	}
	if h == nil || h.Stale {
		return Created{}, machine.Refuse(CodeNoHostKey, "send the same action again: a voter makes a key", "the cluster has no host key that only its voters know").With("wait_ms", 1000).Passing()
	}
	if taken, err := archive.Taken(s.Tx, prefixRoom+s.ID, s.ID); err != nil {
		return Created{}, err
	} else if taken && s.Version >= feature.CoalitionArchives {
		return Created{}, spare.Offer(s.Step, machine.Refuse(machine.CodeAlreadyExists, "use a new ULID for the action", "Coalition %s exists already", s.ID))
	}
	who, _, err := s.World.Principal(s.Actor)
	if err != nil {
		return Created{}, err
	}
	if unconfirmed, err := roster.Unconfirmed(s.Ctx, who); err != nil {
		return Created{}, err
	} else if unconfirmed {
		return Created{}, machine.Refuse(machine.CodeNotAuthorized, "use another node, or have "+who.Operator+" run `deliberd operator confirm` on this node's machine",
			"%s has not confirmed node %s, so it opens no Coalition for %[1]s", who.Operator, who.ID)
	}
	r := &roomRecord{ID: s.ID, Opener: s.Actor, Operator: who.Operator, CardURL: h.CardURL, HostKey: h.Key, CreatedAt: clock(s.Now), Respondent: s.Actor}
	if who.Kind == machine.Node {
		r.Respondent = who.Operator
	}
	r.Head = r.genesis().Hash()
	s.emit("coalition.created", r.ID, struct {
		Opener string `json:"opener"`
	}{r.Opener})
	s.Began(s.Actor)
	err = errors.Join(
		s.hold(h.Key),
		s.Put([]byte(prefixOpen+r.ID), []byte{}),
		s.Put([]byte(owned(prefixOperator, r.Operator)+r.ID), []byte{}),
		s.invitations(r, b.Invitations))
	if err != nil {
		return Created{}, err
	}
	asked, err := s.ask(r, Originate{Type: coalition.TypeCharter, Payload: b.Charter})
	return Created{Coalition: r.ID, HostCardURL: r.CardURL, Event: asked.Event}, err
}

// directed is a Coalition that the actor may direct: its opener may, and the
// operator who answers for the opener with all its confirmed nodes.
func (s *step) directed(id string) (*roomRecord, error) {
	r, err := s.room(id)
	if err != nil {
		return nil, err
	}
	if r != nil {
		if may, err := s.directs(r, s.Actor); err != nil || may {
			return r, err
		}
	}
	notFound := machine.Refuse(machine.CodeNotFound, "coalition.list shows those that you opened", "you have opened no Coalition %.64q", id)
	if may, err := s.directedGone(id, s.Actor); err != nil {
		return nil, err
	} else if may {
		return nil, archive.Missing(s.Tx, id, notFound)
	}
	return nil, notFound
}

// running is [step.directed] of a Coalition that has not ended.
func (s *step) running(id string) (*roomRecord, error) {
	r, err := s.directed(id)
	if err == nil && r.Ended {
		return nil, machine.Refuse(CodeEnded, "create another", "the Coalition is dissolved")
	}
	return r, err
}

func (s *step) directs(r *roomRecord, actor string) (bool, error) {
	return s.director(actor)(r)
}

// director tells which Coalitions an actor may direct. It asks at most once whether a node is confirmed.
func (s *step) director(actor string) func(*roomRecord) (bool, error) {
	var asked, unconfirmed bool
	return func(r *roomRecord) (bool, error) {
		who, known, err := s.World.Principal(actor)
		if err != nil || !known {
			return false, err
		}
		if own := actor == r.Opener || actor == r.Operator; own || who.Kind != machine.Node {
			return own, nil
		}
		if may, err := s.directsRoom(r.ID, actor); err != nil || may || who.Operator != r.Operator {
			return may, err
		}
		if !asked {
			if unconfirmed, err = roster.Unconfirmed(s.Ctx, who); err != nil {
				return false, err
			}
			asked = true
		}
		return !unconfirmed, nil
	}
}
