package webhooks

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/cloudevent"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/webhook"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var key, _ = sign.KeyFromSeed(make([]byte, ed25519.SeedSize)) // never fails

// cluster is the state and the decision log of nodes that send.
type cluster struct {
	t        *testing.T
	mu       sync.Mutex
	webhooks map[string]*webhook.Webhook
	log      []api.Record // the leaf's number is the index
	attested int          // leaves
	changed  chan struct{}
	leader   string
	named    map[string]bool
	marks    int
}

func newCluster(t *testing.T) *cluster {
	return &cluster{t: t, webhooks: map[string]*webhook.Webhook{}, log: []api.Record{{Type: "genesis"}}, attested: 1, changed: make(chan struct{}), leader: "one", named: map[string]bool{}}
}

func (c *cluster) change(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
	close(c.changed)
	c.changed = make(chan struct{})
}

// idOf is the id of a webhook: a ULID has no I, L, O and U.
func idOf(name string) string {
	return strings.NewReplacer("I", "W", "L", "X", "O", "Y", "U", "Z").Replace(strings.ToUpper(fmt.Sprintf("%026s", name)))
}

func (c *cluster) add(name, url string, w webhook.Webhook) {
	c.change(func() {
		w.ID, w.URL = idOf(name), url
		w.Form, w.Wait, w.Operator = cmp.Or(w.Form, webhook.Log), cmp.Or(w.Wait, "attested"), cmp.Or(w.Operator, "op")
		c.webhooks[w.ID] = &w
	})
}

// emit adds events, each behind the leaf of its entry, and has them attested.
func (c *cluster) emit(types ...string) {
	c.change(func() {
		for _, typ := range types {
			typ, subject, _ := strings.Cut(typ, " ")
			c.log = append(c.log, api.Record{Index: uint64(len(c.log))})
			c.log = append(c.log, api.Record{Index: uint64(len(c.log)), Type: typ, Subject: subject, StampMS: 1000, Data: json.RawMessage(`{}`), Finality: api.Ordered})
		}
		c.attested = len(c.log)
	})
}

// node makes a sender. What is of type "secret.*" only "spy" may read.
func (c *cluster) node(name string, policy outbound.Policy) *Sender {
	return New(Config{
		Cluster: "c1", Key: key, Policy: policy, Log: slog.New(slog.DiscardHandler), Retry: time.Millisecond, Note: time.Millisecond,
		Webhooks: func(f func(webhook.Webhook) error) error {
			c.mu.Lock()
			defer c.mu.Unlock()
			for _, w := range c.webhooks {
				if !w.Paused {
					if err := f(*w); err != nil {
						return err
					}
				}
			}
			return nil
		},
		Read: func(after uint64, f func(Leaf) (bool, error)) error {
			c.mu.Lock()
			log, attested := slices.Clone(c.log), c.attested
			c.mu.Unlock()
			for i, rec := range log[min(after+1, uint64(len(log))):] {
				l := Leaf{Record: rec, Hash: fmt.Sprint("hash", rec.Index), MayRead: func(who string) (bool, error) { return who == "spy" || !strings.HasPrefix(rec.Type, "secret."), nil }}
				l.Pulse = func() (*cloudevent.Event, error) {
					e := cloudevent.New(cloudevent.Leaf{Index: rec.Index, Hash: l.Hash}, "pulse", "pulse:"+rec.Type, rec.Subject, nil)
					return &e, nil
				}
				if int(after)+1+i < attested {
					l.Finality = api.Attested
				}
				if more, err := f(l); err != nil || !more {
					return err
				}
			}
			return nil
		},
		Named: func() (bool, error) { c.mu.Lock(); defer c.mu.Unlock(); return c.named[name], nil },
		Leads: func() bool { c.mu.Lock(); defer c.mu.Unlock(); return c.leader == name },
		Grown: func() <-chan struct{} { c.mu.Lock(); defer c.mu.Unlock(); return c.changed },
		Act: func(_ context.Context, kind string, body any) error {
			c.change(func() {
				switch b := body.(type) {
				case webhook.Key:
					c.named[name] = true
				case webhook.Delivered:
					for _, m := range b.Marks {
						w := c.webhooks[m.Webhook]
						if m.Last < w.Last || m.Through < w.Through || m.Through < m.Last {
							c.t.Errorf("%s goes back from %+v to %+v", name, w.Place, m)
						}
						w.Last, w.Through, w.Problem = m.Last, m.Through, m.Problem
						w.Paused = m.Problem == webhook.Gone
						c.marks++
					}
				}
			})
			return nil
		},
	})
}

// run runs a sender until the returned function is called.
func run(s *Sender) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { s.Run(ctx); close(done) }()
	return func() { cancel(); <-done }
}

// sink takes deliveries, and checks each.
type sink struct {
	*httptest.Server
	t       *testing.T
	mu      sync.Mutex
	answers []int // statuses of the next answers; then 204
	got     []string
	ids     []string // of all requests
	taken   func()   // after each event; may be nil
}

func newSink(t *testing.T, answers ...int) *sink {
	s := &sink{t: t, answers: answers}
	s.Server = httptest.NewServer(s)
	t.Cleanup(func() { s.CloseClientConnections(); s.Close() })
	return s
}

func (s *sink) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	public := "whpk_" + base64.StdEncoding.EncodeToString(key.Public().Bytes())
	id, err2 := webhook.Check([]string{public}, r.Header.Get, body, time.Now().Unix())
	var e cloudevent.Event
	err3 := json.Unmarshal(body, &e)
	if err != nil || err2 != nil || err3 != nil || fmt.Sprint(id.Leaf) != e.Leaf || r.Header.Get("Content-Type") != cloudevent.MediaType || r.Method != http.MethodPost {
		s.t.Errorf("%s: %v, %v, %v", body, err, err2, err3)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ids = append(s.ids, id.String())
	if len(s.answers) > 0 {
		status := s.answers[0]
		s.answers = s.answers[1:]
		if status/100 != 2 {
			w.WriteHeader(status)
			return
		}
	}
	s.got = append(s.got, strings.TrimSpace(e.Type+" "+e.Subject))
	if s.taken != nil {
		s.taken()
	}
	w.WriteHeader(http.StatusNoContent)
}

func (s *sink) events() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.got, ", ")
}

func await(t *testing.T, what string, cond func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !cond(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("it never came: " + what)
		}
	}
}

func (s *sink) waitFor(want string) {
	s.t.Helper()
	await(s.t, want, func() bool { return s.events() == want })
}

var local = outbound.Policy{Networks: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}}

func TestEventsComeInOrderUntilTheyAreTaken(t *testing.T) {
	c, s := newCluster(t), newSink(t, 500, 302, 200, 404)
	c.add("a", s.URL, webhook.Webhook{})
	c.emit("a.1", "a.2", "a.3")
	stop := run(c.node("one", local))
	s.waitFor("a.1, a.2, a.3")
	await(t, "a note of it", func() bool { c.mu.Lock(); defer c.mu.Unlock(); return c.webhooks[idOf("a")].Last == 6 })
	stop()
	first, second, third := idOf("a")+"-2-0", idOf("a")+"-4-2", idOf("a")+"-6-4"
	if want := []string{first, first, first, second, second, third}; !slices.Equal(s.ids, want) {
		t.Errorf("requests %v, want %v", s.ids, want)
	}
	// The next leader goes on from there; one that does not lead sends nothing.
	c.change(func() { c.leader = "two" })
	stopOld, stopNew := run(c.node("one", local)), run(c.node("two", local))
	defer stopOld()
	defer stopNew()
	c.emit("a.4")
	s.waitFor("a.1, a.2, a.3, a.4")
	if n := len(s.ids); n != 7 || s.ids[6] != idOf("a")+"-8-6" {
		t.Errorf("requests %v", s.ids)
	}
}

func TestAWebhookGetsWhatItAsksForAndItsOwnerMayRead(t *testing.T) {
	c := newCluster(t)
	sinks := map[string]*sink{}
	for name, w := range map[string]webhook.Webhook{
		"all": {Owner: "ann"}, "spy": {Owner: "spy"}, "types": {Types: []string{"acp.*"}}, "subject": {Subject: "x"},
		"pulse": {Form: webhook.Pulse}, "verdicts": {Form: webhook.Pulse, Types: []string{"org.opensentience.pulse.deliberation_result.v1"}}, "later": {Place: webhook.Place{Last: 6, Through: 6}},
	} {
		sinks[name] = newSink(t)
		c.add(name, sinks[name].URL, w)
	}
	c.emit("acp.submitted x", "secret.told x", "deliberatic.opened y", "deliberatic.decided y", "webhook.tested "+idOf("verdicts"), "agora.end z")
	defer run(c.node("one", local))()
	test := "webhook.tested " + idOf("verdicts")
	for name, want := range map[string]string{
		"all": "acp.submitted x, deliberatic.opened y, deliberatic.decided y, " + test + ", agora.end z", "spy": "acp.submitted x, secret.told x, deliberatic.opened y, deliberatic.decided y, " + test + ", agora.end z",
		"types": "acp.submitted x", "subject": "acp.submitted x", "pulse": "pulse:deliberatic.opened y, pulse:deliberatic.decided y", "verdicts": "pulse:deliberatic.decided y, " + test,
		"later": "deliberatic.decided y, " + test + ", agora.end z",
	} {
		sinks[name].waitFor(want)
	}
}

func TestOnlyAttestedEventsAreSentUnlessOrderedOnesAreWanted(t *testing.T) {
	c, careful, quick := newCluster(t), newSink(t), newSink(t)
	c.add("careful", careful.URL, webhook.Webhook{})
	c.add("quick", quick.URL, webhook.Webhook{Wait: "ordered"})
	defer run(c.node("one", local))()
	c.emit("a.1")
	careful.waitFor("a.1")
	c.change(func() { c.log = append(c.log, api.Record{Index: 3, Type: "a.2"}) })
	quick.waitFor("a.1, a.2")
	if got := careful.events(); got != "a.1" {
		t.Errorf("an event that nobody has signed was sent: %s", got)
	}
	c.change(func() { c.attested = 4 })
	careful.waitFor("a.1, a.2")
}

func TestTheNodesOwnNetworkIsNotCalled(t *testing.T) {
	c, s := newCluster(t), newSink(t)
	c.add("inside", s.URL, webhook.Webhook{})
	c.add("name", strings.Replace(s.URL, "127.0.0.1", "localhost", 1), webhook.Webhook{})
	c.add("plain", "http://93.184.216.34/", webhook.Webhook{}) // public, and without TLS
	c.emit("a.1")
	defer run(c.node("one", outbound.Policy{}))()
	await(t, "the reason", func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, w := range c.webhooks {
			if w.Problem != "private_address" {
				return false
			}
		}
		return true
	})
	if len(s.ids) != 0 {
		t.Error("it was called")
	}
}

func TestAReceiverThatIsGoneIsLeftAlone(t *testing.T) {
	c, s := newCluster(t), newSink(t, 200, http.StatusGone)
	c.add("a", s.URL, webhook.Webhook{})
	c.emit("a.1", "a.2")
	stop := run(c.node("one", local))
	await(t, "the pause", func() bool { c.mu.Lock(); defer c.mu.Unlock(); return c.webhooks[idOf("a")].Paused })
	c.emit("a.3")
	stop()
	if w := c.webhooks[idOf("a")]; w.Last != 2 || w.Through != 3 || len(s.ids) != 2 {
		t.Errorf("%+v after %v", w.Place, s.ids)
	}
}

// A receiver that never answers holds one request, and an operator's receivers hold a
// share of them: others get their events meanwhile.
func TestReceiversThatHangHoldUpNobodyElse(t *testing.T) {
	var mu sync.Mutex
	open, highest := 0, 0
	hang := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		open++
		highest = max(highest, open)
		mu.Unlock()
		_, _ = io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
		mu.Lock()
		open--
		mu.Unlock()
	}))
	defer hang.Close()
	c, s := newCluster(t), newSink(t)
	for i := range mostEach + 10 {
		c.add(fmt.Sprint("h", i), hang.URL, webhook.Webhook{Operator: "bad"})
	}
	c.emit("a.1", "a.2")
	stop := run(c.node("one", local))
	await(t, "the hanging ones", func() bool { mu.Lock(); defer mu.Unlock(); return open == mostEach })
	c.add("good", s.URL, webhook.Webhook{Operator: "good"})
	s.waitFor("a.1, a.2")
	stop()
	if highest != mostEach {
		t.Errorf("%d requests of one operator at once", highest)
	}
}

func TestManyEventsAreReadInPieces(t *testing.T) {
	c, s := newCluster(t), newSink(t)
	var types []string
	for i := range leavesMax {
		types = append(types, fmt.Sprint("no.", i))
	}
	c.emit(append(types, "yes.1")...)
	c.add("a", s.URL, webhook.Webhook{Types: []string{"yes.*"}})
	late, now := newSink(t), uint64(len(c.log)-1)
	c.add("late", late.URL, webhook.Webhook{Place: webhook.Place{Last: now, Through: now}})
	c.emit("a.1")
	node := c.node("one", local)
	if more, err := node.round(t.Context()); more || err != nil || !c.named["one"] {
		t.Fatal("it has named no key", more, err)
	}
	if more, err := node.round(t.Context()); !more || err != nil || node.receivers[idOf("a")].at.Through >= now || !node.receivers[idOf("late")].away {
		t.Fatal("it has not read what is new first, and of the rest a piece", more, err)
	}
	defer run(node)()
	s.waitFor("yes.1")
	await(t, "the count", func() bool { return node.Numbers() == Numbers{Sent: 2, Served: 2} })
}

// drive does a round and waits until all requests are over.
func drive(t *testing.T, s *Sender) {
	t.Helper()
	if _, err := s.round(t.Context()); err != nil {
		t.Fatal(err)
	}
	for s.away > 0 {
		s.returned(<-s.back)
	}
}

func TestTheStateHearsNowAndThenHowFarReceiversAre(t *testing.T) {
	c, s := newCluster(t), newSink(t)
	c.add("a", s.URL, webhook.Webhook{Types: []string{"a.*"}})
	node := c.node("one", local)
	defer node.client.CloseIdleConnections()
	node.cfg.Note = time.Hour
	drive(t, node) // names the key
	marks := func(want int, last uint64) {
		t.Helper()
		drive(t, node)
		drive(t, node)
		if w := c.webhooks[idOf("a")]; c.marks != want || w.Last != last {
			t.Fatalf("%d marks, up to %+v; want %d, up to %d", c.marks, w.Place, want, last)
		}
	}
	c.emit("a.1")
	marks(1, 2)
	c.emit("a.2")
	marks(1, 2)
	node.noted = time.Time{}
	marks(2, 4)
	c.emit(slices.Repeat([]string{"b.1"}, farAhead/2+1)...) // nothing for it, and much to read again
	for node.noted = (time.Time{}); c.marks == 2; {
		drive(t, node)
	}
	if w := c.webhooks[idOf("a")]; w.Last != 4 || w.Through <= farAhead {
		t.Errorf("%+v", w.Place)
	}
}

func TestTheStateSaysWhereToGoOn(t *testing.T) {
	c, s := newCluster(t), newSink(t)
	c.add("a", s.URL, webhook.Webhook{})
	c.emit("a.1", "a.2")
	node := c.node("one", local)
	defer node.client.CloseIdleConnections()
	node.cfg.Note = time.Hour
	for range 3 {
		drive(t, node)
	}
	c.change(func() { c.webhooks[idOf("a")].Place = webhook.Place{Run: 1, Last: 2, Through: 2} }) // webhook.resume
	drive(t, node)
	if got := s.events(); got != "a.1, a.2, a.2" {
		t.Errorf("resumed: %s", got)
	}
	c.emit("a.3", "a.4")
	c.change(func() { c.webhooks[idOf("a")].Place = webhook.Place{Run: 1, Last: 6, Through: 6} }) // another node has led meanwhile
	drive(t, node)
	if got := s.events(); got != "a.1, a.2, a.2, a.4" {
		t.Errorf("after another leader: %s", got)
	}
}

func TestANodeThatLeadsNoMoreStopsAtTheNextEvent(t *testing.T) {
	c, s := newCluster(t), newSink(t)
	s.taken = func() { c.change(func() { c.leader = "two" }) }
	c.add("a", s.URL, webhook.Webhook{})
	c.emit("a.1", "a.2")
	node := c.node("one", local)
	defer node.client.CloseIdleConnections()
	for range 3 {
		drive(t, node)
	}
	if got := s.events(); got != "a.1" {
		t.Errorf("it has sent %s", got)
	}
}

// The time since which a receiver fails counts on the leader's word: once that is long
// enough, it is said again, though nothing has changed.
func TestALongFailureIsToldAgain(t *testing.T) {
	c, s := newCluster(t), newSink(t, slices.Repeat([]int{500}, 10)...)
	c.add("a", s.URL, webhook.Webhook{})
	c.emit("a.1")
	node := c.node("one", local)
	defer node.client.CloseIdleConnections()
	node.cfg.Retry, node.cfg.Note = time.Hour, time.Hour
	drive(t, node)
	drive(t, node)
	say := func(want int) {
		t.Helper()
		node.noted = time.Time{}
		if drive(t, node); c.marks != want {
			t.Errorf("%d marks, want %d", c.marks, want)
		}
	}
	say(1)
	c.webhooks[idOf("a")].Failing = machine.Stamp(time.Now().UnixMilli())
	say(1)
	c.webhooks[idOf("a")].Failing -= webhook.PauseAfter
	say(2)
}

func TestASleepingNodeRetriesAndNotesDeliveries(t *testing.T) {
	testmode.E2E(t)
	c, s := newCluster(t), newSink(t, 500, 500, 500, 500, 500)
	c.add("a", s.URL, webhook.Webhook{})
	var monitor idle.Monitor
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(idle.With(t.Context(), &monitor))
	defer cancel()
	withoutSweeps := func() bool {
		if monitor.Asleep() {
			<-ctx.Done()
		}
		return true
	}
	running.Go(func() { monitor.Run(ctx, time.Now, withoutSweeps) })
	running.Go(func() { c.node("one", local).Run(ctx) })
	await(t, "sleep", monitor.Asleep)
	c.emit("a.1")
	s.waitFor("a.1")
	await(t, "a note of it", func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.webhooks[idOf("a")].Last == 2
	})
}
