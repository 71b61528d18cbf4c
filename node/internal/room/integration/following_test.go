//go:build e2e

package integration

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

func TestAFeedThatFollowsARoomHasWhatANewOneGets(t *testing.T) {
	s := newSite(t, 1, func(*node.Config) {})
	mia := s.start("Dinner for two. We need a restaurant and a poster", "", "Mia")
	tom := s.join(get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code, "Tom")
	sign(mia, tom)
	mia.in(room.Brief)
	mia.post("/v1/agent/vault", object{"values": object{"brief:hours": 3}}) // no event tells of it
	tom.post("/v1/room/say", room.SayRequest{Text: "Hello"})
	if v := mia.until("the line", func(v room.View) bool { return len(v.Talk) > 0 }); string(v.Mine.Brief[1].Answer) != "3" {
		t.Errorf("her hours are %s", v.Mine.Brief[1].Answer)
	}
	mia.skip()
	tom.skip()
	checkTrees(t, settled(2, mia, tom))
	mia.post("/v1/coalition/dissolve", object{})
	s.refuses(tom.token, "/v1/room/say", room.SayRequest{Text: "Hello?"}, 409, "not_open")

	state := func(p *person) (copied object) {
		p.mu.Lock()
		defer p.mu.Unlock()
		_ = json.Unmarshal(must(json.Marshal(p.state)), &copied)
		return copied
	}
	late := s.follow(mia.seat, mia.token)
	late.in(room.Ended)
	mia.until("what a new feed has", func(room.View) bool { return reflect.DeepEqual(state(mia), state(late)) })
	if got := state(mia); len(got["log"].(object)["entries"].([]any)) < len(got["events"].(object)) {
		t.Errorf("the log is %v", got["log"])
	}
}
