package room

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/machine"
)

// settings are fixed when a room opens.
type settings struct {
	Seats      []place `json:"seats"` // the owner's first
	Slots      []Slot  `json:"slots"`
	Stated     bool    `json:"stated,omitempty"` // the owner gave the slots
	Title      string  `json:"title,omitempty"`
	Needs      int     `json:"needs"`                 // how many came from the goal
	JobsListed bool    `json:"jobs_listed,omitempty"` // the owner gave the jobs, which may be none
	OpenEnded  bool    `json:"open_ended,omitempty"`
	Limit      int     `json:"limit,omitempty"`    // the first limit on the head count
	Upgraded   bool    `json:"upgraded,omitempty"` // false in rooms that opened below state-machine version 4
	Choices    bool    `json:"choices,omitempty"`  // false in rooms that opened below version 5
	// Of a standing room: when the host begins and ends it.
	Begins time.Time `json:"begins,omitzero"`
	Ends   time.Time `json:"ends,omitzero"`
}

// place is a seat that the draft has planned.
type place struct {
	Participant string `json:"participant"`
	Role        string `json:"role"`
}

// secrets are encrypted under the Coalition's seat key, so they end with it.
type secrets struct {
	Key         string            `json:"key"` // derives event ids, helpers' invitations, and the randomness of comparisons
	Code        string            `json:"code"`
	Invitations map[string]string `json:"invitations"` // by participant
}

const maxName = 60 // characters

// displayName checks a name, which the whole room will see.
func displayName(text string) (string, error) {
	text = strings.Join(strings.Fields(text), " ")
	if utf8.RuneCountInString(text) > maxName || strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) }) {
		return "", machine.Refuse(machine.CodeMalformed, "use a shorter name", "a name has at most %d characters, and no control characters", maxName)
	}
	if v := steward.Core().ReviewQuery(text, nil); v.Action != steward.Allow {
		return "", machine.Refuse(machine.CodeMalformed, "use a first name or a nickname", "the whole room sees a name, and the policy %s refuses this one", v.PolicyID)
	}
	return text, nil
}

// Prepare implements [genesis.Room]: it caps the room's model spend.
func (s *Service) Prepare(p *coalitionstart.Plan, ownerName string) error {
	if s.cfg.Model != nil || s.cfg.ImageModel != nil || s.cfg.VoiceModel != nil {
		p.Charter.Budget = &coalition.Budget{Amount: uint64(math.Round(s.cfg.Budget * 100)), Currency: "USD"}
	}
	_, err := displayName(ownerName)
	return err
}

// Open implements [genesis.Room].
func (s *Service) Open(ctx context.Context, d coalitionstart.Draft, p coalitionstart.Plan, started coalitionstart.Started, ownerName string) error {
	if p.Times != nil {
		return s.open(ctx, p, started, ownerName, settings{Slots: new(schedule).slotsFor(p.Times), Stated: true})
	}
	deadline, err := time.Parse(time.RFC3339, d.Deadline) // its offset is the author's
	if err != nil {
		deadline = instant(p.Charter.Deadline)
	}
	return s.open(ctx, p, started, ownerName, settings{Slots: slotsUntil(time.Now(), deadline)})
}

func (s *Service) open(ctx context.Context, p coalitionstart.Plan, started coalitionstart.Started, ownerName string, set settings) (err error) {
	id := started.CoalitionID
	defer func() {
		if err != nil { // if this fails too, the Coalition ends at its deadline; nobody holds an invitation to it
			_, _ = s.cfg.Host.Originate(ctx, id, a2a.Event{Type: coalition.TypeDissolve, Payload: json.RawMessage(`{"reason":"cancelled"}`)})
		}
	}()
	for _, seat := range p.Seats {
		set.Seats = append(set.Seats, place(seat))
	}
	set.Needs, set.Title = len(p.Needs), p.Title
	set.JobsListed, set.OpenEnded, set.Limit = p.Jobs != nil, p.OpenEnded, p.Limit
	set.Upgraded, set.Choices = true, true
	for _, j := range p.Jobs {
		set.Needs += j.Places
	}
	guests := coalitionstart.MaxPeople
	if !set.Ends.IsZero() {
		guests = len(p.Seats)
	}
	admitted, err := s.cfg.Host.Admit(ctx, id, a2a.Admittance{Seats: &guests, Roles: set.visitorRoles()})
	if err != nil {
		return err
	}
	hidden := secrets{Key: rand.Text(), Code: admitted.Code, Invitations: map[string]string{}}
	for _, i := range started.Invitations {
		hidden.Invitations[i.Participant] = i.Invitation
	}
	record := host.OpenRoom{Coalition: id, Settings: canon.MustMarshal(set), Standing: !set.Ends.IsZero()}
	record.LateGuests = !record.Standing && !p.NoLateGuests
	if record.SeatKey, record.Secrets, err = s.cfg.Seats.Seal(ctx, id, hidden); err != nil {
		return err
	}
	if _, err = s.cfg.Act(ctx, string(host.KindOpenRoom), record); err != nil {
		return err
	}
	r, err := s.load(ctx, id)
	if err != nil {
		return err
	}
	if p.Place != "" {
		if _, err := r.submit(ctx, r.owner(), newID(), everybody, document{Place: 1, Text: p.Place}.observe()); err != nil {
			return r.explained(err)
		}
	}
	for _, j := range p.Jobs {
		if _, err := r.describeJob(ctx, "", j); err != nil {
			return err
		}
	}
	return r.introduce(ctx, started.Owner.Participant, ownerName) // its event also tells the leader of the room
}

// visitorRoles are the roles of the seats besides the owner's, or else the owner's.
func (set settings) visitorRoles() (roles []string) {
	seen := map[string]bool{}
	for _, p := range set.Seats[min(1, len(set.Seats)-1):] {
		if !seen[p.Role] {
			seen[p.Role], roles = true, append(roles, p.Role)
		}
	}
	return roles
}

const (
	maxSlots = 6
	slotTime = 2 * time.Hour
)

// slotsUntil suggests slots for a draft that states no times. It spreads them over the two weeks
// before a deadline, in its time zone: evenings if there are three. If the deadline leaves no choice,
// they are in the coming week.
func slotsUntil(now, deadline time.Time) (slots []Slot) {
	all := starts(now, deadline, 18)
	if len(all) < 3 {
		all = starts(now, deadline, 10, 14, 18)
	}
	if len(all) < 2 {
		all = starts(now, now.In(deadline.Location()).AddDate(0, 0, 7), 18)
	}
	n := min(len(all), maxSlots)
	for i := range n {
		start := all[i*(len(all)-1)/(n-1)]
		slots = append(slots, Slot{
			ID: fmt.Sprint("s", i+1), Label: start.Format("Mon 2 Jan, 15:04"),
			Start: start.Format(time.RFC3339), End: start.Add(slotTime).Format(time.RFC3339),
		})
	}
	return slots
}

func starts(now, deadline time.Time, hours ...int) (all []time.Time) {
	year, month, day := deadline.Date()
	for back := 13; back >= 0; back-- {
		for _, hour := range hours {
			at := time.Date(year, month, day-back, hour, 0, 0, 0, deadline.Location())
			if at.After(now.Add(time.Hour)) && !at.Add(slotTime).After(deadline) {
				all = append(all, at)
			}
		}
	}
	return all
}
