package integration

import (
	"net/http"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

func TestRepeatedRequestsActOnceAndContradictoryOnesAreRefused(t *testing.T) {
	s := newSite(t, 1, func(*node.Config) {})
	mia := s.start("Three people need a hall and a budget", "", "Mia")
	link := get[room.Door](s, mia.token, "/v1/coalition/door", nil).Link
	s.refuses("", "/v1/door/join", object{}, 422, "malformed")
	s.refuses("", "/v1/invitations/accept", object{}, 422, "malformed")
	s.refuses("", "/v1/door/join", object{"code": "AAAA-AAAA", "card": nil}, 404, "not_found") // null is no card
	joined := get[room.Joined](s, "", "/v1/invitations/accept", room.AcceptRequest{Invitation: link, DisplayName: "Zoe"})
	sign(mia, s.join(link, "Tom"), s.follow(joined.Participant, joined.Token))

	mia.in(room.Brief)
	s.refuses(mia.token, "/v1/room/brief", object{"question_id": "hours", "value": 2, "skip": true}, 422, "schema_invalid")
	s.refuses(mia.token, "/v1/room/say", room.SayRequest{Text: "Hello", Via: "fax"}, 422, "malformed")
	for range 2 {
		mia.skip()
		for _, text := range []string{"Write to mia@example.org", "Hello"} {
			req := must(http.NewRequestWithContext(t.Context(), http.MethodPost, s.url+"/v1/room/say", strings.NewReader(`{"text": "`+text+`"}`)))
			req.Header = http.Header{"Authorization": {"Bearer " + mia.token}, "Content-Type": {"application/json"}, "Idempotency-Key": {"one"}}
			must(http.DefaultClient.Do(req)).Body.Close()
		}
	}
	mia.post("/v1/room/say", room.SayRequest{Text: "That is all"})
	v := mia.until("her last words", func(v room.View) bool { return len(v.Talk) > 0 && v.Talk[len(v.Talk)-1].Text == "That is all" })
	if skips := strings.Count(mia.log(), `\"brief\":1`); len(v.Talk) != 2 || len(v.Stops) != 1 || skips != 1 {
		t.Errorf("the talk is %v, the stops are %v, and she skipped %d times", v.Talk, v.Stops, skips)
	}
}
