//go:build byzantine

package virtual

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/registry"
)

// A Move is one thing that every Byzantine voter does during an episode. It signs
// only with keys that the voter has or once had.
type Move interface{ play(t *turn) }

// traitor is a Byzantine voter. It runs the honest code, and moves change what that sends.
type traitor struct {
	*cluster
	self *voter
	node.Parts
	raftpath.Hostile
	delegate *principal // its operator, with a key that may sign only for ACP
	repeated action
	twin     *twin // nil unless it has founded the cluster alone
	turn     atomic.Pointer[turn]
	released sync.Map // the first bytes of the frames that were held back and now go out

	mu   sync.Mutex
	seen [][]byte // the last actions that other nodes have sent it
}

// turn is what one traitor does in one episode. Moves fill it in before it begins.
type turn struct {
	*traitor
	ctx      context.Context // ends with the episode
	messages []func(to *voter, m *views.Message) (send bool)
	actions  []func(ctx context.Context, a action) error
	streams  []func(to *voter, proto string) time.Duration
	loops    []func()
}

// corrupt takes control of a voter. All goroutines must be blocked.
func corrupt(c *cluster, v *voter) *traitor {
	parts := v.running.Load().Parts()
	t := &traitor{cluster: c, self: v, Parts: parts, Hostile: raftpath.Hostile{Path: parts.Path}, delegate: c.newPrincipal(v.operator.id)}
	t.repeated = c.sign(v.operator, "membership.remove", object{"node": v.id, "unsigned": true})
	t.turn.Store(&turn{})
	var peers []string
	for _, other := range c.honest() {
		peers = append(peers, other.id)
	}
	t.Host.Divert(p2p.BFT, peers, t.divert)
	t.Host.Lag(t.lag)
	t.Intercept(t.intercept)
	return t
}

// addDelegate registers the delegated key.
func (t *traitor) addDelegate(ctx context.Context) error {
	held, err := registry.NewHeldKey(t.id, t.delegate.id, t.delegate.key)
	if err != nil {
		return err
	}
	body := registry.Delegate{HeldKey: held, Name: "delegate", Scope: []string{"acp"}, LifeMS: time.Hour.Milliseconds()}
	return t.do(ctx, t.self, t.sign(t.self.operator, string(registry.KindDelegate), body), nil)
}

// begin plays moves until ctx ends.
func (t *traitor) begin(ctx context.Context, moves []Move) { t.newTurn(ctx, moves, &t.turn) }

// newTurn keeps a turn in a place until ctx ends.
func (t *traitor) newTurn(ctx context.Context, moves []Move, place *atomic.Pointer[turn]) {
	next := &turn{traitor: t, ctx: ctx}
	for _, m := range moves {
		m.play(next)
	}
	place.Store(next)
	context.AfterFunc(ctx, func() { place.CompareAndSwap(next, &turn{}) })
	for _, loop := range next.loops {
		t.work.Go(loop)
	}
}

// every calls f at intervals during the turn.
func (t *turn) every(interval time.Duration, f func()) {
	t.loops = append(t.loops, func() {
		for t.ctx.Err() == nil {
			f()
			_ = sleep.For(t.ctx, interval)
		}
	})
}

func (t *traitor) divert(peer string, frame []byte) [][]byte {
	now := t.turn.Load()
	if _, released := t.released.LoadAndDelete(&frame[0]); released || len(now.messages) == 0 || !attest.Is(frame) {
		return [][]byte{frame}
	}
	m, err := views.Decode(frame)
	if err != nil {
		panic(err) // the node's own
	}
	if !now.sends(t.byID(peer), &m) {
		return nil
	}
	return [][]byte{m.Encode()}
}

// sends lets the moves change a message, and reports whether it goes out.
func (t *turn) sends(to *voter, m *views.Message) bool {
	for _, filter := range t.messages {
		if !filter(to, m) {
			return false
		}
	}
	return true
}

// sendLater sends a message after a delay, or when the turn ends, past all moves.
func (t *turn) sendLater(delay time.Duration, to *voter, m views.Message) {
	frame := m.Encode()
	go func() {
		_ = sleep.For(t.ctx, delay)
		t.released.Store(&frame[0], nil)
		_ = t.Host.Send(to.id, p2p.BFT, frame) // the run is over
	}()
}

func (t *traitor) lag(peer, proto string) time.Duration {
	return t.turn.Load().delay(t.byID(peer), proto)
}

func (t *turn) delay(to *voter, proto string) (sum time.Duration) {
	for _, f := range t.streams {
		delay := f(to, proto)
		if delay < 0 {
			return delay
		}
		sum += delay
	}
	return sum
}

// remembered is how many actions of others a traitor keeps, to repeat them.
const remembered = 8

func (t *traitor) intercept(ctx context.Context, text []byte) error {
	a, err := sign.Decode(text)
	if err != nil {
		return nil // the honest code refuses it
	}
	t.mu.Lock()
	t.seen = append(t.seen[max(0, len(t.seen)+1-remembered):], slices.Clone(text))
	t.mu.Unlock()
	return t.turn.Load().admits(ctx, action{a, text})
}

func (t *turn) admits(ctx context.Context, a action) error {
	for _, f := range t.actions {
		if err := f(ctx, a); err != nil {
			return err
		}
	}
	return nil
}

func (t *traitor) lastSeen() [][]byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.seen)
}

// signedBy reports whether an action is of one of these voters, their operators or their agents.
func (c *cluster) signedBy(voters []int, a action) bool {
	return slices.ContainsFunc(voters, func(i int) bool {
		v := c.voters[i]
		return a.Actor == v.id || a.Actor == v.operator.id || a.Actor == v.agent.id
	})
}
