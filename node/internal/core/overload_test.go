// An overloaded node sheds ordinary writes, and knows which actions nobody pays for.

package core

import (
	"errors"
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/store"
)

func TestAnOverloadedNodeRefusesWritesUnreadAndServesItsOperators(t *testing.T) {
	t.Parallel()
	y := withAda(t)
	writes, waited := y.Node.writes.ordinary, make(chan error)
	leave, err := writes.Enter(t.Context(), 1<<30)
	y.Must(err)
	go func() {
		leave, err := writes.Enter(t.Context(), 1<<30)
		if err == nil {
			leave(false)
		}
		waited <- err
	}()
	for _, send := range []func() nodetest.Reply{
		func() nodetest.Reply { return y.Send("ada", "acp.submit", nodetest.Proposal("observation"), nil) },
		func() nodetest.Reply { return y.Send("op", "acp.submit", nodetest.Proposal("observation"), nil) },
		func() nodetest.Reply {
			return y.Send("ada", "registry.revoke", registry.Revoke{ID: "ada", Reason: "left"}, nil)
		},
		func() nodetest.Reply { return y.Post(nodetest.Request("acp.submit", `{"not":"an action"}`), "") },
	} {
		if r := send(); r.Error == nil || r.Error.Data.Code != machine.CodeBusy {
			t.Errorf("a write gets %+v", r.Error)
		}
	}
	y.Do("op", "registry.quota", registry.SetQuota{Principal: "ada"})
	leave(false)
	y.Must(<-waited)
	y.Do("ada", "acp.submit", nodetest.Proposal("observation"))
}

func TestOnlyActionsThatAQuotaIsChargedForArePaid(t *testing.T) {
	t.Parallel()
	y := withAda(t)
	n, now := y.Node, time.Now()
	accepted := y.SignedAt(now, "acp.submit", nodetest.Proposal("observation"))
	refused := y.SignedAt(now, "agora.vote", object{"roundId": "ada/none", "choice": "yes"})
	future := y.SignedAt(now.Add(time.Hour), "acp.submit", nodetest.Proposal("observation"))
	encode, err := encoder(n.cluster)
	y.Must(err)
	entry := encode(0, 1, n.cfg.now(), [][]byte{accepted, refused, accepted, refused, []byte("junk"), future, append([]byte(" "), accepted...)})
	var out raftpath.Outcome
	a, dropped := applier{n.fsm, n.cluster, n.verifier.recallAll, n.archives}, errors.New("dropped")
	err = n.store.Stage(func(b *store.Batch) (err error) {
		out, err = a.Apply(b, a.Prepare(b, entry))
		return errors.Join(err, dropped)
	})
	want := map[int]string{2: "", 3: "", 4: machine.CodeMalformed, 5: machine.CodeIDFromFuture, 6: machine.CodeBadSignature}
	if len(out.Unpaid) != len(want) {
		t.Fatalf("unpaid are %v (%v)", out.Unpaid, err)
	}
	for i, code := range want {
		refusal, unpaid := out.Unpaid[i]
		if r, _ := machine.IsRefusal(refusal); !unpaid || (r == nil) != (code == "") || r != nil && r.Code != code {
			t.Errorf("action %d: %v, want %q", i, refusal, code)
		}
	}
}
