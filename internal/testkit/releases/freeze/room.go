package main

import (
	"path/filepath"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

const rackConfig = `{"template": "device", "name": "Rack 4", "fields": [{"id": "temperature", "unit": "C", "threshold": 30}], "interval_seconds": 10}`

// playRoom installs the example pack, and brings a room that is bound to it into its brief.
// The only time that both people have put into their vaults is s2.
func (c *cluster) playRoom() {
	room := &releases.Room{Pack: "on-call-handover"}
	c.cli("pack", "install", filepath.Join(c.source, "examples", "packs", room.Pack), "--as", "operator")
	node := c.URLs[0]
	started := c.Send(node+"/v1/genesis/start", "", object{"draft": object{"goal": "Hand over the payments shift", "pack": room.Pack}, "owner_name": "Mia"})
	room.ID, room.Owner = session.Field(started, "coalition_id"), session.Field(started, "owner", "token")
	code := session.Field(c.Send(node+"/v1/coalition/door", room.Owner, nil), "code")
	room.Guest = session.Field(c.Send(node+"/v1/door/join", "", object{"code": code, "display_name": "Tom"}), "token")
	mia := session.Viewer{Session: c.Session, URL: node, Token: room.Owner}
	tom := session.Viewer{Session: c.Session, URL: node, Token: room.Guest}

	room.Device = session.Field(mia.Post("/v1/room/mint", session.Form{"template": rackConfig}), "device")
	mia.Post("/v1/room/mint/approve", object{"device": room.Device})
	mia.Post("/v1/room/mint/frame", session.Form{"device": room.Device, "values": `{"temperature": 24.5}`})

	mia.Consent("charter")
	tom.Consent("charter")
	mia.AwaitField("brief", "phase")
	for _, question := range []string{"times", "compare:call-time"} {
		mia.Post("/v1/room/brief", object{"question_id": question, "value": []string{"s1", "s2"}})
		tom.Post("/v1/room/brief", object{"question_id": question, "value": []string{"s2", "s3"}})
	}
	mia.Post("/v1/room/brief", object{"skip": true})
	c.record.Room = room
}
