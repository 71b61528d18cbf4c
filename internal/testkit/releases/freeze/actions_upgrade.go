package main

import (
	"crypto/rand"
	"fmt"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// recordUpgrade founds a cluster at state-machine version 3, in which one operator invites a voter for
// the other. Only the switch of such a cluster makes a voter send membership.restate.
func (c *cluster) recordUpgrade() recorded {
	c.foundWithTwoOperators("--nonce", "fsm-version-3_"+rand.Text())
	p := c.newProcess("node3")
	c.configure(p, "join", c.invite("voter", "second"))
	c.nodes = append(c.nodes, p)
	c.start(p)
	c.agree(c.nodes...)

	members := func(field string) string {
		return session.Field(c.Read("operator", "membership.members", object{}), field)
	}
	before := members("epoch")
	c.cli("upgrade", session.Field([]byte(run(c.command("version", "--json"))), "state_machine_version"), "--as", "operator")
	c.approve()
	c.Await(func() error {
		if members("epoch") == before {
			return fmt.Errorf("the cluster is still in epoch %s, at version %s", before, members("fsm_version"))
		}
		return nil
	})
	c.agree(c.nodes...)
	c.cli("operator", "confirm", "--data", p.Data(), "--as", "second")

	key := publicKey()
	c.Do("second", "membership.invite", object{"key": key, "role": "observer", "expires_in_ms": 3_600_000})
	c.Do("operator", "membership.revoke_invitation", object{"key": key})
	c.approve()
	c.Do("operator", "membership.claim", object{"pattern": "joint.*", "owners": c.operators})
	c.approve()
	return c.finish()
}
