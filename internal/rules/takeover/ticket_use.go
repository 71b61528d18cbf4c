package takeover

// A ticket ends in one of two ways: its server redeems it, or it is retracted. Its requester can retract all of it, and
// an approver their own yes.

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/machine"
)

const (
	redeemedEvent  = "gate.redeemed"
	retractedEvent = "gate.retracted"
)

const maxTried = 16 // tickets of one push, unless the server names the round

// ticketChanged is the data of both events.
type ticketChanged struct {
	By     string `json:"by"`
	SHA256 string `json:"sha256,omitempty" doc:"The push that the server has taken."`
	Ended  bool   `json:"ended,omitempty" doc:"A retraction has ended the approval, and not only taken one yes from it."`
}

// RedeemBody is the body of gate.redeem. All of it but Subject is the server's own word.
type RedeemBody struct {
	SHA256      []string `json:"sha256" is:"sha256" minItems:"1" maxItems:"2" doc:"Hashes of the push, as in the handover of agora.resolved: of its protected updates, and of all."`
	Subject     string   `json:"subject,omitempty" is:"line" maxLength:"257" doc:"The round. By default, the latest that has approved this push for you."`
	Rule        string   `json:"rule" is:"line" minLength:"1" maxLength:"300" doc:"The pattern of the record whose present version must have decided."`
	RuleVersion uint64   `json:"rule_version,omitempty" doc:"A version since which the record must not have been reset; 1 by default."`
	Emergency   bool     `json:"emergency,omitempty" doc:"Accept one member's emergency."`
}

// Redeemed is the response of gate.redeem.
type Redeemed struct {
	handover.Target
	Subject    string   `json:"subject"`
	ApprovedBy []string `json:"approved_by"`
}

// TicketName is the body of gate.retract, and the parameters of gate.ticket.
type TicketName struct {
	Subject string `json:"subject" is:"line" minLength:"1" maxLength:"257" doc:"The round that has approved a push."`
}

// TicketView is the response of both.
type TicketView struct {
	State string `json:"state" enum:"open,used,ended"`
	Why   string `json:"why,omitempty" doc:"Why it has ended, or why you cannot end it."`
}

// UsedError refuses the second use of the approval of a push.
func UsedError(subject string) error {
	return machine.Refuse(CodeStarted, askAgain, "the approval %s has been used", subject)
}

// pushKeys are where a server's ticket can be listed, with approvals before emergencies.
func (b RedeemBody) pushKeys(server string) (keys [][]byte) {
	for _, index := range []string{byPush, byEmergency} {
		for _, hash := range b.SHA256 {
			keys = append(keys, pushKey(index, handover.Target{Server: server, SHA256: hash}, b.Rule))
		}
	}
	return keys
}

func (s *step) redeem(b RedeemBody) (Redeemed, error) {
	if b.Subject != "" {
		return s.redeemFrom(b.Subject, b)
	}
	var refusal error
	for _, key := range b.pushKeys(s.Actor) {
		subjects, err := s.latestTickets(key)
		if err != nil {
			return Redeemed{}, err
		}
		// A ticket that no longer holds is passed over, because one member could otherwise hide an approval with it.
		for i, subject := range subjects {
			r, err := s.redeemFrom(subject, b)
			why, refused := machine.IsRefusal(err)
			if !refused {
				return r, err
			}
			if i == 0 {
				refusal = err
			}
			if why.Code == CodeStarted { // the push has been made since the earlier approvals
				break
			}
		}
	}
	return Redeemed{}, cmp.Or[error](refusal, machine.Refuse(machine.CodeNotFound,
		"ask for an approval, or wait for its answers", "%s has no approval of this push under the rule of %s", s.Actor, b.Rule))
}

func (s *step) latestTickets(pushKey []byte) (subjects []string, _ error) {
	err := machine.Each(s.Tx, pushKey, "", func(_ string, subject []byte) (bool, error) {
		subjects = append(subjects, string(subject))
		return len(subjects) < maxTried, nil
	})
	return subjects, err
}

func (s *step) redeemFrom(subject string, b RedeemBody) (Redeemed, error) {
	s.Work.Spend(recordWork)
	t, err := s.serversTicket(subject)
	if t == nil {
		return Redeemed{}, cmp.Or(err, s.noTicket(subject))
	}
	at := slices.IndexFunc(t.Targets, func(to handover.Target) bool { return to.Serves(s.Actor, b.SHA256) })
	if at < 0 {
		return Redeemed{}, machine.Refuse(approval.CodeOtherCall, askAgain,
			"%s has approved other updates, or another repository or server", subject)
	}
	if slices.Contains(t.Used, t.Targets[at]) {
		return Redeemed{}, UsedError(subject)
	}
	expected := approval.Expected{Rule: b.Rule, RuleVersion: b.RuleVersion, Emergency: b.Emergency}
	if err := expected.Check(&t.Approval); err != nil {
		return Redeemed{}, err
	}
	w, err := s.withdrawalsOf(t.round())
	if err != nil {
		return Redeemed{}, err
	}
	if why, err := s.checkTicket(t, w); why != nil || err != nil {
		return Redeemed{}, cmp.Or[error](err, why)
	}
	r := Redeemed{Target: t.Targets[at], Subject: subject, ApprovedBy: w.remaining(t.deciders())}
	if r.Server == "" { // otherwise any principal could use the approval up
		return r, nil
	}
	t.Used = append(t.Used, r.Target)
	return r, cmp.Or(s.changeTicket(t, redeemedEvent, r.SHA256), s.logArrival(t, r.Target, w))
}

// serversTicket is nil unless the ticket names the actor, or the actor may read its round.
func (s *step) serversTicket(subject string) (*ticket, error) {
	t, err := s.ticket(subject)
	named := func(to handover.Target) bool { return to.Server == s.Actor }
	if t == nil || !t.Restricted || slices.ContainsFunc(t.Targets, named) {
		return t, err
	}
	if reads, err := new(Machine).MayRead(s.Tx, s.Ctx, s.Actor, subject); !reads {
		return nil, err
	}
	return t, nil
}

// ownTicket is a ticket in which the actor has a part.
type ownTicket struct {
	*ticket
	withdrawals roundWithdrawals
	final       bool // the actor's only part is a yes that cannot be withdrawn
}

// ownTicket refuses all but the requester, its owner and the approvers.
func (s *step) ownTicket(subject string) (*ownTicket, error) {
	t, err := s.ticket(subject)
	if t == nil {
		return nil, cmp.Or(err, s.noTicket(subject))
	}
	requester, _, err := s.World.Principal(t.Approval.Requester)
	asked := s.Actor == requester.ID || s.Actor == requester.Owner
	if err != nil || !asked && !slices.Contains(t.deciders(), s.Actor) {
		return nil, cmp.Or(err, s.noTicket(subject))
	}
	w, err := s.withdrawalsOf(t.round())
	return &ownTicket{t, w, !asked && w.isFinal(s.Actor)}, err
}

func (s *step) noTicket(subject string) error {
	return machine.Refuse(machine.CodeNotFound, "read the round with agora.get",
		"%s has approved no push that concerns %s, or the approval has lapsed", subject, s.Actor)
}

func (s *step) retract(b TicketName) (TicketView, error) {
	t, err := s.ownTicket(b.Subject)
	if err == nil {
		err = s.withdraw(t)
	}
	if err != nil {
		return TicketView{}, err
	}
	return s.viewTicket(t)
}

func (s *step) withdraw(t *ownTicket) error {
	if t.usedUp() {
		return machine.Refuse(CodeStarted, "undo the push with another one", "the approval %s has been used", t.Subject)
	}
	if slices.Contains(t.Retractors, s.Actor) {
		return nil
	}
	t.Retractors = append(t.Retractors, s.Actor)
	if err := s.recordWithdrawal(t.withdrawals); err != nil {
		return err
	}
	switch why, err := s.checkTicket(t.ticket, t.withdrawals); {
	case err != nil:
		return err
	case t.RetractedBy != "": // its end has been announced
		return machine.Save(s, t.key(), t.ticket)
	case why != nil:
		t.RetractedBy = s.Actor
	case t.final: // the refusal discards the record
		return machine.Refuse(machine.CodeNotAuthorized, "ask "+t.Approval.Requester+" or another approver to withdraw it",
			"%s has withdrawn from this push before, so the yes in %s is final", s.Actor, t.Subject)
	}
	return s.saveRetraction(t.ticket)
}

// endTicket retracts what is left of a round's ticket, if it has one.
func (s *step) endTicket(subject string) error {
	t, err := s.ticket(subject)
	if t == nil || t.usedUp() || t.RetractedBy != "" {
		return err
	}
	t.RetractedBy = s.Actor
	return s.saveRetraction(t)
}

func (s *step) showTicket(p TicketName) (TicketView, error) {
	t, err := s.ownTicket(p.Subject)
	if err != nil {
		return TicketView{}, err
	}
	return s.viewTicket(t)
}

func (s *step) viewTicket(t *ownTicket) (TicketView, error) {
	if t.usedUp() {
		return TicketView{State: "used"}, nil
	}
	why, err := s.checkTicket(t.ticket, t.withdrawals)
	switch {
	case why != nil:
		return TicketView{State: "ended", Why: why.Message}, nil
	case t.withdrawals.endsYes(s.Actor):
		return TicketView{State: "open", Why: "your yes no longer counts, but the others are enough"}, err
	case t.final:
		return TicketView{State: "open", Why: "you have withdrawn from this push before, so this yes is final"}, err
	}
	return TicketView{State: "open"}, err
}
