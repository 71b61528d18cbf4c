package host

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/machine"
)

// Keys of the machine. C is a Coalition's id, N a place in its log in 8 bytes,
// X the x of a public key, P a principal as <length>/<id>.
//
//	host                     hostRecord: the present key and card
//	key/X                    keyRecord: a host key, sealed
//	room/C                   roomRecord
//	operator/P/C             the Coalitions that an operator answers for
//	open/C                   the Coalitions whose members still have their tokens
//	log/C/N                  an accepted envelope, canonical JSON
//	event/C/<event id>       entryRecord: what became of an event
//	pending/C/<event id>     utterance: what the host is to say, in this order
//	seat/C/<participant>     Seat
//	owner/C/<thumbprint>     the participant whose owner key it is
//	invitation/X             invitationRecord
//	invited/C/X              the invitations of a Coalition
//	code/X                   the Coalition that a short code is for
//	listed/C                 the Coalitions that strangers may knock on
//	knock/P/C/X              knockRecord: somebody who waits for an answer of P
//	held/C/<node>/<participant> heldRecord: a message that waits for Stewards
//	token/<sha256>           place
//	due, then Schedule       Coalitions by when time alone changes them
//	life/…                   package lifecycle's
const (
	keyHost          = "host"
	prefixKey        = "key/"
	prefixRoom       = "room/"
	prefixOperator   = "operator/"
	prefixOpen       = "open/"
	prefixLog        = "log/"
	prefixEvent      = "event/"
	prefixPending    = "pending/"
	prefixSeat       = "seat/"
	prefixOwner      = "owner/"
	prefixInvitation = "invitation/"
	prefixInvited    = "invited/"
	prefixCode       = "code/"
	prefixListed     = "listed/"
	prefixKnock      = "knock/"
	prefixHeld       = "held/"
	prefixToken      = "token/"
	schedule         = machine.Schedule("due")
)

// roomRecord is one Coalition.
type roomRecord struct {
	ID       string `json:"id"`
	Opener   string `json:"opener"`   // whose action created it
	Operator string `json:"operator"` // who answers for the opener
	// Respondent is asked about those who knock: the opener, or the operator of a node.
	Respondent string        `json:"respondent"`
	CardURL    string        `json:"card_url"`
	HostKey    string        `json:"host_key"` // x
	CreatedAt  string        `json:"created_at"`
	Size       uint64        `json:"size"`              // events in the log
	Head       string        `json:"head"`              // hash that the next one names
	Last       machine.Stamp `json:"last,omitempty"`    // when the last event was accepted
	Due        machine.Stamp `json:"due,omitempty"`     // its place in the schedule; 0: none
	Asked      uint32        `json:"asked"`             // how much the host was to say so far
	Lasting    bool          `json:"lasting,omitempty"` // it stays open until its deadline, even with all tasks done
	Ending     bool          `json:"ending,omitempty"`
	Ended      bool          `json:"ended,omitempty"`
	Closed     bool          `json:"closed,omitempty"`    // nobody has a token any more
	Abandoned  bool          `json:"abandoned,omitempty"` // a restore ended it, so its log has no dissolution

	Pack    string   `json:"pack,omitempty"`    // hash of the bound pack
	Drafted []string `json:"drafted,omitempty"` // its task templates that have become needs

	Invited int      `json:"invited,omitempty"` // invitations so far
	Guests  int      `json:"guests,omitempty"`  // who came in without having been invited by name
	Code    string   `json:"code,omitempty"`    // x of the short code's key
	Seats   int      `json:"seats,omitempty"`   // how many the code still admits
	Roles   []string `json:"roles,omitempty"`   // the only ones that they may take; none: any
	// LateGuests lets a room admit people in every stage before its end.
	LateGuests bool     `json:"late_guests,omitempty"`
	Planned    bool     `json:"planned,omitempty"`    // such a room has had a proposal
	Latecomers []string `json:"latecomers,omitempty"` // who joined it after that
	// Enrolled counts the invitations of businesses, machines and edges.
	Enrolled int `json:"enrolled,omitempty"`
	// Tries is how often the code was presented lately.
	Tries machine.Usage `json:"tries,omitzero"`
}

// owned begins a principal's keys. Its id may hold any separator, so its length
// comes first.
func owned(prefix, principal string) string {
	return fmt.Sprint(prefix, len(principal), "/", principal, "/")
}

// knocks begins the keys of those who knock.
func (r *roomRecord) knocks() string { return owned(prefixKnock, r.Respondent) + r.ID + "/" }

func (r *roomRecord) genesis() coalition.Genesis {
	return coalition.Genesis{CoalitionID: r.ID, HostCardURL: r.CardURL, CreatedAt: r.CreatedAt}
}

// Seat is a participant's place in a Coalition.
type Seat struct {
	Coalition   string              `json:"coalition"`
	Participant string              `json:"participant"`
	CardURL     string              `json:"card_url"`
	Endpoint    string              `json:"endpoint,omitempty"` // where its agent takes messages; "": it does not
	Agent       coalition.OwnerKey  `json:"agent"`              // pinned from its card
	AgentPrint  string              `json:"agent_print"`
	Owner       *coalition.OwnerKey `json:"owner,omitempty"` // pinned when it joined
	OwnerPrint  string              `json:"owner_print,omitempty"`
	Token       string              `json:"token"`           // hash
	Paid        []string            `json:"paid,omitempty"`  // beginnings of the digests of its last envelopes
	Roles       []string            `json:"roles,omitempty"` // the only ones it may take; none: any
	Joined      bool                `json:"joined,omitempty"`
	Left        bool                `json:"left,omitempty"`
	WasHosted   bool                `json:"was_hosted,omitempty"` // until it was removed
	Delivered   uint64              `json:"delivered,omitempty"`  // its agent has acknowledged the log up to here: see [Seat.settle]
	Posts       map[string]Post     `json:"posts,omitempty"`      // what each voter says of its agent
	Used        machine.Usage       `json:"used,omitzero"`
}

// Post is how far one voter has got with a member's agent.
type Post struct {
	Through     uint64 `json:"through"`               // the agent has acknowledged the log up to here
	Unreachable bool   `json:"unreachable,omitempty"` // the voter leaves it alone until it is heard of again
}

// place is whom a token speaks for.
type place struct {
	Coalition   string `json:"coalition"`
	Participant string `json:"participant"`
}

// step is one action, one passing of time, or one query.
type step struct{ *machine.Step }

// trial is the same step above a draft of the state. What it does stands once
// keep is called.
func (s *step) trial() (t *step, keep func() error) {
	draft, inner := machine.NewDraft(s.Tx), *s.Step
	inner.Tx = draft
	return &step{&inner}, func() error {
		s.Events = inner.Events
		return draft.Commit()
	}
}

func (s *step) room(id string) (*roomRecord, error) {
	return machine.Load[roomRecord](s.Tx, prefixRoom+id)
}

func (s *step) saveRoom(r *roomRecord) error { return machine.Save(s.Tx, prefixRoom+r.ID, r) }

func (s *step) seat(id, participant string) (*Seat, error) {
	return machine.Load[Seat](s.Tx, prefixSeat+id+"/"+participant)
}

func (s *step) saveSeat(x *Seat) error {
	return machine.Save(s.Tx, prefixSeat+x.Coalition+"/"+x.Participant, x)
}

func (s *step) life(id string) *lifecycle.Coalition { return lifecycle.Open(s.Tx, s.Work, id) }

// erase deletes all keys that start with a prefix, and what also says of each.
func (s *step) erase(prefix string, also func(rest string) error) error {
	ids, _, err := machine.Page(s.Tx, prefix, "", 1<<30)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if also != nil {
			if err := also(id); err != nil {
				return err
			}
		}
		if err := s.Delete([]byte(prefix + id)); err != nil {
			return err
		}
	}
	s.Work.Spend(10 * len(ids))
	return nil
}

// mint derives an id: a ULID of the time at, the same on every node.
func mint(at machine.Stamp, parts ...string) string { return ulidOf(at, digest(parts...)) }

func digest(parts ...string) []byte {
	h := sha256.New()
	for _, p := range parts {
		_ = binary.Write(h, binary.BigEndian, uint64(len(p)))
		h.Write([]byte(p))
	}
	return h.Sum(nil)
}

func ulidOf(at machine.Stamp, entropy []byte) string {
	var id ulid.ULID
	_ = id.SetTime(uint64(at))
	_ = id.SetEntropy(entropy[:10])
	return id.String()
}

// clock writes a stamp as envelopes bear it.
func clock(at machine.Stamp) string {
	return time.UnixMilli(int64(at)).UTC().Format("2006-01-02T15:04:05.000Z")
}
