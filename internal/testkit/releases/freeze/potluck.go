package main

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// playPotluck has two people agree on a plan with an open place, and two more answer afterwards.
func (c *cluster) playPotluck() {
	node := c.URLs[0]
	started := c.Send(node+"/v1/genesis/start", "", object{"owner_name": "Mia", "draft": object{
		"goal": "Potluck", "place": "Kitchen", "open_ended": true,
		"times": []object{{"start": time.Now().AddDate(0, 0, 300).UTC().Truncate(time.Hour).Format(time.RFC3339)}},
		"jobs":  []object{{"title": "Salad"}, {"title": "Dessert"}},
	}})
	room := &releases.Potluck{
		ID:         session.Field(started, "coalition_id"),
		Passphrase: "plain words protect nothing",
		Tokens:     map[string]string{"Mia": session.Field(started, "owner", "token")},
		Overviews:  map[string]json.RawMessage{},
	}
	viewer := func(name string) session.Viewer {
		return session.Viewer{Session: c.Session, URL: node, Token: room.Tokens[name]}
	}
	mia := viewer("Mia")
	room.Code = session.Field(mia.Post("/v1/coalition/door", nil), "code")
	join := func(name string) session.Viewer {
		room.Tokens[name] = session.Field(c.Send(node+"/v1/door/join", "", object{"code": room.Code, "display_name": name}), "token")
		return viewer(name)
	}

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
	c.awaitQuiet()
	for name := range room.Tokens {
		room.Overviews[name] = viewer(name).Overview()
	}
	c.record.Potluck = room
}

// answerOnce shares a person's answer about the only time and their wishes about the jobs, in
// order. It accepts the charter, and counts the person in.
func answerOnce(v session.Viewer, coming string, wishes ...string) {
	overview := v.Overview()
	jobs := object{}
	for i, wish := range wishes {
		jobs[session.Field(overview, "jobs", i, "id")] = wish
	}
	body := object{"times": object{session.Field(overview, "times", 0, "id"): coming}, "jobs": jobs, "share": true, "count_me_in": true}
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
