package room

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
)

// need is a need with what the log says of it.
type need struct {
	coalition.Need
	*event
	committer        string // of the latest commitment
	commitment       string // its id
	committed        *event
	result           *event            // since that commitment
	drafted          bool              // the assignee's agent has nothing more to draft
	checked          uint64            // seq at which it was done, or its result last confirmed
	proposal         *proposal         // the latest that covers it
	planned          string            // its seat in that proposal's first plan, or its committer since then
	wishes           map[string]string // by seat
	minutes          map[string]uint64 // estimates, by seat
	offered, rippled map[string]int    // messages so far, by seat
	meantFor         string            // the seat that a swap, a take-over or a hand-over has asked for
	requested        uint64            // seq of the latest wish for a holder
	predecessor      *need
	successor        *need
	job              *job
	withdrawn        bool     // the owner has removed or corrected it
	approved         string   // id of the commitment that its holder has last approved
	reconsidered     bool     // refusals were withdrawn since its last plan, which was only a fallback
	inherited        bool     // its taker signed up for the need that it corrects
	priced           []string // seats with an offer that has terms of its own
	finished         bool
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
	jobs      []*job
	vacancies map[string]*vacancy          // by the ids of their needs
	charters  map[uint64]coalition.Charter // by revision
	place     string
	latePlace bool // the place was set after the first plan
	// rsvp is set by the first answer at /v1/room/answer. Until then the room takes only the steps
	// that programs written for the earlier routes expect.
	rsvp      bool
	signUp    bool // somebody has answered with only_chosen, so open places are to be expected
	guests    guestList
	minted    []*device
	changes   []change
	proposals []*proposal
	refusals  []refusal
	failure   string            // why the latest attempt to plan has failed, unless something has changed since
	names     map[string]string // the seat that has or had each name, as it looks
	confirmed map[*event]bool   // drafts that a person has made the result
	answered  map[string]uint64 // seq of the latest answer, by vault key
	reseated  uint64            // seq at which the people last changed
	refused   uint64            // seq of the latest refusal of a plan
	wished    bool              // somebody has stated a wish about a job
	schedule
	retitling
	newNote *correctedNote
	diary   diary
	results []*event
	common  map[string]*document // by set; "" is the times
	begun   bool
	helpers int       // how many are wanted
	asked   time.Time // since when a room that has begun waits for its charter to be accepted
	briefed time.Time // when the brief opened
	inputs  int       // events after which a failed plan may succeed
	ended   string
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
	s.history = history{
		logged: make(map[string]*event, len(s.events)), common: map[string]*document{}, schedule: s.settings.schedule(),
		names: map[string]string{}, confirmed: map[*event]bool{}, answered: map[string]uint64{},
		vacancies: map[string]*vacancy{}, charters: map[uint64]coalition.Charter{}, diary: diary{},
		guests: guestList{limit: max(s.settings.Limit, 0)},
	}
	for _, e := range s.events {
		s.logged[e.id] = e
		if !changesView(e) {
			s.apply(e)
			continue
		}
		before := len(s.people())
		s.apply(e)
		s.updateGuestList(e)
		if len(s.people()) != before {
			s.reseated = e.seq
			s.noteInput()
		}
		s.noteDates(e)
		if s.briefed.IsZero() {
			if s.begun = s.begun || s.allSigned(); s.begun && s.agreed() {
				s.briefed = e.at
			}
		}
	}
}

func (s *snapshot) apply(e *event) {
	if e.from == coalition.HostParticipant {
		s.hostSaid(e)
	} else if join, ok := e.body.(coalition.Join); ok {
		s.members = append(s.members, &member{id: e.from, joined: e, latecomer: s.planned(), kind: s.kindOf(e, join), roles: join.RolesRequested, late: s.begun, ownKeys: e.ownKeys, askedAt: e.at, answers: map[string]string{}})
		if d := s.deviceAt(e.from); d != nil {
			s.member(e.from).name = d.label
		}
	} else if m := s.member(e.from); m != nil {
		s.memberSaid(m, e)
	}
}

// noteInput counts an event after which a failed plan may succeed.
func (h *history) noteInput() {
	h.inputs++
	h.failure = ""
}

func (s *snapshot) hostSaid(e *event) {
	switch body := e.body.(type) {
	case coalition.Charter:
		for _, m := range s.people() { // left out for not answering in time
			m.late = s.begun && slices.Contains(s.charter.Deciders, m.id) && !slices.Contains(body.Deciders, m.id)
		}
		s.charter, s.asked = body, e.at
		s.charters[body.Revision] = body
		for _, m := range s.members {
			m.declined = false
			m.accepted, m.refused = false, m.refused && s.begun // who has refused is not waited for again
		}
	case coalition.Need:
		n := &need{Need: body, event: e, wishes: map[string]string{}, minutes: map[string]uint64{}, offered: map[string]int{}, rippled: map[string]int{}}
		for _, old := range s.needs {
			if successorID(old) == body.NeedID {
				old.successor, n.predecessor = n, old
				maps.Copy(n.wishes, old.wishes)
			}
		}
		s.file(n)
		s.needs = append(s.needs, n)
		s.noteInput()
	case coalition.Propose:
		s.noteProposal(e, body)
	case coalition.Tool:
		if body.Tool == toolPlan {
			s.failure = body.Result
		}
	case coalition.Dissolve:
		s.ended = body.Reason
	}
}

func (s *snapshot) memberSaid(m *member, e *event) {
	switch body := e.body.(type) {
	case coalition.Leave:
		m.left = true
	case coalition.Decide:
		s.noteDecision(m, e, body)
	case coalition.Offer:
		m.acted = e.seq
		s.noteInput()
		if n := s.need(body.Target.ID); n != nil {
			if n.offered[m.id]++; m.kind != kindPerson { // an agent's offers are its wishes
				delete(n.wishes, m.id)
			}
			n.notePrice(m, body)
		}
	case coalition.Say:
		m.acted = e.seq
	case coalition.Commit:
		if n := s.need(body.TaskID); n != nil {
			s.noteCommitment(n, e, body)
		}
	case coalition.Done:
		n := s.need(body.TaskID)
		n.checked, n.finished = e.seq, true
		if slices.ContainsFunc(body.Evidence, func(x coalition.Evidence) bool { return s.logged[x.Ref] == n.result }) {
			s.confirmed[n.result] = true
		}
	case coalition.Ripple:
		s.noteRipple(m, e, body)
	case *minting:
		s.noteMinting(e, body)
	case *booking:
		s.noteBooking(e, body)
	case *document:
		s.documented(m, e, body)
	}
}

func (s *snapshot) noteDecision(m *member, e *event, d coalition.Decide) {
	if !d.Consent {
		m.terms = terms{} // after a no, the person is asked about whatever comes next
	}
	switch {
	case d.Subject.Kind == coalition.SubjectCharter:
		m.accepted, m.refused, m.declined = d.Consent, !d.Consent, !d.Consent
		if d.Consent {
			m.signed = d.Subject.Revision
		}
		if d.Consent && len(s.questions(m)) == 0 {
			m.repliedAt = cmp.Or(m.repliedAt, e.at)
		}
	case d.Consent:
		if i := slices.IndexFunc(s.needs, func(n *need) bool { return n.commitment == d.Subject.ID }); i >= 0 {
			s.needs[i].approved = d.Subject.ID
		}
		return
	case d.Subject.Kind == coalition.SubjectPlan:
		s.refused = e.seq
		s.noteRefusal(m, d.Subject.ID)
	}
	s.noteInput()
	for _, n := range s.needs {
		if d.Subject.ID == n.commitment || d.Subject.ID == n.NeedID {
			n.wishes[m.id] = wishRefuse
		}
	}
}

// noteCommitment keeps what a person has written if the job stays theirs, and ends the others' claims to it.
func (s *snapshot) noteCommitment(n *need, e *event, c coalition.Commit) {
	if n.committer != e.from || n.result == nil || !s.confirmed[n.result] {
		n.result, n.drafted = nil, false
	}
	n.committer, n.planned, n.commitment, n.committed = e.from, e.from, c.CommitmentID, e
	if n.wishes[e.from] == wishHandOn && s.member(e.from).onlyChosen { // they have agreed to keep it after all
		n.wishes[e.from] = wishTake
	}
	maps.DeleteFunc(n.wishes, func(seat, wish string) bool { return seat != e.from && wish == wishTake || wish == wishHandOn })
	if n.wishes[e.from] == wishTakeOver {
		n.wishes[e.from] = wishTake
	}
	if c.Status == "withdrawn" {
		s.noteInput()
	}
}

func (s *snapshot) noteRipple(m *member, e *event, r coalition.Ripple) {
	s.noteInput()
	reported := r.Change != replanning && r.Change != replanned
	if reported {
		s.changes = append(s.changes, change{e, r.Change, r.Invalidates, false})
	}
	for _, id := range r.Invalidates {
		n := s.need(id)
		if n.rippled[m.id]++; !reported {
			continue
		}
		n.result = nil
		if n.planned == m.id && m.kind == kindPerson && n.wishes[m.id] != wishRefuse {
			n.wishes[m.id], n.meantFor = wishHandOn, ""
		}
		if holder := s.member(n.planned); holder != nil { // the job is no longer what they agreed to
			holder.terms.drop(n)
		}
	}
}

// maxHelpers bounds the open seats that helpers take.
const maxHelpers = 3

func (s *snapshot) documented(m *member, e *event, d *document) {
	switch {
	case !e.whole():
	case d.Seat == 1 && e.public() && m.name == "":
		m.name = s.distinctName(m.id, clip(d.Name, maxName))
	case d.Readings != nil && m.kind == kindDevice:
		s.noteReadings(e, d.Readings)
	case d.Begin == 1 && m.id == s.owner() && !s.begun:
		if s.begun, s.asked = true, e.at; d.Helpers {
			s.helpers = min(s.openSeats(), maxHelpers)
		}
		for _, other := range s.people() {
			other.late = d.Status == statusWaited && !other.accepted && other.repliedAt.IsZero()
		}
	case d.Change == 1 && slices.Contains(s.party(), m) && s.mayReopen(m, d.Needs):
		s.changes = append(s.changes, change{e, d.Text, d.Needs, true})
	case d.Result == 1 || d.Draft == 1:
		if n := s.need(d.NeedID); n != nil && n.committer == m.id {
			s.noteResult(n, e, d)
		}
	case d.Part == 1 && d.For == "" && e.public():
		s.discloseAll(m)
	case d.Part == 1:
		if i := slices.IndexFunc(s.proposals, func(p *proposal) bool { return p.id == d.For }); i >= 0 && audienceOf(e) == audienceOf(s.proposals[i].event) {
			s.proposals[i].disclosed[m.id] = true
		}
	case d.Reconsider == 1:
		s.withdrawRefusals(m, nil)
		for _, n := range s.needs {
			n.reconsidered = true
		}
		s.noteInput()
	case d.Rejoin == 1 && e.public() && (m.out() || m.follows):
		s.readmit(m, e, true)
	case d.Available == 1 && e.public():
		s.noteAvailable(m, e, d)
	case !m.ownKeys:
		s.stated(m, e, d)
	case m.kind == kindAgent && s.hearsAgents():
		s.agentStated(m, e, d)
	}
}

// stated applies a document that only the room's own routes and steps write.
func (s *snapshot) stated(m *member, e *event, d *document) {
	switch to := s.member(d.To); {
	case d.Brief == 1:
		s.noteAnswers(m, e, d)
	case d.Job == 1:
		s.noteWish(m, e, d)
	case d.Chosen == 1:
		s.noteMark(m, d.Only)
	case d.Counted == 1:
		m.noteTerms(e, d)
		return
	case d.Advice == 1:
		m.advice = e
		return
	case d.Contact == 1:
		m.contact = e
		return
	case !e.public():
		return
	case d.Common == 1:
		s.noteCommon(e, d)
	case d.Brings == 1:
		s.noteCompanions(m, d.Heads)
	case d.RSVP == 1:
		s.noteRSVP(m, e)
	case d.Away == 1 && to != nil && (to == m || to.ownKeys && m.id == s.owner()):
		s.noteAway(to, d)
	case d.Uncompared == 1:
		delete(s.common, d.Set)
	case d.Rename == 1:
		s.noteName(m, to, d.Name)
		return
	case m.id != s.owner():
		return
	case d.Describe == 1:
		s.noteJob(e, d)
	case d.Limit == 1:
		s.guests.limit = max(d.Heads, 0)
	case d.Proceed == 1:
		s.noteProceed(e)
	case d.Place == 1:
		s.place, s.latePlace = d.Text, s.planned()
		return
	case d.Retitle == 1:
		s.noteTitle(d.Title)
		return
	case d.GuestNote == 1:
		s.replaceNote(d.Text)
		return
	case d.Schedule == 1:
		s.noteTimes(e, d)
	case d.Release == 1 && to != nil && d.Status == "removed":
		to.left, to.removed = true, true
	case d.Release == 1 && to != nil:
		to.late, to.follows = true, false
	case d.Reissue == 1 && to != nil:
		to.reissued++
	default:
		return
	}
	s.noteInput()
}
