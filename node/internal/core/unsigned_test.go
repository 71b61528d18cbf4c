// An epoch ends unsigned only if the removal that ends it asks for that.

package core

import (
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/store"
)

// member has a new node join, and become a voter if that is its role.
func (r *ruled) member(role membership.Role) string {
	key, invitation := r.newKey(), r.newKey()
	self := sender{key.Public().PeerID(), key}
	r.do(r.op(), "membership.invite", membership.Invite{Key: invitation.Public().X(), Role: role, ExpiresInMS: 60_000})
	b := membership.Join{Invitation: invitation.Public().X(), Role: role,
		PBFTKey: r.newKey().Public().X(), AttestKey: r.newKey().Public().X()}
	var err error
	b.Proof, err = invitation.Detached("deliberd-invitation", membership.ProofPayload(r.n.cluster, self.id, role, b.PBFTKey, b.AttestKey))
	r.Must(err)
	if r.do(self, "membership.join", b); role == membership.RoleVoter {
		r.do(self, "membership.ready", membership.Ready{})
	}
	return self.id
}

// entry stages an entry whose actions are all accepted.
func (r *ruled) entry(actions ...[]byte) (out fsm.Outcome) {
	encode, err := encoder(r.n.cluster)
	r.Must(err)
	entry := encode(0, 1, r.n.cfg.now(), actions)
	r.Must(r.n.store.Stage(func(b *store.Batch) error {
		if out, err = r.n.fsm.Apply(b, fsm.Decode(entry)); err != nil {
			return err
		}
		return b.Seal(out.Head.Seq, entry, nil)
	}))
	for _, a := range out.Answers {
		if a.Refusal != nil {
			r.Fatal(a.Refusal)
		}
	}
	return out
}

func TestOnlyTheRemovalThatEndsAnEpochCanLeaveItUnsigned(t *testing.T) {
	for _, version := range []int{3, fsm.Version} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			r := newRuled(t, version)
			first, second := r.member(membership.RoleVoter), r.member(membership.RoleVoter)
			remove := func(node string, unsigned bool) []byte {
				return r.dated(0, r.op(), "membership.remove", membership.Remove{Node: node, Unsigned: unsigned})
			}
			forced := remove(first, true)
			if ended := r.n.signers.unsignedEnd(r.entry(remove(r.member(membership.RoleObserver), false), forced)); ended != 3 {
				t.Errorf("an unsigned removal ends epoch %d", ended)
			}
			out := r.entry(forced, remove(r.member(membership.RoleObserver), true), remove(second, false))
			if last := out.Records[len(out.Records)-1]; last.Type != machine.EpochEvent || r.n.signers.unsignedEnd(out) != 0 {
				t.Errorf("after %s, the end of a signed removal's epoch may stay unsigned", last.Type)
			}
		})
	}
}

func TestAnUnsignedRemovalThatCompletesAnUpgradeGoesByTheEarlierVersion(t *testing.T) {
	r := newRuled(t, 3)
	keys, err := datadir.LoadKeys(r.cfg.Dir)
	r.Must(err)
	dead := r.member(membership.RoleVoter)
	announce := membership.Announce{Addrs: []string{"/ip4/192.0.2.1/tcp/7701"}, Speaks: 4}
	r.do(sender{keys.ID(), keys.Identity}, "membership.announce", announce)
	r.do(r.op(), "membership.upgrade", membership.Upgrade{Version: 4})

	out := r.entry(r.dated(0, r.op(), "membership.remove", membership.Remove{Node: dead, Unsigned: true}))
	if last := out.Records[len(out.Records)-1]; last.Type != "membership.upgraded" {
		t.Fatalf("the entry ends with %s", last.Type)
	}
	if ended := r.n.signers.unsignedEnd(out); ended != 2 {
		t.Errorf("the removal ends epoch %d unsigned", ended)
	}
}
