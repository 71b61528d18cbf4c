package host

import (
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// KindQuarantine takes effect when the host has signed its notice, so there is no quarantine that the log lacks.
var KindQuarantine = machine.DeclareAction(table, "quarantine", openers,
	"Stop a participant's talk and offers in a Coalition that you created, or release the participant.",
	(*step).quarantine, machine.Since(feature.Quarantine))

// PolicyQuarantine is the policy_id of the steward_blocked that a quarantined participant gets.
const PolicyQuarantine = "quarantine"

// prefixQuarantine begins the key C/<participant> of each quarantined participant.
const prefixQuarantine = "quarantine/"

// The tools of the coalition.tool events that tell the members.
const (
	toolQuarantine = "steward:quarantine"
	toolRelease    = "steward:release"
)

// Quarantine is the body of coalition.quarantine.
type Quarantine struct {
	Coalition   string `json:"coalition" is:"ulid"`
	Participant string `json:"participant" minLength:"1" maxLength:"128"`
	Reason      string `json:"reason,omitempty" is:"line" maxLength:"200" doc:"All members see it."`
	Release     bool   `json:"release,omitempty" doc:"End the quarantine."`
}

func (s *step) quarantine(b Quarantine) (Asked, error) {
	r, err := s.running(b.Coalition)
	if err != nil {
		return Asked{}, err
	}
	seat, err := s.seat(r.ID, b.Participant)
	if err != nil {
		return Asked{}, err
	}
	if seat == nil || !seat.Joined || seat.Left {
		return Asked{}, machine.Refuse(machine.CodeNotFound, "name a participant who has joined and has not left",
			"Coalition %s has no member %q", r.ID, b.Participant)
	}
	notice := coalition.Tool{
		Seat: b.Participant, Agent: "steward", Tool: toolQuarantine,
		Args: b.Reason, Result: "quarantined; its decisions still count", Status: "done", Refs: []string{},
	}
	if b.Release {
		notice.Tool, notice.Result = toolRelease, "released from quarantine"
	}
	return s.askAs(r, Originate{Type: coalition.TypeTool, Payload: canon.MustMarshal(notice)}, utterance{Notice: true})
}

// isNotice reports whether a message says that a quarantine starts or ends.
func (s *step) isNotice(m coalition.Message) bool {
	tool, _ := m.Body().(coalition.Tool)
	return s.Version >= feature.Quarantine && (tool.Tool == toolQuarantine || tool.Tool == toolRelease)
}

// enact does what a notice says.
func (s *step) enact(notice coalition.Message) error {
	tool := notice.Body().(coalition.Tool)
	key := []byte(prefixQuarantine + notice.CoalitionID + "/" + tool.Seat)
	if tool.Tool == toolRelease {
		return s.Delete(key)
	}
	return s.Put(key, []byte{1})
}

func (s *step) quarantined(id, participant string) (bool, error) {
	return machine.Has(s.Tx, prefixQuarantine+id+"/"+participant)
}

// silenced reports whether its sender's quarantine stops a message that has not been applied yet.
// One party imposes a quarantine, so it never stops what makes, refuses, undoes or carries out a decision.
func (s *step) silenced(r *roomRecord, m incoming) (bool, error) {
	if is, err := s.quarantined(r.ID, m.from); err != nil || !is {
		return false, err
	}
	// A room takes documents, offers and comparisons as a guest's answers, and goes on without a guest who gives none.
	inRoom, err := machine.Has(s.Tx, prefixHostedRoom+r.ID)
	if err != nil {
		return false, err
	}
	switch body := m.Body().(type) {
	case coalition.Say:
		return true, nil
	case coalition.Observe:
		return !inRoom || body.Source != "document" && body.Source != "device", nil
	case coalition.Offer:
		if inRoom {
			return false, nil
		}
		withdraws, err := s.withdraws(r, m.from, body)
		return !withdraws, err
	case coalition.Match:
		return !inRoom, nil
	case coalition.Ripple:
		undoes, err := s.anyPlanned(r, body.Invalidates)
		return !inRoom && !undoes, err
	}
	return false, nil
}

// withdraws reports whether an offer has expired, and replaces one of its sender's that has not.
func (s *step) withdraws(r *roomRecord, from string, offer coalition.Offer) (bool, error) {
	expired := func(o coalition.Offer) bool {
		until, err := coalition.ParseTime(o.ValidUntil)
		return err == nil && until.UnixMilli() < int64(s.Now)
	}
	view, err := s.life(r.ID).View(s.Now)
	if err != nil || !expired(offer) {
		return false, err
	}
	offers, err := view.Offers(offer.Target.ID)
	return slices.ContainsFunc(offers, func(old lifecycle.Offer) bool {
		return old.By == from && old.Offer.OfferID == offer.OfferID && !expired(old.Offer)
	}), err
}

// anyPlanned reports whether something is proposed or decided for one of the tasks.
func (s *step) anyPlanned(r *roomRecord, tasks []string) (bool, error) {
	view, err := s.life(r.ID).View(s.Now)
	if err != nil {
		return false, err
	}
	for _, id := range tasks {
		t, err := view.Task(id)
		if err != nil {
			return false, err
		}
		if t != nil && t.Status != lifecycle.StatusOpen && t.Status != lifecycle.StatusNegotiating {
			return true, nil
		}
	}
	return false, nil
}

func errQuarantined() error {
	return refusal(&coalition.Refusal{Code: coalition.StewardBlocked, Detail: coalition.Detail{
		Message:  "you are quarantined until the host's operator releases you; you can still read, decide and leave",
		PolicyID: PolicyQuarantine,
	}})
}
