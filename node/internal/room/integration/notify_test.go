package integration

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/pushtest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

const notifyPath = "/v1/room/notify"

func (p *person) subscribe(status int) *pushtest.Service {
	service := pushtest.New(p.t, status)
	p.post(notifyPath, object{"url": service.URL, "keys": service.Keys()})
	return service
}

// pushed checks the next message, without the fields that only address it.
func (p *person) pushed(service *pushtest.Service, want string) {
	p.t.Helper()
	p.until("the push message "+want, func(room.View) bool { return len(service.Messages) > 0 })
	var got object
	if err := json.Unmarshal([]byte(<-service.Messages), &got); err != nil || got["seat"] != p.seat || len(fmt.Sprint(got["room"])) != 26 || got["kind"] != "room" {
		p.t.Fatalf("the message is %v: %v", got, err)
	}
	for _, field := range []string{"kind", "room", "seat"} {
		delete(got, field)
	}
	if fmt.Sprint(got) != "map["+want+"]" {
		p.t.Fatalf("got %v, want %s", got, want)
	}
}

func TestAMemberIsNotifiedOnceOfEachWaitThePlanAndANewTime(t *testing.T) {
	testmode.E2E(t)
	stuck := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
	}))
	t.Cleanup(stuck.Close)
	s := newSite(t, 3, func(*node.Config) {})
	doomed := -1
	for doomed < 0 {
		doomed = s.cluster.Leader(t.Context())
	}
	s.url = s.cluster.URLs()[(doomed+1)%3]
	all := s.dinner(2, inDays(8), "car", "cake")
	mia, tom := all[0], all[1]
	tom.can("s1")
	off := tom.subscribe(http.StatusCreated)
	tom.post(notifyPath, object{"url": off.URL})
	tom.post(notifyPath, object{"url": stuck.URL, "keys": off.Keys()})
	gone, busy, phone := tom.subscribe(http.StatusGone), tom.subscribe(http.StatusTooManyRequests), tom.subscribe(http.StatusCreated)
	mia.can("s1")
	for _, service := range []*pushtest.Service{phone, gone, busy, busy} {
		tom.pushed(service, "waits:true")
	}
	mia.consent(mia.asked("plan", 1))
	if err := s.cluster.Kill(doomed); err != nil {
		t.Fatal(err)
	}
	mia.post("/v1/room/say", room.SayRequest{Text: "Well?"})
	tom.consent(tom.asked("plan", 1))
	tom.pushed(phone, "news:agreed waits:true")
	settled(2, all...)
	mia.post("/v1/room/times", object{"times": inDays(6)})
	tom.pushed(phone, "news:time waits:true")

	tom = s.follow(tom.seat, get[room.Reissued](s, mia.token, "/v1/room/reissue", object{"seat": tom.seat}).Token)
	laptop := tom.subscribe(http.StatusCreated)
	mia.post("/v1/room/times", object{"times": inDays(5)})
	tom.pushed(laptop, "news:time waits:true")
	if len(off.Messages)+len(gone.Messages)+len(phone.Messages) > 0 {
		t.Errorf("ended subscriptions have got %d, %d and %d messages", len(off.Messages), len(gone.Messages), len(phone.Messages))
	}
}

func TestABadOrPrivateSubscriptionIsRefused(t *testing.T) {
	s := newSite(t, 1, func(c *node.Config) { c.WebhookNetworks = nil })
	mia, service := s.start("Dinner for two", "", "Mia"), pushtest.New(t, http.StatusCreated)
	short := service.Keys()
	short.Auth = "AA"
	for _, c := range []struct {
		body object
		want string
	}{
		{object{}, "no push subscription"},
		{object{"url": service.URL, "keys": short}, "no push subscription"},
		{object{"url": service.URL, "keys": service.Keys()}, "does not send to this address"},
	} {
		if status, text := s.call(mia.token, notifyPath, c.body); status != 422 || !strings.Contains(string(text), c.want) {
			t.Errorf("%v: %d %s", c.body, status, text)
		}
	}
}
