package room

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/rules/pack"
)

// The kinds of seat.
const (
	kindPerson = "person" // joined through the room's routes
	kindAgent  = "agent"  // a person's own agent, over MCP or A2A
	kindHelper = "helper"
	kindDevice = "device"
	kindHost   = "host"     // the owner of a standing room
	kindOther  = "business" // or another enrolled participant
)

// surfaceRoom in a join marks a person who answers in the room's own pages.
const surfaceRoom = "room"

// member is somebody who has joined.
type member struct {
	id, name, kind    string
	roles             []string
	late, left        bool
	accepted, refused bool              // the present charter
	answers           map[string]string // the status of each question, by id
	answeredAt        time.Time         // of the last question that was open
	acted             uint64            // seq of its last offer or line
}

func (m *member) label() string {
	switch {
	case m.kind == kindHelper:
		return "Helper " + strings.TrimPrefix(m.id, "helper-") + " (agent)"
	case m.kind == kindDevice:
		return cmp.Or(m.name, m.id) + deviceSuffix
	case m.kind == kindHost:
		return cmp.Or(m.name, "Host")
	}
	return cmp.Or(m.name, m.id)
}

// need is a need with what the log says of it.
type need struct {
	coalition.Need
	*event
	committer   string // of the latest commitment
	commitment  string // its id
	committed   *event
	result      *event            // since that commitment
	declined    map[string]*event // by seat: where it said that it cannot do this
	predecessor *need
	successor   *need
}

// change is a ripple, or a change to needs that are done.
type change struct {
	*event
	text  string
	needs []string
	done  bool
}

// history is what a room's own rules make of the log.
type history struct {
	logged    map[string]*event
	charter   coalition.Charter
	members   []*member // as they joined
	needs     []*need
	minted    []*device
	changes   []change
	proposals []*event
	results   []*event
	common    map[string]*document // by set; "" is the times
	begun     bool
	helpers   int       // how many are wanted
	asked     time.Time // since when a room that has begun waits for its charter to be accepted
	briefed   time.Time // when the brief opened
	inputs    int       // events after which a failed plan may succeed
	ended     string
}

func (h *history) member(id string) *member {
	if i := slices.IndexFunc(h.members, func(m *member) bool { return m.id == id }); i >= 0 {
		return h.members[i]
	}
	return nil
}

func (h *history) need(id string) *need {
	if i := slices.IndexFunc(h.needs, func(n *need) bool { return n.NeedID == id }); i >= 0 {
		return h.needs[i]
	}
	return nil
}

func (s *snapshot) replay() {
	s.history = history{logged: make(map[string]*event, len(s.events)), common: map[string]*document{}}
	for _, e := range s.events {
		s.logged[e.id] = e
		if e.from == coalition.HostParticipant {
			s.hostSaid(e)
		} else if join, ok := e.body.(coalition.Join); ok {
			s.members = append(s.members, &member{id: e.from, kind: s.kindOf(e.from, join), roles: join.RolesRequested, late: s.begun, answers: map[string]string{}})
			if d := s.deviceAt(e.from); d != nil {
				s.member(e.from).name = d.label
			}
		} else if m := s.member(e.from); m != nil {
			s.memberSaid(m, e)
		}
		if s.briefed.IsZero() {
			if s.begun = s.begun || s.allSigned(); s.begun && s.agreed() {
				s.briefed = e.at
			}
		}
	}
}

// kindOf goes by the participant's name where it can, since only the host gives names.
func (s *snapshot) kindOf(id string, join coalition.Join) string {
	prefix, _, _ := strings.Cut(id, "-")
	switch {
	case id == s.owner() && s.record.Standing:
		return kindHost
	case prefix == kindHelper, prefix == kindDevice:
		return prefix
	case prefix == "business", prefix == "machine", prefix == "edge", len(join.RolesRequested) == 0:
		return kindOther
	case id == s.owner(), join.Vault == "hosted" && slices.Contains(join.Surfaces, surfaceRoom):
		return kindPerson
	}
	return kindAgent
}

func (s *snapshot) hostSaid(e *event) {
	switch body := e.body.(type) {
	case coalition.Charter:
		for _, m := range s.people() { // left out for not accepting in time
			m.late = s.begun && !m.accepted && slices.Contains(s.charter.Deciders, m.id) && !slices.Contains(body.Deciders, m.id)
		}
		s.charter, s.asked = body, e.at
		for _, m := range s.members {
			m.accepted, m.refused = false, m.refused && s.begun // who has refused is not waited for again
		}
	case coalition.Need:
		n := &need{Need: body, event: e, declined: map[string]*event{}}
		for _, old := range s.needs {
			if successorID(old) == body.NeedID {
				old.successor, n.predecessor = n, old
			}
		}
		s.needs = append(s.needs, n)
		s.inputs++
	case coalition.Propose:
		s.proposals = append(s.proposals, e)
	case coalition.Dissolve:
		s.ended = body.Reason
	}
}

func (s *snapshot) memberSaid(m *member, e *event) {
	switch body := e.body.(type) {
	case coalition.Leave:
		m.left = true
	case coalition.Decide:
		if body.Subject.Kind == coalition.SubjectCharter {
			m.accepted, m.refused = body.Consent, !body.Consent
			s.inputs++
		}
		for _, n := range s.needs {
			if !body.Consent && (body.Subject.ID == n.commitment || body.Subject.ID == n.NeedID) {
				n.declined[m.id] = e
			}
		}
	case coalition.Offer:
		m.acted = e.seq
		s.inputs++
		if n := s.need(body.Target.ID); n != nil {
			delete(n.declined, m.id)
		}
	case coalition.Say:
		m.acted = e.seq
	case coalition.Commit:
		if n := s.need(body.TaskID); n != nil {
			n.committer, n.commitment, n.committed, n.result = m.id, body.CommitmentID, e, nil
		}
	case coalition.Ripple:
		if body.Change == replanning {
			return
		}
		s.changes = append(s.changes, change{e, body.Change, body.Invalidates, false})
		for _, id := range body.Invalidates {
			if n := s.need(id); n != nil && cannot.MatchString(body.Change) {
				n.declined[m.id] = e
			}
		}
	case *minting:
		s.noteMinting(e, body)
	case *booking:
		s.noteBooking(e, body)
	case *document:
		s.documented(m, e, body)
	}
}

// maxHelpers bounds the open seats that helpers take.
const maxHelpers = 3

func (s *snapshot) documented(m *member, e *event, d *document) {
	switch {
	case !e.whole():
	case d.Seat == 1 && e.public() && m.name == "":
		m.name = clip(d.Name, maxName)
	case d.Readings != nil && m.kind == kindDevice:
		s.noteReadings(e, d.Readings)
	case d.Begin == 1 && m.id == s.owner() && !s.begun:
		if s.begun, s.asked = true, e.at; d.Helpers {
			s.helpers = min(s.openSeats(), maxHelpers)
		}
	case d.Brief == 1:
		for _, id := range d.Questions {
			if m.answers[id] == "" {
				m.answeredAt = e.at
			}
			m.answers[id] = map[bool]string{true: statusAnswered, false: statusSkipped}[d.Status == statusAnswered]
		}
	case d.Common == 1 && e.public() && len(s.proposals) == 0 && slices.Contains(s.people(), m):
		s.common[d.Set] = d
	case d.Change == 1 && slices.Contains(s.people(), m):
		s.changes = append(s.changes, change{e, d.Text, d.Needs, true})
	case d.Result == 1:
		if n := s.need(d.NeedID); n != nil && n.committer == m.id {
			n.result, s.results = e, append(s.results, e)
		}
	}
}

// people are those whose room it is: who came before it began, and have neither left nor refused.
func (s *snapshot) people() (all []*member) {
	for _, m := range s.members {
		if (m.kind == kindPerson || m.kind == kindAgent) && !m.late && !m.left && !m.refused {
			all = append(all, m)
		}
	}
	return all
}

// workers are the people and helpers who have accepted the charter, and for whom the room acts.
func (s *snapshot) workers() (all []*member) {
	for _, m := range s.members {
		if m.accepted && !m.left && (m.kind == kindHelper || m.kind == kindPerson && !m.late) {
			all = append(all, m)
		}
	}
	return all
}

// capacity is how many people the room is meant for.
func (s *snapshot) capacity() int {
	if s.record.Standing {
		return len(s.settings.Seats) - 1
	}
	return len(s.settings.Seats)
}

func (s *snapshot) openSeats() int { return max(0, s.capacity()-len(s.people())) }

func (s *snapshot) allSigned() bool {
	return s.openSeats() == 0 && !slices.ContainsFunc(s.people(), func(m *member) bool { return !m.accepted && s.maySign(m) })
}

// deciders are whom the charter should name.
func (s *snapshot) deciders() (ids []string) {
	for _, m := range s.people() {
		if s.may(m, pack.MayDecide) {
			ids = append(ids, m.id)
		}
	}
	slices.SortFunc(ids, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	return ids
}

func (s *snapshot) namesDeciders() bool {
	ids := s.deciders()
	return len(ids) == len(s.charter.Deciders) && !slices.ContainsFunc(ids, func(id string) bool { return !slices.Contains(s.charter.Deciders, id) })
}

// agreed reports whether the charter names the seated people, and they have accepted it.
func (s *snapshot) agreed() bool {
	return s.namesDeciders() && !slices.ContainsFunc(s.charter.Deciders, func(id string) bool { return !s.member(id).accepted })
}
