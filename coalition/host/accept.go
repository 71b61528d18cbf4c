package host

import (
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/feature"
)

// incoming is an event that nothing but the rules and the Steward may still refuse.
type incoming struct {
	coalition.Message
	from    string           // a participant, or host
	sources []string         // events that it derives from
	verdict *steward.Verdict // of an external Steward; nil: none was asked
}

// accept is steps 8 to 12, and appends the event to the log. Refused, it leaves
// writes behind: call it in a trial.
func (s *step) accept(r *roomRecord, m incoming) (Accepted, error) {
	bound, err := s.bind(r, m)
	if err != nil {
		return Accepted{}, err
	}
	silenced, err := s.silenced(r, m)
	if err != nil {
		return Accepted{}, err
	}
	view, err := s.applyAble(r, bound, m)
	if err != nil {
		return Accepted{}, refusal(err)
	}
	byPack, err := s.judgeByPack(r, bound, view, m)
	if err != nil {
		return Accepted{}, err
	}
	if silenced {
		return Accepted{}, errQuarantined()
	}
	verdict, err := judge(view, m)
	if err != nil {
		return Accepted{}, err
	}
	if no := verdict.Refusal(); no != nil {
		return Accepted{}, refusal(no)
	}
	if err := s.occupy(m.Message); err != nil {
		return Accepted{}, err
	}
	if err := s.append(r, m.Message, m.from, verdict.And(byPack).Redact); err != nil {
		return Accepted{}, err
	}
	if err := s.draft(r, bound, view, m); err != nil {
		return Accepted{}, err
	}
	if end, ok := m.Body().(coalition.Dissolve); ok {
		if err := s.writeLessons(r, bound, view, end); err != nil {
			return Accepted{}, err
		}
		if err := s.ended(r, end.Reason); err != nil {
			return Accepted{}, err
		}
	}
	if !onlyWords(m.Type) || view.Ending() != "" {
		if err := s.reschedule(r); err != nil {
			return Accepted{}, err
		}
	}
	r.noteLatecomer(m)
	return Accepted{Event: m.EventID, Seq: r.Size}, s.saveRoom(r)
}

// apply is steps 8 to 11: it holds an event against the rules.
func (s *step) apply(r *roomRecord, m incoming) (*lifecycle.View, error) {
	e := lifecycle.Event{Seq: r.Size + 1, ID: m.EventID, At: s.Now, Type: m.Type, From: m.from, Scope: m.Scope, Payload: m.Body()}
	e.LateJoin = r.LateGuests
	e.DeadlineFirst = s.Version >= feature.LateAnswers
	if err := s.checkLatecomer(r, m); err != nil {
		return nil, err
	}
	for _, id := range m.sources {
		source, err := s.source(r, id)
		if err != nil {
			return nil, err
		}
		e.Sources = append(e.Sources, lifecycle.Source{From: source.OnBehalfOf, Scope: source.Scope})
	}
	if say, ok := m.Body().(coalition.Say); ok && say.Re != "" {
		re, ok, err := eventNamed(s.Tx, r.ID, say.Re)
		if err != nil {
			return nil, err
		}
		if ok {
			e.Re = &lifecycle.Source{From: re.OnBehalfOf, Scope: re.Scope}
		}
	}
	return s.applyEnrolled(r, e)
}

// source is an event that the opener names as one.
func (s *step) source(r *roomRecord, id string) (logged, error) {
	e, ok, err := eventNamed(s.Tx, r.ID, id)
	if err == nil && !ok {
		err = refuse(coalition.NotAuthorized, "there is no event "+id)
	}
	return e, err
}

// core judges every message before it counts.
var core = steward.Core()

// judge is step 12: the core policies, and then what an external Steward says.
func judge(view *lifecycle.View, m incoming) (steward.Verdict, error) {
	q, err := question(view, m)
	if err != nil {
		return steward.Verdict{}, err
	}
	v := core.Review(q)
	if m.verdict != nil {
		v = v.And(*m.verdict)
	}
	return v, nil
}

// question is a message with what the Steward knows of the Coalition.
func question(view *lifecycle.View, m incoming) (steward.Message, error) {
	q := steward.Message{Type: m.Type, From: m.from, Scope: m.Scope, Payload: m.Payload}
	if m.Type == coalition.TypePropose {
		members, err := view.Members()
		if err != nil {
			return q, err
		}
		q.Members = len(members)
	}
	if m.Scope.Audience == coalition.Participants {
		for _, id := range m.Scope.Participants {
			member, err := view.Member(id)
			if err != nil {
				return q, err
			}
			if member != nil && member.Accepted {
				q.Consented = append(q.Consented, id)
			}
		}
	}
	return q, nil
}
