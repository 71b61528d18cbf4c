package mint

import (
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/machine"
)

// Hold is a slot that somebody has taken.
type Hold struct {
	ID string `json:"hold_id"`
	mintconfig.Window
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

// Clock writes a slot as 09:00-10:00.
func Clock(w mintconfig.Window) string {
	return fmt.Sprintf("%02d:%02d-%02d:%02d", w.Start/60, w.Start%60, w.End/60, w.End%60)
}

// Settlement is the operation that confirms or cancels a hold as it is now.
func (m Manifest) Settlement(action string, h Hold) Operation {
	return Operation{m.Hash(), action, map[string]any{"hold_id": h.ID, "start": h.Start, "end": h.End, "nonce": h.Nonce, "revision": h.Revision}}
}

// Challenge is a nonce under which the owner vouches for the prerequisites of one hold.
type Challenge struct {
	mintconfig.Window
	Nonce   string    `json:"nonce"`
	Expires time.Time `json:"expires_at"`
}

const challengeLife = time.Minute

// attestation is the operation by which the owner says that the prerequisites are met.
func (t *Thing) attestation(c Challenge) Operation {
	return Operation{t.Manifest.Hash(), "hold_slot", map[string]any{"start": c.Start, "end": c.End, "prerequisites": t.Config.Prerequisites, "nonce": c.Nonce}}
}

// Schedule is the result of list_free_slots.
type Schedule struct {
	Slots         []mintconfig.Window `json:"slots"` // none once the limit is reached
	Holds         []Hold              `json:"holds"`
	Prerequisites []string            `json:"prerequisites"`
}

type (
	slotArguments struct {
		Start int `json:"start" minimum:"0" maximum:"1440" doc:"Minutes from midnight."`
		End   int `json:"end" minimum:"0" maximum:"1440" doc:"Minutes from midnight."`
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

func (t *Thing) resourceTools() []tool {
	return []tool{
		newTool("list_free_slots", "List the free slots and the holds. Times are minutes from midnight.", true, t.schedule),
		newTool("hold_challenge", "Get the nonce under which the owner signs a slot's prerequisites. It lasts 60 seconds.", false, t.challenge),
		newTool("hold_slot", "Hold one free slot until the owner confirms or cancels it.", false, t.hold),
		newTool("confirm", "Confirm a hold with the owner's signature.", false, func(s *State, a settleArguments) (Hold, error) { return t.settle(s, "confirm", a) }),
		newTool("cancel", "Release a hold with the owner's signature.", false, func(s *State, a settleArguments) (Hold, error) { return t.settle(s, "cancel", a) }),
	}
}

func (t *Thing) schedule(s *State, _ struct{}) (Schedule, error) {
	return Schedule{Slots: Free(t.Config, s.Holds), Holds: append([]Hold{}, s.Holds...), Prerequisites: append([]string{}, t.Config.Prerequisites...)}, nil
}

func (t *Thing) checkFree(s *State, slot mintconfig.Window) error {
	const fix = "take a slot from list_free_slots"
	switch {
	case !slices.Contains(t.Config.Slots(), slot):
		return machine.Refuse(CodeNoSlot, fix, "%s is not one of the resource's slots of %d minutes", Clock(slot), t.Config.Duration)
	case taken(s.Holds, slot):
		return machine.Refuse(CodeNoSlot, fix, "%s is taken", Clock(slot))
	case len(s.Holds) >= t.Config.Limit:
		return machine.Refuse(CodeNoSlot, "ask the owner to cancel a hold", "the limit of %d holds is reached", t.Config.Limit)
	}
	return nil
}

// pending finds the live challenge for a slot, or -1.
func (t *Thing) pending(s *State, slot mintconfig.Window) int {
	return slices.IndexFunc(s.Challenges, func(c Challenge) bool { return c.Window == slot && t.now().Before(c.Expires) })
}

// challenge repeats a live nonce, so that one caller cannot void what the owner is signing for another.
func (t *Thing) challenge(s *State, a slotArguments) (Challenge, error) {
	slot := mintconfig.Window(a)
	if err := t.checkFree(s, slot); err != nil {
		return Challenge{}, err
	}
	if i := t.pending(s, slot); i >= 0 {
		return s.Challenges[i], nil
	}
	c := Challenge{slot, rand.Text(), t.now().Add(challengeLife).UTC()}
	s.Challenges = append(slices.DeleteFunc(s.Challenges, func(c Challenge) bool { return !t.now().Before(c.Expires) }), c)
	return c, nil
}

func (t *Thing) hold(s *State, a holdArguments) (Hold, error) {
	slot := mintconfig.Window(a.slotArguments)
	if err := t.checkFree(s, slot); err != nil {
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
	h := Hold{ID: ulid.Make().String(), Window: slot, Status: Held, Nonce: rand.Text(), Revision: 1}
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
