package coalitions

import (
	"context"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/api/mcp/elicit"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/machine"
)

type roomAnswerArgs struct {
	CoalitionID string            `json:"coalition_id" is:"id26"`
	Times       map[string]string `json:"times,omitempty" doc:"yes, if_need_be or no, by the id in room.times."`
	Jobs        map[string]string `json:"jobs,omitempty" doc:"take, any (if needed) or refuse, by the id in room.jobs."`
	Share       *bool             `json:"share,omitempty" doc:"Whether the room sees the times; at first it does."`
	OnlyChosen  *bool             `json:"only_chosen,omitempty" doc:"Get only the jobs that are answered with take or any."`
	Brings      *int              `json:"brings,omitempty" doc:"How many others come with the person."`
}

// answerRoom always asks the person: an answer accepts the charter, and under count_me_in it decides
// what the room signs later.
func (c *call) answerRoom(ctx context.Context, in roomAnswerArgs) (overview, error) {
	var s *seat
	var answer roomview.Answer
	reply, err := c.asker.AskForm(ctx, c.req, c.credential, func() (form elicit.Form, err error) {
		if s, err = c.surveyed(ctx, in.CoalitionID); err != nil {
			return form, err
		}
		if answer, err = c.draftAnswer(s, in); err != nil {
			return form, err
		}
		return c.answerForm(s, answer), nil
	})
	if err != nil {
		return overview{}, err
	}
	if !reply.Yes {
		return overview{}, machine.Refuse(elicit.CodeUndecided, "correct the answer, and send it again",
			"the person has said no to this answer, so nothing was sent or signed")
	}
	answer.CountMeIn = reply.Checked
	if err := c.sendAnswer(ctx, s, answer); err != nil {
		return overview{}, err
	}
	out, err := c.myView(ctx, viewArgs{CoalitionID: in.CoalitionID})
	if err == nil && out.OwnKeys && len(answer.Times) > 0 && len(out.Room.You.Times) == 0 {
		err = machine.Refuse("not_open", "tell the others your times with say; your offers count",
			"the room has not taken your times: they have changed, or the room was opened before state-machine version 4")
	}
	if err == nil && in.Brings != nil && out.Room != nil && !brings(out.Room, *in.Brings) {
		err = machine.Refuse("not_open", "ask the organizer with say; the rest of your answer counts",
			"the room has not taken your companions: it is full, or it was opened before state-machine version 5")
	}
	return out, err
}

func brings(room *roomview.Overview, companions int) bool {
	return slices.ContainsFunc(room.People, func(p roomview.Person) bool {
		return p.Seat == room.You.Seat && p.Brings == companions
	})
}

// openCharter has the charter's question if the room asks it, and is empty otherwise.
func (s *seat) openCharter() []member.Question {
	return slices.DeleteFunc(s.reading.Asked(), func(q member.Question) bool {
		return q.Subject.Kind != coalition.SubjectCharter
	})
}

// draftAnswer spares the person a form whose answer the room would refuse.
func (c *call) draftAnswer(s *seat, in roomAnswerArgs) (roomview.Answer, error) {
	a := roomview.Answer{Times: in.Times, Share: in.Share, OnlyChosen: in.OnlyChosen, Brings: in.Brings}
	room := s.reading.Room
	switch {
	case s.reading.Doubt != "":
		return a, machine.Refuse(string(member.BadAnswer), "try again; if it stays so, do not rely on this host",
			"the host's description of the room cannot be used, because %s", s.reading.Doubt)
	case room == nil:
		return a, machine.Refuse("not_open", "use accept_charter and make_offer", "this Coalition is no room")
	case s.view.Ended != "":
		return a, refuse(coalition.StageMismatch, "the room has ended")
	}
	a.Jobs = withTaken(room, in)
	if a.Share == nil {
		a.Share = new(room.You.Shares || len(room.You.Times) == 0 || !c.roomActs())
	}
	for _, q := range s.openCharter() {
		a.Charter = q.Subject.Revision
	}
	if err := checkAnswer(room, a); err != nil || c.roomActs() {
		return a, err
	}
	if !*a.Share {
		return a, machine.Refuse(string(coalition.SchemaInvalid), "leave share out",
			"a seat with its own keys tells its times to the whole room")
	}
	a.Times = allTimes(room, a.Times)
	return a, nil
}

// withTaken repeats the jobs that the person has taken, because count_me_in covers those of the same answer.
// If they can no longer come, it gives their jobs back instead, so that the form says so.
func withTaken(room *roomview.Overview, in roomAnswerArgs) map[string]string {
	all := map[string]string{}
	for _, job := range room.Jobs {
		held := slices.ContainsFunc(job.Places, func(p roomview.Place) bool { return p.Seat == room.You.Seat })
		if room.GivesBack(job, in.Times) {
			all[job.ID] = "refuse"
		} else if held && room.You.Jobs[job.ID] == "take" {
			all[job.ID] = "take"
		}
	}
	maps.Copy(all, in.Jobs)
	return all
}

// placesFor lists the need of a job that a seat has, or else the open ones.
func placesFor(job roomview.Job, seat string) (needs []string) {
	for _, place := range job.Places {
		if place.Seat == seat {
			return []string{place.NeedID}
		}
		if place.State == "open" {
			needs = append(needs, place.NeedID)
		}
	}
	return needs
}

func checkAnswer(room *roomview.Overview, a roomview.Answer) error {
	for id, word := range a.Times {
		if !slices.ContainsFunc(room.Times, func(t roomview.Time) bool { return t.ID == id }) {
			return machine.Refuse(machine.CodeNotFound, "use an id from room.times", "there is no time %.64q", id)
		}
		if word != roomview.Yes && word != roomview.IfNeedBe && word != roomview.No {
			return refuse(coalition.SchemaInvalid, "a time takes yes, if_need_be or no, and not %.64q", word)
		}
	}
	for id, word := range a.Jobs {
		i := slices.IndexFunc(room.Jobs, func(j roomview.Job) bool { return j.ID == id && !j.Everybody })
		switch {
		case i < 0:
			return machine.Refuse(machine.CodeNotFound, "use an id from room.jobs", "no job with places is %.64q", id)
		case word != "take" && word != "any" && word != "refuse":
			return refuse(coalition.SchemaInvalid, "a job takes take, any or refuse, and not %.64q", word)
		case word == "take" && len(placesFor(room.Jobs[i], room.You.Seat)) == 0:
			return machine.Refuse("job_full", "choose another job", "%s has no free place", room.Jobs[i].Words())
		}
	}
	if a.Brings != nil {
		return roomview.CheckCompanions(*a.Brings)
	}
	return nil
}

// sendAnswer records an answer that the person has confirmed, having seen what shown has.
func (c *call) sendAnswer(ctx context.Context, shown *seat, a roomview.Answer) error {
	if !c.roomActs() {
		return c.sendOwnAnswer(ctx, shown, a)
	}
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	_, err := c.rooms.Answer(ctx, shown.Coalition(), shown.Participant(), a)
	return err
}
