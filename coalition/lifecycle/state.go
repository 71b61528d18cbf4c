package lifecycle

import (
	"cmp"
	"strconv"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// Keys of a Coalition, behind "life/" and its id. Ids of needs, plans, tensions
// and commitments have 26 characters; a free text before another part carries
// its length (see sized). A ref is a subject's letter and its id.
const (
	keyHead     = "h"  // head
	keyCharter  = "c"  // the current charter
	keyMember   = "m/" // PARTICIPANT: member, also one who left
	keyRole     = "r/" // ROLE PARTICIPANT: who holds a role now
	keyTask     = "t/" // TASK: task
	keyToPlan   = "i/" // TASK: the open and the negotiating ones
	keyOffer    = "o/" // OFFER: offer
	keyTaskOff  = "f/" // TASK OFFER: offers by task
	keyQuery    = "q/" // QUERY: query
	keyAsked    = "a/" // PARTICIPANT QUERY: unanswered queries
	keyExchange = "x/" // MATCH: exchange
	keySubject  = "s/" // REF: proposal, a plan or a tension
	keyHeld     = "g/" // TASK REF: pending plans and tensions about a task
	keySet      = "e/" // SET PLAN: pending plans of a proposal set
	keyCommit   = "k/" // COMMITMENT: commitment
	keyConsent  = "n/" // PARTICIPANT REF: consent that somebody has yet to give or refuse
	keyWaiting  = "w/" // PARTICIPANT TASK: approved commitments that wait for the charter's acceptance
	keyUndone   = "u/" // TASK PARTICIPANT: undone
	keyDeadline = "y/" // a machine.Schedule of refs, 'q' QUERY, and 'h' for the Coalition itself
)

// head is what nearly every event reads.
type head struct {
	Stage    Stage          `json:"stage"`
	Charter  uint64         `json:"charter"`  // its revision; 0 before the first
	Deadline machine.Stamp  `json:"deadline"` // the charter's
	Members  int            `json:"members"`  // present ones
	Tasks    map[Status]int `json:"tasks"`
	Assigned int            `json:"assigned"` // decided tasks that wait for a commitment to be approved
}

// state reads and writes the records of one Coalition. Its errors are
// corruption, or a [*coalition.Refusal].
type state struct {
	tx   machine.Tx
	id   string
	head head
}

func load(tx machine.Tx, id string) (*state, error) {
	s := &state{tx: tx, id: id}
	_, err := machine.Read(tx, s.key(keyHead), &s.head)
	if s.head.Stage = cmp.Or(s.head.Stage, StageGerminate); s.head.Tasks == nil {
		s.head.Tasks = map[Status]int{}
	}
	return s, err
}

func (s *state) key(parts ...string) string {
	k := append(append(append(make([]byte, 0, 128), "life/"...), s.id...), '/')
	for _, p := range parts {
		k = append(k, p...)
	}
	return string(k)
}

// sized makes a free text a part that no other text continues.
func sized(text string) string { return strconv.Itoa(len(text)) + ":" + text }

func (s *state) saveHead() error { return machine.Save(s.tx, s.key(keyHead), s.head) }

// mark and unmark write and delete an entry of an index.
func (s *state) mark(parts ...string) error { return s.tx.Put([]byte(s.key(parts...)), []byte{1}) }

func (s *state) unmark(parts ...string) error { return s.tx.Delete([]byte(s.key(parts...))) }

// marked lists what follows a prefix of an index, ascending.
func (s *state) marked(parts ...string) (rest []string, err error) {
	err = machine.Each(s.tx, s.key(parts...), "", func(r string, _ []byte) (bool, error) {
		rest = append(rest, r)
		return true, nil
	})
	return rest, err
}

func (s *state) deadlines() machine.Schedule { return machine.Schedule(s.key(keyDeadline)) }

func (s *state) schedule(at machine.Stamp, what string) error {
	return s.tx.Put(s.deadlines().Key(at, what), []byte{1})
}

func (s *state) unschedule(at machine.Stamp, what string) error {
	return s.tx.Delete(s.deadlines().Key(at, what))
}

// member is somebody who is or was one. A participant joins once.
type member struct {
	Roles    []string `json:"roles"`
	Joined   uint64   `json:"joined"`             // seq
	Left     uint64   `json:"left,omitempty"`     // seq; 0: present
	Answered uint64   `json:"answered,omitempty"` // the last charter revision answered
	Accepted uint64   `json:"accepted,omitempty"` // the last one accepted
}

// everMember is nil for somebody who never joined.
func (s *state) everMember(id string) (*member, error) {
	return machine.Load[member](s.tx, s.key(keyMember, id))
}

// member is nil for somebody who is not present.
func (s *state) member(id string) (*member, error) {
	m, err := s.everMember(id)
	if err != nil || m == nil || m.Left != 0 {
		return nil, err
	}
	return m, nil
}

func (s *state) saveMember(id string, m *member) error {
	return machine.Save(s.tx, s.key(keyMember, id), m)
}

// accepted reports whether somebody has accepted the current charter, so that
// commitments count; those of a member who left do too.
func (s *state) accepted(id string) (bool, error) {
	m, err := s.everMember(id)
	return m != nil && m.Accepted == s.head.Charter, err
}

// query is a question to one member's vault.
type query struct {
	To       string          `json:"to"`
	Task     string          `json:"task,omitempty"`
	Scope    coalition.Scope `json:"scope"`
	Deadline machine.Stamp   `json:"deadline"`
	Answered bool            `json:"answered,omitempty"`
	Event    string          `json:"event"`
}

func (s *state) loadQuery(id string) (*query, error) {
	return machine.Load[query](s.tx, s.key(keyQuery, id))
}

func (s *state) saveQuery(id string, q *query) error {
	return machine.Save(s.tx, s.key(keyQuery, id), q)
}
