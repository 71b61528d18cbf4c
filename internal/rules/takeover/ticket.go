package takeover

// A ticket is the approval of a push on its way to the git server. The requester runs the command, but the server uses
// the ticket, so the approval is checked at the moment at which the refs move. It is deleted when its permit lapses.

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

const (
	byTicket    = "T" // + subject: the ticket
	byPush      = "P" // + server, NUL, the rule's domain, NUL, the push's hash, see listKey: a ticket's subject
	byEmergency = "E" // the same for emergencies, with which one member could otherwise hide an approval
)

const (
	ticketLifeMS = 24 * 60 * 60 * 1000 // unless the round has its own limit
	askAgain     = "ask for a new approval of the push"
)

type ticket struct {
	handover.Handover
	Subject     string            `json:"subject"`
	Domain      string            `json:"domain"`
	Approval    machine.Approval  `json:"approval"` // without the signed answers, which have texts
	Restricted  bool              `json:"restricted,omitempty"`
	Used        []handover.Target `json:"used,omitempty"`
	RetractedBy string            `json:"retracted_by,omitempty"`

	Issued     uint64   `json:"issued"`               // the entry in which its round ended
	Retractors []string `json:"retractors,omitempty"` // who has named it in gate.retract
}

func (t *ticket) key() string { return byTicket + t.Subject }

func (t *ticket) usedUp() bool { return len(t.Used) == len(t.Targets) }

func (t *ticket) round() pushRound {
	return pushRound{Rule: t.Approval.Rule.Domain, Updates: t.Updates, Requester: t.Approval.Requester, Opened: t.Opened}
}

// pushKey has the rule, so that an approval under a rule of anybody's choice cannot hide the real one.
func pushKey(index string, to handover.Target, rule string) []byte {
	return []byte(index + name(to.Server, name(rule, to.SHA256)))
}

// listKey lists the ticket among those of a push, the newest first.
func (t *ticket) listKey(to handover.Target) []byte {
	index := byEmergency
	if t.Approval.Approved {
		index = byPush
	}
	return append(binary.BigEndian.AppendUint64(pushKey(index, to, t.Approval.Rule.Domain), ^t.Issued), t.Subject...)
}

// issueTicket hears an event that may have approved pushes under a domain's rule.
func (s *step) issueTicket(e machine.Event) error {
	if s.Version < feature.Changes || e.Type != "agora.resolved" {
		return nil
	}
	var end struct {
		Domain   string
		Handover *handover.Handover
		Approval machine.Approval
	}
	data, err := canon.Marshal(e.Data)
	if err := cmp.Or(err, json.Unmarshal(data, &end)); err != nil || end.Handover == nil || end.Approval.Rule == nil {
		return err
	}
	p, err := s.permitOf(e)
	if p == nil {
		return err
	}
	p.StartWithinMS = cmp.Or(p.StartWithinMS, ticketLifeMS)
	t := &ticket{
		Handover: *end.Handover, Subject: e.Subject, Domain: end.Domain, Approval: end.Approval, Restricted: e.Restricted,
		Issued: s.Seq,
	}
	if t.Approval.Approvers = nil; t.Approval.Emergency != nil {
		t.Approval.Emergency = &machine.Approver{ID: t.Approval.Emergency.ID}
	}
	for _, to := range t.Targets {
		err = errors.Join(err, s.Put(t.listKey(to), []byte(t.Subject)))
	}
	return errors.Join(err, machine.Save(s, t.key(), t), s.issuePermit(t.key(), *p))
}

// ticket is nil if there is none.
func (s *step) ticket(subject string) (*ticket, error) {
	return machine.Load[ticket](s, byTicket+subject)
}

func (s *step) expireTicket(subject string) error {
	t, err := s.ticket(subject)
	if t == nil {
		return err
	}
	for _, to := range t.Targets {
		err = errors.Join(err, s.Delete(t.listKey(to)))
	}
	return errors.Join(err, s.dropPermit(t.key()), s.Delete([]byte(t.key())), s.Delete([]byte(byAwaited+subject)))
}

// checkTicket is [step.checkApproval], with what else can happen while an approval is out of its requester's hands.
func (s *step) checkTicket(t *ticket, w roundWithdrawals) (*machine.Refusal, error) {
	if t.RetractedBy != "" {
		return machine.Refuse(CodeRevoked, askAgain, "%s has withdrawn the approval %s", t.RetractedBy, t.Subject), nil
	}
	if voided, err := beforeVoid(s.Tx, t.Opened); err != nil {
		return nil, err
	} else if voided {
		return machine.Refuse(CodeVoided, askAgain, "a restore or recovery has voided the approval %s", t.Subject), nil
	}
	if revoked, err := s.requesterRevoked(t); err != nil {
		return nil, err
	} else if revoked {
		return machine.Refuse(CodeRevoked, askAgain, "the key that asked for %s has been revoked", t.Subject), nil
	}
	d, err := authority.Of(s.World).Owning(t.Domain)
	if err != nil {
		return nil, err
	}
	if rule := *t.Approval.Rule; !d.Reaches(t.Opened) || governanceOf(d).Record != rule {
		return machine.Refuse(approval.CodeOtherRule, askAgain,
			"the record of %s has changed since version %d, under which %s was opened", rule.Domain, rule.Version, t.Subject), nil
	}
	p, err := machine.Load[permit](s, byPermit+t.key())
	if p == nil {
		return nil, err
	}
	return s.checkApproval(p, w)
}

func (s *step) requesterRevoked(t *ticket) (bool, error) {
	who, _, err := s.World.Principal(t.Approval.Requester)
	if keys := roster.KeyringOf(s.World); err == nil && who.Active && keys != nil {
		return keys.RevokedSince(t.KID, t.Opened)
	}
	return !who.Active, err
}

// deciders are those whose answers have let the push pass.
func (t *ticket) deciders() []string {
	if t.Approval.Emergency != nil {
		return append(slices.Clone(t.Approval.By), t.Approval.Emergency.ID)
	}
	return t.Approval.By
}

// changeTicket stores a ticket, and logs what the actor has done with it.
func (s *step) changeTicket(t *ticket, event, push string) error {
	s.Events = append(s.Events, machine.Event{
		Type: event, Subject: t.Subject, To: []string{t.Approval.Requester}, Restricted: t.Restricted,
		Data: ticketChanged{By: s.Actor, SHA256: push, Ended: t.RetractedBy != ""},
	})
	return machine.Save(s, t.key(), t)
}
