//go:build byzantine

package virtual

import (
	"bytes"
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// verifier checks a real client that verifies proofs. It asks the founder first, and an honest voter second.
type verifier struct {
	mu       sync.Mutex
	accepted []client.Answer
}

// founderDoor lets a Byzantine founder answer from its twin.
type founderDoor struct{ *run }

func (d founderDoor) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.URL.Host == d.voters[0].door() && d.twin.shown.Load() {
		request = request.Clone(request.Context())
		request.URL.Host, request.Host = d.twin.door(), d.twin.door()
	}
	return http.DefaultTransport.RoundTrip(request)
}

// start has the client verify one response of the grown cluster, and then write whenever the agents do.
func (v *verifier) start(r *run) {
	founder := r.voters[0]
	c, err := client.New([]string{"http://" + founder.door(), "http://" + r.gateway().door()}, client.Proven(),
		client.As(client.IdentityOf(r.id, founder.agent.id, founder.agent.key)), client.WithHTTP(&http.Client{Transport: founderDoor{r}}))
	r.must(err)
	r.complete(func() {
		if err := v.write(r.ctx, c); err != nil {
			r.violated(Recovery, "a client cannot verify the grown cluster: %v", err)
		}
	})
	r.work.Go(func() {
		for sleep.For(r.ctx, 3*time.Second) == nil {
			if r.clients.pause.Load() > 0 {
				_ = v.write(r.ctx, c) // the founder may refuse whatever it likes
			}
		}
	})
}

func (v *verifier) write(ctx context.Context, c *client.Client) error {
	kind, body := observation("verified")
	answer, err := c.Do(ctx, kind, body)
	if err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.accepted = append(v.accepted, answer)
	return nil
}

func (v *verifier) check(c *checks) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, a := range v.accepted {
		if a.Seq == 0 || a.Seq > c.ledger.last() || !bytes.Contains(c.ledger.entries[a.Seq-1].text, []byte(a.ActionID)) {
			c.violated(Proofs, "a client has accepted a proof of %s in entry %d, which the attested log lacks", a.ActionID, a.Seq)
		}
	}
	v.accepted = nil
}
