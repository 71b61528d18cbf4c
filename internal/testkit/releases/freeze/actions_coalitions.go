package main

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// recordCoalitions has two nodes, because a redaction needs a second voter's Steward.
func (c *cluster) recordCoalitions() recorded {
	steward := httptest.NewServer(http.HandlerFunc(redactSpeech))
	c.Cleanup(steward.Close)
	c.env = []string{"DELIBERD_STEWARD_URL=" + steward.URL}
	c.foundWithTwoOperators()
	node := c.identify(c.nodes[0])
	c.awaitHostKey()
	c.admitGuests(node)
	c.directRoom(node)
	c.manageSeats()
	c.Do("operator", "coalition.renew", object{})
	c.awaitHostKey()
	return c.finish()
}

// redactSpeech is a Steward that redacts the text of every coalition.say.
func redactSpeech(w http.ResponseWriter, r *http.Request) {
	request, _ := io.ReadAll(r.Body) // the node rejects the response to a partial request
	verdict := object{"action": "allow"}
	if session.Field(request, "message", "type") == "coalition.say" {
		verdict = object{"action": "redact", "policy_id": "private", "redact": []string{"payload.text"}}
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(object{"event_id": session.Field(request, "event_id"), "verdict": verdict}) // the node asks again
}

// admitGuests fills a Coalition by invitation, join request and enrollment.
func (c *cluster) admitGuests(node string) {
	created := []byte(c.cli("coalition", "create", "a street fair", "--deciders", "mia", "--for", "720h", "--admin-token-file", c.adminToken(), "--json"))
	id := session.Field(created, "coalition_id")
	c.Do(node, "coalition.admit", object{"coalition": id, "listed": true})
	for _, yes := range []bool{true, false} {
		key := publicKey()
		c.Do(node, "coalition.knock", object{"coalition": id, "key": key, "name": "Tom"})
		c.Do(node, "coalition.respond", object{"coalition": id, "knock": key, "yes": yes})
		c.refuse("not_found", node, "coalition.respond", object{"coalition": id, "knock": key, "yes": yes})
	}
	c.cli("coalition", "join", session.Field(created, "invitations", 0, "link"), "--in", "members/mia")
	c.Do(node, "coalition.enroll", object{"coalition": id, "key": publicKey(), "kind": "business", "participant": "bakery"})
	c.Do(node, "coalition.enroll", object{"coalition": id, "key": publicKey(), "kind": "edge", "sources": []string{"camera"}, "scope": object{"audience": "coalition"}})
	c.refuse("malformed", node, "coalition.enroll", object{"coalition": id, "key": publicKey(), "kind": "machine", "sources": []string{"camera"}})

	c.cli("coalition", "accept", "--yes", "--in", "members/mia")
	c.cli("coalition", "say", "Thursday suits me", "--in", "members/mia")
	for _, voter := range []string{node, c.identify(c.nodes[1])} {
		cursor := object{"coalition": id, "participant": "mia", "seq": 2, "unreachable": voter == node}
		c.Do(voter, "coalition.delivered", object{"cursors": []object{cursor}})
	}
}

// manageSeats has a room's owner reissue a guest's seat, replace the code and remove the guest.
func (c *cluster) manageSeats() {
	node := c.URLs[0]
	started := c.Send(node+"/v1/genesis/start", "", object{"draft": object{"goal": "Plan the picnic"}, "owner_name": "Mia"})
	mia := session.Viewer{Session: c.Session, URL: node, Token: session.Field(started, "owner", "token")}
	code := session.Field(c.Send(node+"/v1/coalition/door", mia.Token, nil), "code")
	joined := c.Send(node+"/v1/door/join", "", object{"code": code, "display_name": "Tom"})
	mia.Consent("charter")
	session.Viewer{Session: c.Session, URL: node, Token: session.Field(joined, "token")}.Consent("charter")
	mia.AwaitField("brief", "phase")
	tom := object{"seat": session.Field(joined, "participant")}
	mia.Post("/v1/room/reissue", tom)
	mia.Post("/v1/room/code", object{})
	mia.Post("/v1/room/remove", tom)
}

// directRoom takes the steps of a room's director, and releases the owner's seat.
func (c *cluster) directRoom(node string) {
	started := c.Send(c.URLs[0]+"/v1/genesis/start", "", object{"draft": object{"goal": "Plan the offsite"}, "owner_name": "Mia"})
	id := session.Field(started, "coalition_id")
	mia := session.Viewer{Session: c.Session, URL: c.URLs[0], Token: session.Field(started, "owner", "token")}
	mia.Consent("charter")

	window := object{"start": time.Now().UTC().Format(time.RFC3339), "end": time.Now().Add(time.Hour).UTC().Format(time.RFC3339)}
	need := object{"description": "book a venue", "requirements": []string{}, "window": window}
	picture := base64.StdEncoding.EncodeToString([]byte("the rules do not decode a picture"))
	for range 2 { // a repeated key gets the first response
		c.Do(node, "coalition.room_step", object{"coalition": id, "key": "venue", "originate": object{"coalition": id, "type": "coalition.need", "payload": need}})
		c.Do(node, "coalition.store_picture", object{"coalition": id, "key": "poster", "jpeg": picture, "width": 640, "height": 480})
	}
	c.Do(node, "coalition.room_step", object{"coalition": id, "key": "empty"})

	activity := func(status string) object {
		return object{"seat": "host", "agent": "host", "tool": "model:chat", "args": "", "result": "", "status": status, "ms": 0, "refs": []string{}}
	}
	call := c.Do(node, "coalition.model_call", object{"coalition": id, "activity": activity("started")}).Result
	c.Do(node, "coalition.model_call", object{"coalition": id, "activity": activity("done"), "started": session.Field(call, "event"), "cost": 1500})
	c.Do(node, "coalition.model_call", object{"coalition": id, "cost": 250})

	viewer := hmac.New(sha256.New, hosted.ViewerSecret(mia.Token))
	viewer.Write([]byte("id"))
	c.Do(node, "coalition.release_seat", object{"coalition": id, "viewer": hex.EncodeToString(viewer.Sum(nil))})
}
