package hosting

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
)

// agent is a member's server. It takes an event unless it is down.
type agent struct {
	*httptest.Server
	mu    sync.Mutex
	got   []coalition.Message
	down  bool
	calls int
	more  chan struct{}
}

func newAgent(t *testing.T) *agent {
	a := &agent{more: make(chan struct{}, 1)}
	a.Server = httptest.NewServer(a)
	t.Cleanup(func() { a.CloseClientConnections(); a.Close() })
	return a
}

func (a *agent) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	defer func() {
		select {
		case a.more <- struct{}{}:
		default:
		}
	}()
	var call struct {
		Params struct {
			Message struct {
				Parts []struct{ Data json.RawMessage }
			}
		}
	}
	if a.calls++; a.down && a.calls%2 == 0 {
		fmt.Fprint(w, `{"jsonrpc":"2.0","id":1,"error":{"code":-32603,"message":"busy"}}`)
		return
	}
	if err := json.NewDecoder(r.Body).Decode(&call); err != nil || a.down || r.Header.Get("A2A-Version") != "1.0" {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	m, err := coalition.Read(call.Params.Message.Parts[0].Data)
	if err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	a.got = append(a.got, m)
	fmt.Fprint(w, `{"jsonrpc":"2.0","id":1,"result":{"task":{"id":"t","contextId":"c","status":{"state":"TASK_STATE_COMPLETED"}}}}`)
}

func (a *agent) set(down bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.down = down
}

func (a *agent) called() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.calls
}

// messages are those that it has got so far.
func (a *agent) messages() []coalition.Message {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.got)
}

// seqs are the places of the events that it got, without repetitions.
func (a *agent) seqs() (all []uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, m := range a.got {
		seq := m.Seq
		if p, ok := m.Body().(coalition.Projection); ok {
			seq = p.Source.Seq
		}
		if !slices.Contains(all, seq) {
			all = append(all, seq)
		}
	}
	return all
}

func (a *agent) waitFor(t *testing.T, want ...uint64) {
	t.Helper()
	for end := time.After(longest); !slices.Equal(a.seqs(), want); {
		select {
		case <-a.more:
		case <-end:
			t.Fatalf("the agent got %v, want %v", a.seqs(), want)
		}
	}
}

// mailable is a Coalition with two members whose agents take messages.
func mailable(t *testing.T) (l *lab, agents [2]*agent, members [2]*member.Member) {
	l = newLab(t, 1, nil)
	made, err := l.nodes[0].Create(t.Context(), json.RawMessage(`{"goal":"Hold the fair","roles":[{"id":"member"}],"rules":[],"deadline":"2099-01-01T00:00:00Z","deciders":["p1","p2"]}`))
	if err != nil {
		t.Fatal(err)
	}
	for i := range agents {
		agents[i] = newAgent(t)
		key, err := member.OwnerKey(filepath.Join(t.TempDir(), "owner.json"))
		if err != nil {
			t.Fatal(err)
		}
		link := member.Invitation{HostCard: made.HostCardURL, Code: made.Invitations[i].Invitation, HostKey: &made.HostKey}
		members[i], err = member.Join(t.Context(), member.Config{Dir: filepath.Join(t.TempDir(), "seat"), CardURL: agents[i].URL, HTTP: l.web,
			Owner: member.NewOwner(key, func(context.Context, member.Question) (member.Reply, error) { return member.Yes, nil })}, link.String(), "member")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = members[i].Close() })
	}
	return l, agents, members
}

// mailed is [mailable] with a courier.
func mailed(t *testing.T, retry time.Duration) (*lab, [2]*agent, [2]*member.Member) {
	l, agents, members := mailable(t)
	c := l.nodes[0].newCourier()
	c.retry = retry
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { defer close(done); c.run(ctx) }()
	t.Cleanup(func() { cancel(); <-done })
	return l, agents, members
}

func say(t *testing.T, m *member.Member, scope coalition.Scope) {
	t.Helper()
	if _, err := m.SendScoped(t.Context(), scope, coalition.Observe{Source: "chat", Content: "secret"}); err != nil {
		t.Fatal(err)
	}
}

func TestAgentsGetWhatTheyMaySeeInOrder(t *testing.T) {
	_, agents, members := mailed(t, time.Millisecond)
	say(t, members[0], coalition.Scope{Audience: coalition.Self})
	say(t, members[0], coalition.Scope{Audience: coalition.Everybody, Redact: []string{"payload.content"}})
	say(t, members[1], coalition.Scope{Audience: coalition.Everybody})
	agents[0].waitFor(t, 1, 2, 3, 4, 5, 6)
	agents[1].waitFor(t, 1, 2, 3, 5, 6)
	got := agents[1].messages()
	if len(got) != 5 {
		t.Errorf("an agent that answers got %d events, some again", len(got))
	}
	for _, m := range got {
		if p, ok := m.Body().(coalition.Projection); ok && string(p.Payload) == `{"source":"chat"}` {
			return
		}
	}
	t.Error("no redacted event came as a projection")
}

func TestAnAgentThatWasDownGetsTheRest(t *testing.T) {
	_, agents, members := mailed(t, time.Millisecond)
	agents[0].waitFor(t, 1, 2, 3)
	agents[0].set(true)
	say(t, members[1], coalition.Scope{Audience: coalition.Everybody})
	agents[1].waitFor(t, 1, 2, 3, 4) // and is not held up
	<-agents[0].more
	agents[0].set(false)
	agents[0].waitFor(t, 1, 2, 3, 4)
}

func TestAnAgentThatIsDownIsLeftInPeaceForAWhile(t *testing.T) {
	_, agents, members := mailed(t, time.Hour)
	agents[0].waitFor(t, 1, 2, 3)
	agents[0].set(true)
	before := agents[0].called()
	for seq := range uint64(3) {
		say(t, members[1], coalition.Scope{Audience: coalition.Everybody})
		agents[1].waitFor(t, []uint64{1, 2, 3, 4, 5, 6}[:seq+4]...)
	}
	for agents[0].called() == before {
		<-agents[0].more
	}
	if n := agents[0].called() - before; n != 1 {
		t.Errorf("it was called %d times", n)
	}
}

func TestAnAgentThatStaysDownIsUnreachableUntilItSpeaks(t *testing.T) {
	t.Parallel()
	l, agents, members := mailed(t, time.Millisecond)
	agents[0].waitFor(t, 1, 2, 3)
	agents[0].set(true)
	say(t, members[1], coalition.Scope{Audience: coalition.Everybody})
	unreachable := func() (is bool) {
		err := l.nodes[0].cfg.Read(func(r host.Reader) error {
			seat, err := r.Seat(members[0].Coalition(), "p1")
			is = err == nil && seat.Posts[l.nodes[0].id].Unreachable
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		return is
	}
	for end := time.Now().Add(longest); !unreachable(); {
		if time.Now().After(end) {
			t.Fatal("the agent is not unreachable")
		}
		time.Sleep(time.Millisecond)
	}
	agents[0].set(false)
	say(t, members[0], coalition.Scope{Audience: coalition.Everybody})
	agents[0].waitFor(t, 1, 2, 3, 4, 5)
}

func TestOnlyPublicAddressesAreCalledUnlessTheOperatorAllowsIt(t *testing.T) {
	a := newAgent(t)
	client := pushClient(false)
	defer client.CloseIdleConnections()
	for _, url := range []string{a.URL, "http://localhost:1", "http://[::1]:1", "http://169.254.169.254/latest"} {
		if _, err := client.Get(url); !errors.Is(err, outbound.ErrPrivate) {
			t.Errorf("%s: %v", url, err)
		}
	}
	if len(a.seqs()) != 0 || len(a.more) != 0 {
		t.Error("the agent was called")
	}
}

func TestAnAgentThatGetsOnIsNotUnreachable(t *testing.T) {
	l := newLab(t, 1, nil)
	c := l.nodes[0].newCourier()
	id := seatID{"c", "p1"}
	failure := func(through uint64) bool {
		if c.visits[id] == nil {
			c.visits[id] = &visit{}
		}
		c.away++
		c.returned(arrival{host.Queue{Seat: host.Seat{Coalition: id.coalition, Participant: id.participant}, After: 5}, through, errors.New("down")})
		return len(c.cursors) > 0 && c.cursors[len(c.cursors)-1].Unreachable
	}
	for range mostFailures - 1 {
		if failure(5) {
			t.Fatal("it is given up too early")
		}
	}
	if failure(6) { // it has taken one event before it failed
		t.Error("it is given up though it gets on")
	}
	for range mostFailures - 2 {
		if failure(5) {
			t.Fatal("old failures count")
		}
	}
	if !failure(5) {
		t.Error("it is never given up")
	}
}

func TestOnlyAResultAcknowledgesAnEvent(t *testing.T) {
	_, agents, _ := mailed(t, time.Millisecond)
	agents[0].waitFor(t, 1, 2, 3)
	m := agents[0].messages()[0]
	s := New(Config{Private: true})
	for answer, taken := range map[string]bool{
		`{"jsonrpc":"2.0","id":1,"result":{}}`:                    true,
		`{"jsonrpc":"2.0","id":1}`:                                false,
		`{"jsonrpc":"2.0","id":1,"error":{"code":1}}`:             false,
		`{"jsonrpc":"2.0","id":1,"result":{},"error":{"code":1}}`: false,
		`<html>`: false,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, answer) }))
		client := pushClient(true)
		if err := s.tell(t.Context(), client, host.Seat{Endpoint: server.URL}, m); (err == nil) != taken {
			t.Errorf("%s: %v", answer, err)
		}
		client.CloseIdleConnections()
		server.Close()
	}
}

// Who joins chooses the address: it must not lead the host on to another.
func TestAnAgentCannotSendTheHostElsewhere(t *testing.T) {
	other := newAgent(t)
	server := httptest.NewServer(http.RedirectHandler(other.URL, http.StatusTemporaryRedirect))
	defer server.Close()
	client := pushClient(true)
	defer client.CloseIdleConnections()
	res, err := client.Post(server.URL, "application/json", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusTemporaryRedirect || other.called() != 0 {
		t.Errorf("%s, and the other was called %d times", res.Status, other.called())
	}
}

func TestATaskOfAClosedCoalitionIsForgotten(t *testing.T) {
	s, seat := newLab(t, 1, nil).nodes[0], seatID{"closed", "mia"}
	s.waiting.Store(seat, "task")
	if err := s.newCourier().survey(); err != nil {
		t.Fatal(err)
	}
	if _, kept := s.waiting.Load(seat); kept {
		t.Error("the task is kept")
	}
}

func TestOneCoalitionsAgentsLeaveRoomForOthers(t *testing.T) {
	l := newLab(t, 1, nil)
	c := l.nodes[0].newCourier()
	defer c.client.CloseIdleConnections()
	queues := func(id string, n int) (all []host.Queue) {
		for i := range n {
			all = append(all, host.Queue{Seat: host.Seat{Coalition: id, Participant: fmt.Sprint("p", i)}, Next: &host.Delivery{}})
		}
		return all
	}
	c.send(t.Context(), queues("one", mostEach+5))
	if c.away != mostEach {
		t.Errorf("%d visits in one Coalition", c.away)
	}
	c.send(t.Context(), queues("one", mostEach+5))
	if c.send(t.Context(), queues("two", 3)); c.away != mostEach+3 {
		t.Errorf("%d visits in two", c.away)
	}
	for c.away > 0 {
		c.returned(<-c.back)
	}
}
