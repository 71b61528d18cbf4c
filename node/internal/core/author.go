// A node is a principal too. Whatever it tells the cluster is an action that it signs.

package core

import (
	"context"
	"sync"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/machine"
)

// author signs the node's own actions, and gives them their ids.
type author struct {
	key     sign.Key
	self    string
	cluster string
	now     func() machine.Stamp
	applied func() (uint64, machine.Stamp)
	submit  func(ctx context.Context, text []byte) (api.Answer, error)

	mu  sync.Mutex
	ids *ulid.MonotonicEntropy
}

// actFunc is [author.act].
type actFunc func(ctx context.Context, kind string, body any) error

// act sends an action of the node's own.
func (au *author) act(ctx context.Context, kind string, body any) error {
	_, err := au.say(ctx, kind, body)
	return err
}

// say sends an action of the node's own and waits until it is ordered.
func (au *author) say(ctx context.Context, kind string, body any) (api.Answer, error) {
	return au.send(api.WithFinality(ctx, api.Ordered), kind, body)
}

func (au *author) send(ctx context.Context, kind string, body any) (api.Answer, error) {
	return spare.Retry(au.newID(), func(id string) (api.Answer, error) { return au.sendAs(ctx, id, kind, body) })
}

func (au *author) sendAs(ctx context.Context, id, kind string, body any) (api.Answer, error) {
	a, err := au.key.Sign(au.cluster, id, kind, au.self, body)
	if err != nil {
		return api.Answer{}, err
	}
	text, err := a.Encode()
	if err != nil {
		return api.Answer{}, err
	}
	return au.submit(ctx, text)
}

// newID dates an action of the node's own by cluster time, if that is ahead.
func (au *author) newID() string {
	at := au.now()
	if _, stamp := au.applied(); stamp > at+machine.Stamp(aheadBound.Milliseconds()) {
		at = stamp
	}
	au.mu.Lock()
	defer au.mu.Unlock()
	return ulid.MustNew(uint64(at), au.ids).String()
}
