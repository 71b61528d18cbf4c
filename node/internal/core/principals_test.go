// Only a node that has caught up may say that it does not know a key.

package core

import (
	"context"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/registry"
)

func TestANodeCatchesUpBeforeItRefusesAKey(t *testing.T) {
	t.Parallel()
	y := founded(t)
	y.start()
	ada, err := client.NewIdentity("ada")
	y.Must(err)
	registration, err := registry.NewRegister(y.Node.Cluster(), "op", "ada", machine.Agent, "", ada.Key())
	y.Must(err)
	authenticate := func(signature error, catchUp func() error) error {
		y.Node.unknown.do = func(context.Context) error { return catchUp() }
		return y.Node.Authenticate(y.Ctx, "ada", ada.Key().KID(), func(sign.PublicKey) error { return signature })
	}
	level := func() error { return nil }
	cutOff := func() error { return machine.Refuse(api.CodeNoLeader, "try again", "there is no leader") }

	nodetest.RefusedWith(t, authenticate(nil, level), machine.CodeBadSignature)
	nodetest.RefusedWith(t, authenticate(nil, cutOff), api.CodeNoLeader)
	y.Must(authenticate(nil, func() error { y.Do("op", "registry.register", registration); return nil }))

	y.Must(authenticate(nil, cutOff))
	nodetest.RefusedWith(t, authenticate(sign.ErrBadSignature, level), machine.CodeBadSignature)
	nodetest.RefusedWith(t, authenticate(sign.ErrBadSignature, cutOff), api.CodeNoLeader)

	y.Do("op", "registry.revoke", registry.Revoke{ID: "ada", Reason: "left"})
	nodetest.RefusedWith(t, authenticate(nil, cutOff), machine.CodeRevoked) // no later entry changes that
}

func TestAFailedCatchUpKeepsItsRefusalsData(t *testing.T) {
	t.Parallel()
	y := founded(t)
	y.start()
	shared := machine.Refuse(api.CodeNoLeader, "try again", "there is no leader").With("retry_after_ms", 100)
	y.Node.unknown.do = func(context.Context) error { return shared }

	r, _ := machine.IsRefusal(y.Node.Authenticate(y.Ctx, "ada", "unknown", func(sign.PublicKey) error { return nil }))
	if r == nil || r.Data["retry_after_ms"] != 100 || shared.Message != "there is no leader" {
		t.Errorf("the refusal is %#v, and the original has become %#v", r, shared)
	}
}

func TestACallerThatHasLeftStartsNoCatchUp(t *testing.T) {
	t.Parallel()
	ctx, leave := context.WithCancel(t.Context())
	leave()
	unknown := catchUps{do: func(context.Context) error { t.Error("the node catches up"); return nil }}
	if err := unknown.wait(ctx); err == nil {
		t.Error("the caller is told that the node has caught up")
	}
}
