package webhooks

import (
	"context"
	"crypto/ecdh"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	webpush "github.com/SherClockHolmes/webpush-go"

	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/webhook"
)

const (
	pushSeconds = 3600                                   // for which a push service keeps a message for a device that is offline
	pushContact = "https://github.com/deliberd/deliberd" // VAPID's subject; Apple refuses one that is not a public address
	pushRecord  = 2048                                   // bytes to which every message is padded
)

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

// pushed sends a message by Web Push (RFC 8030), encrypted for the browser (RFC 8291).
func (s *Sender) pushed(ctx context.Context, to webhook.Webhook, _ webhook.ID, body []byte) (*http.Response, error) {
	seed, _ := base64.RawURLEncoding.DecodeString(to.Push.VAPID) // the next line refuses what is left
	key, err := ecdh.P256().NewPrivateKey(seed)
	if err != nil {
		return nil, err
	}
	subscription := &webpush.Subscription{Endpoint: to.URL, Keys: webpush.Keys{Auth: to.Push.Auth, P256dh: to.Push.P256DH}}
	return webpush.SendNotificationWithContext(ctx, slices.Clip(body), subscription, &webpush.Options{
		HTTPClient: outboundClient{s.client}, RecordSize: pushRecord, Subscriber: pushContact, TTL: pushSeconds, Urgency: webpush.UrgencyHigh,
		VAPIDPrivateKey: to.Push.VAPID, VAPIDPublicKey: base64.RawURLEncoding.EncodeToString(key.PublicKey().Bytes()),
	})
}

// outboundClient sends as every delivery is sent: under the outbound policy, and without redirects.
type outboundClient struct{ client *http.Client }

func (c outboundClient) Do(r *http.Request) (*http.Response, error) { return httpout.Send(c.client, r) }
