package lifecycle

import (
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// usualWait is how long a query without deadline_ms waits, in milliseconds.
const usualWait = 10_000

func (s *state) query(e *Event, q coalition.Query) error {
	var ids []string
	if q.TaskID != "" {
		ids = []string{q.TaskID}
	}
	tasks, err := s.tasks(e, "", ids...)
	if err != nil {
		return err
	}
	if old, err := s.loadQuery(q.QueryID); err != nil {
		return err
	} else if old != nil {
		return refuse(coalition.NotAuthorized, "there is a query of this id already")
	}
	to, err := s.only(e.Scope)
	if err != nil {
		return err
	}
	if to == "" {
		return refuse(coalition.NotAuthorized, "a query reaches exactly one member: narrow its scope")
	}
	if err := s.checkScope(e, tasks); err != nil {
		return err
	}
	wait := machine.Stamp(usualWait)
	if q.DeadlineMS != 0 {
		wait = machine.Stamp(q.DeadlineMS)
	}
	for _, t := range tasks {
		if err := s.plan(t); err != nil {
			return err
		}
	}
	if err := s.schedule(e.At+wait, "q"+q.QueryID); err != nil {
		return err
	}
	if err := s.mark(keyAsked, sized(to), q.QueryID); err != nil {
		return err
	}
	return s.saveQuery(q.QueryID, &query{To: to, Task: q.TaskID, Scope: e.Scope, Deadline: e.At + wait, Event: e.ID})
}

func (s *state) answer(e *Event, a coalition.Answer) error {
	q, err := s.loadQuery(a.QueryID)
	if err != nil {
		return err
	}
	unasked := refuse(coalition.NotAuthorized, "you have no open query of this id")
	if q == nil {
		return unasked
	}
	var tasks []*task
	if q.Task != "" { // its scope is within the need's, so the addressee sees the task
		t, err := s.task(q.Task)
		if err != nil {
			return err
		}
		if err := checkStatus(t, e.Type, ""); err != nil {
			return err
		}
		tasks = append(tasks, t)
	}
	if q.To != e.From || q.Answered {
		return unasked
	}
	late := e.At > q.Deadline
	if !late || !e.DeadlineFirst {
		if err := s.checkScope(e, tasks, Source{From: coalition.HostParticipant, Scope: q.Scope, Projected: true}); err != nil {
			return err
		}
	}
	if late {
		return refuse(coalition.DeadlineExceeded, "the query no longer waits: you were counted as abstaining")
	}
	q.Answered = true
	if err := s.closeQuery(a.QueryID, q); err != nil {
		return err
	}
	return s.saveQuery(a.QueryID, q)
}

func (s *state) closeQuery(id string, q *query) error {
	if err := s.unschedule(q.Deadline, "q"+id); err != nil {
		return err
	}
	return s.unmark(keyAsked, sized(q.To), id)
}

// offer is what a member would do about a task, and at which cost.
type offer struct {
	By    string          `json:"by"`
	Seq   uint64          `json:"seq"`
	Event string          `json:"event"`
	Scope coalition.Scope `json:"scope"`
	Offer coalition.Offer `json:"offer"`
}

// offer keeps an offer. Its sender may replace it under the same offer_id.
func (s *state) offer(e *Event, o coalition.Offer) error {
	tasks, err := s.tasks(e, "", o.Target.ID)
	if err != nil {
		return err
	}
	old, err := machine.Load[offer](s.tx, s.key(keyOffer, o.OfferID))
	if err != nil {
		return err
	}
	if old != nil && old.By != e.From {
		return refuse(coalition.NotAuthorized, "the offer_id is taken: choose another")
	}
	if _, err := instant(o.ValidUntil); err != nil {
		return err
	}
	if err := s.checkScope(e, tasks); err != nil {
		return err
	}
	if old != nil {
		if err := s.unmark(keyTaskOff, old.Offer.Target.ID, o.OfferID); err != nil {
			return err
		}
	}
	if err := s.mark(keyTaskOff, o.Target.ID, o.OfferID); err != nil {
		return err
	}
	return machine.Save(s.tx, s.key(keyOffer, o.OfferID), offer{By: e.From, Seq: e.Seq, Event: e.ID, Scope: e.Scope, Offer: o})
}

// exchange is a private set intersection between two members, as far as the
// host knows it.
type exchange struct {
	Task      string `json:"task"`
	Responder string `json:"responder"` // sends setup and response
	Requester string `json:"requester"` // sends request, and learns the result
	Reveal    string `json:"reveal"`
	Round     string `json:"round"` // the last one sent
}

// match lets each round pass once, in order, between the two of its setup.
func (s *state) match(e *Event, m coalition.Match) error {
	tasks, err := s.tasks(e, "", m.TaskID)
	if err != nil {
		return err
	}
	x, err := machine.Load[exchange](s.tx, s.key(keyExchange, m.MatchID))
	if err != nil {
		return err
	}
	if m.Round == "setup" {
		if x, err = s.setup(e, m, x); err != nil {
			return err
		}
	} else if x == nil || !x.takes(e.From, m) {
		return refuse(coalition.NotAuthorized, "the exchange does not wait for this message of yours")
	}
	if err := s.checkScope(e, tasks); err != nil {
		return err
	}
	x.Round = m.Round
	return machine.Save(s.tx, s.key(keyExchange, m.MatchID), x)
}

func (s *state) setup(e *Event, m coalition.Match, old *exchange) (*exchange, error) {
	if old != nil {
		return nil, refuse(coalition.NotAuthorized, "the match_id is taken: choose another")
	}
	if peer, err := s.member(m.Peer); err != nil {
		return nil, err
	} else if peer == nil || m.Peer == e.From {
		return nil, refuse(coalition.NotAuthorized, "the peer is another member")
	}
	if m.Reveal == "count" {
		c, err := s.loadCharter()
		if err != nil {
			return nil, err
		}
		if !slices.Contains(c.CountTrusted, m.Peer) {
			return nil, refuse(coalition.NotAuthorized, "the charter does not trust the peer with a count: reveal the overlap")
		}
	}
	return &exchange{Task: m.TaskID, Responder: e.From, Requester: m.Peer, Reveal: m.Reveal}, nil
}

// takes reports whether the exchange waits for a later round like this.
func (x *exchange) takes(from string, m coalition.Match) bool {
	sender, peer, before := x.Requester, x.Responder, "setup"
	if m.Round == "response" {
		sender, peer, before = peer, sender, "request"
	}
	return from == sender && m.Peer == peer && x.Round == before && m.TaskID == x.Task && m.Reveal == x.Reveal
}
