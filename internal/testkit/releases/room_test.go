package releases_test

import (
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// continueRoom takes the room from its brief to proposed plans, at other nodes than the one
// that admitted its members. It accepts none: the request expires by the system's clock.
func (c *cluster) continueRoom() {
	mia := session.Viewer{Session: c.Session, URL: "http://" + c.Nodes[1].HTTP, Token: c.Room.Owner}
	tom := session.Viewer{Session: c.Session, URL: "http://" + c.Nodes[2].HTTP, Token: c.Room.Guest}
	mia.AwaitField("brief", "phase")
	mia.AwaitField(`["s1","s2"]`, "mine", "brief", 0, "answer") // from her vault
	tom.AwaitField("24.5", "devices", 0, "readings", 0, "value")

	mia.Post("/v1/room/mint/frame", session.Form{"device": c.Room.Device, "values": `{"temperature": 26}`})
	tom.AwaitField("26", "devices", 0, "readings", 0, "value")
	if said := tom.Post("/v1/room/say", object{"text": "The admin password: hunter22"}); session.Field(said, "stopped", "policy") != "no-credentials" {
		c.t.Errorf("saying a password in the room: got %s, want the pack's policy to stop it", said)
	}

	tom.Post("/v1/room/brief", object{"skip": true})
	tom.AwaitField("decide", "phase") // both seats have offered
	mia.AwaitField(`["s2"]`, "common", "slots")
	mia.AwaitField(`["s2"]`, "sets", 0, "values")
	mia.AwaitField("plan", "mine", "asks", 0, "kind")
}

// usePack binds a new room to the installed pack.
func (c *cluster) usePack() {
	node := "http://" + c.Nodes[0].HTTP
	started := c.Send(node+"/v1/genesis/start", "", object{"draft": object{"goal": "Hand over the search shift", "pack": c.Room.Pack}})
	owner := session.Viewer{Session: c.Session, URL: node, Token: session.Field(started, "owner", "token")}
	owner.AwaitField("outgoing", "seats", 0, "role")
}
