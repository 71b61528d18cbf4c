// Package push sends messages by Web Push (RFC 8030), encrypted for the browser (RFC 8291).
package push

import (
	"context"
	"crypto/ecdh"
	"encoding/base64"
	"errors"
	"net/http"
	"slices"
	"time"

	webpush "github.com/SherClockHolmes/webpush-go"

	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/webhook"
)

const (
	contact    = "https://github.com/deliberd/deliberd" // VAPID's subject; Apple refuses one that is not a public address
	recordSize = 2048                                   // bytes to which every message is padded
	authSize   = 16                                     // bytes
)

// decode is nil for a text that is no base64url.
func decode(text string) []byte {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return nil
	}
	return raw
}

// Usable reports whether a message can be encrypted and signed with a subscription's keys.
func Usable(keys webhook.PushKeys) bool {
	_, public := ecdh.P256().NewPublicKey(decode(keys.P256DH))
	_, private := ecdh.P256().NewPrivateKey(decode(keys.VAPID))
	return errors.Join(public, private) == nil && len(decode(keys.Auth)) == authSize
}

// Send makes one request with a client of package outbound. The push service keeps the
// message for ttl while the device is offline.
func Send(ctx context.Context, client *http.Client, to webhook.AddPush, ttl time.Duration, body []byte) (*http.Response, error) {
	key, err := ecdh.P256().NewPrivateKey(decode(to.Keys.VAPID))
	if err != nil {
		return nil, err
	}
	subscription := &webpush.Subscription{Endpoint: to.URL, Keys: webpush.Keys{Auth: to.Keys.Auth, P256dh: to.Keys.P256DH}}
	return webpush.SendNotificationWithContext(ctx, slices.Clip(body), subscription, &webpush.Options{
		HTTPClient: outboundClient{client}, RecordSize: recordSize, Subscriber: contact, TTL: int(ttl.Seconds()), Urgency: webpush.UrgencyHigh,
		VAPIDPrivateKey: to.Keys.VAPID, VAPIDPublicKey: base64.RawURLEncoding.EncodeToString(key.PublicKey().Bytes()),
	})
}

// outboundClient sends as every delivery is sent: under the outbound policy, and without redirects.
type outboundClient struct{ client *http.Client }

func (c outboundClient) Do(r *http.Request) (*http.Response, error) { return httpout.Send(c.client, r) }
