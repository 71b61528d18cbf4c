package releases_test

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/base64"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

func TestTodaysNodeContinuesTheRestoredClusterAndThePushSubscriptionOfEveryRelease(t *testing.T) {
	t.Parallel()
	forEachRelease(t, releases.Restored, func(f *fixture) {
		if records := f.genesis.Succession["operator"].Records; len(records) != 2 {
			f.t.Errorf("the genesis has the key succession %v, want two records", records)
		}
		pushed := f.servePushes()
		c := f.start()
		c.awaitService()
		c.compareQueries()
		c.upgrade() // with the operator's last key
		c.finishOpenDecisions()
		if f.Requests != nil {
			c.askAgainAfterVoiding()
		}

		proposed := c.Do("ada", "agora.propose", object{
			"action": object{"type": "deploy"}, "voters": []string{"kim"}, "quorum": object{"type": "count", "value": 1},
		})
		select {
		case body := <-pushed:
			message := f.decryptPush(body)
			if want := session.Field(proposed.Result, "roundId"); session.Field(message, "subject") != want {
				f.t.Errorf("kim's browser got the message %s, want one about %s", message, want)
			}
		case <-c.Ctx.Done():
			f.t.Fatalf("kim's browser got no message: %s", c.Read("kim", "webhook.list", object{}))
		}
	})
}

// servePushes plays the push service, and returns the bodies that it gets. The log fixes its
// address, so it waits while another run of this test listens there.
func (f *fixture) servePushes() <-chan []byte {
	ctx, cancel := context.WithTimeout(f.t.Context(), 2*time.Minute)
	defer cancel()
	var listener net.Listener
	(&session.Session{Ctx: ctx, Fatalf: f.t.Fatalf}).Await(func() (err error) {
		listener, err = net.Listen("tcp", f.Push.Address)
		return err
	})
	bodies := make(chan []byte)
	service := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		signer := "k=" + base64.RawURLEncoding.EncodeToString(f.Push.VAPID)
		body, err := io.ReadAll(r.Body)
		if err != nil || r.URL.Path != f.Push.Path || !strings.HasSuffix(r.Header.Get("Authorization"), signer) {
			f.t.Errorf("got a message for %s with %v (%v), want the stored path and VAPID key", r.URL, r.Header, err)
		}
		select {
		case bodies <- body:
			w.WriteHeader(http.StatusCreated)
		case <-r.Context().Done():
		}
	})}
	go service.Serve(listener)
	f.t.Cleanup(func() { service.Close() })
	f.receivers = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	return bodies
}

// decryptPush reads a message of one record with the browser's stored keys, by RFC 8291 §3.4.
func (f *fixture) decryptPush(body []byte) []byte {
	const saltEnd, keyStart, keyEnd = 16, 21, 86
	if len(body) < keyEnd {
		f.t.Fatalf("the message %x has no header", body)
	}
	browser, err := ecdh.P256().NewPrivateKey(f.Push.Key)
	f.must(err)
	sender, err := ecdh.P256().NewPublicKey(body[keyStart:keyEnd])
	f.must(err)
	shared, err := browser.ECDH(sender)
	f.must(err)
	derive := func(secret, salt []byte, info string, size int) []byte {
		key, err := hkdf.Key(sha256.New, secret, salt, info, size)
		f.must(err)
		return key
	}
	secret := derive(shared, f.Push.Auth, "WebPush: info\x00"+string(browser.PublicKey().Bytes())+string(sender.Bytes()), 32)
	block, err := aes.NewCipher(derive(secret, body[:saltEnd], "Content-Encoding: aes128gcm\x00", 16))
	f.must(err)
	gcm, err := cipher.NewGCM(block)
	f.must(err)
	padded, err := gcm.Open(nil, derive(secret, body[:saltEnd], "Content-Encoding: nonce\x00", 12), body[keyEnd:], nil)
	f.must(err)
	return bytes.TrimRight(padded, "\x02\x00")
}
