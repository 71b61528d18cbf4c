package revocation

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
)

const patience = 90 * time.Second

type object = map[string]any

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// lab is a cluster with a new operator and a person whom it manages. Actions go to node 0.
type lab struct {
	*testing.T
	cluster          *embedded.Cluster
	operator, person *client.Identity
}

func start(t *testing.T, nodes int) *embedded.Cluster {
	return testcluster.Start(t, embedded.Config{Nodes: nodes, Tune: func(_ int, c *node.Config) {
		c.WebhookNetworks = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	}})
}

// changing keeps changes of the operators apart.
var changing sync.Mutex

func newLab(t *testing.T, c *embedded.Cluster) *lab {
	l := &lab{T: t, cluster: c}
	l.operator = l.newKey("op-" + rand.Text())
	l.change("membership.add_operator", object{"id": l.operator.ID, "key": l.operator.PublicJWK().X})
	l.person = l.register(l.operator, "kim-"+rand.Text())
	return l
}

func (l *lab) change(kind string, body object) {
	changing.Lock()
	defer changing.Unlock()
	l.do(l.cluster.Operator(), kind, body)
}

func (l *lab) newKey(id string) *client.Identity {
	me := must(client.NewIdentity(id))
	me.Cluster = l.cluster.Operator().Cluster
	return me
}

func (l *lab) register(operator *client.Identity, id string) *client.Identity {
	me := l.newKey(id)
	l.do(operator, "registry.register", must(registry.NewRegister(me.Cluster, operator.ID, id, machine.Human, "", me.Key())))
	return me
}

func (l *lab) as(me *client.Identity, at int) *client.Client {
	return must(client.New(l.cluster.URLs()[at:at+1], client.As(me), client.WithPatience(patience)))
}

func (l *lab) do(me *client.Identity, kind string, body any) client.Answer {
	l.Helper()
	answer, err := l.as(me, 0).Do(l.Context(), kind, body)
	if err != nil {
		l.Fatalf("%s: %v", kind, err)
	}
	return answer
}

func held(me *client.Identity) registry.HeldKey {
	return must(registry.NewHeldKey(me.Cluster, me.ID, me.Key()))
}

func (l *lab) link(by *client.Identity, id string) *client.Identity {
	link := l.newKey(id)
	l.do(by, "registry.invite", registry.Invite{ID: id, HeldKey: held(link), LifeMS: 3600_000})
	return link
}

func (l *lab) enrol(link *client.Identity) *client.Identity {
	device := l.newKey(link.ID)
	l.do(link, "registry.enrol", registry.Enrol{HeldKey: held(device), Name: "browser"})
	return device
}

// device enrols a device of the person, by a link that a key makes.
func (l *lab) device(by *client.Identity) *client.Identity { return l.enrol(l.link(by, l.person.ID)) }

func (l *lab) delegate(by *client.Identity, life time.Duration) *client.Identity {
	key := l.newKey(by.ID)
	l.do(by, "registry.delegate", registry.Delegate{HeldKey: held(key), Name: "client", Scope: []string{"acp", "deliberatic"}, LifeMS: life.Milliseconds()})
	return key
}

func (l *lab) revoke(by, key *client.Identity) {
	l.do(by, "registry.revoke", registry.Revoke{ID: key.ID, KID: key.Key().KID(), Reason: "leaked"})
}

func (l *lab) rotate(by *client.Identity, id string) *client.Identity {
	next := l.newKey(id)
	l.do(by, "registry.rotate", must(registry.NewRotate(next.Cluster, id, next.Key())))
	return next
}

func (l *lab) await(what string, holds func() bool) {
	l.Helper()
	for late := time.Now().Add(patience); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(late) {
			l.Fatalf("waited in vain for %s", what)
		}
	}
}

// tap collects what a response or a receiver gets.
type tap struct {
	mu    sync.Mutex
	text  bytes.Buffer
	ended chan struct{} // nil for a receiver
}

func (t *tap) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.Write(b)
}

func (t *tap) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.String()
}

func (t *tap) has(text string) func() bool {
	return func() bool { return strings.Contains(t.String(), text) }
}

// whole waits for the end of a response.
func (l *lab) whole(t *tap) string {
	l.Helper()
	select {
	case <-t.ended:
	case <-time.After(patience):
		l.Fatalf("the response stays open after %.500q", t)
	}
	return t.String()
}

// request starts a request: a GET if it has no body.
func (l *lab) request(at int, path, token string, body any) *tap {
	r := must(http.NewRequestWithContext(l.Context(), http.MethodGet, l.cluster.URLs()[at]+path, nil))
	if body != nil {
		r = must(http.NewRequestWithContext(l.Context(), http.MethodPost, r.URL.String(), bytes.NewReader(must(json.Marshal(body)))))
	}
	r.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}, "Accept": {"application/json, text/event-stream"}, "A2a-Version": {"1.0"}}
	t := &tap{ended: make(chan struct{})}
	go func() {
		defer close(t.ended)
		if res, err := http.DefaultClient.Do(r); err == nil {
			_, _ = io.Copy(t, res.Body) // the test looks at what has arrived
			res.Body.Close()
		}
	}()
	return t
}

// field repeats a request while the cluster advises that, and returns a string field of the response.
func (l *lab) field(name string, request func() *tap) (value string) {
	l.Helper()
	l.await("a response with "+name, func() bool {
		text := l.whole(request())
		found := regexp.MustCompile(`"` + name + `":"([^"]*)"`).FindStringSubmatch(text)
		if found != nil {
			value = found[1]
		} else if !strings.Contains(text, "again") {
			l.Fatalf("no %s in %s", name, text)
		}
		return found != nil
	})
	return value
}

func (l *lab) receiver() (string, *tap) {
	t := new(tap)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(t, r.Body) }))
	l.Cleanup(server.Close)
	return server.URL, t
}

func call(method string, params any) object {
	return object{"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
}

func tool(name string, arguments object) object {
	return call("tools/call", object{"name": name, "arguments": arguments})
}
