package mint

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
)

// Task is a need and what has become of it, as far as a seat can see.
type Task struct {
	coalition.Need
	Scope      coalition.Scope // of the need; zero means the whole Coalition
	Status     lifecycle.Status
	Assignee   string // from the status decided on; "" if the seat is not told
	Commitment string // the active one
}

func (t Task) scope() coalition.Scope {
	return coalition.Scope{Audience: cmp.Or(t.Scope.Audience, coalition.Everybody), Participants: t.Scope.Participants, Roles: t.Scope.Roles}
}

func (t Task) over() bool {
	return t.Status == lifecycle.StatusDone || t.Status == lifecycle.StatusWithdrawn
}

// Seat is a thing's agent in one Coalition. It holds what the minted server never sees, the
// membership, and reaches that server only through its tools. Set the fields before the first
// [Seat.Step]. A seat is not safe for concurrent use.
type Seat struct {
	Participant string
	// Needs are ids of needs that concern the thing, besides those whose requirements list its name or Participant.
	Needs []string
	// Book is BookAuto, BookWindow or BookSlot; "" is BookAuto.
	Book string
	// Send signs a payload of package coalition as the participant and submits it.
	Send func(ctx context.Context, scope coalition.Scope, body any) error
	// Consent approves one of the seat's own commitments. Only a resource needs it and Ask.
	Consent func(ctx context.Context, commitment string) error
	// Ask gets the owner's signature of an operation on a hold.
	Ask Signer
	// Sent, if set, hears of each payload that [Seat.Sync] has sent.
	Sent func(body any)
	// Memory is what the seat has done so far. Save, if set, is called when it changes.
	Memory Memory
	Save   func(Memory) error

	client *Client
	config mintconfig.Config
}

// Memory lets a seat continue after a restart.
type Memory struct {
	Reported int                `json:"reported,omitempty"` // readings so far
	Alarms   map[string]int     `json:"alarms,omitempty"`   // that have been acted on, by need and field
	Bookings map[string]Booking `json:"bookings,omitempty"` // by need
}

// Seat prepares the thing's agent, which reaches the server as [Thing.Connect] does. It refuses
// unless the owner has approved the thing and the attack suite passes now.
func (t *Thing) Seat(ctx context.Context, transport sdk.Transport) (*Seat, error) {
	state, err := t.State()
	if err == nil {
		err = t.checkApproved(state)
	}
	if err == nil {
		_, err = t.Attack(ctx)
	}
	if err != nil {
		return nil, err
	}
	client, err := t.Connect(ctx, transport)
	if err != nil {
		return nil, err
	}
	return &Seat{client: client, config: t.Config}, nil
}

// Close ends the session with the server.
func (s *Seat) Close() error { return s.client.Close() }

// Step does what is due. A device reports new readings, and a ripple on each of its needs for a
// reading that has crossed its threshold. A resource holds a slot for each of its needs, offers it, and
// has it confirmed or released once the plan is decided. What fails is tried again at the next step.
func (s *Seat) Step(ctx context.Context, tasks []Task) error {
	tasks = slices.DeleteFunc(slices.Clone(tasks), func(t Task) bool { return t.over() || !s.concerns(t.Need) })
	if s.config.Template == mintconfig.Device {
		return s.report(ctx, tasks)
	}
	var failed error
	for _, task := range tasks {
		failed = errors.Join(failed, s.book(ctx, task))
	}
	return failed
}

func (s *Seat) concerns(need coalition.Need) bool {
	return slices.Contains(s.Needs, need.NeedID) || Requires(need, s.config.Name, s.Participant)
}

// Requires reports whether a need's requirements list one of a thing's names.
func Requires(need coalition.Need, names ...string) bool {
	return slices.ContainsFunc(need.Requirements, func(r string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(r, name) })
	})
}

func (s *Seat) save() error {
	if s.Save == nil {
		return nil
	}
	return s.Save(s.Memory)
}

func (s *Seat) report(ctx context.Context, tasks []Task) error {
	status, err := s.client.Status(ctx)
	if err != nil {
		return err
	}
	failed := s.observe(ctx, status)
	for _, task := range tasks {
		failed = errors.Join(failed, s.ripple(ctx, task, status.Readings))
	}
	return failed
}

func (s *Seat) observe(ctx context.Context, status Status) error {
	content := struct {
		Device   string        `json:"device"`
		Readings []Measurement `json:"readings"`
	}{Device: s.config.Name}
	count := 0
	for _, r := range status.Readings {
		content.Readings, count = append(content.Readings, r.Measurement), count+r.Count
	}
	if count == s.Memory.Reported {
		return nil
	}
	said := coalition.Observe{Source: "device", Content: string(canon.MustMarshal(content))}
	if err := s.Send(ctx, coalition.Scope{Audience: coalition.Everybody}, said); err != nil {
		return err
	}
	s.Memory.Reported = count
	return s.save()
}

// ripple reports the alarms that a task has not been told of. One that ended before the seat first
// saw the task does not count.
func (s *Seat) ripple(ctx context.Context, task Task, readings []Reading) error {
	var changes []string
	told := map[string]int{}
	_, seen := s.Memory.Alarms[task.NeedID]
	if !seen {
		told[task.NeedID] = 0
	}
	for _, r := range readings {
		key := task.NeedID + "/" + r.Field
		if r.Alarms <= s.Memory.Alarms[key] {
			continue
		}
		if told[key] = r.Alarms; seen || r.Over {
			changes = append(changes, r.Alarm(r.Peak))
		}
	}
	if len(changes) > 0 {
		said := coalition.Ripple{Change: s.config.Name + ": " + strings.Join(changes, "; "), Invalidates: []string{task.NeedID}}
		if err := s.Send(ctx, task.scope(), said); err != nil {
			return err
		}
	}
	if len(told) == 0 {
		return nil
	}
	s.Memory.Alarms = merged(s.Memory.Alarms, told)
	return s.save()
}

func merged[V any](into, from map[string]V) map[string]V {
	if into == nil {
		return from
	}
	maps.Copy(into, from)
	return into
}
