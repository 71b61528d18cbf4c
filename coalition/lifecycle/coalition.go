package lifecycle

import (
	"errors"
	"fmt"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
)

// Event is one envelope that the host is about to accept.
type Event struct {
	Seq     uint64
	ID      string
	At      machine.Stamp // when the host accepts it, in cluster time
	Type    coalition.Type
	From    string // the participant, or [coalition.HostParticipant]
	Scope   coalition.Scope
	Payload any      // the type's payload in package coalition, or a pointer to it
	Sources []Source // events that it derives from, besides its tasks and its query
	Re      *Source  // the event that a coalition.say answers; nil when the log has none
	// LateJoin admits a coalition.join after Gather too, which the specification does not.
	LateJoin bool
	// DeadlineFirst checks a coalition.answer's deadline before its scope, as the authorization matrix does.
	// Without it the scope comes first, as in the logs of earlier releases.
	DeadlineFirst bool
}

// Source is the scope of an event in the log, with who sent it.
type Source struct {
	From      string
	Scope     coalition.Scope
	Projected bool // only its projection was used, so its redactions are kept
}

// Coalition is one Coalition in a Tx.
type Coalition struct {
	tx   machine.Tx
	work *machine.Work
	id   string
}

// Open names a Coalition, which begins with its first charter. All its keys
// start with "life/" and its id, a ULID. Expiry counts on work; nil has no end.
func Open(tx machine.Tx, work *machine.Work, id string) *Coalition {
	return &Coalition{tx, work, id}
}

// Apply checks an event and applies it. It errs with a [*coalition.Refusal],
// which leaves the Coalition as it was at that time, or with a passing
// [*machine.Refusal] when so much has expired at once that the work is used up.
// Any other error is corruption or a payload of another type.
func (c *Coalition) Apply(e Event) error {
	s, err := load(c.tx, c.id)
	if err != nil {
		return err
	}
	return c.applyTo(s, e)
}

// ApplyAndView is [Coalition.Apply], and then [Coalition.View] at the event's time.
func (c *Coalition) ApplyAndView(e Event) (*View, error) {
	s, err := load(c.tx, c.id)
	if err == nil {
		err = c.applyTo(s, e)
	}
	if err != nil {
		return nil, err
	}
	if e.Type != coalition.TypeObserve && e.Type != coalition.TypeSay {
		return c.View(e.At) // the event may have set a deadline that has passed
	}
	return &View{s, e.At}, nil
}

func (c *Coalition) applyTo(s *state, e Event) error {
	if more, err := s.settle(e.At, c.work); err != nil {
		return err
	} else if more {
		return c.work.Busy()
	}
	if err := s.apply(&e); err != nil {
		if r := (*coalition.Refusal)(nil); errors.As(err, &r) {
			r.Ref = e.ID
		}
		return err
	}
	s.advance()
	return s.saveHead()
}

// Expire applies what is due before now, the earliest first, for as long as
// the work lasts.
func (c *Coalition) Expire(now machine.Stamp) error {
	s, err := load(c.tx, c.id)
	if err == nil {
		_, err = s.settle(now, c.work)
	}
	return err
}

// NextDeadline is the earliest deadline that is still ahead: of a proposal, a
// tension, a query or the Coalition itself. Expire does something after it.
func (c *Coalition) NextDeadline() (machine.Stamp, bool, error) {
	s, err := load(c.tx, c.id)
	if err != nil || s.head.Stage == StageDissolve {
		return 0, false, err
	}
	return s.deadlines().First(s.tx)
}

// View is the Coalition as it is at a time, for reading. It writes nothing to
// the Tx, and is out of date once something else does.
func (c *Coalition) View(now machine.Stamp) (*View, error) {
	s, err := load(machine.NewDraft(c.tx), c.id)
	if err != nil {
		return nil, err
	}
	_, err = s.settle(now, nil)
	return &View{s, now}, err
}

func (s *state) apply(e *Event) error {
	if e.From == coalition.HostParticipant && unlogged[e.Type] {
		return nil
	}
	if err := s.checkSender(e); err != nil {
		return err
	}
	if err := s.checkStage(e); err != nil {
		return err
	}
	if !sends(e.From == coalition.HostParticipant, e.Type) {
		return refuse(coalition.NotAuthorized, "%s is not yours to send", e.Type)
	}
	return handlers[e.Type].do(s, e)
}

// sends reports whether a type is for the host, or for the others, to send.
func sends(host bool, t coalition.Type) bool {
	h, ok := handlers[t]
	return ok && h.host == host
}

// unlogged types carry an answer of the host and change nothing.
var unlogged = map[coalition.Type]bool{coalition.TypeProjection: true, coalition.TypeReceipt: true, coalition.TypeError: true}

type handler struct {
	host bool // only the host sends it; otherwise only the others do
	do   func(*state, *Event) error
}

var handlers = map[coalition.Type]handler{
	coalition.TypeJoin:    {false, with((*state).join)},
	coalition.TypeLeave:   {false, with((*state).leave)},
	coalition.TypeObserve: {false, with((*state).observe)},
	coalition.TypeOffer:   {false, with((*state).offer)},
	coalition.TypeAnswer:  {false, with((*state).answer)},
	coalition.TypeMatch:   {false, with((*state).match)},
	coalition.TypeDecide:  {false, with((*state).decide)},
	coalition.TypeCommit:  {false, with((*state).commit)},
	coalition.TypeRipple:  {false, with((*state).ripple)},
	coalition.TypeSay:     {false, with((*state).say)},
	coalition.TypeDone:    {false, with((*state).done)},

	coalition.TypeCharter:  {true, with((*state).charter)},
	coalition.TypeNeed:     {true, with((*state).need)},
	coalition.TypeQuery:    {true, with((*state).query)},
	coalition.TypePropose:  {true, with((*state).propose)},
	coalition.TypeTension:  {true, with((*state).tension)},
	coalition.TypeDissolve: {true, with((*state).dissolve)},
	coalition.TypeTool:     {true, with((*state).tool)},
}

func with[T any](do func(*state, *Event, T) error) func(*state, *Event) error {
	return func(s *state, e *Event) error {
		p, err := payload[T](e)
		if err != nil {
			return err
		}
		return do(s, e, p)
	}
}

func payload[T any](e *Event) (p T, err error) {
	switch v := e.Payload.(type) {
	case T:
		return v, nil
	case *T:
		if v != nil {
			return *v, nil
		}
	}
	return p, fmt.Errorf("lifecycle: %s comes with a %T, not a %T", e.Type, e.Payload, p)
}

func refuse(code coalition.Code, format string, args ...any) error {
	return &coalition.Refusal{Code: code, Detail: coalition.Detail{Message: ucd.Sprintf(format, args...)}}
}
