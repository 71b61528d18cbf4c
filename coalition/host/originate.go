package host

import (
	"encoding/binary"
	"encoding/json"
	"errors"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// utterance is something that the host is to say: all but its signature.
type utterance struct {
	Envelope coalition.Envelope `json:"envelope"`
	Sources  []string           `json:"sources,omitempty"`
	Since    machine.Stamp      `json:"since"`
	Until    machine.Stamp      `json:"until,omitempty"` // 0: until somebody signs it
	// Reason is set where time ends the Coalition: the host says so only if it
	// still holds when it is signed.
	Reason string `json:"reason,omitempty"`
	// Notice is set by coalition.quarantine, which takes effect with this event.
	Notice bool `json:"notice,omitempty"`
}

// Asked is the answer of coalition.originate.
type Asked struct {
	Event string `json:"event"` // takes the host's signature next
}

func (s *step) originate(b Originate) (Asked, error) {
	r, err := s.directed(b.Coalition)
	if err != nil {
		return Asked{}, err
	}
	return s.ask(r, b)
}

// MaxPending is how much the host may have to say in one Coalition at a time.
const MaxPending = 64

// ask notes what the host is to say, complete but for its signature. What would
// be refused is refused now, unless something else is to be said before it.
func (s *step) ask(r *roomRecord, b Originate) (Asked, error) { return s.askAs(r, b, utterance{}) }

// askAs is [step.ask] for an utterance that has an effect of its own.
func (s *step) askAs(r *roomRecord, b Originate, u utterance) (Asked, error) {
	waiting, err := machine.Count(s.Tx, prefixPending+r.ID+"/", MaxPending)
	if err != nil {
		return Asked{}, err
	}
	if waiting == MaxPending {
		return Asked{}, machine.Refuse(machine.CodeBusy, "send the same action again", "%d messages wait for the host's signature", MaxPending).With("wait_ms", 1000).Passing()
	}
	payload, err := s.complete(r, b)
	if err != nil {
		return Asked{}, err
	}
	u.Sources, u.Until, u.Envelope = b.Sources, s.Now+SignWithin, coalition.Envelope{Type: b.Type, Payload: payload}
	if u.Envelope.Scope, err = s.scopeOf(r, b, payload); err != nil {
		return Asked{}, err
	}
	m, err := s.note(r, &u)
	if err == nil {
		err = checkLists(m)
	}
	if err != nil {
		return Asked{}, err
	}
	if waiting == 0 {
		t, _ := s.trial()
		room := *r
		if _, err := t.accept(&room, incoming{m, coalition.HostParticipant, u.Sources, nil}); err != nil {
			return Asked{}, err
		}
	}
	return Asked{m.EventID}, errors.Join(s.reschedule(r), s.saveRoom(r))
}

// end has the host say that a Coalition is over.
func (s *step) end(r *roomRecord, reason string) error {
	r.Ending = true
	lessons, err := s.lessonIDs(r)
	if err != nil {
		return err
	}
	_, err = s.note(r, &utterance{Reason: reason, Envelope: coalition.Envelope{
		Type: coalition.TypeDissolve, Scope: coalition.Scope{Audience: coalition.Everybody},
		Payload: canon.MustMarshal(coalition.Dissolve{Reason: reason, SkillsWritten: lessons}),
	}})
	return err
}

// note puts an utterance behind those that wait, under an id of its own: ids
// ascend as things were asked for, and no member can know one ahead.
func (s *step) note(r *roomRecord, u *utterance) (coalition.Message, error) {
	r.Asked++
	e := &u.Envelope
	e.ExtVersion, e.CoalitionID, e.Sender, e.OnBehalfOf = coalition.Version, r.ID, r.CardURL, coalition.HostParticipant
	e.EventID = ulidOf(s.Now, append(binary.BigEndian.AppendUint32(nil, r.Asked), digest("event", r.ID, r.Head, s.ID)...))
	u.Since = s.Now
	m, err := s.whole(*e)
	if err != nil {
		return m, refusal(err)
	}
	if s.isNotice(m) && !u.Notice { // members could not rely on the log otherwise
		return m, refuse(coalition.NotAuthorized, "only coalition.quarantine announces a quarantine or its end")
	}
	return m, errors.Join(
		machine.Save(s.Tx, prefixPending+r.ID+"/"+e.EventID, u),
		machine.Save(s.Tx, prefixEvent+r.ID+"/"+e.EventID, entryRecord{By: coalition.HostParticipant}),
	)
}

// whole holds an envelope of the host against the schemas.
func (s *step) whole(e coalition.Envelope) (coalition.Message, error) {
	text, err := canon.Marshal(e)
	if err != nil {
		return coalition.Message{}, &coalition.Refusal{Code: coalition.SchemaInvalid, Detail: coalition.Detail{Message: canon.Detail(err)}}
	}
	m, err := coalition.Read(text)
	if err == nil {
		err = s.checkExt(m)
	}
	return m, err
}

// scopeOf is who sees what the host says: whom the opener names, otherwise who
// sees all its sources and the tasks that it is about.
func (s *step) scopeOf(r *roomRecord, b Originate, payload json.RawMessage) (coalition.Scope, error) {
	if b.Scope != nil {
		return *b.Scope, nil
	}
	if b.Type == coalition.TypeCharter || b.Type == coalition.TypeDissolve || b.Type == coalition.TypeTool {
		return coalition.Scope{Audience: coalition.Everybody}, nil
	}
	view, err := s.life(r.ID).View(s.Now)
	if err != nil {
		return coalition.Scope{}, err
	}
	sources := b.Sources
	for _, id := range tasksOf(b.Type, payload) {
		t, err := view.Task(id)
		if err != nil {
			return coalition.Scope{}, err
		}
		if t != nil {
			sources = append(sources, t.Event)
		}
	}
	return s.derive(r, view, sources)
}

// tasksOf are the tasks that a payload names, if it is of its type's shape.
func tasksOf(t coalition.Type, payload json.RawMessage) (ids []string) {
	var p struct {
		TaskID  string   `json:"task_id"`
		TaskIDs []string `json:"task_ids"`
		Plans   []struct {
			Assignments []coalition.Assignment `json:"assignments"`
		} `json:"plans"`
	}
	if t == coalition.TypeNeed || json.Unmarshal(payload, &p) != nil {
		return nil
	}
	if ids = p.TaskIDs; p.TaskID != "" {
		ids = append(ids, p.TaskID)
	}
	for _, plan := range p.Plans {
		for _, a := range plan.Assignments {
			ids = append(ids, a.TaskID)
		}
	}
	return ids
}

// derive is who sees all of some events.
func (s *step) derive(r *roomRecord, view *lifecycle.View, sources []string) (coalition.Scope, error) {
	present, err := view.Members()
	if err != nil {
		return coalition.Scope{}, err
	}
	var members []coalition.Member
	for _, m := range present {
		members = append(members, coalition.Member{ID: m.ID, Roles: m.Roles})
	}
	var origins []coalition.Origin
	for _, id := range sources {
		e, err := s.source(r, id)
		if err != nil {
			return coalition.Scope{}, err
		}
		origins = append(origins, coalition.Origin{Scope: e.Scope, Owner: e.OnBehalfOf})
	}
	return coalition.Derive(members, origins), nil
}
