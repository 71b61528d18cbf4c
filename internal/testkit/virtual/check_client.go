//go:build byzantine

package virtual

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/trustfile"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// verifier checks the Go programs that verify proofs. Each asks the founder first, and an honest voter second.
type verifier struct {
	mu       sync.Mutex
	accepted []accepted
}

// accepted is an action, or else a head of the log, that somebody has taken for attested.
type accepted struct {
	by     string
	action string
	seq    uint64 // the entry that the action's response names
	head   attest.Head
}

// asker gets one proof and verifies it.
type asker func(context.Context) (accepted, error)

// founderDoor lets a Byzantine founder answer from its twin.
type founderDoor struct{ *run }

func (d founderDoor) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.URL.Host == d.voters[0].door() && d.twin.shown.Load() {
		request = request.Clone(request.Context())
		request.URL.Host, request.Host = d.twin.door(), d.twin.door()
	}
	return http.DefaultTransport.RoundTrip(request)
}

// start has each program verify one proof of the grown cluster, and then more whenever the agents write.
func (v *verifier) start(r *run) {
	for _, program := range []struct {
		name string
		ask  asker
	}{
		{"a client that demands proofs", writer(r.dial(client.Proven()))},
		{"a command", r.command()},
		{"a reader of events", eventReader(r.dial(client.Proven()))},
		{"an auditor with a trust file", auditor(r.dial(), r.genesis)},
	} {
		r.complete(func() {
			if err := v.ask(r.ctx, program.name, program.ask); err != nil {
				r.violated(Recovery, "%s cannot verify the grown cluster: %v", program.name, err)
			}
		})
		r.work.Go(func() {
			for sleep.For(r.ctx, 4*time.Second) == nil {
				if r.clients.pause.Load() > 0 {
					_ = v.ask(r.ctx, program.name, program.ask) // the founder may refuse whatever it likes
				}
			}
		})
	}
}

func (r *run) dial(options ...client.Option) *client.Client {
	founder := r.voters[0]
	me := client.IdentityOf(r.id, founder.agent.id, founder.agent.key)
	options = append(options, client.As(me), client.WithHTTP(&http.Client{Transport: founderDoor{r}}))
	c, err := client.New([]string{"http://" + founder.door(), "http://" + r.gateway().door()}, options...)
	r.must(err)
	return c
}

func writer(c *client.Client) asker {
	return func(ctx context.Context) (accepted, error) {
		kind, body := observation("verified")
		answer, err := c.Do(ctx, kind, body)
		return accepted{action: answer.ActionID, seq: answer.Seq}, err
	}
}

// command takes a response that nobody proves too, but then warns of that.
func (r *run) command() asker {
	var warning error
	write := writer(r.dial(client.ProvenIfPossible(func(reason error) { warning = reason })))
	return func(ctx context.Context) (accepted, error) {
		warning = nil
		a, err := write(ctx)
		return a, cmp.Or(err, warning)
	}
}

func eventReader(c *client.Client) asker {
	return func(ctx context.Context) (accepted, error) {
		_, p, err := c.ProveEvent(ctx, 0)
		return headOf(p, err)
	}
}

// auditor makes a trust file of its first proof.
func auditor(c *client.Client, genesis membership.Genesis) asker {
	var file *trustfile.File
	return func(ctx context.Context) (accepted, error) {
		p, err := c.Prove(ctx, api.Wanted{Leaf: new(uint64)})
		if err != nil {
			return accepted{}, err
		}
		if file == nil {
			file = new(trustfile.New(genesis, p))
		}
		trust, err := file.Trust(nil)
		if err == nil {
			_, err = trust.Check(p)
		}
		return headOf(p, err)
	}
}

// headOf takes a proof and the result of its verification.
func headOf(p *proof.Proof, err error) (accepted, error) {
	if err != nil {
		return accepted{}, err
	}
	_, head, err := attest.ReadHead(p.Leaf.Note)
	return accepted{head: head}, err
}

func (v *verifier) ask(ctx context.Context, name string, ask asker) error {
	a, err := ask(ctx)
	if err != nil {
		return err
	}
	a.by = name
	v.mu.Lock()
	defer v.mu.Unlock()
	v.accepted = append(v.accepted, a)
	return nil
}

func (a accepted) isIn(e attested) bool {
	if a.action != "" {
		return e.end.Seq == a.seq && bytes.Contains(e.text, []byte(a.action))
	}
	return a.head == attest.Head{Size: e.end.Size, Root: e.end.Root}
}

func (v *verifier) check(c *checks) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, a := range v.accepted {
		if !slices.ContainsFunc(c.ledger.entries, a.isIn) {
			c.violated(Proofs, "%s has accepted %s, which the attested log lacks", a.by, cmp.Or(a.action, a.head.Root.String()))
		}
	}
	v.accepted = nil
}
