//go:build e2e

package integration

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"image/jpeg"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/mcp/mcptest"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

func TestAPictureReachesOnlyItsRoomAndOutlivesItsNode(t *testing.T) {
	models := modeltest.New(t, modeltest.Models{"painter": func(r modeltest.Request) modeltest.Response {
		if strings.Contains(r.Prompt(), "logo") {
			return modeltest.Image([]byte("<svg/>"))
		}
		return modeltest.Image(modeltest.PNG(64, 48))
	}})
	s := newSite(t, 4, func(c *node.Config) {
		c.Rooms = node.RoomConfig{ImageModel: models.Spec("painter"), ImagePrice: 0.25, Budget: 10}
	})
	draft := get[coalitionstart.Proposal](s, "", "/v1/genesis/draft", object{"goal": "A fair for three people. We need a poster, a logo and a picture of a kestrel"}).Draft
	draft.Goal = "A spring fair"
	owner := get[coalitionstart.Started](s, "", "/v1/genesis/start", object{"draft": draft}).Owner
	mia := s.follow(owner.Participant, owner.Token)
	code := get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code
	people := []*person{mia, s.join(code, "Tom"), s.join(code, "Zoe")}
	sign(people...)
	mia.in(room.Brief)
	guest := func(kind string, roles ...string) (token string) {
		_, token = s.bringWithKeys(get[room.Invitations](s, mia.token, "/v1/invitations", object{"kind": kind}).Invitations[0].Link, mcptest.NewHTTP(), roles...)
		return token
	}
	agent, shop := guest("member", "member"), guest("business")
	mia.post("/v1/agent/vault", object{"values": object{"pet": "kestrel"}})
	for _, p := range people {
		p.skip()
	}
	v := settled(3, people...)
	checkTrees(t, v)
	result := func(word string) room.Result {
		return v.Results[slices.IndexFunc(v.Results, func(r room.Result) bool { return strings.Contains(r.Title, word) })]
	}
	if len(v.Results) != 1 {
		t.Errorf("a picture that failed or was held has a result: %v", v.Results)
	}
	if len(v.Stops) != 1 || v.Stops[0].To != "image" || v.Stops[0].Policy != "no-private-value-in-search" {
		t.Errorf("the stops are %v", v.Stops)
	}
	poster := result("poster")
	var data struct {
		Hash, Alt, Prompt, Width, Height string
		Image                            struct{ Src string }
	}
	_ = json.Unmarshal(poster.Data, &data)
	if needOf(v, "image").ID == "" || poster.Kind != "image" || data.Width != "64" || data.Height != "48" || data.Alt == "" || data.Image.Src != "/v1/room/media/"+data.Hash {
		t.Fatalf("the poster is a %s: %s", poster.Kind, poster.Data)
	}
	prompts := models.Requests("painter")
	for _, r := range prompts {
		if r.Prompt() != data.Prompt && r.Prompt() != v.Needs[1].Title+"\nPurpose: A spring fair" {
			t.Errorf("a prompt is %q", r.Prompt())
		}
	}
	mia.mu.Lock()
	ended := 0.0 // an election may repeat a call, or lose the record of its end
	for _, e := range mia.state.(object)["events"].(object) {
		if call := e.(object)["payload"].(object); call["tool"] == "model:image" && call["status"] != "started" {
			ended++
		}
	}
	if spent := mia.state.(object)["cost_meter"].(object)["spent"].(float64); spent < 0.25*ended || spent > 0.25*float64(len(prompts)) {
		t.Errorf("%d pictures have cost %v", len(prompts), spent)
	}
	mia.mu.Unlock()

	if status, file := s.call(agent, data.Image.Src, nil); status != 200 {
		t.Errorf("a member with its own keys gets %d %.100q", status, file)
	}
	s.refuses(shop, data.Image.Src, nil, 404, "not_found")
	s.refuses("", data.Image.Src, nil, 401, "unauthenticated")
	s.refuses(s.start("Another fair", "", "").token, data.Image.Src, nil, 404, "not_found")
	s.refuses(mia.token, "/v1/room/media/"+strings.Repeat("0", 64), nil, 404, "not_found")
	mia.post("/v1/coalition/dissolve", object{})
	doomed := -1
	for doomed < 0 {
		doomed = s.cluster.Leader(t.Context())
	}
	survivors := slices.Delete(s.cluster.URLs(), doomed, doomed+1)
	if err := s.cluster.Kill(doomed); err != nil {
		t.Fatal(err)
	}
	for i, url := range survivors {
		status, file := (&site{t: t, url: url}).call(people[i].token, data.Image.Src, nil)
		if _, err := jpeg.Decode(bytes.NewReader(file)); err != nil || fmt.Sprintf("%x", sha256.Sum256(file)) != data.Hash {
			t.Fatalf("%s: %d %.100q: %v", url, status, file, err)
		}
	}
}
