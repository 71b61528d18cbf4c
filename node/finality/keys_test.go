package finality

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

func (s *single) setVersion(version string) {
	s.must(s.cfg.Store.Update(func(tx machine.Tx) error { return tx.Put([]byte("mmembership\x00fsm_version"), []byte(version)) }))
}

func TestAVoterWhoseNextKeyIsTakenMakesAnother(t *testing.T) {
	s := alone(t)
	next := func() string {
		x, err := s.NextKey()
		s.must(err)
		return x
	}
	s.setVersion("3") // later versions let nobody take a key by naming it first
	offered := next()
	if next() != offered {
		t.Fatal("it makes a key without a reason")
	}
	s.act(s.operator, "op", string(membership.KindInvite), membership.Invite{Key: offered, Role: membership.RoleObserver, ExpiresInMS: 60_000})
	other := next()
	if other == offered || other == "" {
		t.Fatalf("it offers %q", other)
	}
	s.setVersion("4")
	s.act(s.node, s.cfg.Self, string(membership.KindAnnounce),
		membership.Announce{Addrs: []string{"/ip4/127.0.0.1/tcp/1"}, AttestKey: other, AttestProof: s.KeyProof()})
	if x := next(); x != "" {
		t.Errorf("it still offers %s", x)
	}
}

func TestAWaiverThatTheStateDoesNotAllowHasNoEffect(t *testing.T) {
	settled(t, func(q *quartet, wait func()) {
		q.Applied(q.admit(q.key())...)
		q.SkipSignatures(1)
		time.Sleep(2 * signingGrace)
		if wait(); q.Unsigned() || q.finalSize() == q.now().Size {
			q.t.Error("the end of the epoch has become final without signatures")
		}
	})
}
