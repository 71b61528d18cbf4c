package gate_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/webhook"
)

func TestAChannelHearsOnceThatACallWaitsAndOnceHowItEnds(t *testing.T) {
	c := newCluster(t, 1)
	messages := make(chan string, 100)
	channel := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m struct{ Text string }
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil || r.Header.Get("Content-Type") != "application/json" {
			t.Errorf("%v, %v", r.Header, err)
		}
		messages <- m.Text
	}))
	t.Cleanup(channel.Close)
	next := func(want ...string) string {
		t.Helper()
		text := <-messages
		for _, part := range want {
			if !strings.Contains(text, part) {
				t.Errorf("no %q in %s", part, text)
			}
		}
		return text
	}
	hook := do(t, c, "eve", webhook.KindAddSlack, webhook.AddSlack{URL: channel.URL, Console: "https://console.example/"})
	do(t, c, "eve", webhook.KindTest, webhook.Named{Webhook: hook.ID})
	next("test message")

	id := c.gate(t, kimDecides).connect(nil).attempt(`{"path":"<!channel> a@b.example"}`).subject
	next("A tool call needs a person's approval by 20", "<https://console.example/#/decisions/acp/"+id+"|", "files: write\nfrom eve\n"+`  path = "\u003c!channel\u003e a@b.example"`)
	do(t, c, "kim", acp.KindResolve, acp.ResolveBody{ProposalID: id, Outcome: acp.Approved})
	next("A tool call has ended: approved", "decided by kim")

	id = c.gate(t, "acp: {domain: ops.files, quorum: 3}").connect(nil).attempt(`{}`).subject
	next("needs responses")
	do(t, c, "kim", acp.KindEscalate, acp.EscalateBody{ProposalID: id})
	next("needs a person's approval")
	do(t, c, "kim", acp.KindResolve, acp.ResolveBody{ProposalID: id, Outcome: acp.Approved})
	next("A tool call has ended: not approved")

	id = c.gate(t, adaDecides).connect(nil).attempt(`{}`).subject
	next("A tool call needs votes by 20", "/decisions/agora/"+id+"|", "to answer: deliberd approve "+id+"\n")
	c.vote(t, id, "ada:no")
	next("has ended: rejected")

	c.gate(t, "deliberatic: {participants: [ada, ben, cyd]}").connect(nil).attempt(`{}`)
	next("A tool call needs positions", "files: write")
	c.gate(t, "acp: {domain: ops.files, quorum: 1, classification: 1}").connect(nil).attempt(`{"path":"secret"}`)
	if text := next("needs responses", "(classified)"); strings.Contains(text, "secret") {
		t.Error(text)
	}
}
