package bench

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/gowebpki/jcs"
	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/node/embedded"
)

// crowd is a Coalition whose members send to the HTTP APIs of all nodes.
// They sign their envelopes ahead: a client's work is not the cluster's.
type crowd struct {
	*subject
	http    *http.Client
	id      string
	members []*speaker
}

type speaker struct {
	url, token, name, card string
	agent, owner           coalition.Key
}

func (c *crowd) key(kid string) coalition.Key {
	seed := make([]byte, 32)
	_, _ = rand.Read(seed) // never errs
	key, err := coalition.NewKey(seed, kid)
	c.failed(err)
	return key
}

// call posts JSON to a node and returns the answer.
func (c *crowd) call(url, path, token string, body []byte) []byte {
	req, err := http.NewRequestWithContext(c.ctx, http.MethodPost, url+path, bytes.NewReader(body))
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
	c.fail(fmt.Errorf("%s: %w", path, err))
	return nil
}

// gather opens a Coalition and lets n members join it.
func (s *subject) gather(n int) *crowd {
	c := &crowd{subject: s, http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: n}}}
	token, err := s.cluster.AdminToken()
	c.failed(err)
	var names []string
	for i := range n {
		names = append(names, fmt.Sprintf("member-%03d", i))
	}
	var made struct {
		ID          string `json:"coalition_id"`
		Invitations []struct{ Invitation string }
	}
	c.failed(json.Unmarshal(c.call(s.leader.URL(), "/admin/coalitions", token, canon.MustMarshal(object{
		"goal": "Hold the fair", "roles": []object{{"id": "member"}}, "rules": []string{}, "deadline": time.Now().Add(24 * time.Hour).UTC().Format(time.RFC3339), "deciders": names[:1]})), &made))
	if c.id = made.ID; c.err() != nil {
		return c
	}
	c.members = make([]*speaker, n)
	together(n, func(i int) {
		m := &speaker{url: s.cluster.Node(i % s.cluster.Len()).URL(), name: names[i], card: "https://agent.invalid/" + names[i], agent: c.key("agent"), owner: c.key("owner")}
		c.members[i] = m
		text, err := card.ForHost("https://agent.invalid/a2a", "1.0.0", m.agent)
		c.failed(err)
		invited := made.Invitations[0]
		if i > 0 {
			c.failed(json.Unmarshal(c.call(s.leader.URL(), "/admin/coalitions/"+c.id+"/invitations", token, canon.MustMarshal(object{"participant": m.name})), &invited))
		}
		var seat struct{ Token string }
		c.failed(json.Unmarshal(c.call(m.url, "/invitations/redeem", "", canon.MustMarshal(object{
			"invitation": invited.Invitation, "card_url": m.card, "card": json.RawMessage(text)})), &seat))
		m.token = seat.Token
		join, err := m.owner.SignJoin(c.id, m.name, coalition.Join{CardURL: m.card, RolesRequested: []string{"member"}, Surfaces: []string{}, Vault: "local"})
		c.failed(err)
		c.send(m, c.sign(m, join))
	})
	return c
}

// sign is the request with which a member says something.
func (c *crowd) sign(m *speaker, body any) []byte {
	e, err := m.agent.Sign(coalition.Envelope{CoalitionID: c.id, EventID: ulid.Make().String(), Sender: m.card, OnBehalfOf: m.name, Scope: coalition.Scope{Audience: coalition.Everybody}}, body)
	if c.failed(err) {
		return nil
	}
	return canon.MustMarshal(object{"jsonrpc": "2.0", "id": 1, "method": "SendMessage", "params": object{"message": object{
		"messageId": e.EventID, "role": "ROLE_USER", "contextId": c.id, "extensions": []string{card.Extension},
		"parts": []object{{"data": json.RawMessage(e.Text()), "mediaType": card.MediaType}}}}})
}

// send says it until there is an answer, as members do.
func (c *crowd) send(m *speaker, request []byte) {
	answer := c.call(m.url, "/a2a", m.token, request)
	for bytes.Contains(answer, []byte(`"code":-32000`)) && c.ctx.Err() == nil {
		answer = c.call(m.url, "/a2a", m.token, request)
	}
	if !bytes.Contains(answer, []byte("TASK_STATE_COMPLETED")) {
		c.fail(fmt.Errorf("%s: %.300s", m.name, answer))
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
		if c.failed(err) {
			return
		}
		m.Accepted(7, "2026-11-03T09:05:00Z", strings.Repeat("0", 64)).Hash()
	}
}

// libraryFloor is the envelopes a second that one core reads with libraries alone: JCS,
// SHA-256 and crypto/ed25519. Unlike [crowd.floor] it does not rise when deliberd gets faster.
func (c *crowd) libraryFloor(requests [][]byte) float64 {
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	var took time.Duration
	for _, r := range requests {
		sig := ed25519.Sign(private, envelopeIn(r))
		start := time.Now()
		text, err := jcs.Transform(envelopeIn(r))
		if sha256.Sum256(text); err != nil || !ed25519.Verify(private.Public().(ed25519.PublicKey), text, sig) {
			c.fail(errors.New("an envelope is not canonical JSON"))
		}
		took += time.Since(start)
	}
	return float64(len(requests)) / took.Seconds()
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
	return out
}

// accept has every member send its requests, each after the receipt of the last.
func (c *crowd) accept(requests [][][]byte) {
	together(len(c.members), func(i int) {
		for _, r := range requests[i] {
			c.send(c.members[i], r)
		}
	})
}

// ingest is the floor's work for the same requests.
func (c *crowd) ingest(requests [][][]byte) {
	for i, m := range c.members {
		c.floor(requests[i], m.agent.Public())
	}
}

// measureCoalition alternates the cluster and the floor on the same envelopes.
func (r *Report) measureCoalition(ctx context.Context) error {
	const turns = 2
	o := r.Options
	var took [2]time.Duration // the cluster, the floor
	var libraries float64
	err := onNewSubject(ctx, "Coalition envelopes", o.Scratch, embedded.Config{Nodes: Nodes, HTTP: loopback}, func(ctx context.Context, s *subject) error {
		c := s.gather(min(o.Clients, maxMembers))
		defer c.http.CloseIdleConnections()
		for turn := 0; turn <= turns && s.err() == nil; turn++ {
			each := o.Envelopes
			if turn == 0 {
				each = (each + 3) / 4
			}
			requests := c.envelopes(each)
			for _, i := range order(2, 0, turn) {
				if s.failed(s.Settle(ctx)); s.err() != nil {
					break
				}
				start := time.Now()
				[]func([][][]byte){c.accept, c.ingest}[i](requests)
				took[i] += time.Since(start)
			}
			if turn == 0 { // the warm-up
				took = [2]time.Duration{}
			}
			if turn == turns && s.err() == nil {
				libraries = c.libraryFloor(slices.Concat(requests...))
			}
		}
		return s.err()
	})
	if n := float64(turns * min(o.Clients, maxMembers) * o.Envelopes); err == nil {
		r.Coalition.add(n/took[0].Seconds(), n/took[1].Seconds())
		r.CoalitionLibraries.add(n/took[0].Seconds(), libraries)
	}
	return err
}

// maxMembers bounds the Coalition that is measured.
const maxMembers = 256
