package bench

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/canon"
	"github.com/deliberd/deliberd/node"
)

// crowd is a Coalition whose members speak over the doors of all four nodes.
// They sign their envelopes ahead: a client's work is not the cluster's.
type crowd struct {
	fixture
	http    *http.Client
	id      string
	members []*speaker
	again   atomic.Int64 // what had to be sent again
}

type speaker struct {
	door, token, name, card string
	agent, owner            coalition.Key
}

func (c *crowd) must(err error) {
	c.b.Helper()
	if err != nil {
		c.b.Fatal(err)
	}
}

func (c *crowd) key(kid string) coalition.Key {
	seed := make([]byte, 32)
	_, _ = rand.Read(seed) // never errs
	key, err := coalition.NewKey(seed, kid)
	c.must(err)
	return key
}

// call posts JSON to a door and returns the answer.
func (c *crowd) call(door, path, token string, body []byte) []byte {
	req, err := http.NewRequestWithContext(c.ctx, http.MethodPost, door+path, bytes.NewReader(body))
	if err == nil {
		req.Header = http.Header{"Content-Type": {"application/json"}, "Authorization": {"Bearer " + token}, "A2a-Version": {"1.0"}, "A2a-Extensions": {card.Extension}}
		var res *http.Response
		if res, err = c.http.Do(req); err == nil {
			defer res.Body.Close()
			var text []byte
			if text, err = io.ReadAll(res.Body); err == nil && res.StatusCode == http.StatusOK {
				return text
			}
			err = fmt.Errorf("%s: %s %v", res.Status, text, err)
		}
	}
	c.b.Error(path, err)
	return nil
}

// gather opens a Coalition and lets n members join it.
func (s fixture) gather(n int) *crowd {
	c := &crowd{fixture: s, http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: n}}}
	token, err := node.EnsureAdminToken(s.dir, "")
	c.must(err)
	var names []string
	for i := range n {
		names = append(names, fmt.Sprintf("member-%03d", i))
	}
	var made struct {
		ID          string `json:"coalition_id"`
		Invitations []struct{ Invitation string }
	}
	c.must(json.Unmarshal(c.call(s.leader.URL(), "/admin/coalitions", token, canon.MustMarshal(object{
		"goal": "Hold the fair", "roles": []object{{"id": "member"}}, "rules": []string{}, "deadline": time.Now().Add(24 * time.Hour).UTC().Format(time.RFC3339), "deciders": names[:1]})), &made))
	c.id = made.ID
	c.members = make([]*speaker, n)
	together(n, func(i int) {
		m := &speaker{door: s.cluster.Node(i % s.cluster.Len()).URL(), name: names[i], card: "https://agent.invalid/" + names[i], agent: c.key("agent"), owner: c.key("owner")}
		c.members[i] = m
		text, err := card.ForHost("https://agent.invalid/a2a", "1.0.0", m.agent)
		c.must(err)
		invited := made.Invitations[0]
		if i > 0 {
			c.must(json.Unmarshal(c.call(s.leader.URL(), "/admin/coalitions/"+c.id+"/invitations", token, canon.MustMarshal(object{"participant": m.name})), &invited))
		}
		var seat struct{ Token string }
		c.must(json.Unmarshal(c.call(m.door, "/invitations/redeem", "", canon.MustMarshal(object{
			"invitation": invited.Invitation, "card_url": m.card, "card": json.RawMessage(text)})), &seat))
		m.token = seat.Token
		join, err := m.owner.SignJoin(c.id, m.name, coalition.Join{CardURL: m.card, RolesRequested: []string{"member"}, Surfaces: []string{}, Vault: "local"})
		c.must(err)
		c.send(m, c.sign(m, join))
	})
	if s.b.Failed() {
		s.b.FailNow()
	}
	return c
}

// sign is the request with which a member says something.
func (c *crowd) sign(m *speaker, body any) []byte {
	e, err := m.agent.Sign(coalition.Envelope{CoalitionID: c.id, EventID: ulid.Make().String(), Sender: m.card, OnBehalfOf: m.name, Scope: coalition.Scope{Audience: coalition.Everybody}}, body)
	c.must(err)
	return canon.MustMarshal(object{"jsonrpc": "2.0", "id": 1, "method": "SendMessage", "params": object{"message": object{
		"messageId": e.EventID, "role": "ROLE_USER", "contextId": c.id, "extensions": []string{card.Extension},
		"parts": []object{{"data": json.RawMessage(e.Text()), "mediaType": card.MediaType}}}}})
}

// send says it until there is an answer, as members do.
func (c *crowd) send(m *speaker, request []byte) {
	answer := c.call(m.door, "/a2a", m.token, request)
	for bytes.Contains(answer, []byte(`"code":-32000`)) && c.ctx.Err() == nil {
		c.again.Add(1)
		answer = c.call(m.door, "/a2a", m.token, request)
	}
	if !bytes.Contains(answer, []byte("TASK_STATE_COMPLETED")) {
		c.b.Errorf("%s: %.300s", m.name, answer)
	}
}

// floor reads, verifies, completes and hashes envelopes on one core.
func (c *crowd) floor(requests [][]byte, key coalition.PublicKey) {
	for _, r := range requests {
		text := envelopeIn(r)
		m, err := coalition.Read(text)
		if err == nil {
			err = m.Verify(key)
		}
		if err != nil || m.Accepted(7, "2026-11-03T09:05:00Z", strings.Repeat("0", 64)).Hash() == "" {
			c.b.Fatal(err)
		}
	}
}

// envelopeIn is the envelope in a request.
func envelopeIn(request []byte) []byte {
	from := bytes.Index(request, []byte(`"data":`)) + len(`"data":`)
	return request[from:bytes.LastIndex(request, []byte(`,"mediaType"`))]
}

// kilobyte makes an envelope of 1 KiB.
var kilobyte = coalition.Observe{Source: "chat", Content: strings.Repeat("x", 593)}

// envelopes are requests of every member, each of them so many.
func (c *crowd) envelopes(each int) [][][]byte {
	out := make([][][]byte, len(c.members))
	together(2, func(w int) {
		for i := w; i < len(out); i += 2 {
			for range each {
				out[i] = append(out[i], c.sign(c.members[i], kilobyte))
			}
		}
	})
	if c.b.Failed() {
		c.b.FailNow()
	}
	return out
}

// BenchmarkCoalition is 256 members of one Coalition who each send envelopes of
// 1 KiB over HTTP to the four nodes, until they have their receipts, beside what
// one core could do if it only read, verified and hashed each of them once.
// The ratio of the CPU times holds on a busy machine too; an iteration takes
// about half a minute:
//
//	nice -n -15 go test ./bench -run '^$' -bench 'Coalition$' -benchtime 3x
func BenchmarkCoalition(b *testing.B) {
	const members, each, quads, passes = 256, 8, 2, 4
	all := ratios{}
	for b.Loop() {
		s := newFixture(b, "127.0.0.1:0", nil)
		c := s.gather(members)
		accept := func(all [][][]byte) load {
			return loaded(members*each, func() {
				together(members, func(i int) {
					for _, r := range all[i] {
						c.send(c.members[i], r)
					}
				})
			})
		}
		accept(c.envelopes(each))
		var floors, subjects loads
		for range quads {
			for _, isFloor := range quad {
				next := c.envelopes(each)
				if isFloor {
					floors = append(floors, loaded(passes*members*each, func() {
						for i := range passes * members {
							c.floor(next[i%members], c.members[i%members].agent.Public())
						}
					}))
				} else {
					subjects = append(subjects, accept(next))
				}
			}
		}
		c.http.CloseIdleConnections()
		s.stop()
		all.add("floor-ops/s", median(floors.rates()))
		all.add("accept-ops/s", median(subjects.rates()))
		all.add("accept/floor", median(subjects.rates())/median(floors.rates()))
		all.add("floor/accept-cpu", median(floors.cpus())/median(subjects.cpus()))
		all.add("floor-cpu-µs", median(floors.cpus()))
		all.add("accept-cpu-µs", median(subjects.cpus()))
		all.add("sent-again", float64(c.again.Load()))
	}
	all.report(b)
}
