//go:build e2e

package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/webhook"
)

// chatChannel is an incoming webhook of Slack or Mattermost.
type chatChannel struct {
	*testing.T
	url      string
	messages chan string
}

func newChatChannel(t *testing.T) chatChannel {
	messages := make(chan string, 100)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m struct{ Text string }
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		messages <- m.Text
	}))
	t.Cleanup(server.Close)
	return chatChannel{t, server.URL, messages}
}

// next wants the next message to have some parts, and to lack one.
func (c chatChannel) next(without string, parts ...string) {
	c.Helper()
	waitUntil(c.T, "a message arrives", func() bool { return len(c.messages) > 0 })
	text := <-c.messages
	for _, part := range parts {
		if !strings.Contains(text, part) || strings.Contains(text, without) {
			c.Errorf("want %q, and no %q, in %s", part, without, text)
		}
	}
}

func TestATeamsChannelHearsOfTheRequestsThatNeedAColleague(t *testing.T) {
	o := newOffice(t)
	earlier, operators, leads := newChatChannel(t), newChatChannel(t), newChatChannel(t)
	kims, kim := o.hire("kim", "--lead", "--yes")
	lees, lee := o.hire("lee")

	o.do("webhook", "slack", earlier.url)
	o.do("webhook", "slack", operators.url)
	o.prints("name the command", "webhook", "slack", operators.url, "--commands")
	o.prints("leave out the command", "webhook", "slack", operators.url, "--team")
	o.prints("unchanged", "webhook", "slack", operators.url, "--team", "--json")
	o.prints("chat connected with commands", "activity", "--json")
	kims.fails("incoming webhook", "webhook", "slack", "general")
	kims.prints("/#/chat?team=commands&url="+url.QueryEscape(leads.url), "webhook", "slack", leads.url, "--commands")
	kim.send("webhook.add_slack", webhook.AddSlack{URL: leads.url, Console: "https://console.example", Team: webhook.Commands})

	own := lees.hook(lees.bash("npm publish"))
	lee.approve()
	<-own
	earlier.next("npm", "A decision needs votes", "(classified)")

	merge := lees.hook(lees.bash("gh pr merge 7 --body '<!channel> @all' && ls"))
	leads.next("@all", "A request needs approval by 20", "<https://console.example/#/decisions/agora/lee-laptop/",
		"asked: kim\nfrom: lee-laptop, the agent of lee\nproject: ", "command: gh pr merge 7", " && ls")
	operators.next("gh pr", "asked: kim\n", "change: ")
	kim.approve()
	<-merge
	leads.next("<!", "A request was approved", "answered by: kim\n", "command: gh pr merge 7")
	operators.next("gh pr", "A request was approved", "answered by: kim\n")
}
