package node

import (
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/store"
)

// withAda is a node with one agent.
func withAda(t *testing.T) *fixture {
	y := &fixture{solo: founded(t), agents: map[string]*client.Identity{}}
	y.start()
	y.register("ada")
	y.do("op", "registry.grant", registry.Grant{Principal: "ada", Pattern: "ops.*", Authority: registry.NewDecimal("0.8"), Trust: registry.NewDecimal("0.9")})
	return y
}

// signedAt is an action of ada's whose id has this time.
func (y *fixture) signedAt(at time.Time, kind string, body any) []byte {
	a, err := y.who("ada").Key().Sign(y.node.Cluster(), newULID(at), kind, "ada", body)
	y.must(err)
	text, err := a.Encode()
	y.must(err)
	return text
}

func TestAnOverloadedNodeRefusesWritesUnreadAndServesItsOperators(t *testing.T) {
	t.Parallel()
	y := withAda(t)
	writes, waited := y.node.writes.ordinary, make(chan error)
	leave, err := writes.Enter(t.Context(), 1<<30)
	y.must(err)
	go func() {
		leave, err := writes.Enter(t.Context(), 1<<30)
		if err == nil {
			leave(false)
		}
		waited <- err
	}()
	for _, send := range []func() reply{
		func() reply { return y.send("ada", "acp.submit", proposal("observation"), nil) },
		func() reply { return y.send("op", "acp.submit", proposal("observation"), nil) },
		func() reply {
			return y.send("ada", "registry.revoke", registry.Revoke{ID: "ada", Reason: "left"}, nil)
		},
		func() reply { return y.post(request("acp.submit", `{"not":"an action"}`), "") },
	} {
		if r := send(); r.Error == nil || r.Error.Data.Code != machine.CodeBusy {
			t.Errorf("a write gets %+v", r.Error)
		}
	}
	y.do("op", "registry.quota", registry.SetQuota{Principal: "ada"})
	leave(false)
	y.must(<-waited)
	y.do("ada", "acp.submit", proposal("observation"))
}

func TestOnlyActionsThatAQuotaIsChargedForArePaid(t *testing.T) {
	t.Parallel()
	y := withAda(t)
	n, now := y.node, time.Now()
	accepted := y.signedAt(now, "acp.submit", proposal("observation"))
	refused := y.signedAt(now, "agora.vote", object{"roundId": "ada/none", "choice": "yes"})
	future := y.signedAt(now.Add(time.Hour), "acp.submit", proposal("observation"))
	encode, err := encoder(n.cluster)
	y.must(err)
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

// fourVoters returns the nodes of a cluster that has grown from y's, the leader first.
func (y *fixture) fourVoters(t *testing.T) []*Node {
	nodes := []*Node{y.node}
	for len(nodes) < 4 {
		cfg := y.stranger(t)
		cfg.Timing = y.cfg.Timing
		y.must(Join(y.ctx, cfg, y.invite(membership.RoleVoter, time.Hour)))
		n, err := Start(y.ctx, cfg)
		y.must(err)
		t.Cleanup(func() { y.must(n.Close()) })
		nodes = append(nodes, n)
		await(y.solo, func() bool {
			return !slices.ContainsFunc(nodes, func(n *Node) bool {
				st := n.path.Status()
				return len(st.Voters) < len(nodes) || !st.CaughtUp
			})
		})
	}
	await(y.solo, func() bool {
		leader := slices.IndexFunc(nodes, func(n *Node) bool { return n.path.Status().Role == raftpath.Leader })
		if leader >= 0 {
			nodes[0], nodes[leader] = nodes[leader], nodes[0]
		}
		return leader >= 0
	})
	return nodes
}

func TestALeaderThatIsFedJunkStopsOrderingItAndIsNotBlamed(t *testing.T) {
	testmode.LongOnly(t)
	y := withAda(t)
	y.stop()
	y.cfg.Timing = raftpath.Timing{}
	y.start()
	nodes := y.fourVoters(t)
	for range 60 {
		junk := make([]byte, raftpath.MaxActionBytes)
		_, _ = rand.Read(junk)                      // never fails
		_, _, _ = nodes[0].path.Submit(y.ctx, junk) // refused in apply, or before
	}
	if _, refused := y.ordered(); refused == 0 || refused > 20 {
		t.Errorf("%d MiB of junk are ordered", refused)
	}
	large := object{"type": "observation", "domain": "ops.db", "payload": object{"text": strings.Repeat("x", 30_000)}}
	for _, n := range nodes {
		_, err := n.Submit(y.ctx, y.signedAt(time.Now().Add(time.Hour), "acp.submit", large))
		refusedWith(t, err, machine.CodeIDFromFuture)
		_, err = n.Submit(y.ctx, y.signedAt(time.Now(), "acp.submit", large))
		y.must(err)
		if st, err := n.Status(y.ctx); err != nil || st.Attested.Resets > 0 {
			t.Errorf("%+v, %v", st.Attested, err)
		}
	}
}
