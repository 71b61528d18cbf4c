//go:build e2e

package embedded_test

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"path/filepath"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

// All founders leave, one after the other. Who joins later learns how each epoch
// ended from members that never voted in it.
func TestWhoJoinsAfterAllFoundersHaveLeftHasTheLogAttested(t *testing.T) {
	if ranVirtually(t, TestWhoJoinsAfterAllFoundersHaveLeftHasTheLogAttested) {
		return
	}
	l := newLab(t, quick, nil)
	var heirs []*node.Node
	join := func(role membership.Role) *node.Node {
		key, err := sign.NewKey(rand.Reader)
		l.must(err)
		urls := l.doors()
		for _, n := range heirs {
			urls = append(urls, n.URL())
		}
		answer, err := l.as(embedded.OperatorID, urls...).Do(l.ctx, string(membership.KindInvite), membership.Invite{Key: key.Public().X(), Role: role, ExpiresInMS: time.Hour.Milliseconds()})
		l.must(err)
		var view membership.InvitationView
		l.must(json.Unmarshal(answer.Result, &view))
		inv := membership.Invitation{Genesis: l.Operator().Cluster, Seed: base64.RawURLEncoding.EncodeToString(key.Seed()), Role: role, ExpiresMS: view.ExpiresMS}
		for _, n := range append(l.living(), heirs...) {
			inv.Addrs = append(inv.Addrs, n.Addrs()[0]+"/p2p/"+n.ID())
		}
		cfg := node.Config{Dir: filepath.Join(l.TempDir(), "data"), HTTP: freeAddr(l), Timing: l.cfg.Timing, BFTTick: l.cfg.BFTTick, Logger: l.cfg.Logger}
		l.must(node.Join(l.ctx, cfg, inv))
		n, err := node.Start(l.ctx, cfg)
		l.must(err)
		l.Cleanup(func() { l.check(n.Close()) })
		return n
	}
	attested := func(n *node.Node) bool {
		st := l.status(n)
		return st.Attested != nil && st.Attested.DecisionLog == st.DecisionLog
	}
	for range 3 {
		n := join(membership.RoleVoter)
		l.await("the voter", func() bool {
			st := l.status(n)
			return st.Ready && votes(st) && attested(n)
		})
		heirs = append(heirs, n)
	}
	for i := range 4 {
		id := l.Node(i).ID()
		_, err := l.as(embedded.OperatorID, heirs[0].URL()).Do(l.ctx, string(membership.KindRemove), membership.Remove{Node: id})
		l.must(err)
		l.stopsAsRemoved(l.Node(i))
		l.must(l.Kill(i))
		for _, n := range heirs {
			l.await("an heir to have all attested", func() bool { return attested(n) })
		}
	}
	late := join(membership.RoleObserver)
	l.await("the newcomer to follow", func() bool { return l.status(late).DecisionLog == l.status(heirs[0]).DecisionLog })
	l.await("the newcomer to have all attested", func() bool { return attested(late) })
}
