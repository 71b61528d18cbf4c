package node

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

// heard collects what is sent to the webhooks of agents, by name.
type heard struct {
	sync.Mutex
	told map[string]string
}

func (h *heard) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	text, _ := io.ReadAll(r.Body)
	h.Lock()
	defer h.Unlock()
	h.told[r.URL.Path] += string(text)
}

func (h *heard) by(name string) string {
	h.Lock()
	defer h.Unlock()
	return h.told["/"+name]
}

func TestAWebhookTellsWhatItsOwnerMayReadWhileHeIsAMember(t *testing.T) {
	h := &heard{told: map[string]string{}}
	server := httptest.NewServer(h)
	defer server.Close()
	defer server.CloseClientConnections()
	y := &fixture{solo: founded(t)}
	y.cfg.WebhookNetworks = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	y.start()
	for _, name := range []string{"ada", "ben", "cyd"} {
		y.Register(name)
		y.Do("op", "registry.grant", registry.Grant{Principal: name, Pattern: "ops", Authority: registry.NewDecimal("1"), Trust: registry.NewDecimal("1")})
		y.Do(name, string(webhook.KindAdd), webhook.Add{URL: server.URL + "/" + name})
	}
	observe := func(text string) string {
		return y.Do("ada", "acp.submit", object{"type": "observation", "domain": "ops", "payload": object{"text": text}}).ActionID
	}
	hears := func(name, what string) {
		y.Helper()
		y.Await(func() bool { return strings.Contains(h.by(name), what) })
	}
	y.Do("op", "acp.configure", object{"clearances": []object{{"principal": "ben", "level": 1}}})
	id := y.Do("ada", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": object{}, "quorum": 2, "classification": 1}).ActionID
	y.Do("ben", "acp.respond", object{"proposal_id": id, "response_type": "challenge", "confidence": 1, "reason": "hush"})
	last := observe("one")
	for name, cleared := range map[string]bool{"ben": true, "cyd": false} {
		hears(name, last)
		if strings.Contains(h.by(name), "hush") != cleared {
			t.Errorf("%s is told of it: %t", name, !cleared)
		}
	}
	y.Do("op", "registry.revoke", registry.Revoke{ID: "cyd", Reason: "left"})
	last = observe("two")
	hears("ben", last)
	if strings.Contains(h.by("cyd"), last) {
		t.Error("who has left is told on")
	}

	res, err := http.Get(y.Node.URL() + keysOfWebhooks)
	y.Must(err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	y.Must(err)
	key, err := webhookKey(y.Node.parts.Keys.Identity)
	y.Must(err)
	if !strings.Contains(string(text), `"key":"`+key.Public().X()+`"`) || strings.Contains(string(text), y.Node.parts.Keys.Identity.Public().X()) {
		t.Errorf("the door names %s", text)
	}
}
