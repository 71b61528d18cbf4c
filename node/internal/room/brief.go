package room

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/machine"
)

// The vault keys of a room. Those of a pack's questions are their ids: compare:ID and public:ID.
const (
	keyTimes  = "brief:times"
	keyHours  = "brief:hours"
	keyPrefer = "brief:prefer"
	keyInputs = "room:inputs"
)

const (
	statusAnswered = "answered"
	statusSkipped  = "skipped"
	statusClosed   = "closed"

	maxHours  = 24
	maxAnswer = 200 // characters
	maxValues = 32  // of a compared set
)

func vaultKey(questionID string) string {
	if strings.Contains(questionID, ":") {
		return questionID
	}
	return "brief:" + questionID
}

// questions are what a person is asked, without their answers.
func (s *snapshot) questions(m *member) []Question {
	all := []Question{}
	if len(s.slots) > 0 {
		all = append(all, Question{ID: questionTimes, Kind: "slots", Multiple: true, Text: "Which of these times can you make?", Why: "The others learn only which times suit everybody.", Options: s.slotOptions()})
	}
	if s.may(m, pack.MayOffer) {
		needs := []Option{}
		for _, n := range s.needs {
			if m.sees(n.event) && n.predecessor == nil && !n.withdrawn {
				needs = append(needs, Option{n.NeedID, n.Description})
			}
		}
		all = append(all,
			Question{ID: "hours", Kind: "amount", Unit: "hours", Max: maxHours, Text: "What is the most time you would give to one job?", Why: "None of your offers will exceed it. With 0, you are given no job.", Options: []Option{}},
			Question{ID: "prefer", Kind: "choice", Text: "Which job would you rather do?", Why: "You are more likely to get it. The others can tell from your offers.", Options: needs})
	}
	if s.pack == nil {
		return all
	}
	for _, c := range s.pack.Compare {
		q := s.packQuestion("compare:"+c.ID, c.Question, "Only what everybody has in common is shown.")
		q.Multiple = q.Kind != "text"
		all = append(all, q)
	}
	for _, p := range s.pack.Public {
		q := s.packQuestion("public:"+p.ID, p.Question, cmp.Or(p.Why, "The whole room sees your answer."))
		q.Public = true
		all = append(all, q)
	}
	return all
}

func (s *snapshot) slotOptions() []Option {
	options := []Option{}
	for _, slot := range s.slots {
		options = append(options, Option{slot.ID, slot.Label})
	}
	return options
}

func (s *snapshot) packQuestion(id string, from pack.Question, why string) Question {
	q := Question{ID: id, Kind: from.Kind, Text: from.Text, Why: cmp.Or(from.Why, why), Options: []Option{}}
	for _, o := range from.Options {
		q.Options = append(q.Options, Option{o, o})
	}
	if q.Kind == "slots" {
		q.Options = s.slotOptions()
	}
	return q
}

// unanswered lists the ids of a person's open questions.
func (s *snapshot) unanswered(m *member) (ids []string) {
	for _, q := range s.questions(m) {
		if m.answers[q.ID] == "" {
			ids = append(ids, q.ID)
		}
	}
	return ids
}

// isAsked reports whether a member has a brief.
func (s *snapshot) isAsked(m *member) bool {
	return m.kind == kindPerson && !m.out()
}

func (s *snapshot) noteAnswers(m *member, e *event, d *document) {
	m.repliedAt = cmp.Or(m.repliedAt, e.at)
	for _, id := range d.Questions {
		if m.answers[id] == "" {
			m.answeredAt = e.at
		}
		if id == questionTimes {
			m.times, m.considered, m.away, m.stated = nil, d.Slots, false, e.seq
			if d.Status == statusAnswered && d.Slots == nil {
				m.considered = s.slotIDs()
			}
		}
		if d.Drops {
			m.terms.When = ""
		}
		if d.Drops && s.reopensTime(m) {
			m.reopened++
			s.picked = 0 // the owner chose without knowing this
		}
		if !m.latecomer && (d.Status == statusAnswered || m.answers[id] == statusAnswered) {
			s.answered[vaultKey(id)] = e.seq
		}
		m.answers[id] = map[bool]string{true: statusAnswered, false: statusSkipped}[d.Status == statusAnswered]
	}
}

// closeBrief ends the wait for everybody's open questions.
func (s *snapshot) closeBrief() {
	for _, m := range s.people() {
		m.repliedAt = cmp.Or(m.repliedAt, s.briefed)
		for _, id := range s.unanswered(m) {
			m.answers[id] = statusClosed
		}
	}
}

// check returns an answer as the vault stores it. Its refusals never quote the answer.
func (q Question) check(value json.RawMessage) (json.RawMessage, error) {
	var (
		text   string
		list   []string
		number float64
	)
	unknown := func(id string) bool {
		return !slices.ContainsFunc(q.Options, func(o Option) bool { return o.ID == id })
	}
	want := "the id of one of its options"
	switch {
	case string(value) == "null":
		want = "a value, or skip"
	case q.Kind == "amount":
		if want = "a number from 0 to its max"; json.Unmarshal(value, &number) == nil && number >= 0 && number <= q.Max {
			return json.Marshal(number)
		}
	case q.Kind == "text":
		if want = "a text of 1 to 200 characters"; json.Unmarshal(value, &text) != nil || strings.TrimSpace(text) == "" || utf8.RuneCountInString(text) > maxAnswer {
			break
		}
		if q.Public {
			return json.Marshal(strings.Join(strings.Fields(text), " "))
		}
		return json.Marshal(normalize(strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == '\n' })))
	case q.Multiple:
		if want = "a list of its options' ids"; json.Unmarshal(value, &list) == nil && !slices.ContainsFunc(list, unknown) {
			slices.Sort(list)
			return json.Marshal(slices.Compact(list))
		}
	case json.Unmarshal(value, &text) == nil && !unknown(text):
		return json.Marshal(text)
	}
	return nil, machine.Refuse(string(coalition.SchemaInvalid), "correct the value; nothing was stored", "the question %s takes %s", q.ID, want)
}

// normalize makes free text comparable, and a set of it.
func normalize(values []string) []string {
	set := []string{}
	for _, v := range values {
		if v = strings.ToLower(strings.Join(strings.Fields(v), " ")); v != "" && len(set) < maxValues && !slices.Contains(set, v) {
			set = append(set, clip(v, maxAnswer))
		}
	}
	slices.Sort(set)
	return set
}

// question is one that a person can answer now.
func (r *room) question(m *member, id string) (Question, error) {
	if !r.isAsked(m) {
		return Question{}, notOpen("rejoin the room first; an agent writes its answers to its vault", "the room asks you no questions")
	}
	all := r.questions(m)
	i := slices.IndexFunc(all, func(q Question) bool { return q.ID == id })
	if i < 0 {
		return Question{}, machine.Refuse(string(coalition.SchemaInvalid), "use an id from room.mine.brief", "there is no question %.64q", id)
	}
	if all[i].Public && m.answers[id] == statusAnswered {
		return Question{}, notOpen("say a correction to the room", "this answer is published already")
	}
	return all[i], nil
}

// brief stores an answer in the vault. The log learns only that the question is no longer open.
func (c *caller) brief(ctx context.Context, in BriefRequest) (any, error) {
	ids, status, changes := []string{in.QuestionID}, statusSkipped, seats.Values{vaultKey(in.QuestionID): json.RawMessage("null")}
	switch {
	case in.Skip && in.Value != nil && string(in.Value) != "null":
		return nil, machine.Refuse(string(coalition.SchemaInvalid), "leave one out; nothing was stored", "the body has both value and skip")
	case in.Skip && in.QuestionID == "":
		if ids, changes = c.unanswered(c.me), nil; len(ids) == 0 { // the request is repeated
			return Briefed{status}, nil
		}
	}
	q, err := c.question(c.me, ids[0])
	if err == nil && !in.Skip {
		status = statusAnswered
		changes[vaultKey(q.ID)], err = q.check(in.Value)
	}
	drops := q.ID == questionTimes && status == statusAnswered && c.me.answers[q.ID] != "" && !c.absent(c.me, c.hosted.Peek()) && c.absent(c.me, changes)
	if changes[keyTimes] != nil {
		changes[keyIfNeedBe] = json.RawMessage("null")
	}
	if err == nil && changes != nil {
		_, err = c.hosted.Store(ctx, changes)
	}
	if err == nil {
		_, err = c.submit(ctx, c.me.id, newID(), self, document{Brief: 1, Questions: ids, Status: status, Drops: drops}.observe())
	}
	if ids, told := (comparison{}).values(changes[keyTimes]); err == nil && in.Share && told && !in.Skip {
		_, err = c.submit(ctx, c.me.id, newID(), everybody, document{Available: 1, Slots: ids}.observe())
	}
	return Briefed{status}, err
}

// publishAnswers publishes each answer to a pack's public question, once.
func (a *agenda) publishAnswers(ctx context.Context) {
	if a.pack == nil {
		return
	}
	for _, p := range a.pack.Public {
		for _, m := range a.people() {
			id := a.idOf("public", p.ID, m.id)
			if a.logged[id] != nil || len(a.proposals) > 0 && m.answers["public:"+p.ID] != statusAnswered {
				continue
			}
			var answer string
			if json.Unmarshal(a.stored(ctx, m)["public:"+p.ID], &answer) == nil && answer != "" {
				a.seatStep(id, func(ctx context.Context, id string) error {
					return a.send(ctx, m.id, id, everybody, coalition.Observe{Source: "chat", Content: p.Label + ": " + clip(answer, maxAnswer)})
				})
			}
		}
	}
}

// stored is a member's hosted vault; nil if it has no such vault, or none that can be read.
func (a *agenda) stored(ctx context.Context, m *member) seats.Values {
	vault, err := a.vault(ctx, m.id)
	if code := codeOf(err); err != nil && code != string(coalition.UnknownParticipant) && code != seats.CodeDamaged {
		a.err = err
	}
	return vault
}

// surface is a question's tree, with the person's answer as its data.
func (q Question) surface() (tree, data json.RawMessage) {
	input := component{"id": "input", "component": "ChoicePicker", "options": q.choices(), "multiple": q.Multiple}
	switch q.Kind {
	case "amount":
		input = component{"id": "input", "component": "NumberField", "label": "Your answer", "unit": q.Unit}
	case "text":
		input = component{"id": "input", "component": "TextField", "label": "Your answer", "private": !q.Public}
	}
	input["value"] = bind("/answer")
	action := component{"event": component{"name": "room.brief", "context": component{"question_id": q.ID, "value": bind("/answer")}}}
	tree = canon.MustMarshal([]component{
		{"id": "root", "component": "Card", "title": plain(q.Text), "children": []string{"why", "input", "send"}},
		{"id": "why", "component": "Text", "text": plain(q.Why), "variant": "caption"},
		input,
		{"id": "send", "component": "Button", "label": "Answer", "action": action},
	})
	if q.Answer == nil {
		return tree, json.RawMessage("{}")
	}
	return tree, dataModel(json.RawMessage(`{"answer":` + string(q.Answer) + `}`))
}

func (q Question) choices() []component {
	all := []component{}
	for _, o := range q.Options {
		all = append(all, component{"value": plain(o.ID), "label": plain(o.Label)})
	}
	return all
}
