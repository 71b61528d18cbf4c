package main

import (
	"strconv"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// recordMembership has two operators, so that changes wait for approval, and four voters,
// of which two are lost.
func (c *cluster) recordMembership() recorded {
	c.foundWithTwoOperators()
	c.changeOperators()
	c.withdrawInvitations()
	c.grow(4)
	c.shareCluster()
	c.renewKeys()
	kill(c.nodes[3])
	c.proposeUpgrade(c.nodes[3])
	c.agree(c.nodes[:3]...)
	kill(c.nodes[2])
	c.recoverFounders()
	c.invite("observer", "operator") // an entry of the new generation
	return c.finish()
}

// renewKeys begins an epoch with the same voters, once the first has announced its next attestation key.
func (c *cluster) renewKeys() {
	c.Await(func() error {
		_, err := c.Try(c.Ctx, "operator", "membership.renew", object{"node": c.nodes[0].record.ID})
		return err
	})
	c.approve()
	c.agree(c.nodes...)
}

// changeOperators adds, re-keys and retires a third operator.
func (c *cluster) changeOperators() {
	proposed := c.Do("operator", "membership.add_operator", object{"id": "third", "key": publicKey()}).Result
	cancel := object{"change": session.Field(proposed, "change")}
	c.refuse("not_authorized", "second", "membership.cancel", cancel)
	c.Do("operator", "membership.cancel", cancel)

	c.Do("operator", "membership.add_operator", object{"id": "third", "key": publicKey(), "name": "Third Ltd"})
	c.approve()
	c.Do("operator", "membership.rekey_operator", object{"id": "third", "key": publicKey()})
	c.approve()
	c.Do("operator", "membership.retire_operator", object{"id": "third", "successor": "second"})
	c.approve()
}

// withdrawInvitations has an operator withdraw its own invitation, and a quorum revoke another's.
func (c *cluster) withdrawInvitations() {
	invite := func(operator, role string) object {
		key := publicKey()
		c.Do(operator, "membership.invite", object{"key": key, "role": role, "expires_in_ms": 3_600_000})
		c.approve()
		return object{"key": key}
	}
	c.Do("operator", "membership.uninvite", invite("operator", "voter"))
	c.Do("operator", "membership.revoke_invitation", invite("second", "observer"))
	c.approve()
}

// shareCluster has the second operator confirm the voter that the first has invited for it. Both claim a domain.
func (c *cluster) shareCluster() {
	c.cli("operator", "confirm", "--data", c.nodes[3].Data(), "--as", "second")
	c.Do("operator", "membership.claim", object{"pattern": "joint.*", "owners": c.operators})
	c.approve()
}

// proposeUpgrade proposes the next version twice, and withdraws it. The release refuses a
// version that no voter supports, so a stopped voter announces it, as a later build would.
func (c *cluster) proposeUpgrade(stopped *process) {
	version := must(strconv.Atoi(session.Field(c.Read("operator", "membership.members", object{}), "fsm_version"))) + 1
	next := object{"version": version}
	c.Do(c.identify(stopped), "membership.announce", object{"addrs": []string{stopped.Listen}, "speaks": version})
	c.Do("operator", "membership.upgrade", next)
	c.refuse("not_authorized", "second", "membership.withdraw", next)
	c.Do("operator", "membership.upgrade", object{"version": version, "without": []string{c.nodes[2].record.ID}})
	c.approve() // the upgrade still waits for the founders' builds
	c.Do("second", "membership.withdraw", next)
}

// recordReplacement has two operators reject a change, set limits, and replace a voter.
func (c *cluster) recordReplacement() recorded {
	c.foundWithTwoOperators()
	proposed := c.Do("operator", "membership.add_operator", object{"id": "third", "key": publicKey()}).Result
	c.Do("second", "membership.reject", object{"change": session.Field(proposed, "change")})

	quota := object{"actions_per_hour": 600_000, "bytes_per_hour": 800 << 20, "open": 500}
	c.Do("operator", "membership.limit", object{"principal": c.nodes[0].record.ID, "quota": quota})
	c.approve()
	c.Do("operator", "registry.quota", object{"principal": "second", "quota": quota})
	c.approve()
	c.proposeLimit()
	c.approve()

	c.grow(3)
	replaced, p := c.nodes[2], c.newProcess("successor")
	invitation := c.cli("invite", "--role", "voter", "--replace", replaced.record.ID, "--as", "operator")
	c.approve()
	c.configure(p, "join", invitation)
	c.nodes[2] = p
	c.start(p)
	_ = replaced.Wait() // it stops, and reports its removal
	c.agree(c.nodes...)
	return c.finish()
}
