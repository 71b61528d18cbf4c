//go:build linux

package main

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
)

type object = map[string]any

const (
	agents = 32
	domain = "ops"
	// idWindowMS is short, so that a fill of minutes forgets responses as one of months would.
	idWindowMS = 20_000
)

func agent(n int) string { return fmt.Sprintf("agent-%02d", n%agents) }

// lone is a running cluster of one node. The first error cancels ctx, and makes later calls fail.
type lone struct {
	ctx     context.Context
	fail    context.CancelCauseFunc
	cluster *embedded.Cluster
	node    *node.Node
	keys    map[string]machine.PrivateKey
}

func start(ctx context.Context, dir string) (*lone, error) {
	params := membership.DefaultParameters()
	params.IDWindowMS = idWindowMS
	logger := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	c, err := embedded.Start(ctx, embedded.Config{Nodes: 1, Dir: dir, Params: params, Logger: logger})
	if err != nil {
		return nil, err
	}
	l := &lone{cluster: c, node: c.Node(0), keys: map[string]machine.PrivateKey{embedded.OperatorID: c.Operator().Key()}}
	l.ctx, l.fail = context.WithCancelCause(ctx)
	for i := range agents {
		seed := sha256.Sum256([]byte(agent(i)))
		key, err := machine.PrivateKeyFromSeed(seed[:])
		l.keys[agent(i)] = key
		l.check(err)
	}
	return l, nil
}

func (l *lone) check(err error) {
	if err != nil {
		l.fail(err)
	}
}

func (l *lone) err() error { return context.Cause(l.ctx) }

// register adds the agents, with grants and without quotas.
func (l *lone) register() {
	l.liftQuota(embedded.OperatorID)
	for i := range agents {
		id := agent(i)
		body, err := registry.NewRegister(l.node.Cluster(), embedded.OperatorID, id, machine.Agent, "", l.keys[id])
		l.check(err)
		l.do(embedded.OperatorID, "registry.register", body)
		l.do(embedded.OperatorID, "registry.grant", registry.Grant{Principal: id, Pattern: domain, Authority: registry.NewDecimal("0.9"), Trust: registry.NewDecimal("0.9")})
		l.liftQuota(id)
	}
}

func (l *lone) liftQuota(id string) {
	l.do(embedded.OperatorID, "registry.quota", registry.SetQuota{Principal: id, Quota: &machine.Quota{Actions: 1e9, Bytes: 1e12, Open: 1e9}})
}

func (l *lone) sign(actor, kind string, body any) []byte {
	a, err := l.keys[actor].Sign(l.node.Cluster(), ulid.MustNew(ulid.Now(), rand.Reader).String(), kind, actor, body)
	l.check(err)
	text, err := a.Encode()
	l.check(err)
	return text
}

// do orders an action. It signs it anew if the node is busy, or has stalled for longer than an id lasts.
func (l *lone) do(actor, kind string, body any) api.Answer {
	for {
		answer, err := l.node.Submit(api.WithFinality(l.ctx, api.Ordered), l.sign(actor, kind, body))
		if r, ok := machine.IsRefusal(err); !ok || r.Code != machine.CodeIDTooOld && r.Code != machine.CodeBusy || l.err() != nil {
			l.check(err)
			return answer
		}
	}
}

func (l *lone) query(name, reader string, params object) json.RawMessage {
	text, err := json.Marshal(params)
	l.check(err)
	text, err = l.node.Query(l.ctx, name, reader, text, false)
	l.check(err)
	return text
}

// field is a string in a JSON object.
func (l *lone) field(text []byte, name string) string {
	var fields object
	l.check(json.Unmarshal(text, &fields))
	value, _ := fields[name].(string)
	return value
}
