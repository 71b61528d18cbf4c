package room

import (
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/seats"
)

// mine is the only part of a view that has values from the viewer's vault.
func (s *snapshot) mine(m *member, vault seats.Values, phase Phase) Mine {
	out := Mine{Seat: m.id, Brief: []Question{}, Asks: s.asks(m), Feed: s.agentFeed(m), Tasks: []Task{}, Inputs: []Input{}}
	if s.isAsked(m) {
		out.Brief, out.Advice = s.showBrief(m, vault, phase), s.showAdvice(m)
	}
	if s.isAsked(m) && phase != Gather {
		out.BriefCloses = stamp(s.briefCloses())
	} else if due := s.gatherCloses(); s.isAsked(m) && !due.IsZero() {
		out.BriefCloses = stamp(due)
	}
	out.Objects = slices.ContainsFunc(s.refusals, func(r refusal) bool { return r.by == m && s.stands(r) })
	for _, n := range s.needs {
		if t := s.tasks.byID[n.NeedID]; t.Assignee == m.id && m.sees(n.event) {
			out.Tasks = append(out.Tasks, Task{t.ID, n.Description, string(t.Status), s.canFinish(m, n)})
		}
	}
	for _, in := range inputsOf(vault) {
		out.Inputs = append(out.Inputs, Input{stamp(timeOf(in.At)), map[bool]string{true: "photo", false: "voice"}[in.Photo], in.Words})
	}
	out.Dated = s.diary.of(m)
	out.ForYou = s.forYou(m, out, phase)
	return out
}

func (s *snapshot) showBrief(m *member, vault seats.Values, phase Phase) []Question {
	all := s.questions(m)
	for i := range all {
		q := &all[i]
		if q.Status, q.Answer = m.answers[q.ID], vault[vaultKey(q.ID)]; q.Status == "" {
			q.Status = map[bool]string{true: "open", false: "closed"}[phase != Ended]
		}
		if ids, _ := s.timesOf(m, q.Answer); q.ID == questionTimes && q.Answer != nil {
			q.Answer = canon.MustMarshal(append([]string{}, ids...))
		}
		surface := catalog.Surface{}
		surface.Components, surface.Data = q.surface()
		q.Tree, q.Messages = surface.Components, surface.Messages("brief-"+q.ID)
	}
	return all
}

func (s *snapshot) asks(m *member) []Ask {
	all := []Ask{}
	for _, c := range s.unsigned(m) {
		ask := Ask{InterruptID: fmt.Sprintf("%s:%s:%d:%s", c.Kind, c.ID, c.Revision, m.id), Kind: string(c.Kind), Subject: c.ID}
		if c.Deadline != 0 {
			ask.Expires = stamp(timeOf(c.Deadline))
		}
		switch c.Kind {
		case coalition.SubjectCharter:
			if ask.Message = "Do you take part?"; c.Revision > 1 {
				ask.Message = "The people or the date have changed. Do you still take part?"
			}
		case coalition.SubjectCommitment:
			ask.NeedID, ask.Message = c.Tasks[0], fmt.Sprintf("Will you do %s?", s.need(c.Tasks[0]).job.named())
		case coalition.SubjectPlan:
			ask.Message = "Do you accept this plan?"
		default:
			ask.Message, ask.Options = "Which option do you choose?", s.optionsOf(m, c.ID)
		}
		all = append(all, ask)
	}
	return all
}

func (s *snapshot) optionsOf(m *member, tension string) (options []Option) {
	for _, e := range slices.Backward(s.events) {
		if t, ok := e.body.(coalition.Tension); ok && t.TensionID == tension && m.sees(e) {
			for _, o := range t.Options {
				options = append(options, Option{o.OptionID, o.Summary})
			}
			break
		}
	}
	return options
}

// agentFeed tells a person what their agent has sent in their name.
func (s *snapshot) agentFeed(m *member) []Line {
	all := []Line{}
	for _, e := range s.events {
		if text := s.deed(m, e); text != "" {
			all = append(all, Line{ID: e.id, At: stamp(e.at), Seat: m.id, By: "agent", Text: text})
		}
	}
	return window(all, maxActivity)
}

func (s *snapshot) deed(m *member, e *event) string {
	if e.from != m.id {
		return ""
	}
	switch body := e.body.(type) {
	case coalition.Offer:
		name := s.need(body.Target.ID).job.named()
		if instant(body.ValidUntil).Before(e.at) {
			return fmt.Sprintf("I withdrew your offer for %s.", name)
		}
		return fmt.Sprintf("I said that you could do %s.", name)
	case coalition.Answer:
		return "I compared your answers with the others' without showing them."
	case *document:
		if body.Result == 1 && body.Source != sourcePerson {
			return fmt.Sprintf("I drafted a result for “%s”.", clip(body.Title, maxSay))
		}
	}
	return ""
}

func (s *snapshot) forYou(m *member, mine Mine, phase Phase) string {
	switch {
	case phase == Ended:
		return "The room has ended, and its private answers are erased."
	case len(mine.Asks) > 0 && mine.Asks[0].Kind == string(coalition.SubjectPlan):
		if slices.ContainsFunc(s.showPlans(m), func(p Plan) bool { return slices.Contains(p.Accepted, m.id) }) {
			return "The plan holds once everybody has accepted all of it."
		}
		return "Choose a plan. It holds once everybody has accepted the same one."
	case len(mine.Asks) > 0:
		return mine.Asks[0].Message
	case m.out():
		return "The others are going ahead without you. You can follow, talk, or join in again."
	case phase == Gather && m.id == s.owner() && !s.begun:
		return "Share the link. The room begins when everybody is in, or when you begin it."
	case (phase == Gather || phase == Brief) && s.isAsked(m) && len(s.unanswered(m)) > 0:
		return "Answer your questions."
	case slices.ContainsFunc(mine.Tasks, func(t Task) bool { return t.CanDone }):
		return "Mark your job done when you have finished it."
	case phase == Work || phase == Make:
		return "The plan is not ready yet."
	case phase == Live:
		return "Nothing is left for you to do. Tell the room if something changes."
	}
	return "Waiting for the others."
}
