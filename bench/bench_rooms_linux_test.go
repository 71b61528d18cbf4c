package bench

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"runtime/debug"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

var (
	roomCount = flag.Int("rooms", 100, "how many rooms BenchmarkRooms opens")
	roomTurns = flag.Int("room-turns", 200, "how many events BenchmarkRooms times")
)

const viewersEach = 5

// BenchmarkRooms takes 100 rooms of 5 people up to their plans, and keeps a feed open for each
// person, spread over four nodes. By turns it times an attested write at the leader, in process,
// and a person's line from its HTTP request at any node until the room's last viewer has it. The
// resident memory is that of all four nodes and their clients together, so run it by itself:
//
//	go test ./bench -run '^$' -bench Rooms -benchtime 1x -timeout 0
func BenchmarkRooms(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(100)) // as in a node; tests collect less often
	all := ratios{}
	for b.Loop() {
		s := startFixture(b, embedded.Config{Nodes: Nodes, HTTP: loopback, Tune: func(_ int, c *node.Config) { c.CoalitionStart = "local" }}, time.Hour)
		s.register(*roomTurns + warmup)
		s.liftQuota(embedded.OperatorID)
		client := &http.Client{Transport: &http.Transport{}}
		rooms := s.openRooms(client, *roomCount)
		var attested, reached series
		cpu := cpuTime()
		for i, action := range s.responses(s.proposals(1)[0]) {
			if s.failed(s.Settle(s.ctx)); s.err() != nil {
				break
			}
			if i == warmup {
				attested, reached, cpu = nil, nil, cpuTime()
			}
			attested.time(func() {
				_, err := s.leader.Prove(s.ctx, "", api.Wanted{Leaf: s.leaf(s.submit(action))})
				s.failed(err)
			})
			s.failed(s.Settle(s.ctx))
			reached = append(reached, rooms[i%len(rooms)].say(i))
		}
		all.add("turn-cpu-µs", micros(cpuTime()-cpu)/float64(*roomTurns))
		all.add("peak-resident-MiB", memoryMiB(b, "VmHWM"))
		s.stop() // which ends the feeds
		client.CloseIdleConnections()
		all.micros("attested-µs", attested)
		all.micros("reached-µs", reached)
		all.against("reached/attested", reached, attested)
	}
	all.report(b)
}

// watchedRoom is a room whose people follow their feeds.
type watchedRoom struct {
	fixture
	http    *http.Client
	people  []person
	awaited atomic.Pointer[[]byte]
	arrived chan time.Time
}

// person is a seat, and the node that it uses.
type person struct{ Participant, Token, url string }

func (s fixture) openRooms(client *http.Client, n int) []*watchedRoom {
	const workers = 8
	rooms := make([]*watchedRoom, n)
	together(workers, func(w int) {
		for i := w; i < n; i += workers {
			rooms[i] = &watchedRoom{fixture: s, http: client, arrived: make(chan time.Time, viewersEach)}
			rooms[i].plan(i)
		}
	})
	for _, r := range rooms {
		for _, p := range r.people {
			if res := r.request(p, "/v1/feed", nil); res != nil {
				go r.follow(res.Body)
			}
		}
	}
	return rooms
}

// request is a GET without a body. It is repeated while the cluster is busy, and nil after a failure.
func (r *watchedRoom) request(p person, path string, body object) *http.Response {
	method, text, key := http.MethodGet, []byte(nil), rand.Text()+rand.Text()
	if body != nil {
		method, text = http.MethodPost, canon.MustMarshal(body)
	}
	for again := false; r.err() == nil; again = true {
		req, _ := http.NewRequestWithContext(r.ctx, method, p.url+path, bytes.NewReader(text)) // a node's own URL
		req.Header = http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {key}}
		if p.Token != "" {
			req.Header.Set("Authorization", "Bearer "+p.Token)
		}
		res, err := r.http.Do(req)
		if r.failed(err) || res.StatusCode == http.StatusOK || again && res.StatusCode == http.StatusConflict { // the first try has counted
			return res
		}
		why, _ := io.ReadAll(res.Body)
		if _ = res.Body.Close(); res.StatusCode != http.StatusServiceUnavailable {
			r.fail(fmt.Errorf("%s: %s %s", path, res.Status, why))
		}
		time.Sleep(100 * time.Millisecond)
	}
	return nil
}

// call decodes the response into out, unless that is nil.
func (r *watchedRoom) call(p person, path string, body object, out any) {
	if res := r.request(p, path, body); res != nil {
		defer res.Body.Close()
		if text, err := io.ReadAll(res.Body); !r.failed(err) && out != nil {
			r.failed(json.Unmarshal(text, out))
		}
	}
}

// plan starts the room, has everybody join, sign and give their times, and waits for the plans.
func (r *watchedRoom) plan(n int) {
	var room struct {
		Draft json.RawMessage
		ID    string `json:"coalition_id"`
		Owner *person
		Code  string
		Rooms []struct{ Phase string }
	}
	r.people = make([]person, viewersEach)
	for i := range r.people {
		r.people[i].url = r.cluster.Node((n + i) % Nodes).URL()
	}
	room.Owner = &r.people[0]
	r.call(*room.Owner, "/v1/genesis/draft", object{"goal": "A dinner for 5 people. We need a restaurant and a budget"}, &room)
	r.call(*room.Owner, "/v1/genesis/start", object{"draft": room.Draft}, &room)
	r.call(*room.Owner, "/v1/coalition/door", nil, &room)
	for i := 1; i < viewersEach; i++ {
		r.call(r.people[i], "/v1/door/join", object{"code": room.Code}, &r.people[i])
	}
	await := func(phase string) {
		for room.Rooms = nil; r.err() == nil && (len(room.Rooms) == 0 || room.Rooms[0].Phase != phase); time.Sleep(200 * time.Millisecond) {
			r.call(*room.Owner, "/v1/rooms", nil, &room)
		}
	}
	for _, p := range r.people {
		r.call(p, "/v1/agent/answers", object{"interrupt_id": "charter:" + room.ID + ":1:" + p.Participant, "consent": true}, nil)
	}
	await("brief")
	for _, p := range r.people {
		r.call(p, "/v1/room/brief", object{"question_id": "times", "value": []string{"s1", "s2"}}, nil)
		r.call(p, "/v1/room/brief", object{"skip": true}, nil)
	}
	await("decide")
}

func (r *watchedRoom) follow(feed io.ReadCloser) {
	defer feed.Close()
	lines := bufio.NewScanner(feed)
	for lines.Buffer(nil, 16<<20); lines.Scan(); {
		if awaited := r.awaited.Load(); awaited != nil && bytes.Contains(lines.Bytes(), *awaited) && bytes.Contains(lines.Bytes(), []byte(`"path":"/events/`)) {
			r.arrived <- time.Now()
		}
	}
}

// say is the time from a person's request until every viewer has the line.
func (r *watchedRoom) say(turn int) (took time.Duration) {
	line := fmt.Sprint("This is line ", turn, ".")
	awaited := fmt.Appendf(nil, `"content":%q`, line)
	r.awaited.Store(&awaited)
	start := time.Now()
	r.call(r.people[turn%viewersEach], "/v1/room/say", object{"text": line}, nil)
	for i := 0; i < viewersEach && r.err() == nil; i++ {
		select {
		case at := <-r.arrived:
			took = max(took, at.Sub(start))
		case <-time.After(time.Minute):
			r.fail(fmt.Errorf("a viewer did not get line %d; feeds end after 10 minutes", turn))
		}
	}
	return took
}
