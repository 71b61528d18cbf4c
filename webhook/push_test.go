package webhook_test

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

type object = map[string]any

var base64url = base64.RawURLEncoding

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// pushService is a push service and the browser behind it. It shares no code with the sender's library.
type pushService struct {
	*httptest.Server
	browser, vapid *ecdh.PrivateKey
	auth           []byte
	messages       chan string
}

func newPushService(t *testing.T, status int) *pushService {
	s := &pushService{browser: must(ecdh.P256().GenerateKey(rand.Reader)), vapid: must(ecdh.P256().GenerateKey(rand.Reader)), auth: []byte(rand.Text()[:16]), messages: make(chan string, 64)}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		message, err := s.decrypt(body)
		if err := errors.Join(err, s.authorize(r.Header.Get("Authorization"))); err != nil {
			t.Error(err)
		}
		if r.Header.Get("Content-Encoding") != "aes128gcm" || r.Header.Get("TTL") == "" || len(body) != 2048 {
			t.Errorf("%d bytes with %v", len(body), r.Header)
		}
		s.messages <- message
		w.WriteHeader(status)
	}))
	t.Cleanup(func() { s.CloseClientConnections(); s.Close() })
	return s
}

// decrypt follows RFC 8291 §3.4, for the single record of RFC 8188 §2.
func (s *pushService) decrypt(body []byte) (string, error) {
	if len(body) < 86 || body[20] != 65 {
		return "", fmt.Errorf("no aes128gcm header: %x", body)
	}
	salt, senderKey, record := body[:16], body[21:86], body[86:]
	sender, err := ecdh.P256().NewPublicKey(senderKey)
	if err != nil {
		return "", err
	}
	ikm := must(hkdf.Key(sha256.New, must(s.browser.ECDH(sender)), s.auth, "WebPush: info\x00"+string(s.browser.PublicKey().Bytes())+string(senderKey), 32))
	key := must(hkdf.Key(sha256.New, ikm, salt, "Content-Encoding: aes128gcm\x00", 16))
	nonce := must(hkdf.Key(sha256.New, ikm, salt, "Content-Encoding: nonce\x00", 12))
	padded, err := must(cipher.NewGCM(must(aes.NewCipher(key)))).Open(nil, nonce, record, nil)
	message, delimited := bytes.CutSuffix(bytes.TrimRight(padded, "\x00"), []byte{2})
	if err == nil && !delimited {
		err = errors.New("the record has no final delimiter")
	}
	return string(message), err
}

// authorize follows RFC 8292: the token is signed by the subscription's key, for this service, and lasts at most a day.
func (s *pushService) authorize(header string) error {
	public := s.vapid.PublicKey().Bytes()
	token, named := strings.CutSuffix(strings.TrimPrefix(header, "vapid t="), ", k="+base64url.EncodeToString(public))
	parts := strings.Split(token, ".")
	if !named || len(parts) != 3 {
		return fmt.Errorf("not the subscription's key: %s", header)
	}
	var jwt struct {
		Alg, Aud, Sub string
		Exp           int64
	}
	for _, part := range parts[:2] {
		if err := json.Unmarshal(must(base64url.DecodeString(part)), &jwt); err != nil {
			return err
		}
	}
	signature, digest := must(base64url.DecodeString(parts[2])), sha256.Sum256([]byte(parts[0]+"."+parts[1]))
	key := must(ecdsa.ParseUncompressedPublicKey(elliptic.P256(), public))
	if len(signature) != 64 || !ecdsa.Verify(key, digest[:], new(big.Int).SetBytes(signature[:32]), new(big.Int).SetBytes(signature[32:])) {
		return errors.New("the token's signature is wrong")
	}
	if left := time.Until(time.Unix(jwt.Exp, 0)); jwt.Alg != "ES256" || jwt.Aud != s.URL || !strings.HasPrefix(jwt.Sub, "https://") || left <= 0 || left > 24*time.Hour {
		return fmt.Errorf("the token says %+v", jwt)
	}
	return nil
}

// lab is one node with the agents ada and ben and the person kim, all with a grant in ops.
type lab struct {
	*testing.T
	clients map[string]*client.Client
}

func newLab(t *testing.T, tune func(int, *node.Config)) lab {
	cluster := testcluster.Start(t, embedded.Config{Tune: tune})
	l := lab{t, map[string]*client.Client{"op": must(cluster.Client(cluster.Operator()))}}
	for id, kind := range map[string]machine.PrincipalKind{"ada": machine.Agent, "ben": machine.Agent, "kim": machine.Human} {
		me := must(client.NewIdentity(id))
		me.Cluster = cluster.Operator().Cluster
		l.do("op", "registry.register", must(registry.NewRegister(me.Cluster, embedded.OperatorID, id, kind, id, me.Key())))
		l.do("op", "registry.grant", object{"principal": id, "pattern": "ops", "authority": 1, "trust": 1})
		l.clients[id] = must(cluster.Client(me))
	}
	return l
}

// do returns the action's id.
func (l lab) do(who, kind string, body any) string {
	l.Helper()
	answer, err := l.clients[who].Do(l.Context(), kind, body)
	if err != nil {
		l.Fatalf("%s: %v", kind, err)
	}
	return answer.ActionID
}

func (l lab) subscribe(s *pushService) (id string) {
	keys := webhook.PushKeys{P256DH: base64url.EncodeToString(s.browser.PublicKey().Bytes()), Auth: base64url.EncodeToString(s.auth), VAPID: base64url.EncodeToString(s.vapid.Bytes())}
	return l.do("kim", "webhook.add_push", webhook.AddPush{URL: s.URL + "/send/1", Keys: keys})
}

// problem waits until the delivery to one of kim's webhooks has failed.
func (l lab) problem(id string) webhook.Webhook {
	for ; ; time.Sleep(20 * time.Millisecond) {
		var list webhook.List
		if err := l.clients["kim"].Query(l.Context(), "webhook.list", object{}, &list); err != nil {
			l.Fatal(err)
		}
		for _, w := range list.Webhooks {
			if w.ID == id && w.Problem != "" {
				return w
			}
		}
	}
}

func TestNoResponseHasThePushKeys(t *testing.T) {
	t.Parallel()
	l := newLab(t, nil)
	id := l.subscribe(newPushService(t, http.StatusCreated))
	for _, kind := range []string{"webhook.resume", "webhook.remove"} {
		if answer := must(l.clients["kim"].Do(l.Context(), kind, webhook.Named{Webhook: id})); bytes.Contains(answer.Result, []byte("vapid")) {
			t.Errorf("%s: %s", kind, answer.Result)
		}
	}
}

func TestEachRequestThatWaitsIsPushedOnceWithoutItsArguments(t *testing.T) {
	t.Parallel()
	l, service := newLab(t, nil), newPushService(t, http.StatusCreated)
	l.subscribe(service)
	message := func(kind, subject, more string) string {
		return fmt.Sprintf(`{"kind":%q,"subject":%q,"from":"ada"%s}`, kind, subject, more)
	}
	call := object{"type": "tool_call", "id": "01MAN9CEQ5CKTNQDXZYDECJA5W", "server": "files", "tool": "shell", "arguments": object{"command": "make secret"}}
	vote := func(by, id string, voters ...string) {
		l.do(by, "agora.propose", object{"id": id, "action": object{"title": "secret"}, "voters": voters, "quorum": object{"type": "count", "value": 1}, "autoEvaluate": true})
	}
	// Deliveries are in order, so the push for a further vote ends what has been sent so far.
	expect := func(what string, want ...string) {
		t.Helper()
		last := rand.Text()
		vote("ada", last, "kim")
		var got []string
		for pushed := <-service.messages; !strings.Contains(pushed, last); pushed = <-service.messages {
			got = append(got, pushed)
		}
		l.do("kim", "agora.vote", object{"roundId": "ada/" + last, "choice": "no"})
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s: got %v, want %v", what, got, want)
		}
	}

	escalated := l.do("ada", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": call, "quorum": 1, "escalate_policy": "approval"})
	expect("an escalated proposal", message("acp", escalated, `,"call":true`))
	l.do("kim", "acp.resolve", object{"proposal_id": escalated, "outcome": "approved"})
	expect("its end")
	review := l.do("ada", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": call, "quorum": 2})
	expect("a review", message("acp", review, `,"call":true`))
	vote("ada", "one", "kim", "ben")
	expect("a vote", message("agora", "ada/one", ""))
	round := l.do("ada", "deliberatic.open", object{"title": "secret", "participants": []string{"ada", "ben", "kim"}})
	expect("a debate", message("deliberatic", round, ""))
	vote("ada", "two", "ben")
	vote("kim", "own", "kim", "ben")
	expect("the votes of others, and kim's own")

	l.do("kim", "acp.respond", object{"proposal_id": review, "response_type": "endorse", "confidence": 1})
	l.do("kim", "agora.vote", object{"roundId": "ada/one", "choice": "yes"})
	l.do("kim", "deliberatic.decline", object{"round": round, "reason": "away"})
	service = newPushService(t, http.StatusCreated)
	l.do("kim", "webhook.resume", object{"webhook": l.subscribe(service), "after": 0})
	expect("requests that are answered before their delivery")
}

func TestAPushWebhookIsPausedWhenItsSubscriptionHasEnded(t *testing.T) {
	t.Parallel()
	l, ids := newLab(t, nil), map[int]string{}
	for _, status := range []int{http.StatusNotFound, http.StatusGone, http.StatusForbidden} {
		ids[status] = l.subscribe(newPushService(t, status))
		l.do("kim", "webhook.test", webhook.Named{Webhook: ids[status]})
	}
	for status, want := range map[int]string{http.StatusNotFound: webhook.Gone, http.StatusGone: webhook.Gone, http.StatusForbidden: "status_403"} {
		if w := l.problem(ids[status]); w.Problem != want || w.Paused != (want == webhook.Gone) {
			t.Errorf("%d: %s, paused: %t", status, w.Problem, w.Paused)
		}
	}
}

func TestAPushServiceAtAPrivateAddressIsRefusedByDefault(t *testing.T) {
	t.Parallel()
	l, service := newLab(t, func(_ int, c *node.Config) { c.WebhookNetworks = nil }), newPushService(t, http.StatusCreated)
	id := l.subscribe(service)
	l.do("kim", "webhook.test", webhook.Named{Webhook: id})
	if w := l.problem(id); w.Problem != "private_address" || len(service.messages) > 0 {
		t.Errorf("%s, and %d messages", w.Problem, len(service.messages))
	}
}
