package webhooks

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	webpush "github.com/deliberd/deliberd/internal/service/push"
	"github.com/deliberd/deliberd/webhook"
)

const pushSeconds = 3600 // for which a push service keeps a message for a device that is offline

// askedBy maps the events that can put a request into an inbox to the start of the kind that answers it.
var askedBy = map[string]string{
	"acp.submitted": "acp.respond", "acp.decided": "acp.resolve", "agora.proposed": "agora.",
	"deliberatic.opened": "deliberatic.", "deliberatic.escalated": "deliberatic.review",
}

// titleLength is in characters. With it, the longest message fits into one record.
const titleLength = 200

// pushMessage names a request. Of its content it has only the title of a coding agent's call, as the
// recipient's own inbox shows it.
type pushMessage struct {
	Kind    string `json:"kind"` // the protocol, or "test"
	Subject string `json:"subject,omitempty"`
	From    string `json:"from,omitempty"`
	Call    bool   `json:"call,omitempty"` // it is a tool call
	Title   string `json:"title,omitempty"`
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
			message := pushMessage{Kind: protocol, Subject: a.Subject, From: a.From}
			if a.Call != nil {
				message.Call, message.Title = true, toolcall.Cut(a.Call.Title, titleLength)
			}
			return json.Marshal(message)
		}
	}
	return nil, err
}

func (s *Sender) pushed(ctx context.Context, to webhook.Webhook, _ webhook.ID, body []byte) (*http.Response, error) {
	return webpush.Send(ctx, s.client, webhook.AddPush{URL: to.URL, Keys: *to.Push}, pushSeconds*time.Second, body)
}
