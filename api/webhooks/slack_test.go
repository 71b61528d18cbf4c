package webhooks

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/webhook"
)

var active = regexp.MustCompile("[<>&`\x1b\u202e]|://|(^|[^A-Za-z0-9])@")

// and is what joins two commands, also where a message is cut.
var and = regexp.MustCompile(" && | &&?…$")

// FuzzSlackMessage wants no text to leave its code block, mention, link, or exceed the limits.
func FuzzSlackMessage(f *testing.F) {
	f.Add("```\n<!channel> @here _@all @@ada <https://a.example|b> [a](http://a.example) &lt; \x1b\u202e")
	f.Add("a && @here && && &&lt; && <!here>")
	f.Add(strings.Repeat("<😀", 3000))
	f.Add(strings.Repeat("😀", 3000))
	f.Fuzz(func(t *testing.T, text string) {
		body, err := notice{"Head", []string{text, text, text, text, text, text, "x"}}.body("https://a.example/", plainCommands)
		var m struct {
			Text   string
			Blocks []struct{ Text struct{ Type, Text string } }
		}
		if err != nil || json.Unmarshal(body, &m) != nil {
			t.Fatal(err)
		}
		details := m.Blocks[1].Text
		if m.Text != "Head. <https://a.example/|Open in the console>\n```\n"+details.Text+"\n```" || details.Type != "plain_text" ||
			active.MatchString(plain(text)) || active.MatchString(and.ReplaceAllString(details.Text, " ")) ||
			strings.Count(details.Text, "\n") > 6 || len(utf16.Encode([]rune(details.Text))) > 3000 {
			t.Errorf("%s", body)
		}
	})
}

func TestAReceiverThatAsksForAPauseGetsIt(t *testing.T) {
	t.Parallel()
	calls := make(chan time.Time, 100)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		calls <- time.Now()
		w.Header().Set("Retry-After", "1")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer web.Close()
	c := newCluster(t)
	c.add("a", web.URL, webhook.Webhook{Form: webhook.Slack})
	c.emit("bounce.started x")
	defer run(c.node("one", outbound.Policy{Private: true}))()
	if first := <-calls; (<-calls).Sub(first) < time.Second {
		t.Error("the second request came early")
	}
}

func TestANoticeNamesAnEmergencyAndLeavesOutARestrictedAction(t *testing.T) {
	l := Leaf{Query: func(string, string, []byte) ([]byte, error) {
		return json.RawMessage(`{"proposerId":"bot","proposal":{"action":{"ship":"nightjar"}},"panel":{"restricted":true}}`), nil
	}}
	l.Type, l.Subject, l.Data = "agora.resolved", "bot/r", json.RawMessage(`{"approval":{"emergency":{"id":"dee"}}}`)
	body, err := slack(webhook.Webhook{Owner: "ada"}, l)
	if text := string(body); err != nil || !strings.Contains(text, "EMERGENCY") || !strings.Contains(text, "by dee") || strings.Contains(text, "nightjar") {
		t.Error(text, err)
	}
}
