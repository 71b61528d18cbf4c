package integration

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/sys/sse"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // collects garbage less often
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/node/internal/room"
)

// patience covers a room's whole planning, which takes minutes under the race detector on a busy machine.
const patience = 4 * time.Minute

// site is a cluster that people use over HTTP, at one node.
type site struct {
	t       *testing.T
	cluster *embedded.Cluster
	url     string
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newSite(t *testing.T, nodes int, tune func(*node.Config)) *site {
	t.Parallel()
	log := slog.New(slog.DiscardHandler)
	if testing.Verbose() {
		log = slog.New(slog.NewTextHandler(os.Stderr, nil))
	}
	c := testcluster.Start(t, embedded.Config{
		Nodes: nodes, Logger: log,
		Tune: func(_ int, cfg *node.Config) { cfg.CoalitionStart = "local"; tune(cfg) },
	})
	return &site{t, c, c.URLs()[0]}
}

// upload is a body that is no JSON.
type upload struct {
	kind string
	data []byte
}

// call repeats a request while the cluster cannot serve it. Without a body it is a GET.
func (s *site) call(token, path string, body any) (int, []byte) {
	method, sent, key := http.MethodGet, upload{}, rand.Text()+rand.Text()
	if raw, ok := body.(upload); ok {
		method, sent = http.MethodPost, raw
	} else if body != nil {
		method, sent = http.MethodPost, upload{"application/json", must(json.Marshal(body))}
	}
	for late := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		req := must(http.NewRequestWithContext(s.t.Context(), method, s.url+path, bytes.NewReader(sent.data)))
		req.Header.Set("Content-Type", sent.kind)
		req.Header.Set("Idempotency-Key", key)
		if token != "" {
			req.Header.Set("Authorization", "Bearer "+token)
		}
		res := must(http.DefaultClient.Do(req))
		text := must(io.ReadAll(res.Body))
		res.Body.Close()
		if res.StatusCode != http.StatusServiceUnavailable || bytes.Contains(text, []byte("no_model")) || time.Now().After(late) {
			return res.StatusCode, text
		}
	}
}

func get[T any](s *site, token, path string, body any) (out T) {
	s.t.Helper()
	if status, text := s.call(token, path, body); status/100 != 2 || json.Unmarshal(text, &out) != nil {
		s.t.Fatalf("%s: %d %s", path, status, text)
	}
	return out
}

func (s *site) refuses(token, path string, body any, status int, code string) {
	s.t.Helper()
	if got, text := s.call(token, path, body); got != status || !bytes.Contains(text, []byte(`"`+code+`"`)) {
		s.t.Errorf("%s: got %d %s, want %d %s", path, got, text, status, code)
	}
}

type object = map[string]any

func (s *site) start(goal, pack, name string) *person {
	s.t.Helper()
	proposal := get[coalitionstart.Proposal](s, "", "/v1/genesis/draft", object{"goal": goal, "pack": pack})
	started := get[coalitionstart.Started](s, "", "/v1/genesis/start", object{"draft": proposal.Draft, "owner_name": name})
	return s.follow(started.Owner.Participant, started.Owner.Token)
}

func (s *site) join(code, name string) *person {
	s.t.Helper()
	joined := get[room.Joined](s, "", "/v1/door/join", room.JoinRequest{Code: code, DisplayName: name})
	return s.follow(joined.Participant, joined.Token)
}

// person keeps the state of a feed, as a browser does, and all its traffic.
type person struct {
	*site
	seat, token string
	mu          sync.Mutex
	state       any
	traffic     bytes.Buffer
}

func (s *site) follow(seat, token string) *person {
	p := &person{site: s, seat: seat, token: token}
	var wg sync.WaitGroup
	s.t.Cleanup(wg.Wait)
	wg.Go(func() {
		for ctx := s.t.Context(); ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
			p.read(ctx)
		}
	})
	return p
}

func (p *person) read(ctx context.Context) {
	req := must(http.NewRequestWithContext(ctx, http.MethodGet, p.url+"/v1/feed", nil))
	req.Header.Set("Authorization", "Bearer "+p.token)
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return
	}
	defer res.Body.Close()
	for events := sse.NewReader(res.Body, 1<<24); ; {
		e, err := events.Next()
		if err != nil {
			return
		}
		var frame struct {
			Snapshot any
			Delta    []struct {
				Op, Path string
				Value    any
			}
		}
		_ = json.Unmarshal(e.Data, &frame) // other frames have a delta that is a text
		p.mu.Lock()
		if p.traffic.Write(e.Data); frame.Snapshot != nil {
			p.state = frame.Snapshot
		}
		for _, change := range frame.Delta {
			p.state = patched(p.state, strings.Split(change.Path, "/")[1:], change.Op, change.Value)
		}
		p.mu.Unlock()
	}
}

func patched(at any, path []string, op string, value any) any {
	if len(path) == 0 {
		return value
	}
	if list, ok := at.([]any); ok {
		i := must(strconv.Atoi(path[0]))
		if len(path) == 1 && op == "add" {
			return slices.Insert(list, i, value)
		}
		list[i] = patched(list[i], path[1:], op, value)
		return list
	}
	fields := at.(object)
	if fields[path[0]] = patched(fields[path[0]], path[1:], op, value); len(path) == 1 && op == "remove" {
		delete(fields, path[0])
	}
	return fields
}

func (p *person) view() room.View {
	p.mu.Lock()
	defer p.mu.Unlock()
	var state struct{ Room room.View }
	if fields, ok := p.state.(object); ok {
		_ = json.Unmarshal(must(json.Marshal(fields["room"])), &state.Room) // null before the first snapshot
	}
	return state.Room
}

func (p *person) heard() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.traffic.String()
}

func (p *person) until(what string, holds func(room.View) bool) room.View {
	p.t.Helper()
	for late := time.Now().Add(patience); ; time.Sleep(30 * time.Millisecond) {
		v := p.view()
		if holds(v) {
			return v
		} else if time.Now().After(late) {
			v.Mine.Brief, v.Results = nil, nil
			p.t.Fatalf("%s never saw %s: %s", p.seat, what, must(json.Marshal(v)))
		}
	}
}

func (p *person) in(phase room.Phase) room.View {
	p.t.Helper()
	return p.until(string(phase), func(v room.View) bool { return v.Phase == phase })
}

func (p *person) post(path string, body any) { p.t.Helper(); get[any](p.site, p.token, path, body) }

func (p *person) answer(question string, value any) {
	p.t.Helper()
	p.in(room.Brief)
	p.post("/v1/room/brief", object{"question_id": question, "value": value})
}

func (p *person) skip() {
	p.t.Helper()
	p.in(room.Brief)
	p.post("/v1/room/brief", object{"skip": true})
}

// consent answers a request, and waits until the feed shows that. An answer that was lost with a node is repeated.
func (p *person) consent(ask room.Ask) {
	p.t.Helper()
	if status, text := p.call(p.token, "/v1/agent/answers", object{"interrupt_id": ask.InterruptID, "consent": true}); status != http.StatusOK && !bytes.Contains(text, []byte("not_open")) {
		p.t.Fatalf("%s: %d %s", ask.InterruptID, status, text)
	}
	p.until("the answer", func(v room.View) bool {
		return !slices.ContainsFunc(v.Mine.Asks, func(a room.Ask) bool { return a.InterruptID == ask.InterruptID })
	})
}

func sign(people ...*person) {
	for _, p := range people {
		p.t.Helper()
		p.consent(p.until("the charter", func(v room.View) bool { return len(v.Mine.Asks) > 0 }).Mine.Asks[0])
	}
}

// settled has everybody accept the first plan and their commitments, until all see the room live with so many jobs confirmed.
func settled(jobs int, people ...*person) room.View {
	people[0].t.Helper()
	people[0].until("the jobs confirmed", func(room.View) bool {
		live := true
		for _, p := range people {
			v := p.view()
			confirmed := slices.DeleteFunc(v.Needs, func(n room.Need) bool { return n.Assignee == "" })
			live = live && v.Phase == room.Live && len(confirmed) >= jobs
			if i := slices.IndexFunc(v.Mine.Asks, func(a room.Ask) bool { return a.Kind != "plan" || a.Subject == v.Plans[0].ID }); i >= 0 {
				p.consent(v.Mine.Asks[i])
			}
		}
		return live
	})
	return people[0].view()
}

// does posts a request, and waits until everybody's feed has the event that it has caused.
func (p *person) does(path string, body any, others ...*person) {
	p.t.Helper()
	sent := get[object](p.site, p.token, path, body)
	for _, q := range append(others, p) {
		q.until(path, func(room.View) bool {
			q.mu.Lock()
			defer q.mu.Unlock()
			state, _ := q.state.(object)
			events, _ := state["events"].(object)
			for id, e := range events {
				if e.(object)["seq"] == sent["seq"] || id == sent["event_id"] {
					return true
				}
			}
			return false
		})
	}
}

func (p *person) log() string {
	_, text := p.call(p.token, "/v1/log", nil)
	return string(text)
}

func needOf(v room.View, kind string) room.Need {
	return v.Needs[slices.IndexFunc(v.Needs, func(n room.Need) bool { return n.Kind == kind && n.Status != "replaced" })]
}
