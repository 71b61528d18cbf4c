package mint

import (
	"crypto/rand"
	"slices"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/machine"
)

// Hold is a span that somebody has taken.
type Hold struct {
	ID string `json:"hold_id"`
	Span
	Status   string `json:"status"` // held, confirmed or cancelled
	Nonce    string `json:"nonce"`
	Revision int    `json:"revision"` // rises with each change, so a signature works once
}

// The statuses of a hold.
const (
	Held      = "held"
	Confirmed = "confirmed"
	Cancelled = "cancelled"
)

// Settlement is the operation that confirms or cancels a hold as it is now. The id binds its date.
func (m Manifest) Settlement(action string, h Hold) Operation {
	arguments := map[string]any{"hold_id": h.ID, "start": h.Start, "end": h.End, "nonce": h.Nonce, "revision": h.Revision}
	return Operation{m.Hash(), action, arguments, h.Span}
}

// Challenge is a nonce under which the owner vouches for the prerequisites of one hold.
type Challenge struct {
	Span
	Nonce   string    `json:"nonce"`
	Expires time.Time `json:"expires_at"`
}

const (
	challengeLife = time.Minute
	maxChallenges = 1440
)

// attestation is the operation by which the owner says that the prerequisites are met.
func (t *Thing) attestation(c Challenge) Operation {
	arguments := map[string]any{"start": c.Start, "end": c.End, "prerequisites": t.Config.Prerequisites, "nonce": c.Nonce}
	if c.Date != "" {
		arguments["date"] = c.Date
	}
	return Operation{t.Manifest.Hash(), "hold_slot", arguments, c.Span}
}

// Schedule is the result of list_free_slots.
type Schedule struct {
	Slots         []mintconfig.Window `json:"slots"` // none once the limit is reached
	Holds         []Hold              `json:"holds"`
	Prerequisites []string            `json:"prerequisites"`
	TimeZone      string              `json:"time_zone,omitempty"`
}

type (
	dateArguments struct {
		Date string `json:"date,omitempty" maxLength:"10" doc:"Such as 2030-01-15. Without it: what is free on every day."`
	}
	slotArguments struct {
		Date  string `json:"date,omitempty" maxLength:"10" doc:"Such as 2030-01-15. Without it, one slot is held on every day."`
		Start int    `json:"start" minimum:"0" maximum:"1440" doc:"Minutes from midnight."`
		End   int    `json:"end" minimum:"0" maximum:"44640" doc:"Minutes from the same midnight: 1500 is 01:00 on the next day."`
	}
	holdArguments struct {
		slotArguments
		Prerequisites []string `json:"prerequisites,omitempty" maxItems:"16" maxLength:"120" doc:"All prerequisites of the resource, if it has any."`
		Signature     string   `json:"signature,omitempty" maxLength:"1024" doc:"With prerequisites: the owner's signature under the nonce of hold_challenge."`
	}
	settleArguments struct {
		HoldID    string `json:"hold_id" maxLength:"26"`
		Signature string `json:"signature" maxLength:"1024" doc:"The owner's signature of this operation."`
	}
)

func (a slotArguments) span() Span {
	return Span{a.Date, mintconfig.Window{Start: a.Start, End: a.End}}
}

func (t *Thing) resourceTools() []tool {
	return []tool{
		newTool("list_free_slots", "List a date's free slots, and the holds. Times are minutes from midnight.", true, t.schedule),
		newTool("hold_challenge", "Get the nonce under which the owner signs a slot's prerequisites. It lasts 60 seconds.", false, t.challenge),
		newTool("hold_slot", "Hold consecutive free slots, all or none, until the owner confirms or cancels them.", false, t.hold),
		newTool("confirm", "Confirm a hold with the owner's signature.", false, func(s *State, a settleArguments) (Hold, error) { return t.settle(s, "confirm", a) }),
		newTool("cancel", "Release a hold with the owner's signature.", false, func(s *State, a settleArguments) (Hold, error) { return t.settle(s, "cancel", a) }),
	}
}

func (t *Thing) schedule(s *State, a dateArguments) (Schedule, error) {
	if _, err := parseDate(a.Date); a.Date != "" && err != nil {
		return Schedule{}, err
	}
	return Schedule{
		Slots: t.Calendar(s.Holds).Free(a.Date), Holds: append([]Hold{}, s.Holds...),
		Prerequisites: append([]string{}, t.Config.Prerequisites...), TimeZone: t.Config.TimeZone,
	}, nil
}

// pending finds the live challenge for a slot, or -1.
func (t *Thing) pending(s *State, slot Span) int {
	return slices.IndexFunc(s.Challenges, func(c Challenge) bool { return c.Span == slot && t.now().Before(c.Expires) })
}

// challenge repeats a live nonce, so that one caller cannot void what the owner is signing for another.
func (t *Thing) challenge(s *State, a slotArguments) (Challenge, error) {
	slot := a.span()
	if err := t.Calendar(s.Holds).check(slot); err != nil {
		return Challenge{}, err
	}
	if i := t.pending(s, slot); i >= 0 {
		return s.Challenges[i], nil
	}
	live := slices.DeleteFunc(slices.Clone(s.Challenges), func(c Challenge) bool { return !t.now().Before(c.Expires) })
	if len(live) >= maxChallenges {
		return Challenge{}, machine.Refuse(CodeNoSlot, "try again in a minute", "%d holds wait for a signature", len(live))
	}
	c := Challenge{slot, rand.Text(), t.now().Add(challengeLife).UTC()}
	s.Challenges = append(live, c)
	return c, nil
}

func (t *Thing) hold(s *State, a holdArguments) (Hold, error) {
	slot := a.span()
	if err := t.Calendar(s.Holds).check(slot); err != nil {
		return Hold{}, err
	}
	if !slices.Equal(slices.Sorted(slices.Values(a.Prerequisites)), slices.Sorted(slices.Values(t.Config.Prerequisites))) {
		return Hold{}, machine.Refuse(machine.CodeMalformed, "give the prerequisites that list_free_slots names", "the prerequisites are not those of the resource")
	}
	if len(a.Prerequisites) > 0 || a.Signature != "" {
		i := t.pending(s, slot)
		if i < 0 || !t.Manifest.verifies(t.attestation(s.Challenges[i]), a.Signature) {
			return Hold{}, unsigned()
		}
		s.Challenges = slices.Delete(s.Challenges, i, i+1)
	}
	h := Hold{ID: ulid.Make().String(), Span: slot, Status: Held, Nonce: rand.Text(), Revision: 1}
	s.Holds = append(s.Holds, h)
	return h, nil
}

func (t *Thing) settle(s *State, action string, a settleArguments) (Hold, error) {
	i := slices.IndexFunc(s.Holds, func(h Hold) bool { return h.ID == a.HoldID })
	if i < 0 {
		return Hold{}, machine.Refuse(machine.CodeNotFound, "take a hold_id from list_free_slots", "there is no such hold")
	}
	h := s.Holds[i]
	if !t.Manifest.verifies(t.Manifest.Settlement(action, h), a.Signature) {
		return Hold{}, unsigned()
	}
	h.Revision++
	if action == "cancel" {
		h.Status, s.Holds = Cancelled, slices.Delete(s.Holds, i, i+1)
		return h, nil
	}
	h.Status = Confirmed
	s.Holds[i] = h
	return h, nil
}
