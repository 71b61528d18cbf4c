package webhooks

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	webpush "github.com/deliberd/deliberd/internal/service/push"
	"github.com/deliberd/deliberd/webhook"
)

const pushSeconds = 3600 // for which a push service keeps a message for a device that is offline

// askedBy maps the events that can put a request into an inbox to the start of the kind that answers it.
var askedBy = map[string]string{
	"acp.submitted": "acp.respond", "acp.decided": "acp.resolve", "agora.proposed": "agora.",
	"deliberatic.opened": "deliberatic.", "deliberatic.escalated": "deliberatic.review",
}

// pushMessage names a request, and has nothing of its content.
type pushMessage struct {
	Kind    string `json:"kind"` // the protocol, or "test"
	Subject string `json:"subject,omitempty"`
	From    string `json:"from,omitempty"`
	Call    bool   `json:"call,omitempty"` // it is a tool call
}

// push makes the message for an event whose request still waits for the webhook's owner; nil for any other.
func push(w webhook.Webhook, l Leaf) ([]byte, error) {
	if l.Type == webhook.TestedEvent && l.Subject == w.ID {
		return json.Marshal(pushMessage{Kind: "test"})
	}
	kind, asks := askedBy[l.Type]
	if !asks || l.Asks == nil || !slices.Contains(l.To, w.Owner) {
		return nil, nil
	}
	inbox, err := l.Asks(w.Owner)
	for _, a := range inbox {
		if protocol, _, _ := strings.Cut(kind, "."); a.Subject == l.Subject && strings.HasPrefix(a.Kind, kind) && a.From != w.Owner {
			return json.Marshal(pushMessage{protocol, a.Subject, a.From, a.Call != nil})
		}
	}
	return nil, err
}

func (s *Sender) pushed(ctx context.Context, to webhook.Webhook, _ webhook.ID, body []byte) (*http.Response, error) {
	return webpush.Send(ctx, s.client, webhook.AddPush{URL: to.URL, Keys: *to.Push}, pushSeconds*time.Second, body)
}
