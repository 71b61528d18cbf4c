//go:build byzantine

package virtual

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

type object = map[string]any

// principal signs actions.
type principal struct {
	id  string
	key sign.Key
}

// action is a signed action.
type action struct {
	sign.Action
	text []byte
}

func (c *cluster) newPrincipal(id string) *principal {
	key, err := sign.NewKey(c.dice)
	c.must(err)
	return &principal{id, key}
}

// sign makes an action of the present time.
func (c *cluster) sign(who *principal, kind string, body any) action {
	return c.signAt(time.Now(), who, kind, body)
}

func (c *cluster) signAt(at time.Time, who *principal, kind string, body any) action {
	a, err := who.key.Sign(c.id, ulid.MustNew(ulid.Timestamp(at), c.dice).String(), kind, who.id, body)
	if err != nil {
		panic(err) // the harness's own bodies can be encoded
	}
	text, err := a.Encode()
	if err != nil {
		panic(err)
	}
	return action{a, text}
}

const domain = "ops.storage"

// observation is an action that settles at once. It emits events with its id as their subject.
func observation(text string) (kind string, body object) {
	return "acp.submit", object{"type": "observation", "domain": domain, "payload": object{"text": text}}
}

var errDown = machine.Refuse(api.CodeUnreachable, "", "the node is down")

// requestTimeout is how long a client waits for one response.
const requestTimeout = 30 * time.Second

// submit gives an action to a voter once, and waits until its response is attested.
func (c *cluster) submit(ctx context.Context, v *voter, a action) (api.Answer, error) {
	p := v.running.Load()
	if p == nil {
		return api.Answer{}, errDown
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	defer context.AfterFunc(p.ctx, cancel)()
	v.waiting.Add(1)
	defer v.waiting.Add(-1)
	answer, err := p.Submit(ctx, a.text)
	if p.ctx.Err() != nil {
		return api.Answer{}, errDown
	}
	return answer, err
}

// retryAfter is a client's pause before it sends an action again.
const retryAfter = 200 * time.Millisecond

// do submits an action until a voter has decided it, and decodes the result unless into is nil.
func (c *cluster) do(ctx context.Context, v *voter, a action, into any) error {
	for {
		answer, err := c.submit(ctx, v, a)
		if err == nil && into != nil {
			return json.Unmarshal(answer.Result, into)
		}
		if r, refused := machine.IsRefusal(err); err == nil || refused && !api.Unavailable(r.Code) {
			return err
		}
		if sleep.For(ctx, retryAfter) != nil {
			return fmt.Errorf("%s of %s: %w", a.Kind, a.Actor, err)
		}
	}
}

// agentQuota refills so slowly that every charge shows, and is more than twice what a run needs.
var agentQuota = machine.Quota{Actions: 1200, Bytes: 32 << 20, Open: 1000}

// enroll registers each operator's agent, and opens a round that lasts for the whole run.
func (c *cluster) enroll(ctx context.Context) (round string, err error) {
	via, errs, agents := c.gateway(), make([]error, len(c.voters)), []string{}
	var all sync.WaitGroup
	for i, v := range c.voters {
		agents = append(agents, v.agent.id)
		all.Go(func() { errs[i] = c.enrollAgent(ctx, via, v) })
	}
	all.Wait()
	open := c.sign(via.operator, "deliberatic.open", object{
		"title": "North or south?", "domain": domain, "participants": agents, "windows": object{"collect_ms": time.Hour.Milliseconds()},
	})
	return open.ID, errors.Join(errors.Join(errs...), c.do(ctx, via, open, nil))
}

func (c *cluster) enrollAgent(ctx context.Context, via, of *voter) error {
	register, err := registry.NewRegister(c.id, of.operator.id, of.agent.id, machine.Agent, "", of.agent.key)
	if err == nil {
		err = c.do(ctx, via, c.sign(of.operator, string(registry.KindRegister), register), nil)
	}
	if err != nil {
		return err
	}
	whole := registry.NewDecimal("1")
	grant := registry.Grant{Principal: of.agent.id, Pattern: domain, Authority: whole, Trust: whole}
	quota := registry.SetQuota{Principal: of.agent.id, Quota: &agentQuota}
	return errors.Join(
		c.do(ctx, via, c.sign(of.operator, string(registry.KindGrant), grant), nil),
		c.do(ctx, via, c.sign(of.operator, string(registry.KindQuota), quota), nil))
}

// request is an honest agent's action on its way.
type request struct {
	action
	via    *voter
	sent   time.Time
	ahead  int           // actions that waited at that voter when it came
	done   chan struct{} // closed when an honest voter has its response attested
	answer atomic.Uint64 // the entry that the voter's response names; 0 before
}

// clients are the honest agents. Each uses its operator's node, and sends one action at a time.
type clients struct {
	*cluster
	round string
	pause atomic.Int64  // the longest between two actions; 0: they send nothing
	sent  chan *request // to the checkers
}

// run is one agent. It stays within its quota, so it sends an action again whatever a node says.
func (cs *clients) run(ctx context.Context, v *voter) {
	for n := 0; sleep.For(ctx, step+cs.dice.upTo(time.Duration(cs.pause.Load()))) == nil && !v.removed.Load(); n++ {
		if cs.pause.Load() == 0 || v.running.Load() == nil {
			continue
		}
		kind, body := observation(fmt.Sprint(n))
		if cs.dice.chance(40) { // an entry's work limit applies to it
			kind, body = "deliberatic.position", object{"round": cs.round, "answer": "north"}
		}
		r := &request{action: cs.sign(v.agent, kind, body), via: v, sent: time.Now(), ahead: int(v.waiting.Load()), done: make(chan struct{})}
		cs.sent <- r
		cs.pursue(ctx, r)
	}
}

func (cs *clients) pursue(ctx context.Context, r *request) {
	for last := ""; ; {
		answer, err := cs.submit(ctx, r.via, r.action)
		if err == nil {
			r.answer.Store(answer.Seq)
			return
		}
		select {
		case <-r.done:
			return
		case <-ctx.Done():
			return
		case <-time.After(retryAfter):
		}
		if !r.decided() && err.Error() != last {
			last = err.Error()
			cs.trace.notef("%s of %s gets: %s", r.ID, r.Actor, last)
		}
	}
}

func (r *request) decided() bool {
	select {
	case <-r.done:
		return true
	default:
		return false
	}
}
