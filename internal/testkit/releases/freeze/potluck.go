package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// playPotluck has two people agree on a plan with an open place, and two more answer afterwards.
func (c *cluster) playPotluck() {
	room := c.startRoom(object{
		"goal": "Potluck", "place": "Kitchen", "open_ended": true,
		"times": []object{{"start": distantTime()}}, "jobs": []object{{"title": "Salad"}, {"title": "Dessert"}},
	})
	room.Passphrase = "plain words protect nothing"
	viewer, join, mia := room.viewer, room.join, room.viewer("Mia")

	answerOnce(mia, "yes", "take", "refuse")
	answerOnce(join("Ann"), "if_need_be", "refuse", "refuse")
	mia.Post("/v1/room/begin", object{"now": true})
	awaitAgreed(mia, 0)
	answerOnce(join("Lea"), "yes", "refuse", "take")
	awaitAgreed(mia, 1)
	answerOnce(join("Max"), "no")

	viewer("Lea").Post("/v1/room/phone", object{"phone": "+1 555 0100"})
	mia.Post("/v1/room/place", object{"place": "Roof"})
	mia.Post("/v1/room/passphrase", object{"passphrase": room.Passphrase})
	room.Grant = c.authorize(func(query string) []byte {
		return viewer("Lea").Post("/oauth/seats/"+room.ID+"/code"+query, object{})
	})
	c.record.Potluck = room.finish()
}

// playParty fills a room of three places: Ann brings a companion, so Max has to wait. Mia then corrects the title,
// the note and Ann's name.
func (c *cluster) playParty() {
	room := c.startRoom(object{
		"goal": "Party", "open_ended": true, "limit": 3,
		"times": []object{{"start": distantTime(), "zone": "Europe/Zurich"}}, "jobs": []object{{"title": "Music"}},
	})
	mia := room.viewer("Mia")
	answerWith(mia, object{"only_chosen": true}, "yes", "take")
	ann := room.join("Anne")
	answerWith(ann, object{"only_chosen": true, "brings": 1}, "yes")
	answerWith(room.join("Max"), object{"only_chosen": true}, "yes")
	mia.Post("/v1/room/begin", object{"now": true})
	awaitAgreed(mia, 0)

	mia.Post("/v1/room/title", object{"title": "Summer party"})
	mia.Post("/v1/room/note", object{"note": "Ring twice"})
	ann.Post("/v1/room/name", object{"name": "Ann"})
	c.record.Party = room.finish()
}

// distantTime is a start that lies further ahead than any wait of a room.
func distantTime() string {
	return time.Now().AddDate(0, 0, 300).UTC().Truncate(time.Hour).Format(time.RFC3339)
}

// event is a room whose people answer once.
type event struct {
	*releases.Event
	cluster *cluster
}

// startRoom has Mia start a room.
func (c *cluster) startRoom(draft object) event {
	started := c.Send(c.URLs[0]+"/v1/genesis/start", "", object{"owner_name": "Mia", "draft": draft})
	e := event{cluster: c, Event: &releases.Event{
		ID:        session.Field(started, "coalition_id"),
		Tokens:    map[string]string{"Mia": session.Field(started, "owner", "token")},
		Overviews: map[string]json.RawMessage{},
	}}
	e.Code = session.Field(e.viewer("Mia").Post("/v1/coalition/door", nil), "code")
	return e
}

func (e event) viewer(name string) session.Viewer {
	return session.Viewer{Session: e.cluster.Session, URL: e.cluster.URLs[0], Token: e.Tokens[name]}
}

func (e event) join(name string) session.Viewer {
	joined := e.cluster.Send(e.cluster.URLs[0]+"/v1/door/join", "", object{"code": e.Code, "display_name": name})
	e.Tokens[name] = session.Field(joined, "token")
	return e.viewer(name)
}

// finish records what each person sees once the room has no more work to do.
func (e event) finish() *releases.Event {
	e.cluster.awaitQuiet()
	for name := range e.Tokens {
		e.Overviews[name] = e.viewer(name).Overview()
	}
	return e.Event
}

// answerOnce shares a person's answer about the only time and their wishes about the jobs, in
// order. It accepts the charter, and counts the person in.
func answerOnce(v session.Viewer, coming string, wishes ...string) {
	answerWith(v, nil, coming, wishes...)
}

// answerWith is answerOnce with further fields.
func answerWith(v session.Viewer, fields object, coming string, wishes ...string) {
	overview := v.Overview()
	jobs := object{}
	for i, wish := range wishes {
		jobs[session.Field(overview, "jobs", i, "id")] = wish
	}
	body := object{"times": object{session.Field(overview, "times", 0, "id"): coming}, "jobs": jobs, "share": true, "count_me_in": true}
	maps.Copy(body, fields)
	if session.Field(overview, "you", "signs", 0, "kind") == "charter" {
		body["charter"] = json.Number(session.Field(overview, "you", "signs", 0, "revision"))
	}
	v.Post("/v1/room/answer", body)
}

// awaitAgreed waits until the only place of a job is agreed.
func awaitAgreed(v session.Viewer, job int) {
	v.Await(func() error {
		if overview := v.Overview(); session.Field(overview, "jobs", job, "places", 0, "state") != "agreed" {
			return fmt.Errorf("job %d is not agreed in %s", job, overview)
		}
		return nil
	})
}

// awaitQuiet waits until background work, such as a room's, has stopped adding to the log.
func (c *cluster) awaitQuiet() {
	for before := (releases.Head{}); ; time.Sleep(3 * time.Second) {
		now := c.agree(c.nodes...).Head
		if now == before {
			return
		}
		before = now
	}
}
