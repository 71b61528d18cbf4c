//go:build e2e

package embedded_test

import (
	"crypto/rand"
	"encoding/base64"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

// addOperator has the founder add an operator.
func (l *lab) addOperator(id string) *client.Identity {
	l.Helper()
	me, err := client.NewIdentity(id)
	l.must(err)
	me.Cluster, l.cast[id] = l.Operator().Cluster, me
	_, _, err = client.Do(l.ctx, l.as(embedded.OperatorID, l.urls...), membership.KindAddOperator, membership.AddOperator{ID: id, Key: me.PublicJWK().X})
	l.must(err)
	return me
}

// inviteFor makes an invitation for a voter, which the founder and the named operator approve.
func (l *lab) inviteFor(inviter, operator string) membership.Invitation {
	l.Helper()
	key, err := sign.NewKey(rand.Reader)
	l.must(err)
	body := membership.Invite{Key: key.Public().X(), Role: membership.RoleVoter, ExpiresInMS: time.Hour.Milliseconds(), Operator: operator}
	view, _, err := client.Do(l.ctx, l.as(inviter, l.urls...), membership.KindInvite, body)
	l.must(err)
	for _, id := range slices.DeleteFunc([]string{embedded.OperatorID, operator}, func(id string) bool { return id == inviter }) {
		_, _, err := client.Do(l.ctx, l.as(id, l.urls...), membership.KindApprove, membership.Approve{Change: view.Change})
		l.must(err)
	}
	return membership.Invitation{Genesis: l.Operator().Cluster, Seed: base64.RawURLEncoding.EncodeToString(key.Seed()), Role: body.Role,
		ExpiresMS: view.ExpiresMS, Addrs: []string{l.Node(0).Addrs()[0] + "/p2p/" + l.Node(0).ID()}}
}

// startVoter joins a voter for an operator, has it confirmed if a key is given, and waits until it votes.
func (l *lab) startVoter(inviter, operator string, confirmer *client.Identity) *node.Node {
	l.Helper()
	inv := l.inviteFor(inviter, operator)
	cfg := node.Config{Dir: filepath.Join(l.TempDir(), "data"), Timing: l.cfg.Timing, BFTTick: l.cfg.BFTTick, Logger: l.cfg.Logger}
	unconfirmedFor, err := node.Redeem(l.ctx, cfg, inv)
	l.must(err)
	if confirmer != nil {
		if unconfirmedFor != operator {
			l.Fatalf("the node waits for a confirmation by %q", unconfirmedFor)
		}
		l.must(node.Confirm(l.ctx, cfg, inv, operator, confirmer.Key()))
	}
	n, err := node.Start(l.ctx, cfg)
	l.must(err)
	l.Cleanup(func() { _ = n.Close() }) // it stops by itself, with its removal as the error
	l.await("the voter", func() bool { st := l.status(n); return st.Ready && votes(st) })
	return n
}

// The founder has four voters. z has one, and runs another that it has invited in the name of e.
func TestAnExpelledOperatorsVotersLeaveTogetherAndTheLogStaysProvable(t *testing.T) {
	if ranVirtually(t, TestAnExpelledOperatorsVotersLeaveTogetherAndTheLogStaysProvable) {
		return
	}
	l := newLab(t, quick, nil)
	z := l.addOperator("z")
	l.addOperator("e")
	own, foreign := l.startVoter(embedded.OperatorID, "z", z), l.startVoter("z", "e", nil)
	want := []api.UnconfirmedVoter{{NodeID: foreign.ID(), Operator: "e", InvitedBy: "z", InviterRuns: 2}}
	l.await("the unconfirmed voter in the status", func() bool { return slices.Equal(l.status(l.Node(0)).Unconfirmed, want) })
	before := l.status(l.Node(0))

	founder := l.as(embedded.OperatorID, l.urls...)
	p, _, err := client.Do(l.ctx, founder, membership.KindRetireOperator,
		membership.RetireOperator{ID: "z", Expel: true, Also: &membership.AlsoExpelled{UnconfirmedOf: []string{"e"}}})
	if err != nil || !p.Done {
		t.Fatalf("%+v, %v", p, err)
	}
	if _, err := l.as("z", l.urls...).Do(l.ctx, string(membership.KindRemove), membership.Remove{Node: l.Node(0).ID()}); client.CodeOf(err) != machine.CodeRevoked {
		t.Errorf("the expelled operator acts: %v", err)
	}
	l.stopsAsRemoved(own)
	l.stopsAsRemoved(foreign)
	l.write(3, l.doors()...).wait()
	l.agree(l.living()...)
	after := l.status(l.Node(0))
	if after.Epoch != before.Epoch+1 || len(after.Voters) != 4 || len(after.Unconfirmed)+len(after.Copied) > 0 {
		t.Errorf("%+v", after)
	}
	l.prove(after.Epoch)
}
